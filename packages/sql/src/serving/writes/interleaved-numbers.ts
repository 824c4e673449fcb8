/**
 * Interleaves the serial numbers of servers that write one table at once, as MySQL's `auto_increment_offset` does.
 * After a conflict, a server takes only the numbers of a random slot. Numbers still ascend, but with gaps.
 *
 * For example, for single rows after the number 20, the slot 2 takes 26, 34 and 42, and the slot 5 takes 21, 29 and 37.
 */

import type { World } from "@samsa/env";

const slotCount = 8;

export const randomSlot = (random: World["random"]): number => random.integer(slotCount);

/** Returns the first of `count` numbers above `last`. Slots are `count` wide, so equal statements do not overlap. */
export function firstNumberAbove(last: bigint, count: number, slot: number | undefined): bigint {
  if (slot === undefined) return last + 1n;
  const period = BigInt(slotCount * count);
  const first = last - (last % period) + BigInt(slot * count);
  return first > last ? first : first + period;
}
