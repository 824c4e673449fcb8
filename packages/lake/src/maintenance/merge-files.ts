/**
 * Merges small data files. Each commit adds a file, and engines need longer for many small files than for a large one.
 * Deleted rows are left out, and the deletes of all other files become one file.
 */
import type { World } from "@samsa/env";
import { isSupportedColumn } from "../columns/column.ts";
import { type ManifestEntry, manifestEntryStatus } from "../files/manifest.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import { readParquetFooter } from "../files/read-parquet.ts";
import { LakeError } from "../lake-error.ts";
import type { TableStorage } from "../table/append-rows.ts";
import { addedManifestEntry, storeDataFile } from "../table/data-files.ts";
import {
  findFilesWithLossyReads,
  isDeleteManifest,
  type ListedManifest,
  readCurrentManifests,
  readDeletedRows,
  readLiveRows,
  rewritableFileFilter,
} from "../table/live-files.ts";
import { outdatedDataFileProblem } from "../table/replaced-columns.ts";
import { type DeletedRows, storePositionDeletes } from "../table/row-deletes.ts";
import { prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import { checkTableFeatures } from "../table/supported-features.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";

/** Fewer files are not worth a commit. */
const dataFilesMin = 4;
const deleteFilesMin = 16;
/** Files from this size on are only merged when most of their rows are deleted. */
const largeBytes = 32 * 1024 * 1024;
/** Files up to this size are merged with any others. */
const smallestBytes = 64 * 1024;
const rowBytesMin = 32;
/** So much is merged at once. In memory are one old file, the new one, and one part of decoded rows. */
const mergedBytesMax = 2 * largeBytes;
/** Manifests with fewer files are merged, too. */
const manifestFilesMin = 1000;
const conflictsMax = 20;

export interface MergeFilesOptions extends TableStorage {
  readonly clock: World["clock"];
  /** Runs work that no other change by this writer interrupts. */
  readonly exclusively: <Result>(work: () => Promise<Result>) => Promise<Result>;
}

/**
 * Resolves to the number of files that were merged; 0 if there is nothing to do, or if they have changed meanwhile. Rejects
 * with `ObjectStoreError`, with a conflict, or with `LakeError` if a merge would change values.
 */
export async function mergeDataFiles(options: MergeFilesOptions): Promise<number> {
  const { warehouse, versions } = options;
  const version = await versions.load();
  if (version === undefined) return 0;
  checkTableFeatures(version.metadata);
  const manifests = await readCurrentManifests(warehouse, version.metadata);
  const deleted = await readDeletedRows(warehouse, manifests);
  if (deleted === undefined) return 0;
  const files = manifests.filter((each) => !isDeleteManifest(each)).flatMap(({ entries }) => entries);
  const problem = outdatedDataFileProblem(version.metadata, files);
  if (problem !== undefined) throw new LakeError("refused", problem);
  const chosen = await chooseFiles(options, version.metadata, files, deleted);
  const filesOfDeletes = manifests.filter(isDeleteManifest).reduce((sum, { entries }) => sum + entries.length, 0);
  // Spark leaves the deletes of the files that it has merged, and the table's count of rows is too low until they are gone.
  const paths = new Set(files.map(({ data_file }) => data_file.file_path));
  const hasOutdatedDeletes = [...deleted.keys()].some((path) => !paths.has(path));
  if (chosen.length === 0 && filesOfDeletes < deleteFilesMin && !hasOutdatedDeletes) return 0;
  const merged = await writeMerged(options, version.metadata, chosen, deleted);
  for (let conflicts = 0; ; conflicts++) {
    try {
      const isReplaced = await options.exclusively(() => replaceFiles(options, merged));
      return isReplaced ? chosen.length || filesOfDeletes : 0;
    } catch (error) {
      if (!(error instanceof LakeError) || error.problem !== "conflict" || conflicts === conflictsMax) throw error;
    }
  }
}

/** Only the chosen files are read for their footers. */
async function chooseFiles(
  { warehouse }: MergeFilesOptions,
  metadata: TableMetadata,
  files: readonly ManifestEntry[],
  deleted: DeletedRows,
): Promise<readonly ManifestEntry[]> {
  const candidates = new Set(files.filter(rewritableFileFilter(metadata)));
  for (;;) {
    const chosen = selectFilesToMerge([...candidates], deleted);
    const inexact = await findFilesWithLossyReads(warehouse, metadata, chosen);
    if (inexact.length === 0) return chosen;
    for (const entry of inexact) candidates.delete(entry);
  }
}

interface MergedFiles {
  /** For each of the old files the new position of each row, or -1 if it was deleted. */
  readonly moved: ReadonlyMap<string, Int32Array>;
  /** Undefined if no row is left. */
  readonly added: ManifestEntry | undefined;
}

async function writeMerged(
  { warehouse, random, clock }: MergeFilesOptions,
  metadata: TableMetadata,
  chosen: readonly ManifestEntry[],
  deleted: DeletedRows,
): Promise<MergedFiles> {
  const columns = currentSchema(metadata).fields.filter(isSupportedColumn);
  const file = new ParquetFileWriter(columns);
  const moved = new Map<string, Int32Array>();
  let rows = 0;
  for (const entry of chosen) {
    const { file_path: path, record_count: count } = entry.data_file;
    const positions = new Int32Array(count);
    for (let row = 0; row < count; row++) positions[row] = deleted.get(path)?.has(row) === true ? -1 : rows++;
    moved.set(path, positions);
    const bytes = await warehouse.read(path);
    if (!deleted.has(path) && file.copy(bytes, readParquetFooter(bytes))) continue;
    for (const cells of readLiveRows(bytes, columns, deleted.get(path))) {
      file.add(cells);
      // Readers of the catalog come first.
      await new Promise<void>((resolve) => clock.defer(resolve));
    }
  }
  if (rows === 0) return { moved, added: undefined };
  const stored = await storeDataFile({ warehouse, random }, metadata, file.finish(), clock.nowMs());
  // Deletes that other engines commit meanwhile are newer, so they apply to the merged file, too.
  return { moved, added: { ...addedManifestEntry(stored), sequence_number: metadata["last-sequence-number"] } };
}

/**
 * Returns the smallest files, in the order in which they were added, and those of whose rows more than half are deleted.
 * No file is larger than the smaller ones together, so a row's file doubles with each merge.
 */
export function selectFilesToMerge(
  entries: readonly ManifestEntry[],
  deleted: DeletedRows = new Map(),
): readonly ManifestEntry[] {
  // Otherwise a large file would stay for ever, with the deletes of all its rows.
  const isEmptied = (entry: ManifestEntry) =>
    (deleted.get(entry.data_file.file_path)?.size ?? 0) > entry.data_file.record_count / 2 &&
    sizeOf(entry) > smallestBytes &&
    sizeOf(entry) <= mergedBytesMax;
  const emptied = entries.filter(isEmptied);
  const small = entries.filter((entry) => sizeOf(entry) < largeBytes && !isEmptied(entry));
  small.sort((a, b) => sizeOf(a) - sizeOf(b));
  let [count, smallerBytes] = [0, 0];
  for (const [index, size] of small.map(sizeOf).entries()) {
    if (size <= Math.max(smallerBytes, smallestBytes)) count = index + 1;
    smallerBytes += size;
  }
  const smallest = count < dataFilesMin ? [] : small.slice(0, count);
  const oldestFirst = smallest.toSorted((a, b) => (a.sequence_number ?? 0) - (b.sequence_number ?? 0));
  const chosen: ManifestEntry[] = [];
  let bytes = 0;
  for (const entry of [...emptied, ...oldestFirst]) {
    bytes += sizeOf(entry);
    if (bytes > mergedBytesMax) break;
    chosen.push(entry);
  }
  return chosen.length > 1 || emptied.length > 0 ? chosen : [];
}

/** The work of a merge depends on the rows, however well they are compressed. */
function sizeOf({ data_file }: ManifestEntry): number {
  return Math.max(data_file.file_size_in_bytes, data_file.record_count * rowBytesMin);
}

/** Resolves to false if the files are not all in the table any more, or have more rows again. */
async function replaceFiles(
  { warehouse, versions, random, clock }: MergeFilesOptions,
  { moved, added }: MergedFiles,
): Promise<boolean> {
  const version = await versions.load();
  if (version === undefined) return false;
  const { metadata } = version;
  const manifests = await readCurrentManifests(warehouse, metadata);
  const deleted = await readDeletedRows(warehouse, manifests);
  const isGone = ({ data_file }: ManifestEntry) => moved.has(data_file.file_path);
  const ofData = manifests.filter((each) => !isDeleteManifest(each));
  const files = ofData.flatMap(({ entries }) => entries);
  if (deleted === undefined || files.filter(isGone).length !== moved.size) return false;
  // A rollback can have restored rows that the merged file lacks.
  for (const [path, positions] of moved)
    if (positions.some((position, row) => position < 0 && deleted.get(path)?.has(row) !== true)) return false;
  const rewritten = ofData.filter((each) => each.entries.length < manifestFilesMin || each.entries.some(isGone));
  const replaced = new Set(
    [...rewritten, ...manifests.filter(isDeleteManifest)].map((each) => each.manifest.manifest_path),
  );
  const nowMs = clock.nowMs();
  const remaining = new Set(files.filter((entry) => !isGone(entry)).map(({ data_file }) => data_file.file_path));
  const needed = neededDeletes(deleted, remaining, { moved, added });
  const change = await prepareSnapshotCommit({ warehouse, random }, metadata, {
    operation: "replace",
    entries: [...rewritten.flatMap((each) => movedEntries(each, isGone)), ...(added === undefined ? [] : [added])],
    deletes: needed.size === 0 ? [] : [await storePositionDeletes({ warehouse, random }, metadata, needed, nowMs)],
    replaced,
    schema: currentSchema(metadata),
    nowMs,
  });
  await versions.commit(version, { ...change, nowMs });
  return true;
}

/** Rows that were deleted while their files were merged are deleted at their new positions. */
function neededDeletes(
  deleted: DeletedRows,
  remaining: ReadonlySet<string>,
  { moved, added }: MergedFiles,
): DeletedRows {
  const needed = new Map([...deleted].filter(([path]) => remaining.has(path)));
  const late = new Set<number>();
  for (const [path, positions] of moved) {
    for (const row of deleted.get(path) ?? []) {
      const position = positions[row] ?? -1;
      if (position >= 0) late.add(position);
    }
  }
  if (added !== undefined && late.size > 0) needed.set(added.data_file.file_path, late);
  return needed;
}

function movedEntries({ entries }: ListedManifest, isGone: (entry: ManifestEntry) => boolean): ManifestEntry[] {
  return entries.map((entry) =>
    isGone(entry)
      ? { ...entry, status: manifestEntryStatus.deleted, snapshot_id: null }
      : { ...entry, status: manifestEntryStatus.existing },
  );
}
