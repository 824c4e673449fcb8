/**
 * Computes one hash of a group's topics, the same one that Kafka records. When it changes, the group gets a new
 * assignment.
 */
import type { MetadataImage, TopicImage } from "@samsa/metadata/image";
import { type Int64, readInt64, uuidToBytes } from "@samsa/protocol";
import { xxh3Hash64 } from "./xxh3.ts";

/** The version of the hashed format. */
const topicHashVersion = 0;

/** Cached by topic image, since a changed topic has a new one. */
const hashes = new WeakMap<TopicImage, bigint>();

/** Topics that do not exist are ignored. */
export function computeTopicMetadataHash(topicNames: Iterable<string>, image: MetadataImage): Int64 {
  const topics = [...topicNames].sort().flatMap((name) => image.topics.topic(name) ?? []);
  if (topics.length === 0) return 0;
  const bytes = Buffer.alloc(8 * topics.length);
  for (const [index, topic] of topics.entries()) bytes.writeBigInt64LE(topicHash(topic, image), 8 * index);
  const hash = Buffer.alloc(8);
  hash.writeBigInt64BE(xxh3Hash64(bytes));
  return readInt64(hash, 0);
}

function topicHash(topic: TopicImage, image: MetadataImage): bigint {
  const known = hashes.get(topic);
  if (known !== undefined) return known;
  const id = uuidToBytes(topic.id);
  const parts = [
    Buffer.of(topicHashVersion),
    // Both halves as numbers in little-endian order.
    id.subarray(0, 8).reverse(),
    id.subarray(8).reverse(),
    text(topic.name),
    number(topic.partitions.size),
  ];
  for (const [index, { replicas }] of topic.partitions) {
    const racks = replicas.flatMap((replica) => image.cluster.brokers.get(replica)?.rack ?? []).sort();
    parts.push(number(index), ...racks.flatMap((rack) => [number(rack.length), text(rack)]));
  }
  const hash = xxh3Hash64(Buffer.concat(parts));
  hashes.set(topic, hash);
  return hash;
}

function text(value: string): Buffer {
  return Buffer.concat([Buffer.from(value, "utf16le"), number(value.length)]);
}

function number(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}
