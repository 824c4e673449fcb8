/** Numbers in columns of the type real. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import { isRoundedByColumn } from "./rounding.ts";
import type { TargetColumn } from "./target-columns.ts";
import { isStoredExactly } from "./widening.ts";

const kept = [150_039.12, 150_039.38, 0.1, 0, 16_777_216, 1.547_425_1e26, Number.NaN, Number.POSITIVE_INFINITY];
// PostgreSQL prints 150039.12, 3.3554448e+07, -8.999999e+09 and 1.5474251e+26.
const changed = [150_039.13, 33_554_450, -9e9, 1.547_425_05e26];

test("a real column is widened for a number that PostgreSQL would print with other digits", () => {
  assert.deepEqual(
    [...kept, ...changed].filter((value) => !isStoredExactly(value, "real")),
    changed,
  );
});

test("a real column rounds a number that PostgreSQL prints with other digits, unless that is a float32", () => {
  const column = { name: "float4", typeText: "real" } as TargetColumn;
  const roundedAs = (type: string) =>
    [...kept, 150_039.125, 8.999_999e9, ...changed].filter((value) =>
      isRoundedByColumn({ value, type: parseType(type), schema: undefined, sourceType: undefined }, value, column),
    );
  assert.deepEqual([roundedAs("float64"), roundedAs("float32")], [changed, []]);
});
