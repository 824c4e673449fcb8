/** The columns of a source's table, and how those of a copy differ from them. */
import { sanitizeName } from "@samsa/registry/types";
import type { Type } from "@samsa/values";
import type { ComparedColumn, ComparedTable, CopiedColumn, TableRows } from "../../connector/rows/comparable.ts";
import { sourceTypesOf } from "../../connector/rows/source-table.ts";
import { valueTypeOfConnectSchema } from "../../connector/values/types.ts";

export function comparedColumnsOf({
  fields,
  keySchema,
  columnTypes,
}: TableRows): Pick<ComparedTable, "columns" | "key"> {
  const row = Object.fromEntries(fields.map((schema) => [schema.field, schema]));
  const [names, sqlTypes] = [Object.keys(row), sourceTypesOf(columnTypes, row, false)];
  const columns = fields.map((schema): ComparedColumn => {
    const name = schema.field;
    return { name, alias: sanitizeName(name), schema, sqlType: sqlTypes?.[names.indexOf(name)] };
  });
  const key = (keySchema?.fields ?? []).flatMap(({ field }) => columns.filter(({ name }) => name === field));
  return { columns, key };
}

/** Queries can treat the types of one category alike. */
function categoryOf({ kind }: Type): string {
  if (/int|float|decimal|numeric/.test(kind)) return "number";
  return /^date|^timestamp/.test(kind) ? "date" : kind;
}

/** Returns a sentence for each difference. `copied` is undefined if the copy has no such table. */
export function findSchemaDifferences(
  columns: readonly ComparedColumn[],
  copied: readonly (CopiedColumn | undefined)[] | undefined,
  comparesTypes: boolean,
): string[] {
  if (copied === undefined) return ["The table is missing."];
  return copied.flatMap((column, at) => {
    const { name, schema, sqlType } = columns[at] as ComparedColumn;
    if (column === undefined) return `The column ${name} is missing.`;
    const type = valueTypeOfConnectSchema(schema);
    const isRight =
      column.type === sqlType ||
      (column.categories?.some((each) => each === type.kind || each === categoryOf(type)) ?? true);
    if (isRight || !comparesTypes) return [];
    return `The column ${name} has the type ${column.type}, and ${sqlType ?? type.kind} in the source.`;
  });
}
