/** The limits of the thread pool: at most the allowed number of operations at a time, in order. */
import assert from "node:assert";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { realThreadPool, ThreadPoolLimiter } from "./thread-pool.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

test("tasks wait in arrival order while their thread pool limiter is at its limit", () => {
  const lane = new ThreadPoolLimiter(2);
  const begun: number[] = [];
  const leaves: (() => void)[] = [];
  for (let index = 0; index < 5; index++) {
    lane.enter((leave) => {
      begun.push(index);
      leaves.push(leave);
    });
  }
  assert.deepStrictEqual(begun, [0, 1]);
  leaves.shift()?.();
  assert.deepStrictEqual(begun, [0, 1, 2]);
  while (leaves.length > 0) leaves.shift()?.();
  assert.deepStrictEqual(begun, [0, 1, 2, 3, 4]);
  lane.enter(() => begun.push(5));
  lane.enter(() => begun.push(6));
  lane.enter(() => begun.push(7));
  assert.deepStrictEqual(begun, [0, 1, 2, 3, 4, 5, 6]);
});

test("a thread pool limiter whose queue never empties does not retain started tasks", async () => {
  const lane = new ThreadPoolLimiter(1);
  const leaves: (() => void)[] = [];
  const turn = (leave: () => void): void => void leaves.push(leave);
  lane.enter(turn);
  lane.enter(turn);
  let begun: WeakRef<object> | undefined;
  for (let index = 0; index < 10_000; index++) {
    const held = { of: index };
    if (index === 9900) begun = new WeakRef(held);
    lane.enter((leave) => turn(held.of < 0 ? () => {} : leave));
    leaves.shift()?.();
    assert(lane.queued <= 1026, `${lane.queued} after ${index}`);
  }
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  assert.strictEqual(begun?.deref(), undefined);
});

test("a ThreadPoolLimiter with a limit below one still runs one task", () => {
  let begun = 0;
  new ThreadPoolLimiter(0.25).enter(() => begun++);
  assert.strictEqual(begun, 1);
});

test("thread pool tasks return their results and errors, also after waiting in the queue", async () => {
  const failure = new Error("did not work");
  const outcomes = await Promise.all(
    Array.from(
      { length: 12 },
      (_, index) =>
        new Promise((resolve) =>
          realThreadPool.run<number>(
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
