/** The real clock: the order of timers, cancellation, long delays. */
import assert from "node:assert";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { realClock } from "./clock.ts";

function fired(delayMs: number, callback?: () => void): Promise<void> {
  return new Promise((resolve) => realClock.setTimer(delayMs, () => resolve(callback?.())));
}

test("a timer of the real clock never fires before its delay has passed", async () => {
  for (const delayMs of [0, 0.3, 1, 1.7, 2, 3.4]) {
    const startMs = realClock.monotonicMs();
    await fired(delayMs);
    assert.ok(realClock.monotonicMs() - startMs >= delayMs);
  }
});

test("real timers never fire synchronously, and timers with equal delays fire in the order they were set", async () => {
  const order: number[] = [];
  const timers = [0, 1, 2, 3, 4].map((index) => fired(1, () => order.push(index)));
  assert.deepEqual(order, []);
  await Promise.all(timers);
  assert.deepEqual(order, [0, 1, 2, 3, 4]);
});

for (const isCancelled of [false, true]) {
  test(`a timer that wakes early ${isCancelled ? "and is cancelled does not block" : "fires before"} a later one with the same delay`, async (t) => {
    let nowMs = 0;
    t.mock.method(performance, "now", () => nowMs);
    const order: string[] = [];
    const first = realClock.setTimer(1, () => order.push("first"));
    // Node runs this between the two, so only the first wakes early.
    setTimeout(() => {
      nowMs = 1;
      if (isCancelled) first.cancel();
    }, 1);
    await fired(1, () => order.push("second"));
    assert.deepEqual(order, isCancelled ? ["second"] : ["first", "second"]);
  });
}

test("a cancelled timer does not fire, and a delay over 24 days does not overflow", async () => {
  let calls = 0;
  const cancelled = realClock.setTimer(1, () => calls++);
  const distant = realClock.setTimer(2 ** 40, () => calls++);
  const never = realClock.setTimer(Number.POSITIVE_INFINITY, () => calls++);
  cancelled.cancel();
  cancelled.cancel();
  await fired(4);
  assert.equal(calls, 0);
  distant.cancel();
  never.cancel();
});

test("deferred callbacks run after the pending promise callbacks", async () => {
  const order: string[] = [];
  const deferred = new Promise<void>((resolve) =>
    realClock.defer(() => {
      order.push("deferred");
      resolve();
    }),
  );
  await Promise.resolve();
  order.push("promise");
  await deferred;
  assert.deepEqual(order, ["promise", "deferred"]);
});

test("a deferred callback that throws does not prevent other or later deferred callbacks", () => {
  for (const index of [0, 1, 2]) {
    const script = `
      import { realClock } from ${JSON.stringify(new URL("clock.ts", import.meta.url).href)};
      process.once("uncaughtException", () => setTimeout(() => realClock.defer(() => console.log("later")), 5));
      for (let index = 0; index < 3; index++) {
        realClock.defer(() => {
          realClock.defer(() => console.log("of " + index));
          if (index === ${index}) throw new Error("a mistake");
          console.log(index);
        });
      }`;
    const { stdout } = spawnSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" });
    const expected = ["0", "1", "2", "of 0", "of 1", "of 2", "later"].filter((line) => line !== String(index));
    assert.deepEqual(stdout.trim().split("\n").sort(), expected.sort());
  }
});
