/**
 * The time for which a server may rely on an answer of the brokers without asking again. `docs/internals/agreement.md`
 * explains the three uses: publishing steps from memory, reading the server's own task, and reading idle tables.
 *
 * Invariant: a lease counts from the moment at which its request was sent. A process can be frozen at any point, so a
 * response that arrives after a freeze says nothing about the present.
 */
import type { Clock } from "@samsa/env";

/** Must be less than the session timeout, which passes before a group gives a task to another server. */
export const leaseMs = 2000;

export class Lease {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #endMs = Number.NEGATIVE_INFINITY;
  #renewal: Promise<unknown> | undefined;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  get isValid(): boolean {
    return this.#clock.monotonicMs() < this.#endMs;
  }

  /** True once half of the time has passed. A renewal from then on usually ends in time, so steady reads never wait. */
  get needsRenewal(): boolean {
    return this.#endMs - this.#clock.monotonicMs() < leaseMs / 2;
  }

  /** `requestedMs` is the monotonic time from before the request that the brokers have now answered. */
  extendFrom(requestedMs: number, durationMs: number = leaseMs): void {
    this.#endMs = Math.max(this.#endMs, requestedMs + durationMs);
  }

  /** Starts `request` unless an earlier renewal is still running. `request` extends the lease, and must not reject. */
  renew(request: () => Promise<unknown>): Promise<unknown> {
    this.#renewal ??= request().finally(() => {
      this.#renewal = undefined;
    });
    return this.#renewal;
  }
}
