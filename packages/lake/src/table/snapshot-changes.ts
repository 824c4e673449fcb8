/** Writes the manifests of a new snapshot, and returns the updates that add it to the table. */
import type { Random } from "@samsa/env";
import { printJson } from "@samsa/values";
import {
  type AvroLong,
  countLiveFiles,
  type ManifestEntry,
  type ManifestFile,
  manifestContentTypes,
  manifestEntryStatus,
  writeManifest,
  writeManifestList,
} from "../files/manifest.ts";
import { createUniqueFileId } from "./file-names.ts";
import { listSnapshotManifests } from "./live-files.ts";
import { checkTableFeatures } from "./supported-features.ts";
import { currentSnapshot, type Snapshot, type TableMetadata, type TableSchema } from "./table-metadata.ts";
import type { CommitRequirement, MetadataUpdate } from "./updates.ts";
import type { Warehouse } from "./warehouse.ts";

export interface NewSnapshot {
  /** `append` adds rows, `overwrite` also deletes some, `replace` only changes their files. */
  readonly operation: "append" | "overwrite" | "replace";
  readonly entries: readonly ManifestEntry[];
  /** New files that delete rows. */
  readonly deletes?: readonly ManifestEntry[];
  readonly schema: TableSchema;
  /** Earlier manifests that `entries` replaces. */
  readonly replaced?: ReadonlySet<string>;
  readonly nowMs: number;
}

export interface SnapshotCommit {
  readonly requirements: readonly CommitRequirement[];
  readonly updates: readonly MetadataUpdate[];
}

/** Rejects with `ObjectStoreError`, or with `LakeError` if the table has a feature that Samsa does not support. */
export async function prepareSnapshotCommit(
  { warehouse, random }: { readonly warehouse: Warehouse; readonly random: Random },
  metadata: TableMetadata,
  { operation, entries, deletes = [], schema, replaced = new Set(), nowMs }: NewSnapshot,
): Promise<SnapshotCommit> {
  checkTableFeatures(metadata);
  const id = random.bytes(8).readBigInt64BE() & (2n ** 63n - 1n);
  const parent = currentSnapshot(metadata);
  const parentId = parent?.["snapshot-id"];
  const sequenceNumber = metadata["last-sequence-number"] + 1;
  const earlier = parent === undefined ? [] : await listSnapshotManifests(warehouse, metadata, parent);
  const folder = `${metadata.location}/metadata`;
  const added: ManifestFile[] = [];
  for (const [content, files] of [entries, deletes].entries()) {
    if (files.length === 0) continue;
    const path = `${folder}/${createUniqueFileId(metadata, random, nowMs)}-m${content}.avro`;
    const bytes = await writeManifest(files, { schema: printJson(schema), schemaId: schema["schema-id"], content });
    await warehouse.write(path, bytes);
    added.push(manifestOf(files, { path, length: bytes.length, content, id, sequenceNumber }));
  }
  const list = `${folder}/${createUniqueFileId(metadata, random, nowMs)}-snap.avro`;
  const manifests = [...added, ...earlier.filter(({ manifest_path }) => !replaced.has(manifest_path))];
  await warehouse.write(list, await writeManifestList(manifests, { id, parentId, sequenceNumber }));
  const snapshot = {
    "snapshot-id": id,
    ...(parentId === undefined ? {} : { "parent-snapshot-id": parentId }),
    "sequence-number": sequenceNumber,
    "timestamp-ms": Math.max(nowMs, metadata["last-updated-ms"] + 1),
    "manifest-list": list,
    summary: summaryOf(operation, { entries, deletes, manifests, before: parent?.summary ?? {} }),
    "schema-id": schema["schema-id"],
  };
  return {
    requirements: [
      { type: "assert-table-uuid", uuid: metadata["table-uuid"] },
      { type: "assert-ref-snapshot-id", ref: "main", "snapshot-id": parentId ?? null },
    ],
    updates: [
      { action: "add-snapshot", snapshot },
      { ...metadata.refs.main, action: "set-snapshot-ref", "ref-name": "main", type: "branch", "snapshot-id": id },
    ],
  };
}

