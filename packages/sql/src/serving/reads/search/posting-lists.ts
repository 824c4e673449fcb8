/**
 * Finds the keys of the rows that have the terms of a search. The entries of a term, its posting list, are sorted by the
 * rows' keys. So lists are intersected and merged batch by batch, within any range of keys and in either direction.
 *
 * There are no statistics. An intersection reads a batch of each list, continues with the one that gets furthest, and
 * looks up its keys in the others. So it costs what its rarest term does.
 */

import { entryBytes } from "../../../common/values/value-bytes.ts";
import type { RangeRequest } from "../../../engine/views/task/result-snapshot.ts";
import type { TermCondition } from "../../../language/postgresql/text-search/terms.ts";
import type { KeyRange } from "../../../storage/stores/key-ranges.ts";
import { lowerBound } from "../../../storage/stores/lsm/layer.ts";
import { afterAllKeys } from "../../../storage/stores/sort-keys.ts";
import type { MemoryAccount } from "../query-memory.ts";
import type { StoreReader } from "../select/feed-runner.ts";
import { isWait, type Wait, withWaits } from "../select/waits.ts";
import type { IndexedTerm } from "./plan-search.ts";

type Waits<Result> = Generator<Wait, Result, undefined>;

/** The keys are those of rows, without their prefix. */
export interface KeyRequest {
  readonly range: KeyRange;
  readonly isBackward: boolean;
  readonly count: number;
}

export interface FoundKeys {
  /** They ascend. */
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

export type Postings = TermCondition<IndexedTerm | KeyList>;

/** The recheck of so few rows costs less than their lookups in other lists. */
const uncheckedKeysMax = 2;
/** A prefix with more lexemes than these reads find narrows nothing. */
const prefixReads = { entries: 200, countMax: 100 };

export class PostingLists {
  readonly #store: StoreReader;
  readonly #memory: MemoryAccount;
  readonly #prefixes = new Map<IndexedTerm, Postings | undefined>();

  constructor(store: StoreReader, memory: MemoryAccount) {
    this.#store = store;
    this.#memory = memory;
  }

  /** Returns the keys at one end of the range, and maybe more. Returns undefined if any row can match. */
  *find(postings: Postings, request: KeyRequest): Waits<FoundKeys | undefined> {
    switch (postings.type) {
      case "term":
        return yield* this.#findTerm(postings, request);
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

  *#findTerm({ index, term }: IndexedTerm, { range, isBackward, count }: KeyRequest): Waits<FoundKeys> {
    const [first, end] = [term + range[0], term + range[1]];
    const entries = yield* this.#read({ index, ranges: [[first, end]], isBackward, count });
    const last = entries.length < count ? undefined : entries.at(-1);
    const read: KeyRange = last === undefined ? [first, end] : isBackward ? [last, end] : [first, `${last}\0`];
    const keys = entries.map((key) => key.slice(term.length));
    return {
      keys: isBackward ? keys.reverse() : keys,
      lastKey: last?.slice(term.length),
      dependencies: [requestFor(index, [read])],
    };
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

  /** A skip scan: it takes the entries of rare lexemes at once, and passes over those of common ones. */
  *#expand({ index, term: prefix }: IndexedTerm): Waits<Postings | undefined> {
    const end = prefix + afterAllKeys;
    const [keys, common] = [new Set<string>(), [] as IndexedTerm[]];
    const termOf = (key: string): string => key.slice(0, key.indexOf("\0", prefix.length) + 1);
    for (let first = prefix; common.length < prefixReads.countMax; ) {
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
  *#read(request: RangeRequest): Waits<string[]> {
    const keys: string[] = [];
    for (const entries of withWaits((this.#store.probe ?? this.#store.read)(request))) {
      if (isWait(entries)) yield entries;
      else for (const [key] of entries) keys.push(key);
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
