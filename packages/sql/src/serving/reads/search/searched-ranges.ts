/**
 * Reads the ranges of an access path, but leaves out the rows that lack the terms of a text search. A search index
 * gives the keys of the matching rows in key order (`posting-lists.ts`). The query's filter rechecks all returned rows.
 *
 * If the path reads by the table's key, both have the same order. Each range is then searched directly, and a LIMIT
 * stops the search early.
 *
 * If the path reads an ordered index, as for `WHERE body @@ 'refund' ORDER BY at LIMIT 10`, the index and the search
 * *race*: they are read in turns. With a common word, the index on `at` soon yields ten matches. With a rare word, the
 * search ends first and has *won*. Its rows are then sorted like the index, and replace the rest of the index. A search
 * that finds too many keys has *lost*, and the index continues alone.
 *
 * Invariant: each row that can match is returned once, in the order of the path.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import type { RangeRequest } from "../../../engine/views/task/result-snapshot.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { anyRow } from "../../../language/postgresql/text-search/terms.ts";
import { type KeyRange, mergeRanges, rangeBeyond } from "../../../storage/stores/key-ranges.ts";
import { lowerBound } from "../../../storage/stores/lsm/layer.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { afterAllKeys } from "../../../storage/stores/sort-keys.ts";
import type { AccessPath } from "../access/access-path.ts";
import type { StoreReader } from "../access/store-reader.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { isWait, type Wait, type WaitingBatches, withWaits } from "../select/waits.ts";
import { entryPrefixOf } from "./plan-search.ts";
import { type FoundKeys, PostingLists, type Postings, rangeOfKey, requestFor } from "./posting-lists.ts";

export type ReadRanges = (request: RangeRequest) => WaitingBatches;

/** The state of the search. `rest` is still unsearched, and `lead` is how many keys the search may read in its turn. */
type Race =
  { readonly state: "running"; readonly rest: KeyRange; readonly lead: number } | { readonly state: "won" | "lost" };

/** The entries that an ordered index has for the rows of a search. */
interface FoundEntries {
  /** In ascending order. `rowKeys` maps each of these index keys to its row's key. */
  readonly keys: readonly string[];
  readonly rowKeys: ReadonlyMap<string, string>;
}

/** How many keys a search reads at a time. A request to another server costs as much as some hundred keys. */
const batchLengths = { first: 32, remote: 256, max: 500 };
/** A row with its recheck costs as much as several keys. */
const race = { leadKeys: 200, keysPerRow: 4, keysMax: 20_000 };

/** `layout` has the columns of the rows. `joinKey` is for a search that gets its query from a join. */
export function withSearch(
  read: ReadRanges,
  paths: readonly AccessPath[],
  layout: readonly Column[],
  store: StoreReader,
  memory: MemoryAccount,
  joinKey: Row = [],
): ReadRanges {
  const terms = paths[0]?.search?.postings(joinKey) ?? anyRow;
  if (terms === anyRow) return read;
  const keys = store.unindexedKeys?.() ?? [];
  const postings: Postings =
    keys.length === 0 ? terms : { type: "or", parts: [terms, { type: "keys", keys, dependencies: [] }] };
  const ranges = new SearchedRanges(read, postings, store, memory);
  const all = paths.flatMap((path) => [path, ...(path.filter?.paths ?? [])]);
  return (request) => {
    if (request.index === undefined) return ranges.readKey(request);
    const path = all.find(({ index }) => index?.id === request.index) as AccessPath;
    return ranges.readIndex(request, entryPrefixOf(path, layout));
  };
}

class SearchedRanges {
  readonly #read: ReadRanges;
  readonly #postings: Postings;
  readonly #lists: PostingLists;
  readonly #store: StoreReader;
  readonly #memory: MemoryAccount;
  #race: Race = { state: "running", rest: ["", afterAllKeys], lead: race.leadKeys };
  /** The keys that the search has found, and the ranges in which a change could add a key. */
  readonly #keys: string[] = [];
  readonly #dependencies: RangeRequest[] = [];
  /** By the id of the index. */
  readonly #entries = new Map<number | undefined, FoundEntries>();

  constructor(read: ReadRanges, postings: Postings, store: StoreReader, memory: MemoryAccount) {
    this.#read = read;
    this.#postings = postings;
    this.#lists = new PostingLists(store, memory);
    this.#store = store;
    this.#memory = memory;
  }

