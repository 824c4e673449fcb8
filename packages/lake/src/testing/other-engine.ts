/** The commits of another engine to a table in memory. */
import assert from "node:assert/strict";
import type { World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { printJson } from "@samsa/values";
import { IcebergRestCatalog } from "../catalog/catalog.ts";
import type { Column } from "../columns/column.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { readCurrentManifests } from "../table/live-files.ts";
import { type NewSnapshot, prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import { currentSchema, currentSnapshot, type TableSchema } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";
import { type MemoryTable, memoryTableTopic } from "./memory-table.ts";

/** Without the checks of Samsa's catalog, as in another one. */
export async function commitAsOtherEngine(table: MemoryTable, updates: readonly MetadataUpdate[]): Promise<void> {
  const versions = new FileMetadataStore(table.store.warehouse, memoryTableTopic);
  await versions.commit((await versions.load()) ?? assert.fail(), { updates, nowMs: 1 });
}

export function commitThroughCatalog(table: MemoryTable, updates: readonly MetadataUpdate[]): Promise<unknown> {
  const versions = new FileMetadataStore(table.store.warehouse, memoryTableTopic);
  const tables = { topicOf: () => memoryTableTopic, writerOf: () => ({ versions }), load: () => versions.load() };
  const request = { method: "POST", path: ["namespaces", "kafka", "tables", memoryTableTopic] };
  return new IcebergRestCatalog(tables as never, () => 1).handle(
    { ...request, query: new URLSearchParams(), body: printJson({ updates }) },
    { require: async () => {} } as never,
  );
}

export const otherEngineWorld: World = createSimulation({ seed: 2 }).world("engine");
const { random } = otherEngineWorld;

export async function commitFilesAsOtherEngine(
  table: MemoryTable,
  files: Pick<NewSnapshot, "entries" | "deletes">,
): Promise<void> {
  const metadata = await table.metadata();
  const snapshot = { ...files, operation: "overwrite", schema: currentSchema(metadata), nowMs: 1 } as const;
  await commitAsOtherEngine(
    table,
    (await prepareSnapshotCommit({ warehouse: table.store.warehouse, random }, metadata, snapshot)).updates,
  );
}

/** Returns the updates that make the table's present snapshot the current one again. */
export async function rollbackUpdates(table: MemoryTable): Promise<readonly MetadataUpdate[]> {
  const { "snapshot-id": id } = currentSnapshot(await table.metadata()) ?? assert.fail();
  return [{ action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": id }];
}

export async function listDataFilePaths(table: MemoryTable): Promise<readonly string[]> {
  const manifests = await readCurrentManifests(table.store.warehouse, await table.metadata());
  return manifests.flatMap(({ entries }) => entries.map(({ data_file }) => data_file.file_path));
}

export async function schemaChangeUpdates(
  table: MemoryTable,
  change: (column: Column) => Column | readonly [],
  members: Partial<TableSchema> = {},
): Promise<readonly MetadataUpdate[]> {
  const fields = currentSchema(await table.metadata()).fields.flatMap(change);
  return [
    { action: "add-schema", schema: { type: "struct", "schema-id": -1, fields, ...members } },
    { action: "set-current-schema", "schema-id": -1 },
  ];
}

export function dropColumnUpdates(table: MemoryTable, name: string): Promise<readonly MetadataUpdate[]> {
  return schemaChangeUpdates(table, (each) => (each.name === name ? [] : each));
}
