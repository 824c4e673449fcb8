/** A statement that outlasts its session must not read a namesake of the table that `search_path` gives. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { openImportService } from "../../testing/open-import-service.ts";
import { requireQualifiedTables } from "./search-path.ts";

test("a common table hides a table of search_path only where it is in scope", async () => {
  const { define, run, service } = openImportService();
  for (const schema of ["public", "acme"]) define(`${schema}.orders`, { id: "integer" });
  await run("IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (keep_schemas 'true')");
  const check = (query: string) => (): void => {
    for (const statement of parseStatements(`CREATE VIEW v AS ${query}`, { dialect: "postgresql" }))
      requireQualifiedTables(statement, new Map([["search_path", "acme"]]), service.catalogue);
  };
  for (const query of [
    "WITH orders AS (SELECT * FROM orders) SELECT * FROM orders",
    "WITH a AS (SELECT * FROM orders), orders AS (SELECT 1) SELECT * FROM a",
    "SELECT * FROM orders, (WITH orders AS (SELECT 1) SELECT * FROM orders) o",
  ])
    assert.throws(check(query), /Write the schema acme before orders/, query);
  assert.doesNotThrow(
    check("WITH orders AS (SELECT * FROM acme.orders), b AS (SELECT * FROM orders) SELECT * FROM b, orders"),
  );
});
