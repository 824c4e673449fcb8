/**
 * A hash index on disk over the temporary file of a large COPY, which finds the blocks that may have a key. It consists
 * of sorted runs of entries of 64 bits:
 *
 *     hash of the key (44 bits, the first 10 are its bucket) | number of the block (20 bits)
 *
 * Memory has only the positions of the buckets, 4 KB for a million keys.
 */
import assert from "node:assert";
import type { Spool } from "./spool.ts";

const runLengthMax = 2 ** 20;
const bucketCount = 2 ** 10;
const blocksMax = 2 ** 20;
const bucketOf = (hash: number): number => Math.floor(hash / (2 ** 44 / bucketCount));

/** Two words for each entry, the low one first. */
type Entries = Uint32Array;
const hashAt = (entries: Entries, at: number): number =>
  (entries[at + 1] as number) * 2 ** 12 + ((entries[at] as number) >>> 20);
const blockAt = (entries: Entries, at: number): number => (entries[at] as number) % blocksMax;
const sort = (entries: Entries): void => void new BigUint64Array(entries.buffer, 0, entries.length / 2).sort();

export class KeyIndex {
  readonly #file: Spool;
  /** `starts` has the word at which each bucket begins, and the end. */
  readonly #runs: { readonly position: number; readonly starts: Uint32Array }[] = [];

  constructor(file: Spool) {
    this.#file = file;
  }

  async build(blocks: AsyncIterable<readonly Uint8Array[]>, count: number): Promise<this> {
    const entries = new Uint32Array(2 * Math.min(count, runLengthMax));
    let [block, at] = [0, 0];
    for await (const keys of blocks) {
      assert(block < blocksMax, "a load has too many blocks");
      for (const key of keys) {
        const hash = hashOfKey(key);
        entries[at++] = (hash % 2 ** 12) * blocksMax + block;
        entries[at++] = hash / 2 ** 12;
        if (at < entries.length) continue;
        await this.#addRun(entries.slice());
        at = 0;
      }
      block++;
    }
    if (at > 0) await this.#addRun(entries.slice(0, at));
    return this;
  }

  async blocksWith(hashes: ReadonlySet<number>): Promise<Set<number>> {
    const blocks = new Set<number>();
    const buckets = new Set(Array.from(hashes, bucketOf));
    for (const first of buckets) {
      if (buckets.has(first - 1) && first % 16 > 0) continue;
      let end = first + 1;
      while (buckets.has(end) && end % 16 > 0) end++;
      const entries = await this.#read(first, end);
      for (let at = 0; at < entries.length; at += 2)
        if (hashes.has(hashAt(entries, at))) blocks.add(blockAt(entries, at));
    }
    return blocks;
  }

  /** Yields the hashes that several records have, for about one run's worth of entries at a time. */
  async *repeatedHashes(): AsyncGenerator<Set<number>, void, undefined> {
    const stride = Math.ceil(bucketCount / this.#runs.length);
    for (let first = 0; first < bucketCount; first += stride) {
      const entries = await this.#read(first, Math.min(first + stride, bucketCount));
      sort(entries);
      const hashes = new Set<number>();
      for (let at = 2; at < entries.length; at += 2)
        if (hashAt(entries, at) === hashAt(entries, at - 2)) hashes.add(hashAt(entries, at));
      if (hashes.size > 0) yield hashes;
    }
  }

  async #addRun(entries: Entries): Promise<void> {
    sort(entries);
    const starts = new Uint32Array(bucketCount + 1);
    for (let bucket = 0, at = 0; bucket <= bucketCount; bucket++) {
      while (at < entries.length && bucketOf(hashAt(entries, at)) < bucket) at += 2;
      starts[bucket] = at;
    }
    this.#runs.push({ position: this.#file.sizeBytes, starts });
    await this.#file.append(new Uint8Array(entries.buffer));
  }

  /** Returns these buckets of all runs. */
  async #read(first: number, end: number): Promise<Entries> {
    const parts: Buffer[] = [];
    for (const { position, starts } of this.#runs) {
      const [from, to] = [starts[first] as number, starts[end] as number];
      if (from < to) parts.push(await this.#file.read(position + 4 * from, 4 * (to - from)));
    }
    return new Uint32Array(new Uint8Array(Buffer.concat(parts)).buffer);
  }
}

/** Two multiplicative hashes, of which the second gives the last 12 bits. */
export function hashOfKey(key: Uint8Array): number {
  let [one, other] = [0x811c9dc5, 0x9e3779b9];
  for (const byte of key) {
    one = Math.imul(one ^ byte, 0x01000193);
    other = Math.imul(other ^ (other >>> 13) ^ byte, 0x5bd1e995);
  }
  return (Math.imul(one ^ (one >>> 15), 0x85ebca6b) >>> 0) * 2 ** 12 + (other >>> 20);
}
