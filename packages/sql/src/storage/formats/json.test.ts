/** JSON to columns, and columns to JSON. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import { createRowFormat } from "./create-format.ts";
import { runWithExactNumbers } from "./json-digits.ts";
import { jsonValueReader } from "./json-readers.ts";

function read(columns: string, json: string, isWrapped?: boolean): Row {
  const settings = { name: "JSON", ...(isWrapped === undefined ? {} : { isWrapped }) } as const;
  const row: SqlValue[] = [];
  createRowFormat(settings, parseFormatColumns(columns), "value").decode(Buffer.from(json), row, 0);
  return row;
}

function write(columns: string, row: Row): string | Uint8Array | null {
  return createRowFormat({ name: "JSON" }, parseFormatColumns(columns), "value").encode(row, 0);
}

test("the JSON format converts fields to the column types", () => {
  const cases: [columns: string, json: string, row: Row][] = [
    ["id INT, name STRING", '{"name":"x","other":[1],"id":5}', [5, "x"]],
    ["id INT, name STRING", "null", [null, null]],
    ["id INT, name STRING", '{"Id":null,"id":5}', [null, null]],
    ["id INT, name STRING", '{"Id":null,"ID":5}', [5, null]],
    ["id INT, `id` INT", '{"iD":5}', [5, 5]],
    ["`__proto__` INT, constructor INT", '{"__proto__":5}', [5, null]],
    ["i INT, b BIGINT, d DOUBLE", '{"i":"-5","b":"9007199254740993","d":"1e3"}', [-5, 9007199254740993n, 1000]],
    ["b BIGINT", '{"b":9007199254740993}', [9007199254740993n]],
    ["b BIGINT", '{"b":-9007199254740991}', [-9007199254740991]],
    ["i INT, b BIGINT", '{"i":-1.7,"b":9007199254740993.5}', [-1, 9007199254740993n]],
    ["i INT, b BIGINT", '{"i":1e3,"b":-0}', [1000, 0]],
    ["d DOUBLE", '{"d":"NaN"}', [Number.NaN]],
    ["d DECIMAL(4, 2)", '{"d":1.1}', [110n]],
    ["d DECIMAL(4, 2)", '{"d":"1.10"}', [110n]],
    ["d DECIMAL(30, 20)", '{"d":1234567890.12345678901234567890}', [123456789012345678901234567890n]],
    ["a BOOLEAN, b BOOLEAN, c BOOLEAN", '{"a":true,"b":"TRUE","c":"false"}', [true, true, false]],
    [
      "a STRING, b STRING, c STRING",
      '{"a":1.10,"b":true,"c":{"x": [9007199254740993]}}',
      ["1.10", "true", '{"x":[9007199254740993]}'],
    ],
    ["b BYTES", '{"b":"AQI="}', [Buffer.from([1, 2])]],
    ["d DATE, t TIME, m TIMESTAMP", '{"d":1,"t":"2","m":-3}', [1, 2, -3]],
    ["a ARRAY<STRING>", '{"a":["x",null,1]}', [["x", null, "1"]]],
    [
      "m MAP<STRING, INT>",
      '{"m":{"B":1,"b":null}}',
      [
        new Map([
          ["B", 1],
          ["b", null],
        ]),
      ],
    ],
    ["s STRUCT<a INT, b STRUCT<c INT>>", '{"s":{"B":{"C":2}}}', [[null, [2]]]],
  ];
  for (const [columns, json, row] of cases) assert.deepStrictEqual(read(columns, json), row, json);
});

test("the JSON format supports a single unwrapped column", () => {
  assert.deepEqual(read("id INT", "5", false), [5]);
  assert.deepEqual(read("s STRUCT<a INT>", '{"a":5}', false), [[5]]);
  assert.deepEqual(read("id INT", "null", false), [null]);
  const key = createRowFormat({ name: "JSON" }, parseFormatColumns("id STRING"), "key");
  assert.equal(key.encode(["x"], 0), '"x"');
  assert.equal(key.encode([null], 0), null);
  assert.equal(
    createRowFormat({ name: "JSON" }, parseFormatColumns("a INT, b INT"), "key").encode([1, null], 0),
    '{"A":1,"B":null}',
  );
});

test("a JSON field of the wrong type is an error that names the column and its type", () => {
  const cases: [columns: string, json: string, message: string][] = [
    ["id INT", '{"id":"x"}', '`ID` is INTEGER, but the JSON has "x".'],
    ["b BOOLEAN", '{"b":"yes"}', '`B` is BOOLEAN, but the JSON has "yes".'],
    ["id INT", '{"id":2147483648}', "`ID` is INTEGER, but the JSON has 2147483648."],
    ["id BIGINT", '{"id":9223372036854775808}', "`ID` is BIGINT, but the JSON has 9223372036854775808."],
    ["d DECIMAL(4, 2)", '{"d":123.4}', "`D` is DECIMAL(4, 2), but the JSON has 123.4."],
    ["d DATE", '{"d":"2021-02-30"}', '`D` is DATE, but the JSON has "2021-02-30".'],
    ["t TIME", '{"t":86400000}', "`T` is TIME, but the JSON has 86400000."],
    ["t TIME", '{"t":"-1"}', '`T` is TIME, but the JSON has "-1".'],
    ["t ARRAY<TIME>", '{"t":[-1]}', "`T`[] is TIME, but the JSON has -1."],
    ["b BYTES", '{"b":"*"}', '`B` is BYTES, but the JSON has "*".'],
    ["a ARRAY<INT>", '{"a":[1,true]}', "`A`[] is INTEGER, but the JSON has true."],
    ["s STRUCT<a INT>", '{"s":{"a":[]}}', "`S`->`A` is INTEGER, but the JSON has []."],
    ["m MAP<STRING, INT>", '{"m":5}', "`M` is MAP<STRING, INTEGER>, but the JSON has 5."],
    ["id INT", "[1]", "The row should be an object, but the JSON has [1]."],
  ];
  for (const [columns, json, message] of cases) assert.throws(() => read(columns, json), { message }, json);
  assert.throws(() => read("id INT", '{"id":'), SyntaxError);
});

test("the JSON format serializes columns as ksqlDB does", () => {
  const cases: [columns: string, value: SqlValue, json: string][] = [
    ["v BIGINT", 9007199254740993n, "9007199254740993"],
    ["v DECIMAL(4, 2)", 110n, "1.10"],
    ["v DOUBLE", 3, "3.0"],
    ["v DOUBLE", Number.NaN, '"NaN"'],
    ["v STRING", 'a"b', '"a\\"b"'],
    ["v BYTES", Buffer.from([1, 2]), '"AQI="'],
    ["v TIMESTAMP", 5, "5"],
    ["v ARRAY<STRING>", ["x", null], '["x",null]'],
    ["v MAP<STRING, DECIMAL(4, 2)>", new Map([["x", 5n]]), '{"x":0.05}'],
    ["v STRUCT<a INT, b BOOLEAN>", [null, true], '{"A":null,"B":true}'],
    ["v INT", null, "null"],
  ];
  for (const [columns, value, json] of cases) assert.equal(write(columns, [value]), `{"V":${json}}`);
});

test("a JSON fraction that a double would round away is truncated for a BIGINT column, and the loss is reported", () => {
  for (const [text, whole] of [
    ["4503599627370497.5", 4503599627370497],
    ["0.99999999999999999999", 0],
    ["1e-400", 0],
    ["0.0001e-322", 0],
    ["99999999.000000001", 99999999],
    ["1.2345678000000000001e7", 12345678],
  ] as const) {
    const [row, reports]: [SqlValue[], string[]] = [[], []];
    const format = createRowFormat({ name: "JSON" }, parseFormatColumns("b BIGINT"), "value", {
      report: (each) => reports.push(each),
    });
    format.decode(Buffer.from(`{"b":${text}}`), row, 0);
    assert.deepEqual([row, reports], [[whole], [`\`B\` is BIGINT, so ${text} has lost its fraction.`]]);
  }
  assert.throws(() => read("d DECIMAL(4, 2)", '{"d":1e-400}'), /the JSON has 1e-400/);
});

test("an integer column reads a JSON field that is declared as a decimal in base64", () => {
  const readAs = (column: string, type: string, json: string): SqlValue | undefined => {
    const row: SqlValue[] = [];
    const written = { kind: "struct", fields: [{ name: "a", type: parseType(type) }] } as const;
    createRowFormat({ name: "JSON" }, parseFormatColumns(`a ${column}`), "value", { written }).decode(
      Buffer.from(`{"a":${json}}`),
      row,
      0,
    );
    return row[0];
  };
  for (const column of ["INT", "BIGINT"]) assert.equal(readAs(column, "decimal(9,0) as bytes", '"1234"'), -2658824);
});

test("an inserted Date is read as its ISO text, and inserted bytes as their base64", () => {
  const insert = (column: string, value: unknown): SqlValue => {
    const type = { kind: "STRUCT", fields: parseFormatColumns(`a ${column}`) } as const;
    return runWithExactNumbers(() => jsonValueReader(type, "", { isInserted: true })({ a: value }));
  };
  assert.deepEqual(insert("STRING", new Date(5)), ["1970-01-01T00:00:00.005Z"]);
  assert.deepEqual(insert("ARRAY<TIMESTAMP>", [new Date(5)]), [[5]]);
  assert.deepEqual(insert("BYTES", Uint8Array.of(1, 2)), [Buffer.from([1, 2])]);
  assert.deepEqual(insert("STRING", Number.NaN), ["NaN"]);
  assert.throws(() => insert("STRING", new Date(Number.NaN)), /Invalid time value/);
});
