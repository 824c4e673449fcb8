/** Other engines change the schema or the snapshots of a table while Samsa writes it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printJson } from "@samsa/values";
import type { SchemaElement } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import type { Cell, StructColumnType } from "../columns/column.ts";
import { writeAvroFile } from "../files/avro-file.ts";
import { type DataFile, readManifestList, writeManifestList } from "../files/manifest.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import { mergeDataFiles } from "../maintenance/merge-files.ts";
import { removeOrphanFiles } from "../maintenance/remove-orphans.ts";
import { addedManifestEntry, storeDataFile } from "../table/data-files.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { readCurrentManifests, readDeletedRows } from "../table/live-files.ts";
import { rolledBackColumns } from "../table/replaced-columns.ts";
import { storePositionDeletes } from "../table/row-deletes.ts";
import { prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import { currentSchema, currentSnapshot } from "../table/table-metadata.ts";
import { applyMetadataUpdates } from "../table/updates.ts";
import { MemoryTable, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";
import {
  commitAsOtherEngine,
  commitFilesAsOtherEngine,
  commitThroughCatalog,
  dropColumnUpdates,
  listDataFilePaths,
  otherEngineWorld,
  rollbackUpdates,
  schemaChangeUpdates,
} from "../testing/other-engine.ts";
import { KeyIndex } from "./key-index.ts";

const { random, clock } = otherEngineWorld;
const record = (key: string, n: number, partition = 0) => ({ key, value: `{"n":${n}}`, partition });

/** Like `add_files` of Spark and pyiceberg: the file has no field ids, and a property maps its names to them. */
async function importRow(table: MemoryTable, key: string): Promise<string> {
  const metadata = await table.metadata();
  const columnData = [
    { name: "n", data: [100n] },
    { name: "kafka_key", data: [key] },
  ];
  const bytes = Buffer.from(parquetWriteBuffer({ columnData }));
  const path = `${metadata.location}/data/imported.parquet`;
  await table.store.warehouse.write(path, bytes);
  const mapping = currentSchema(metadata).fields.map(({ id, name }) => ({ "field-id": id, names: [name] }));
  await commitAsOtherEngine(table, [
    { action: "set-properties", updates: { "schema.name-mapping.default": printJson(mapping) } },
  ]);
  const file = { content: 0, file_path: path, file_format: "PARQUET", partition: {}, record_count: 1 };
  await commitFilesAsOtherEngine(table, {
    entries: [addedManifestEntry({ ...file, file_size_in_bytes: bytes.length })],
  });
  return path;
}

test("file merges and type widening keep a struct's values after another engine adds an unsupported field", async () => {
  const table = new MemoryTable({ listedColumns: "address struct<city string>" });
  for (let n = 0; n < 4; n++) await table.send(`{"n":${n},"address":{"city":"Oslo"}}`);
  // Required elements are the default of pyiceberg's lists.
  const list = { type: "list", "element-id": 101, element: "string", "element-required": true } as const;
  const updates = await schemaChangeUpdates(table, (column) => {
    if (column.name !== "address") return column;
    const fields = [
      ...(column.type as StructColumnType).fields,
      { id: 100, name: "tags", required: false, type: list },
    ];
    return { ...column, type: { type: "struct", fields } };
  });
  await commitAsOtherEngine(table, updates);
  for (const n of [4, 5, 6, 0.5]) await table.send(`{"n":${n}}`);
  const merged = await table.merge();
  const addresses = (await table.rows()).flatMap(({ address }) => (address ? [address] : []));
  assert.deepEqual(addresses, Array(4).fill(["Oslo", null]));
  assert.equal(merged, 4);
});

test("a latest-row Iceberg table keeps one row per key after another engine rolls the table back", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  const earlier = currentSnapshot(await table.metadata()) ?? assert.fail();
  await table.send(record("a", 2));
  await table.send(record("b", 1));
  const snapshot = { ...earlier, "snapshot-id": 7, "parent-snapshot-id": earlier["snapshot-id"], "sequence-number": 4 };
  await commitAsOtherEngine(table, [
    { action: "add-snapshot", snapshot },
    { action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": 7 },
  ]);
  await table.send(record("a", 3));
  assert.deepEqual(await table.rows(), [{ n: 3 }]);
});

