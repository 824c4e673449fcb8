/**
 * Limits how long reads wait for something that a failover restores, such as the owner of a view. All reads share one
 * start time, so an outage that outlasts the limit delays reads only once.
 */
import type { Clock } from "@samsa/env";

/** Within this time, a dead broker's partitions get new leaders, and a group moves a dead server's task. */
const waitMsMax = 15_000;

export class LimitedWait {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #start: { readonly atMs: number; readonly step: number } | undefined;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** In a wait for an owner, `step` is the step that could not be read. Only the first call after a reset counts. */
  start(step: number = Number.POSITIVE_INFINITY): void {
    this.#start ??= { atMs: this.#clock.monotonicMs(), step };
  }

  reset(): void {
    this.#start = undefined;
  }

  get isOver(): boolean {
    return this.#start !== undefined && this.#clock.monotonicMs() - this.#start.atMs >= waitMsMax;
  }

  /** A step after the unreadable step proves that the view has an owner again. */
  isWaitingFor(step: number): boolean {
    return this.#start !== undefined && step <= this.#start.step && !this.isOver;
  }
}
