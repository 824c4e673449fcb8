/** Which differences between results the check ignores, and which it finds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { digestOf } from "./digest.ts";

const [first, second] = [
  [1, 0.3, 1500],
  [2, null, 2000],
];

test("a digest ignores the order of rows, the format of times and the last digits of doubles", () => {
  assert.equal(digestOf([second, { id: 1, mean: 0.1 + 0.2, ts: "1970-01-01T00:00:01.5" }]), digestOf([first, second]));
});

test("a digest changes if a row is missing, doubled or changed", () => {
  const results = [[first, second], [first], [first, first], [second, second], [[1, 0.3001, 1500], second]];
  assert.equal(new Set(results.map(digestOf)).size, results.length);
});
