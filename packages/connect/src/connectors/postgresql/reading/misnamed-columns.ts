/** Finds the columns whose values a change may lack, because some of its columns have had other names for a moment. */
import type { CatalogColumn } from "../catalog/table-catalog.ts";
import type { TableFingerprint } from "./table-fingerprints.ts";

export interface SentColumns {
  /** The names in the announcement of the relation, in the order of their positions. */
  readonly sent: readonly string[];
  /** The published columns of the table in the catalog. */
  readonly catalog: readonly CatalogColumn[];
  /** The same for the relation, which can be a partition with another order. */
  readonly own: readonly CatalogColumn[];
  /** The names under which readers find a column in records. */
  namesOf(column: CatalogColumn): readonly string[];
}

/** A name alone proves nothing, since another column can have had it. So the name must also be at the column's place. */
export function findMisnamedColumns(
  { columns: known }: Pick<TableFingerprint, "columns">,
  { sent, catalog, own, namesOf }: SentColumns,
): CatalogColumn[] {
  const stored = catalog.filter(({ isGenerated }) => !isGenerated);
  const isDroppedOrGenerated = (name: string): boolean =>
    known.some(([at, each]) => each === name && stored.every(({ position }) => position !== at));
  const names = sent.filter((name) => !isDroppedOrGenerated(name));
  const inPlace = own
    .filter(({ isGenerated }) => !isGenerated)
    .filter((column, index) => namesOf(column).includes(names[index] ?? ""));
  return stored.filter((column) => inPlace.every(({ name }) => name !== column.name));
}
