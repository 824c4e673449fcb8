/**
 * A *null column* was added without a default, so it is null in the rows whose records lack it. The header of newer
 * records lists it with the missing value `null`. Otherwise a reader could not tell it from a column whose values are
 * still to come with a snapshot. SQL and sinks read an absent field as null anyway, so a null column causes no snapshot.
 */
import type { FormerNames, NamedColumn, RenamedTable, StoredColumns } from "./renamed-columns.ts";

export interface NullColumnChecks<Column> {
  readonly formerNames: readonly FormerNames[];
  /** Whether the existing rows have got null in a column that is new. */
  isAddedAsNull(column: Column): boolean;
  /** If so, all rows have been written with a value, and a schema can refuse null in their superseded records. */
  isNotNull(column: Column): boolean;
}

/** Returns the positions of the stored null columns that still apply, and of the new ones. */
export function findNullColumns<Column extends NamedColumn>(
  earlier: StoredColumns | undefined,
  { id, columns, isValue }: RenamedTable & { readonly columns: readonly Column[] },
  { formerNames, isAddedAsNull, isNotNull }: NullColumnChecks<Column>,
): number[] {
  if (earlier?.id !== id || earlier.key.length === 0) return [];
  const earlierNames = new Map(earlier.columns.map(([position, name]) => [position, name]));
  const isNull = (column: Column): boolean => {
    const { position, name } = column;
    if (!earlierNames.has(position)) return isAddedAsNull(column);
    // After a rename that is not followed, older records have values under another name.
    const isNameKnown = earlierNames.get(position) === name || formerNames.some(([at]) => at === position);
    return isNameKnown && earlier.nullColumns?.includes(position) === true;
  };
  const all: readonly Column[] = columns;
  return all
    .filter((column) => isNull(column) && isValue(column) && !isNotNull(column))
    .map(({ position }) => position);
}
