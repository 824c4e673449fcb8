/**
 * Keeps the types of existing columns when CREATE OR REPLACE infers them again. It cannot change a column, and a field
 * can be read with several types: a time that was declared as BIGINT must not become a TIMESTAMP.
 */
import type { SqlType, StructField } from "../../../common/values/sql-type.ts";

/** Gives the inferred fields the types of the old ones. A promoted number keeps its type, so that it is refused. */
export function withKeptTypes(inferred: readonly StructField[], old: readonly StructField[]): StructField[] {
  return inferred.map(({ name, type, ...spelling }) => ({
    ...spelling,
    name,
    type: keptType(type, old.find((field) => field.name === name)?.type ?? type),
  }));
}

function keptType(type: SqlType, old: SqlType): SqlType {
  if (type.kind === "ARRAY" && old.kind === "ARRAY") return { ...type, items: keptType(type.items, old.items) };
  if (type.kind === "MAP" && old.kind === "MAP")
    return { ...type, keys: keptType(type.keys, old.keys), values: keptType(type.values, old.values) };
  if (type.kind === "STRUCT" && old.kind === "STRUCT")
    return { ...type, fields: withKeptTypes(type.fields, old.fields) };
  return type.kind === old.kind || type.kind === "BIGINT" || type.kind === "DOUBLE" ? type : old;
}