  *readKey(request: RangeRequest): WaitingBatches {
    const { ranges, isBackward } = request;
    let wanted = Math.min(request.count ?? batchLengths.max, batchLengths.max);
    let count = Math.max(
      request.count === undefined ? batchLengths.first : wanted,
      this.#store.prefetch ? batchLengths.remote : 1,
    );
    for (const [first, end] of isBackward ? ranges.toReversed() : ranges)
      for (let range: KeyRange | undefined = [first.slice(1), end.slice(1)]; range !== undefined;) {
        const found: FoundKeys | undefined = yield* this.#lists.find(this.#postings, { range, isBackward, count });
        if (found === undefined) {
          yield* this.#read({ ...request, ranges: [[rowsPrefix + range[0], rowsPrefix + range[1]]] });
          break;
        }
        for (const dependency of found.dependencies) this.#store.dependOn?.(dependency);
        // An empty batch lets the reader pause.
        if (found.keys.length === 0) yield [];
        for (let left = found.keys; left.length > 0; wanted = Math.min(2 * wanted, batchLengths.max)) {
          const keys = isBackward ? left.slice(-wanted) : left.slice(0, wanted);
          left = isBackward ? left.slice(0, -wanted) : left.slice(wanted);
          yield* this.#read({ ...request, ranges: keys.map(rangeOfKey(rowsPrefix)), count: undefined });
        }
        range = found.lastKey === undefined ? undefined : rangeBeyond(range, found.lastKey, isBackward);
        if (range !== undefined) count = Math.min(2 * count, batchLengths.max);
      }
  }

  /** `keyOf` returns the key of a row's index entry, without the row's key at its end. */
  *readIndex(request: RangeRequest, keyOf: (row: Row) => string): WaitingBatches {
    let { ranges } = request;
    if ((yield* this.#advance(0)) === "lost") return yield* this.#read(request);
    if (this.#race.state === "running") {
      let lastKey: string | undefined;
      for (const entries of withWaits(this.#store.read(request))) {
        yield isWait(entries) ? entries : entries.map(this.#store.rowOf);
        if (isWait(entries)) continue;
        lastKey = entries.at(-1)?.[0] ?? lastKey;
        if ((yield* this.#advance(entries.length)) === "won") break;
      }
      if ((yield* this.#advance(0)) !== "won") return;
      if (lastKey !== undefined)
        ranges = mergeRanges(ranges.map((range) => rangeBeyond(range, lastKey, request.isBackward)));
    }
    yield* this.#readFound({ ...request, ranges }, keyOf);
  }

  /** Gives the search its turn, after the ordered index has yielded `rows` further rows. */
  *#advance(rows: number): Generator<[] | Wait, Race["state"], undefined> {
    if (this.#race.state === "running") this.#race = { ...this.#race, lead: this.#race.lead + rows * race.keysPerRow };
    while (this.#race.state === "running" && this.#race.lead > 0) {
      const { rest, lead } = this.#race;
      const count = Math.max(race.leadKeys, Math.min(lead, batchLengths.max));
      const found = yield* this.#lists.find(this.#postings, { range: rest, isBackward: false, count });
      for (const key of found?.keys ?? []) this.#keys.push(key);
      this.#dependencies.push(...(found?.dependencies ?? []));
      if (found === undefined || this.#keys.length > race.keysMax) {
        this.#keys.length = this.#dependencies.length = 0;
        this.#race = { state: "lost" };
      } else if (found.lastKey === undefined) this.#race = { state: "won" };
      else this.#race = { state: "running", rest: rangeBeyond(rest, found.lastKey, false), lead: lead - count };
      yield [];
    }
    return this.#race.state;
  }

  *#readFound({ index, ranges, isBackward, count }: RangeRequest, keyOf: (row: Row) => string): WaitingBatches {
    const { keys, rowKeys } = this.#entries.get(index) ?? (yield* this.#sortFound(keyOf));
    this.#entries.set(index, { keys, rowKeys });
    const within = ranges.flatMap(([first, end]) => keys.slice(lowerBound(keys, first, 0), lowerBound(keys, end, 0)));
    if (isBackward) within.reverse();
    for (let length = Math.min(count ?? batchLengths.max, batchLengths.max); within.length > 0;) {
      const ordered = within.splice(0, length).map((key) => rowKeys.get(key) as string);
      const entries = new Map(yield* this.#lookUp(ordered.toSorted()));
      yield ordered.map((key) => this.#store.rowOf([rowsPrefix + key, entries.get(rowsPrefix + key) as Row]));
      length = Math.min(2 * length, batchLengths.max);
    }
  }

  /** Sorts the found rows like the index. Keeps only their keys, because documents can be large. */
  *#sortFound(keyOf: (row: Row) => string): Generator<[] | Wait, FoundEntries, undefined> {
    for (const dependency of this.#dependencies.splice(0)) this.#store.dependOn?.(dependency);
    const rowKeys = new Map<string, string>();
    for (let at = 0; at < this.#keys.length; at += batchLengths.max) {
      for (const entry of yield* this.#lookUp(this.#keys.slice(at, at + batchLengths.max))) {
        const rowKey = entry[0].slice(1);
        const key = keyOf(this.#store.rowOf(entry)) + rowKey;
        this.#memory.add(2 * entryBytes + key.length + rowKey.length);
        rowKeys.set(key, rowKey);
      }
      yield [];
    }
    return { keys: [...rowKeys.keys()].sort(), rowKeys };
  }

  *#lookUp(keys: readonly string[]): Generator<Wait, StoreEntry[], undefined> {
    const all: StoreEntry[] = [];
    for (const entries of withWaits(this.#store.read(requestFor(undefined, keys.map(rangeOfKey(rowsPrefix))))))
      if (isWait(entries)) yield entries;
      else all.push(...entries);
    return all;
  }
}
