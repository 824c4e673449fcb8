/**
 * Keeps the commits of a busy source apart, so that each has several of its batches. A batch after a quiet time is
 * committed at once.
 */
import type { Clock } from "@samsa/env";

/** The pause after a commit that has saved a round trip. It takes less, so the readers of a topic wait no longer for it. */
const pause = { shareOfCommit: 0.4, msMax: 10 };

export class CommitPacing {
  readonly #clock: Clock;
  /** Zero unless the user has chosen one. */
  readonly #intervalMs: number;
  #begunMs = 0;
  #dueMs = Number.NEGATIVE_INFINITY;
  #endWait = (): void => {};

  constructor(clock: Clock, intervalMs: number) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
  }

  /** Returns undefined if the next commit may begin now. */
  wait(): Promise<void> | undefined {
    const leftMs = Math.floor(this.#dueMs - this.#clock.monotonicMs());
    if (leftMs <= 0) return undefined;
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(leftMs, resolve);
      this.#endWait = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  begin(): void {
    this.#begunMs = this.#clock.monotonicMs();
    this.#dueMs = this.#begunMs + this.#intervalMs;
  }

  /** Called after a commit that has saved a round trip. */
  pause(): void {
    if (this.#dueMs < this.#begunMs) return;
    const nowMs = this.#clock.monotonicMs();
    this.#dueMs = Math.max(this.#dueMs, nowMs + Math.min(pause.msMax, pause.shareOfCommit * (nowMs - this.#begunMs)));
  }

  /** The next commit does not wait. */
  hurry(): void {
    this.#dueMs = Number.NEGATIVE_INFINITY;
    this.#endWait();
  }
}