interface WrittenManifest {
  readonly path: string;
  readonly length: number;
  readonly content: number;
  readonly id: AvroLong;
  readonly sequenceNumber: number;
}

function manifestOf(
  entries: readonly ManifestEntry[],
  { path, length, content, id, sequenceNumber }: WrittenManifest,
): ManifestFile {
  const counts = (status: number) => {
    const files = entries.filter((entry) => entry.status === status);
    return { files: files.length, rows: files.reduce((sum, { data_file }) => sum + data_file.record_count, 0) };
  };
  const [existing, added, deleted] = [
    manifestEntryStatus.existing,
    manifestEntryStatus.added,
    manifestEntryStatus.deleted,
  ].map(counts);
  const live = entries.filter(({ status }) => status !== manifestEntryStatus.deleted);
  return {
    manifest_path: path,
    manifest_length: length,
    partition_spec_id: 0,
    content,
    sequence_number: sequenceNumber,
    min_sequence_number: Math.min(sequenceNumber, ...live.map((entry) => entry.sequence_number ?? sequenceNumber)),
    added_snapshot_id: id,
    added_files_count: added?.files ?? 0,
    existing_files_count: existing?.files ?? 0,
    deleted_files_count: deleted?.files ?? 0,
    added_rows_count: added?.rows ?? 0,
    existing_rows_count: existing?.rows ?? 0,
    deleted_rows_count: deleted?.rows ?? 0,
  };
}

interface SummarizedSnapshot extends Required<Pick<NewSnapshot, "entries" | "deletes">> {
  readonly manifests: readonly ManifestFile[];
  readonly before: Snapshot["summary"];
}

/** The counts of Iceberg's summaries, by which `samsa tables` knows the size of a table. */
function summaryOf(
  operation: string,
  { entries, deletes, manifests, before }: SummarizedSnapshot,
): Record<string, string> {
  const sums = (status: number, of = entries) => {
    const files = of.filter((entry) => entry.status === status).map(({ data_file }) => data_file);
    return {
      files: files.length,
      records: files.reduce((sum, file) => sum + file.record_count, 0),
      size: files.reduce((sum, file) => sum + file.file_size_in_bytes, 0),
    };
  };
  const [added, deleted] = [sums(manifestEntryStatus.added), sums(manifestEntryStatus.deleted)];
  const newDeletes = sums(manifestEntryStatus.added, deletes);
  // Other engines do not always write the totals.
  const totals = (content: number) => {
    const listed = manifests.filter((manifest) => manifest.content === content);
    return {
      files: countLiveFiles(listed),
      rows: listed.reduce((sum, each) => sum + each.added_rows_count + each.existing_rows_count, 0),
    };
  };
  const [data, allDeletes] = [totals(manifestContentTypes.data), totals(manifestContentTypes.deletes)];
  // Files are only replaced in tables without equality deletes. Some engines ignore these if the summary has none.
  const equalityDeletes = operation === "replace" ? 0 : Number(before["total-equality-deletes"] ?? 0);
  return {
    operation,
    "added-data-files": String(added.files),
    "added-records": String(added.records),
    "added-files-size": String(added.size),
    ...(deleted.files === 0
      ? {}
      : {
          "deleted-data-files": String(deleted.files),
          "deleted-records": String(deleted.records),
          "removed-files-size": String(deleted.size),
        }),
    ...(newDeletes.files === 0
      ? {}
      : {
          "added-delete-files": String(newDeletes.files),
          "added-position-delete-files": String(newDeletes.files),
          "added-position-deletes": String(newDeletes.records),
        }),
    "total-data-files": String(data.files),
    "total-records": String(data.rows),
    "total-files-size": String(Math.max(0, Number(before["total-files-size"] ?? 0) + added.size - deleted.size)),
    "total-delete-files": String(allDeletes.files),
    "total-position-deletes": String(Math.max(0, allDeletes.rows - equalityDeletes)),
    "total-equality-deletes": String(equalityDeletes),
  };
}
