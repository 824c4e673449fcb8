/** Estimates when long work ends, from the rate at which it has advanced lately. */

const windowMs = { min: 1000, max: 60_000 };

export class TimeLeft {
  /** At least `windowMs.min` apart. The oldest comes first. */
  #samples: (readonly [timeMs: number, left: number])[] = [];

  /** `left` is the remaining work in any unit. Returns whole seconds, or undefined unless `left` has decreased. */
  estimate(left: number, nowMs: number): number | undefined {
    const samples = this.#samples.filter(([timeMs, then]) => nowMs - timeMs <= windowMs.max && then >= left);
    const [timeMs = nowMs, before = left] = samples[0] ?? [];
    if (nowMs - (samples.at(-1)?.[0] ?? Number.NEGATIVE_INFINITY) >= windowMs.min) samples.push([nowMs, left]);
    this.#samples = samples;
    if (left <= 0 || before === left || nowMs === timeMs) return undefined;
    return Math.ceil((left * (nowMs - timeMs)) / (before - left) / 1000);
  }
}
