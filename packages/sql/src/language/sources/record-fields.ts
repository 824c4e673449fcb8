/**
 * Finds the same column in two versions of a table, such as before and after RENAME COLUMN. A rename rewrites no
 * record. If the table owns its topic, a column keeps its JSON field for life, and no other column ever gets that
 * field. So the field identifies the column in all versions. A column that is copied from a database lists its former
 * names instead.
 *
 * `stored` describes a stored table's copy. Its `original` is set once the database has renamed one of the copy's
 * columns.
 */
import { fieldNameOf, hadName } from "../../storage/formats/row-format.ts";
import type { DataSource, SourceColumn, ViewIndex } from "./source.ts";

type Columns = Pick<DataSource, "columns" | "stored">;

/** The column that has the same field in that version of the table. */
export function sameColumnIn({ columns }: Columns, column: SourceColumn | undefined): SourceColumn | undefined {
  return column && columns.find((each) => fieldNameOf(each) === fieldNameOf(column));
}

/** What the column with this name in one version of a table is called in another. */
export function columnNameIn(to: Columns, name: string, from: Columns): string | undefined {
  const at = from.columns.findIndex((each) => each.name === name);
  if (to.stored !== undefined && to.stored.id === from.stored?.id && (to.stored.original ?? from.stored.original))
    return to.columns[at]?.name;
  const [target, origin] = [newestVersionOf(to, from), newestVersionOf(from, to)];
  const column = origin.columns[at];
  const same = sameColumnIn(target, column) ?? (column && renamedColumnIn(target, column, origin));
  return same && to.columns[target.columns.indexOf(same)]?.name;
}

/** Finds the column under a later or an earlier name, unless another column has that name in `from`. */
function renamedColumnIn(to: Columns, column: SourceColumn, from: Columns): SourceColumn | undefined {
  const isRenamed = (each: SourceColumn): boolean => hadName(each, column.name) || hadName(column, each.name);
  return to.columns.find((each) => isRenamed(each) && !from.columns.some(({ name }) => name === each.name));
}

/** The last version with the table's copy that `later` knows. The versions of one copy have their columns in the same places. */
export function newestVersionOf(table: Columns, later: Columns | undefined): Columns {
  if (table.stored === undefined || later?.stored === undefined) return table;
  const version = [later, ...later.stored.formers].find(({ stored }) => stored?.id === table.stored?.id);
  return version?.stored?.original === undefined ? table : version;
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
