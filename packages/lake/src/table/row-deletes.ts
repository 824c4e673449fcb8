/** Deleted rows. Iceberg lists them in files of their own, by data file and position. */
import type { Random } from "@samsa/env";
import type { DataFile, ManifestEntry } from "../files/manifest.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import { readParquet } from "../files/read-parquet.ts";
import { addedManifestEntry, storeDataFile } from "./data-files.ts";
import type { TableMetadata } from "./table-metadata.ts";
import type { Warehouse } from "./warehouse.ts";

/** The positions of deleted rows, by the paths of their data files. */
export type DeletedRows = ReadonlyMap<string, ReadonlySet<number>>;

const positionDeletes = 1;
/** With Iceberg's reserved ids. */
const columns = [
  { id: 2_147_483_546, name: "file_path", required: true, type: "string" },
  { id: 2_147_483_545, name: "pos", required: true, type: "long" },
] as const;

/**
 * Calls back for each row that the file deletes. Resolves to false if it deletes rows in another way than by their
 * positions. Rejects with `ObjectStoreError`, or if the file is corrupt.
 */
export async function readPositionDeletes(
  warehouse: Warehouse,
  { content, file_format, file_path }: DataFile,
  deleted: (path: string, position: number) => void,
): Promise<boolean> {
  if (content !== positionDeletes || file_format.toUpperCase() !== "PARQUET") return false;
  const [paths = [], positions = []] = readParquet(await warehouse.read(file_path), columns);
  // The file does not have Iceberg's field ids.
  if (paths.includes(null) || positions.includes(null)) return false;
  for (const [index, path] of paths.entries()) deleted(String(path), Number(positions[index]));
  return true;
}

/** Writes a file that deletes these rows, and returns its entry. Rejects with `ObjectStoreError`. */
export async function storePositionDeletes(
  access: { readonly warehouse: Warehouse; readonly random: Random },
  metadata: TableMetadata,
  deleted: DeletedRows,
  nowMs: number,
): Promise<ManifestEntry> {
  const file = new ParquetFileWriter(columns);
  const paths: string[] = [];
  const rows: number[] = [];
  // Iceberg requires this order.
  for (const path of [...deleted.keys()].sort()) {
    for (const position of Uint32Array.from(deleted.get(path) ?? []).sort()) {
      paths.push(path);
      rows.push(position);
    }
  }
  file.add([paths, rows]);
  const stored = await storeDataFile(access, metadata, file.finish(), nowMs);
  return addedManifestEntry({ ...stored, content: positionDeletes });
}
