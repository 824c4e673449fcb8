/** Which statements store a table, and which give it a new copy. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import { sortedKeyOf } from "../../language/sources/source.ts";
import { printSourceDefinition } from "../../language/statements/print-source.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { applyStatement } from "./apply-statement.ts";
import type { CatalogueStatement } from "./catalogue-statement.ts";

function open() {
  const service = openTestService();
  service.version = postgresqlVersion;
  const run = (text: string): void => runStatements(service, text);
  run("CREATE TABLE t (id int PRIMARY KEY, n int, j jsonb) WITH (STORED = true); CREATE INDEX by_n ON t (n)");
  return { service, run, stored: (name = "T") => service.catalogue.sources.get(name)?.stored };
}

test("a table keeps its copy unless its records are decoded in another way, or it is refreshed", () => {
  const { run, stored } = open();
  run(
    "ALTER TABLE t ALTER n SET DEFAULT 5; ALTER TABLE t SET (STORED = true); CREATE INDEX ON t (j); CREATE INDEX ON t (abs(n))",
  );
  assert.deepEqual([stored()?.id, stored()?.indexes.length], ["TABLE_T_0", 1]);
  run("ALTER TABLE t ADD note text; REFRESH TABLE t");
  assert.equal(stored()?.formers.length, 2);
  assert.equal(stored()?.formers.at(-1)?.stored.id, "TABLE_T_0");
  assert.equal(stored()?.indexes[0]?.name, "BY_N");
  run("ALTER TABLE t DROP n");
  assert.deepEqual(stored()?.indexes, []);
});

test("a new table is stored if it can be, and a replaced one stays as it is", () => {
  const { run, stored } = open();
  const topic = "KAFKA_TOPIC = 'x', FORMAT = 'JSON'";
  run(`CREATE TABLE u (id int PRIMARY KEY); CREATE TABLE plain (id int PRIMARY KEY) WITH (STORED = false);
    CREATE TABLE windowed (id int PRIMARY KEY, n int) WITH (${topic}, WINDOW_TYPE = 'SESSION');
    CREATE SOURCE TABLE kept (id int PRIMARY KEY, n int) WITH (${topic}); CREATE STREAM s (n int)`);
  const { id } = stored("U") ?? assert.fail();
  run("CREATE OR REPLACE TABLE u (id int PRIMARY KEY); CREATE OR REPLACE TABLE plain (id int PRIMARY KEY)");
  assert.equal(stored("U")?.id, id);
  for (const name of ["PLAIN", "WINDOWED", "KEPT", "S"]) assert.equal(stored(name), undefined, name);
});

test("tables share a set unless STORED_SET names another, and one that moves keeps its indexes", () => {
  const { run, stored } = open();
  run("CREATE TABLE u (id int) WITH (STORED = true); CREATE TABLE w (id int) WITH (STORED = true, STORED_SET = 'big')");
  assert.equal(stored("U")?.set.id, stored()?.set.id);
  assert.notEqual(stored("W")?.set.id, stored()?.set.id);
  run("ALTER TABLE t SET (STORED_SET = 'Big')");
  assert.deepEqual([stored()?.set, stored()?.isConverted, stored()?.indexes.length], [stored("W")?.set, true, 1]);
});

test("a SET that changes nothing is not logged, so that it cannot prevent a rollback", () => {
  const { service, run } = open();
  run("CREATE TABLE plain (id int PRIMARY KEY) WITH (STORED = false)");
  const { catalogue } = service;
  run("ALTER TABLE plain SET (STORED = false); CREATE INDEX ON plain (id)");
  assert.equal(service.catalogue, catalogue);
});

test("what cannot be stored or refreshed is refused with its remedy", () => {
  const { service, run } = open();
  run(
    "CREATE STREAM s (n int); CREATE TABLE plain (id int) WITH (STORED = false); CREATE MATERIALIZED VIEW v AS SELECT id FROM t",
  );
  for (const [statement, reason] of [
    ["CREATE STREAM x (n int) WITH (STORED = true)", /Only a table/],
    ["ALTER STREAM s SET (STORED = true)", /Only a table/],
    ["ALTER TABLE v SET (STORED = true)", /is a view/],
    ["ALTER TABLE t SET (PARTITIONS = 3)", /SET can only change STORED and STORED_SET/],
    ["ALTER TABLE t SET (STORED_SET = 'a b')", /letters, digits or underscores/],
    ["REFRESH TABLE plain", /is not stored/],
    ["REFRESH TABLE v", /Use REFRESH MATERIALIZED VIEW/],
    ["CREATE INDEX ON t (missing)", /The table has no column missing/],
  ] as const)
    assert.throws(() => run(statement), reason, statement);
  service.version = 3;
  const older = "CREATE TABLE x (id INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 'x', FORMAT = 'JSON', STORED = true);";
  assert.throws(() => run(older), /STORED needs the dialect postgresql/);
});

test("only a stored table keeps the order of its PRIMARY KEY, and another order needs a new copy", () => {
  const { service, run, stored } = open();
  const source = (name: string) => service.catalogue.sources.get(name) ?? assert.fail(name);
  const columns = "(a int, b int, PRIMARY KEY (b, a))";
  service.version = 4;
  run(`CREATE TABLE plain ${columns}`);
  service.version = postgresqlVersion;
  run(`CREATE OR REPLACE TABLE plain ${columns}; CREATE TABLE kept ${columns}`);
  assert.equal(
    printSourceDefinition(source("PLAIN")),
    "CREATE OR REPLACE TABLE plain (a integer PRIMARY KEY, b integer PRIMARY KEY)",
  );
  run("ALTER TABLE kept RENAME b TO c");
  assert.match(printSourceDefinition(source("KEPT")), /\(a integer, c integer, PRIMARY KEY \(c, a\)\)/);
  assert.deepEqual(sortedKeyOf(source("KEPT")), ["C", "A"]);
  run("CREATE TABLE late (a int, b int) WITH (STORED = true); ALTER TABLE late ADD PRIMARY KEY (b, a)");
  assert.deepEqual(sortedKeyOf(source("LATE")), ["B", "A"]);
  const { id } = stored("LATE") ?? assert.fail();
  run("CREATE OR REPLACE TABLE late (a int, b int, PRIMARY KEY (a, b)) WITH (STORED = true)");
  assert.deepEqual([sortedKeyOf(source("LATE")), stored("LATE")?.id === id], [["A", "B"], false]);
  assert.deepEqual(stored("LATE")?.formers, []);
});

test("a replayed ADD COLUMN has the logged default for existing rows, and none if 0.11 has logged it", () => {
  const { catalogue, context } = open().service;
  const [statement] = parseStatements("ALTER TABLE t ADD m int DEFAULT 5", { dialect: "postgresql" });
  const options = {
    functions: context.functions,
    number: 9,
    formats: {},
    properties: new Map(),
    version: postgresqlVersion,
  };
  const defaultsOf = (missingFields: Record<string, string> | undefined): unknown[] => {
    const after = applyStatement(statement as CatalogueStatement, catalogue, { ...options, missingFields }).catalogue;
    return [...(after.sources.get("T")?.missingFields?.values() ?? [])];
  };
  assert.deepEqual([undefined, { M: "4" }, {}].map(defaultsOf), [["5"], ["4"], []]);
});
