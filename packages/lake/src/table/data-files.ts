/** Data files in the store, and their entries in manifests. */
import type { Random } from "@samsa/env";
import { type DataFile, entryStatus, type ManifestEntry } from "../files/manifest.ts";
import type { FinishedFile } from "../files/parquet-file.ts";
import { dataFileSuffix, fileId } from "./file-names.ts";
import type { TableMetadata } from "./table-metadata.ts";
import type { Warehouse } from "./warehouse.ts";

/** Rejects with `ObjectStoreError`. */
export async function storeDataFile(
  { warehouse, random }: { readonly warehouse: Warehouse; readonly random: Random },
  metadata: TableMetadata,
  { bytes, rows, metrics }: FinishedFile,
  nowMs: number,
): Promise<DataFile> {
  const path = `${metadata.location}/data/${fileId(metadata, random, nowMs)}${dataFileSuffix}`;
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
  const { added: status } = entryStatus;
  return { status, snapshot_id: null, sequence_number: null, file_sequence_number: null, data_file: file };
}
