/** Logs why calls wait, once for each outage: producers and consumers retry until it is over. */
import type { Clock, Logger } from "@samsa/env";
import type { KafkaError } from "../kafka-error.ts";

/** A shorter outage is an ordinary restart, or a broker that starts together with the application. */
const logAfterMs = 3000;
/** Failures that are further apart belong to different outages. */
const outageGapMs = 60_000;
/** The first request may fail only because the client, or its connection, was being closed. */
const metadataFailuresUntilOutage = 2;

/** A new cluster needs some seconds for the topic of its coordinators. */
const coordinatorLogAfterMs = 8000;
/** Requests to a coordinator are retried about every second. */
const refusalGapMs = 5000;

interface Outage {
  readonly sinceMs: number;
  readonly isLogged: boolean;
  readonly failedMs: number;
  readonly error: KafkaError;
}

export class OutageLog {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By the broker's address. */
  readonly #outages = new Map<string, Outage>();
  /** By group or transactional id. `logAtMs` is infinite when the refusal is logged. */
  readonly #refusals = new Map<string, { readonly logAtMs: number; readonly refusedMs: number }>();
  /** The number of metadata requests without a response since the last successful one. */
  #metadataFailures = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** The latest error of a broker that is still unreachable. */
  get cause(): KafkaError | undefined {
    this.#forgetOld();
    return [...this.#outages.values()].at(-1)?.error;
  }

  connected(broker: string): void {
    this.#outages.delete(broker);
  }

  /** `attemptedMs` is when the attempt began, by the monotonic clock. */
  connectFailed(broker: string, error: KafkaError, attemptedMs: number): void {
    // The call fails with a permanent error, and does not wait.
    if (!error.retriable) return;
    this.#forgetOld();
    const failedMs = this.#clock.monotonicMs();
    const { sinceMs = attemptedMs, isLogged = false } = this.#outages.get(broker) ?? {};
    const isDue = failedMs - sinceMs >= logAfterMs && this.#metadataFailures < metadataFailuresUntilOutage;
    if (isDue && !isLogged) this.#logger.warn("A broker is unreachable; retrying", { broker, error: error.message });
    this.#outages.delete(broker);
    this.#outages.set(broker, { sinceMs, isLogged: isLogged || isDue, failedMs, error });
  }

  metadataReceived(): void {
    // The brokers of a cluster return one after the other.
    if (this.#metadataFailures >= metadataFailuresUntilOutage) this.#outages.clear();
    this.#metadataFailures = 0;
  }

  /** Called when no broker has responded, although one had before. */
  metadataFailed(error: KafkaError): void {
    if (++this.#metadataFailures === metadataFailuresUntilOutage)
      this.#logger.warn("No broker is reachable; retrying until one is", { error: error.message });
  }

  /** Called for each COORDINATOR_NOT_AVAILABLE. `subject` is such as `group billing`. */
  coordinatorUnavailable(subject: string): void {
    const refusedMs = this.#clock.monotonicMs();
    for (const [key, earlier] of this.#refusals) {
      if (refusedMs - earlier.refusedMs <= refusalGapMs) break;
      this.#refusals.delete(key);
    }
    const { logAtMs = refusedMs + coordinatorLogAfterMs } = this.#refusals.get(subject) ?? {};
    const isDue = refusedMs >= logAtMs;
    if (isDue)
      this.#logger.warn(
        `The cluster has no coordinator for the ${subject}; retrying. It is down, or refuses new ones at their limit: see samsa health`,
      );
    this.#refusals.delete(subject);
    this.#refusals.set(subject, { logAtMs: isDue ? Number.POSITIVE_INFINITY : logAtMs, refusedMs });
  }

  #forgetOld(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [broker, { failedMs }] of this.#outages)
      if (nowMs - failedMs > outageGapMs) this.#outages.delete(broker);
  }
}
