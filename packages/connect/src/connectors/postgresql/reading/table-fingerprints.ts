/** What is stored about a table, to find out later whether its topic still has all its rows. */
import type { CatalogColumn, PostgresTableInfo, TablePartition } from "../catalog/table-catalog.ts";

/** `version` is null if a rewrite changes it by itself, as it does for a column that was added with a default. */
type ColumnMark = readonly [
  position: number,
  name: string,
  typeId: number,
  typeModifier: number,
  version: string | null,
];

export interface TableFingerprint {
  readonly id: number;
  readonly fileId: number;
  /** The id of its entry in the publication; null if it has none. */
  readonly entry: string | null;
  /** Also those that were dropped, since a sink keeps their values. */
  readonly columns: readonly ColumnMark[];
  /** The positions of the key's columns. */
  readonly key: readonly number[];
  readonly partitions: readonly (readonly [id: number, fileId: number, entry?: number])[];
  /** Its columns in `message.key.columns`. Earlier versions did not store them. */
  readonly customKey?: readonly string[];
  /** Its key was redefined, and the snapshot after that is unfinished. */
  readonly isRekeyed?: true;
}

/** Of a table that was read and no longer is. No table has its id, so one with that name counts as replaced. */
export const removedTableFingerprint: TableFingerprint = {
  id: 0,
  fileId: 0,
  entry: "former",
  columns: [],
  key: [],
  partitions: [],
};

export interface CurrentTableDefinition {
  readonly table: PostgresTableInfo;
  readonly columns: readonly CatalogColumn[];
  readonly entry: string | null;
  /** The entries of partitions that are not published like the table, by the partitions' ids. */
  readonly partitionEntries: ReadonlyMap<number, number> | undefined;
}

export function tableFingerprintOf(
  { table, columns, entry, partitionEntries }: CurrentTableDefinition,
  earlier: TableFingerprint | undefined,
): TableFingerprint {
  const isDropped = ([position, name]: ColumnMark): boolean =>
    !columns.some((each) => each.position === position || each.name === name);
  const primary = columns.filter(({ isPrimaryKey }) => isPrimaryKey);
  const key = primary.length > 0 ? primary : columns.filter(({ isInIdentityIndex }) => isInIdentityIndex);
  return {
    id: table.id,
    fileId: table.fileId,
    entry,
    columns: [...columns.map(columnMark), ...(earlier?.id === table.id ? earlier.columns.filter(isDropped) : [])],
    key: key.map(({ position }) => position),
    partitions: table.partitions.map(({ id, fileId }) => {
      const own = partitionEntries?.get(id);
      return own === undefined ? [id, fileId] : [id, fileId, own];
    }),
  };
}

function columnMark({ position, name, typeId, typeModifier, isFilled, version }: CatalogColumn): ColumnMark {
  return [position, name, typeId, typeModifier, isFilled ? null : version];
}

/** Whether the table or a partition has left the publication and returned, or has another filter. */
export function isRepublished(
  earlier: TableFingerprint,
  { table, entry, partitionEntries }: CurrentTableDefinition,
): boolean {
  const remaining = new Set(table.partitions.map(({ id }) => id));
  return (
    earlier.entry !== entry ||
    earlier.partitions.some(([id, , own]) => remaining.has(id) && partitionEntries?.get(id) !== own)
  );
}

/** The partitions that were truncated or rewritten. */
export function partitionsWithNewFiles(
  earlier: TableFingerprint,
  partitions: readonly TablePartition[],
): TablePartition[] {
  const files = new Map(earlier.partitions.map(([id, fileId]) => [id, fileId]));
  return partitions.filter(({ id, fileId }) => (files.get(id) ?? fileId) !== fileId);
}

function hasNewFiles(earlier: TableFingerprint, table: PostgresTableInfo): boolean {
  return table.fileId !== earlier.fileId || partitionsWithNewFiles(earlier, table.partitions).length > 0;
}

/** `text` and `varchar`, whose values and schemas are the same. */
const textTypeIds: ReadonlySet<number> = new Set([25, 1043]);

/** Whether the records of existing rows may get other key bytes. `customKey`: the columns in `message.key.columns`. */
export function isKeyRedefined(
  earlier: TableFingerprint,
  current: CurrentTableDefinition,
  customKey: readonly string[],
): boolean {
  const keyOf = ({ columns, key }: TableFingerprint, custom: readonly string[]): readonly ColumnMark[] => {
    const chosen = custom.flatMap((keyName) => columns.filter(([, name]) => name === keyName));
    return chosen.length > 0 ? chosen : columns.filter(([position]) => key.includes(position));
  };
  const before = keyOf(earlier, earlier.customKey ?? customKey);
  const now = keyOf(tableFingerprintOf(current, earlier), customKey);
  const isRewritten = hasNewFiles(earlier, current.table);
  const isSame = ([position, name, typeId, typeModifier, version]: ColumnMark, index: number): boolean => {
    const [oldPosition, oldName, oldType = 0, oldModifier, oldVersion] = before[index] ?? [];
    if (oldPosition !== position || oldName !== name) return false;
    const isSameType = oldType === typeId && oldModifier === typeModifier;
    if (isRewritten) return isSameType && (oldVersion ?? version) === version;
    return isSameType || (textTypeIds.has(oldType) && textTypeIds.has(typeId));
  };
  return before.length !== now.length || !now.every(isSame);
}

export interface AlterTableChecks {
  /** Whether records have the column. */
  isWritten(column: CatalogColumn): boolean;
  isEmpty(partition: TablePartition): Promise<boolean>;
}

/**
 * Describes an ALTER TABLE that may have changed records, for which PostgreSQL sends no changes. Undefined if there was
 * none. After a rewrite any altered column counts, since the catalogue does not show the expression of USING.
 */
export async function describeTableAlteration(
  earlier: TableFingerprint,
  current: CurrentTableDefinition,
  { isWritten, isEmpty }: AlterTableChecks,
): Promise<string | undefined> {
  const { table, columns, partitionEntries } = current;
  const known = new Set(earlier.partitions.map(([id]) => id));
  for (const partition of table.partitions) {
    const mayBringRows = partition.isAttached || partitionEntries?.get(partition.id) !== undefined;
    if (mayBringRows && !known.has(partition.id) && !(await isEmpty(partition)))
      return `the partition ${partition.table} was ${partition.isAttached ? "attached" : "published"}`;
  }
  const isRewritten = hasNewFiles(earlier, table);
  for (const { position, name, typeId, typeModifier, isFilled, version } of columns.filter(isWritten)) {
    const [, oldName, oldType, oldModifier, oldVersion] = earlier.columns.find(([at]) => at === position) ?? [];
    if (oldName === undefined) {
      const isReplacement = earlier.columns.some(([, former]) => former === name);
      if (isFilled || isReplacement || isRewritten) return `the column ${name} was added`;
    } else if (oldName !== name) return `the column ${oldName} was renamed`;
    else if (isRewritten && (oldType !== typeId || oldModifier !== typeModifier || (oldVersion ?? version) !== version))
      return `the column ${name} was rewritten`;
  }
  return undefined;
}
