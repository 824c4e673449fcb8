/**
 * The response of the right side of a foreign-key join to a subscription (Kafka's `SubscriptionResponseWrapper`), keyed
 * by the left row's key. The left side ignores it if the hash of its row has changed.
 */
import assert from "node:assert";
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { hashBytes } from "./murmur3.ts";
import { readUpToSuffix } from "./reading.ts";
import { noHashFlag } from "./subscription.ts";

export interface SubscriptionResponse {
  /** The hash from the subscription. */
  readonly hash: Buffer | null;
  /** Null if the right table has no such row. An empty value means the same, as in Kafka. */
  readonly foreignValue: Buffer | null;
}

export function encodeSubscriptionResponse({ hash, foreignValue }: SubscriptionResponse): Buffer {
  assert(hash === null || hash.length === hashBytes);
  const writer = new Writer(1 + hashBytes + (foreignValue?.length ?? 0));
  writer.raw(Buffer.of(hash === null ? noHashFlag : 0));
  if (hash !== null) writer.raw(hash);
  if (foreignValue !== null) writer.raw(foreignValue);
  return writer.toBuffer();
}

export function decodeSubscriptionResponse(bytes: Buffer): SubscriptionResponse {
  const reader = new Reader(bytes);
  const first = reader.int8("version") & 0xff;
  if ((first & ~noHashFlag) !== 0) throw new ProtocolError("version", `${first & ~noHashFlag} is unknown`);
  const hash = first === 0 ? reader.view(hashBytes, "hash") : null;
  return { hash, foreignValue: reader.remaining === 0 ? null : readUpToSuffix(0, reader, "foreignValue") };
}
