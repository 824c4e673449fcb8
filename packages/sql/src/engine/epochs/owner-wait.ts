/**
 * Lets reads wait for the next owner of a view whose server cannot be reached. Each of them would otherwise read the
 * view's whole topic. An owner that is alive but unreachable delays them only once.
 */
import type { Clock } from "@samsa/env";

/** The time within which the group moves the task of a dead server. */
const failoverMsMax = 15_000;

export class OwnerWait {
  readonly #clock: Clock;
  /** The first failed request since the last successful one, and the step that it was for. */
  #failure: { readonly atMs: number; readonly step: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  failed(step: number): void {
    this.#failure ??= { atMs: this.#clock.monotonicMs(), step };
  }

  /** Called when the view has an owner that can be read. */
  reset(): void {
    this.#failure = undefined;
  }

  /** A later step shows that the view has an owner. */
  isWaiting(step: number): boolean {
    const failure = this.#failure;
    return failure !== undefined && step <= failure.step && this.#clock.monotonicMs() - failure.atMs < failoverMsMax;
  }
}
