/**
 * Checks functions of the application whose results are needed at once. A promise would otherwise become the value of
 * the record, or count as true.
 */
import { KafkaError } from "@samsa/client";

/** False for `any`, and for type parameters that are not known yet. */
type IsPromise<Result> = [0] extends [1 & Result]
  ? false
  : [Exclude<Result, PromiseLike<unknown>>] extends [never]
    ? true
    : false;

/** The result of such a function. For a promise it is the text that the compiler shows as the error. */
export type Synchronous<Result> =
  IsPromise<Result> extends true ? "promises are not awaited here: use mapAsync" : Result;

export function isPromise(result: unknown): result is PromiseLike<unknown> {
  return typeof result === "object" && result !== null && "then" in result && typeof result.then === "function";
}

/** Returns the result unchanged. Throws KafkaError BAD_VALUE if it is a promise. */
export function requireSynchronous<Result>(result: Result): Result {
  if (!isPromise(result)) return result;
  // The promise's own error no longer matters.
  if (result instanceof Promise) result.catch(() => {});
  throw refusal("a promise");
}

/** Like `requireSynchronous`, and also throws for an asynchronous iterable. */
export function requireSynchronousIterable<Items extends Iterable<unknown>>(items: Items): Items {
  if (typeof items === "object" && items !== null && Symbol.asyncIterator in items)
    throw refusal("an asynchronous iterable");
  return requireSynchronous(items);
}

function refusal(what: string): KafkaError {
  return new KafkaError("BAD_VALUE", `the function returned ${what}, which is not awaited here: use mapAsync`);
}
