/**
 * The key under which the right side of a foreign-key join stores a subscription (Kafka's `CombinedKeySchema`): the
 * length of the foreign key, the foreign key, and the left row's key. So all subscriptions to one foreign key have the
 * same prefix.
 */
import { Reader, Writer } from "@samsa/protocol";
import { readBytesBeforeSuffix } from "./reading.ts";

export interface SubscriptionKey {
  readonly foreignKey: Buffer;
  readonly primaryKey: Buffer;
}

const lengthBytes = 4;

export function encodeSubscriptionKey({ foreignKey, primaryKey }: SubscriptionKey): Buffer {
  const writer = new Writer(lengthBytes + foreignKey.length + primaryKey.length);
  writer.bytes(foreignKey, "foreignKey");
  writer.raw(primaryKey);
  return writer.toBuffer();
}

/** The prefix of the keys of all subscriptions to `foreignKey`. */
export function subscriptionKeyPrefix(foreignKey: Buffer): Buffer {
  return encodeSubscriptionKey({ foreignKey, primaryKey: Buffer.alloc(0) });
}

export function decodeSubscriptionKey(bytes: Buffer): SubscriptionKey {
  const reader = new Reader(bytes);
  return { foreignKey: reader.bytes("foreignKey"), primaryKey: readBytesBeforeSuffix(0, reader, "primaryKey") };
}
