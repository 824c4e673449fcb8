/** Values that expressions, aggregates and formats change or skip keep ksqlDB's result, and are reported. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { aggregate, scalar, tableFunction } from "../language/functions/sql-function.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

const cents = { initial: () => 0, add: () => 12.5, merge: () => 0, result: (state: number) => state };
class Weighted {
  readonly #weight = -1;
  initial(): number {
    return this.#weight + 1;
  }
  add(sum: number, value: number): number {
    return sum + value * this.#weight;
  }
  merge = (one: number, other: number): number => one + other;
  result = (sum: number): number => sum;
}

const functions = [
  aggregate("WEIGHTED", ["INT"], "INT", new Weighted()),
  scalar("HALF", ["INT"], "INT", (value: number) => value / 2),
  scalar("SAME", ["BIGINT"], "BIGINT", (value: number) => BigInt(value)),
  tableFunction("TEXTS", ["INT"], "INT", () => () => ["1"]),
  aggregate("CENTS", ["INT"], "DECIMAL(4, 2)", cents),
  scalar("SPARSE", ["INT"], "ARRAY<INT>", () => new Array(2)),
];

async function open(context: TestContext, source: string, properties = "", query?: string): Promise<TestService> {
  const service = openTestService(functions);
  context.after(() => service.close());
  const formats = properties.includes("FORMAT") ? properties : `VALUE_FORMAT = 'JSON'${properties}`;
  await executeStatements(service, `CREATE ${source} WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, ${formats});`);
  if (query !== undefined) await executeStatements(service, query);
  return service;
}

const takeReasons = ({ problems }: TestService): string =>
  Array.from(problems.splice(0), ({ reason }) => reason).join("\n");

/** Writes the record in Latin-1, and returns what persistent queries report. */
function reasonsAfter(service: TestService, value: string | object, key?: string): string {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  const keyBytes = key === undefined ? null : Buffer.from(key, "latin1");
  service.write("t", { key: keyBytes, value: Buffer.from(text, "latin1"), timestamp: 0 });
  return takeReasons(service);
}

const copy = "CREATE STREAM copy AS SELECT * FROM t;";
const none = /^$/;
const wholeNull = /^Arithmetic or \|\| with NULL makes the whole expression NULL[^\n]*$/;

