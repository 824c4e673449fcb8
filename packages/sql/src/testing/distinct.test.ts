/** DISTINCT is not part of ksqlDB's dialect, but a valid name. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";

test("each use of DISTINCT for a stream or table is refused by name, the suggested queries work, and a column may have that name", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM s (item VARCHAR, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
    CREATE STREAM d (distinct INT) WITH (KAFKA_TOPIC='d', VALUE_FORMAT='JSON');
    INSERT INTO s VALUES ('a', 1); INSERT INTO s VALUES ('a', 2); INSERT INTO d VALUES (3);`,
  );
  const rowsOf = async (query: string) => queryRowsAsJson(service, query);
  const lists = ["item", "item, n", "*", "(item)", "s.item", "UCASE(item)", "item AS a", "n + 1", "ON (item) n"];
  for (const items of [...lists.map((list) => `distinct ${list}`), "COUNT(DISTINCT item)", "COUNT(DISTINCT(item))"])
    await assert.rejects(
      async () =>
        executeStatements(
          service,
          items.startsWith("COUNT")
            ? `CREATE TABLE o AS SELECT n, ${items} FROM s GROUP BY n;`
            : `CREATE STREAM o AS SELECT ${items} FROM s;`,
        ),
      /DISTINCT is not supported/,
      items,
    );
  assert.deepEqual(await rowsOf("SELECT item, COUNT(*) FROM s GROUP BY item;"), ['["a",2]']);
  assert.deepEqual(await rowsOf("SELECT COUNT_DISTINCT(item) FROM s;"), ["[1]"]);
  assert.deepEqual(await rowsOf("SELECT distinct other FROM d;"), ["[3]"]);
});
