/**
 * The cursor interface of a *layer* of the LSM tree: either the memtable, which has the newest changes in memory, or a
 * run, which has sorted entries on disk. A layer is its own cursor, so its `entry` is valid only until its next use.
 */
import type { Entry } from "./entry.ts";

export type Direction = 1 | -1;

export interface Layer {
  /** The current entry, which can be a deletion. It is undefined beyond either end. */
  readonly entry: Entry | undefined;
  /** Moves to the first entry from this key on. `text` is the same key. */
  seek(key: Entry, text: string): void;
  /** Also moves back from beyond the last entry. */
  step(direction: Direction): void;
}

/** Returns the position of the first key that is not below `key`. It is quickest at `hint` or just after it. */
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

/** A bound above all keys of a store. */
export const lastBound = "\xff\xff";
