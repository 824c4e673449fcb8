/**
 * The rate of a counter over the last minute, or since the start, computed from earlier readings. So there is no timer
 * while nobody reads it.
 */

const periodMs = 60_000;
/** Readings that follow each other more closely are not stored. */
const sampleIntervalMs = 1000;

interface Sample {
  readonly atMs: number;
  readonly count: number;
}

export class RecentRateMeter {
  #samples: Sample[];

  /** `nowMs`: `Clock.monotonicMs`. */
  constructor(nowMs: number, count = 0) {
    this.#samples = [{ atMs: nowMs, count }];
  }

  /** Per second. */
  at(count: number, nowMs: number): number {
    // Keeps the last reading before the period: otherwise infrequent readings would have nothing to compare with.
    while ((this.#samples[1]?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs - periodMs) this.#samples.shift();
    const [first = { atMs: nowMs, count }] = this.#samples;
    if (nowMs - (this.#samples.at(-1)?.atMs ?? 0) >= sampleIntervalMs) this.#samples.push({ atMs: nowMs, count });
    return nowMs > first.atMs ? Math.max(0, (count - first.count) / ((nowMs - first.atMs) / 1000)) : 0;
  }
}
