/** When a query counts as stalled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Application } from "@samsa/streams";
import { ProgressCheck } from "./progress-check.ts";

/** Returns whether it is stalled after each sample. These are 30 s apart. */
function stalledAfter(state: Application["state"], lags: readonly number[], positions: readonly number[] = []) {
  const check = new ProgressCheck();
  return lags.map((lag, index) => {
    check.sample({ state, taskPositions: [{ name: "0_0", lag, position: positions[index] ?? 0 }] }, index * 30_000);
    return check.reasonsAt(index * 30_000).length > 0;
  });
}

test("a query that processes none of its records for a minute is stalled until it continues", () => {
  assert.deepEqual(stalledAfter("running", [5, 5, 9, 12], [0, 0, 0, 1]), [false, false, true, false]);
});

test("a query that starts or rebalances for a minute is stalled", () => {
  for (const state of ["starting", "rebalancing"] as const)
    assert.deepEqual(stalledAfter(state, [0, 0, 0]), [false, false, true]);
});

test("a query that is idle, paused, or busy with a level or growing lag is not stalled", () => {
  assert(!stalledAfter("running", [0, 0, 0, 0]).includes(true));
  assert(!stalledAfter("paused", [5, 5, 5, 5]).includes(true));
  assert(!stalledAfter("running", [5, 5, 5, 6, 7, 8], [0, 100, 200, 300, 400, 500]).includes(true));
});

test("a query whose commits keep failing for a minute is stalled, although its position moves", () => {
  const check = new ProgressCheck();
  for (const position of [0, 1, 2]) {
    const taskPositions = [{ name: "0_0", lag: 5, position }];
    check.sample({ state: "running", taskPositions, problem: `failure ${position}` }, position * 30_000);
  }
  assert.deepEqual(check.reasonsAt(60_000), ["failure 2"]);
});
