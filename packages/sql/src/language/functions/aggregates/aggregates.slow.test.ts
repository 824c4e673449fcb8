/** Aggregate functions: adding rows, subtracting them again, and merging two sessions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { formatSqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { compileTestAggregate } from "../../../testing/call-aggregate.ts";

function resultOf(call: string, columns: string, rows: readonly Row[]): SqlValue {
  const { add, result } = compileTestAggregate(call, columns);
  return result(add(rows));
}

/** Rows with a single column. */
const column = (...values: SqlValue[]): Row[] => values.map((value) => [value]);

test("COUNT, SUM, AVG, TOPK and the other aggregate functions compute their result over a group of rows", () => {
  const cases: [call: string, columns: string, rows: readonly Row[], result: SqlValue][] = [
    ["COUNT(*)", "v INT", column(1, null), 2],
    ["COUNT(v)", "v INT", column(1, null), 1],
    ["SUM(v)", "v INT", column(2147483647, 1, null), -2147483648],
    ["SUM(v)", "v BIGINT", column(9007199254740991, 2), 9007199254740993n],
    ["SUM(v)", "v DECIMAL(5, 2)", column(110n, 5n), 115n],
    ["SUM(v)", "v DOUBLE", column(null), 0],
    ["SUM_LIST(v)", "v ARRAY<BIGINT>", column([9007199254740991, 1, null], null, [1]), 9007199254740993n],
    ["AVG(v)", "v INT", column(2147483647, 2147483647, null), 2147483647],
    ["AVG(v)", "v DECIMAL(2, 1)", column(99n, 99n, 99n), 9.9],
    ["AVG(v)", "v INT", [], 0],
    ["MAX(v)", "v STRING", column("b", null, "c", "a"), "c"],
    ["MIN(v)", "v BIGINT", column(5, -9007199254740993n, 7), -9007199254740993n],
    ["MIN(v)", "v DECIMAL(4, 2)", column(null), null],
    ["STDDEV_SAMP(v)", "v INT", column(10, 12, 13, 14, 16), 5],
    ["STDDEV_SAMPLE(v)", "v DOUBLE", column(10, 12, 13, 14, 16), Math.sqrt(5)],
    ["STDDEV_SAMPLE(v)", "v DOUBLE", column(10), 0],
    [
      "CORRELATION(v, w)",
      "v INT, w INT",
      [
        [1, 2],
        [2, 4],
        [3, null],
        [3, 6],
      ],
      1,
    ],
    ["CORRELATION(v, w)", "v INT, w INT", [[1, 2]], Number.NaN],
    ["COLLECT_LIST(v)", "v INT", column(1, null, 1), [1, null, 1]],
    ["COLLECT_SET(v)", "v ARRAY<INT>", column([1], null, [1], null, [2]), [[1], null, [2]]],
    [
      "HISTOGRAM(v)",
      "v STRING",
      column("a", "b", "a", null),
      new Map([
        ["a", 2],
        ["b", 1],
      ]),
    ],
    ["ATTR(v)", "v ARRAY<INT>", column([1], [1]), [1]],
    ["ATTR(v)", "v INT", column(1, null), null],
    ["TOPK(v, 2)", "v INT", column(1, 3, null, 3, 2), [3, 3]],
    [
      "TOPK(v, w, 2)",
      "v INT, w STRING",
      [
        [1, "a"],
        [3, "b"],
        [3, null],
        [null, "c"],
      ],
      [
        [3, "b"],
        [3, null],
      ],
    ],
    ["TOPKDISTINCT(v, 2)", "v INT", column(1, 3, null, 3, 2), [3, 2]],
    ["EARLIEST_BY_OFFSET(v)", "v INT", column(null, 1, 2), 1],
    ["EARLIEST_BY_OFFSET(v, FALSE)", "v INT", column(null, 1, 2), null],
    ["EARLIEST_BY_OFFSET(v, 2)", "v INT", column(null, 1, 2, 3), [1, 2]],
    ["LATEST_BY_OFFSET(v)", "v INT", column(1, 2, null), 2],
    ["LATEST_BY_OFFSET(v, 2, FALSE)", "v INT", column(1, 2, null), [2, null]],
    ["COUNT_DISTINCT(v)", "v STRING", column("a", "b", null, "a"), 2],
  ];
  for (const [call, columns, rows, result] of cases)
    assert.deepStrictEqual(resultOf(call, columns, rows), result, `${call} over ${columns}`);
});

