/** The problems that a table gets from its records and from other engines, and what ends them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProblemCode } from "@samsa/health/problems";
import type { Column } from "../columns/column.ts";
import { tableColumnsMax } from "../columns/schema-evolution.ts";
import { currentSchema } from "../table/table-metadata.ts";
import { MemoryTable } from "../testing/memory-table.ts";
import { commitThroughCatalog, dropColumnUpdates, schemaChangeUpdates } from "../testing/other-engine.ts";
import { acknowledgementProperties, tableProblemsOf } from "./table-problems.ts";

const codesOf = async (table: MemoryTable) => tableProblemsOf(await table.metadata()).map(({ code }) => code);

/** Without a remedy, the problem is acknowledged. */
async function assertEnds(table: MemoryTable, code: ProblemCode, remedy?: () => Promise<unknown>): Promise<void> {
  assert.deepEqual(await codesOf(table), [code]);
  await remedy?.();
  const metadata = await table.metadata();
  const acknowledged = remedy ? {} : acknowledgementProperties(metadata, tableProblemsOf(metadata));
  assert.deepEqual(tableProblemsOf({ ...metadata, properties: { ...metadata.properties, ...acknowledged } }), []);
}

test("more fields than columns are table-full until an engine drops a column", async () => {
  const table = new MemoryTable();
  await table.send(JSON.stringify(Object.fromEntries(Array.from({ length: tableColumnsMax }, (_, n) => [`f${n}`, n]))));
  await assertEnds(table, "table-full", async () => commitThroughCatalog(table, await dropColumnUpdates(table, "f0")));
});

test("a column with a default value is table-altered until an engine undoes that", async () => {
  const table = new MemoryTable();
  await table.send('{"n":1}');
  const alter = async (change: (column: Column) => Column) =>
    commitThroughCatalog(table, await schemaChangeUpdates(table, change));
  const { fields } = currentSchema(await table.metadata());
  await alter((each) => (each.name === "n" ? { ...each, "write-default": 1 } : each));
  await assertEnds(table, "table-altered", () => alter((each) => fields.find(({ id }) => id === each.id) ?? each));
});

test("an update without a key is key-missing until acknowledged", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(JSON.stringify({ op: "u", before: null, after: { n: 1 }, source: { table: "t" }, ts_ms: 1 }));
  await assertEnds(table, "key-missing");
});

test("a time with nanoseconds is precision-lost until acknowledged", async () => {
  const table = new MemoryTable();
  const type = { type: "long", logicalType: "timestamp-nanos" };
  const encode = table.encoder("AVRO", { type: "record", name: "Sale", fields: [{ name: "at", type }] });
  await table.send({ value: encode({ at: 5001 }) });
  await assertEnds(table, "precision-lost");
});

test("a late record whose tombstone may be in another partition is records-reordered until acknowledged", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
  const rows = [3, 4].map((timestamp) => ({ partition: 1, timestamp, key: "b", value: "{}" }));
  await table.send(...rows, { partition: 1, timestamp: 5, key: "a", value: null });
  await table.send({ partition: 0, timestamp: 2, key: "a", value: "{}" });
  await assertEnds(table, "records-reordered");
});
