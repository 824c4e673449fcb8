/** Iceberg's manifests, which list data files, and the lists of manifests, one for each snapshot. */
import { type AvroSchema, type FileReader, readAvroFile, writeAvroFile } from "./avro-file.ts";
import type { ColumnMetrics } from "./column-metrics.ts";

export type AvroLong = number | bigint;

export const manifestEntryStatus = { existing: 0, added: 1, deleted: 2 } as const;
/** The content of manifests. */
export const manifestContentTypes = { data: 0, deletes: 1 } as const;

export interface DataFile extends Partial<ColumnMetrics> {
  /** 0 for data, others for deletes. */
  readonly content: number;
  readonly file_path: string;
  readonly file_format: string;
  readonly partition: object;
  readonly record_count: number;
  readonly file_size_in_bytes: number;
}

export interface ManifestEntry {
  readonly status: number;
  /** Null stands for the values of the manifest that adds the file. */
  readonly snapshot_id: AvroLong | null;
  readonly sequence_number: number | null;
  readonly file_sequence_number: number | null;
  readonly data_file: DataFile;
}

export interface ManifestFile {
  readonly manifest_path: string;
  readonly manifest_length: number;
  readonly partition_spec_id: number;
  readonly content: number;
  readonly sequence_number: number;
  readonly min_sequence_number: number;
  readonly added_snapshot_id: AvroLong;
  readonly added_files_count: number;
  readonly existing_files_count: number;
  readonly deleted_files_count: number;
  readonly added_rows_count: number;
  readonly existing_rows_count: number;
  readonly deleted_rows_count: number;
}

const field = (name: string, type: unknown, id: number) => ({ name, type, "field-id": id });
const optional = (name: string, type: unknown, id: number) => ({ ...field(name, ["null", type], id), default: null });
const mapById = (key: number, value: number, type: string) => ({
  type: "array",
  logicalType: "map",
  items: { type: "record", name: `k${key}_v${value}`, fields: [field("key", "int", key), field("value", type, value)] },
});

const listOf = (items: unknown, id: number) => ({ type: "array", items, "element-id": id });

/** With the fields that only other engines fill, because their entries move to Samsa's manifests. */
const dataFileSchema = {
  type: "record",
  name: "r2",
  fields: [
    field("content", "int", 134),
    field("file_path", "string", 100),
    field("file_format", "string", 101),
    field("partition", { type: "record", name: "r102", fields: [] }, 102),
    field("record_count", "long", 103),
    field("file_size_in_bytes", "long", 104),
    optional("column_sizes", mapById(117, 118, "long"), 108),
    optional("value_counts", mapById(119, 120, "long"), 109),
    optional("null_value_counts", mapById(121, 122, "long"), 110),
    optional("nan_value_counts", mapById(138, 139, "long"), 137),
    optional("lower_bounds", mapById(126, 127, "bytes"), 125),
    optional("upper_bounds", mapById(129, 130, "bytes"), 128),
    optional("key_metadata", "bytes", 131),
    optional("split_offsets", listOf("long", 133), 132),
    optional("sort_order_id", "int", 140),
  ],
};

const entrySchema: AvroSchema = {
  type: "record",
  name: "manifest_entry",
  fields: [
    field("status", "int", 0),
    optional("snapshot_id", "long", 1),
    optional("sequence_number", "long", 3),
    optional("file_sequence_number", "long", 4),
    field("data_file", dataFileSchema, 2),
  ],
};

const partitionSummarySchema = {
  type: "record",
  name: "r508",
  fields: [
    field("contains_null", "boolean", 509),
    optional("contains_nan", "boolean", 518),
    optional("lower_bound", "bytes", 510),
    optional("upper_bound", "bytes", 511),
  ],
};

const listSchema: AvroSchema = {
  type: "record",
  name: "manifest_file",
  fields: [
    field("manifest_path", "string", 500),
    field("manifest_length", "long", 501),
    field("partition_spec_id", "int", 502),
    field("content", "int", 517),
    field("sequence_number", "long", 515),
    field("min_sequence_number", "long", 516),
    field("added_snapshot_id", "long", 503),
    field("added_files_count", "int", 504),
    field("existing_files_count", "int", 505),
    field("deleted_files_count", "int", 506),
    field("added_rows_count", "long", 512),
    field("existing_rows_count", "long", 513),
    field("deleted_rows_count", "long", 514),
    optional("partitions", listOf(partitionSummarySchema, 508), 507),
    optional("key_metadata", "bytes", 519),
  ],
};

/** `schema`: the table's schema as JSON text. */
export function writeManifest(
  entries: readonly ManifestEntry[],
  { schema, schemaId, content }: { readonly schema: string; readonly schemaId: number; readonly content: number },
): Promise<Buffer> {
  // pyiceberg's `inspect.entries()` fails without the sizes, which entries of older manifests do not have.
  const withSizes = entries.map((entry) => ({
    ...entry,
    data_file: { ...entry.data_file, column_sizes: entry.data_file.column_sizes ?? [] },
  }));
  return writeAvroFile(entrySchema, withSizes, {
    schema,
    "schema-id": String(schemaId),
    "partition-spec": "[]",
    "partition-spec-id": "0",
    "format-version": "2",
    content: content === manifestContentTypes.data ? "data" : "deletes",
  });
}

export interface SnapshotIdentity {
  readonly id: AvroLong;
  readonly parentId: AvroLong | undefined;
  readonly sequenceNumber: number;
}

export function writeManifestList(
  manifests: readonly ManifestFile[],
  { id, parentId, sequenceNumber }: SnapshotIdentity,
): Promise<Buffer> {
  return writeAvroFile(listSchema, manifests, {
    "format-version": "2",
    "snapshot-id": String(id),
    "sequence-number": String(sequenceNumber),
    "parent-snapshot-id": parentId === undefined ? "null" : String(parentId),
  });
}

export function readManifest(
  files: FileReader,
  { manifest_path, manifest_length }: Pick<ManifestFile, "manifest_path" | "manifest_length">,
): Promise<ManifestEntry[]> {
  return readAvroFile(files, manifest_path, (_, sizeInBytes) => sizeInBytes < manifest_length);
}

/** Older releases of Iceberg's Java library have other names for the counts of files. */
type OlderCounts = Readonly<Record<`${"added" | "existing" | "deleted"}_data_files_count`, number>>;

export async function readManifestList(
  files: FileReader,
  url: string,
  isShort: (manifests: readonly ManifestFile[]) => boolean | Promise<boolean> = () => false,
): Promise<ManifestFile[]> {
  const stored = await readAvroFile<ManifestFile & OlderCounts>(files, url, (all) => isShort(all.map(withFileCounts)));
  return stored.map(withFileCounts);
}

function withFileCounts(manifest: ManifestFile & OlderCounts): ManifestFile {
  if (manifest.added_files_count !== undefined) return manifest;
  return {
    ...manifest,
    added_files_count: manifest.added_data_files_count,
    existing_files_count: manifest.existing_data_files_count,
    deleted_files_count: manifest.deleted_data_files_count,
  };
}

export function countLiveFiles(manifests: readonly ManifestFile[]): number {
  return manifests.reduce((sum, each) => sum + each.added_files_count + each.existing_files_count, 0);
}
