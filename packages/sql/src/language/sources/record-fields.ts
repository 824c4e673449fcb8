/**
 * Maps columns to the fields of records, so that a rename rewrites no record. A column of a table with a topic of its
 * own keeps its JSON field for life, and no other column ever gets that field. So the field identifies the column in
 * all versions of the table, and each version can read the records of the others.
 */
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import type { DataSource, SourceColumn, ViewIndex } from "./source.ts";

type Columns = Pick<DataSource, "columns">;

/** The column that has the same field in that version of the table. */
export function sameColumnIn({ columns }: Columns, column: SourceColumn | undefined): SourceColumn | undefined {
  return column && columns.find((each) => fieldNameOf(each) === fieldNameOf(column));
}

/** What the column with this name in one version of a table is called in another. */
export function columnNameIn(to: Columns, name: string, from: Columns): string | undefined {
  const column = from.columns.find((each) => each.name === name);
  return sameColumnIn(to, column)?.name;
}

/** Leaves out the indexes whose columns `to` lacks. */
export function indexesIn(to: Columns, indexes: readonly ViewIndex[], from: Columns): readonly ViewIndex[] {
  if (to.columns === from.columns) return indexes;
  return indexes.flatMap((index) => {
    const columns = index.columns.flatMap((column) => {
      const name = columnNameIn(to, column.name, from);
      return name === undefined ? [] : { ...column, name };
    });
    return columns.length === index.columns.length ? { ...index, columns } : [];
  });
}

/** The current field comes first. */
export function fieldNamesOf(column: SourceColumn): string[] {
  return [column, ...(column.formerFields ?? [])].map(fieldNameOf);
}
