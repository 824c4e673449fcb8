/**
 * The columns of a table's rows, and which of them identify a row.
 *
 * A change can be older than the catalogue, so its relation message decides wherever it can.
 */
import type { CatalogColumn } from "../catalog/table-catalog.ts";
import type { PgoutputRelation, RelationColumn } from "../pgoutput.ts";

export interface RowColumn {
  readonly name: string;
  readonly typeId: number;
  readonly typeModifier: number;
  /** The same column in the catalogue, perhaps renamed. Undefined if it was dropped. */
  readonly current: CatalogColumn | undefined;
  /** Whether the old row of an update or delete has its value. */
  readonly isInOldRow: boolean;
  /** A generated column that PostgreSQL does not send. */
  readonly isReselected: boolean;
}

export interface RowLayout {
  /** In the order of the rows. */
  readonly columns: readonly RowColumn[];
  /** The names of the primary key, or else of the replica identity's index. Empty if there is neither. */
  readonly key: readonly string[];
  /** The indexes of columns that are unique and in every change. Empty if there are none. */
  readonly identity: readonly number[];
  /** Whether the old row of a change has all columns. */
  readonly isOldRowWhole: boolean;
}

/** The columns in a publication's list. A primary key that is only partly listed yields to the replica identity's index. */
export function listedColumnsOf(
  catalog: readonly CatalogColumn[],
  listed: readonly string[] | undefined,
): readonly CatalogColumn[] {
  const columns = catalog.filter(({ name }) => listed?.includes(name) ?? true);
  const isKeyPartial = catalog.some((each) => each.isPrimaryKey && !columns.includes(each));
  if (!isKeyPartial || !columns.some((each) => each.isInIdentityIndex)) return columns;
  return columns.map((each) => ({ ...each, isPrimaryKey: false }));
}

export function rowLayoutOfCatalog(catalog: readonly CatalogColumn[]): RowLayout {
  const columns = catalog.map((current): RowColumn => {
    const { name, typeId, typeModifier } = current;
    return { name, typeId, typeModifier, current, isInOldRow: true, isReselected: false };
  });
  const primary = catalog.filter(({ isPrimaryKey }) => isPrimaryKey).map(({ name }) => name);
  const index = catalog.filter(({ isInIdentityIndex }) => isInIdentityIndex).map(({ name }) => name);
  return layoutOf(columns, primary, index, true);
}

export interface KnownTableDefinition {
  /** Empty if the table was dropped. */
  readonly catalog: readonly CatalogColumn[];
  /** The primary key of a dropped table, as far as it is known. */
  readonly formerKey: readonly string[];
  readonly reselectsGenerated: boolean;
}

export function rowLayoutOfRelation(
  relation: PgoutputRelation,
  { catalog, formerKey, reselectsGenerated }: KnownTableDefinition,
): RowLayout {
  const marked =
    relation.identity === "full" ? [] : relation.columns.filter(({ isKey }) => isKey).map(({ name }) => name);
  // The partitions of a table without an identity can have REPLICA IDENTITY FULL.
  const isOldRowWhole = marked.length === 0;
  const matches = currentColumns(relation.columns, catalog);
  const columns = relation.columns.map(({ isKey, ...column }, index): RowColumn => {
    return { ...column, current: matches[index], isInOldRow: isOldRowWhole || isKey, isReselected: false };
  });
  let primary = columns
    .filter(({ current }) => current?.isPrimaryKey)
    .toSorted(byPosition)
    .map(({ name }) => name);
  if (catalog.length === 0) primary = formerKey.filter((key) => columns.some(({ name }) => name === key));
  // A part of a key would merge different rows.
  if (primary.length < (catalog.filter(({ isPrimaryKey }) => isPrimaryKey).length || formerKey.length)) primary = [];
  const sent = columns
    .filter(({ name }) => marked.includes(name))
    .toSorted(byPosition)
    .map(({ name }) => name);
  const isKeySent = relation.identity === "key" && sent.length > 0;
  const layout = layoutOf(columns, isKeySent ? sent : primary, sent, isOldRowWhole);
  if (!reselectsGenerated || layout.identity.length === 0) return layout;
  const generated = rowLayoutOfCatalog(catalog.filter((each) => each.isGenerated && !matches.includes(each))).columns;
  return {
    ...layout,
    columns: [...columns, ...generated.map((each) => ({ ...each, isInOldRow: false, isReselected: true }))],
  };
}

/** Whether a partition's old rows are whole or have its table's key. `catalog`: the columns of the table. */
export function fitsPartitionedTable(
  { columns, isOldRowWhole }: RowLayout,
  catalog: readonly CatalogColumn[],
): boolean {
  if (isOldRowWhole || catalog.length === 0) return true;
  const isSent = (column: CatalogColumn): boolean => columns.some((each) => each.current === column && each.isInOldRow);
  const primary = catalog.filter(({ isPrimaryKey }) => isPrimaryKey);
  return primary.length > 0 ? primary.every(isSent) : catalog.every((each) => each.isInIdentityIndex === isSent(each));
}

/** A partition can have another order of columns than its root. */
const byPosition = (a: RowColumn, b: RowColumn): number =>
  a.current === undefined || b.current === undefined ? 0 : a.current.position - b.current.position;

function layoutOf(
  columns: readonly RowColumn[],
  primary: readonly string[],
  index: readonly string[],
  isOldRowWhole: boolean,
): RowLayout {
  const identity = (index.length > 0 ? index : primary).map((key) => columns.findIndex(({ name }) => name === key));
  return { columns, key: primary.length > 0 ? primary : index, identity, isOldRowWhole };
}

/** A column without a namesake was renamed if the catalogue has another one of its type between the same neighbours. */
function currentColumns(
  columns: readonly RelationColumn[],
  catalog: readonly CatalogColumn[],
): (CatalogColumn | undefined)[] {
  const matches = columns.map(({ name }) => catalog.find((each) => each.name === name));
  for (const [index, { typeId }] of columns.entries()) {
    if (matches[index] !== undefined) continue;
    const after = matches.slice(0, index).findLast((each) => each !== undefined)?.position ?? 0;
    const before = matches.slice(index).find((each) => each !== undefined)?.position ?? Number.POSITIVE_INFINITY;
    const between = catalog.filter(
      (each) => each.position > after && each.position < before && !each.isGenerated && !matches.includes(each),
    );
    matches[index] = between.find((each) => each.typeId === typeId) ?? between.find((each) => each.isPrimaryKey);
  }
  return matches;
}
