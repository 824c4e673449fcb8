/** What the memtable and the runs have in common. Each is its own cursor, which is valid until its next use. */
import type { Row } from "../../values/sql-value.ts";

export interface Layer {
  /** These three move to an entry, which can be a deletion. */
  has(key: string): boolean;
  firstKey(first: string, endExclusive: string): string | undefined;
  lastKey(first: string, endExclusive: string): string | undefined;
  readonly isDeletion: boolean;
  readonly value: Row | undefined;
}

/** The position of the first key from this one on. It is quickest if that is `hint` or the next one. */
export function lowerBound(keys: readonly string[], key: string, hint: number): number {
  let low = 0;
  let high = keys.length;
  for (let middle = Math.min(hint, high - 1), tries = 0; low < high; tries++) {
    const isBefore = (keys[middle] as string) < key;
    if (isBefore) low = middle + 1;
    else high = middle;
    middle = tries > 0 ? (low + high) >>> 1 : isBefore ? low : high - 1;
  }
  return low;
}

/** No key of a store reaches it. */
export const lastBound = "\xff\xff";
