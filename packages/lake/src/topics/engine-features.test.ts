/** Samsa keeps, refuses or reports each feature that another engine gives a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Column } from "../columns/column.ts";
import { readManifestList, writeManifestList } from "../files/manifest.ts";
import { planSnapshotExpiration } from "../maintenance/expire-snapshots.ts";
import { removeOrphanFiles } from "../maintenance/remove-orphans.ts";
import { addedManifestEntry } from "../table/data-files.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { readCurrentManifests } from "../table/live-files.ts";
import { storePositionDeletes } from "../table/row-deletes.ts";
import { prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import { unsupportedFeatureProblem } from "../table/supported-features.ts";
import { createdMsProperty, currentSchema, currentSnapshot, type TableSchema } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";
import { MemoryTable, type MemoryTableOptions, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";
import {
  commitAsOtherEngine,
  commitFilesAsOtherEngine,
  commitThroughCatalog,
  dropColumnUpdates,
  otherEngineWorld,
  rollbackUpdates,
  schemaChangeUpdates,
} from "../testing/other-engine.ts";
import { TableWriter } from "./table-writer.ts";

const { random } = otherEngineWorld;
/** The id of the first column for a field. */
const idOfN = 7;

async function tableWithRow(options?: MemoryTableOptions): Promise<MemoryTable> {
  const table = new MemoryTable(options);
  await table.send('{"n":1}');
  return table;
}

const warnings = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join("\n");
const schemaOf = async (table: MemoryTable) => currentSchema(await table.metadata());
const snapshotOf = async (table: MemoryTable) => currentSnapshot(await table.metadata()) ?? assert.fail();
const changeN = (table: MemoryTable, change: object, members?: Partial<TableSchema>) =>
  schemaChangeUpdates(table, (column): Column => (column.name === "n" ? { ...column, ...change } : column), members);
const entriesOf = async (table: MemoryTable) =>
  (await readCurrentManifests(table.store.warehouse, await table.metadata())).flatMap(({ entries }) => entries);

async function branch(table: MemoryTable): Promise<readonly MetadataUpdate[]> {
  return (await rollbackUpdates(table)).map((update) => ({ ...update, "ref-name": "audit" }));
}

for (const value of ["{}", '{"n":null}', '{"n":"text"}', "no JSON"])
  test(`a required column becomes optional, with a warning, in the commit of the record ${value}`, async () => {
    const table = await tableWithRow();
    await commitThroughCatalog(table, await changeN(table, { required: true }, { "identifier-field-ids": [idOfN] }));
    await table.send('{"n":2}');
    assert.equal((await schemaOf(table)).fields[0]?.required, true);
    await table.send(value);
    const schema = await schemaOf(table);
    assert.deepEqual([schema.fields[0]?.required, schema["identifier-field-ids"] ?? []], [false, []]);
    assert.equal((await snapshotOf(table))["schema-id"], schema["schema-id"]);
    assert.match(await warnings(table), /no longer required.*: n\./);
    assert.equal((await table.rows()).length, 3);
  });

test("when a record makes a required Iceberg column optional again, the table reuses the id of its earlier schema", async () => {
  const table = await tableWithRow();
  const { "schema-id": id } = await schemaOf(table);
  await commitThroughCatalog(table, await changeN(table, { required: true }));
  await table.send("{}");
  assert.deepEqual([(await schemaOf(table))["schema-id"], (await snapshotOf(table))["schema-id"]], [id, id]);
});

test("a JSON string goes to kafka_unfit after another engine has changed its column's type to binary", async () => {
  const table = new MemoryTable();
  await table.send('{"n":"abcd"}');
  await commitThroughCatalog(table, await changeN(table, { type: "binary" }));
  await table.send('{"n":"abcd"}');
  assert.deepEqual((await table.rows())[1], { kafka_unfit: '{"n":"abcd"}' });
});

test("adding or widening Iceberg columns preserves the schema's identifier fields and unknown attributes", async () => {
  const table = await tableWithRow();
  const members = { "identifier-field-ids": [idOfN], owner: "mia" };
  await commitThroughCatalog(table, await changeN(table, { required: true }, members));
  await table.send('{"n":2,"m":1}');
  await table.send('{"n":3,"m":0.5}');
  assert.partialDeepStrictEqual(await schemaOf(table), members);
  assert.match(await warnings(table), /identifier fields.*: n\./);
  await table.send('{"n":0.5}');
  assert.deepEqual(await table.columns(), { n: "long", m: "double" });
});

