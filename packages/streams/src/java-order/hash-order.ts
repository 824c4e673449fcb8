/** Iteration orders of Java's hash tables. Kafka Streams lists topics and stores in this order. */

const bucketsMin = 16;
/** A table doubles its size when more than this share of its buckets is used. */
const loadFactor = 0.75;

/** `spare` is 1 for a copy of a collection, which has room for one more element. */
export function sortInJavaHashOrder(texts: readonly string[], spare: 0 | 1): string[] {
  return sorted(texts, hashOf, texts.length + spare);
}

/** The order of a set of sets. It was created from a collection of `copied` sets, some of them duplicates. */
export function sortSetsInJavaHashOrder(sets: readonly (readonly string[])[], copied: number): (readonly string[])[] {
  const hashOfSet = (set: readonly string[]): number => set.reduce((sum, text) => (sum + hashOf(text)) | 0, 0);
  return sorted(sets, hashOfSet, copied + 1);
}

function sorted<Item>(items: readonly Item[], hash: (item: Item) => number, room: number): Item[] {
  let buckets = bucketsMin;
  while (room > buckets * loadFactor) buckets *= 2;
  const bucketOf = (item: Item): number => spread(hash(item)) & (buckets - 1);
  return [...items].sort((a, b) => bucketOf(a) - bucketOf(b));
}

function hashOf(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  return hash;
}

function spread(hash: number): number {
  return hash ^ (hash >>> 16);
}