/** Over I = 2^31 - 1, B = 2^63 - 1, N = NULL and NAN. */
const expressions: [expression: string, json: string, reasons: RegExp][] = [
  ["i + 1", "-2147483648", /^2147483648 does not fit INT, so it is -2147483648\.$/],
  ["-i - 2", "2147483647", /^-2147483649 does not fit INT/],
  ["i * i", "1", /^4611686014132420609 does not fit INT/],
  ["(-i - 1) / -1", "-2147483648", /^2147483648 does not fit INT/],
  ["-(-i - 1)", "-2147483648", /^2147483648 does not fit INT/],
  ["ABS(-i - 1)", "-2147483648", /^2147483648 does not fit INT/],
  ["ARRAY[i - 1 + 1, -i - 1, -i * 0, -1 / i, -(i - i)]", "[2147483647,-2147483648,0,0,0]", none],
  ["b + 1", "-9223372036854775808", /^9223372036854775808 does not fit BIGINT/],
  ["b * 2", "-2", /does not fit BIGINT/],
  ["ABS(-b - 1)", "-9223372036854775808", /does not fit BIGINT/],
  ["b - 1 + 1", "9223372036854775807", none],
  ["CAST(b AS INT)", "-1", /does not fit INT/],
  ["CAST(ARRAY[b] AS ARRAY<INT>)", "[-1]", /does not fit INT/],
  ["CAST(i + 1.5 AS INT)", "-2147483648", /does not fit INT/],
  ["CAST(b + 1.5 AS BIGINT)", "-9223372036854775808", /does not fit BIGINT/],
  ["CAST(i + 0.5 AS INT)", "2147483647", none],
  ["CAST(-3e9 AS INT)", "-2147483648", /does not fit INT/],
  ["CAST(nan AS BIGINT)", "0", /^NaN does not fit BIGINT/],
  ["ROUND(1e19)", "9223372036854775807", /does not fit BIGINT/],
  ["(2147483647 + 1) * 1e0", "-2.147483648E9", /does not fit INT/],
  ["i IN (2147483647 + 1)", "false", /does not fit INT/],
  ["EXPLODE(ARRAY[i + 1])", "-2147483648", /does not fit INT/],
  ["SUM(i + 1)", "-2147483648", /does not fit INT/],
  ["UNIX_TIMESTAMP(FROM_UNIXTIME(b)) > 0", "true", /does not fit TIMESTAMP/],
  ["CAST('yes' AS BOOLEAN)", "false", /^'yes' is neither true nor false/],
  ["CAST('FALSE' AS BOOLEAN)", "false", none],
  ["PARSE_TIMESTAMP('soon', 'yyyy')", "null", /^PARSE_TIMESTAMP failed: 'soon' does not match/],
  ["TRANSFORM(ARRAY[1, 0], x => 1 / x)", "null", /^TRANSFORM failed: Division by zero/],
  ["PARSE_DATE('2026-13-01', 'yyyy-MM-dd')", '"2027-01-01"', /does not exist/],
  ["PARSE_DATE('2026-02-28', 'yyyy-MM-dd')", '"2026-02-28"', none],
  ["PARSE_TIMESTAMP('2026-02-30', 'yyyy-MM-dd')", '"2026-02-28T00:00:00.000"', /no day 30/],
  ["ABS(n + 1) * 2", "null", none],
  ["n + IFNULL(i - 1, 0)", "null", none],
  ["CASE WHEN i > 0 THEN n * 2 ELSE 0 END", "null", none],
  ["CASE WHEN n * 2 > 0 THEN 1 ELSE 0 END", "null", wholeNull],
  ["CASE n * 2 WHEN 2 THEN 1 ELSE 0 END", "null", wholeNull],
  ["IFNULL(CASE WHEN i > 0 THEN n * 2 END, 0)", "null", wholeNull],
  ["n + 1 IN (1, 2)", "null", none],
  ["i IN (n + 1, i)", "null", wholeNull],
  ["IFNULL(n + 1, 0)", "null", wholeNull],
  ["ARRAY[STRUCT(x := n + 1, y := i)]", "null", wholeNull],
  ["n + 1 > 0 OR i > 0", "null", wholeNull],
  ["TRANSFORM(ARRAY[1, n], x => x + 1)", "null", wholeNull],
  ["MAP('a' := 1, 'a' := 2)", '{"a":2}', /the key a twice/],
  ["MAP(CAST(n AS VARCHAR) := 1)", '{"null":1}', /key of the MAP is NULL/],
  ["CAST(MAP('1' := 1, '01' := 2) AS MAP<INT, INT>)", '{"1":2}', /the key 1 twice/],
  ["AS_MAP(ARRAY['a', 'b'], ARRAY[1])", '{"a":1}', /2 keys and 1 values/],
  ["SPLIT_TO_MAP('a=YQ==;', ';', '=')", '{"a":"YQ"}', /^The entry 'a=YQ==' .* is cut\.$/],
  ["MAP(TO_BYTES('a', 'utf8') := 1)[TO_BYTES('a', 'utf8')]", "1", none],
  ["MAP(TO_BYTES('a', 'utf8') := 1) = MAP(TO_BYTES('a', 'utf8') := 1)", "true", none],
  ["ENCODE('e9', 'hex', 'utf8')", '"\ufffd"', /not valid UTF-8/],
  ["ENCODE('é', 'ascii', 'utf8')", '"?"', /outside ASCII/],
  ["TO_BYTES(SUBSTRING('😀', 1, 1), 'utf8')", '"77+9"', /half of a surrogate pair/],
  ["URL_ENCODE_PARAM(SUBSTRING('😀', 1, 1))", '"%EF%BF%BD"', /half of a surrogate pair/],
  ["URL_DECODE_PARAM(SUBSTRING('😀', 1, 1))", '"\ufffd"', /U\+FFFD/],
  ["URL_DECODE_PARAM('%E9')", '"\ufffd"', /not valid UTF-8/],
  ["HALF(i)", "null", /^HALF failed: The function returned the number 1073741823\.5, which is not a value of INT/],
  ["SAME(1) = 1", "true", none],
  ["EXPLODE(ARRAY[1]) + IFNULL(TEXTS(i), 0)", "1", /the string 1, which is not a value of INT/],
  ["WEIGHTED(i)", "-2147483647", none],
  ["ENTRIES(AS_MAP(ARRAY[2, n, 1], ARRAY[1, 2, 3]), true)[1]->k", "1", /^A key of the MAP is NULL[^\n]*$/],
  ["SPARSE(i)", "[null,null]", none],
  ["CENTS(i)", "null", /the number 12\.5, which is not a value of DECIMAL/],
  ["ARRAY_SORT(ARRAY[ARRAY[10], ARRAY[9, n], ARRAY[9, 1], ARRAY[9]])", "[[9],[9,1],[9,null],[10]]", none],
  ["REDUCE(ARRAY[0.5, 0.5, 0.5], 1.0, (s, x) => s * x)", "0.13", /^0\.125 is rounded to 0\.13\.$/],
  ["MAP(1.01 := 1)['1.005']", "1", /^1\.005 is rounded to 1\.01\.$/],
  ["INT_FROM_BYTES(TO_BYTES('abcd', 'utf8'), 'LITTLE')", "null", /neither BIG_ENDIAN nor/],
  ["GENERATE_SERIES(1, 0, 5)", "[]", none],
  ["ARRAY[GREATEST(2e0, nan, 1e0), LEAST(nan, 1e0)]", '["NaN",1.0]', none],
  ["ARRAY_SORT(ARRAY[3e0, nan, 1e0, 2e0])", '[1.0,2.0,3.0,"NaN"]', none],
];