test("an Iceberg table's key index reads each data file only once over consecutive commits", async () => {
  const table = new MemoryTable({ isLatest: true });
  const read: string[] = [];
  table.store.fault = (operation, key) => void (operation === "get" && key.includes("/data/") && read.push(key));
  for (const key of ["a", "b", "c", "d"]) await table.send(record(key, 1));
  assert.equal(read.length, 3);
});

test("a latest-row table refuses to drop kafka_key, and stops if the column is dropped in an external catalog", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  const updates = await dropColumnUpdates(table, "kafka_key");
  await assert.rejects(commitThroughCatalog(table, updates), /kafka_key cannot be dropped/);
  await commitAsOtherEngine(table, updates);
  await assert.rejects(table.send(record("a", 2)), /kafka_key.*samsa tables rebuild orders/);
  assert.deepEqual(await table.rows(), [{ n: 1 }]);
});

for (const name of ["kafka_partition", "kafka_timestamp"])
  for (const partition of [0, 1])
    test(`a latest-row table with ${partition + 1} partitions applies records in offset order after the column ${name} is dropped`, async () => {
      const table = new MemoryTable({ isLatest: true });
      await table.send(record("a", 1, partition));
      await commitThroughCatalog(table, await dropColumnUpdates(table, name));
      for (const n of [2, 3]) await table.send({ ...record("a", n, partition), timestamp: 1000 - n });
      assert.deepEqual(await table.rows(), [{ n: 3 }]);
      assert.equal(
        tableWarningsOf(await table.metadata())
          .join()
          .includes(name),
        partition > 0,
      );
      const truncated = table.send({
        value: '{"op":"t","source":{"connector":"postgresql"},"before":null,"after":null}',
      });
      if (partition > 0) await assert.rejects(truncated, new RegExp(`${name}.*truncate record`));
      else await truncated;
      assert.equal((await table.rows()).length, partition);
    });

test("file merges and type widening skip an imported Parquet file without field ids", async () => {
  const table = new MemoryTable();
  for (const n of [1, 2, 3, 4]) await table.send(record("a", n));
  const path = await importRow(table, "b");
  const merged = await table.merge();
  await table.send(record("a", 0.5));
  assert.ok((await listDataFilePaths(table)).includes(path));
  assert.equal(merged, 4);
});

test("a record replaces its key's row even if that row is in an imported Parquet file without field ids", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  await importRow(table, "b");
  await table.send(record("b", 2));
  assert.deepEqual(await table.rows(), [{ n: 1 }, { n: 2 }]);
});

test("a rollback past a column's type widening is rejected; in an external catalog it stops the table's commits", async () => {
  const table = new MemoryTable();
  await table.send('{"other":1}');
  const withoutColumn = await rollbackUpdates(table);
  await table.send(record("a", 1));
  const narrow = await rollbackUpdates(table);
  await table.send(record("b", 0.5));
  const wide = await rollbackUpdates(table);
  await table.send(record("c", 2));
  await assert.rejects(commitThroughCatalog(table, narrow), /column n would be NULL/);
  // Earlier releases have not recorded the rewrite.
  const metadata = await table.metadata();
  assert.deepEqual(rolledBackColumns(applyMetadataUpdates({ ...metadata, properties: {} }, narrow, 1)), ["n"]);
  assert.deepEqual(rolledBackColumns({ ...metadata, properties: {} }), []);
  await commitThroughCatalog(table, withoutColumn);
  await commitAsOtherEngine(table, narrow);
  await commitFilesAsOtherEngine(table, { entries: [] });
  assert.match(tableWarningsOf(await table.metadata()).join(), /column n is NULL/);
  await assert.rejects(table.send(record("d", 3)), /column n is NULL/);
  await commitThroughCatalog(table, wide);
  await table.send();
  assert.deepEqual(await table.rows(), [{ other: 1 }, { n: 1 }, { n: 0.5 }, { n: 3 }]);
});

