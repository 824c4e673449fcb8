/**
 * Bloom filters that let a lookup by the first columns of a key or an index skip a *run*, which is one sorted list of
 * blocks in the LSM tree. The store does not know the columns, so each filter hashes prefixes of one length in bytes
 * that lookups have used. A filter is only in memory. It is built once the lookups that found nothing have cost as much
 * as a pass over the run, so a run that nobody searches costs nothing.
 */
import type { Block } from "./block.ts";
import { Entry } from "./entry.ts";
import { filterOfHashes, passesFilter, prefixHashOf } from "./key-filter.ts";

/** A filter takes up to a byte for each entry. */
const filtersMax = 4;
/** Longer prefixes get no filter. That bounds `#misses`, since texts have many lengths. */
const lengthMax = 100;
const missesPerBlock = 2;

export class PrefixFilters {
  /** Both by the length of the prefix. */
  readonly #filters = new Map<number, string>();
  readonly #misses = new Map<number, number>();

  /** False if no key of the run begins with `prefix`. */
  passes(prefix: Entry): boolean {
    const filter = this.#filters.get(prefix.keyLength);
    return filter === undefined || passesFilter(filter, prefixHashOf(prefix, prefix.keyLength));
  }

  /** Counts a lookup that has read a block in vain, and builds the filter for its length after enough of them. */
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
