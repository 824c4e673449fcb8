/** Data files in the store, and their entries in manifests. */
import type { Random } from "@samsa/env";
import { type DataFile, type ManifestEntry, manifestEntryStatus } from "../files/manifest.ts";
import type { FinishedParquetFile } from "../files/parquet-file.ts";
import { createUniqueFileId, dataFileSuffix } from "./file-names.ts";
import type { TableMetadata } from "./table-metadata.ts";
import type { Warehouse } from "./warehouse.ts";

/** Rejects with `ObjectStoreError`. */
export async function storeDataFile(
  { warehouse, random }: { readonly warehouse: Warehouse; readonly random: Random },
  metadata: TableMetadata,
  { bytes, rows, metrics }: FinishedParquetFile,
  nowMs: number,
): Promise<DataFile> {
  const path = `${metadata.location}/data/${createUniqueFileId(metadata, random, nowMs)}${dataFileSuffix}`;
  await warehouse.write(path, bytes);
  return {
    content: 0,
    file_path: path,
    file_format: "PARQUET",
    partition: {},
    record_count: rows,
    file_size_in_bytes: bytes.length,
    ...metrics,
  };
}

/** For a file that a commit adds: the snapshot's ids and numbers are valid. */
export function addedManifestEntry(file: DataFile): ManifestEntry {
  const { added: status } = manifestEntryStatus;
  return { status, snapshot_id: null, sequence_number: null, file_sequence_number: null, data_file: file };
}
