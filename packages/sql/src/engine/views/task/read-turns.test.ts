/** The order of turns, with a clock that the test sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { type BacklogKind, ReadTurns } from "./read-turns.ts";

test("two views load at a time, in the order of their requests, and stuck ones lose their turns", () => {
  let [nowMs, notified] = [0, ""];
  const turns = new ReadTurns({ monotonicMs: () => nowMs } as Clock);
  const taskOf = (name: string) => ({
    isStopped: false,
    notify(): void {
      notified += name;
    },
  });
  const [a, b, c, d] = [taskOf("a"), taskOf("b"), taskOf("c"), taskOf("d")];
  const request = (): string => [a, b, c, d].map((task) => Number(turns.request(task, "firstLoad"))).join("");
  assert.equal(request(), "1100");
  turns.committed(c);
  turns.committed(a);
  assert.equal(request(), "0110");
  nowMs = 5000;
  assert.equal(request(), "1001");
  turns.remove(d);
  assert.equal(notified, "abcdab");
});

test("later steps do not wait for first loads, and a view that needs no turn any more gives up its place", () => {
  const turns = new ReadTurns({ monotonicMs: () => 0 } as Clock);
  const enqueue = (kind: BacklogKind) => {
    const task = { isStopped: false, notify(): void {} };
    turns.request(task, kind);
    return task;
  };
  const loads = [enqueue("firstLoad"), enqueue("firstLoad"), enqueue("firstLoad")];
  const steps = [enqueue("laterStep"), enqueue("laterStep"), enqueue("laterStep"), enqueue("laterStep")] as const;
  const waiting = (): string => [...loads, ...steps].map((task) => Number(turns.isWaiting(task))).join("");
  assert.equal(waiting(), "0010011");
  assert(turns.request(steps[2], undefined));
  turns.committed(steps[0]);
  assert.equal(waiting(), "0010000");
});

test("a paused view neither keeps nor gets a turn, and a slow commit keeps its own for 20 seconds", () => {
  let nowMs = 0;
  const turns = new ReadTurns({ monotonicMs: () => nowMs } as Clock);
  const create = () => ({ isStopped: false, notify(): void {} });
  const [a, b, c, d, e] = [create(), create(), create(), create(), create()];
  for (const task of [a, b, c, d, e]) turns.request(task, "laterStep");
  b.isStopped = c.isStopped = true;
  assert(turns.request(d, "laterStep"));
  for (const task of [a, d, e]) turns.committing(task);
  nowMs = 19_999;
  assert(!turns.request(e, "laterStep"));
  nowMs = 20_000;
  assert(turns.request(e, "laterStep"));
});
