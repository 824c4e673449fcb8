/** Standard deviation and correlation at the extremes of DOUBLE, after subtractions, and with stored states. */

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { compileTestAggregate } from "../../../testing/call-aggregate.ts";

const variance = compileTestAggregate("STDDEV_SAMP(v)", "v DOUBLE, w DOUBLE");
const correlation = compileTestAggregate("CORRELATION(v, w)", "v DOUBLE, w DOUBLE");

const rowsOf = (...values: number[]): Row[] => values.map((value, index) => [value, index]);

function assertClose(actual: SqlValue, expected: SqlValue): void {
  if (Object.is(actual, expected)) return;
  assert.ok(Math.abs(Number(actual) / Number(expected) - 1) < 3e-12, `${actual} is not ${expected}`);
}

test("variance and correlation keep nothing of subtracted rows, whatever their magnitude", async () => {
  const value = fc.oneof(fc.double(), fc.double({ min: -100, max: 100 }), fc.constantFrom(0, 19.99, 1e6, 0.01));
  const rows = fc.array(fc.tuple(value, value), { maxLength: 5 });
  await fc.assert(
    fc.property(fc.constantFrom(variance, correlation), rows, rows, ({ add, subtract, result }, kept, gone) => {
      assertClose(result(subtract(gone, add(kept, add(gone)))), result(add(kept)));
    }),
    { numRuns: 500 },
  );
});

test("variance and correlation are right for large values that are close together, and for tiny ones", () => {
  const times = rowsOf(...[0, 1, 2, 3].map((index) => 1_700_000_000_000_000 + index * 3));
  const { add, merge, result } = correlation;
  assertClose(variance.result(variance.add(times)), 15);
  assertClose(result(merge(add(times.slice(2)), add(times.slice(0, 2)))), 1);
  assertClose(result(add(rowsOf(3e300, 2e300, 1e300))), -1);
  assertClose(result(add(rowsOf(5e-324, 1.5e-323, 1e-323))), 0.5);
  assertClose(variance.result(variance.add(rowsOf(1e-150, 2e-150, 3e-150))), 1e-300);
  const deviation = compileTestAggregate("STDDEV_SAMPLE(v)", "v DOUBLE");
  for (const unit of [1e-300, 1e300]) assertClose(deviation.result(deviation.add(rowsOf(0, unit, 2 * unit))), unit);
});

test("a column that a subtraction leaves constant has the variance 0 and no correlation", () => {
  const rows = rowsOf(0.07, 19.99, 19.99, 19.99);
  const results = [variance, correlation].map(({ add, subtract, result }) =>
    result(subtract(rows.slice(0, 1), add(rows))),
  );
  assert.deepEqual(results, [0, Number.NaN]);
});

test("a variance whose rounded result is right keeps its last digits", () => {
  assert.equal(variance.result(variance.add(rowsOf(0.1, 0.2, 0.3))), 0.009999999999999992);
});

test("variance and correlation continue from a stored state of format version 1", () => {
  const ofTenAndThirteen = [2, 23, 4.5];
  assertClose(variance.result(variance.add(rowsOf(16), ofTenAndThirteen)), 9);
  assertClose(variance.result(variance.subtract(rowsOf(1e12), variance.add(rowsOf(1e12), ofTenAndThirteen))), 4.5);
  assertClose(variance.result([3, 3e15 + 1, 2 / 3]), 1 / 3);
  assertClose(variance.result([3, Number.NaN, Number.NaN]), Number.NaN);
  const pairs = [2, 3, 3, 5, 5, 5];
  assertClose(correlation.result(correlation.add([[3, 0]], pairs)), -0.5);
  assertClose(correlation.result(correlation.merge(correlation.add([[3, 0]]), pairs)), -0.5);
});

test("a constant column has no correlation in a stored state of format version 1", () => {
  const { add, result } = correlation;
  for (let cents = 1; cents < 50; cents++) {
    const [x, y] = [cents / 100, 26.83];
    const single = [1, x, y, x * x, y * y, x * y];
    assert.equal(result(single), Number.NaN);
    assert.equal(result(single.map((sum) => 2 * sum)), Number.NaN);
    assert.equal(result(add([[x, 1]], single)), Number.NaN);
    assert.equal(result(add([[1, y]], single)), Number.NaN);
    assertClose(result(add([[1, 1]], single)), -1);
  }
});
