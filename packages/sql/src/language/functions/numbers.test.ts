/** The results of the functions for numbers, arrays, maps and NULL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { evaluateSqlWithType } from "../../testing/evaluate-sql.ts";

function check(table: Readonly<Record<string, string>>): void {
  const shown = (expression: string) => {
    const { type, value } = evaluateSqlWithType(expression);
    return `${type}: ${value}`;
  };
  assert.deepEqual(Object.fromEntries(Object.keys(table).map((expression) => [expression, shown(expression)])), table);
}

test("numeric functions such as ABS and ROUND keep the type of their argument", () => {
  check({
    "ABS(-5)": "INTEGER: 5",
    "ABS(-2147483648)": "INTEGER: -2147483648",
    "ABS(-9007199254740993)": "BIGINT: 9007199254740993",
    "ABS(-9223372036854775808)": "BIGINT: -9223372036854775808",
    "ABS(-1.50)": "DECIMAL(3, 2): 1.50",
    "ABS(-1.5e0)": "DOUBLE: 1.5",
    "SIGN(-0.01)": "INTEGER: -1",
    "SIGN(0e0)": "INTEGER: 0",
    "SIGN(9007199254740993)": "INTEGER: 1",
    "FLOOR(-1.5)": "DECIMAL(2, 1): -2.0",
    "FLOOR(-1.5e0)": "DOUBLE: -2.0",
    "CEIL(-1.5)": "DECIMAL(2, 1): -1.0",
    "CEIL(0.005)": "DECIMAL(3, 3): 1.000",
    "FLOOR(-0.005)": "DECIMAL(3, 3): -1.000",
    "CEIL(7)": "INTEGER: 7",
  });
});

test("ROUND rounds halves towards positive infinity", () => {
  check({
    "ROUND(2.5)": "DECIMAL(1, 0): 3",
    "ROUND(-2.5)": "DECIMAL(1, 0): -2",
    "ROUND(-2.51)": "DECIMAL(1, 0): -3",
    "ROUND(2.5e0)": "BIGINT: 3",
    "ROUND(-2.5e0)": "BIGINT: -2",
    "ROUND(1e300)": "BIGINT: 9223372036854775807",
    "ROUND(1.005e0, 2)": "DOUBLE: 1.01",
    "ROUND(-1.005e0, 2)": "DOUBLE: -1.0",
    "ROUND(1.005, 2)": "DECIMAL(4, 3): 1.010",
    "ROUND(12345.678, -2)": "DECIMAL(8, 3): 12300.000",
    "ROUND(12345.678, -1000000)": "DECIMAL(8, 3): 0.000",
    "ROUND(12345.678e0, -2)": "DOUBLE: 12300.0",
    "ROUND(1e0 / 0, 2)": "DOUBLE: Infinity",
    "ROUND(5)": "BIGINT: 5",
    "ROUND(1234, -2)": "DECIMAL(10, 0): 1200",
    "TRUNC(-2.9)": "DECIMAL(1, 0): -2",
    "TRUNC(-2.9e0)": "BIGINT: -2",
    "TRUNC(12345.678, -3)": "DECIMAL(8, 3): 12000.000",
  });
});

test("SQRT, POWER, LOG, the trigonometric functions and GEO_DISTANCE compute their mathematical results", () => {
  check({
    "SQRT(2)": "DOUBLE: 1.4142135623730951",
    "CBRT(-27)": "DOUBLE: -3.0",
    "POWER(2, 10)": "DOUBLE: 1024.0",
    "EXP(0)": "DOUBLE: 1.0",
    "LN(0)": "DOUBLE: -Infinity",
    "LN(-1)": "DOUBLE: NaN",
    "LOG(EXP(1))": "DOUBLE: 1.0",
    "LOG(2, 8)": "DOUBLE: 3.0",
    "LOG(1, 8)": "DOUBLE: NaN",
    "DEGREES(PI())": "DOUBLE: 180.0",
    "RADIANS(180) = PI()": "BOOLEAN: true",
    "COT(0)": "DOUBLE: Infinity",
    "ATAN2(1, 0) = PI() / 2": "BOOLEAN: true",
    "ROUND(SIN(1) * SIN(1) + COS(1) * COS(1), 12)": "DOUBLE: 1.0",
    "RANDOM() BETWEEN 0 AND 1": "BOOLEAN: true",
    "RANDOM() = RANDOM()": "BOOLEAN: false",
    "ROUND(GEO_DISTANCE(59.91, 10.75, 52.52, 13.40))": "BIGINT: 838",
    "ROUND(GEO_DISTANCE(59.91, 10.75, 52.52, 13.40, 'miles'))": "BIGINT: 521",
    "GEO_DISTANCE(59.91, 10.75, 52.52, 13.40, 'leagues')":
      "DOUBLE: GEO_DISTANCE failed: Unknown unit 'leagues'. Expected KM or MILES.",
    "SQRT(CAST(NULL AS INT))": "DOUBLE: NULL",
  });
});

test("GREATEST, LEAST, ELT, FIELD, COALESCE, IFNULL and NULLIF select among their arguments", () => {
  check({
    "GREATEST(1, NULL, 2.5)": "DECIMAL(11, 1): 2.5",
    "LEAST(9007199254740993, 9007199254740992)": "BIGINT: 9007199254740992",
    "GREATEST('a', 'B')": "STRING: a",
    "GREATEST(CAST('2021-03-17' AS DATE), '2021-03-18')": "DATE: 2021-03-18",
    "GREATEST(CAST(NULL AS INT))": "INTEGER: NULL",
    "ELT(2, 'a', 'b')": "STRING: b",
    "ELT(3, 'a', 'b')": "STRING: NULL",
    "ELT(0, 'a', 'b')": "STRING: NULL",
    "FIELD('b', 'a', 'b')": "INTEGER: 2",
    "FIELD('c', 'a', 'b')": "INTEGER: 0",
    "FIELD(NULL, 'a', NULL)": "INTEGER: 0",
    "COALESCE(NULL, 5, 7)": "INTEGER: 5",
    "IFNULL(CAST(NULL AS INT), 9007199254740993)": "BIGINT: 9007199254740993",
    "NULLIF(5, 5.0)": "DECIMAL(11, 1): NULL",
    "NULLIF(ARRAY[1], ARRAY[2])": "ARRAY<INTEGER>: [1]",
    "AS_VALUE('a')": "STRING: a",
  });
});

test("SQL array functions measure, search, combine, sort, slice and generate arrays", () => {
  check({
    "ARRAY_LENGTH(ARRAY[1, NULL])": "INTEGER: 2",
    "ARRAY_CONTAINS(ARRAY[1, 2], 2.0)": "BOOLEAN: true",
    "ARRAY_CONTAINS(ARRAY[1, NULL], NULL)": "BOOLEAN: true",
    "ARRAY_CONTAINS(CAST(NULL AS ARRAY<INT>), 1)": "BOOLEAN: false",
    "ARRAY_CONCAT(ARRAY[1], ARRAY[1, 2])": "ARRAY<INTEGER>: [1, 1, 2]",
    "ARRAY_CONCAT(ARRAY[1], NULL)": "ARRAY<INTEGER>: [1]",
    "ARRAY_DISTINCT(ARRAY[2, 1, 2, NULL, NULL])": "ARRAY<INTEGER>: [2, 1, null]",
    "ARRAY_DISTINCT(ARRAY[ARRAY[1], ARRAY[2], ARRAY[1]])": "ARRAY<ARRAY<INTEGER>>: [[1], [2]]",
    "ARRAY_EXCEPT(ARRAY[1, 2, 2, 3], ARRAY[3])": "ARRAY<INTEGER>: [1, 2]",
    "ARRAY_EXCEPT(ARRAY[ARRAY[1], ARRAY[2]], ARRAY[ARRAY[2]])": "ARRAY<ARRAY<INTEGER>>: [[1]]",
    "ARRAY_INTERSECT(ARRAY[3, 1, 3], ARRAY[1, 3, 4])": "ARRAY<INTEGER>: [3, 1]",
    "ARRAY_UNION(ARRAY[3, 1], ARRAY[1, 4])": "ARRAY<INTEGER>: [3, 1, 4]",
    "ARRAY_REMOVE(ARRAY[1, NULL, 2], NULL)": "ARRAY<INTEGER>: [1, 2]",
    "ARRAY_MAX(ARRAY[9007199254740993, 9007199254740992, NULL])": "BIGINT: 9007199254740993",
    "ARRAY_MIN(ARRAY['Foo', 'Bar', NULL, 'baz'])": "STRING: Bar",
    "ARRAY_MIN(ARRAY[CAST(NULL AS INT)])": "INTEGER: NULL",
    "ARRAY_SORT(ARRAY[10, 9, NULL, 1])": "ARRAY<INTEGER>: [1, 9, 10, null]",
    "ARRAY_SORT(ARRAY[1.5, 10, 9], 'desc')": "ARRAY<DECIMAL(11, 1)>: [10.0, 9.0, 1.5]",
    "ARRAY_JOIN(ARRAY[1.50, 2])": "STRING: 1.50,2.00",
    "ARRAY_JOIN(ARRAY['a', NULL], '; ')": "STRING: a; null",
    "SLICE(ARRAY[1, 2, 3, 4], 2, 3)": "ARRAY<INTEGER>: [2, 3]",
    "SLICE(ARRAY[1, 2, 3, 4], 3, NULL)": "ARRAY<INTEGER>: [3, 4]",
    "GENERATE_SERIES(4, 2)": "ARRAY<INTEGER>: [4, 3, 2]",
    "GENERATE_SERIES(0, 9, 4)": "ARRAY<INTEGER>: [0, 4, 8]",
    "GENERATE_SERIES(9007199254740991, 9007199254740993)":
      "ARRAY<BIGINT>: [9007199254740991, 9007199254740992, 9007199254740993]",
    "GENERATE_SERIES(0, 9, 0)": "ARRAY<INTEGER>: GENERATE_SERIES failed: The step of a series must not be 0.",
    "GENERATE_SERIES(1, 1000001)":
      "ARRAY<INTEGER>: GENERATE_SERIES failed: This sequence would have 1000001 items, but the limit is 1000000.",
  });
});

test("SQL map functions build and merge maps, and list their keys, values and entries", () => {
  check({
    "AS_MAP(ARRAY['a', 'b'], ARRAY[1, 2, 3])": "MAP<STRING, INTEGER>: {a=1, b=2}",
    "MAP_KEYS(MAP('b' := 1, 'a' := 2))": "ARRAY<STRING>: [b, a]",
    "MAP_VALUES(MAP('b' := 1, 'a' := 2))": "ARRAY<INTEGER>: [1, 2]",
    "MAP_UNION(MAP('a' := 1, 'b' := 2), MAP('a' := 5))": "MAP<STRING, INTEGER>: {a=5, b=2}",
    "MAP_UNION(NULL, MAP('a' := 5))": "MAP<STRING, INTEGER>: {a=5}",
    "ENTRIES(MAP('b' := 1, 'a' := 2), TRUE)":
      "ARRAY<STRUCT<`K` STRING, `V` INTEGER>>: [Struct{K=a,V=2}, Struct{K=b,V=1}]",
    "ENTRIES(MAP('b' := 1, 'a' := 2), FALSE)[1]->V": "INTEGER: 1",
  });
});
