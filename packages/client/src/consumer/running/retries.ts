/** The retries of handlers: their options, and errors that end them. */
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
