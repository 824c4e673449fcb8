/**
 * Gives a column a wider type that Iceberg does not allow in place: fractions for whole numbers, because prices are often
 * whole at first, and what a new schema needs, such as another scale.
 *
 * A new column takes the name, and the rows are written again. Old snapshots keep the old column. Large tables stay as
 * they are: there the values that do not fit are in `kafka_unfit`.
 */
import { isRawJsonNumber, parseFloatExactly } from "@samsa/values";
import { createCellWidener, UnconvertibleCellValue } from "../columns/cells.ts";
import {
  type Cell,
  type Column,
  isKafkaMetadataColumn,
  isSupportedColumn,
  type PrimitiveType,
} from "../columns/column.ts";
import { findTypeForColumnRewrite, toIcebergPrimitiveType } from "../columns/column-types.ts";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { countRecordsByFieldTypes } from "../columns/schema-evolution.ts";
import { manifestEntryStatus } from "../files/manifest.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import type { TableStorage } from "../table/append-rows.ts";
import { addedManifestEntry, storeDataFile } from "../table/data-files.ts";
import {
  findFilesWithLossyReads,
  isDeleteManifest,
  readCurrentManifests,
  readDeletedRows,
  readLiveRows,
  rewritableFileFilter,
} from "../table/live-files.ts";
import { outdatedDataFileProblem, replacedColumnProperties } from "../table/replaced-columns.ts";
import { prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import { replaceableColumnFilter } from "../table/supported-features.ts";
import { currentSchema, currentSnapshot, nextSchemaId, type TypeMappingVersion } from "../table/table-metadata.ts";
import type { TableVersion } from "../table/table-versions.ts";

/** They are written again within a few seconds, into one file in memory. */
const rowsMax = 500_000;
const bytesMax = 256 * 1024 * 1024;

/** Returns the wider types that the records need, by the names of the columns. Listed columns keep theirs. */
export function findWiderColumnTypes(
  columns: readonly Column[],
  records: readonly DecodedRecord[],
  { mapping, listed }: { readonly mapping: TypeMappingVersion; readonly listed: FieldTypes },
): Map<string, PrimitiveType> {
  const present = new Map(
    columns.flatMap((column) => {
      const { name, type } = column;
      return typeof type === "string" && !isKafkaMetadataColumn(column) && !listed.has(name)
        ? [[name, type] as const]
        : [];
    }),
  );
  const found = new Map<string, PrimitiveType>();
  for (const types of mapping === 1 ? [] : countRecordsByFieldTypes(records).keys()) {
    for (const [name, type] of types) {
      const column = found.get(name) ?? present.get(name);
      const wider = column && findTypeForColumnRewrite(column, toIcebergPrimitiveType(type));
      if (wider !== undefined) found.set(name, wider);
    }
  }
  for (const [name, type] of present) {
    const hasFraction = ({ fields, types }: DecodedRecord) =>
      isFraction(fields?.get(name)) && types?.has(name) !== true;
    if (type === "long" && records.some(hasFraction)) found.set(name, "double");
  }
  return found;
}

function isFraction(value: unknown): boolean {
  const number = isRawJsonNumber(value) ? parseFloatExactly(value.rawJSON, "float64") : value;
  return typeof number === "number" && !Number.isInteger(number);
}

/**
 * Gives the columns these types, or changes none and returns those that must stay as they are. Rejects like `appendRows`.
 */
export async function widenColumns(
  { warehouse, versions, random }: TableStorage,
  version: TableVersion,
  types: ReadonlyMap<string, PrimitiveType>,
  nowMs: number,
): Promise<ReadonlySet<string>> {
  const { metadata } = version;
  const canReplace = replaceableColumnFilter(metadata);
  const kept = currentSchema(metadata).fields.filter((column) => types.has(column.name) && !canReplace(column));
  if (kept.length > 0) return new Set(kept.map(({ name }) => name));
  const snapshot = currentSnapshot(metadata);
  const manifests = await readCurrentManifests(warehouse, metadata);
  const deleted = await readDeletedRows(warehouse, manifests);
  const old = manifests.filter((each) => !isDeleteManifest(each)).flatMap(({ entries }) => entries);
  const bytes = old.reduce((sum, { data_file }) => sum + data_file.file_size_in_bytes, 0);
  const isLarge = Number(snapshot?.summary["total-records"] ?? 0) > rowsMax || bytes > bytesMax;
  if (deleted === undefined || isLarge || !old.every(rewritableFileFilter(metadata))) return new Set(types.keys());
  if (outdatedDataFileProblem(metadata, old) !== undefined) return new Set(types.keys());
  if ((await findFilesWithLossyReads(warehouse, metadata, old)).length > 0) return new Set(types.keys());
  let lastId = metadata["last-column-id"];
  const columns = currentSchema(metadata).fields.map((column): Column => {
    const type = types.get(column.name);
    return type === undefined ? column : { ...column, id: ++lastId, type };
  });
  const fields = currentSchema(metadata).fields.filter(isSupportedColumn);
  const conversions = fields.map(({ name, type }) => {
    const wider = types.get(name);
    return wider && createCellWidener(type, wider);
  });
  const file = new ParquetFileWriter(columns.filter(isSupportedColumn));
  const unfit = new Set<string>();
  for (const {
    data_file: { file_path: path },
  } of old) {
    for (const cells of readLiveRows(await warehouse.read(path), fields, deleted.get(path))) {
      const converted = fields.map(({ name }, index) => {
        const conversion = conversions[index];
        const values = conversion ? cells[index]?.map((cell) => conversion(cell)) : cells[index];
        if (conversion && values?.some((value) => value instanceof UnconvertibleCellValue)) unfit.add(name);
        return values as Cell[];
      });
      if (unfit.size === 0) file.add(converted);
    }
  }
  if (unfit.size > 0) return unfit;
  const stored = await storeDataFile({ warehouse, random }, metadata, file.finish(), nowMs);
  const schema = { ...currentSchema(metadata), "schema-id": nextSchemaId(metadata), fields: columns };
  const change = await prepareSnapshotCommit({ warehouse, random }, metadata, {
    operation: "replace",
    entries: [
      ...old.map((entry) => ({ ...entry, status: manifestEntryStatus.deleted, snapshot_id: null })),
      addedManifestEntry(stored),
    ],
    replaced: new Set(manifests.map(({ manifest }) => manifest.manifest_path)),
    schema,
    nowMs,
  });
  const updates = [
    { action: "add-schema", schema, "last-column-id": lastId },
    { action: "set-current-schema", "schema-id": -1 },
    ...change.updates,
    { action: "set-properties", updates: replacedColumnProperties(metadata, columns) },
  ] as const;
  await versions.commit(version, { requirements: change.requirements, updates, nowMs });
  return unfit;
}
