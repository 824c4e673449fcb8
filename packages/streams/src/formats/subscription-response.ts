/**
 * The response of the right side of a foreign-key join to a subscription (Kafka's `SubscriptionResponseWrapper`), keyed
 * by the left row's key. The left side ignores it if the hash of its row has changed.
 */
import assert from "node:assert";
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { murmur3HashSizeBytes } from "./murmur3.ts";
import { readBytesBeforeSuffix } from "./reading.ts";
import { subscriptionNoHashFlag } from "./subscription.ts";

export interface SubscriptionResponse {
  /** The hash from the subscription. */
  readonly hash: Buffer | null;
  /** Null if the right table has no such row. An empty value means the same, as in Kafka. */
  readonly foreignValue: Buffer | null;
}

export function encodeSubscriptionResponse({ hash, foreignValue }: SubscriptionResponse): Buffer {
  assert(hash === null || hash.length === murmur3HashSizeBytes);
  const writer = new Writer(1 + murmur3HashSizeBytes + (foreignValue?.length ?? 0));
  writer.raw(Buffer.of(hash === null ? subscriptionNoHashFlag : 0));
  if (hash !== null) writer.raw(hash);
  if (foreignValue !== null) writer.raw(foreignValue);
  return writer.toBuffer();
}

export function decodeSubscriptionResponse(bytes: Buffer): SubscriptionResponse {
  const reader = new Reader(bytes);
  const first = reader.int8("version") & 0xff;
  if ((first & ~subscriptionNoHashFlag) !== 0)
    throw new ProtocolError("version", `${first & ~subscriptionNoHashFlag} is unknown`);
  const hash = first === 0 ? reader.view(murmur3HashSizeBytes, "hash") : null;
  return { hash, foreignValue: reader.remaining === 0 ? null : readBytesBeforeSuffix(0, reader, "foreignValue") };
}
