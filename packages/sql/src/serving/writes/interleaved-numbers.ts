/**
 * The servers of a shared table would all take the number above the highest one. After such a conflict, a server takes
 * only the numbers of a random stripe, so they soon have different ones. Numbers still ascend, but with gaps.
 */

import type { World } from "@samsa/env";

const stripeCount = 8;

export const randomSlot = (random: World["random"]): number => random.integer(stripeCount);

/** Returns the first of `count` numbers above `last`. Stripes are `count` wide, so equal statements do not overlap. */
export function firstNumberAbove(last: bigint, count: number, stripe: number | undefined): bigint {
  if (stripe === undefined) return last + 1n;
  const period = BigInt(stripeCount * count);
  const first = last - (last % period) + BigInt(stripe * count);
  return first > last ? first : first + period;
}
