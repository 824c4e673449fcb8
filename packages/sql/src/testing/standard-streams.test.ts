/** CREATE STREAM … AS and INSERT INTO … SELECT in the dialect `postgresql`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { syntaxOf } from "../language/settings/statement-version.ts";
import type { CreateSource } from "../language/statements/create-source.ts";
import { printStatement } from "../language/statements/print-statement.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { isSourceUnchanged } from "../serving/service/apply/declared-sources.ts";
import { openTestService } from "./open-test-service.ts";

function open(version: 4 | 6 = 6) {
  const service = openTestService();
  service.set("samsa.sql.dialect", "postgresql");
  service.version = version;
  /** Each statement is printed and parsed again, as by the log. */
  const run = (text: string): void => {
    for (const given of parseStatements(text, syntaxOf(service)))
      service.run(parseStatements(printStatement(given), syntaxOf(service))[0] ?? assert.fail());
  };
  const valuesOf = (name: string): unknown[][] =>
    service
      .records(service.catalogue.sources.get(name.toUpperCase())?.topic ?? assert.fail())
      .map(({ value }) => Object.values(JSON.parse(String(value))));
  run("CREATE STREAM s (a int, b int, city text, doc jsonb)");
  return { service, run, valuesOf };
}

const insert = `INSERT INTO s VALUES (2000000000, NULL, 'Oslo', '{"tags": ["x", "y"]}')`;

test("the expressions have PostgreSQL's syntax and results", () => {
  const { run, valuesOf } = open();
  run(`CREATE STREAM t AS SELECT coalesce(a + b, 7) AS n, a::bigint * 2 AS twice, b = 1 AS is_one, 'No. ' || a AS label,
      doc->'tags'->>1 AS tag, substring(city FROM 2 FOR 2) AS part FROM public.s WHERE city ILIKE 'o%';
    CREATE STREAM none AS SELECT a FROM s WHERE NOT (b = 1); ${insert}`);
  assert.deepEqual(valuesOf("t"), [[7, 4e9, null, "No. 2000000000", "y", "sl"]]);
  assert.deepEqual(valuesOf("none"), []);
});

test("a query can join a table, take a new key, and expand arrays", () => {
  const { service, run, valuesOf } = open();
  run(`CREATE TABLE cities (name text PRIMARY KEY, country text);
    CREATE STREAM joined AS SELECT name, upper(country) AS country FROM s JOIN cities c ON lower(s.city) = c.name;
    CREATE STREAM keyed AS SELECT doc->'tags'->>0 AS tag, a FROM s PARTITION BY doc->'tags'->>0;
    CREATE STREAM tags AS SELECT jsonb_array_elements_text(doc->'tags') || '!' AS tag, explode(ARRAY[b = 1]) AS is_one FROM s;
    INSERT INTO cities VALUES ('oslo', 'no'); ${insert}`);
  assert.deepEqual(valuesOf("joined"), [["NO"]]);
  assert.match(String(service.records("KEYED")[0]?.key), /^"?x"?$/);
  assert.deepEqual(valuesOf("tags"), [
    ["x!", null],
    ["y!", null],
  ]);
});

test("INSERT converts as PostgreSQL does", () => {
  const { run, valuesOf } = open();
  run(`CREATE STREAM t (n int, label text);
    INSERT INTO t SELECT coalesce(b + 1, 2.5) AS n, a::bigint AS label FROM s; ${insert}`);
  assert.deepEqual(valuesOf("t"), [[3, "2000000000"]]);
});

test("an expression that fails stops the query before it writes the row", () => {
  for (const items of ["a * 2 AS n", "a AS n, generate_series(1, a * 2) AS m"]) {
    const { run, valuesOf } = open();
    run(`CREATE STREAM t AS SELECT ${items} FROM s`);
    assert.throws(() => run(insert), /has failed for a row: .*range.*CREATE OR REPLACE STREAM/);
    assert.deepEqual(valuesOf("t"), []);
  }
});

test("what PostgreSQL's expressions cannot compute in a stream is refused with a remedy", () => {
  const { run } = open();
  run("CREATE STREAM nested (one STRUCT<x int>); CREATE TABLE spans (span interval PRIMARY KEY, n int)");
  for (const [statement, message] of [
    ["STREAM t AS SELECT city, sum(a) FROM s GROUP BY city", /GROUP BY .* MATERIALIZED VIEW/],
    ["STREAM t AS SELECT string_agg(city, ',') FROM s", /aggregate function string_agg .* MATERIALIZED VIEW/],
    ["STREAM t AS SELECT rank() OVER (ORDER BY a) FROM s", /window function rank/],
    ["STREAM t AS SELECT a, now() AS at FROM s", /The clock.*ROWTIME/],
    ["STREAM t AS SELECT a FROM s WHERE a IN (SELECT n FROM spans)", /A subquery .* Join/],
    ["STREAM t AS SELECT DISTINCT a FROM s", /DISTINCT/],
    ["STREAM t AS SELECT span, a FROM s JOIN spans ON city::interval = span", /A join by the type interval/],
    ["STREAM t AS SELECT one->* FROM nested", /only ksqlDB has.*dialect ksqldb/],
    ["TABLE t AS SELECT city, sum(a) FROM s GROUP BY city EMIT CHANGES", /MATERIALIZED VIEW.*dialect ksqldb/],
  ] as const)
    assert.throws(() => run(`CREATE ${statement}`), message, statement);
});

test("a query of 0.12 keeps ksqlDB's expressions, and its statement can be repeated but not changed", () => {
  const { service, run, valuesOf } = open(4);
  const statements = [
    "STREAM t AS SELECT coalesce(a + b, 7) AS n, b = 1 AS is_one FROM s",
    "STREAM u AS SELECT STRUCT(x := a)->* FROM s",
    "TABLE v AS SELECT city, count(*) AS n FROM s GROUP BY city EMIT CHANGES",
  ];
  for (const each of statements) run(`CREATE ${each}`);
  service.version = 6;
  for (const each of statements) {
    const [create] = parseStatements(`CREATE ${each}`, syntaxOf(service)) as [CreateSource];
    const old = service.catalogue.sources.get(create.name.name) ?? assert.fail();
    assert(isSourceUnchanged(create, old, service.catalogue), each);
    run(`CREATE OR REPLACE ${each}`);
  }
  run(insert);
  assert.deepEqual(valuesOf("t"), [[null, false]]);
  assert.throws(
    () => run(`CREATE OR REPLACE ${statements[0]} WHERE a > 0`),
    /has ksqlDB's expressions.*dialect ksqldb/,
  );
});

test("a query with PostgreSQL's expressions is only replaced in that dialect", () => {
  const { service, run, valuesOf } = open();
  run(
    "CREATE STREAM t AS SELECT 1 / b AS n FROM s; CREATE OR REPLACE STREAM t AS SELECT coalesce(1 / b, 0) AS n FROM s",
  );
  run(insert);
  assert.deepEqual(valuesOf("t"), [[0]]);
  service.set("samsa.sql.dialect", "auto");
  service.version = 5;
  assert.throws(() => run("CREATE OR REPLACE STREAM t AS SELECT a AS n FROM s"), /has PostgreSQL's expressions/);
});
