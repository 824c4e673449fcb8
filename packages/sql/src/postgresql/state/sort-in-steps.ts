/** A stable merge sort that yields, because sorting a million rows at once would block the event loop for seconds. */
import { compareKeys } from "./sort-keys.ts";

const itemsPerStep = 256;

/** Sorts the results of `map` by their keys. */
export function* sortInSteps<Item, Keyed extends { readonly key: string }>(
  items: readonly Item[],
  map: (item: Item) => Keyed,
): Generator<void, Keyed[], undefined> {
  if (items.length <= itemsPerStep) return items.map(map).sort((one, other) => compareKeys(one.key, other.key));
  const left = yield* sortInSteps(items.slice(0, items.length >> 1), map);
  const right = yield* sortInSteps(items.slice(items.length >> 1), map);
  yield;
  if ((left.at(-1) as Keyed).key <= (right[0] as Keyed).key) return left.concat(right);
  const merged: Keyed[] = [];
  let [one, other] = [0, 0];
  while (one < left.length && other < right.length) {
    const isLeft = (left[one] as Keyed).key <= (right[other] as Keyed).key;
    if (merged.push((isLeft ? left[one++] : right[other++]) as Keyed) % itemsPerStep === 0) yield;
  }
  return merged.concat(left.slice(one), right.slice(other));
}
