/**
 * Finds the keys of a `Map` that are in a range, without passing over all its keys. Each map gets a hidden index of a
 * few sorted lists, to which each search first adds the map's new keys. This relies on the order of insertion, so no
 * key may ever be deleted from the map.
 */

import { memoize } from "../../common/memoize.ts";
import type { KeyRange } from "./key-ranges.ts";
import { lowerBound } from "./lsm/layer.ts";

type GrowingMap = ReadonlyMap<string, unknown>;

/**
 * Returns a function that brings the map's lists up to date. Each list is more than twice as long as the next one, so a
 * new key is sorted again only a few times.
 */
const indexOf = memoize((map: GrowingMap) => {
  const lists: string[][] = [];
  // This iterator is never read to its end, so it also yields the keys that are added later.
  const unsorted = map.keys();
  let count = 0;
  return (): readonly (readonly string[])[] => {
    if (count === map.size) return lists;
    let keys: string[] = [];
    for (; count < map.size; count++) keys.push(unsorted.next().value as string);
    while ((lists.at(-1)?.length ?? Number.POSITIVE_INFINITY) <= 2 * keys.length)
      keys = (lists.pop() as string[]).concat(keys);
    lists.push(keys.sort());
    return lists;
  };
});

const sortedListsOf = (map: GrowingMap): readonly (readonly string[])[] => indexOf(map)();

/** The returned keys are in no particular order. */
export function keysWithin(map: GrowingMap, [first, end]: KeyRange): readonly string[] {
  if (map.size === 0) return [];
  return sortedListsOf(map).flatMap((keys) => keys.slice(lowerBound(keys, first, 0), lowerBound(keys, end, 0)));
}

export function hasKeyWithin(map: GrowingMap, [first, end]: KeyRange): boolean {
  return map.size > 0 && sortedListsOf(map).some((keys) => (keys[lowerBound(keys, first, 0)] ?? end) < end);
}
