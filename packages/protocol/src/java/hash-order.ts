/**
 * The iteration order of Java's hash tables. Kafka iterates over members, topics and partitions in this order, and the
 * first of several equal candidates gets more. With the same order, a group gets the same assignment here.
 * Kafka Streams lists topics and stores in this order too.
 */
import { uuidToBytes } from "../uuid.ts";

/** Unless the table is created for a given number of entries. */
const bucketsMin = 16;
/** A table doubles when it is fuller than this. */
const loadFactor = 0.75;

/**
 * A table that is filled one by one has just enough room for its entries; a copy of a collection has room for one more.
 */
type JavaHashTableSizing = "filled" | "copied";

export function sortInJavaHashOrder<Value>(
  values: Iterable<Value>,
  hash: (value: Value) => number,
  table: JavaHashTableSizing = "filled",
  /** The number of entries that the table was created for. */
  bucketsNeeded: number = bucketsMin,
): Value[] {
  const entries = Array.from(values, (value) => ({ value, hash: spread(hash(value)) }));
  const room = entries.length + (table === "copied" ? 1 : 0);
  let buckets = 1;
  while (buckets < bucketsNeeded || room > buckets * loadFactor) buckets *= 2;
  entries.sort((a, b) => (a.hash & (buckets - 1)) - (b.hash & (buckets - 1)));
  return entries.map(({ value }) => value);
}

function spread(hash: number): number {
  return hash ^ (hash >>> 16);
}

/** Java's String.hashCode. Kafka uses it to choose coordinators, and it determines the order of a group's members. */
export function javaStringHashCode(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  return hash;
}

export function javaUuidHashCode(uuid: string): number {
  const bytes = uuidToBytes(uuid);
  return bytes.readInt32BE(0) ^ bytes.readInt32BE(4) ^ bytes.readInt32BE(8) ^ bytes.readInt32BE(12);
}

/** Compares UUIDs as Java does: as two signed halves. */
export function compareUuids(a: string, b: string): number {
  const [one, other] = [uuidToBytes(a), uuidToBytes(b)];
  for (const half of [0, 8]) {
    const difference = one.readBigInt64BE(half) - other.readBigInt64BE(half);
    if (difference !== 0n) return difference < 0n ? -1 : 1;
  }
  return 0;
}

/** Compares strings as Java does: by their UTF-16 code units. */
export function compareStrings(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