for (const [feature, change, warning] of [
  ["a write default", { "write-default": 5 }, /default values.*: n\./],
  ["an unknown attribute", { collation: "de" }, /does not know.*: n\./],
  ["an unsupported type", { id: 99, type: "fixed[4]" }, /cannot write the types.*: n\./],
] as const)
  test(`a column with ${feature} is reported, and commits preserve the column`, async () => {
    const table = await tableWithRow();
    assert.equal(await warnings(table), "");
    await commitThroughCatalog(table, await changeN(table, change));
    await table.send('{"n":0.5,"m":1}');
    assert.partialDeepStrictEqual((await schemaOf(table)).fields[0], change);
    assert.match(await warnings(table), warning);
  });

test("a column type change that is not an Iceberg promotion is rejected; in an external catalog the change stops commits and merges", async () => {
  const table = new MemoryTable({ listedColumns: "n decimal(10,2)" });
  for (let n = 0; n < 4; n++) await table.send('{"n":12.30}');
  await commitThroughCatalog(table, await changeN(table, { type: "decimal(10,2)" }));
  const updates = await changeN(table, { type: "decimal(12, 4)" });
  await assert.rejects(commitThroughCatalog(table, updates), /column n cannot change/);
  await commitAsOtherEngine(table, updates);
  await assert.rejects(table.merge(), /column n cannot change/);
  await assert.rejects(table.send('{"n":1}'), /column n cannot change/);
  await commitThroughCatalog(table, await changeN(table, { type: "decimal(12, 2)" }));
  await table.send();
  assert.equal(await table.merge(), 5);
});

test("unsupported Iceberg features such as format version 1 and encryption block commits, and sort orders only cause a warning", async () => {
  const metadata = await (await tableWithRow()).metadata();
  const fields = [{ "source-id": idOfN }];
  assert.match(unsupportedFeatureProblem({ ...metadata, "format-version": 1 }) ?? "", /version 1/);
  assert.match(unsupportedFeatureProblem({ ...metadata, properties: { "encryption.key-id": "k" } }) ?? "", /encrypt/);
  assert.match(
    unsupportedFeatureProblem({ ...metadata, "partition-specs": [{ "spec-id": 0, fields }] }) ?? "",
    /spec 0/,
  );
  const specs = [...(metadata["partition-specs"] ?? []), { "spec-id": 1, fields }];
  const changed = {
    ...metadata,
    "partition-specs": specs,
    "default-spec-id": 1,
    "sort-orders": [{ "order-id": 0, fields }],
  };
  assert.equal(unsupportedFeatureProblem(changed), undefined);
  assert.match(tableWarningsOf(changed).join(), /not partitioned.*not sorted/);
});

test("an Iceberg table warns of lost values after another engine has dropped the column kafka_unfit", async () => {
  const table = await tableWithRow();
  await commitThroughCatalog(table, await dropColumnUpdates(table, "kafka_unfit"));
  assert.match(await warnings(table), /kafka_unfit was dropped/);
});

test("a column is not widened while the table has another branch, and the wider value goes to kafka_unfit", async () => {
  const table = await tableWithRow();
  await commitThroughCatalog(table, await branch(table));
  await table.send('{"n":0.5}');
  assert.deepEqual(await table.rows(), [{ n: 1 }, { kafka_unfit: '{"n":0.5}' }]);
});

test("an Iceberg branch that predates a column's widening is rejected, or reported if the catalog is external", async () => {
  const table = await tableWithRow();
  const updates = await branch(table);
  await table.send('{"n":0.5}');
  await assert.rejects(commitThroughCatalog(table, updates), /n is NULL in the branch audit/);
  await commitAsOtherEngine(table, updates);
  assert.match(await warnings(table), /n is NULL in the branch audit/);
});

test("a data file that predates a column's widening is rejected, or fails the merge if the catalog is external", async () => {
  const table = await tableWithRow();
  const entries = (await entriesOf(table)).map(({ data_file }) => addedManifestEntry(data_file));
  await table.send('{"n":0.5}');
  const snapshot = { operation: "append", entries, schema: await schemaOf(table), nowMs: 1 } as const;
  const { updates } = await prepareSnapshotCommit(
    { warehouse: table.store.warehouse, random },
    await table.metadata(),
    snapshot,
  );
  await assert.rejects(commitThroughCatalog(table, updates), /column n is NULL in the rows of/);
  await commitAsOtherEngine(table, updates);
  await assert.rejects(table.merge(), /column n is NULL in the rows of/);
});

