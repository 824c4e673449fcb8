/**
 * Finds the keys of a `Map` that are in a range, without passing over all its keys. Each map gets a hidden index of a
 * few sorted lists, to which each search first adds the map's new keys. This relies on the order of insertion, so no
 * key may ever be deleted from the map.
 */

import type { KeyRange } from "./key-ranges.ts";
import { lowerBound } from "./lsm/layer.ts";

type GrowingMap = ReadonlyMap<string, unknown>;

const known = new WeakMap<GrowingMap, SortedKeys>();

/** Each list is more than twice as long as the next one, so a new key is sorted again only a few times. */
class SortedKeys {
  readonly #lists: string[][] = [];
  /** This iterator is never read to its end, so it also yields the keys that are added later. */
  readonly #unsorted: Iterator<string>;
  #count = 0;

  constructor(map: GrowingMap) {
    this.#unsorted = map.keys();
  }

  listsOf({ size }: GrowingMap): readonly (readonly string[])[] {
    if (this.#count === size) return this.#lists;
    let keys: string[] = [];
    for (; this.#count < size; this.#count++) keys.push(this.#unsorted.next().value as string);
    while ((this.#lists.at(-1)?.length ?? Number.POSITIVE_INFINITY) <= 2 * keys.length)
      keys = (this.#lists.pop() as string[]).concat(keys);
    this.#lists.push(keys.sort());
    return this.#lists;
  }
}

function sortedListsOf(map: GrowingMap): readonly (readonly string[])[] {
  const keys = known.get(map) ?? new SortedKeys(map);
  known.set(map, keys);
  return keys.listsOf(map);
}

/** The returned keys are in no particular order. */
export function keysWithin(map: GrowingMap, [first, end]: KeyRange): readonly string[] {
  if (map.size === 0) return [];
  return sortedListsOf(map).flatMap((keys) => keys.slice(lowerBound(keys, first, 0), lowerBound(keys, end, 0)));
}

export function hasKeyWithin(map: GrowingMap, [first, end]: KeyRange): boolean {
  return map.size > 0 && sortedListsOf(map).some((keys) => (keys[lowerBound(keys, first, 0)] ?? end) < end);
}
