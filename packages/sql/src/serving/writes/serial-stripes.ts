/**
 * The servers of a shared table would all take the number above the highest one. After such a conflict, a server takes
 * only the numbers of a random stripe, so they soon have different ones. Numbers still ascend, but with gaps.
 */

import type { SharedFence } from "@samsa/client/internals";
import type { World } from "@samsa/env";

const stripeCount = 8;

export class SerialStripes {
  readonly #random: World["random"];
  /** A stripe ends with its fence. */
  readonly #stripes = new WeakMap<SharedFence, number>();

  constructor(random: World["random"]) {
    this.#random = random;
  }

  of(fence: SharedFence): number | undefined {
    return this.#stripes.get(fence);
  }

  changeAfterConflict(fence: SharedFence): void {
    this.#stripes.set(fence, this.#random.integer(stripeCount));
  }
}

/** Returns the first of `count` numbers above `last`. Stripes are `count` wide, so equal statements do not overlap. */
export function firstNumberAbove(last: bigint, count: number, stripe: number | undefined): bigint {
  if (stripe === undefined) return last + 1n;
  const period = BigInt(stripeCount * count);
  const first = last - (last % period) + BigInt(stripe * count);
  return first > last ? first : first + period;
}
