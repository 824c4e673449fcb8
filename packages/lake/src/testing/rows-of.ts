/** Reads a whole table from its files, with another program's reader for Parquet. */
import { zstdDecompressSync } from "node:zlib";
import { parquetReadObjects } from "hyparquet";
import { manifestContentTypes, manifestEntryStatus, readManifest, readManifestList } from "../files/manifest.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { currentSnapshot, type TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";

type Row = Record<string, unknown>;

export async function readTableRows(warehouse: Warehouse, table: string): Promise<Row[]> {
  const version = await new FileMetadataStore(warehouse, table).load();
  return version === undefined ? [] : readSnapshotRows(warehouse, version.metadata);
}

export async function readSnapshotRows(
  warehouse: Warehouse,
  metadata: TableMetadata,
): Promise<Record<string, unknown>[]> {
  const snapshot = currentSnapshot(metadata);
  if (snapshot === undefined) return [];
  const rows = new Map<string, Row>();
  const deleted: string[] = [];
  for (const manifest of await readManifestList(warehouse, snapshot["manifest-list"])) {
    for (const { status, data_file } of await readManifest(warehouse, manifest)) {
      if (status === manifestEntryStatus.deleted) continue;
      const found = await readFile(warehouse, data_file.file_path);
      if (manifest.content === manifestContentTypes.data)
        for (const [position, row] of found.entries()) rows.set(`${data_file.file_path} ${position}`, row);
      else deleted.push(...found.map(({ file_path, pos }) => `${file_path} ${pos}`));
    }
  }
  for (const position of deleted) rows.delete(position);
  return [...rows.values()];
}

async function readFile(warehouse: Warehouse, path: string): Promise<Row[]> {
  const bytes = await warehouse.read(path);
  const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length) as ArrayBuffer;
  return parquetReadObjects({ file, compressors: { ZSTD: (part) => zstdDecompressSync(part) } });
}
