/** The randomness interface on top of the seed. All hosts share one generator, in the order of events. */
import type { Random } from "../random.ts";
import type { SeededPrng } from "./prng.ts";

export class SimulatedRandom implements Random {
  readonly #prng: SeededPrng;

  constructor(prng: SeededPrng) {
    this.#prng = prng;
  }

  integer(bound: number): number {
    return this.#prng.integer(bound);
  }

  bytes(length: number): Buffer {
    return this.#prng.bytes(length);
  }
}
