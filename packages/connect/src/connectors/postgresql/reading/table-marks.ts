/** What is stored about a table, to find out later whether its topic still has all its rows. */
import type { CatalogColumn, TableState } from "../catalog/table-catalog.ts";

type ColumnMark = readonly [position: number, name: string, typeId: number, typeModifier: number];

export interface TableMark {
  readonly id: number;
  readonly fileId: number;
  /** The id of its entry in the publication; null if it has none. */
  readonly entry: string | null;
  /** Also those that were dropped, since a sink keeps their values. */
  readonly columns: readonly ColumnMark[];
  /** The positions of the key's columns. */
  readonly key: readonly number[];
  readonly partitions: readonly number[];
}

export interface CurrentState {
  readonly table: TableState;
  readonly columns: readonly CatalogColumn[];
  readonly entry: string | null;
}

export function markOf({ table, columns, entry }: CurrentState, earlier: TableMark | undefined): TableMark {
  const isDropped = ([position, name]: ColumnMark): boolean =>
    !columns.some((each) => each.position === position || each.name === name);
  const primary = columns.filter(({ isPrimaryKey }) => isPrimaryKey);
  const key = primary.length > 0 ? primary : columns.filter(({ isInIdentityIndex }) => isInIdentityIndex);
  return {
    id: table.id,
    fileId: table.fileId,
    entry,
    columns: [
      ...columns.map(({ position, name, typeId, typeModifier }): ColumnMark => [position, name, typeId, typeModifier]),
      ...(earlier?.id === table.id ? earlier.columns.filter(isDropped) : []),
    ],
    key: key.map(({ position }) => position),
    partitions: table.partitions.map(({ id }) => id),
  };
}

/** Describes an ALTER TABLE that has changed rows, for which PostgreSQL sends no changes. Undefined if there was none. */
export function alterationOf(earlier: TableMark, current: CurrentState): string | undefined {
  const { table, columns } = current;
  const attached = table.partitions.find(({ id, isAttached }) => isAttached && !earlier.partitions.includes(id));
  if (attached !== undefined) return `the partition ${attached.table} was attached`;
  if (markOf(current, undefined).key.join() !== earlier.key.join()) return "its key has changed";
  const isRewritten = table.isPartitioned || table.fileId !== earlier.fileId;
  for (const { position, name, typeId, typeModifier, isFilled } of columns) {
    const [, oldName, oldType, oldModifier] = earlier.columns.find(([at]) => at === position) ?? [];
    if (oldName === undefined) {
      const isReplacement = earlier.columns.some(([, former]) => former === name);
      if (isFilled || isReplacement || table.fileId !== earlier.fileId) return `the column ${name} was added`;
    } else if (oldName !== name) return `the column ${oldName} was renamed`;
    else if (isRewritten && (oldType !== typeId || oldModifier !== typeModifier))
      return `the type of ${name} has changed`;
  }
  return undefined;
}
