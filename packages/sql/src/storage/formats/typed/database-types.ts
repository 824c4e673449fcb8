/**
 * Maps the types in a connector's records to those of the dialect `postgresql`, and back to a database's names. A field
 * has the kind of its values, such as string. It can also name its type in the database, such as `character(3)`, by a
 * header or by the name of a Debezium schema. The named type is used where it agrees with the kind.
 */
import type { AnnotatedType } from "@samsa/registry/types";
import { type ColumnSqlType, isNestedType } from "@samsa/values";
import { readPostgresqlType } from "../../../common/parser/postgresql-types.ts";
import { TokenReader } from "../../../common/parser/token-reader.ts";
import {
  formatPostgresqlType,
  isJsonType,
  opaqueType,
  postgresqlTypes,
} from "../../../common/values/postgresql-types.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";

const typesByKind: Partial<Record<AnnotatedType["kind"], SqlType>> = {
  int8: postgresqlTypes.smallint,
  int16: postgresqlTypes.smallint,
  float32: postgresqlTypes.real,
  numeric: postgresqlTypes.numeric,
  uuid: postgresqlTypes.uuid,
  json: postgresqlTypes.jsonb,
  date: postgresqlTypes.date,
  time: postgresqlTypes.time,
  timestamp: postgresqlTypes.timestamp,
  timestamptz: postgresqlTypes.timestamptz,
};

const debeziumNames: ReadonlyMap<string | undefined, string> = new Map([
  ["io.debezium.time.Interval", "interval"],
  ["io.debezium.time.MicroDuration", "interval"],
  ["io.debezium.time.ZonedTime", "timetz"],
  ["io.debezium.data.Xml", "xml"],
  ["io.debezium.data.Ltree", "ltree"],
  ["io.debezium.data.Tsvector", "tsvector"],
]);

/**
 * `plain` is the field's type in the dialects without PostgreSQL's types. If a setting or a transform of the connector
 * has changed the kind of the values, that kind counts and not the database's type.
 */
export function postgresqlTypeOfScalar(type: AnnotatedType, plain: SqlType): SqlType {
  const own = typesByKind[type.kind] ?? plain;
  const declared = declaredTypeOf(type);
  if (declared?.variant === "interval") return type.kind === "string" || type.kind === "int64" ? declared : own;
  if (declared === undefined || declared.kind !== own.kind || own.kind === "DECIMAL") return own;
  if (own.kind !== "VARCHAR") return declared;
  return isJsonType(declared) === isJsonType(own) && ![own.variant, declared.variant].includes("uuid") ? declared : own;
}

function declaredTypeOf(type: AnnotatedType): SqlType | undefined {
  const given = isNestedType(type) ? undefined : type.sqlType;
  const { name: schemaName, parameters } = type.connect ?? {};
  const labels =
    given?.labels ?? (schemaName === "io.debezium.data.Enum" ? parameters?.allowed?.split(",") : undefined);
  if (labels !== undefined)
    return { ...varcharType, variant: "enum", isExact: true, name: given?.labels ? given.name : "", labels };
  const name = debeziumNames.get(schemaName) ?? given?.name;
  if (name === undefined) return undefined;
  if (name === "name" || name === '"char"') return varcharType;
  try {
    return resolveType(readPostgresqlType(new TokenReader(name)), new Map());
  } catch {
    return opaqueType(name);
  }
}

/** The type's name as PostgreSQL's `format_type` writes it. Undefined if the kind of the values says as much. */
export function databaseTypeOf(type: SqlType): ColumnSqlType | undefined {
  const { variant, modifier, labels } = type;
  if (type.kind === "ARRAY") return databaseTypeOf(type.items);
  if (!type.isExact) return undefined;
  if (labels !== undefined) return { name: type.name ?? "", labels };
  const name = formatPostgresqlType(type);
  if (type.kind.startsWith("TIME") && modifier !== undefined)
    return { name: `${name.replace("tz", "")} ${variant === "timestamptz" ? "with" : "without"} time zone` };
  const isNeeded = type.kind === "VARCHAR" ? variant !== "uuid" : variant === "interval" || name === "numeric";
  return isNeeded
    ? { name: name.replace(/^char\b/, "character").replace(/^varchar\b/, "character varying") }
    : undefined;
}
