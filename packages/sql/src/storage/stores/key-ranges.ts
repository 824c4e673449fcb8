/** Half-open ranges of a store's keys, as scans read them: their type, and how they are merged and continued. */

export type KeyRange = readonly [first: string, endExclusive: string];

/** Returns ascending ranges that do not overlap. */
export function mergeRanges(ranges: readonly KeyRange[]): KeyRange[] {
  const merged: KeyRange[] = [];
  let last: KeyRange | undefined;
  for (const range of ranges.length < 2 ? ranges : ranges.toSorted((one, other) => (one[0] < other[0] ? -1 : 1))) {
    if (range[0] >= range[1]) continue;
    if (last === undefined || range[0] > last[1]) merged.push(range);
    else if (range[1] > last[1]) merged[merged.length - 1] = [last[0], range[1]];
    last = merged.at(-1);
  }
  return merged;
}

/** Returns the parts of `ranges` that are within the other range. */
export function clipRanges(ranges: readonly KeyRange[], [first, end]: KeyRange): KeyRange[] {
  return ranges
    .map((own): KeyRange => [own[0] > first ? own[0] : first, own[1] < end ? own[1] : end])
    .filter((own) => own[0] < own[1]);
}

/** What is left of a range once it was read up to this key. */
export function rangeBeyond([first, end]: KeyRange, key: string, isBackward: boolean): KeyRange {
  return isBackward ? [first, key < end ? key : end] : [key < first ? first : `${key}\0`, end];
}

/** Returns the parts of `ranges` that are outside of `others`. Both lists ascend without overlaps. */
export function subtractRanges(ranges: readonly KeyRange[], others: readonly KeyRange[]): KeyRange[] {
  const parts: KeyRange[] = [];
  let next = 0;
  for (let [first, end] of ranges) {
    for (let other = others[next]; other !== undefined && other[0] < end; other = others[++next]) {
      if (other[0] > first) parts.push([first, other[0]]);
      if (other[1] > first) first = other[1];
      if (other[1] > end) break;
    }
    if (first < end) parts.push([first, end]);
  }
  return parts;
}
