/** The types of values. Own types are already resolved. */

export type SqlType = PlainSqlType | DecimalSqlType | ArraySqlType | MapSqlType | StructSqlType;

export interface PlainSqlType {
  readonly kind: "BOOLEAN" | "INT" | "BIGINT" | "DOUBLE" | "VARCHAR" | "BYTES" | "DATE" | "TIME" | "TIMESTAMP";
}

export interface DecimalSqlType {
  readonly kind: "DECIMAL";
  /** The total number of digits. */
  readonly precision: number;
  /** The number of decimal places. */
  readonly scale: number;
}

export interface ArraySqlType {
  readonly kind: "ARRAY";
  readonly items: SqlType;
}

export interface MapSqlType {
  readonly kind: "MAP";
  readonly keys: SqlType;
  readonly values: SqlType;
}

export interface StructSqlType {
  readonly kind: "STRUCT";
  readonly fields: readonly StructField[];
}

export interface StructField {
  readonly name: string;
  readonly type: SqlType;
}

export const boolean: SqlType = { kind: "BOOLEAN" };
export const int: SqlType = { kind: "INT" };
export const bigint: SqlType = { kind: "BIGINT" };
export const double: SqlType = { kind: "DOUBLE" };
export const varchar: SqlType = { kind: "VARCHAR" };
export const timestamp: SqlType = { kind: "TIMESTAMP" };

/** ksqlDB's names where they differ. */
const shownWords: Partial<Record<SqlType["kind"], string>> = { INT: "INTEGER", VARCHAR: "STRING" };

/** The name of the type as in ksqlDB: `ARRAY<STRING>`. */
export function typeText(type: SqlType): string {
  switch (type.kind) {
    case "DECIMAL":
      return `DECIMAL(${type.precision}, ${type.scale})`;
    case "ARRAY":
      return `ARRAY<${typeText(type.items)}>`;
    case "MAP":
      return `MAP<${typeText(type.keys)}, ${typeText(type.values)}>`;
    case "STRUCT":
      return `STRUCT<${type.fields.map((field) => `\`${field.name}\` ${typeText(field.type)}`).join(", ")}>`;
    default:
      return shownWords[type.kind] ?? type.kind;
  }
}

export function isSameType(one: SqlType, other: SqlType): boolean {
  return typeText(one) === typeText(other);
}

/** Whether JSON has several forms for values of the type, so that only a schema says how to read them. */
export function needsEncoding(type: SqlType): boolean {
  if (type.kind === "ARRAY") return needsEncoding(type.items);
  if (type.kind === "MAP") return needsEncoding(type.values);
  if (type.kind === "STRUCT") return type.fields.some((field) => needsEncoding(field.type));
  return ["DATE", "TIME", "TIMESTAMP", "DECIMAL", "BYTES"].includes(type.kind);
}
