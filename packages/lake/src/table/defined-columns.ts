/**
 * The columns of a table that follows a table of a database. The source sends all rows again after a change of type, so
 * a new column can take the name of the old one. Earlier snapshots keep the old column.
 *
 * Invariant: only a record replaces a column that has values. The definition could arrive after the rows were sent again.
 */
import { messageOf } from "@samsa/env";
import { parseType, type Type } from "@samsa/values";
import { type ColumnType, childColumnsOf, isKafkaMetadataColumn } from "../columns/column.ts";
import { findIcebergTypePromotion, structOrUnionFieldsOf } from "../columns/column-types.ts";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { NestedSchemaEvolution } from "../columns/nested-evolution.ts";
import { type EvolvedColumns, evolveColumns } from "../columns/schema-evolution.ts";
import { LakeError } from "../lake-error.ts";
import { replaceableColumnFilter } from "./supported-features.ts";
import { currentSchema, currentSnapshot, type TableMetadata, unfitRowsProperty } from "./table-metadata.ts";

export const definedProperty = { "samsa.defined": "true" } as const;

export function columnsOfNewestRecord(
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
  listed: FieldTypes,
): EvolvedColumns {
  let newest: DecodedRecord | undefined;
  for (const each of records)
    if (
      each.types !== undefined &&
      (newest === undefined || each.partition === newest.partition || each.timestampMs >= newest.timestampMs)
    )
      newest = each;
  return withTypes(metadata, newest?.types ?? new Map(), listed);
}

/** Throws `LakeError` if the definition is invalid. */
export function columnsOfDefinition(metadata: TableMetadata, definition: string, listed: FieldTypes): EvolvedColumns {
  const types = parseDefinition(definition);
  const summary = currentSnapshot(metadata)?.summary;
  const isEmpty = summary === undefined || summary["total-records"] === "0";
  return evolveColumns(withTypes(metadata, isEmpty ? types : new Map(), listed), [], {
    listed: new Map([...types, ...listed]),
  });
}

function parseDefinition(text: string): FieldTypes {
  try {
    return new Map(structOrUnionFieldsOf(parseType(text))?.map(({ name, type }): [string, Type] => [name, type]));
  } catch (cause) {
    throw new LakeError("waiting", `The topic's setting samsa.table.definition is invalid: ${messageOf(cause)}`, {
      cause,
    });
  }
}

/** Columns stay if a user has listed them, or has built on them in an engine. */
function withTypes(metadata: TableMetadata, types: FieldTypes, listed: FieldTypes): EvolvedColumns {
  const { fields } = currentSchema(metadata);
  let lastId = metadata["last-column-id"];
  const columns = fields.map((column) => {
    const type = types.get(column.name);
    if (type === undefined || isKafkaMetadataColumn(column) || listed.has(column.name)) return column;
    const growth = new NestedSchemaEvolution([], lastId);
    const needed = growth.column(column.name, type);
    if (isCompatible(column.type, needed.type) || !replaceableColumnFilter(metadata)(column)) return column;
    lastId = growth.lastId;
    return { ...column, ...needed };
  });
  return { columns, lastId };
}

/** Whether the types are equal, or Iceberg can promote one to the other. */
function isCompatible(a: ColumnType, b: ColumnType): boolean {
  if (typeof a === "string" && typeof b === "string")
    return (
      a.replace(" ", "") === b.replace(" ", "") ||
      (findIcebergTypePromotion(a, b) ?? findIcebergTypePromotion(b, a)) !== undefined
    );
  if (typeof a === "string" || typeof b === "string" || a.type !== b.type) return false;
  return childColumnsOf(a).every(({ name, type }) =>
    isCompatible(type, childColumnsOf(b).find((each) => each.name === name)?.type ?? type),
  );
}

export function unfitCopyWarning({ properties }: TableMetadata): string | undefined {
  const rows = Number(properties[unfitRowsProperty] ?? 0);
  if (rows === 0 || properties["samsa.defined"] === undefined) return undefined;
  return `Values of the database do not fit their columns, and are only in kafka_unfit. Rows with such values: ${rows}.`;
}
