/** Chooses the SQL type of a new column. */
import { isRawJsonNumber, type Type } from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import { logicalTypeNames } from "../../connector/values/logical-names.ts";

/** For the names of schemas that specify more than a type of `values` can. */
const typesByName: ReadonlyMap<string | undefined, string> = new Map([
  [logicalTypeNames.timestamp, "timestamp"],
  ["io.debezium.time.ZonedTime", "timetz"],
  ["io.debezium.time.MicroDuration", "interval"],
  ["io.debezium.time.Interval", "interval"],
  ["io.debezium.data.Xml", "xml"],
  ["io.debezium.data.Bits", "varbit"],
  ["io.debezium.data.Tsvector", "tsvector"],
  ["io.debezium.data.geometry.Point", "point"],
]);

const typesByKind: Readonly<Record<Type["kind"], string>> = {
  boolean: "boolean",
  string: "text",
  bytes: "bytea",
  uuid: "uuid",
  int8: "smallint",
  int16: "smallint",
  int32: "integer",
  int64: "bigint",
  uint32: "bigint",
  uint64: "numeric(20,0)",
  decimal: "numeric",
  numeric: "numeric",
  float32: "real",
  float64: "double precision",
  date: "date",
  time: "time",
  timestamp: "timestamp",
  timestamptz: "timestamptz",
  json: "jsonb",
  list: "jsonb",
  map: "jsonb",
  struct: "jsonb",
  union: "jsonb",
};

export const numericDigitsMax = 1000;

/** Returns undefined while the type is unknown: the value is null and has none. */
export function inferPostgresColumnType({ value, schema, type, sourceType }: TypedColumnValue): string | undefined {
  // MariaDB's and MySQL's binary columns are listed as text if they are written as hexadecimal or base64.
  if (sourceType === "text" && type?.kind === "bytes") return "bytea";
  // The source names an array of a domain over an array like a plain array, whose inner lists must have the same length.
  const isNested = type?.kind === "list" && type.items.kind === "list";
  if (sourceType !== undefined && !isNested) return sourceType;
  if (type !== undefined) return sqlTypeOf(type, schema);
  if (value === null || value === undefined) return undefined;
  if (typeof value === "boolean") return "boolean";
  // The next value may have a fraction.
  if (typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value)) return "numeric";
  return typeof value === "string" ? "text" : Buffer.isBuffer(value) ? "bytea" : "jsonb";
}

function sqlTypeOf(type: Type, schema: Schema | undefined): string {
  const bitLength = bitLengthOf(schema);
  if (bitLength !== undefined) return `varbit(${bitLength})`;
  const named = typesByName.get(schema?.name);
  if (named !== undefined) return named;
  // The inner lists of a PostgreSQL array must have the same length.
  if (type.kind === "list" && type.items.kind !== "list") return `${sqlTypeOf(type.items, schema?.items)}[]`;
  if (type.kind !== "decimal") return typesByKind[type.kind];
  const { precision, scale } = type;
  const isAssumed = schema?.name === logicalTypeNames.decimal && !schema.parameters?.["connect.decimal.precision"];
  const isValid = scale >= 0 && scale <= precision && precision <= numericDigitsMax;
  return isValid && !isAssumed ? `numeric(${precision},${scale})` : "numeric";
}

/** Debezium's bytes lack leading zeros. Its length 2147483647 stands for no limit. */
export function bitLengthOf(schema: Schema | undefined): number | undefined {
  const length = schema?.name === "io.debezium.data.Bits" ? Number(schema.parameters?.length) : 0;
  return length > 0 && length < 2 ** 31 - 1 ? length : undefined;
}

/** Types come from records, so they are checked before they are part of a statement. */
export const isSafeTypeName = (type: string): boolean =>
  /^"?[a-z_][\w.]*"?(?: varying| precision)?(?:\(\d+(?:,-?\d+)?\))?(?: with(?:out)? time zone)?(?:\[\])*$/i.test(type);
