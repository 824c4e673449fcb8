/**
 * The Bloom filter of a small *run*, which is a sorted list of blocks in the LSM tree. Steady changes leave up to ten
 * such runs for one range of keys, and without filters a search would read a block of each run.
 *
 * Most keys begin with a *group*: a length byte and that many bytes, such as the key of a join. The filter hashes only
 * the group, so it also serves a scan of that group. A key without a group is hashed as a whole.
 */
import { groupLengthMax } from "../operator-store.ts";
import type { Block } from "./block.ts";
import { Entry } from "./entry.ts";

/** A run with more entries has no filter. Filters stay in memory, and a large run often has the key anyway. */
export const filteredEntriesMax = 8192;
/** With a byte for each entry, 3 % of the absent keys pass. */
const probes = 3;
/** A key with a lower first byte belongs to all rows of a table or to an index, which is no useful group. */
const groupLengthMin = 3;

/** Where the group of `groupPrefix` ends; infinite if the key has none. */
function groupEndOf({ source, keyStart }: Entry): number {
  const length = source.bytes[keyStart] as number;
  return length >= groupLengthMin && length <= groupLengthMax ? keyStart + 1 + length : Number.POSITIVE_INFINITY;
}

export function filterHashOf(entry: Entry): number {
  return prefixHashOf(entry, Math.min(entry.keyEnd, groupEndOf(entry)) - entry.keyStart);
}

export function prefixHashOf({ source: { bytes }, keyStart, keyEnd }: Entry, length: number): number {
  let hash = 0;
  for (let at = keyStart, end = Math.min(keyEnd, keyStart + length); at < end; at++)
    hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return hash;
}

/** Whether all keys between these two have the same hash. */
export function areInOneGroup(one: Entry, other: Entry): boolean {
  const length = groupEndOf(one) - one.keyStart;
  if (one.keyStart + length > one.keyEnd || other.keyStart + length > other.keyEnd) return false;
  for (let at = 0; at < length; at++)
    if (one.source.bytes[one.keyStart + at] !== other.source.bytes[other.keyStart + at]) return false;
  return true;
}

export function buildFilter(blocks: readonly Block[]): string {
  const [hashes, entry] = [[] as number[], new Entry()];
  for (const block of blocks)
    for (let index = 0; index < block.count; index++) hashes.push(filterHashOf(block.entryAt(index, entry)));
  return filterOfHashes(hashes);
}

/** The filter is a latin1 string, which takes less memory than a small buffer. */
export function filterOfHashes(hashes: readonly number[]): string {
  const filter = Buffer.alloc(hashes.length);
  for (const hash of hashes)
    for (let probe = 0; probe < probes; probe++) {
      const bit = bitOf(hash, probe, filter.length);
      (filter[bit >>> 3] as number) |= 1 << (bit & 7);
    }
  return filter.toString("latin1");
}

/** An empty filter passes all keys. */
export function passesFilter(filter: string, hash: number): boolean {
  for (let probe = 0; probe < probes && filter !== ""; probe++) {
    const bit = bitOf(hash, probe, filter.length);
    if ((filter.charCodeAt(bit >>> 3) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

function bitOf(hash: number, probe: number, bytes: number): number {
  const mixed = Math.imul(hash + (probe << 12), 0x9e3779b1);
  return (Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d) >>> 8) % (8 * bytes);
}
