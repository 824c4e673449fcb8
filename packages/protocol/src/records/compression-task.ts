/**
 * The work of a codec in two forms with the same result: in a pool thread if there is one, or synchronously (`ThreadPoolTask`
 * of @samsa/env).
 */
export interface CompressionTask<T> {
  /** Calls back once, never synchronously, with an error or a result. */
  start(done: (error: Error | undefined, result: T | undefined) => void): void;
  /** Throws the error that `start` would pass to its callback. */
  now(): T;
}
