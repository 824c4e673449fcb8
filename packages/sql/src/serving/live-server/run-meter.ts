/**
 * Estimates the cost of one run (one execution of a live query's SELECT), so that `RunQueues` can delay costly queries.
 * The cost is computed from the rows and ranges read and the work of the operators. Elapsed time counts only a tenth,
 * or every query on a busy machine would look costly, and be delayed further.
 */
import type { Clock } from "@samsa/env";

const costsMs = { read: 0.01, operatorStep: 0.001 };
const timeShare = 0.1;

export class RunMeter {
  readonly #clock: Clock;
  readonly #expectedMsMax: number;
  #onExceeded: (() => void) | undefined;
  workMs = 0;
  #startMs: number | undefined;
  #timer: { cancel(): void } | undefined;

  /** `onExceeded` is called once, as soon as the cost is above `expectedMsMax`. */
  constructor(clock: Clock, expectedMsMax: number, onExceeded: () => void) {
    this.#clock = clock;
    this.#expectedMsMax = expectedMsMax;
    this.#onExceeded = onExceeded;
  }

  get durationMs(): number {
    return this.#startMs === undefined ? 0 : this.#clock.monotonicMs() - this.#startMs;
  }

  /** An estimate for scheduling, which is never reported. */
  get costMs(): number {
    return Math.max(this.workMs, timeShare * this.durationMs);
  }

  /** Called when the run no longer waits for its views. */
  begin(): void {
    this.#startMs ??= this.#clock.monotonicMs();
    this.#timer ??= this.#clock.setTimer(this.#expectedMsMax / timeShare, () => this.#exceed());
  }

  add(kind: keyof typeof costsMs, count: number): void {
    this.workMs += count * costsMs[kind];
    if (this.workMs > this.#expectedMsMax) this.#exceed();
  }

  end(): void {
    this.#timer?.cancel();
  }

  #exceed(): void {
    this.#onExceeded?.();
    this.#onExceeded = undefined;
  }
}
