/**
 * Describes PostgreSQL's types as SqlTypes, and prints their names.
 *
 * Each type has one of ksqlDB's kinds. A *variant* refines the kind, as `uuid` refines VARCHAR, and `isExact` says that
 * the type follows PostgreSQL's rules. An *opaque* type is only passed through as text. An *instant* is a timestamp
 * with time zone. Within a query outside UTC, its type has the session's `zone`, so that each conversion finds the
 * zone.
 */
import { type DataType, printDataType } from "../parser/data-types.ts";
import type { PostgresqlTypeName } from "../parser/postgresql-types.ts";
import type { TextRange } from "../parser/tree.ts";
import {
  bigintType,
  booleanType,
  type DecimalSqlType,
  doubleType,
  intType,
  type SqlType,
  type Variant,
  varcharType,
  type Zone,
} from "./sql-type.ts";

const intervalField = "interval in ms";

export const intervalType: SqlType = {
  kind: "STRUCT",
  fields: [intervalField, "months", "days"].map((name) => ({ name, type: bigintType })),
};

export function isInterval(type: SqlType | null): boolean {
  return type?.kind === "STRUCT" && type.fields[0]?.name === intervalField;
}

export const opaqueType = (name: string): SqlType => ({ kind: "VARCHAR", variant: "opaque", isExact: true, name });

/** The type of an inferred column that has had no value yet. As a text, it would sort later numbers wrongly. */
export const undeterminedType: SqlType = opaqueType("undetermined");

export const isUndetermined = ({ variant, name }: SqlType): boolean =>
  variant === "opaque" && name === undeterminedType.name;

/** `numeric` without a precision. It holds an integer of 256 bits, and the product of two quotients. */
export const numericType: DecimalSqlType = {
  kind: "DECIMAL",
  precision: 120,
  scale: 40,
  variant: "numeric",
  isExact: true,
};

/** From this scale on, a computed number shows no trailing zeros. A quotient has it in ksqlDB's dialect. */
export const openScale = 20;

export const isJsonType = ({ variant }: SqlType): boolean => variant === "json" || variant === "jsonb";

/** The types without a length or a precision. */
export const postgresqlTypes: Readonly<Record<PostgresqlTypeName, SqlType>> = {
  boolean: booleanType,
  smallint: { kind: "INT", variant: "int2", isExact: true },
  integer: intType,
  bigint: bigintType,
  real: { kind: "DOUBLE", variant: "float4", isExact: true },
  "double precision": doubleType,
  float: doubleType,
  numeric: numericType,
  text: varcharType,
  varchar: { kind: "VARCHAR", variant: "varchar", isExact: true },
  char: { kind: "VARCHAR", variant: "char", isExact: true, modifier: 1 },
  bpchar: { kind: "VARCHAR", variant: "char", isExact: true },
  bytea: { kind: "BYTES" },
  date: { kind: "DATE", variant: "date", isExact: true },
  time: { kind: "TIME", variant: "time", isExact: true },
  timestamp: { kind: "TIMESTAMP", variant: "local", isExact: true },
  timestamptz: { kind: "TIMESTAMP", variant: "timestamptz", isExact: true },
  interval: { ...intervalType, variant: "interval", isExact: true },
  json: { kind: "VARCHAR", variant: "json", isExact: true },
  jsonb: { kind: "VARCHAR", variant: "jsonb", isExact: true },
  uuid: { kind: "VARCHAR", variant: "uuid", isExact: true },
  varbit: opaqueType("varbit"),
  bit: opaqueType("bit"),
  timetz: opaqueType("timetz"),
  vector: opaqueType("vector"),
};

/** Replaces each scalar type within a type. Returns the same object if none has changed. */
export function mapScalarSqlTypes(type: SqlType, replace: (scalar: SqlType) => SqlType): SqlType {
  const inner = (member: SqlType): SqlType => mapScalarSqlTypes(member, replace);
  if (type.kind === "ARRAY") {
    const items = inner(type.items);
    return items === type.items ? type : { ...type, items };
  }
  if (type.kind === "MAP") {
    const [keys, values] = [inner(type.keys), inner(type.values)];
    return keys === type.keys && values === type.values ? type : { ...type, keys, values };
  }
  if (type.kind !== "STRUCT" || isInterval(type)) return replace(type);
  const fields = type.fields.map((field) => ({ ...field, type: inner(field.type) }));
  return fields.every((field, at) => field.type === type.fields[at]?.type) ? type : { ...type, fields };
}

export const isInstant = (type: SqlType | null): boolean => type?.kind === "TIMESTAMP" && type.variant !== "local";

/** Equal types stay one object, by which the items of a long list share their casts. */
const lastZoned = new WeakMap<SqlType, SqlType>();

/** Gives the instants in a type that zone. Undefined stands for UTC. */
export function withZone(type: SqlType, zone: Zone | undefined): SqlType {
  return mapScalarSqlTypes(type, (each) => {
    if (each.zone === zone || !isInstant(each)) return each;
    const last = lastZoned.get(each);
    const zoned = last !== undefined && last.zone === zone ? last : { ...each, zone };
    lastZoned.set(each, zoned);
    return zoned;
  });
}

/** Whether the type or one of its members is of the dialect `postgresql`. */
export function hasExactType(type: SqlType | null): boolean {
  return type !== null && mapScalarSqlTypes(type, (each) => (each.isExact ? varcharType : each)) !== type;
}

const variantsOfKinds: Partial<Record<SqlType["kind"], Variant>> = {
  DATE: "date",
  TIME: "time",
  TIMESTAMP: "timestamptz",
  STRUCT: "interval",
};

/** How the dialect `postgresql` sees a type of ksqlDB's dialect. The values are the same. */
export function exactType(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => {
    if (each.isExact) return each;
    if (each.kind === "DECIMAL")
      return { ...each, variant: each.scale < openScale ? undefined : "numeric", isExact: true };
    const variant = each.variant ?? variantsOfKinds[each.kind];
    return variant === undefined ? each : { ...each, variant, isExact: true };
  });
}

/** The names of the variants, and of the kinds without one. A TIMESTAMP of ksqlDB's dialect is an instant. */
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
  // A computed number has a precision here, but none in PostgreSQL.
  if (type.kind === "DECIMAL" && type.isExact && type.variant !== "decimal") return "numeric";
  return type.kind === "ARRAY" ? `${formatPostgresqlType(type.items)}[]` : type.name || printPostgresqlType(type);
}

/** Whether equal values of two types with the same kinds have the same JSON, and so the same bytes as keys. */
export function haveSameJson(one: SqlType, other: SqlType): boolean {
  const ownForms: readonly (Variant | undefined)[] = [
    "numeric",
    "json",
    "jsonb",
    "date",
    "time",
    "local",
    "timestamptz",
  ];
  const formOf = (type: SqlType): string =>
    printPostgresqlType(
      mapScalarSqlTypes(type, ({ variant }) => (ownForms.includes(variant) ? opaqueType(`${variant}`) : varcharType)),
    );
  return formOf(one) === formOf(other);
}
