/** When a running query counts as stalled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Application } from "@samsa/streams";
import { ProgressCheck } from "./progress-check.ts";

/** Returns the reason after each lag. The samples are 30 s apart. */
function reasonsAfter(state: Application["state"], lags: readonly number[]): (string | undefined)[] {
  const check = new ProgressCheck();
  return lags.map((lag, index) => {
    check.sample({ state, tasks: [{ name: "0_0", lag }] }, index * 30_000);
    return check.reason;
  });
}

test("a query whose lag does not fall for a minute is stalled until it falls", () => {
  const stalled = "The lag of its task 0_0 does not fall.";
  assert.deepEqual(reasonsAfter("running", [5, 5, 9, 8]), [undefined, undefined, stalled, undefined]);
});

test("a query that rebalances for a minute is stalled", () => {
  assert.deepEqual(reasonsAfter("rebalancing", [0, 0, 0]).map(Boolean), [false, false, true]);
});

test("an idle, busy or paused query is not stalled", () => {
  assert(!reasonsAfter("running", [0, 0, 0, 7, 9, 3, 4, 2]).some(Boolean));
  assert(!reasonsAfter("paused", [5, 5, 5, 5]).some(Boolean));
});
