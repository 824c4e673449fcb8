/**
 * The types that the signatures of PostgreSQL's functions name, and tests of types. A type has a `kind`, which is its
 * form in JavaScript, and may have a `variant` of that kind: a `uuid` is a VARCHAR with other casts. The dialect
 * `postgresql` marks its types as `isExact`, for precise rules such as microseconds. The types here lack that mark.
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import { decimalPrecisionMax } from "../../../common/values/limits.ts";
import type { SecondDigits } from "../../../common/values/microseconds.ts";
import { intervalType, isInterval, openScale } from "../../../common/values/postgresql-types.ts";
import {
  bigintType,
  booleanType,
  type DecimalSqlType,
  doubleType,
  intType,
  type SqlType,
  timestampType,
  type Variant,
  varcharType,
} from "../../../common/values/sql-type.ts";

export { isInterval };

const variant = (type: SqlType, name: Variant): SqlType => ({ ...type, variant: name });

export const hasDate = (type: SqlType | null): boolean => type?.kind === "DATE" || type?.kind === "TIMESTAMP";

/** Whether the type is a date or time without a zone. */
export const isLocal = (type: SqlType | null): boolean =>
  type?.variant === "local" || type?.kind === "DATE" || type?.kind === "TIME";

export const isCitext = (type: SqlType | null): boolean => type?.variant === "opaque" && type.name === "citext";

export function decimalType(wholeDigits: number, scale: number): DecimalSqlType {
  const precision = Math.max(1, wholeDigits + scale);
  if (precision > decimalPrecisionMax)
    throw conditionError(
      "program_limit_exceeded",
      `The result could have more than ${decimalPrecisionMax} digits. Use a CAST to numeric(38, 10).`,
    );
  return { kind: "DECIMAL", precision, scale };
}

type TypeName =
  | ("boolean" | "int2" | "integer" | "bigint" | "double" | "text" | "json" | "jsonb" | "uuid" | "bytea" | "text[]")
  | ("date" | "time" | "timestamp" | "local" | "timestamptz" | "interval");

/** By their names in casts and signatures. `timestamp` is that of a column, and `local` one that is known to lack a zone. */
export const types: Readonly<Record<TypeName, SqlType> & { numeric: DecimalSqlType }> = {
  boolean: booleanType,
  int2: variant(intType, "int2"),
  integer: intType,
  bigint: bigintType,
  numeric: decimalType(30, openScale),
  double: doubleType,
  text: varcharType,
  json: variant(varcharType, "json"),
  jsonb: variant(varcharType, "jsonb"),
  uuid: variant(varcharType, "uuid"),
  bytea: { kind: "BYTES" },
  date: { kind: "DATE" },
  time: { kind: "TIME" },
  timestamp: timestampType,
  local: variant(timestampType, "local"),
  timestamptz: variant(timestampType, "timestamptz"),
  interval: intervalType,
  "text[]": { kind: "ARRAY", items: varcharType },
};

export const typesByName: ReadonlyMap<string, SqlType> = new Map(Object.entries(types));

const namesByKind: Partial<Record<SqlType["kind"], string>> = {
  INT: "integer",
  DECIMAL: "numeric",
  VARCHAR: "text",
  BYTES: "bytea",
};

/** The name by which casts and overloads are chosen. */
export function typeName(type: SqlType | null): string {
  if (type === null) return "unknown";
  if (isInterval(type)) return "interval";
  if (type.variant === "enum") return `enum ${type.name}`.trim();
  if (type.variant === "opaque") return `"${type.name}"`;
  return type.variant?.startsWith("json") ? "json" : (namesByKind[type.kind] ?? type.kind.toLowerCase());
}

export const secondDigitsOf = ({ isExact }: SqlType): SecondDigits => (isExact ? 6 : 3);
