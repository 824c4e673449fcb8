/** Maps the types of values to those of Iceberg's columns, and back. */
import { isNestedType, type NestedType, sqlTypeOfColumn, type Type } from "@samsa/values";
import { type ColumnType, type PrimitiveType, parseDecimalType } from "./column.ts";

const precisionMax = 38;

const primitiveTypes: Readonly<Record<Exclude<Type, NestedType>["kind"], PrimitiveType>> = {
  boolean: "boolean",
  int8: "int",
  int16: "int",
  int32: "int",
  int64: "long",
  uint32: "long",
  uint64: "decimal(20, 0)",
  float32: "float",
  float64: "double",
  decimal: "string",
  numeric: "decimal(38, 18)",
  string: "string",
  json: "string",
  uuid: "uuid",
  bytes: "binary",
  date: "date",
  time: "time",
  timestamp: "timestamp",
  timestamptz: "timestamptz",
};

/** Nested types and decimals with more than 38 digits are text. */
export function toIcebergPrimitiveType(type: Type): PrimitiveType {
  if (isNestedType(type)) return "string";
  if (type.kind !== "decimal") return primitiveTypes[type.kind];
  return decimalType(Math.max(0, type.precision - type.scale), Math.max(0, type.scale)) ?? "string";
}

/** The fewest whole digits with which a decimal column is more useful than text. */
const wholeDigitsMin = 12;
/** The places of most quotients and averages in a view. */
const quotientScale = 20;

/** Returns the row's type with decimals that Iceberg has. A value with more whole digits does not fit its column. */
export function withIcebergPrecision(row: Type | undefined): Type | undefined {
  if (row?.kind !== "struct") return row;
  const narrowed = (type: Type): Type => {
    if (type.kind === "list" && sqlTypeOfColumn(type) !== undefined) return { ...type, items: narrowed(type.items) };
    if (type.kind === "numeric")
      return { ...type, kind: "decimal", precision: precisionMax, scale: quotientScale, encoding: "number" };
    return type.kind === "decimal" && type.scale <= precisionMax - wholeDigitsMin
      ? { ...type, precision: Math.min(type.precision, precisionMax) }
      : type;
  };
  return { ...row, fields: row.fields.map((field) => ({ ...field, type: narrowed(field.type) })) };
}

function decimalType(wholeDigits: number, scale: number): PrimitiveType | undefined {
  return wholeDigits + scale <= precisionMax ? `decimal(${wholeDigits + scale}, ${scale})` : undefined;
}

const valueTypes: Readonly<Record<string, Type>> = {
  boolean: { kind: "boolean" },
  int: { kind: "int32" },
  long: { kind: "int64" },
  float: { kind: "float32" },
  double: { kind: "float64" },
  uuid: { kind: "uuid" },
  binary: { kind: "bytes" },
  date: { kind: "date" },
  time: { kind: "time", digits: 6 },
  timestamp: { kind: "timestamp", digits: 6 },
  timestamptz: { kind: "timestamptz", digits: 6 },
};
const text: Type = { kind: "string" };

/**
 * The type of a column's cells. Where `source` has values without a type, text is their JSON, so that "12" and 12 remain
 * different.
 */
export function valueTypeOfColumn(column: ColumnType, source?: Type): Type {
  if (typeof column === "string") {
    if (column === "string") return source?.kind === "json" ? source : text;
    return valueTypes[column] ?? { kind: "decimal", precision: 1, scale: 0, ...parseDecimalType(column) };
  }
  if (column.type === "list")
    return {
      kind: "list",
      items: valueTypeOfColumn(column.element, source?.kind === "list" ? source.items : undefined),
    };
  if (column.type === "map") {
    const values = valueTypeOfColumn(column.value, source?.kind === "map" ? source.values : undefined);
    return { kind: "map", keys: valueTypeOfColumn(column.key), values };
  }
  const sources = new Map(structOrUnionFieldsOf(source)?.map(({ name, type }) => [name, type]));
  const fields = column.fields.map(({ name, type }) => ({ name, type: valueTypeOfColumn(type, sources.get(name)) }));
  return { kind: "struct", fields };
}

/** A union is a struct with a field for each branch. */
export function structOrUnionFieldsOf(
  type: Type | undefined,
): readonly { readonly name: string; readonly type: Type }[] | undefined {
  return type?.kind === "struct" ? type.fields : type?.kind === "union" ? type.branches : undefined;
}

/** Returns the type that Iceberg lets the column take without new files, if that has more of the values of `needed`. */
export function findIcebergTypePromotion(column: PrimitiveType, needed: PrimitiveType): PrimitiveType | undefined {
  if ((column === "int" && needed === "long") || (column === "float" && needed === "double")) return needed;
  const [from, to] = [parseDecimalType(column), parseDecimalType(needed)];
  return from && to && from.scale === to.scale && from.precision < to.precision ? needed : undefined;
}

const integerDigits: Readonly<Record<string, number>> = { int: 10, long: 19 };

/** Returns a type for the values of both, which the column can only take if its rows are written again. */
export function findTypeForColumnRewrite(column: PrimitiveType, needed: PrimitiveType): PrimitiveType | undefined {
  const digits = integerDigits[column];
  if (digits !== undefined && (needed === "float" || needed === "double")) return "double";
  if (needed === "timestamp" || needed === "timestamptz")
    return ["string", "date"].includes(column) ? needed : undefined;
  const from = digits === undefined ? parseDecimalType(column) : { precision: digits, scale: 0 };
  const to = parseDecimalType(needed);
  if (from === undefined || to === undefined || (digits === undefined && from.scale === to.scale)) return undefined;
  const scale = Math.max(from.scale, to.scale);
  const wholeDigits = Math.max(from.precision - from.scale, to.precision - to.scale);
  const precision = Math.min(wholeDigits + scale, precisionMax);
  return scale > from.scale || precision > from.precision ? `decimal(${precision}, ${scale})` : undefined;
}