test("SQL expressions report the values that they change or replace by NULL", async (context) => {
  const service = await open(context, "STREAM t (i INT, b BIGINT, n INT, nan DOUBLE)");
  reasonsAfter(service, '{"i":2147483647,"b":9223372036854775807,"nan":"NaN"}');
  for (const [expression, json, reasons] of expressions) {
    assert.deepEqual(await queryRowsAsJson(service, `SELECT ${expression} FROM t;`), [`[${json}]`], expression);
    // standard-differences.test.ts has the warnings about the other dialect.
    assert.match(takeReasons(service).replace(/\n?It is .* in standard SQL\..*/, ""), reasons, expression);
  }
});

test("persistent queries and INSERT report an overflow and a function that fails", async (context) => {
  const query = "CREATE STREAM copy AS SELECT i * 2 FROM t WHERE PARSE_DATE(s, 'yyyy') IS NULL;";
  const service = await open(context, "STREAM t (i INT, s VARCHAR)", "", query);
  assert.equal(reasonsAfter(service, { i: 1 }), "");
  assert.match(reasonsAfter(service, { i: 2 ** 30, s: "x" }), /^PARSE_DATE failed.*\n2147483648 does not fit INT/);
  await executeStatements(service, "INSERT INTO t VALUES (2147483647 + 1, ENCODE('x', 'hex', 'utf8'));");
  assert.match(takeReasons(service), /^I: 2147483648 does not fit INT.*\nS: ENCODE failed/m);
});

test("aggregate functions report the values that they drop beyond their per-group limit", async (context) => {
  const service = await open(context, "STREAM t (s VARCHAR)");
  for (let n = 0; n <= 1_000; n++) reasonsAfter(service, { s: `${n}` });
  for (const name of ["COLLECT_LIST", "COLLECT_SET", "HISTOGRAM", "ATTR"]) {
    await queryRowsAsJson(service, `SELECT ${name}(s) FROM t;`);
    assert.match(takeReasons(service), /^A group keeps at most 1000 values[^\n]*$/, name);
  }
  await queryRowsAsJson(service, "SELECT COUNT_DISTINCT(s) FROM t;");
  assert.match(takeReasons(service), /^A group has more than 256 values[^\n]*$/);
});

