/**
 * Bloom filters of a run for lookups by the first columns of a key or an index. The store does not know the columns, so
 * a filter is for the length that lookups have used. It is only in memory, and is built once their misses have cost as
 * much as a pass over the run. So a run that nobody searches costs nothing.
 */
import type { Block } from "./block.ts";
import { Entry } from "./entry.ts";
import { filterOfHashes, passesFilter, prefixHashOf } from "./key-filter.ts";

/** A filter takes up to a byte for each entry. */
const filtersMax = 4;
/** Texts have many lengths. */
const lengthMax = 100;
const missesPerBlock = 2;

export class PrefixFilters {
  /** Both by the length of the prefix. */
  readonly #filters = new Map<number, string>();
  readonly #misses = new Map<number, number>();

  /** False if no key of the run begins with all bytes of this one. */
  passes(prefix: Entry): boolean {
    const filter = this.#filters.get(prefix.keyLength);
    return filter === undefined || passesFilter(filter, prefixHashOf(prefix, prefix.keyLength));
  }

  /** A lookup has read a block in vain. */
  countMiss(length: number, blockIds: readonly number[], read: (id: number) => Block): void {
    if (length > lengthMax || this.#filters.size === filtersMax || this.#filters.has(length)) return;
    const misses = (this.#misses.get(length) ?? 0) + 1;
    this.#misses.set(length, misses);
    if (misses < missesPerBlock * blockIds.length) return;
    const [hashes, entry] = [[] as number[], new Entry()];
    for (const id of blockIds)
      for (let index = 0, block = read(id); index < block.count; index++) {
        const hash = prefixHashOf(block.entryAt(index, entry), length);
        if (hash !== hashes.at(-1)) hashes.push(hash);
      }
    this.#filters.set(length, filterOfHashes(hashes));
  }
}
