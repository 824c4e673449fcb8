/**
 * Adds rows of a topic to its table, once: the rows, those that they replace, and the offsets behind them are one change of
 * the metadata.
 */
import type { Random } from "@samsa/env";
import { printJson } from "@samsa/values";
import { type Column, isSupportedColumn } from "../columns/column.ts";
import type { TableRows } from "../columns/table-rows.ts";
import type { ManifestEntry } from "../files/manifest.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import { addedManifestEntry, storeDataFile } from "./data-files.ts";
import { nameMappingProperties } from "./name-mapping.ts";
import { relaxSchemaForFiles } from "./required-values.ts";
import { rollbackTrackingProperties } from "./rollbacks.ts";
import { type DeletedRows, storePositionDeletes } from "./row-deletes.ts";
import { prepareSnapshotCommit } from "./snapshot-changes.ts";
import {
  committedOffsetProperties,
  currentSchema,
  nextSchemaId,
  type TableSchema,
  unfitRowsProperty,
} from "./table-metadata.ts";
import type { TableMetadataStore, TableVersion } from "./table-versions.ts";
import type { MetadataUpdate } from "./updates.ts";
import type { Warehouse } from "./warehouse.ts";

export interface RowsToAppend extends TableRows {
  readonly lastColumnId: number;
  /** More rows, which are in a file already. It has the columns of the version. */
  readonly scanned?: ParquetFileWriter | undefined;
  /** Rows of the version that newer ones replace. */
  readonly deleted?: DeletedRows;
  /** Those of them with something in `kafka_unfit`. */
  readonly unfitDeleted?: number;
  /** The next offset of each partition that has rows here. */
  readonly offsets: ReadonlyMap<number, number>;
  /** Other properties that change together with the offsets. */
  readonly properties?: Readonly<Record<string, string>>;
}

export interface TableStorage {
  readonly warehouse: Warehouse;
  readonly versions: TableMetadataStore;
  readonly random: Random;
}

/**
 * `version` must be the one whose offsets the rows follow. Rejects with a conflict if there is a newer one. After another
 * error it is unknown whether the rows are in the table: the offsets of the next version tell. No error deletes a file.
 */
export async function appendRows(
  { warehouse, versions, random }: TableStorage,
  version: TableVersion,
  rows: RowsToAppend,
  nowMs: number,
): Promise<TableVersion> {
  const { metadata } = version;
  const current = currentSchema(metadata);
  const { files, unfitCount } = dataFiles(rows, { hasNewSchema: !hasFields(current, rows.columns) });
  const valid = relaxSchemaForFiles(metadata, { ...current, fields: rows.columns }, files);
  // Catalogs do not add a schema that they have, so a snapshot with a new id for it would have no schema.
  const known = [current, ...metadata.schemas].find((each) => isSameSchema(each, valid.schema));
  const schema = known ?? { ...valid.schema, "schema-id": nextSchemaId(metadata) };
  const updates: MetadataUpdate[] = [];
  if (known === undefined)
    updates.push(
      { action: "add-schema", schema: { ...schema, "schema-id": -1 }, "last-column-id": rows.lastColumnId },
      { action: "set-current-schema", "schema-id": -1 },
    );
  else if (known !== current) updates.push({ action: "set-current-schema", "schema-id": known["schema-id"] });
  const entries: ManifestEntry[] = [];
  for (const file of files)
    entries.push(addedManifestEntry(await storeDataFile({ warehouse, random }, metadata, file.finish(), nowMs)));
  const { deleted = new Map() } = rows;
  const deletes =
    deleted.size === 0 ? [] : [await storePositionDeletes({ warehouse, random }, metadata, deleted, nowMs)];
  const hasSnapshot = entries.length + deletes.length > 0 || versions.comparesOnlySnapshots;
  if (hasSnapshot) {
    const operation = deletes.length > 0 ? "overwrite" : "append";
    const snapshot = { operation, entries, deletes, schema, nowMs } as const;
    updates.push(...(await prepareSnapshotCommit({ warehouse, random }, metadata, snapshot)).updates);
  }
  const unfitBefore = Number(metadata.properties[unfitRowsProperty] ?? 0);
  const properties = {
    ...rows.properties,
    ...valid.properties,
    ...nameMappingProperties(metadata, schema.fields),
    ...(hasSnapshot && rollbackTrackingProperties(metadata)),
    ...committedOffsetProperties(rows.offsets),
    [unfitRowsProperty]: String(unfitBefore + unfitCount - (rows.unfitDeleted ?? 0)),
  };
  updates.push({ action: "set-properties", updates: properties });
  return versions.commit(version, { updates, nowMs });
}

/** Returns the files, and the number of their rows with something in `kafka_unfit`. */
function dataFiles(
  { columns, rows, scanned }: RowsToAppend,
  { hasNewSchema }: { readonly hasNewSchema: boolean },
): { readonly files: readonly ParquetFileWriter[]; readonly unfitCount: number } {
  const file =
    scanned === undefined || hasNewSchema ? new ParquetFileWriter(columns.filter(isSupportedColumn)) : scanned;
  let unfitCount = 0;
  for (const { cells, isUnfit } of rows) {
    for (let index = 0; index < cells.length; index++) file.addCell(index, cells[index] ?? null);
    file.endRow();
    if (isUnfit) unfitCount++;
  }
  const files = [...new Set([scanned ?? file, file])].filter((each) => each.rows > 0);
  return { files, unfitCount };
}

function isSameSchema(one: TableSchema, other: TableSchema): boolean {
  const identifiersOf = (schema: TableSchema) => (schema["identifier-field-ids"] ?? []).toSorted().join();
  return (
    one.fields.length === other.fields.length &&
    identifiersOf(one) === identifiersOf(other) &&
    hasFields(one, other.fields)
  );
}

/** A promoted type has no new id, so the ids alone do not show it. */
function hasFields({ fields }: TableSchema, columns: readonly Column[]): boolean {
  return fields === columns || printJson(fields) === printJson(columns);
}
