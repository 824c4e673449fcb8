/**
 * The cursor interface that the memtable and the runs of the LSM tree share. Each is its own cursor, which is valid
 * until its next use.
 */
import type { Entry } from "./entry.ts";

export type Direction = 1 | -1;

export interface Layer {
  /** It can be a deletion, and is undefined beyond either end. */
  readonly entry: Entry | undefined;
  /** Moves to the first entry from this key on. `text` is the same key. */
  seek(key: Entry, text: string): void;
  /** Also moves back from beyond the last entry. */
  step(direction: Direction): void;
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