test("SUM of DOUBLE over a table reports an inexact result after NaN or a very large value is subtracted", async (context) => {
  const query = "CREATE TABLE sums AS SELECT g, SUM(d) FROM t GROUP BY g;";
  const service = await open(context, "TABLE t (k VARCHAR PRIMARY KEY, g INT, d DOUBLE)", "", query);
  const update = (g: number, d: unknown): string => reasonsAfter(service, { g, d }, `${g}`);
  assert.equal(update(1, 1.5) + update(1, 1e20) + update(2, "NaN"), "");
  assert.match(update(1, 1), /rounded away are lost/);
  assert.match(update(2, 1), /stays NaN/);
});

test("GROUP BY skips and reports a row whose grouping column is NULL, also for key columns and in pull queries", async (context) => {
  const query = "CREATE TABLE counts AS SELECT k, COUNT(*) FROM t GROUP BY k;";
  const service = await open(context, "STREAM t (k VARCHAR KEY, n INT)", "", query);
  assert.equal(reasonsAfter(service, {}), "a GROUP BY value is NULL");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT n, COUNT(*) FROM t GROUP BY n;"), []);
  assert.match(takeReasons(service), /^a GROUP BY value is NULL\. Standard SQL has a group for it[^\n]*$/);
});

test("a SQL table reports a record without a key", async (context) => {
  const query = "CREATE TABLE copy AS SELECT * FROM t;";
  const service = await open(context, "TABLE t (k VARCHAR PRIMARY KEY, n INT)", "", query);
  assert.match(reasonsAfter(service, { n: 1 }), /^The record has no key[^\n]*$/);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), []);
  assert.match(takeReasons(service), /^The record has no key/);
});

test("a query skips and reports a row whose TIMESTAMP column is invalid", async (context) => {
  const query = "CREATE STREAM copy WITH (TIMESTAMP = 'at') AS SELECT * FROM t;";
  const service = await open(context, "STREAM t (at BIGINT)", "", query);
  assert.equal(reasonsAfter(service, { at: 1 }), "");
  for (const at of [null, -1]) assert.match(reasonsAfter(service, { at }), /AT is NULL or before 1970/);
});

test("a query skips and reports a row whose TIMESTAMP column has nanoseconds", async (context) => {
  const service = await open(context, "STREAM t (at BIGINT)", ", TIMESTAMP = 'at'", copy);
  assert.match(reasonsAfter(service, '{"at":1615968000123456789}'), /^AT is too large for a time in milliseconds/);
  assert.equal(reasonsAfter(service, { at: 1 }), "");
  assert.equal(service.records("COPY").length, 1);
});

for (const format of ["KAFKA", "DELIMITED"])
  test(`a query that writes ${format} warns of a NULL row that becomes a tombstone, and of a lone surrogate in a string`, async (context) => {
    const query = `CREATE STREAM copy WITH (VALUE_FORMAT = '${format}') AS SELECT * FROM t;`;
    const service = await open(context, "STREAM t (s VARCHAR)", "", query);
    assert.match(reasonsAfter(service, {}), /record without a value/);
    assert.match(reasonsAfter(service, { s: "\ud83d" }), /half of a surrogate pair/);
    await executeStatements(service, "INSERT INTO copy VALUES (NULL);");
    assert.match(takeReasons(service), /record without a value/);
  });

for (const format of ["KAFKA", "DELIMITED", "JSON"])
  test(`reading ${format} reports invalid UTF-8 in keys and values`, async (context) => {
    const service = await open(context, "STREAM t (k VARCHAR KEY, s VARCHAR)", `FORMAT = '${format}'`, copy);
    const write = (key: string, s: string): string =>
      format === "JSON" ? reasonsAfter(service, { s }, `"${key}"`) : reasonsAfter(service, s, key);
    assert.equal(write("\xef\xbf\xbd", "\xef\xbf\xbd\xc3\xa9"), "");
    assert.match(write("a", "caf\xe9"), /not valid UTF-8.*caf\ufffd/);
    assert.match(write("caf\xe9", "a"), /not valid UTF-8.*caf\ufffd/);
  });

const textSchemas = {
  AVRO: avroRecordSchema({ s: "string" }),
  PROTOBUF: 'syntax = "proto3"; message M { string s = 1; }',
};

