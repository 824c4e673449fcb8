/**
 * The bytes per second that the throttled replicas of a node may send or receive (`leader.replication.throttled.rate`
 * and the follower's, KIP-73). In-sync replicas are never delayed, but their bytes count.
 *
 * Invariant: over any longer time the other replicas move at most that many bytes per second, but for one response.
 */
import type { Clock } from "@samsa/env";

export class ReplicationQuota {
  readonly #clock: Clock;
  #bytesPerSecond = Number.POSITIVE_INFINITY;
  /** When the bytes moved so far are within the rate again. */
  #paidAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The new rate also applies to the bytes that have exceeded the old one. */
  set rate(bytesPerSecond: number) {
    const next = Math.max(1, bytesPerSecond);
    if (next !== this.#bytesPerSecond && this.isExceeded)
      this.#paidAtMs = this.#clock.monotonicMs() + (this.leftMs * this.#bytesPerSecond) / next;
    this.#bytesPerSecond = next;
  }

  get isExceeded(): boolean {
    return this.#paidAtMs !== Number.NEGATIVE_INFINITY && this.leftMs > 0;
  }

  /** How long until more bytes may be moved. */
  get leftMs(): number {
    return Math.max(0, this.#paidAtMs - this.#clock.monotonicMs());
  }

  record(bytes: number): void {
    const costMs = (bytes * 1000) / this.#bytesPerSecond;
    this.#paidAtMs = Math.max(this.#paidAtMs, this.#clock.monotonicMs()) + costMs;
  }
}