test("a file merge keeps the rows that a concurrent rollback restores", async () => {
  const table = new MemoryTable();
  for (const n of [1, 2, 3, 4]) await table.send(record("a", n));
  const undo = await rollbackUpdates(table);
  const { warehouse } = table.store;
  const deleted = new Map([[(await listDataFilePaths(table))[0] ?? "", new Set([0])]]);
  const deletes = [await storePositionDeletes({ warehouse, random }, await table.metadata(), deleted, 1)];
  await commitFilesAsOtherEngine(table, { entries: [], deletes });
  await mergeDataFiles({
    ...{ warehouse, random, versions: new FileMetadataStore(warehouse, memoryTableTopic) },
    clock: { ...clock, nowMs: () => 1, defer: (next) => next() },
    exclusively: (work) => commitAsOtherEngine(table, undo).then(work),
  });
  assert.equal((await table.rows()).length, 4);
});

type ForeignColumn = SchemaElement & { readonly value: unknown };

const keyColumn = (value: string): ForeignColumn => ({ name: "kafka_key", type: "BYTE_ARRAY", field_id: 4, value });

/** Stores a file of another engine with one row. */
async function foreignFile(table: MemoryTable, name: string, columns: readonly ForeignColumn[]): Promise<DataFile> {
  const elements = columns.map(({ value: _, ...element }) => ({ ...element, repetition_type: "OPTIONAL" as const }));
  const schema = [{ name: "root", num_children: columns.length }, ...elements];
  const columnData = columns.map(({ name, value }) => ({ name, data: [value] }));
  const bytes = Buffer.from(parquetWriteBuffer({ columnData, schema }));
  const path = `${(await table.metadata()).location}/data/${name}.parquet`;
  await table.store.warehouse.write(path, bytes);
  const file = { content: 0, file_path: path, file_format: "PARQUET", partition: {}, record_count: 1 };
  return { ...file, file_size_in_bytes: bytes.length };
}

test("file merges and type widening skip files whose rows rely on a column's default value", async () => {
  const table = new MemoryTable();
  for (const n of [1, 2, 3, 4]) await table.send(record("a", n));
  const earlier = await listDataFilePaths(table);
  const added = { id: 100, name: "country", required: false, type: "string", "initial-default": "NO" } as const;
  const fields = [...currentSchema(await table.metadata()).fields, added];
  await commitThroughCatalog(table, [
    { action: "add-schema", schema: { type: "struct", "schema-id": -1, fields } },
    { action: "set-current-schema", "schema-id": -1 },
  ]);
  for (const n of [5, 6, 7, 0.5]) await table.send(record("a", n));
  assert.equal(await table.merge(), 4);
  assert.deepEqual(
    (await listDataFilePaths(table)).filter((path) => earlier.includes(path)),
    earlier,
  );
});

for (const [fault, column, isMerged] of [
  ["no field ids", { name: "n", type: "INT64", value: 1n }, false],
  ["milliseconds", { name: "t", field_id: 3, type: "INT64", converted_type: "TIMESTAMP_MILLIS", value: 1n }, false],
  ["another type", { name: "k", field_id: 2, type: "DOUBLE", value: 1 }, false],
  ["unsigned integers", { name: "k", field_id: 2, type: "INT32", converted_type: "UINT_32", value: 1 }, false],
  ["a narrower type", { name: "k", field_id: 2, type: "INT32", value: 1 }, true],
] as const)
  test(`file merges and type widening ${isMerged ? "rewrite" : "skip"} another engine's file with ${fault}`, async () => {
    const table = new MemoryTable();
    for (const n of [1, 2, 3, 4]) await table.send(record("a", n));
    const file = await foreignFile(table, "foreign", [column]);
    await commitFilesAsOtherEngine(table, { entries: [addedManifestEntry(file)] });
    assert.equal(await table.merge(), isMerged ? 5 : 4);
    await table.send(record("a", 0.5));
    assert.equal((await listDataFilePaths(table)).includes(file.file_path), !isMerged);
  });

