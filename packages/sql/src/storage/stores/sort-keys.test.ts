/** The order of keys at the edges of each type. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SqlValue } from "../../common/values/sql-value.ts";
import {
  afterAllKeys,
  ascending,
  compareSortValues,
  descending,
  mapKeyOfColumns,
  orderedKey,
  sortKey,
} from "./sort-keys.ts";

const [big, huge] = [2n ** 62n, 10n ** 400n];
const ascendingValues: readonly (readonly SqlValue[])[] = [
  [Number.NEGATIVE_INFINITY, -2.5, -Number.MIN_VALUE, 0, Number.MIN_VALUE, 1, Number.POSITIVE_INFINITY, Number.NaN],
  [
    -huge - 1n,
    -huge,
    -big - 1n,
    -big,
    -big + 1n,
    -1,
    0,
    Number.MAX_SAFE_INTEGER,
    big - 1n,
    big,
    big + 1n,
    huge,
    huge + 1n,
  ],
  [0, 8, 23, 24, 31, 32, 47, 48].flatMap((bits) => [-1, -0.5, -0.25, 0, 0.5, 1].map((step) => 2 ** bits + step)),
  ["", "\0", "\x01", "\x02", "A", "a", "a\0", "ab", "é", "\uffff", "😀"],
  [[], [0], [0, 0], [1], [255]].map((bytes) => Uint8Array.from(bytes)),
  [[], [1], [1, 2], [1, null], [2]],
  [false, true],
];

test("sort keys have the order of their values in both directions, whatever follows them", () => {
  for (const values of ascendingValues)
    for (const [index, value] of values.entries()) {
      const next = values[index + 1] ?? null;
      assert.ok(orderedKey(value, ascending) + afterAllKeys < orderedKey(next, ascending), `${value} before ${next}`);
      assert.ok(orderedKey(next, descending) + afterAllKeys < orderedKey(value, descending), `${next} before ${value}`);
    }
});

test("values compare as their sort keys do", () => {
  for (const values of ascendingValues)
    for (const one of values)
      for (const other of values) {
        const expected = Number(sortKey(one) > sortKey(other)) - Number(sortKey(one) < sortKey(other));
        assert.equal(Math.sign(compareSortValues(one, other)) + 0, expected, `${one} and ${other}`);
      }
});

test("equal values have equal sort keys, however they are represented", () => {
  assert.equal(sortKey(-0), sortKey(0n));
  assert.equal(sortKey(new Map(Object.entries({ a: 1, b: 2 }))), sortKey(new Map(Object.entries({ b: 2, a: 1 }))));
});

test("values have the same key in a Map exactly if their sort keys are equal, and a number needs no string", () => {
  const values = [...ascendingValues.flat(), null, -0, 0n, 1n, 2 ** 62];
  for (const one of values) {
    const keys = new Set([mapKeyOfColumns([one], [0])]);
    for (const other of values)
      assert.equal(keys.has(mapKeyOfColumns([other], [0])), sortKey(one) === sortKey(other), `${one} and ${other}`);
  }
  assert.equal(mapKeyOfColumns(["a", 7], [1]), 7);
});
