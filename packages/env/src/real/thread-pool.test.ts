/** Computations in libuv's pool. */
import assert from "node:assert";
import { test } from "node:test";
import { createRealThreadPool } from "./thread-pool.ts";

test("thread pool tasks return their results and errors, also after waiting in the queue", async () => {
  const pool = createRealThreadPool();
  const failure = new Error("did not work");
  const outcomes = await Promise.all(
    Array.from(
      { length: 12 },
      (_, index) =>
        new Promise((resolve) =>
          pool.run<number>(
            {
              start: (done) =>
                setImmediate(() => (index % 5 === 0 ? done(failure, undefined) : done(undefined, index))),
              now: () => index,
            },
            (error, result) => resolve(error ?? result),
          ),
        ),
    ),
  );
  assert.deepStrictEqual(outcomes, [failure, 1, 2, 3, 4, failure, 6, 7, 8, 9, failure, 11]);
});