test("a rollback that removes records is reported, even after later commits; a rollback that only undoes a file merge is not", async () => {
  const table = await tableWithRow();
  const first = await rollbackUpdates(table);
  for (const n of [2, 3, 4]) await table.send(`{"n":${n}}`);
  const unmerged = await rollbackUpdates(table);
  await table.merge();
  await commitThroughCatalog(table, unmerged);
  assert.equal(await warnings(table), "");
  await commitThroughCatalog(table, first);
  assert.match(await warnings(table), /rolled the table back/);
  await table.send('{"n":5}');
  assert.match(await warnings(table), /rolled the table back/);
  await assert.rejects(
    commitThroughCatalog(table, [{ action: "remove-snapshot-ref", "ref-name": "main" }]),
    /no current/,
  );
});

test("Samsa's Iceberg commits preserve the metadata fields that other engines wrote in manifests, summaries and the main branch", async () => {
  const table = await tableWithRow();
  const { warehouse } = table.store;
  const own = (await entriesOf(table))[0]?.data_file ?? assert.fail();
  const more = { nan_value_counts: [{ key: idOfN, value: 2 }], split_offsets: [4], sort_order_id: 1 };
  await commitFilesAsOtherEngine(table, {
    entries: [addedManifestEntry({ ...own, ...more, file_path: "other.orc", file_format: "ORC" })],
  });
  for (const n of [2, 3, 4]) await table.send(`{"n":${n}}`);
  assert.equal(await table.merge(), 4);
  const moved = (await entriesOf(table)).find(({ data_file }) => data_file.file_format === "ORC");
  assert.partialDeepStrictEqual(structuredClone(moved?.data_file), more);

  const parent = await snapshotOf(table);
  const partitions = [{ contains_null: true }];
  const listed = (await readManifestList(warehouse, parent["manifest-list"])).map((each) => ({
    ...each,
    partitions,
  }));
  await warehouse.write(
    parent["manifest-list"],
    await writeManifestList(listed, { id: 1, parentId: 0, sequenceNumber: 1 }),
  );
  const snapshot = { ...parent, "snapshot-id": 7, "sequence-number": 99, summary: { "total-equality-deletes": "3" } };
  await commitAsOtherEngine(table, [
    { action: "add-snapshot", snapshot },
    { action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": 7, "min-snapshots-to-keep": 500 },
  ]);
  await table.send('{"n":5}');
  const { "manifest-list": list, summary } = await snapshotOf(table);
  assert.partialDeepStrictEqual(structuredClone((await readManifestList(warehouse, list)).at(-1)), {
    partitions,
  });
  assert.equal(summary["total-equality-deletes"], "3");
  assert.equal((await table.metadata()).refs.main?.["min-snapshots-to-keep"], 500);
});

test("Iceberg snapshot expiry honors the table's retention settings and keeps staged snapshots", async () => {
  const table = await tableWithRow();
  const [metadata, first] = [await table.metadata(), await snapshotOf(table)];
  const nowMs = first["timestamp-ms"] + 7_200_000;
  const later = Array.from({ length: 200 }, (_, index) => ({
    ...first,
    "snapshot-id": index + 1,
    "parent-snapshot-id": index || first["snapshot-id"],
    "timestamp-ms": nowMs,
    summary: index === 9 ? { "wap.id": "1" } : ({} as Record<string, string>),
  }));
  const main = { type: "branch", "snapshot-id": 200 };
  const expired = async (change: object) => {
    const all = { ...metadata, snapshots: [first, ...later], "current-snapshot-id": 200, refs: { main }, ...change };
    const [update] = await planSnapshotExpiration(table.store.warehouse, all, nowMs);
    return update?.action === "remove-snapshots" ? update["snapshot-ids"] : [];
  };
  const ids = await expired({});
  assert.deepEqual([ids.length, ids.includes(first["snapshot-id"]), ids.includes(10)], [100, true, false]);
  assert.deepEqual(await expired({ snapshots: [first, ...later.slice(-100)] }), [first["snapshot-id"]]);
  assert.deepEqual(await expired({ properties: { "history.expire.max-snapshot-age-ms": "86400000" } }), []);
  assert.deepEqual(await expired({ refs: { main: { ...main, "min-snapshots-to-keep": 500 } } }), []);
  assert.deepEqual(await expired({ refs: { main, audit: { ...main, "snapshot-id": 100 } } }), []);
});

test("orphan removal keeps files older than the table, and files that a manifest references by an equivalent URL", async () => {
  const table = await tableWithRow();
  const { warehouse } = table.store;
  for (const ms of [99, 100])
    await storePositionDeletes({ warehouse, random }, await table.metadata(), new Map([["a", new Set([0])]]), ms);
  const { data_file: file } = await storePositionDeletes(
    { warehouse, random },
    await table.metadata(),
    new Map([["a", new Set([0])]]),
    101,
  );
  await commitFilesAsOtherEngine(table, {
    entries: [],
    deletes: [addedManifestEntry({ ...file, file_path: file.file_path.replace(/:\/+/, "a:/") })],
  });
  await commitAsOtherEngine(table, [{ action: "set-properties", updates: { [createdMsProperty]: "100" } }]);
  assert.equal(
    await removeOrphanFiles(warehouse, new FileMetadataStore(warehouse, memoryTableTopic), 2 * 86_400_000),
    1,
  );
});

test("a latest-row table of an earlier release warns if the source's key is redefined or a truncate record arrives", async () => {
  const table = new MemoryTable({ isLatest: true, mapping: 1 });
  const value = '{"op":"c","source":{},"before":null,"after":{"id":1}}';
  await table.send({ key: '{"id":1}', value }, { key: '{"id":2}', value }, { key: '{"id":2}', value: null });
  assert.equal(await warnings(table), "");
  await table.send({ key: '{"id":1,"shop":1}', value }, '{"op":"t","source":{},"before":null,"after":null}');
  assert.match(await warnings(table), /was truncated.*key has changed from \(id\) to \(id, shop\)/s);
});

test("a table still warns of a rollback after an engine has merged files and expired the earlier snapshots", async () => {
  const table = await tableWithRow();
  const back = await rollbackUpdates(table);
  await table.send('{"n":2}');
  await commitThroughCatalog(table, back);
  const ids = (await table.metadata()).snapshots.map((each) => each["snapshot-id"]);
  await commitFilesAsOtherEngine(table, { entries: [] });
  await commitThroughCatalog(table, [{ action: "remove-snapshots", "snapshot-ids": ids }]);
  assert.match(await warnings(table), /rolled the table back/);
});

test("the Iceberg catalog refuses a branch or a tag whose snapshot does not exist", async () => {
  const table = await tableWithRow();
  const [audit, { "snapshot-id": id }] = [await branch(table), await snapshotOf(table)];
  const expiry = { action: "remove-snapshots", "snapshot-ids": [id] } as const;
  await table.send('{"n":2}');
  await commitThroughCatalog(table, audit);
  await assert.rejects(commitThroughCatalog(table, [expiry]), /audit would refer to a missing snapshot/);
  await commitThroughCatalog(table, [expiry, { action: "remove-snapshot-ref", "ref-name": "audit" }]);
  await assert.rejects(commitThroughCatalog(table, audit), /audit would refer to a missing snapshot/);
});

test("rebuilding a table keeps gc.enabled and history.expire.*, and drops the other properties that engines have set", async () => {
  const table = await tableWithRow();
  const kept = { "gc.enabled": "false", "history.expire.min-snapshots-to-keep": "500" };
  await commitThroughCatalog(table, [{ action: "set-properties", updates: { ...kept, comment: "old" } }]);
  const versions = new FileMetadataStore(table.store.warehouse, memoryTableTopic);
  const options = {
    topic: memoryTableTopic,
    topicId: "1",
    kafka: {
      cluster: { world: otherEngineWorld },
      // The rebuild needs no leader.
      admin: () => ({
        topics: { describe: async () => [{ id: "1", partitions: [{ partition: 0 }] }] },
        records: { offsets: () => Promise.reject(new Error("offline")) },
      }),
    },
    versions,
    random,
  };
  await new TableWriter({ ...options, committed: () => {} } as never).replace({ upgrade: false });
  const properties = Object.entries((await table.metadata()).properties);
  assert.deepEqual(Object.fromEntries(properties.filter(([name]) => !name.startsWith("samsa."))), kept);
});
