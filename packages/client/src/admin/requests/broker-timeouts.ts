/**
 * Limits how long one broker among several may delay the results of the others.
 *
 * Invariant: all requests to one broker share its time, so several requests in a row wait no longer than one.
 */
import type { Clock } from "@samsa/env";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";

/** After this time the client waits for a broker again, because it may be available again. */
const remembersMs = 10_000;

/** Thrown when the time limit for one broker has expired, but not that of the call. The request is not retried. */
export class BrokerTimeoutError extends Error {
  readonly error: KafkaError;

  constructor(error: KafkaError) {
    super(error.message);
    this.error = error;
  }

  /** Returns the same error with a readable name of the broker. */
  of(name: string): BrokerTimeoutError {
    const { code, message } = this.error;
    return new BrokerTimeoutError(new KafkaError(code, `${name} is unavailable: ${message}`, { cause: this.error }));
  }
}

interface Waiting {
  readonly sinceMs: number;
  reason: KafkaError | undefined;
}

export class UnresponsiveBrokerTracker {
  readonly #clock: Clock;
  readonly #ms: number;
  /** The unresponsive brokers by address, each with the time since when. */
  readonly #waiting = new Map<string, Waiting>();

  /** With `ms` Infinity there is no limit besides the timeout of the call. */
  constructor(clock: Clock, ms: number) {
    this.#clock = clock;
    this.#ms = ms;
  }

  /** The deadline for retries when the broker responds with a temporary error. */
  toRepeat(call: Deadline): Deadline {
    return this.#limit(this.#ms, call);
  }

  /** Resolves when `connect` has reached the broker. Throws `BrokerTimeoutError` when the broker's time limit expires. */
  async reach(address: string, call: Deadline, connect: (until: Deadline) => Promise<unknown>): Promise<void> {
    const waiting = this.#waitingFor(address);
    const until = this.#limit(waiting.sinceMs + this.#ms - this.#clock.monotonicMs(), call);
    try {
      await connect(until);
      this.#waiting.delete(address);
    } catch (error) {
      if (!KafkaError.is(error) || !error.retriable) throw error;
      // If the last try had no time left, the previous error is more helpful.
      if (waiting.reason === undefined || error.code !== "TIMED_OUT") waiting.reason = error;
      if (until === call || !until.isOver) throw error;
      throw new BrokerTimeoutError(waiting.reason);
    }
  }

  #waitingFor(address: string): Waiting {
    const nowMs = this.#clock.monotonicMs();
    let waiting = this.#waiting.get(address);
    if (waiting === undefined || nowMs - waiting.sinceMs >= this.#ms + remembersMs) {
      waiting = { sinceMs: nowMs, reason: undefined };
      this.#waiting.set(address, waiting);
    }
    return waiting;
  }

  #limit(ms: number, call: Deadline): Deadline {
    return ms >= call.leftMs ? call : new Deadline(this.#clock, Math.max(0, ms), call.signal);
  }
}
