/** Ranges of the keys of a store. */
import { compareKeys } from "./sort-keys.ts";

export type KeyRange = readonly [first: string, endExclusive: string];

/** Returns ascending ranges that do not overlap. */
export function mergeRanges(ranges: readonly KeyRange[]): KeyRange[] {
  const merged: [string, string][] = [];
  for (const [first, end] of ranges.toSorted((one, other) => compareKeys(one[0], other[0]))) {
    const last = merged.at(-1);
    if (first >= end) continue;
    if (last === undefined || first > last[1]) merged.push([first, end]);
    else if (end > last[1]) last[1] = end;
  }
  return merged;
}

/** What is left of a range once it was read up to this key. */
export function rangeBeyond([first, end]: KeyRange, key: string, isBackward: boolean): KeyRange {
  return isBackward ? [first, key < end ? key : end] : [key < first ? first : `${key}\0`, end];
}
