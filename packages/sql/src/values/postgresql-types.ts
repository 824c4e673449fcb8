/** PostgreSQL's types as SqlTypes, and their names. */
import { type DataType, printDataType } from "../parser/data-types.ts";
import type { PostgresqlTypeName } from "../parser/postgresql-types.ts";
import type { TextRange } from "../parser/tree.ts";
import { bigintType, booleanType, doubleType, intType, type SqlType, varcharType } from "./sql-type.ts";

const intervalField = "interval in ms";

export const intervalType: SqlType = {
  kind: "STRUCT",
  fields: [intervalField, "months", "days"].map((name) => ({ name, type: bigintType })),
};

export function isInterval(type: SqlType | null): boolean {
  return type?.kind === "STRUCT" && type.fields[0]?.name === intervalField;
}

export const opaqueType = (name: string): SqlType => ({ kind: "VARCHAR", variant: "opaque", name });

/** Without modifiers. */
export const postgresqlTypes: Readonly<Record<PostgresqlTypeName, SqlType>> = {
  boolean: booleanType,
  smallint: { kind: "INT", variant: "int2" },
  integer: intType,
  bigint: bigintType,
  real: { kind: "DOUBLE", variant: "float4" },
  "double precision": doubleType,
  float: doubleType,
  // It holds an integer of 256 bits, and the product of two quotients.
  numeric: { kind: "DECIMAL", precision: 120, scale: 40, variant: "numeric" },
  text: varcharType,
  varchar: { kind: "VARCHAR", variant: "varchar" },
  char: { kind: "VARCHAR", variant: "char", modifier: 1 },
  bpchar: { kind: "VARCHAR", variant: "char" },
  bytea: { kind: "BYTES" },
  date: { kind: "DATE", variant: "date" },
  time: { kind: "TIME", variant: "time", hasMicroseconds: true },
  timestamp: { kind: "TIMESTAMP", variant: "local", hasMicroseconds: true },
  timestamptz: { kind: "TIMESTAMP", variant: "timestamptz", hasMicroseconds: true },
  interval: { ...intervalType, variant: "interval", hasMicroseconds: true },
  json: { kind: "VARCHAR", variant: "json" },
  jsonb: { kind: "VARCHAR", variant: "jsonb" },
  uuid: { kind: "VARCHAR", variant: "uuid" },
  varbit: opaqueType("varbit"),
  bit: opaqueType("bit"),
  timetz: opaqueType("timetz"),
  vector: opaqueType("vector"),
};

/** The names of the variants, and of the kinds without one. A TIMESTAMP of the older dialects is an instant. */
const names: Readonly<Record<string, PostgresqlTypeName>> = {
  int2: "smallint",
  float4: "real",
  local: "timestamp",
  INT: "integer",
  DOUBLE: "double precision",
  VARCHAR: "text",
  BYTES: "bytea",
  TIMESTAMP: "timestamptz",
};

/** The syntax tree that declares the type in the dialect `postgresql`. */
export function postgresqlDataType(type: SqlType, at: TextRange): DataType {
  const member = (inner: SqlType): DataType => postgresqlDataType(inner, at);
  const builtIn = (name: PostgresqlTypeName, ...modifiers: (number | undefined)[]): DataType => {
    return { type: "postgresql", name, modifiers: modifiers.filter((each) => each !== undefined).map(String), at };
  };
  const { variant, modifier, name = "", labels = [] } = type;
  if (variant === "enum") return { type: "enum", name, labels, at };
  if (variant === "opaque") return { type: "opaque", name, at };
  if (variant === "char" && modifier === undefined) return builtIn("bpchar");
  if (isInterval(type)) return builtIn("interval", modifier);
  switch (type.kind) {
    case "DECIMAL":
      return variant === "numeric" ? builtIn("numeric") : builtIn("numeric", type.precision, type.scale);
    case "ARRAY":
      return { type: "ARRAY", items: member(type.items), at };
    case "MAP":
      return { type: "MAP", keys: member(type.keys), values: member(type.values), at };
    case "STRUCT": {
      const fields = type.fields.map((field) => ({ name: { name: field.name, at }, dataType: member(field.type), at }));
      return { type: "STRUCT", fields, at };
    }
    default: {
      const own = variant ?? type.kind;
      return builtIn(names[own] ?? (own.toLowerCase() as PostgresqlTypeName), modifier);
    }
  }
}

/** The whole type, with the labels of an enum. `readPostgresqlType` reads it back. */
export function printPostgresqlType(type: SqlType): string {
  return printDataType(postgresqlDataType(type, { start: 0, end: 0 }));
}

/** The name for people, such as `numeric(10,2)`, `uuid[]`, or that of an enum. */
export function formatPostgresqlType(type: SqlType): string {
  return type.kind === "ARRAY" ? `${formatPostgresqlType(type.items)}[]` : type.name || printPostgresqlType(type);
}
