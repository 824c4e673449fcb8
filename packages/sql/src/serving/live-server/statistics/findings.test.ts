/** The findings that depend only on a statement's figures. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findingsOf } from "./findings.ts";
import type { MeasuredStatement, Measurement } from "./report.ts";

function codesOf(figures: Partial<Record<Measurement, number>>, fields: object = {}): string[] {
  const quick = { firstResultMs: 9, delayMs: 9, sourceDelayMs: 5, waitMs: 1, runMs: 3, rowsRead: 9, rowsReturned: 9 };
  const recent = Object.entries({ ...quick, ...figures }).map(([name, max]) => [name, { median: max, max }]);
  const state = { state: "live", kind: "runs", subscribers: 1, stateSubscribers: 1, lastFailure: null, inputs: 1 };
  const statement = { ...state, temporaryViews: 0, sources: [], advice: [], recent: Object.fromEntries(recent) };
  return findingsOf({ ...statement, ...fields } as unknown as MeasuredStatement).map(({ code }) => code);
}

test("a quick query has no finding, also with many inputs or just below each threshold", () => {
  assert.deepEqual(codesOf({}, { inputs: 500 }), []);
  assert.deepEqual(codesOf({ sourceDelayMs: 999, waitMs: 99, runMs: 99, rowsRead: 999, rowsReturned: 1 }), []);
});

test("a slow run is reported only if its rows do not explain it", () => {
  assert.deepEqual(codesOf({ runMs: 100 }), ["slow-run"]);
  assert.deepEqual(codesOf({ runMs: 100, rowsRead: 1000 }), ["many-rows-read"]);
  assert.deepEqual(codesOf({ runMs: 100, rowsRead: 1000, rowsReturned: 1000 }), ["large-result"]);
});

test("an index is no longer called missing once it is built, although the query has not run since", () => {
  const withIndex = (hasNewIndex: boolean) => ({
    advice: ["index"],
    sources: [{ behindMs: 0, warning: null, hasNewIndex }],
  });
  assert.deepEqual(codesOf({ rowsRead: 1000 }, withIndex(false)), ["missing-index"]);
  assert.deepEqual(codesOf({ rowsRead: 1000 }, withIndex(true)), ["new-index"]);
});

test("a delay is put down to the source, to other runs, or to the query's own inputs", () => {
  assert.deepEqual(codesOf({ sourceDelayMs: 1000 }), ["source-behind"]);
  assert.deepEqual(codesOf({ waitMs: 100 }, { inputs: 19 }), ["waiting"]);
  assert.deepEqual(codesOf({ waitMs: 100 }, { inputs: 20 }), ["many-inputs"]);
});
