/**
 * Finds the keys of the rows that contain the terms of a search. The index entries of a term, its *posting list*, are
 * sorted by the rows' keys. So lists can be intersected and merged batch by batch, within any range of keys and in
 * either direction.
 *
 * There are no statistics. An intersection reads a batch of each list, continues with the list that gets furthest, and
 * looks up that list's keys in the other lists. If a batch of "the" ends at row 40 and a batch of "refund" at row
 * 9,000, "refund" is the rarer term, and only its keys are looked up.
 *
 * The ranges of an ordered index have another order, so their keys are collected and sorted first. Long ranges are read
 * in turns with the table, because the table may soon reach a LIMIT.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import type { RangeRequest } from "../../../engine/views/task/result-snapshot.ts";
import type { NeededTerm, TermCondition } from "../../../language/postgresql/text-search/terms.ts";
import { clipRanges, type KeyRange, mergeRanges, rangeBeyond } from "../../../storage/stores/key-ranges.ts";
import { lowerBound } from "../../../storage/stores/lsm/layer.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { afterAllKeys } from "../../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../access/store-reader.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { isWait, type Waits, withWaits } from "../select/waits.ts";

/** The range contains keys of rows, without their prefix. */
export interface KeyRequest {
  readonly range: KeyRange;
  readonly isBackward: boolean;
  readonly count: number;
}

export interface FoundKeys {
  /** In ascending order. */
  readonly keys: readonly string[];
  /** The range was searched up to this key; undefined if all of it was. */
  readonly lastKey: string | undefined;
  /** Only a change in these ranges can add a key. */
  readonly dependencies: readonly RangeRequest[];
}

/** Keys that are known without a further read. */
interface KeyList {
  readonly type: "keys";
  readonly keys: readonly string[];
  readonly dependencies: readonly RangeRequest[];
}

/** `term` begins with the prefixes of the index and the document. */
interface IndexedTerm extends NeededTerm {
  readonly index: number;
}

/** The ranges ascend, and have the prefix of the rows. */
interface KeyRanges {
  readonly type: "key ranges";
  readonly ranges: readonly KeyRange[];
}

interface IndexRanges {
  readonly type: "index ranges";
  readonly index: number;
  readonly ranges: readonly KeyRange[];
  /** Returns the key of a row's entry, up to the row's key. */
  readonly prefixOf: (row: Row) => string;
}

export type Postings = TermCondition<IndexedTerm | KeyList | KeyRanges | IndexRanges>;

/** What has been read of the ranges of an ordered index. */
type Collection =
  | { readonly state: "partial"; readonly keys: string[]; readonly rest: readonly KeyRange[] }
  | { readonly state: "whole"; readonly list: KeyList }
  | { readonly state: "too long" };

/** Rechecking this many rows costs less than looking them up in other lists. */
const uncheckedKeysMax = 2;
/** A prefix is not used to narrow a search if these reads do not find all its lexemes. */
const prefixReads = { entries: 200, countMax: 100 };
/**
 * Of an ordered index, `lead` entries are read at once, and then `entriesPerKey` for each key of the table. Ranges with
 * more than `keysMax` keys are not used to narrow a search.
 */
const rangeReads = { lead: 1000, entriesPerKey: 8, keysMax: 50_000 };
const allRows: KeyRanges = { type: "key ranges", ranges: [[rowsPrefix, rowsPrefix + afterAllKeys]] };

export class PostingLists {
  readonly #store: StoreReader;
  readonly #memory: MemoryAccount;
  readonly #prefixes = new Map<IndexedTerm, Postings | undefined>();
  readonly #collections = new Map<IndexRanges, Collection>();

  constructor(store: StoreReader, memory: MemoryAccount) {
    this.#store = store;
    this.#memory = memory;
  }

