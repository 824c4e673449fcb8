/** The columns for whose snapshot a view waits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { buildViewDataflow } from "../dataflow/build-dataflow.ts";
import { createColumnTest } from "./read-columns.ts";

const over = "WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM')";
const table = `CREATE TABLE orders (id int PRIMARY KEY, "unitPrice" int, n int) ${over}`;
const columns = ["id", "unitPrice", "n", "added"];

for (const [subject, declaration, query, expected] of [
  ["a count", table, "SELECT count(*) FROM orders", ["id"]],
  ["a condition", table, 'SELECT id FROM orders WHERE "unitPrice" > 0', ["id", "unitPrice"]],
  ["a subquery", table, "SELECT id FROM orders WHERE id IN (SELECT n FROM orders)", ["id", "n"]],
  ["a renamed column", `${table}; ALTER TABLE orders RENAME n TO m`, "SELECT m FROM orders", ["id", "n"]],
  ["a computed column", `CREATE STREAM orders (n int, twice AS 2 * n) ${over}`, "SELECT twice FROM orders", columns],
  ["whole change events", "CREATE STREAM orders (after jsonb)", "SELECT after FROM orders", columns],
] as const)
  test(`a view with ${subject} reads the columns ${expected.join(", ")}`, () => {
    const service = openTestService();
    service.version = postgresqlVersion;
    runStatements(service, `${declaration}; CREATE MATERIALIZED VIEW v AS ${query}`);
    const plan = [...service.catalogue.queries.values()][0]?.plan;
    assert(plan !== undefined && "relation" in plan);
    const reads = createColumnTest(buildViewDataflow(plan, 1).root);
    assert.deepEqual(
      columns.filter((name) => reads("orders", [name])),
      expected,
    );
    assert.equal(reads("customers", columns), false);
  });
