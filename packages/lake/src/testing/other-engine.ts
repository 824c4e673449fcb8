/** The commits of another engine to a table in memory. */
import assert from "node:assert/strict";
import type { World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { printJson } from "@samsa/values";
import { Catalog } from "../catalog/catalog.ts";
import type { Column } from "../columns/column.ts";
import { currentManifests } from "../table/live-files.ts";
import { type NewSnapshot, snapshotChange } from "../table/snapshot-changes.ts";
import { MetadataFileVersions } from "../table/stored-versions.ts";
import { currentSchema, currentSnapshot, type TableSchema } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";
import { type MemoryTable, memoryTopic } from "./memory-table.ts";

/** Without the checks of Samsa's catalog, as in another one. */
export async function commit(table: MemoryTable, updates: readonly MetadataUpdate[]): Promise<void> {
  const versions = new MetadataFileVersions(table.store.warehouse, memoryTopic);
  await versions.commit((await versions.load()) ?? assert.fail(), { updates, nowMs: 1 });
}

export function commitInCatalog(table: MemoryTable, updates: readonly MetadataUpdate[]): Promise<unknown> {
  const versions = new MetadataFileVersions(table.store.warehouse, memoryTopic);
  const tables = { topicOf: () => memoryTopic, writerOf: () => ({ versions }), load: () => versions.load() };
  const request = { method: "POST", path: ["namespaces", "kafka", "tables", memoryTopic] };
  return new Catalog(tables as never, () => 1).handle(
    { ...request, query: new URLSearchParams(), body: printJson({ updates }) },
    { require: async () => {} } as never,
  );
}

export const engineWorld: World = createSimulation({ seed: 2 }).world("engine");
const { random } = engineWorld;

export async function commitFiles(table: MemoryTable, files: Pick<NewSnapshot, "entries" | "deletes">): Promise<void> {
  const metadata = await table.metadata();
  const snapshot = { ...files, operation: "overwrite", schema: currentSchema(metadata), nowMs: 1 } as const;
  await commit(table, (await snapshotChange({ warehouse: table.store.warehouse, random }, metadata, snapshot)).updates);
}

/** Returns the updates that make the table's present snapshot the current one again. */
export async function rollback(table: MemoryTable): Promise<readonly MetadataUpdate[]> {
  const { "snapshot-id": id } = currentSnapshot(await table.metadata()) ?? assert.fail();
  return [{ action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": id }];
}

export async function filePaths(table: MemoryTable): Promise<readonly string[]> {
  const manifests = await currentManifests(table.store.warehouse, await table.metadata());
  return manifests.flatMap(({ entries }) => entries.map(({ data_file }) => data_file.file_path));
}

export async function schemaChange(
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

export function dropColumn(table: MemoryTable, name: string): Promise<readonly MetadataUpdate[]> {
  return schemaChange(table, (each) => (each.name === name ? [] : each));
}
