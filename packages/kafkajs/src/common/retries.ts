/** Retries by kafkajs's rules: a number of them, with a backoff that grows. */
import { setTimeout } from "node:timers/promises";
import type { RetryOptions } from "../api/basics.ts";
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from "../api/errors.ts";
import { checkArgument } from "./arguments.ts";

export type RetryPolicy = Readonly<Required<Omit<RetryOptions, "restartOnFailure">>>;

/** kafkajs retries sooner in tests, whose timeouts depend on that. */
const defaults: RetryPolicy =
  process.env.NODE_ENV === "test"
    ? { retries: 15, initialRetryTime: 50, maxRetryTime: 1000, multiplier: 1.5, factor: 0.02 }
    : { retries: 5, initialRetryTime: 300, maxRetryTime: 30_000, multiplier: 2, factor: 0.2 };

/** These errors are bugs of the program, so a retry would fail again. */
const bugNames = new Set(["TypeError", "SyntaxError", "RangeError", "ReferenceError"]);
/** About three weeks, which is close to the longest time that a timer can wait. */
const longestMs = 2_000_000_000;
/** From this retry on, all backoffs count as the longest one. */
const summedRetriesMax = 100;

export function resolveRetryPolicy(options: RetryOptions | undefined): RetryPolicy {
  const entries = Object.entries(defaults).map(([name, byDefault]) => {
    const value = Number(options?.[name as keyof RetryPolicy] ?? byDefault);
    checkArgument(value >= 0, `retry.${name} must be a number of at least 0`);
    return [name, value];
  });
  return Object.fromEntries(entries);
}

function meanBackoffMs({ initialRetryTime, multiplier, maxRetryTime }: RetryPolicy, retryCount: number): number {
  const grownMs =
    retryCount === 0 ? initialRetryTime : Math.min(initialRetryTime * multiplier ** retryCount, maxRetryTime);
  return Math.min(grownMs || 0, longestMs);
}

/** Returns the backoff after so many retries. */
export function retryBackoffMs(policy: RetryPolicy, retryCount: number): number {
  const spread = 1 + policy.factor * (2 * Math.random() - 1);
  return Math.min(longestMs, Math.max(0, Math.ceil(meanBackoffMs(policy, retryCount) * spread)));
}

/** Returns the sum of all backoffs, for parts of the client that retry until a timeout. */
export function retryBudgetMs(policy: RetryPolicy): number {
  const summed = Math.min(policy.retries, summedRetriesMax);
  let sumMs = (policy.retries - summed) * policy.maxRetryTime || 0;
  for (let retryCount = 0; retryCount < summed; retryCount++) sumMs += meanBackoffMs(policy, retryCount);
  return Math.min(sumMs, longestMs);
}

export function retriesExceededError(policy: RetryPolicy, error: Error): KafkaJSNumberOfRetriesExceeded {
  const retryCount = policy.retries;
  return new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime: retryBackoffMs(policy, retryCount) });
}

/** Returns the error with which the retries end, or undefined if there is another one. */
export function errorIfRetriesExhausted(policy: RetryPolicy, retryCount: number, thrown: unknown): Error | undefined {
  const error = thrown as Error & { readonly retriable?: unknown };
  if (error?.retriable === false || bugNames.has(error?.name))
    return new KafkaJSNonRetriableError(error, { cause: error.cause ?? error });
  return retryCount < policy.retries ? undefined : retriesExceededError(policy, error);
}

/** Retries errors that are `retriable`, and throws all others as they are. */
export async function runWithRetries<Result>(
  policy: RetryPolicy,
  attempt: () => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  for (let retryCount = 0; ; retryCount++) {
    try {
      return await attempt();
    } catch (error) {
      if ((error as { readonly retriable?: unknown })?.retriable !== true) throw error;
      if (retryCount >= policy.retries) throw retriesExceededError(policy, error as Error);
      await setTimeout(retryBackoffMs(policy, retryCount), undefined, { signal }).catch(() => Promise.reject(error));
    }
  }
}
