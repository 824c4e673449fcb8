/** The columns of a table: those that every table has, and their types as Iceberg names them. */
import type { Value } from "@samsa/values";

export type PrimitiveType =
  | "boolean"
  | "int"
  | "long"
  | "float"
  | "double"
  | "string"
  | "uuid"
  | "binary"
  | "date"
  | "time"
  | "timestamp"
  | "timestamptz"
  | `decimal(${number}, ${number})`;

export interface StructColumnType {
  readonly type: "struct";
  readonly fields: readonly Column[];
}

export interface ListColumnType {
  readonly type: "list";
  readonly "element-id": number;
  readonly element: ColumnType;
  readonly "element-required": boolean;
}

export interface MapColumnType {
  readonly type: "map";
  readonly "key-id": number;
  readonly key: ColumnType;
  readonly "value-id": number;
  readonly value: ColumnType;
  readonly "value-required": boolean;
}

export type ColumnType = PrimitiveType | StructColumnType | ListColumnType | MapColumnType;

const supportedTypes =
  /^(?:boolean|int|long|float|double|string|uuid|binary|date|time(?:stamp(?:tz)?)?|decimal\(.*\))$/;

/** A field of Iceberg's schema. */
export interface Column {
  readonly id: number;
  readonly name: string;
  readonly required: boolean;
  readonly type: ColumnType;
  readonly doc?: string;
  /** Only other engines set defaults. This one is the value in files that do not have the column. */
  readonly "initial-default"?: unknown;
  readonly "write-default"?: unknown;
}

/** A value of a column, in the form of the package `values`. Times are in microseconds. */
export type Cell = Value;

/** Flat, because a struct costs more time and is awkward in SQL. Spark refuses columns named `_partition`. */
export const kafkaMetadataColumns = [
  { id: 1, name: "kafka_partition", required: false, type: "int" },
  { id: 2, name: "kafka_offset", required: false, type: "long" },
  { id: 3, name: "kafka_timestamp", required: false, type: "timestamptz" },
  { id: 4, name: "kafka_key", required: false, type: "string" },
  { id: 5, name: "kafka_headers", required: false, type: "string", doc: "JSON" },
  { id: 6, name: "kafka_unfit", required: false, type: "string", doc: "JSON of what does not fit into the columns" },
] as const satisfies readonly Column[];

const recordColumnIds: ReadonlySet<number> = new Set(kafkaMetadataColumns.map(({ id }) => id));

/** Whether the column is one that every table has. */
export function isKafkaMetadataColumn({ id }: Pick<Column, "id">): boolean {
  return recordColumnIds.has(id);
}

/** The fields of a struct, the element of a list, or the key and the value of a map. */
export function childColumnsOf(type: ColumnType): readonly Column[] {
  if (typeof type === "string") return [];
  if (type.type === "struct") return type.fields;
  if (type.type === "list")
    return [{ id: type["element-id"], name: "element", required: type["element-required"], type: type.element }];
  return [
    { id: type["key-id"], name: "key", required: false, type: type.key },
    { id: type["value-id"], name: "value", required: type["value-required"], type: type.value },
  ];
}

/** The columns, each followed by everything that is nested in it. */
export function flattenColumns(columns: readonly Column[]): readonly Column[] {
  return columns.flatMap((column) => [column, ...flattenColumns(childColumnsOf(column.type))]);
}

/**
 * Other engines can add columns of any type, such as `fixed[16]` or a struct with required fields. Samsa's files do not
 * have those, and engines read them as null.
 */
export function isSupportedColumn({ type }: Column): boolean {
  if (typeof type === "string") return supportedTypes.test(type);
  const children = childColumnsOf(type);
  return children.length > 0 && children.every((child) => !child.required && isSupportedColumn(child));
}

/** Engines ignore the case of names. */
export function normalizeColumnName(name: string): string {
  return name.toLowerCase();
}

export function parseDecimalType(type: ColumnType): { readonly precision: number; readonly scale: number } | undefined {
  const [, precision, scale] = (typeof type === "string" && /^decimal\((\d+), ?(\d+)\)$/.exec(type)) || [];
  return precision === undefined ? undefined : { precision: Number(precision), scale: Number(scale) };
}
