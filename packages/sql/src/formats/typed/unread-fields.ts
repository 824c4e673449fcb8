/** Compares the fields of a record with the columns. A field without a column is ignored, unless that loses data. */
import type { Type } from "@samsa/values";
import type { FormatColumn } from "../row-format.ts";
import { fieldsOfColumns } from "./aligned-types.ts";

const namesOf = (list: readonly { readonly name: string }[]): string => list.map(({ name }) => name).join(", ");

/** The names of the fields that no column reads. */
function unreadFields(type: Type | undefined, columns: readonly FormatColumn[]): string {
  if (type?.kind !== "struct") return "";
  const read = new Set(fieldsOfColumns(type.fields, columns));
  return namesOf(type.fields.filter((field) => !read.has(field)));
}

/** The columns that read the fields of a key or a value; undefined if it is a bare value without fields. */
export function fieldColumns(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
): readonly FormatColumn[] | undefined {
  const type = columns[0]?.type;
  return isWrapped ? columns : type?.kind === "STRUCT" ? type.fields : undefined;
}

export function unreadKeyFields(type: Type | undefined, columns: readonly FormatColumn[]): string | undefined {
  const unread = unreadFields(type, columns);
  if (unread === "") return undefined;
  return `The key also has ${unread}, which the PRIMARY KEY lacks. Rows that differ only there replace each other.`;
}

/** A missing field alone is no misfit: the row is older than its column, or its producer has dropped that. */
export function renamedColumns(
  type: Type | undefined,
  columns: readonly FormatColumn[],
  keys: readonly FormatColumn[],
): string | undefined {
  if (type?.kind !== "struct") return undefined;
  const fields = fieldsOfColumns(type.fields, columns);
  const missing = namesOf(columns.filter((_, index) => fields[index] === undefined));
  const unread = unreadFields(type, [...keys, ...columns]);
  if (missing === "" || unread === "") return undefined;
  return `The row has no field for ${missing}, which is NULL. It may have been renamed: no column reads ${unread}.`;
}
