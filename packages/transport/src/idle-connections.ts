/**
 * Closes connections that have been idle for `connections.max.idle.ms`. One timer serves all of them: it is set to the
 * earliest possible expiry, and checks every connection. It runs at least `sweepsPerIdleTime` times within the idle
 * time, because only repeated checks show since when a client has not read its responses.
 */
import type { Clock, Timer } from "@samsa/env";

export interface ExpirableConnection {
  /** Returns since when the connection has been idle; `nowMs` if it is active. */
  idleSinceMs(nowMs: number): number;
  expire(): void;
}

const sweepsPerIdleTime = 4;

export class IdleConnectionCloser {
  readonly #clock: Clock;
  readonly #idleMsMax: number;
  readonly #candidates = new Set<ExpirableConnection>();
  #timer: Timer | undefined;

  constructor(clock: Clock, idleMsMax: number) {
    this.#clock = clock;
    this.#idleMsMax = idleMsMax;
  }

  add(candidate: ExpirableConnection): void {
    this.#candidates.add(candidate);
    if (this.#timer === undefined) this.#setTimer(this.#idleMsMax);
  }

  remove(candidate: ExpirableConnection): void {
    this.#candidates.delete(candidate);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #setTimer(delayMs: number): void {
    if (!Number.isFinite(delayMs)) return;
    const nextMs = Math.min(delayMs, this.#idleMsMax / sweepsPerIdleTime);
    this.#timer = this.#clock.setTimer(nextMs, () => this.#sweep(), { background: true });
  }

  #sweep(): void {
    this.#timer = undefined;
    const nowMs = this.#clock.monotonicMs();
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const candidate of [...this.#candidates]) {
      const expiryMs = candidate.idleSinceMs(nowMs) + this.#idleMsMax;
      if (expiryMs <= nowMs) candidate.expire();
      else earliestMs = Math.min(earliestMs, expiryMs);
    }
    if (this.#candidates.size > 0) this.#setTimer(earliestMs - nowMs);
  }
}
