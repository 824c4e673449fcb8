/**
 * A stable sort by string keys that yields, because sorting a million rows at once would block the event loop for
 * seconds. It is a radix sort: the four characters after the keys' common prefix become a number, and a typed array
 * sorts the numbers. For "user-0017" and "user-0342", the numbers come from "017" and "342".
 */

import { runAtOnce } from "../../common/parser/incremental-work.ts";
import { compareKeys } from "./sort-keys.ts";

interface Keyed {
  /** In latin1. */
  readonly key: string;
}

type Work<Result> = Generator<void, Result, undefined>;

const itemsPerYield = 256;
/** Up to `min` items are compared with each other. More than `max` are sorted in halves, and merged. */
const radix = { min: 16, max: 2 ** 16, characters: 4, passesMax: 8 };

export const byKey = (one: Keyed, other: Keyed): number => compareKeys(one.key, other.key);

/** Sorts the results of `map` by their keys. */
export function* sortIncrementally<Item, Result extends Keyed>(
  items: readonly Item[],
  map: (item: Item) => Result,
): Work<Result[]> {
  if (items.length <= radix.min) return items.map(map).sort(byKey);
  if (items.length > radix.max) {
    const left = yield* sortIncrementally(items.slice(0, items.length >> 1), map);
    return yield* merge(left, yield* sortIncrementally(items.slice(items.length >> 1), map));
  }
  const all: Result[] = [];
  for (const item of items) if (all.push(map(item)) % itemsPerYield === 0) yield;
  yield* sortByRadix(all, 0, all.length, 0, radix.passesMax);
  return all;
}

/** Sorts without yielding. It is for lists whose length a buffer limits. */
export function sortAtOnce<Item, Result extends Keyed>(items: readonly Item[], map: (item: Item) => Result): Result[] {
  return runAtOnce(sortIncrementally(items, map));
}

/**
 * Sorts a part whose keys share `known` characters. The next characters and the item's index become one number, because
 * numbers sort faster than strings. Items that tie need another pass.
 */
function* sortByRadix(all: Keyed[], start: number, end: number, known: number, passes: number): Work<void> {
  const part = all.slice(start, end);
  if (passes === 0) {
    for (const [index, item] of part.sort(byKey).entries()) all[start + index] = item;
    return;
  }
  const shared = sharedLength(part, known);
  const numbers = new Float64Array(part.length);
  for (let index = 0; index < part.length; index++) {
    numbers[index] = digitsOf((part[index] as Keyed).key, shared) * radix.max + index;
    if ((index + 1) % itemsPerYield === 0) yield;
  }
  numbers.sort();
  for (let index = 0, tieStart = start; index < part.length;) {
    const number = numbers[index] as number;
    const digits = Math.floor(number / radix.max);
    all[start + index++] = part[number - digits * radix.max] as Keyed;
    if (index < part.length && (numbers[index] as number) < (digits + 1) * radix.max) continue;
    if (start + index - tieStart <= radix.min) sortByInsertion(all, tieStart, start + index);
    else if (digits > 0) yield yield* sortByRadix(all, tieStart, start + index, shared + radix.characters, passes - 1);
    tieStart = start + index;
  }
}

function sharedLength(items: readonly Keyed[], known: number): number {
  const first = (items[0] as Keyed).key;
  let length = first.length;
  for (const { key } of items) {
    const end = Math.min(length, key.length);
    for (length = known; length < end && key.charCodeAt(length) === first.charCodeAt(length);) length++;
    if (length === known) break;
  }
  return length;
}

/** The end of the key is the digit 0. */
function digitsOf(key: string, start: number): number {
  let digits = 0;
  for (let at = start; at < start + radix.characters; at++)
    digits = 257 * digits + (at < key.length ? 1 + key.charCodeAt(at) : 0);
  return digits;
}

function sortByInsertion(all: Keyed[], start: number, end: number): void {
  for (let next = start + 1; next < end; next++) {
    const item = all[next] as Keyed;
    let at = next;
    for (; at > start && item.key < (all[at - 1] as Keyed).key; at--) all[at] = all[at - 1] as Keyed;
    all[at] = item;
  }
}

function* merge<Item extends Keyed>(left: Item[], right: Item[]): Work<Item[]> {
  if ((left.at(-1) as Item).key <= (right[0] as Item).key) return left.concat(right);
  const merged: Item[] = [];
  let [one, other] = [0, 0];
  while (one < left.length && other < right.length) {
    const isLeft = (left[one] as Item).key <= (right[other] as Item).key;
    if (merged.push((isLeft ? left[one++] : right[other++]) as Item) % itemsPerYield === 0) yield;
  }
  return merged.concat(left.slice(one), right.slice(other));
}
