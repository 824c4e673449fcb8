/**
 * The message that the left side of a foreign-key join sends to the partition of the foreign key (Kafka's
 * `SubscriptionWrapper`), keyed by that key. The right side keeps it, so that it can notify the left side of later
 * changes.
 */
import assert from "node:assert";
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { murmur3HashSizeBytes } from "./murmur3.ts";
import { readBytesBeforeSuffix } from "./reading.ts";

/** Kafka's names, in the order of their codes. */
const instructions = [
  "DELETE_KEY_NO_PROPAGATE",
  "DELETE_KEY_AND_PROPAGATE",
  "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE",
  "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE",
] as const;

export type SubscriptionInstruction = (typeof instructions)[number];

export interface ForeignKeySubscription {
  readonly instruction: SubscriptionInstruction;
  /** The `murmur3` hash of the left value; null if the row was deleted. */
  readonly hash: Buffer | null;
  readonly primaryKey: Buffer;
  /**
   * The partition for the response. It is null in version 0, from Kafka Streams before 3.4, where the key determines the
   * partition.
   */
  readonly primaryPartition: number | null;
}

export const subscriptionNoHashFlag = 0x80;
const partitionBytes = 4;

export function encodeSubscription({
  instruction,
  hash,
  primaryKey,
  primaryPartition,
}: ForeignKeySubscription): Buffer {
  assert(hash === null || hash.length === murmur3HashSizeBytes);
  const writer = new Writer(2 + murmur3HashSizeBytes + primaryKey.length + partitionBytes);
  const version = primaryPartition === null ? 0 : 1;
  writer.raw(Buffer.of(hash === null ? version | subscriptionNoHashFlag : version, instructions.indexOf(instruction)));
  if (hash !== null) writer.raw(hash);
  writer.raw(primaryKey);
  if (primaryPartition !== null) writer.int32(primaryPartition, "primaryPartition");
  return writer.toBuffer();
}

export function decodeSubscription(bytes: Buffer): ForeignKeySubscription {
  const reader = new Reader(bytes);
  const first = reader.int8("version");
  const version = first & ~subscriptionNoHashFlag & 0xff;
  if (version > 1) throw new ProtocolError("version", `${version} is unknown`);
  const number = reader.int8("instruction");
  const instruction = instructions[number];
  if (instruction === undefined) throw new ProtocolError("instruction", `${number} is unknown`);
  const hash = (first & subscriptionNoHashFlag) === 0 ? reader.view(murmur3HashSizeBytes, "hash") : null;
  const primaryKey = readBytesBeforeSuffix(version === 0 ? 0 : partitionBytes, reader, "primaryKey");
  const primaryPartition = version === 0 ? null : reader.int32("primaryPartition");
  return { instruction, hash, primaryKey, primaryPartition };
}
