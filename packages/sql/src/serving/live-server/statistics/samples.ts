/** Keeps the latest values of a measurement in a ring buffer, and returns their median and maximum. */
import type { Spread } from "./report.ts";

const samplesMax = 100;

export class Samples {
  readonly #values: number[] = [];
  #count = 0;

  add(value: number): void {
    // A delay can be negative, because the clocks of two machines can differ.
    this.#values[this.#count++ % samplesMax] = Math.max(0, value);
  }

  get spread(): Spread | null {
    const sorted = this.#values.toSorted((one, other) => one - other).map((value) => Math.round(10 * value) / 10);
    return sorted.length === 0 ? null : { median: sorted[sorted.length >> 1] as number, max: sorted.at(-1) as number };
  }
}
