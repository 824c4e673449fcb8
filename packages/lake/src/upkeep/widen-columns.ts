/**
 * Turns columns of whole numbers into columns of fractions when a record has one: prices are often whole at first.
 *
 * Iceberg does not allow that for a column, so a new one takes its name, and the rows are written again. Old snapshots
 * keep the old column. Large tables stay as they are: there the fractions stand in `kafka_unfit`.
 */
import { type Cell, type Column, isRecordColumn, isSupported } from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { entryStatus } from "../files/manifest.ts";
import { ParquetFile } from "../files/parquet-file.ts";
import type { TableAccess } from "../table/append-rows.ts";
import { addedEntry, storeDataFile } from "../table/data-files.ts";
import { currentManifests, deletedRows, isOfDeletes, isRewritable, readRows } from "../table/live-files.ts";
import { snapshotChange } from "../table/snapshot-changes.ts";
import { currentSchema, currentSnapshot, nextSchemaId } from "../table/table-metadata.ts";
import type { TableVersion } from "../table/table-versions.ts";

/** They are written again within a few seconds. */
const rowsMax = 500_000;

/** Returns the names of the columns of whole numbers for which there are fractions, except those in `others`. */
export function columnsWithFractions(
  columns: readonly Column[],
  records: Iterable<DecodedRecord>,
  others: ReadonlySet<string>,
): ReadonlySet<string> {
  const whole = new Set(
    columns
      .filter((column) => column.type === "long" && !isRecordColumn(column) && !others.has(column.name))
      .map(({ name }) => name),
  );
  const found = new Set<string>();
  for (const { fields, types } of records) {
    if (types !== undefined) continue;
    for (const name in fields) {
      const value = fields[name];
      if (typeof value === "number" && !Number.isInteger(value) && whole.has(name)) found.add(name);
    }
  }
  return found;
}

/**
 * Changes the columns with these names, or none and returns those that must stay as they are. Rejects like `appendRows`.
 */
export async function widenColumns(
  { warehouse, versions, random }: TableAccess,
  version: TableVersion,
  names: ReadonlySet<string>,
  nowMs: number,
): Promise<ReadonlySet<string>> {
  const { metadata } = version;
  const snapshot = currentSnapshot(metadata);
  const manifests = await currentManifests(warehouse, metadata);
  const deleted = await deletedRows(warehouse, manifests);
  const old = manifests.filter((each) => !isOfDeletes(each)).flatMap(({ entries }) => entries);
  const isLarge = Number(snapshot?.summary["total-records"] ?? 0) > rowsMax;
  if (deleted === undefined || isLarge || !old.every(isRewritable(metadata))) return names;
  let lastId = metadata["last-column-id"];
  const columns = currentSchema(metadata).fields.map(
    (column): Column => (names.has(column.name) ? { ...column, id: ++lastId, type: "double" } : column),
  );
  const fields = currentSchema(metadata).fields.filter(isSupported);
  const isChanged = (index: number) => names.has(fields[index]?.name ?? "");
  const file = new ParquetFile(columns.filter(isSupported));
  const rounded = new Set<string>();
  for (const entry of old) {
    for await (const cells of readRows(warehouse, entry, { columns: fields, deleted })) {
      for (const [index, { name }] of fields.entries())
        if (isChanged(index) && !cells[index]?.every(isExactFraction)) rounded.add(name);
      if (rounded.size === 0)
        file.add(cells.map((values, index) => (isChanged(index) ? values.map(fractionOf) : values)));
    }
  }
  if (rounded.size > 0) return rounded;
  const stored = await storeDataFile({ warehouse, random }, metadata.location, file.finish(), nowMs);
  const schema = { type: "struct", "schema-id": nextSchemaId(metadata), fields: columns } as const;
  const change = await snapshotChange({ warehouse, random }, metadata, {
    operation: "replace",
    entries: [
      ...old.map((entry) => ({ ...entry, status: entryStatus.deleted, snapshot_id: null })),
      addedEntry(stored),
    ],
    replaced: new Set(manifests.map(({ manifest }) => manifest.manifest_path)),
    schema,
    nowMs,
  });
  const updates = [
    { action: "add-schema", schema, "last-column-id": lastId },
    { action: "set-current-schema", "schema-id": -1 },
    ...change.updates,
  ] as const;
  await versions.commit(version, { requirements: change.requirements, updates, nowMs });
  return rounded;
}

function isExactFraction(value: Cell): boolean {
  return value === null || Number.isSafeInteger(Number(value));
}

function fractionOf(value: Cell): Cell {
  return value === null ? null : Number(value);
}
