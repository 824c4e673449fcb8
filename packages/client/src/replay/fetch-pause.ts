/**
 * Spares the follower of a busy topic one fetch for each write, while the records would tell it nothing new. That is so
 * for its own writes. Fetches resume soon after the last of them, and once a second for the records of others.
 */
import type { Clock, Timer } from "@samsa/env";

/** Writes count as steady if they are at most this far apart. */
const gapMsMax = 120;
const pauseMsMax = 1000;

export class FetchPause {
  /** Set by the reader. */
  suspend: (isSuspended: boolean) => void = () => {};
  readonly #clock: Clock;
  #writtenMs = Number.NEGATIVE_INFINITY;
  #forbiddenUntilMs = Number.NEGATIVE_INFINITY;
  #pause: { readonly begunMs: number; readonly timer: Timer } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it before an own write. */
  noteWrite(): void {
    const nowMs = this.#clock.monotonicMs();
    const isSteady = nowMs - this.#writtenMs <= gapMsMax;
    this.#writtenMs = nowMs;
    if (isSteady && nowMs - (this.#pause?.begunMs ?? nowMs) < pauseMsMax) this.begin(gapMsMax);
    else this.end();
  }

  /** A fetch that is under way still returns. */
  begin(durationMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#forbiddenUntilMs) return;
    this.#pause?.timer.cancel();
    const timer = this.#clock.setTimer(durationMs, () => this.end(), { background: true });
    this.#pause = { begunMs: this.#pause?.begunMs ?? nowMs, timer };
    this.suspend(true);
  }

  /** No pause begins within `forbiddenMs`. */
  end(forbiddenMs = 0): void {
    this.#forbiddenUntilMs = Math.max(this.#forbiddenUntilMs, this.#clock.monotonicMs() + forbiddenMs);
    this.#pause?.timer.cancel();
    this.#pause = undefined;
    this.suspend(false);
  }
}
