/** The error with which a handler names the time of its retry. */
import { checkOptions, isObject, type OptionValidationRule, requiredRule } from "../check-options.ts";

/** A hundred years. */
const delayMsMax = 3_155_760_000_000;

/** A time in the past is valid, as in `dueAt - Date.now()`. */
export const delayRule: OptionValidationRule = {
  admits: (ms) => Number.isFinite(ms) && Number(ms) <= delayMsMax,
  expected: "at most a hundred years",
};

const retryLaterBrand = "samsa.RetryLater";

/**
 * A handler of a queue throws this to run its job again after a time, such as a server's `Retry-After`. That uses no
 * attempt.
 * @example
 * await mails.work(() => {
 *   throw new RetryLater({ afterMs: 30_000 });
 * });
 */
export class RetryLater extends Error {
  override readonly name: string = "RetryLater";
  /** Identifies the errors of all copies of this package. */
  readonly brand: string = retryLaterBrand;
  /** The job does not start again before this time has passed. */
  readonly afterMs: number;

  constructor(options: { readonly afterMs: number }) {
    checkOptions("new RetryLater", options, { afterMs: requiredRule(delayRule) });
    super(`the job is retried after ${options.afterMs} ms`);
    this.afterMs = options.afterMs;
  }
}

export function isRetryLater(error: unknown): error is RetryLater {
  return isObject(error) && "brand" in error && error.brand === retryLaterBrand;
}
