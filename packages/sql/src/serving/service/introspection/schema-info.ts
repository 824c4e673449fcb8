/** Converts columns and SQL types to the JSON with which ksqlDB's API describes them. */

import { plainType } from "../../../common/values/plain-types.ts";
import { formatSqlType, type SqlType } from "../../../common/values/sql-type.ts";
import type { SourceColumn } from "../../../language/sources/source.ts";
import type { FieldInfo, SchemaInfo } from "../entities.ts";

export function toSchemaInfo(given: SqlType): SchemaInfo {
  const type = plainType(given);
  const plain = { type: type.kind, fields: null, memberSchema: null };
  switch (type.kind) {
    case "DECIMAL":
      return { ...plain, parameters: { precision: type.precision, scale: type.scale } };
    case "ARRAY":
      return { ...plain, memberSchema: toSchemaInfo(type.items) };
    case "MAP":
      return { ...plain, memberSchema: toSchemaInfo(type.values) };
    case "STRUCT":
      return { ...plain, fields: type.fields.map((field) => ({ name: field.name, schema: toSchemaInfo(field.type) })) };
    default:
      return { ...plain, type: formatSqlType(type) };
  }
}

/** Key columns first. */
export function toFieldInfos(columns: readonly SourceColumn[]): FieldInfo[] {
  const keys = columns.filter(({ role }) => role === "key");
  return [...keys, ...columns.filter((column) => !keys.includes(column))].map(fieldInfo);
}

function fieldInfo({ name, type, role }: SourceColumn): FieldInfo {
  const field = { name, schema: toSchemaInfo(type) };
  if (role === "value" || role === "computed") return field;
  if (role === "key") return { ...field, type: "KEY" };
  return { ...field, type: "HEADER", ...(role === "headers" ? {} : { headerKey: role.header }) };
}
