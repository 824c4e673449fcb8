/** The order of permits, with a clock that the test sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { type BacklogKind, ReadPermits } from "./read-permits.ts";

test("two views load at a time, in the order of their requests, and stuck ones lose their permits", () => {
  let [nowMs, notified] = [0, ""];
  const permits = new ReadPermits({ monotonicMs: () => nowMs } as Clock);
  const taskOf = (name: string) => ({
    isStopped: false,
    notify(): void {
      notified += name;
    },
  });
  const [a, b, c, d] = [taskOf("a"), taskOf("b"), taskOf("c"), taskOf("d")];
  const request = (): string => [a, b, c, d].map((task) => Number(permits.request(task, "firstLoad"))).join("");
  assert.equal(request(), "1100");
  permits.committed(c);
  permits.committed(a);
  assert.equal(request(), "0110");
  nowMs = 5000;
  assert.equal(request(), "1001");
  permits.remove(d);
  assert.equal(notified, "abcdab");
});

test("later steps do not wait for first loads, and a view that needs no permit any more gives up its place", () => {
  const permits = new ReadPermits({ monotonicMs: () => 0 } as Clock);
  const enqueue = (kind: BacklogKind) => {
    const task = { isStopped: false, notify(): void {} };
    permits.request(task, kind);
    return task;
  };
  const loads = [enqueue("firstLoad"), enqueue("firstLoad"), enqueue("firstLoad")];
  const steps = [enqueue("laterStep"), enqueue("laterStep"), enqueue("laterStep"), enqueue("laterStep")] as const;
  const waiting = (): string => [...loads, ...steps].map((task) => Number(permits.isWaiting(task))).join("");
  assert.equal(waiting(), "0010011");
  assert(permits.request(steps[2], undefined));
  permits.committed(steps[0]);
  assert.equal(waiting(), "0010000");
});

test("a paused view neither keeps nor gets a permit, and a slow commit keeps its own for 20 seconds", () => {
  let nowMs = 0;
  const permits = new ReadPermits({ monotonicMs: () => nowMs } as Clock);
  const create = () => ({ isStopped: false, notify(): void {} });
  const [a, b, c, d, e] = [create(), create(), create(), create(), create()];
  for (const task of [a, b, c, d, e]) permits.request(task, "laterStep");
  b.isStopped = c.isStopped = true;
  assert(permits.request(d, "laterStep"));
  for (const task of [a, d, e]) permits.committing(task);
  nowMs = 19_999;
  assert(!permits.request(e, "laterStep"));
  nowMs = 20_000;
  assert(permits.request(e, "laterStep"));
});