test("a file merge leaves a position delete file in place if the file has no Iceberg field ids", async () => {
  const table = new MemoryTable();
  for (const n of [1, 2, 3, 4]) await table.send(record("a", n));
  const file = await foreignFile(table, "deletes", [
    { name: "file_path", type: "BYTE_ARRAY", value: (await listDataFilePaths(table))[0] },
    { name: "pos", type: "INT64", value: 0n },
  ]);
  await commitFilesAsOtherEngine(table, { entries: [], deletes: [addedManifestEntry({ ...file, content: 1 })] });
  await table.merge();
  assert.ok((await listDataFilePaths(table)).includes(file.file_path));
});

test("in a latest-row table, a record replaces all rows of its key after another engine has added a row with that key", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  // After an upsert with an equality delete, the index also sees both rows.
  await commitFilesAsOtherEngine(table, {
    entries: [addedManifestEntry(await foreignFile(table, "upsert", [keyColumn("a")]))],
  });
  await table.send(record("a", 2));
  assert.deepEqual(await table.rows(), [{ n: 2 }]);
  await table.send(record("a", 3));
  const { warehouse } = table.store;
  const deleted = await readDeletedRows(warehouse, await readCurrentManifests(warehouse, await table.metadata()));
  assert.equal(deleted?.size, 3);
});

test("an Iceberg table's key index reads an imported Parquet file with a renamed key column and millisecond timestamps", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(record("a", 1));
  const mapping = printJson([{ "field-id": 4, names: ["kafka_key", "id"] }]);
  await commitAsOtherEngine(table, [{ action: "set-properties", updates: { "schema.name-mapping.default": mapping } }]);
  const file = await foreignFile(table, "imported", [
    { name: "id", type: "BYTE_ARRAY", value: "b" },
    { name: "kafka_partition", type: "INT32", value: 1 },
    { name: "kafka_timestamp", type: "INT64", converted_type: "TIMESTAMP_MILLIS", value: 5000n },
  ]);
  await commitFilesAsOtherEngine(table, { entries: [addedManifestEntry(file)] });
  const index = new KeyIndex(table.store, () => 10);
  await index.follow(await table.metadata());
  assert.equal(index.find("b")?.timestampMs, 5000);
});

for (const [change, first, second] of [
  ["replace", record("a", 1), record("a", 2)],
  ["truncate", '{"n":1}', '{"op":"t","source":{},"before":null,"after":null}'],
] as const)
  test(`a latest-row table stops if a record would ${change} rows in partitioned files`, async () => {
    const table = new MemoryTable({ isLatest: true });
    await table.send(first);
    const { warehouse } = table.store;
    const { "manifest-list": list } = currentSnapshot(await table.metadata()) ?? assert.fail();
    const manifests = (await readManifestList(warehouse, list)).map((each) => ({
      ...each,
      partition_spec_id: 1,
    }));
    await warehouse.write(list, await writeManifestList(manifests, { id: 1, parentId: undefined, sequenceNumber: 1 }));
    await assert.rejects(table.send(second), /partitioned.*samsa tables rebuild/);
  });

test("committing a snapshot to a table with Iceberg format version 3 is rejected", async () => {
  const table = new MemoryTable();
  const metadata = { ...(await table.metadata()), "format-version": 3 };
  const snapshot = { operation: "append", entries: [], schema: currentSchema(metadata), nowMs: 1 } as const;
  await assert.rejects(
    prepareSnapshotCommit({ warehouse: table.store.warehouse, random }, metadata, snapshot),
    /version 3/,
  );
});

