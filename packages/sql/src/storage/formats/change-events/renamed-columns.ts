/**
 * Finds the field of a database's column in change events from before and after the column was renamed. Either side can
 * know the rename: a column lists its former names, and so does a newer record's header `samsa.types`. After `name` has
 * become `title`, the column `title` reads `name` in older records, and the column `name` reads `title` in newer ones.
 */
import type { RecordTypes } from "@samsa/values";
import { type FormatColumn, hadName } from "../row-format.ts";

/** Returns the columns with the names of their fields in the records that have this header. */
export function withNamesOfFields(
  columns: readonly FormatColumn[],
  types: RecordTypes | undefined,
): readonly FormatColumn[] {
  const isRenamed = types?.formerNames !== undefined || columns.some((each) => each.formerNames ?? each.currentName);
  if (!isRenamed || types?.value?.kind !== "struct") return columns;
  const nameOf = ({ name, currentName = name }: FormatColumn): string => currentName.toUpperCase();
  const fields = types.value.fields.map(({ name }) => ({ name, formerNames: types.formerNames?.get(name) }));
  const [ofFields, ofColumns] = [new Set(fields.map(({ name }) => name.toUpperCase())), new Set(columns.map(nameOf))];
  // A field that has the name of a column belongs to that column, also if another column had the name before.
  const others = fields.filter(({ name }) => !ofColumns.has(name.toUpperCase()));
  return columns.map((column) => {
    const name = column.currentName ?? column.name;
    if (ofFields.has(nameOf(column))) return { ...column, name };
    const names = [name, ...(column.formerNames ?? [])];
    const field = others.find((each) => hadName(column, each.name) || names.some((own) => hadName(each, own)));
    return { ...column, name: field?.name ?? name };
  });
}
