/**
 * Spares a busy writer that also follows its topic one fetch for each of its commits. It pauses the fetches while its
 * records tell it nothing new. They resume soon after its last such write, and once a second for those of others.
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
    if (isSteady && nowMs - (this.#pause?.begunMs ?? nowMs) < pauseMsMax) this.#begin();
    else this.end();
  }

  /** A fetch that is under way still returns. */
  #begin(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#forbiddenUntilMs) return;
    this.#pause?.timer.cancel();
    const timer = this.#clock.setTimer(gapMsMax, () => this.end(), { background: true });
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
