/** Deadlines compared with a model, and the number of timers that they set. */
import assert from "node:assert";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import * as fc from "fast-check";
import { DeadlineQueue, type DeadlineQueueEntry } from "./deadline-queue.ts";

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
}

/** A clock that advances only when the test says so. */
class TestClock implements Clock {
  timersSet = 0;
  #ms = 1000;
  #timers: Timer[] = [];

  nowMs(): number {
    return this.#ms;
  }

  monotonicMs(): number {
    return this.#ms;
  }

  setTimer(delayMs: number, callback: () => void): { cancel(): void } {
    this.timersSet++;
    const timer = { dueMs: this.#ms + delayMs, callback };
    this.#timers.push(timer);
    return { cancel: () => this.#forget(timer) };
  }

  defer(): void {
    assert.fail("nothing is deferred here");
  }

  get timersLeft(): number {
    return this.#timers.length;
  }

  goOn(byMs: number): void {
    const untilMs = this.#ms + byMs;
    for (;;) {
      const [next] = [...this.#timers].sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined || next.dueMs > untilMs) break;
      this.#ms = next.dueMs;
      this.#forget(next);
      next.callback();
    }
    this.#ms = untilMs;
  }

  #forget(timer: Timer): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
  }
}

const step = fc.oneof(
  fc.record({ kind: fc.constant("add" as const), amount: fc.integer({ min: 0, max: 30 }) }),
  fc.record({ kind: fc.constant("remove" as const), amount: fc.nat({ max: 20 }) }),
  fc.record({ kind: fc.constant("go on" as const), amount: fc.integer({ min: 0, max: 20 }) }),
);

test("a waiting fetch's deadline fires on time, unless it was removed", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
      const clock = new TestClock();
      const model = new Map<number, DeadlineQueueEntry<number>>();
      const deadlines = new DeadlineQueue<number>(clock, (member) => {
        assert.equal(clock.monotonicMs(), model.get(member)?.dueMs, "at its time, and once");
        model.delete(member);
      });
      for (const [at, { kind, amount }] of steps.entries()) {
        if (kind === "add") model.set(at, deadlines.add(at, clock.monotonicMs() + amount));
        if (kind === "go on") clock.goOn(amount);
        const [member, deadline] = [...model][amount] ?? [];
        if (kind !== "remove" || member === undefined || deadline === undefined) continue;
        deadlines.remove(deadline);
        deadlines.remove(deadline);
        model.delete(member);
      }
      assert.equal(deadlines.size, model.size);
      clock.goOn(50);
      assert.deepEqual([deadlines.size, model.size], [0, 0]);
    }),
  );
});

test("the deadline queue uses one timer for many fetch deadlines that are removed before they expire", () => {
  const clock = new TestClock();
  const deadlines = new DeadlineQueue<number>(clock, () => assert.fail("nobody stays for so long"));
  for (let count = 0; count < 1000; count++) {
    const deadline = deadlines.add(count, clock.monotonicMs() + 500);
    clock.goOn(1);
    deadlines.remove(deadline);
  }
  assert(clock.timersSet <= 3, `${clock.timersSet} timers in a second, for waits of half a second`);
});

test("an earlier fetch deadline fires on time although a later deadline was added first", () => {
  const clock = new TestClock();
  const notified: string[] = [];
  const deadlines = new DeadlineQueue<string>(clock, (member) => notified.push(`${member} at ${clock.monotonicMs()}`));
  deadlines.add("late", 1500);
  deadlines.add("early", 1010);
  clock.goOn(600);
  assert.deepEqual(notified, ["early at 1010", "late at 1500"]);
});

test("a deadline that a DeadlineQueue callback adds fires at its own time, not immediately", () => {
  const clock = new TestClock();
  const notified: string[] = [];
  const deadlines = new DeadlineQueue<string>(clock, (member) => {
    notified.push(member);
    if (member === "b") deadlines.add("b again", clock.monotonicMs() + 5);
  });
  deadlines.add("b", 1020);
  deadlines.add("a", 1010);
  clock.goOn(20);
  assert.deepEqual(notified, ["a", "b"]);
  clock.goOn(5);
  assert.deepEqual(notified, ["a", "b", "b again"]);
});

/** `notified` lists the notified members. The member "bad" throws instead. */
function withThrowingCallback(clock: Clock): {
  readonly deadlines: DeadlineQueue<string>;
  readonly notified: string[];
} {
  const notified: string[] = [];
  const deadlines = new DeadlineQueue<string>(clock, (member) => {
    if (member === "bad") throw new Error("callback failed");
    notified.push(member);
  });
  return { deadlines, notified };
}

test("DeadlineQueue.notifyAll fires all deadlines at once, and loses none if a callback throws", () => {
  const clock = new TestClock();
  const { deadlines, notified } = withThrowingCallback(clock);
  for (const [at, member] of ["a", "bad", "b"].entries()) deadlines.add(member, 1010 + at);
  assert.throws(() => deadlines.notifyAll(), /callback failed/);
  assert.deepEqual(notified, ["a"]);
  clock.goOn(12);
  assert.deepEqual(notified, ["a", "b"]);
  deadlines.add("c", 1100);
  deadlines.notifyAll();
  assert.deepEqual([notified, deadlines.size, clock.timersLeft], [["a", "b", "c"], 0, 0]);
});

test("a fetch deadline whose callback throws does not prevent other deadlines from firing", () => {
  const clock = new TestClock();
  const { deadlines, notified } = withThrowingCallback(clock);
  for (const member of ["a", "bad", "b"]) deadlines.add(member, 1010);
  assert.throws(() => clock.goOn(10), /callback failed/);
  clock.goOn(10);
  assert.deepEqual(notified.sort(), ["a", "b"]);
});
