/** The columns of a table: those that every table has, and their types as Iceberg names them. */

export type ColumnType =
  | "boolean"
  | "int"
  | "long"
  | "double"
  | "string"
  | "binary"
  | "date"
  | "time"
  | "timestamptz"
  | `decimal(${number}, ${number})`;

const supportedTypes = /^(?:boolean|int|long|double|string|binary|date|time|timestamptz|decimal\(.*\))$/;

/** A field of Iceberg's schema. */
export interface Column {
  readonly id: number;
  readonly name: string;
  readonly required: boolean;
  readonly type: ColumnType;
  readonly doc?: string;
}

/** The values of a column: bigints for `long`, `time` and `timestamptz`, unscaled bigints for decimals. */
export type Cell = boolean | number | bigint | string | Uint8Array | null;

/** Flat, because a struct costs more time and is awkward in SQL. Spark refuses columns named `_partition`. */
export const recordColumns = [
  { id: 1, name: "kafka_partition", required: false, type: "int" },
  { id: 2, name: "kafka_offset", required: false, type: "long" },
  { id: 3, name: "kafka_timestamp", required: false, type: "timestamptz" },
  { id: 4, name: "kafka_key", required: false, type: "string" },
  { id: 5, name: "kafka_headers", required: false, type: "string", doc: "JSON" },
  { id: 6, name: "kafka_unfit", required: false, type: "string", doc: "JSON of what does not fit into the columns" },
] as const satisfies readonly Column[];

const recordColumnIds: ReadonlySet<number> = new Set(recordColumns.map(({ id }) => id));

/** Whether the column is one that every table has. */
export function isRecordColumn({ id }: Column): boolean {
  return recordColumnIds.has(id);
}

/** Other engines can add columns of any type, such as lists. Samsa's files do not have those, which engines read as null. */
export function isSupported({ type }: Column): boolean {
  return typeof type === "string" && supportedTypes.test(type);
}

/** Engines ignore the case of names. */
export function nameKey(name: string): string {
  return name.toLowerCase();
}

export function decimalIn(type: ColumnType): { readonly precision: number; readonly scale: number } | undefined {
  const [, precision, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(type) ?? [];
  return precision === undefined ? undefined : { precision: Number(precision), scale: Number(scale) };
}
