/** The files of a snapshot. */
import { type Cell, type Column, flattenColumns, isSupportedColumn } from "../columns/column.ts";
import { canReadParquetLosslessly } from "../files/foreign-files.ts";
import {
  countLiveFiles,
  type ManifestEntry,
  type ManifestFile,
  manifestContentTypes,
  manifestEntryStatus,
  readManifest,
  readManifestList,
} from "../files/manifest.ts";
import { readParquetFooter, readParquetInRowChunks } from "../files/read-parquet.ts";
import { fileCreationMs } from "./file-names.ts";
import { nameMappingProperty } from "./name-mapping.ts";
import { type DeletedRows, readPositionDeletes } from "./row-deletes.ts";
import {
  currentSchema,
  currentSnapshot,
  findSnapshot,
  isSameSnapshotId,
  type Snapshot,
  type TableMetadata,
} from "./table-metadata.ts";
import type { Warehouse } from "./warehouse.ts";

export interface ListedManifest {
  readonly manifest: ManifestFile;
  /** Without those of deleted files. */
  readonly entries: readonly ManifestEntry[];
}

/**
 * Returns the manifests of the current snapshot. `known`: earlier ones, which are not read again, since manifests never
 * change. Rejects with `ObjectStoreError`.
 */
export async function readCurrentManifests(
  warehouse: Warehouse,
  metadata: TableMetadata,
  known: readonly ListedManifest[] = [],
): Promise<readonly ListedManifest[]> {
  const snapshot = currentSnapshot(metadata);
  if (snapshot === undefined) return [];
  const byPath = new Map(known.map((each) => [each.manifest.manifest_path, each]));
  const listed: ListedManifest[] = [];
  for (const manifest of await listSnapshotManifests(warehouse, metadata, snapshot))
    listed.push(byPath.get(manifest.manifest_path) ?? { manifest, entries: await liveEntries(warehouse, manifest) });
  return listed;
}

/** Rejects with `ObjectStoreError`, or if the manifest list is corrupt or lacks files that the snapshot counts. */
export function listSnapshotManifests(
  warehouse: Pick<Warehouse, "read">,
  metadata: TableMetadata,
  snapshot: Snapshot,
): Promise<readonly ManifestFile[]> {
  const { "manifest-list": url, summary } = snapshot;
  const sum = (...names: string[]) => names.reduce((files, name) => files + Number(summary?.[name] ?? 0), 0);
  return readManifestList(warehouse, url, async (manifests) => {
    const listed = countLiveFiles(manifests);
    if (listed >= sum("total-data-files", "total-delete-files")) return false;
    // Samsa counts its totals from the list. Other engines add to those of the parent, so they can inherit an error.
    if (manifests.length === 0 || fileCreationMs(url) !== undefined) return true;
    const parent = findSnapshot(metadata, snapshot["parent-snapshot-id"]);
    // Old snapshots often have no parent, and no commit builds on them.
    if (parent === undefined) return isSameSnapshotId(snapshot["snapshot-id"], metadata["current-snapshot-id"]);
    const before = countLiveFiles(await readManifestList(warehouse, parent["manifest-list"]));
    const added = sum("added-data-files", "added-delete-files");
    return listed < before + added - sum("deleted-data-files", "removed-delete-files");
  });
}

/** Entries that inherit the ids and numbers of their manifest get them here, because they may move to another one. */
async function liveEntries(warehouse: Warehouse, manifest: ManifestFile): Promise<readonly ManifestEntry[]> {
  const entries = await readManifest(warehouse, manifest);
  return entries
    .filter(({ status }) => status !== manifestEntryStatus.deleted)
    .map((entry) => ({
      ...entry,
      snapshot_id: entry.snapshot_id ?? manifest.added_snapshot_id,
      sequence_number: entry.sequence_number ?? manifest.sequence_number,
      file_sequence_number: entry.file_sequence_number ?? manifest.sequence_number,
    }));
}

/**
 * Resolves to undefined if rows are deleted in another way than by their positions, or if another engine has partitioned
 * the table. Rejects with `ObjectStoreError`.
 */
export async function readDeletedRows(
  warehouse: Warehouse,
  manifests: readonly ListedManifest[],
): Promise<DeletedRows | undefined> {
  if (manifests.some(({ manifest }) => manifest.partition_spec_id !== 0)) return undefined;
  const deleted = new Map<string, Set<number>>();
  for (const { data_file } of manifests.filter(isDeleteManifest).flatMap(({ entries }) => entries)) {
    const isRead = await readPositionDeletes(warehouse, data_file, (path, position) => {
      const rows = deleted.get(path);
      if (rows === undefined) deleted.set(path, new Set([position]));
      else rows.add(position);
    });
    if (!isRead) return undefined;
  }
  return deleted;
}

export function isDeleteManifest({ manifest }: ListedManifest): boolean {
  return manifest.content !== manifestContentTypes.data;
}

/** Returns a test for data files whose rows can be written again without a loss. `findFilesWithLossyReads` must follow it. */
export function rewritableFileFilter(metadata: TableMetadata): (entry: ManifestEntry) => boolean {
  const { fields } = currentSchema(metadata);
  const unsupported = new Set(idsOf(fields.filter((column) => !isSupportedColumn(column))));
  const neverNull = flattenColumns(fields.filter(isSupportedColumn))
    .filter((column) => column.required || (column["initial-default"] ?? null) !== null)
    .map((column) => idsOf([column]));
  // Imported files have no field ids, and can have other units of time.
  const readsForeignFiles = unsupported.size === 0 && metadata.properties[nameMappingProperty] === undefined;
  return ({ data_file: { file_path: path, file_format: format, column_sizes: sizes } }) => {
    // The rows of a file without such a column have its default value or are invalid, and would get NULL.
    if (!neverNull.every((ids) => sizes?.some(({ key }) => ids.includes(key)))) return false;
    if (fileCreationMs(path) === undefined) return readsForeignFiles && format.toUpperCase() === "PARQUET";
    // A nested column can have become unsupported after Samsa wrote it. Files without sizes have no nested columns.
    return !sizes?.some(({ key }) => unsupported.has(key));
  };
}

/** Returns those files of other engines whose footers show that values would change. Rejects with `ObjectStoreError`. */
export async function findFilesWithLossyReads(
  warehouse: Warehouse,
  metadata: TableMetadata,
  entries: readonly ManifestEntry[],
): Promise<readonly ManifestEntry[]> {
  const inexact: ManifestEntry[] = [];
  for (const entry of entries) {
    const { file_path: path } = entry.data_file;
    if (fileCreationMs(path) !== undefined) continue;
    if (!canReadParquetLosslessly(readParquetFooter(await warehouse.read(path)), currentSchema(metadata).fields))
      inexact.push(entry);
  }
  return inexact;
}

function idsOf(columns: readonly Column[]): readonly number[] {
  return flattenColumns(columns).map(({ id }) => id);
}

/** Yields the rows of a data file, except those at the positions `gone`, in parts. Throws if the file is corrupt. */
export function* readLiveRows(
  bytes: Buffer,
  columns: readonly Column[],
  gone: ReadonlySet<number> | undefined,
): Generator<Cell[][]> {
  let first = 0;
  for (const cells of readParquetInRowChunks(bytes, columns)) {
    yield gone === undefined ? cells : cells.map((values) => values.filter((_, row) => !gone.has(first + row)));
    first += cells[0]?.length ?? 0;
  }
}
