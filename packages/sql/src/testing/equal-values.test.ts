/** Values stay equal in user-defined functions, in keys with types, and between servers. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { printTypesHeader, type Type } from "@samsa/values";
import { aggregate, type SqlFunction, scalar, tableFunction } from "../language/functions/sql-function.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { createRemoteKeyLookup } from "../serving/reads/pull/forward-query.ts";
import { lookupKeysOf } from "../serving/reads/pull/key-lookup.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

async function open(context: TestContext, statements: string, functions: SqlFunction[] = []): Promise<TestService> {
  const service = openTestService(functions);
  context.after(() => service.close());
  await executeStatements(service, statements);
  return service;
}

const createStream = "CREATE STREAM s (k INT KEY, a ARRAY<INT>) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');";
const takeReasons = ({ problems }: TestService): string => `${problems.splice(0).map(({ reason }) => reason)}`;

test("a user-defined function that changes its arguments or reuses its result changes no other column", async (context) => {
  const reused = Buffer.alloc(1);
  const last = { initial: () => 0, merge: () => 0, result: (item: number) => item };
  const service = await open(context, `${createStream} INSERT INTO s VALUES (1, ARRAY[1, 2]);`, [
    scalar("POP", ["ARRAY<INT>"], "INT", (items: number[]) => items.pop() ?? null),
    scalar("BYTE", ["INT"], "BYTES", (byte: number) => reused.fill(byte)),
    scalar("WIDE", [], "BYTES", () => Uint16Array.of(257) as never),
    scalar("NULL_KEY", [], "MAP<VARCHAR, INT>", () => new Map([[null, 1]])),
    tableFunction("NO_ROWS", [], "INT", () => () => null as never),
    aggregate("POP_ALL", ["ARRAY<INT>"], "INT", { ...last, add: (_: number, items: number[]) => items.pop() ?? 0 }),
  ]);
  const rowsOf = async (items: string) => `${await queryRowsAsJson(service, `SELECT ${items} FROM s;`)}`;
  assert.equal(await rowsOf("a, POP(a), BYTE(1), BYTE(2), WIDE()"), '[[1,2],2,"AQ==","Ag==","AQE="]');
  assert.equal(await rowsOf("COLLECT_LIST(a), POP_ALL(a)"), "[[[1,2]],2]");
  assert.equal(await rowsOf("NO_ROWS()"), "");
  assert.equal(takeReasons(service), "");
  await rowsOf("NULL_KEY()");
  assert.match(takeReasons(service), /key of the MAP is NULL/);
});

test("a query fails with the reason if the state of a user-defined aggregate cannot be stored", async (context) => {
  for (const state of [Float64Array.of(0.5), [Int32Array.of(256)], { sum: 1 }, new Set([1])]) {
    const same = () => state as never;
    const service = await open(context, `${createStream} CREATE TABLE t AS SELECT k, KEEP(a) FROM s GROUP BY k;`, [
      aggregate("KEEP", ["T"], "INT", { initial: same, add: same, merge: same, result: () => 1 }),
    ]);
    await assert.rejects(executeStatements(service, "INSERT INTO s (k) VALUES (1);"), /of an aggregate function/);
  }
});

test("a query converts keys whose header has another unit or encoding than the column", async (context) => {
  const decimal: Type = { kind: "decimal", precision: 12, scale: 2, encoding: "bytes" };
  const cases: [column: string, type: Type, written: string, json: string][] = [
    ["TIMESTAMP", { kind: "timestamp", digits: 6 }, "1000000", '"1970-01-01T00:00:01.000"'],
    ["DECIMAL(12, 2)", decimal, '"BM4="', "12.30"],
    ["DECIMAL(12, 2)", decimal, '"1234"', "-26588.24"],
  ];
  for (const [column, type, written, json] of cases) {
    const service = await open(
      context,
      `CREATE STREAM s (k STRUCT<at ${column}> KEY, n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
       CREATE TABLE t (k STRUCT<at ${column}> PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
       CREATE STREAM copy AS SELECT * FROM s;
       CREATE TABLE latest AS SELECT * FROM t;
       CREATE TABLE counts AS SELECT k, COUNT(*) n FROM s GROUP BY k;`,
    );
    const value = printTypesHeader({ topic: "s", key: { kind: "struct", fields: [{ name: "at", type }] } });
    const record = { key: Buffer.from(`{"at":${written}}`), timestamp: 0, headers: [{ key: "samsa.types", value }] };
    service.write("s", { ...record, value: Buffer.from('{"n":1}') });
    for (const name of ["s", "t", "copy", "latest", "counts"])
      assert.deepEqual(await queryRowsAsJson(service, `SELECT * FROM ${name};`), [`[{"AT":${json}},1]`], name);
    service.write("s", { ...record, value: null });
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM latest;"), []);
    assert.equal(takeReasons(service), "");
  }
});

test("a forwarded lookup keeps the types of map keys, and dollar signs in its condition", async (context) => {
  const service = await open(
    context,
    `CREATE TABLE t (k VARCHAR PRIMARY KEY, i MAP<INT, INT>, b MAP<BOOLEAN, INT>, d MAP<DECIMAL(4, 2), INT>)
       WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'AVRO');`,
  );
  const lookUp = createRemoteKeyLookup(async function* ({ body }) {
    assert.equal(JSON.parse(body).properties["ksql.variable.substitution.enable"], "false");
    yield '[{"1":1},{"false":1},{"1.00":1},0,"a"]';
  }, context.signal);
  const [row = []] = await lookUp(service.catalogue.sources.get("T") as never, "other:1", {
    values: [],
    condition: "",
  });
  assert.deepEqual(
    row.slice(0, 3),
    [1, false, 100n].map((key) => new Map([[key, 1]])),
  );
});

test("a record without a timestamp is in pull queries, and persistent queries report it", async (context) => {
  for (const query of [
    "STREAM o AS SELECT * FROM s",
    "TABLE o AS SELECT k, COUNT(*) FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k",
  ]) {
    const service = await open(context, `${createStream} CREATE ${query};`);
    service.write("s", { key: Buffer.from("1"), value: Buffer.from("{}"), timestamp: -1 });
    assert.match(takeReasons(service), /has no timestamp/, query);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT k, ROWTIME FROM s;"), ["[1,-1]"]);
  }
});

test("maps with the same entries in another order are one value in COUNT_DISTINCT and GROUP BY", async (context) => {
  const service = await open(
    context,
    `CREATE STREAM s (m MAP<VARCHAR, INT>) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
     INSERT INTO s VALUES (MAP('b' := 2, 'a' := 1));
     INSERT INTO s VALUES (MAP('a' := 1, 'b' := 2));`,
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT COUNT_DISTINCT(ARRAY[m]) FROM s;"), ["[1]"]);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT COUNT(*) FROM s GROUP BY m;"), ["[2]"]);
});

test("the largest intervals and DECIMALs keep their digits, and a group whose key exceeds its type is reported", async (context) => {
  const digits = `-0.${"9".repeat(1000)}`;
  const service = await open(
    context,
    `CREATE STREAM s (d DECIMAL(1000, 1000), p DECIMAL(4, 2)) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
     CREATE TABLE t AS SELECT CEIL(p) p, COUNT(*) n FROM s GROUP BY CEIL(p);
     INSERT INTO s VALUES ('${digits}', 99.50);`,
  );
  const times = "TIMEADD(DAYS, 2147483647, '00:00:00.001'), UNIX_DATE(DATESUB(MILLISECONDS, 1, FROM_DAYS(2147483647)))";
  assert.deepEqual(await queryRowsAsJson(service, `SELECT d, ${times} FROM s;`), [
    `[${digits},"00:00:00.001",2147483646]`,
  ]);
  await queryRowsAsJson(service, "SELECT * FROM t;");
  assert.match(takeReasons(service), /JSON has 100\.00/);
});

test("a lookup ignores a number that is too large for the type of the key", async (context) => {
  const table = "CREATE TABLE t (k DECIMAL(4, 2) PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');";
  const [select] = parseStatements("SELECT * FROM t WHERE k IN (1.5, 100000);");
  const keys = lookupKeysOf(select as never, (await open(context, table)).context);
  assert.deepEqual(keys, [{ values: [150n], condition: "K = 1.5" }]);
});

test("a lookup is ambiguous if its literal can be equal to another key than its own", async (context) => {
  for (const [type, list, isAmbiguous] of [
    ["DOUBLE", "1, 0", true],
    ["DOUBLE", "1, 2E0", false],
    ["BIGINT", "9007199254740993, 1E0", true],
    ["DECIMAL(30, 20)", "1E0", true],
    ["DECIMAL(30, 20)", "0, 1.5", false],
    ["BOOLEAN", "'yes'", true],
  ] as const) {
    const columns = `k ${type} PRIMARY KEY, l INT PRIMARY KEY, n INT`;
    const service = await open(context, `CREATE TABLE t (${columns}) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');`);
    const [select] = parseStatements(`SELECT * FROM t WHERE k IN (${list}) AND l = 1;`);
    const keys = lookupKeysOf(select as never, service.context);
    assert.equal(
      keys?.some((key) => key.isAmbiguous),
      isAmbiguous,
      `${type} ${list}`,
    );
  }
});

test("a query reports a group whose key does not fit its type, and continues", async (context) => {
  for (const key of ["STRUCT(a := CEIL(p))", "CAST(FROM_DAYS(days) AS TIMESTAMP)"]) {
    const service = await open(
      context,
      `CREATE STREAM s (p DECIMAL(4, 2), days INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
       CREATE TABLE t AS SELECT ${key}, COUNT(*) n FROM s GROUP BY ${key};
       INSERT INTO s VALUES (99.50, 2147483647);
       INSERT INTO s VALUES (1, 1);`,
    );
    assert.match(takeReasons(service), /100\.00|1855425871/);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT n FROM t;"), ["[1]"]);
  }
});

test("a query reports a tombstone whose key cannot be read, and continues", async (context) => {
  for (const query of [
    "STREAM o AS SELECT k + 1, a FROM s PARTITION BY k + 1",
    "TABLE o AS SELECT * FROM t JOIN u ON t.k = u.k",
  ]) {
    const service = await open(
      context,
      `${createStream}
       CREATE TABLE t (k INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
       CREATE TABLE u (k INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
       CREATE ${query};`,
    );
    service.write("s", { key: Buffer.from('"one"'), value: null, timestamp: 0 });
    assert.match(takeReasons(service), /one/, query);
  }
});

test("time functions report times that are rounded beyond 2^53 milliseconds", async (context) => {
  const service = await open(context, `${createStream} INSERT INTO s (k) VALUES (1);`);
  for (const call of [
    "TIMESTAMPTOSTRING(9007199254740993, 'SSS', '-01:00')",
    "FORMAT_TIMESTAMP(FROM_UNIXTIME(9007199254740991), 'SSS', '+01:00')",
    "STRINGTOTIMESTAMP('+300000 001', 'yyyy SSS')",
    "CONVERT_TZ(FROM_UNIXTIME(9007199254740991), '-01:00', '-01:00')",
    "CONVERT_TZ(FROM_UNIXTIME(9007199254740991), 'UTC', '+01:00')",
  ]) {
    await queryRowsAsJson(service, `SELECT ${call} FROM s;`);
    assert.match(takeReasons(service), /do not fit TIMESTAMP/, call);
  }
});