test("the result type of an aggregate function follows from its argument types", () => {
  const types: [call: string, columns: string, type: string][] = [
    ["SUM(v)", "v INT", "INTEGER"],
    ["SUM(v)", "v DECIMAL(5, 2)", "DECIMAL(5, 2)"],
    ["AVG(v)", "v DECIMAL(5, 2)", "DOUBLE"],
    ["SUM_LIST(v)", "v ARRAY<DOUBLE>", "DOUBLE"],
    ["TOPK(v, 2)", "v INT", "ARRAY<INTEGER>"],
    ["TOPK(v, w, 2)", "v INT, w STRING", "ARRAY<STRUCT<`sort_col` INTEGER, `col0` STRING>>"],
    ["HISTOGRAM(v)", "v STRING", "MAP<STRING, BIGINT>"],
    ["LATEST_BY_OFFSET(v, 2)", "v DATE", "ARRAY<DATE>"],
  ];
  for (const [call, columns, type] of types)
    assert.equal(formatSqlType(compileTestAggregate(call, columns).type), type, call);
});

const overTables = ["COUNT(*)", "COUNT(v)", "SUM(v)", "AVG(v)", "STDDEV_SAMP(v)", "CORRELATION(v, v)", "ATTR(v)"];
const onlyOverStreams = ["MAX(v)", "COLLECT_SET(v)", "TOPK(v, 2)", "TOPKDISTINCT(v, 2)", "LATEST_BY_OFFSET(v)"];
const numbers = fc.array(fc.option(fc.integer({ min: -20, max: 20 })), { maxLength: 8 });

test("subtracting a row from an aggregate function restores its previous result", async () => {
  const calls = [...overTables, "COLLECT_LIST(v)", "HISTOGRAM(CAST(v AS STRING))"].map((text) =>
    compileTestAggregate(text, "v INT"),
  );
  await fc.assert(
    fc.property(fc.constantFrom(...calls), numbers, numbers, ({ add, subtract, result }, kept, gone) => {
      const state = subtract(column(...gone), add(column(...gone), add(column(...kept))));
      assertSimilar(result(state), result(add(column(...kept))));
    }),
    { numRuns: 1000 },
  );
  for (const text of [...onlyOverStreams, "COUNT_DISTINCT(v)"])
    assert(!compileTestAggregate(text, "v INT").canSubtract, `${text} is refused over tables`);
});

test("merging the aggregates of two session windows equals aggregating all their rows", async () => {
  const calls = [...overTables, ...onlyOverStreams, "COUNT_DISTINCT(v)", "EARLIEST_BY_OFFSET(v, 3)"].map((text) =>
    compileTestAggregate(text, "v INT"),
  );
  await fc.assert(
    fc.property(fc.constantFrom(...calls), numbers, numbers, ({ add, merge, result }, first, second) => {
      const apart = merge(add(column(...first)), add(column(...second)));
      assertSimilar(result(apart), result(add(column(...first, ...second))));
    }),
    { numRuns: 1000 },
  );
});

test("LATEST_BY_OFFSET returns the last value after session windows are merged", () => {
  const { add, merge, result } = compileTestAggregate("LATEST_BY_OFFSET(v)", "v INT");
  const earlier = add(column(1));
  const later = add(column(2));
  assert.equal(result(merge(later, earlier)), 2);
  assert.equal(result(add(column(3), merge(earlier, later))), 3);
});

test("COLLECT_LIST and TOPK keep at most 1000 values per group, and SUM throws if it overflows its DECIMAL type", () => {
  const many = column(...Array.from({ length: 1200 }, (_, index) => index));
  assert.equal((resultOf("COLLECT_LIST(v)", "v INT", many) as Row).length, 1000);
  assert.throws(() => resultOf("SUM(v)", "v DECIMAL(3, 1)", column(999n, 1n)), /100\.0 does not fit DECIMAL\(3, 1\)/);
  for (const call of ["TOPK(v, 0)", "TOPK(v, 1001)", "LATEST_BY_OFFSET(v, 0)"])
    assert.throws(() => compileTestAggregate(call, "v INT"), { name: "Refusal", message: /from 1 to 1000/ });
  assert.throws(() => compileTestAggregate("TOPK(v, 2)", "v BOOLEAN"), /TOPK does not support BOOLEAN/);
});

test("COUNT_DISTINCT estimates high cardinalities within a few percent", () => {
  const { add, merge, result } = compileTestAggregate("COUNT_DISTINCT(v)", "v INT");
  const half = (from: number) => add(column(...Array.from({ length: 6000 }, (_, index) => from + index)));
  const count = Number(result(merge(half(0), half(4000))));
  assert(Math.abs(count - 10_000) < 500, `${count} of 10000`);
});

/** The last digits of a sum of doubles depend on the order of its values. */
function assertSimilar(actual: SqlValue, expected: SqlValue): void {
  if (typeof actual === "number" && typeof expected === "number" && !Number.isNaN(expected))
    assert(Math.abs(actual - expected) < 1e-9, `${actual} is not ${expected}`);
  else assert.deepStrictEqual(actual, expected);
}
