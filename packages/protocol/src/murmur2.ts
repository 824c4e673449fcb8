/**
 * The hash with which Java's producer chooses the partition of a key: murmur2 with Kafka's seed. With it, both clients
 * put a key on the same partition.
 */

const seed = 0x9747b28c | 0;
const multiplier = 0x5bd1e995 | 0;
const rotation = 24;

export function murmur2(bytes: Uint8Array, start = 0, length: number = bytes.length): number {
  let hash = seed ^ length;
  const wordsEnd = start + (length & ~3);
  for (let at = start; at < wordsEnd; at += 4) {
    let word =
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    word = Math.imul(word, multiplier);
    word ^= word >>> rotation;
    hash = Math.imul(hash, multiplier) ^ Math.imul(word, multiplier);
  }
  const left = length & 3;
  if (left === 3) hash ^= (bytes[wordsEnd + 2] as number) << 16;
  if (left >= 2) hash ^= (bytes[wordsEnd + 1] as number) << 8;
  if (left >= 1) hash = Math.imul(hash ^ (bytes[wordsEnd] as number), multiplier);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, multiplier);
  return hash ^ (hash >>> 15);
}

/** The partition that Java's producer chooses for a key. */
export function murmur2PartitionForKey(key: Uint8Array, partitionCount: number): number {
  return murmur2PartitionForRange(key, 0, key.length, partitionCount);
}

/** The same for a key within other bytes. */
export function murmur2PartitionForRange(
  bytes: Uint8Array,
  start: number,
  length: number,
  partitionCount: number,
): number {
  return (murmur2(bytes, start, length) & 0x7fffffff) % partitionCount;
}
