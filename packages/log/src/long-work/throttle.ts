/**
 * Limits the bytes per second of all work that shares it (`log.cleaner.io.max.bytes.per.second`).
 *
 * Invariant: the average rate is at most `bytesPerSecond`, apart from one burst of `burstMs`.
 */
import type { Clock } from "@samsa/env";

const burstMs = 100;

export class ByteRateThrottle {
  readonly #clock: Clock;
  bytesPerSecond: number;
  /** The time at which the bytes taken so far are within the limit. */
  #paidAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, options: { readonly bytesPerSecond: number }) {
    this.#clock = clock;
    this.bytesPerSecond = options.bytesPerSecond;
  }

  /** Returns undefined if the caller can continue at once. */
  take(bytes: number): Promise<void> | undefined {
    const waitMs = this.reserve(bytes);
    if (waitMs === 0) return undefined;
    return new Promise((resolve) => {
      this.#clock.setTimer(waitMs, resolve, { background: true });
    });
  }

  /** Returns how long the caller must wait before it reads or writes the bytes; 0 if it need not. */
  reserve(bytes: number): number {
    const nowMs = this.#clock.monotonicMs();
    this.#paidAtMs = Math.max(this.#paidAtMs, nowMs) + (bytes * 1000) / this.bytesPerSecond;
    const waitMs = this.#paidAtMs - nowMs;
    return waitMs < burstMs ? 0 : Math.ceil(waitMs);
  }
}
