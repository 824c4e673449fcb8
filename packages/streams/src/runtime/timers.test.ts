/** The times at which timers run, according to the rules of Kafka Streams. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TimerOptions } from "../operators/operator.ts";
import { ProcessorTimers } from "./timers.ts";

function recorded(): { emitted: string[]; timer: (name: string, more: Omit<TimerOptions, "run">) => TimerOptions } {
  const emitted: string[] = [];
  return { emitted, timer: (name, more) => ({ ...more, run: (timeMs) => emitted.push(`${name}${timeMs}`) }) };
}

test("a stream-time timer fires at once, and only once for several missed intervals", () => {
  const { emitted, timer } = recorded();
  const timers = new ProcessorTimers();
  timers.set(timer("a", { everyMs: 10, by: "stream-time" }), -1);
  for (const nowMs of [3, 9, 10, 19, 47, 49, 50]) timers.run(nowMs);
  assert.deepEqual(emitted, ["a3", "a10", "a47", "a50"]);
  assert.equal(timers.nextMs, 60);
});

test("a wall-clock timer first fires after its interval, or at the given start time", () => {
  const { emitted, timer } = recorded();
  const timers = new ProcessorTimers();
  timers.set(timer("a", { everyMs: 10, by: "clock" }), 5);
  timers.set(timer("b", { everyMs: 10, by: "clock", firstMs: 2 }), 5);
  timers.set(timer("c", { everyMs: 10, by: "clock", firstMs: 14 }), 5);
  for (const nowMs of [11, 12, 14, 15]) timers.run(nowMs);
  assert.deepEqual(emitted, ["b12", "c14", "a15"]);
});

test("a processor's cancelled timer does not fire again, but a timer that throws keeps firing", () => {
  const { emitted, timer } = recorded();
  const timers = new ProcessorTimers();
  timers.set(timer("a", { everyMs: 1, by: "clock" }), 0).cancel();
  const itself = timers.set({ everyMs: 2, by: "clock", run: () => itself.cancel() }, 0);
  const refuse = (): never => {
    throw new Error("refused");
  };
  timers.set({ everyMs: 3, by: "clock", run: refuse }, 0);
  timers.set(timer("b", { everyMs: 4, by: "clock" }), 0);
  assert.throws(() => timers.run(4), /refused/);
  timers.run(5);
  assert.throws(() => timers.run(6), /refused/);
  assert.deepEqual(emitted, ["b5"]);
});

test("wall-clock timers keep their intervals when the clock is set back, and aligned ones their times", () => {
  const { emitted, timer } = recorded();
  const timers = new ProcessorTimers();
  timers.set(timer("plain", { everyMs: 10, by: "clock" }), 1001);
  timers.set(timer("aligned", { everyMs: 10, by: "clock", firstMs: 0 }), 1001);
  timers.set(timer("rare", { everyMs: 1000, by: "clock", firstMs: 1005 }), 1001);
  timers.set(timer("later", { everyMs: 10, by: "clock", firstMs: 1100 }), 1001);
  timers.run(1005);
  for (let nowMs = 502; nowMs <= 520; nowMs++) timers.run(nowMs);
  assert.deepEqual(emitted, ["rare1005", "plain508", "aligned510", "plain518", "aligned520"]);
});
