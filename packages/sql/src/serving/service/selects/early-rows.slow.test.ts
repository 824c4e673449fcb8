/** A query processes rows that arrive right after CREATE … AS SELECT, even though it is still starting. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startNode } from "samsa";
import { openSql } from "../../program/open-sql.ts";

test("a query starts at the end offsets that its topics had when the query was submitted", async () => {
  const stateDirectory = mkdtempSync(join(tmpdir(), "samsa-early-rows-"));
  await using node = await startNode();
  await using db = await openSql({ brokers: node.bootstrapServers, stateDirectory, dialect: "ksqldb" });
  await db.run`CREATE STREAM orders (id VARCHAR KEY, city VARCHAR)
    WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON', PARTITIONS = 2)`;
  await db.insert("orders", [{ id: "1", city: "Oslo" }]);
  await db.run`CREATE TABLE totals AS SELECT city, COUNT(*) AS n FROM orders GROUP BY city`;
  await db.insert("orders", [
    { id: "2", city: "Oslo" },
    { id: "3", city: "Oslo" },
  ]);
  const earliest = db.with({ properties: { "auto.offset.reset": "earliest" } });
  const counts: number[] = [];
  for await (const { N } of earliest.query<{ N: number }>`SELECT n FROM totals EMIT CHANGES`)
    if (counts.push(N) === 2) break;
  assert.deepEqual(counts, [1, 2]);
  rmSync(stateDirectory, { recursive: true, force: true });
});
