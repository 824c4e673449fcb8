/**
 * Adds rows of a topic to its table, once: the rows, those that they replace, and the offsets behind them are one change of
 * the metadata.
 */
import type { Random } from "@samsa/env";
import { isSupported } from "../columns/column.ts";
import type { TableRows } from "../columns/table-rows.ts";
import type { ManifestEntry } from "../files/manifest.ts";
import { type FinishedFile, ParquetFile } from "../files/parquet-file.ts";
import { addedManifestEntry, storeDataFile } from "./data-files.ts";
import { type DeletedRows, storeDeletes } from "./row-deletes.ts";
import { snapshotChange } from "./snapshot-changes.ts";
import { currentSchema, nextSchemaId, offsetProperties, unfitProperty } from "./table-metadata.ts";
import type { TableVersion, TableVersions } from "./table-versions.ts";
import type { MetadataUpdate } from "./updates.ts";
import type { Warehouse } from "./warehouse.ts";

export interface RowsToAppend extends TableRows {
  readonly lastColumnId: number;
  /** More rows, which are in a file already. It has the columns of the version. */
  readonly scanned?: ParquetFile | undefined;
  /** Rows of the version that newer ones replace. */
  readonly deleted?: DeletedRows;
  /** Those of them with something in `kafka_unfit`. */
  readonly unfitDeleted?: number;
  /** The next offset of each partition that has rows here. */
  readonly offsets: ReadonlyMap<number, number>;
  /** Other properties that change together with the offsets. */
  readonly properties?: Readonly<Record<string, string>>;
}

export interface TableAccess {
  readonly warehouse: Warehouse;
  readonly versions: TableVersions;
  readonly random: Random;
}

/**
 * `version` must be the one whose offsets the rows follow. Rejects with a conflict if there is a newer one. After another
 * error it is unknown whether the rows are in the table: the offsets of the next version tell. No error deletes a file.
 */
export async function appendRows(
  { warehouse, versions, random }: TableAccess,
  version: TableVersion,
  rows: RowsToAppend,
  nowMs: number,
): Promise<TableVersion> {
  const { metadata } = version;
  const grown = schemaUpdates(version, rows);
  const schema =
    grown.length === 0
      ? currentSchema(metadata)
      : ({ type: "struct", "schema-id": nextSchemaId(metadata), fields: rows.columns } as const);
  const updates: MetadataUpdate[] = [...grown];
  const entries: ManifestEntry[] = [];
  const { files, unfitCount } = dataFiles(rows, { hasNewSchema: grown.length > 0 });
  for (const file of files)
    entries.push(addedManifestEntry(await storeDataFile({ warehouse, random }, metadata.location, file, nowMs)));
  const { deleted = new Map() } = rows;
  const deletes =
    deleted.size === 0 ? [] : [await storeDeletes({ warehouse, random }, metadata.location, deleted, nowMs)];
  if (entries.length + deletes.length > 0) {
    const operation = deletes.length > 0 ? "overwrite" : "append";
    const snapshot = { operation, entries, deletes, schema, nowMs } as const;
    updates.push(...(await snapshotChange({ warehouse, random }, metadata, snapshot)).updates);
  }
  const unfitBefore = Number(metadata.properties[unfitProperty] ?? 0);
  const properties = {
    ...rows.properties,
    ...offsetProperties(rows.offsets),
    [unfitProperty]: String(unfitBefore + unfitCount - (rows.unfitDeleted ?? 0)),
  };
  updates.push({ action: "set-properties", updates: properties });
  return versions.commit(version, { updates, nowMs });
}

/** Returns the files, and the number of their rows with something in `kafka_unfit`. */
function dataFiles(
  { columns, rows, scanned }: RowsToAppend,
  { hasNewSchema }: { readonly hasNewSchema: boolean },
): { readonly files: readonly FinishedFile[]; readonly unfitCount: number } {
  const file = scanned === undefined || hasNewSchema ? new ParquetFile(columns.filter(isSupported)) : scanned;
  let unfitCount = 0;
  for (const { cells, isUnfit } of rows) {
    for (let index = 0; index < cells.length; index++) file.addCell(index, cells[index] ?? null);
    file.endRow();
    if (isUnfit) unfitCount++;
  }
  const files = [...new Set([scanned ?? file, file])].filter((each) => each.rows > 0).map((each) => each.finish());
  return { files, unfitCount };
}

function schemaUpdates({ metadata }: TableVersion, { columns, lastColumnId }: RowsToAppend): MetadataUpdate[] {
  // A promoted type needs no new id.
  if (JSON.stringify(columns) === JSON.stringify(currentSchema(metadata).fields)) return [];
  const schema = { type: "struct", "schema-id": -1, fields: columns } as const;
  return [
    { action: "add-schema", schema, "last-column-id": lastColumnId },
    { action: "set-current-schema", "schema-id": -1 },
  ];
}
