/** The retries of handlers: their options, their backoff, and errors that end them. */
import type { Clock, Random } from "@samsa/env";
import { checkOption, isObject, minimumRule } from "../../check-options.ts";
import { checkRecordCount } from "../consumer-option-rules.ts";

/** The concurrency and the retries of handlers. */
export interface RunOptions {
  /** The number of handlers that run at a time; 10 by default. */
  readonly concurrency?: number;
  /**
   * How often the handler is called for a record that fails. The default is 1 for a consumer, and the group's delivery
   * limit for a share consumer.
   */
  readonly attempts?: number;
  /** The wait before the second attempt; one second by default. It doubles up to an hour, plus up to 25% jitter. */
  readonly backoffMs?: number;
}

/** The options of `consumer.run`. */
export interface ConsumerRunOptions extends RunOptions {
  /**
   * Other keys pass a busy one until so much work waits for it. `close` and a rebalance take about as long. The default
   * is 500, or 15,000 with `attempts`, `backoffMs` or a handler that declares its context.
   */
  readonly backlogMsMax?: number;
}

export const defaultConcurrency = 10;
export const defaultBackoffMs = 1000;
const backoffMsMax = 3_600_000;

/** A handler throws this if a retry cannot succeed. The record or job then gets no further attempt. */
export class PermanentError extends Error {
  override readonly name: string = "PermanentError";
  /** Identifies the errors of all copies of this package. */
  readonly brand: string = permanentBrand;
}

const permanentBrand = "samsa.PermanentError";

export function isPermanentError(error: unknown): boolean {
  return isObject(error) && "brand" in error && error.brand === permanentBrand;
}

/** Continues the word "because". */
export function reasonForGivingUp(error: unknown): string {
  return isPermanentError(error) ? "its error is permanent" : "its last attempt failed";
}

/** Throws KafkaError BAD_OPTION. */
export function checkRunOptions(
  caller: string,
  { concurrency = defaultConcurrency, ...others }: ConsumerRunOptions,
): void {
  checkRecordCount(caller, "concurrency", concurrency);
  checkOption(caller, "attempts", others.attempts, minimumRule(1));
  checkOption(caller, "backoffMs", others.backoffMs, minimumRule(0));
  checkOption(caller, "backlogMsMax", others.backlogMsMax, minimumRule(0));
}

/** Returns the wait after the failure of this attempt. */
export function backoffAfter(attempt: number, backoffMs: number, random: Random): number {
  const doubledMs = Math.ceil(Math.min(backoffMsMax, backoffMs * 2 ** Math.min(attempt - 1, 32)));
  return doubledMs + random.integer(Math.floor(doubledMs / 4) + 1);
}

/** Any number of waits that end together. An AbortSignal would warn about more than ten listeners. */
export class Sleepers {
  readonly #clock: Clock;
  readonly #wakers = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.#wakers.delete(wake);
        resolve();
      };
      const timer = this.#clock.setTimer(delayMs, wake);
      this.#wakers.add(wake);
    });
  }

  wakeAll(): void {
    for (const wake of this.#wakers) wake();
  }
}
