/** Other engines change the schema or the snapshots of a table while Samsa writes it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Catalog } from "../catalog/catalog.ts";
import type { Column, StructColumnType } from "../columns/column.ts";
import { StoredVersions } from "../table/stored-versions.ts";
import { currentSchema, currentSnapshot } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";
import { MemoryTable, memoryTopic } from "../testing/memory-table.ts";

const record = (key: string, n: number, partition = 0) => ({ key, value: `{"n":${n}}`, partition });

async function commit(table: MemoryTable, updates: readonly MetadataUpdate[]): Promise<void> {
  const versions = new StoredVersions(table.store.warehouse, memoryTopic);
  await versions.commit((await versions.load()) ?? assert.fail(), { updates, nowMs: 1 });
}

async function schemaChange(
  table: MemoryTable,
  change: (column: Column) => Column | readonly [],
): Promise<readonly MetadataUpdate[]> {
  const fields = currentSchema(await table.metadata()).fields.flatMap(change);
  return [
    { action: "add-schema", schema: { type: "struct", "schema-id": -1, fields } },
    { action: "set-current-schema", "schema-id": -1 },
  ];
}

const drop = (table: MemoryTable, name: string) => schemaChange(table, (each) => (each.name === name ? [] : each));

test("merging and widening keep the values of a struct to which an engine has added an unsupported field", async () => {
  const table = new MemoryTable({ listedColumns: "address struct<city string>" });
  for (let n = 0; n < 4; n++) await table.send(`{"n":${n},"address":{"city":"Oslo"}}`);
  // Required elements are the default of pyiceberg's lists.
  const list = { type: "list", "element-id": 101, element: "string", "element-required": true } as const;
  const updates = await schemaChange(table, (column) => {
    if (column.name !== "address") return column;
    const fields = [
      ...(column.type as StructColumnType).fields,
      { id: 100, name: "tags", required: false, type: list },
    ];
    return { ...column, type: { type: "struct", fields } };
  });
  await commit(table, updates);
  for (const n of [4, 5, 6, 0.5]) await table.send(`{"n":${n}}`);
  const merged = await table.merge();
  const addresses = (await table.rows()).flatMap(({ address }) => (address ? [address] : []));
  assert.deepEqual(addresses, Array(4).fill(["Oslo", null]));
  assert.equal(merged, 4);
});

test("a key has one row after an engine rolls the table back and commits on top of the earlier snapshot", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  const earlier = currentSnapshot(await table.metadata()) ?? assert.fail();
  await table.send(record("a", 2));
  await table.send(record("b", 1));
  const snapshot = { ...earlier, "snapshot-id": 7, "parent-snapshot-id": earlier["snapshot-id"], "sequence-number": 4 };
  await commit(table, [
    { action: "add-snapshot", snapshot },
    { action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": 7 },
  ]);
  await table.send(record("a", 3));
  assert.deepEqual(await table.rows(), [{ n: 3 }]);
});

test("the key index reads no data file twice while snapshots follow each other", async () => {
  const table = new MemoryTable({ isLatest: true });
  const read: string[] = [];
  table.store.fault = (operation, key) => void (operation === "get" && key.includes("/data/") && read.push(key));
  for (const key of ["a", "b", "c", "d"]) await table.send(record(key, 1));
  assert.equal(read.length, 3);
});

for (const [name, partition, isNeeded] of [
  ["kafka_key", 0, true],
  ["kafka_partition", 1, true],
  ["kafka_timestamp", 1, true],
  ["kafka_partition", 0, false],
  ["kafka_offset", 1, false],
] as const)
  test(`dropping ${name} from a latest-row table of ${partition + 1} partitions is ${isNeeded ? "refused" : "harmless"}`, async () => {
    const table = new MemoryTable({ isLatest: true });
    await table.send(record("a", 1, partition));
    const updates = await drop(table, name);
    const versions = new StoredVersions(table.store.warehouse, memoryTopic);
    const tables = { topicOf: () => memoryTopic, writerOf: () => ({ versions }), load: () => versions.load() };
    const request = { method: "POST", path: ["namespaces", "kafka", "tables", memoryTopic] };
    const dropped = new Catalog(tables as never, () => 1).handle(
      { ...request, query: new URLSearchParams(), body: JSON.stringify({ updates }) },
      { require: async () => {} } as never,
    );
    if (isNeeded) {
      await assert.rejects(dropped, new RegExp(`${name} cannot be dropped`));
      // Another catalog allows it.
      await commit(table, updates);
      await assert.rejects(table.send(record("a", 2, partition)), new RegExp(`${name}.*samsa tables rebuild orders`));
    } else {
      await dropped;
      await table.send(record("a", 2, partition));
    }
    assert.deepEqual(await table.rows(), [{ n: isNeeded ? 1 : 2 }]);
  });
