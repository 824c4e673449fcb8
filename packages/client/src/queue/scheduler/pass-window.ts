/**
 * Decides how many passes may wait for the workers. The passes are a queue, so a small tenant or an urgent job waits
 * behind them. But with too few, workers are idle while the scheduler's event loop is blocked, or its records travel.
 *
 * So there is one pass for each slot of the workers, and another for each free slot. If the slots turn over several times
 * before the scheduler looks again, twice that surplus is added.
 */
import type { JobRate } from "./schedule.ts";

/** A period lasts longer if the scheduler is blocked. */
const periodMsMin = 25;
/** How long the largest surplus counts. */
const peakMs = 5000;
const surplusMax = 2000;
const slotsMax = 20_000;

export class PassWindow {
  readonly #concurrency: number;
  readonly #rate: JobRate | undefined;
  #period = { startMs: 0, starts: 0 };
  #peak = { untilMs: 0, surplus: 0 };
  /** The scheduler assumes that all workers have the concurrency of its own. */
  workers = 1;

  constructor(concurrency: number, rate: JobRate | undefined) {
    this.#concurrency = concurrency;
    this.#rate = rate;
  }

  countStart(): void {
    this.#period.starts++;
  }

  passesMax(runningJobs: number, monotonicMs: number): number {
    const slots = Math.min(slotsMax, this.workers * this.#concurrency);
    const surplus = Math.min(surplusMax, 2 * Math.max(0, this.#period.starts - slots));
    if (surplus >= this.#peak.surplus || monotonicMs > this.#peak.untilMs)
      this.#peak = { untilMs: monotonicMs + peakMs, surplus };
    if (monotonicMs - this.#period.startMs >= periodMsMin) this.#period = { startMs: monotonicMs, starts: 0 };
    const passes = slots + Math.max(0, slots - runningJobs) + this.#peak.surplus;
    if (this.#rate === undefined) return passes;
    // Under a rate limit, a tenth of a second's jobs are enough.
    return Math.min(passes, this.workers + Math.ceil((100 * this.#rate.jobs) / this.#rate.perMs));
  }
}
