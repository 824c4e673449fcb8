/** The checker of histories accepts valid ones, and finds each kind of anomaly. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findAnomalies, type Lists, type Transaction } from "./history-checker.ts";

const listsOf = (x: string, y: string): Lists =>
  new Map(Object.entries({ x, y }).map(([row, ids]) => [row, [...ids].map(Number)]));
const transactions: Transaction[] = [
  { id: 1, rows: ["x", "y"], outcome: "committed", endMs: 10 },
  { id: 2, rows: ["x", "y"], outcome: "committed", endMs: 30 },
  { id: 3, rows: ["x"], outcome: "aborted", endMs: 30 },
];
const final = listsOf("1122", "1122");

test("the checker accepts a serial history, and names each anomaly of another", () => {
  const check = (x: string, y: string, last = final): string =>
    String(findAnomalies(transactions, [{ startMs: 20, lists: listsOf(x, y) }], last));
  assert.deepEqual([check("11", "11"), check("1122", "1122")], ["", ""]);
  assert.match(check("", ""), /stale read/);
  assert.match(check("1122", "11"), /only a part of 2/);
  assert.match(check("1133", "11"), /G1a/);
  assert.match(check("112", "112"), /G1b/);
  assert.match(check("11", "11", listsOf("1122", "2211")), /G0/);
  assert.match(check("11", "11", listsOf("11", "11")), /lost write: 2/);
  assert.match(check("11", "11", listsOf("112233", "1122")), /aborted write: 3/);
});