  /** Returns the keys at one end of the range, and maybe more. Returns undefined if any row can match. */
  *find(postings: Postings, request: KeyRequest): Waits<FoundKeys | undefined> {
    switch (postings.type) {
      case "term":
        return yield* this.#findAfter(postings.term, postings.index, undefined, request);
      case "key ranges":
        return yield* this.#findAfter(rowsPrefix, undefined, postings.ranges, request);
      case "index ranges": {
        const collection = yield* this.#collect(postings, request.count);
        this.#collections.set(postings, collection);
        if (collection.state === "too long") return undefined;
        return yield* this.find(collection.state === "whole" ? collection.list : allRows, request);
      }
      case "prefix": {
        if (!this.#prefixes.has(postings)) this.#prefixes.set(postings, yield* this.#expand(postings));
        const expanded = this.#prefixes.get(postings);
        return expanded && (yield* this.find(expanded, request));
      }
      case "keys":
        return findInList(postings, request);
      case "and":
        return yield* this.#intersect(postings.parts, request);
      case "or":
        return yield* this.#merge(postings.parts, request);
    }
  }

  /** Reads the entries that consist of the term and a row's key. `within` narrows them. */
  *#findAfter(
    term: string,
    index: number | undefined,
    within: readonly KeyRange[] | undefined,
    { range, isBackward, count }: KeyRequest,
  ): Waits<FoundKeys> {
    const [first, end] = [term + range[0], term + range[1]];
    const narrowed = (own: KeyRange): KeyRange[] => (within ? clipRanges(within, own) : [own]);
    const ranges = narrowed([first, end]);
    const entries = ranges.length === 0 ? [] : yield* this.#read({ index, ranges, isBackward, count });
    const last = entries.length < count ? undefined : entries.at(-1);
    const read: KeyRange = last === undefined ? [first, end] : isBackward ? [last, end] : [first, `${last}\0`];
    const keys = entries.map((key) => key.slice(term.length));
    return {
      keys: isBackward ? keys.reverse() : keys,
      lastKey: last?.slice(term.length),
      dependencies: [requestFor(index, narrowed(read))],
    };
  }

  /** Continues to read the ranges, for a request of `count` keys. */
  *#collect(postings: IndexRanges, count: number): Waits<Collection> {
    const { index, ranges, prefixOf } = postings;
    const known = this.#collections.get(postings) ?? { state: "partial", keys: [], rest: ranges };
    if (known.state !== "partial") return known;
    const { keys, rest } = known;
    const wanted = keys.length === 0 ? rangeReads.lead : count * rangeReads.entriesPerKey;
    const keyOf = (entry: StoreEntry): string => {
      const key = entry[0].slice(prefixOf(this.#store.rowOf(entry)).length);
      this.#memory.add(entryBytes + entry[0].length);
      keys.push(key);
      return entry[0];
    };
    const entries = rest.length === 0 ? [] : yield* this.#read({ ...requestFor(index, rest), count: wanted }, keyOf);
    if (entries.length < wanted)
      return { state: "whole", list: { type: "keys", keys: keys.sort(), dependencies: [requestFor(index, ranges)] } };
    if (keys.length > rangeReads.keysMax) return { state: "too long" };
    const last = entries.at(-1) as string;
    return { state: "partial", keys, rest: mergeRanges(rest.map((range) => rangeBeyond(range, last, false))) };
  }

  *#merge(parts: readonly Postings[], request: KeyRequest): Waits<FoundKeys | undefined> {
    const { isBackward } = request;
    const all: FoundKeys[] = [];
    let [{ range }, lastKey] = [request, undefined as string | undefined];
    for (const part of parts) {
      const found = yield* this.find(part, { ...request, range });
      if (found === undefined) return undefined;
      all.push(found);
      if (found.lastKey === undefined) continue;
      lastKey = found.lastKey;
      range = isBackward ? [lastKey, range[1]] : [range[0], `${lastKey}\0`];
    }
    const keys = all.flatMap((each) => each.keys).filter((key) => key >= range[0] && key < range[1]);
    return { keys: [...new Set(keys)].sort(), lastKey, dependencies: all.flatMap((each) => each.dependencies) };
  }

