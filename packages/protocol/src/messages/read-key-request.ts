// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

const emptyBuffer = Buffer.alloc(0);

export interface ReadKeyRequest {
  topic: string;
  /** Only committed records with exactly these bytes as their key are returned. */
  key: Buffer;
  /** Whether each range is searched from its end. */
  newestFirst: boolean;
  /** The most records for each partition; at least 1. */
  recordsMax: number;
  /** The most bytes of values and headers in the response. Its first record may exceed the limit. */
  bytesMax: number;
  /** How long the leader may wait for its high watermark, for remote storage or for an open transaction. */
  maxWaitMs: number;
  partitions: ReadKeyRequestPartitionRange[];
}

export interface ReadKeyRequestPartitionRange {
  partition: number;
  /** As in Fetch; -1 accepts any epoch. */
  currentLeaderEpoch: number;
  /** The lowest offset of the range. An offset below the log start offset is not an error. */
  fromOffset: Int64;
  /** The offset after the range, or -1 for a range with everything that was acknowledged before the request. */
  toOffset: Int64;
}

export const readKeyRequest: MessageCodec<ReadKeyRequest> = messageCodec({
  name: "ReadKeyRequest",
  apiKey: 1040,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readReadKeyRequest,
  write: writeReadKeyRequest,
});

function readReadKeyRequest(reader: Reader, version: number): ReadKeyRequest {
  const topic = reader.compactString("topic");
  const key = reader.compactBytes("key");
  const newestFirst = reader.bool("newestFirst");
  const recordsMax = reader.int32("recordsMax");
  const bytesMax = reader.int32("bytesMax");
  const maxWaitMs = reader.int32("maxWaitMs");
  const partitionsLength = reader.compactArrayLength(25, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionRange, "partitions");
  reader.skipTaggedFields();
  return {
    topic,
    key,
    newestFirst,
    recordsMax,
    bytesMax,
    maxWaitMs,
    partitions,
  };
}

function readPartitionRange(reader: Reader, _version: number): ReadKeyRequestPartitionRange {
  const partition = reader.int32("partition");
  const currentLeaderEpoch = reader.int32("currentLeaderEpoch");
  const fromOffset = reader.int64("fromOffset");
  const toOffset = reader.int64("toOffset");
  reader.skipTaggedFields();
  return {
    partition,
    currentLeaderEpoch,
    fromOffset,
    toOffset,
  };
}

function writeReadKeyRequest(writer: Writer, version: number, message: Encodable<ReadKeyRequest>): void {
  const topic = message.topic ?? "";
  writer.compactString(topic, "topic");
  const key = message.key ?? emptyBuffer;
  writer.compactBytes(key, "key");
  const newestFirst = message.newestFirst ?? false;
  writer.bool(newestFirst);
  const recordsMax = message.recordsMax ?? 0;
  writer.int32(recordsMax, "recordsMax");
  const bytesMax = message.bytesMax ?? 0;
  writer.int32(bytesMax, "bytesMax");
  const maxWaitMs = message.maxWaitMs ?? 0;
  writer.int32(maxWaitMs, "maxWaitMs");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writePartitionRange, "partitions");
  writer.uvarint(0);
}

function writePartitionRange(writer: Writer, _version: number, message: Encodable<ReadKeyRequestPartitionRange>): void {
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const currentLeaderEpoch = message.currentLeaderEpoch ?? -1;
  writer.int32(currentLeaderEpoch, "currentLeaderEpoch");
  const fromOffset = message.fromOffset ?? 0;
  writer.int64(fromOffset, "fromOffset");
  const toOffset = message.toOffset ?? -1;
  writer.int64(toOffset, "toOffset");
  writer.uvarint(0);
}