test("a manifest list with the field names of older Iceberg releases is read with its file and row counts", async () => {
  const counts = { added_data_files_count: 1, existing_data_files_count: 2, deleted_data_files_count: 3 };
  const fields = Object.keys(counts).map((name) => ({ name, type: "int" }));
  const [read] = await readManifestList(
    { read: () => writeAvroFile({ type: "record", name: "manifest_file", fields }, [counts], {}) },
    "list",
  );
  assert.deepEqual([read?.added_files_count, read?.existing_files_count, read?.deleted_files_count], [1, 2, 3]);
});

test("no file is deleted while the table has gc.enabled=false", async () => {
  const table = new MemoryTable();
  await table.send(record("a", 1));
  const { warehouse } = table.store;
  await storePositionDeletes({ warehouse, random }, await table.metadata(), new Map([["a", new Set([0])]]), 1);
  for (const isEnabled of [false, true]) {
    await commitAsOtherEngine(table, [{ action: "set-properties", updates: { "gc.enabled": String(isEnabled) } }]);
    const removed = await removeOrphanFiles(
      warehouse,
      new FileMetadataStore(warehouse, memoryTableTopic),
      2 * 86_400_000,
    );
    assert.equal(removed > 0, isEnabled);
  }
});

test("an unchanged value is reported as unfit if another engine has stored invalid UTF-8 in it", async () => {
  const table = new MemoryTable({ isLatest: true, listedColumns: "text string, tags list<string>" });
  await table.send(record("a", 1));
  const metadata = await table.metadata();
  const { fields } = currentSchema(metadata);
  const row: Record<string, Cell> = { kafka_key: "b", text: Buffer.of(0xff), tags: ["x", Buffer.of(0xff)] };
  const file = new ParquetFileWriter(fields);
  file.add(fields.map(({ name }) => [row[name] ?? null]));
  const stored = await storeDataFile({ warehouse: table.store.warehouse, random }, metadata, file.finish(), 1);
  await commitFilesAsOtherEngine(table, { entries: [addedManifestEntry(stored)] });
  const after = { text: "__debezium_unavailable_value", tags: ["__debezium_unavailable_value"] };
  await table.send({ key: "b", value: printJson({ op: "u", source: {}, before: null, after }) });
  assert.deepEqual(await table.rows(), [{ n: 1 }, { kafka_unfit: printJson(after) }]);
});

test("an invalid name mapping stops a latest-row table only if it has imported files", async () => {
  const table = new MemoryTable({ isLatest: true });
  const follow = async (mapping: string) => {
    const metadata = await table.metadata();
    const properties = { ...metadata.properties, "schema.name-mapping.default": mapping };
    await new KeyIndex(table.store, () => 10).follow({ ...metadata, properties });
  };
  await table.send(record("a", 1));
  for (const mapping of ["[{", "{}"]) await follow(mapping);
  const file = await foreignFile(table, "imported", [{ name: "id", type: "BYTE_ARRAY", value: "b" }]);
  await commitFilesAsOtherEngine(table, { entries: [addedManifestEntry(file)] });
  for (const mapping of ["[{", "{}"]) await assert.rejects(follow(mapping), /Correct .* schema.name-mapping.default/);
});

test("an unchanged value is reported as unfit if another engine has stored a map with a repeated key in it", async () => {
  const table = new MemoryTable({ isLatest: true, listedColumns: "tags map<string,string>" });
  await table.send(record("a", 1));
  const metadata = await table.metadata();
  const { fields } = currentSchema(metadata);
  const row: Record<string, Cell> = { kafka_key: "b", tags: ["x", "y"].map((value) => ["k", value]) };
  const file = new ParquetFileWriter(fields);
  file.add(fields.map(({ name }) => [row[name] ?? null]));
  const stored = await storeDataFile({ warehouse: table.store.warehouse, random }, metadata, file.finish(), 1);
  await commitFilesAsOtherEngine(table, { entries: [addedManifestEntry(stored)] });
  const after = { tags: { __debezium_unavailable_value: "__debezium_unavailable_value" } };
  await table.send({ key: "b", value: printJson({ op: "u", source: {}, before: null, after }) });
  assert.deepEqual(await table.rows(), [{ n: 1 }, { kafka_unfit: printJson(after) }]);
});
