/** At most the allowed number of tasks run at a time, in order. */
import assert from "node:assert";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { ConcurrencyLimit } from "./concurrency-limit.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

test("tasks wait in arrival order while all slots are taken", () => {
  const lane = new ConcurrencyLimit(2);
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

test("a concurrency limit whose queue never empties does not retain started tasks", async () => {
  const lane = new ConcurrencyLimit(1);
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

test("a concurrency limit below one still runs one task", () => {
  let begun = 0;
  new ConcurrencyLimit(0.25).enter(() => begun++);
  assert.strictEqual(begun, 1);
});

test("100,000 waiting tasks that leave at once all run, and a failed one frees its slot", async () => {
  const limit = new ConcurrencyLimit(1);
  const failed = limit.run(() => Promise.reject(new Error("failed")));
  let begun = 0;
  for (let index = 0; index < 100_000; index++)
    limit.enter((leave) => {
      begun++;
      leave();
    });
  await assert.rejects(failed, /failed/);
  assert.strictEqual(await limit.run(async () => begun), 100_000);
});
