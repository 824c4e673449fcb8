/**
 * The starts that count for a queue's rate limit, from the requests in its log. A request is granted as far as the
 * earlier requests of the last period leave room. Its worker retracts the rest.
 *
 * Invariant: a request counts in full until it is retracted. So a worker needs only the last period of the log, and no
 * scheduler, to stay within the limit.
 */
import type { LogEntry, PermitEvent } from "./job-events.ts";
import type { JobRate } from "./schedule.ts";

export class RateWindow {
  readonly #rate: JobRate;
  /** By offset, the oldest first. */
  readonly #requests = new Map<number, { readonly untilMs: number; jobs: number }>();
  #jobs = 0;

  constructor(rate: JobRate) {
    this.#rate = rate;
  }

  /** Returns the number of jobs that the entry may start. */
  apply({ event, offset, timestamp }: LogEntry<PermitEvent>): number {
    this.#forget(timestamp);
    if (event.kind === "request") {
      const granted = Math.max(0, Math.min(event.jobs, this.#rate.jobs - this.#jobs));
      this.#requests.set(offset, { untilMs: timestamp + this.#rate.perMs, jobs: event.jobs });
      this.#jobs += event.jobs;
      return granted;
    }
    const request = this.#requests.get(event.request);
    if (request === undefined) return 0;
    const jobs = Math.min(event.jobs, request.jobs);
    request.jobs -= jobs;
    this.#jobs -= jobs;
    if (request.jobs === 0) this.#requests.delete(event.request);
    return 0;
  }

  /** The room at this time of the broker's clock, and when there is more. The time may be an estimate. */
  roomAt(timeMs: number): { readonly jobs: number; readonly moreAtMs: number } {
    let jobs = this.#rate.jobs - this.#jobs;
    for (const request of this.#requests.values()) {
      if (request.untilMs > timeMs) return { jobs, moreAtMs: request.untilMs };
      jobs += request.jobs;
    }
    return { jobs, moreAtMs: Number.POSITIVE_INFINITY };
  }

  #forget(timeMs: number): void {
    for (const [offset, { untilMs, jobs }] of this.#requests) {
      if (untilMs > timeMs) break;
      this.#requests.delete(offset);
      this.#jobs -= jobs;
    }
  }
}
