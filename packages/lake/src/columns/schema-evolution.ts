/**
 * Adds columns for fields that a table does not have yet, and extends those that it has. The first records with a field
 * decide about its type. Within one commit any wider type can still replace it.
 */
import type { Type } from "@samsa/values";
import { columnTypeOfJson } from "./cells.ts";
import {
  type Column,
  childColumnsOf,
  isKafkaMetadataColumn,
  isSupportedColumn,
  kafkaMetadataColumns,
  normalizeColumnName,
} from "./column.ts";
import {
  findIcebergTypePromotion,
  findTypeForColumnRewrite,
  toIcebergPrimitiveType,
  valueTypeOfColumn,
} from "./column-types.ts";
import {
  CarriedOverFieldValue,
  type DecodedRecord,
  type FieldTypes,
  UnconvertibleFieldValue,
} from "./decoded-record.ts";
import { isValidColumnName, NestedSchemaEvolution } from "./nested-evolution.ts";

/** Records whose keys are data, such as user names, would otherwise create columns without end. */
export const tableColumnsMax = 500;
/** If a commit has more new fields than there is room for, only those in this share of its records get columns. */
const commonShare = 0.01;

export interface EvolvedColumns {
  /** The fields of the records, then those that every table has. */
  readonly columns: readonly Column[];
  readonly lastId: number;
}

export const initialColumns: EvolvedColumns = { columns: kafkaMetadataColumns, lastId: kafkaMetadataColumns.length };

export interface SchemaEvolutionOptions {
  /** The types of `--columns`. Those of records do not change such a column. */
  readonly listed?: FieldTypes;
  /** The other records of the commit, which have no new fields. */
  readonly scanned?: number;
}

interface NewField {
  readonly name: string;
  type: Type;
  /** The records that have it. */
  records: number;
}

export function evolveColumns(
  current: EvolvedColumns,
  records: readonly DecodedRecord[],
  { listed = new Map(), scanned = 0 }: SchemaEvolutionOptions = {},
): EvolvedColumns {
  const room = Math.max(0, tableColumnsMax - current.columns.length);
  const declared = countRecordsByFieldTypes(records);
  const fields = room === 0 ? [] : newFields(current.columns, records, { listed, declared });
  // Generated keys must not take the room of the fields that come later.
  const recordsMin = fields.length <= room ? 0 : (records.length + scanned) * commonShare;
  const added = fields.filter((field) => field.records >= recordsMin).slice(0, room);
  const growth = new NestedSchemaEvolution(current.columns, current.lastId);
  const grown = [
    ...current.columns.filter((column) => !isKafkaMetadataColumn(column)),
    ...added.map(({ name, type }) => growth.column(name, type)),
  ].map((column) => {
    let { type } = column;
    for (const types of listed.has(column.name) ? [listed] : declared.keys()) {
      const other = types.get(column.name);
      if (other !== undefined && isSupportedColumn(column)) type = growth.grown(type, other);
    }
    return { ...column, type };
  });
  const own = withUniquePaths(current, grown);
  const byId = new Map(own.map((column) => [column.id, column]));
  // Another engine may have moved a column.
  const columns = own.every(({ id }) => id <= current.lastId)
    ? current.columns.map((column) => byId.get(column.id) ?? column)
    : [...own, ...current.columns.filter(isKafkaMetadataColumn)];
  return { columns, lastId: growth.lastId };
}

/**
 * Engines refuse a schema with both a column `a.b` and a field `b` in a struct `a`. A column that would repeat a path
 * keeps its earlier type. A new one becomes JSON text, or is left out if its own name is taken.
 */
function withUniquePaths(current: EvolvedColumns, grown: readonly Column[]): readonly Column[] {
  const taken = new Set(pathsOf(current.columns, 0));
  const take = (column: Column): boolean => {
    const paths = pathsOf([column], current.lastId + 1);
    if (new Set(paths).size < paths.length || paths.some((path) => taken.has(path))) return false;
    for (const path of paths) taken.add(path);
    return true;
  };
  return grown.flatMap((column) => {
    if (take(column)) return [column];
    const fallback: Column = current.columns.find(({ id }) => id === column.id) ?? { ...column, type: "string" };
    return take(fallback) ? [fallback] : [];
  });
}

/** The full names of the columns and nested fields with at least this id. */
function pathsOf(columns: readonly Column[], idMin: number, prefix = ""): readonly string[] {
  return columns.flatMap(({ id, name, type }) => {
    const path = prefix + normalizeColumnName(name);
    return [...(id < idMin ? [] : [path]), ...pathsOf(childColumnsOf(type), idMin, `${path}.`)];
  });
}

/** The different types of these records, each with the number of its records. Tombstones add no columns. */
export function countRecordsByFieldTypes(records: readonly DecodedRecord[]): ReadonlyMap<FieldTypes, number> {
  const counts = new Map<FieldTypes, number>();
  for (const { types, isTombstone } of records)
    if (types !== undefined && isTombstone !== true) counts.set(types, (counts.get(types) ?? 0) + 1);
  return counts;
}

function newFields(
  columns: readonly Column[],
  records: readonly DecodedRecord[],
  { listed, declared }: { readonly listed: FieldTypes; readonly declared: ReadonlyMap<FieldTypes, number> },
): readonly NewField[] {
  const known = new Set(columns.flatMap(({ name }) => [name, normalizeColumnName(name)]));
  const found = new Map<string, NewField>();
  const add = (name: string, type: Type, count: number): void => {
    const key = normalizeColumnName(name);
    if (known.has(key) || !isValidColumnName(name)) return;
    const field = found.get(key) ?? { name, type, records: 0 };
    if (field.type !== type && !listed.has(field.name)) field.type = widerType(field.type, type);
    field.records += count;
    found.set(key, field);
  };
  for (const [name, type] of listed) add(name, type, Number.POSITIVE_INFINITY);
  for (const [types, count] of declared) for (const [name, type] of types) add(name, type, count);
  for (const { fields, types, expected, isTombstone } of records) {
    if (isTombstone === true) continue;
    for (const name of fields?.keys() ?? []) {
      if (known.has(name)) continue;
      const value = fields?.get(name);
      if (value === null || value instanceof UnconvertibleFieldValue || types?.has(name) === true) continue;
      const own = expected?.get(name) ?? columnTypeOfJson(value);
      if (own !== undefined) add(name, value instanceof CarriedOverFieldValue ? value.type : valueTypeOfColumn(own), 1);
    }
  }
  return [...found.values()];
}

/** Text stays text, because other text may follow. */
function widerType(one: Type, other: Type): Type {
  const [column, needed] = [toIcebergPrimitiveType(one), toIcebergPrimitiveType(other)];
  const wider =
    column === "string"
      ? undefined
      : (findIcebergTypePromotion(column, needed) ?? findTypeForColumnRewrite(column, needed));
  return wider === undefined ? one : valueTypeOfColumn(wider);
}
