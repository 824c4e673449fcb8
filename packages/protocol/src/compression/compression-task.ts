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

/** For codecs in JavaScript, which the thread pool cannot run. */
export function taskOnEventLoop(now: () => Buffer): CompressionTask<Buffer> {
  return {
    now,
    start: (done) =>
      void Promise.resolve().then(() => {
        let result: Buffer | undefined;
        let failure: Error | undefined;
        try {
          result = now();
        } catch (error) {
          failure = Error.isError(error) ? error : new Error(String(error));
        }
        done(failure, result);
      }),
  };
}
