/**
 * Lets SQL write JSON fields as their topic spells them. The column `USERID` reads the field `userId`, because readers
 * ignore case, but an INSERT must write `userId` for the topic's other consumers. KEY_FIELD_NAMES and VALUE_FIELD_NAMES
 * list such spellings. A nested field has its path, such as `address.city`.
 */
import { isPlainObject } from "@samsa/values";
import type { SqlType, StructField } from "../../common/values/sql-type.ts";
import { hasWrappedColumns, type RecordPart } from "../../storage/formats/create-format.ts";
import type { FormatColumn } from "../../storage/formats/row-format.ts";
import { columnsWithRole, type DataSource } from "./source.ts";

/** The paths of the fields in the JSON value that the type has in upper case only. */
export function findFieldNames(json: unknown, type: SqlType, prefix = ""): string[] {
  if (type.kind === "ARRAY")
    return Array.isArray(json) ? json.flatMap((item) => findFieldNames(item, type.items, prefix)) : [];
  if (!isPlainObject(json)) return [];
  if (type.kind === "MAP") return Object.values(json).flatMap((value) => findFieldNames(value, type.values, prefix));
  if (type.kind !== "STRUCT") return [];
  const byUpperCase = new Map(Object.keys(json).map((name) => [name.toUpperCase(), name]));
  return type.fields.flatMap((field) => {
    const name = Object.hasOwn(json, field.name) ? field.name : byUpperCase.get(field.name);
    if (name === undefined) return [];
    const nested = findFieldNames(json[name], field.type, `${prefix}${name}.`);
    return name === field.name ? nested : [prefix + name, ...nested];
  });
}

/** The columns of the key or the value, with the names that are written. */
export function columnsAsWritten(
  source: DataSource,
  part: RecordPart,
  columns: FormatColumn[] = columnsWithRole(source, part),
): StructField[] {
  const format = part === "key" ? source.keyFormat : source.valueFormat;
  if (format.fieldNames === undefined) return columns;
  const paths = new Map(format.fieldNames.map((path) => [path.toUpperCase(), path]));
  if (hasWrappedColumns(format, columns, part))
    return renameFields(columns, paths, "").map((each, at) => ({
      ...each,
      name: columns[at]?.field?.written ?? each.name,
    }));
  return columns.map(({ name, type }) => ({ name, type: renameNestedFields(type, paths, "") }));
}

function renameFields(
  fields: readonly StructField[],
  paths: ReadonlyMap<string, string>,
  prefix: string,
): StructField[] {
  return fields.map((field) => {
    const name = paths.get(prefix.toUpperCase() + field.name)?.slice(prefix.length) ?? field.name;
    return { name, type: renameNestedFields(field.type, paths, `${prefix}${name}.`) };
  });
}

function renameNestedFields(type: SqlType, paths: ReadonlyMap<string, string>, prefix: string): SqlType {
  if (type.kind === "ARRAY") return { ...type, items: renameNestedFields(type.items, paths, prefix) };
  if (type.kind === "MAP") return { ...type, values: renameNestedFields(type.values, paths, prefix) };
  return type.kind === "STRUCT" ? { ...type, fields: renameFields(type.fields, paths, prefix) } : type;
}
