/**
 * `SqlType`, the type of a column or an expression. Its `kind` is one of ksqlDB's types, and says which JavaScript
 * values it has. PostgreSQL's further types add details to a kind: `uuid` is a VARCHAR with the variant `uuid`.
 */

/** The type of a column or an expression. A type from CREATE TYPE is already replaced by its definition. */
export type SqlType = PrimitiveSqlType | DecimalSqlType | ArraySqlType | MapSqlType | StructSqlType;

/**
 * A type of PostgreSQL that has the values of its kind, but other casts, operators or JSON. `local` is a timestamp
 * without a zone. `decimal` has a declared scale, and `numeric` shows no trailing zeros. `opaque` is only passed through.
 */
export type Variant =
  | ("int2" | "float4" | "decimal" | "numeric")
  | ("varchar" | "char" | "json" | "jsonb" | "uuid" | "enum" | "opaque")
  | ("date" | "time" | "local" | "timestamptz" | "interval");

/** Returns the offset from UTC at an instant. Both are milliseconds. */
export type Zone = (ms: number) => number;

/** How texts are compared. */
export interface Collation {
  readonly name: string;
  /** Collations of one version have the same keys, on any server. Only such keys may be stored. */
  readonly version?: string | undefined;
  /** Different texts can be equal, such as `a` and `A`. They then have one key. */
  readonly isLoose?: boolean;
  /** Undefined for the order of code points, and for a collation that is not supported. */
  readonly keyOf?: (text: string) => string | readonly number[];
  /** A quick comparison. It returns 0 if only the keys can decide. */
  readonly compareLetters?: ((one: string, other: string) => number) | undefined;
  /** The keys of all texts that begin with this one begin with the result. */
  readonly prefixOf?: ((text: string) => string) | undefined;
}

/** Where a text's collation comes from. If texts with two collations meet, the later origin in this list wins. */
export const collationOrigins = ["constant", "own column", "database", "column", "COLLATE"] as const;
export type CollationOrigin = (typeof collationOrigins)[number];

/** Only columns of the dialect `postgresql` keep these. ksqlDB's dialect has them only within an expression. */
interface PostgresqlDetails {
  readonly variant?: Variant | undefined;
  /** The length of a text, or the decimal places of a second. */
  readonly modifier?: number | undefined;
  /** The type has the rules of the dialect `postgresql`, such as microseconds. ksqlDB's dialect never sets this. */
  readonly isExact?: true;
  /** The type in the database, such as `money` or `bit(8)`, if the connector has converted the value to another one. */
  readonly databaseType?: string | undefined;
  /** Set for an operand that an expression turns into text or JSON, which then has PostgreSQL's form. */
  readonly isPrinted?: true;
  /** A far timestamp or interval has only milliseconds; see cut-times.ts. */
  readonly isCut?: true;
  /** Set for a text inside a query that has COLLATE, or reads a table with collations. */
  readonly collation?: Collation | undefined;
  readonly collationOrigin?: CollationOrigin | undefined;
  /** Set for an instant inside a query whose session is not in UTC. Its casts, texts and functions use it. */
  readonly zone?: Zone | undefined;
  /** The name of an enum or an opaque type. */
  readonly name?: string;
  /** The labels of an enum, in their order. */
  readonly labels?: readonly string[];
  /** Set for the types of `pg_catalog` that only drivers tell from an integer or a text. */
  readonly systemName?: "oid" | "char";
  /** Set for `regclass` and its like. `normalize` returns the name for an OID or for any spelling. */
  readonly objectName?: { normalize(value: string | number): string; oidOf?(name: string): number };
}

export interface PrimitiveSqlType extends PostgresqlDetails {
  readonly kind: "BOOLEAN" | "INT" | "BIGINT" | "DOUBLE" | "VARCHAR" | "BYTES" | "DATE" | "TIME" | "TIMESTAMP";
}

export interface DecimalSqlType extends PostgresqlDetails {
  readonly kind: "DECIMAL";
  /** The total number of digits. */
  readonly precision: number;
  /** The number of decimal places. */
  readonly scale: number;
}

export interface ArraySqlType extends PostgresqlDetails {
  readonly kind: "ARRAY";
  readonly items: SqlType;
}

export interface MapSqlType extends PostgresqlDetails {
  readonly kind: "MAP";
  readonly keys: SqlType;
  readonly values: SqlType;
}

export interface StructSqlType extends PostgresqlDetails {
  readonly kind: "STRUCT";
  readonly fields: readonly StructField[];
}

export interface StructField {
  readonly name: string;
  readonly type: SqlType;
}

export const booleanType: SqlType = { kind: "BOOLEAN" };
export const intType: SqlType = { kind: "INT" };
export const bigintType: SqlType = { kind: "BIGINT" };
export const doubleType: SqlType = { kind: "DOUBLE" };
export const varcharType: SqlType = { kind: "VARCHAR" };
export const timestampType: SqlType = { kind: "TIMESTAMP" };

/** ksqlDB's names where they differ. */
const shownWords: Partial<Record<SqlType["kind"], string>> = { INT: "INTEGER", VARCHAR: "STRING" };

/** The name of the type as in ksqlDB: `ARRAY<STRING>`. */
export function formatSqlType(type: SqlType): string {
  switch (type.kind) {
    case "DECIMAL":
      return `DECIMAL(${type.precision}, ${type.scale})`;
    case "ARRAY":
      return `ARRAY<${formatSqlType(type.items)}>`;
    case "MAP":
      return `MAP<${formatSqlType(type.keys)}, ${formatSqlType(type.values)}>`;
    case "STRUCT":
      return `STRUCT<${type.fields.map((field) => `\`${field.name}\` ${formatSqlType(field.type)}`).join(", ")}>`;
    default:
      return shownWords[type.kind] ?? type.kind;
  }
}

export function isSameType(one: SqlType, other: SqlType): boolean {
  return one === other || formatSqlType(one) === formatSqlType(other);
}

/** Whether JSON has several forms for values of the type, so that only a schema specifies how to read them. */
export function hasAmbiguousJsonForm(type: SqlType): boolean {
  if (type.kind === "ARRAY") return hasAmbiguousJsonForm(type.items);
  if (type.kind === "MAP") return hasAmbiguousJsonForm(type.values);
  if (type.kind === "STRUCT") return type.fields.some((field) => hasAmbiguousJsonForm(field.type));
  return ["DATE", "TIME", "TIMESTAMP", "DECIMAL", "BYTES"].includes(type.kind);
}

export const isInteger = ({ kind }: SqlType): boolean => kind === "INT" || kind === "BIGINT";
export const isMoment = ({ kind }: SqlType): boolean => kind === "DATE" || kind === "TIME" || kind === "TIMESTAMP";