  *#intersect(parts: readonly Postings[], request: KeyRequest): Waits<FoundKeys | undefined> {
    const tried: { readonly part: Postings; readonly found: FoundKeys }[] = [];
    // A single term is the cheapest to try.
    const waiting = parts.toSorted((one, other) => Number(one.type !== "term") - Number(other.type !== "term"));
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      // The first batch of index ranges costs as much as many batches of any other part.
      if (part.type === "index ranges" && tried.length > 0) continue;
      const found = yield* this.find(part, request);
      if (found !== undefined) tried.push({ part, found });
      if (found !== undefined && found.lastKey === undefined) break;
    }
    const isFurther = (one: string | undefined, other: string | undefined): boolean =>
      other !== undefined && (one === undefined || (request.isBackward ? one < other : one > other));
    tried.sort((one, other) => (isFurther(one.found.lastKey, other.found.lastKey) ? -1 : 1));
    const rarest = tried.shift()?.found;
    if (rarest === undefined) return undefined;
    let { keys, dependencies } = rarest;
    for (const part of [...waiting, ...tried.map((each) => each.part)]) {
      if (keys.length <= uncheckedKeysMax || part.type !== "term") continue;
      const { index, term } = part;
      const lookups = requestFor(index, keys.map(rangeOfKey(term)));
      const { length } = keys;
      keys = (yield* this.#read(lookups)).map((key) => key.slice(term.length));
      // The other terms are more common still, so they would hardly drop a key either.
      if (keys.length === length) break;
      dependencies = [...dependencies, lookups];
    }
    return { keys, lastKey: rarest.lastKey, dependencies };
  }

  /** Expands a prefix by a skip scan, which takes the entries of rare lexemes at once, and skips common lexemes. */
  *#expand({ index, term: prefix }: IndexedTerm): Waits<Postings | undefined> {
    const end = prefix + afterAllKeys;
    const [keys, common] = [new Set<string>(), [] as IndexedTerm[]];
    const termOf = (key: string): string => key.slice(0, key.indexOf("\0", prefix.length) + 1);
    for (let first = prefix; common.length < prefixReads.countMax;) {
      const entries = yield* this.#read({ ...requestFor(index, [[first, end]]), count: prefixReads.entries });
      const term = entries.length < prefixReads.entries ? undefined : termOf(entries.at(-1) as string);
      for (const key of entries) if (termOf(key) !== term) keys.add(key.slice(termOf(key).length));
      if (term === undefined) {
        for (const key of keys) this.#memory.add(entryBytes + key.length);
        const dependencies = [requestFor(index, [[prefix, end]])];
        return { type: "or", parts: [{ type: "keys", keys: [...keys].sort(), dependencies }, ...common] };
      }
      common.push({ type: "term", term, index });
      first = term + afterAllKeys;
    }
    return undefined;
  }

  /** Returns the keys of the entries: at least `count`, unless the ranges have fewer. */
  *#read(request: RangeRequest, keyOf = (entry: StoreEntry): string => entry[0]): Waits<string[]> {
    const keys: string[] = [];
    for (const entries of withWaits((this.#store.probe ?? this.#store.read)(request))) {
      if (isWait(entries)) yield entries;
      else for (const entry of entries) keys.push(keyOf(entry));
      if (keys.length >= (request.count ?? Number.POSITIVE_INFINITY)) break;
    }
    return keys;
  }
}

export const rangeOfKey =
  (prefix: string) =>
  (key: string): KeyRange => [prefix + key, `${prefix + key}\0`];

export function requestFor(index: number | undefined, ranges: readonly KeyRange[]): RangeRequest {
  return { index, ranges, isBackward: false, count: undefined };
}

function findInList({ keys: all, dependencies }: KeyList, { range, isBackward, count }: KeyRequest): FoundKeys {
  const [first, end] = [lowerBound(all, range[0], 0), lowerBound(all, range[1], 0)];
  if (end - first <= count) return { keys: all.slice(first, end), lastKey: undefined, dependencies };
  const keys = isBackward ? all.slice(end - count, end) : all.slice(first, first + count);
  return { keys, lastKey: keys.at(isBackward ? 0 : -1), dependencies };
}