for (const format of ["AVRO", "PROTOBUF"] as const)
  test(`a SQL query that reads ${format} reports invalid UTF-8`, async (context) => {
    const service = await open(context, "STREAM t (s VARCHAR)", `VALUE_FORMAT = '${format}'`, copy);
    const serialize = await registerTestSerializer(service, "t-value", format, textSchemas[format]);
    const write = (s: string): string =>
      reasonsAfter(service, serialize({ s }).toString("latin1").replace("?", "\xe9"));
    assert.equal(write("café \ufffd"), "");
    assert.match(write("caf?"), /UTF-8/i);
  });

const renames: [name: string, columns: string, properties: string, wrap: (fields: object) => object][] = [
  ["flat JSON", "city VARCHAR, at BIGINT", "", (fields) => fields],
  ["JSON with a TIMESTAMP column", "city VARCHAR, at BIGINT", ", TIMESTAMP = 'at'", (fields) => ({ at: 1, ...fields })],
  ["JSON with arrays", "city VARCHAR, tags ARRAY<INT>", "", (fields) => fields],
  ["a STRUCT of JSON", "geo STRUCT<city VARCHAR>", "", (geo) => ({ geo })],
  [
    "a STRUCT of an envelope",
    "geo STRUCT<city VARCHAR>",
    ", ENVELOPE = 'DEBEZIUM'",
    (geo) => ({ before: null, after: { geo }, op: "c", source: {} }),
  ],
];

for (const [name, columns, properties, wrap] of renames)
  test(`a renamed field in ${name} is reported once, but not an optional or an added field`, async (context) => {
    const service = await open(context, `STREAM t (${columns})`, properties, copy);
    const write = (fields: object): string => reasonsAfter(service, wrap(fields));
    for (const fields of [{ other: 1 }, { city: "a" }, { other: 1 }, { town: "a", city: "a" }])
      assert.equal(write(fields), "");
    assert.match(write({ town: "a" }), /has no field for CITY, which is NULL.*no column reads town\.$/);
    assert.equal(write({ town: "a", other: 1 }), "");
    assert.match(write({ place: "a" }), /no column reads place/);
  });

test("a stream reports a renamed field of its JSON keys", async (context) => {
  const service = await open(context, "STREAM t (a INT KEY, b INT KEY, n INT)", "FORMAT = 'JSON'", copy);
  assert.equal(reasonsAfter(service, {}, '{"a":1,"b":2,"c":3}'), "");
  assert.match(reasonsAfter(service, {}, '{"a":1,"c":2}'), /^The key has no field for B/);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT a, b FROM t;"), ["[1,2]", "[1,null]"]);
  assert.match(takeReasons(service), /^The key has no field for B[^\n]*$/);
});

test("a column reads the JSON field with its exact name, even if a field that differs only in case comes first", async (context) => {
  const service = await open(context, "STREAM t (E BIGINT, `t` INT)");
  reasonsAfter(service, { e: "trade", E: 1, T: 2, t: 3 });
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[1,3]"]);
});

test("JSON numbers with more digits than a DOUBLE are inferred as VARCHAR", async (context) => {
  const service = await open(context, "STREAM t (n INT)");
  reasonsAfter(service, '{"long":1234567890.1234567891,"short":-0.00030000000000000004,"large":1.5e300}');
  await executeStatements(service, "CREATE STREAM inferred WITH (KAFKA_TOPIC = 't');");
  const rows = await queryRowsAsJson(service, "SELECT * FROM inferred;");
  assert.deepEqual(rows, ['["1234567890.1234567891",-3.0000000000000003E-4,1.5E300]']);
});

test("a LEFT JOIN keeps a row whose join key is NULL", async (context) => {
  const table =
    "CREATE TABLE u (k VARCHAR PRIMARY KEY, m INT) WITH (KAFKA_TOPIC = 'u', VALUE_FORMAT = 'JSON', PARTITIONS = 1);";
  const joins = ["k", "s"].map((on) => `CREATE STREAM by_${on} AS SELECT * FROM t LEFT JOIN u ON t.${on} = u.k;`);
  const service = await open(context, "STREAM t (k VARCHAR KEY, s VARCHAR, n INT)", "", table + joins.join(""));
  reasonsAfter(service, { n: 1 });
  for (const on of ["k", "s"]) assert.deepEqual(await queryRowsAsJson(service, `SELECT t_n FROM by_${on};`), ["[1]"]);
});
