/** What is stored about a table, to find out later whether its topic still has all its rows. */
import type { FormerNames } from "../../debezium/renamed-columns.ts";
import type { CatalogColumn, CatalogRelation, PostgresTableInfo, TablePartition } from "../catalog/table-catalog.ts";
import type { TypeVersion } from "../catalog/type-catalog.ts";
import type { PublicationVersion } from "../replication/publication.ts";

/** `version` is null if a rewrite changes it by itself, as it does for a column that was added with a default. */
type ColumnMark = readonly [
  position: number,
  name: string,
  typeId: number,
  typeModifier: number,
  version: string | null,
];

/** PostgreSQL's text of the value that a column has in the rows from before it was added. */
export type MissingValue = readonly [position: number, text: string];

export interface TableFingerprint {
  readonly id: number;
  readonly fileId: number;
  /** The id of its entry in the publication; null if it has none. */
  readonly entry: string | null;
  /** It has no entry, but its topic may have rows: those of an earlier table or entry, or of a snapshot. */
  readonly hasRows?: true;
  /** Changes when the publication leaves out operations for a moment. */
  readonly publication?: PublicationVersion | undefined;
  /** Changes when the table leaves its schema and returns. */
  readonly placement?: string | null;
  /** Also those that were dropped, since a sink keeps their values. */
  readonly columns: readonly ColumnMark[];
  /** The positions of the columns that records do not have. */
  readonly omitted?: readonly number[];
  /** See `renamed-columns.ts`. */
  readonly formerNames?: readonly FormerNames[];
  /** See `missing-values.ts`. */
  readonly missingValues?: readonly MissingValue[];
  /** The result of `readDatabaseIdentity`, if the table has former names or missing values. */
  readonly database?: string;
  /** See `TypeVersion.entries`. By the ids of its columns' types. */
  readonly types?: Readonly<Record<number, readonly string[] | undefined>>;
  /** The positions of the key's columns. */
  readonly key: readonly number[];
  readonly partitions: readonly (readonly [id: number, fileId: number, entry?: string])[];
  /** See `rewritten-files.ts`. */
  readonly emptyPartitions?: readonly number[];
  /** The table and its partitions of all levels. */
  readonly relations?: readonly (readonly [id: number, attachment: string | null, toastId: number])[];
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

export const mayHaveRows = (mark: TableFingerprint | undefined): boolean =>
  mark !== undefined && (mark.entry !== null || mark.hasRows === true);

export interface CurrentTableDefinition {
  readonly table: PostgresTableInfo;
  readonly columns: readonly CatalogColumn[];
  /** Of all tables, by the types' ids. */
  readonly typeVersions: ReadonlyMap<number, TypeVersion>;
  /** The ids of the types that lack a label which a change has had. */
  readonly relabelledTypes: ReadonlySet<number>;
  /** It has no fingerprint yet, and its columns or types may have changed since the stored position. */
  readonly isAlteredUnseen: boolean;
  /** Its new files are known to have the rows of the former ones. */
  readonly hasMovedRows?: boolean;
  readonly entry: string | null;
  /** The entries of partitions that are not published like the table, by the partitions' ids. */
  readonly partitionEntries: ReadonlyMap<number, string> | undefined;
}

export function tableFingerprintOf(
  { table, columns, typeVersions, entry, partitionEntries }: CurrentTableDefinition,
  earlier: TableFingerprint | undefined,
): TableFingerprint {
  const isDropped = ([position, name]: ColumnMark): boolean =>
    !columns.some((each) => each.position === position || each.name === name);
  const primary = columns.filter(({ isPrimaryKey }) => isPrimaryKey);
  const key = primary.length > 0 ? primary : columns.filter(({ isInIdentityIndex }) => isInIdentityIndex);
  const relations = new Set(table.isPartitioned ? table.partitions.flatMap(({ ancestors }) => ancestors) : [table]);
  const types = columns
    .filter(({ typeId }) => typeVersions.has(typeId))
    .map(({ typeId }) => [typeId, typeVersions.get(typeId)?.entries.toSorted()]);
  return {
    id: table.id,
    fileId: table.fileId,
    entry,
    placement: table.placement,
    columns: [...columns.map(columnMark), ...(earlier?.id === table.id ? earlier.columns.filter(isDropped) : [])],
    ...(types.length > 0 && { types: Object.fromEntries(types) }),
    key: key.map(({ position }) => position),
    partitions: table.partitions.map(({ id, fileId }) => {
      const own = partitionEntries?.get(id);
      return own === undefined ? [id, fileId] : [id, fileId, own];
    }),
    relations: [...relations].map(({ id, attachment, toastId }) => [id, attachment, toastId]),
  };
}

/**
 * For a start without a position: returns the stored fingerprint if its former names and missing values still apply.
 * The database can have gone back to a backup and had other migrations since, which give a position to another column.
 * So no rename is inferred, and the positions beyond the last column are free again.
 */
export function fingerprintAfterReset(
  stored: TableFingerprint | undefined,
  { table, columns }: Pick<CurrentTableDefinition, "table" | "columns">,
  database: string | undefined,
): TableFingerprint | undefined {
  if (database === undefined || stored?.database !== database || stored.id !== table.id) return undefined;
  const names = new Map(columns.map(({ position, name }) => [position, name]));
  if (stored.columns.some(([position, name]) => (names.get(position) ?? name) !== name)) return undefined;
  const lastPosition = Math.max(...names.keys());
  const isTaken = ([position]: ColumnMark | FormerNames): boolean => position <= lastPosition;
  return {
    ...stored,
    columns: stored.columns.filter(isTaken),
    formerNames: stored.formerNames?.filter(isTaken) ?? [],
  };
}

/** Its values are computed when they are read, so they change without a rewrite. */
const isVirtual = ({ isGenerated, isFilled }: CatalogColumn): boolean => isGenerated && isFilled;

function columnMark(column: CatalogColumn): ColumnMark {
  const { position, name, typeId, typeModifier, isFilled, version } = column;
  return [position, name, typeId, typeModifier, isFilled && !isVirtual(column) ? null : version];
}

/** The levels of a partition that were created or attached since the fingerprint was taken. */
function newLevelFinder(earlier: TableFingerprint): (partition: TablePartition) => CatalogRelation[] {
  const attachments = new Map(earlier.relations?.map(([id, attachment]) => [id, attachment]));
  return ({ ancestors }) =>
    ancestors.filter(({ id, attachment }) => attachment !== null && attachments.get(id) !== attachment);
}

/** Whether the table or a partition has left the publication or its schema and returned, or has another filter. */
export function isRepublished(
  earlier: TableFingerprint,
  { table, entry, partitionEntries }: CurrentTableDefinition,
): boolean {
  const newLevelsOf = newLevelFinder(earlier);
  const current = new Map(table.partitions.map((partition) => [partition.id, partition]));
  return (
    earlier.entry !== entry ||
    (earlier.placement ?? table.placement) !== table.placement ||
    earlier.partitions.some(([id, , own]) => {
      const partition = current.get(id);
      if (partition === undefined) return false;
      return (
        partitionEntries?.get(id) !== own || (earlier.relations !== undefined && newLevelsOf(partition).length > 0)
      );
    })
  );
}

/** The partitions that were truncated or rewritten. The first file of a partition has the partition's id. */
export function partitionsWithNewFiles(
  earlier: TableFingerprint,
  partitions: readonly TablePartition[],
): TablePartition[] {
  const files = new Map(earlier.partitions.map(([id, fileId]) => [id, fileId]));
  return partitions.filter(({ id, fileId, isAttached }) => (files.get(id) ?? (isAttached ? fileId : id)) !== fileId);
}

/** Those of `relations` that ALTER TABLE may have rewritten, as SET UNLOGGED and SET LOGGED do. */
function relationsRewrittenByAlter(
  earlier: TableFingerprint,
  relations: readonly CatalogRelation[],
): CatalogRelation[] {
  const files = new Map(earlier.partitions.map(([id, fileId]) => [id, fileId])).set(earlier.id, earlier.fileId);
  const toasts = new Map(earlier.relations?.map(([id, , toastId]) => [id, toastId]));
  return relations.filter(
    ({ id, fileId, toastId }) => (files.get(id) ?? fileId) !== fileId && (toastId === 0 || toastId !== toasts.get(id)),
  );
}

export function hasNewFiles(earlier: TableFingerprint, table: PostgresTableInfo): boolean {
  return table.fileId !== earlier.fileId || partitionsWithNewFiles(earlier, table.partitions).length > 0;
}

/** `integer` becomes `oid` without a rewrite, although negative numbers get another value. */
const oidTypeId = 26;

/** Whether ALTER COLUMN may have changed the stored values of a column that the fingerprint has. */
function isColumnRewritten(earlier: TableFingerprint, current: CurrentTableDefinition, column: ColumnMark): boolean {
  const { table, hasMovedRows } = current;
  const [position, , typeId, typeModifier, version] = column;
  const [, , oldType, oldModifier, oldVersion] = earlier.columns.find(([at]) => at === position) ?? [];
  if (hasMovedRows || !hasNewFiles(earlier, table)) return oldType !== typeId && [oldType, typeId].includes(oidTypeId);
  if (oldType !== typeId || oldModifier !== typeModifier) return true;
  if (oldVersion !== null) return oldVersion !== version;
  const withRows = table.isPartitioned ? table.partitions : [table];
  return version !== null && relationsRewrittenByAlter(earlier, withRows).length > 0;
}

/** Whether ALTER TYPE has changed the text of stored values. */
export function isTypeAltered(
  earlier: TableFingerprint,
  { typeVersions, relabelledTypes }: CurrentTableDefinition,
  typeId: number,
): boolean {
  const isGone = (entry: string): boolean => !typeVersions.get(typeId)?.entries.includes(entry);
  return relabelledTypes.has(typeId) || earlier.types?.[typeId]?.some(isGone) === true;
}

/** `text` and `varchar`, whose values and schemas are the same. */
const textTypeIds: ReadonlySet<number> = new Set([25, 1043]);

/** Whether a value that the column had at the fingerprint still has the same text and the same schema. */
export function keepsValuesOf(earlier: TableFingerprint, table: PostgresTableInfo, column: CatalogColumn): boolean {
  const [, , oldType = 0, oldModifier] = earlier.columns.find(([at]) => at === column.position) ?? [];
  if (oldType === column.typeId && oldModifier === column.typeModifier) return true;
  const isAlike = oldType === column.typeId || (textTypeIds.has(oldType) && textTypeIds.has(column.typeId));
  return isAlike && !hasNewFiles(earlier, table);
}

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
  const isSame = (column: ColumnMark, index: number): boolean => {
    const [position, name, typeId, typeModifier] = column;
    const [oldPosition, oldName, oldType = 0, oldModifier] = before[index] ?? [];
    if (oldPosition !== position || oldName !== name || isTypeAltered(earlier, current, typeId)) return false;
    const isSameType = oldType === typeId && oldModifier === typeModifier;
    if (isColumnRewritten(earlier, current, column)) return false;
    return isSameType || (textTypeIds.has(oldType) && textTypeIds.has(typeId));
  };
  return before.length !== now.length || !now.every(isSame);
}

/** Why a table needs a snapshot. */
export interface SnapshotCause {
  readonly reason: string;
  /** Set if the topic has all rows, and only these columns are outdated in them. With none, SQL need not wait. */
  readonly columns?: readonly string[];
}

export interface AlterTableChecks {
  /** Whether records have the column. */
  isWritten(column: CatalogColumn): boolean;
  isEmpty(partition: TablePartition): Promise<boolean>;
  /** Whether records tell their readers the former names of the column. */
  hasFormerNames(column: CatalogColumn): boolean;
  /** Whether records tell their readers the value that the column has in older rows. */
  hasMissingValue(column: CatalogColumn): boolean;
}

/**
 * Describes an ALTER TABLE or ALTER TYPE that may have changed records without sending changes. Undefined if there was
 * none. After a rewrite any altered column counts, since the catalogue does not show the expression of USING.
 */
export async function describeTableAlteration(
  earlier: TableFingerprint,
  current: CurrentTableDefinition,
  checks: AlterTableChecks,
): Promise<SnapshotCause | undefined> {
  const { table, columns, partitionEntries } = current;
  if (current.isAlteredUnseen)
    return { reason: "a column or its type was altered before the connector stored its definition" };
  const known = new Set(earlier.partitions.map(([id]) => id));
  const newLevelsOf = newLevelFinder(earlier);
  for (const partition of table.partitions.filter(({ id }) => !known.has(id))) {
    const events = {
      attached: newLevelsOf(partition).some(({ isAttached }) => isAttached),
      published: partitionEntries?.has(partition.id),
      // It may have been filled while it was unlogged.
      rewritten: partition.fileId !== partition.id,
    };
    const [event] = Object.entries(events).find(([, hasHappened]) => hasHappened) ?? [];
    if (event !== undefined && !(await checks.isEmpty(partition)))
      return { reason: `the partition ${partition.table} was ${event}` };
  }
  const altered = columns
    .filter(checks.isWritten)
    .flatMap((column) => describeColumnAlteration(earlier, current, column, checks) ?? []);
  return altered[0] && { reason: altered[0].reason, columns: altered.flatMap(({ columns }) => columns) };
}

function describeColumnAlteration(
  earlier: TableFingerprint,
  current: CurrentTableDefinition,
  column: CatalogColumn,
  { hasFormerNames, hasMissingValue }: AlterTableChecks,
): Required<SnapshotCause> | undefined {
  const { position, name, typeId, typeModifier, isFilled, version } = column;
  const [, oldName, oldType, oldModifier, oldVersion] = earlier.columns.find(([at]) => at === position) ?? [];
  const because = (reason: string): Required<SnapshotCause> => ({ reason, columns: [name] });
  if (oldName === undefined) {
    const isReplacement = earlier.columns.some(([, former]) => former === name);
    const hasValues = (isFilled && !hasMissingValue(column)) || isReplacement || hasNewFiles(earlier, current.table);
    return hasValues ? because(`the column ${name} was added`) : undefined;
  }
  // The definitions compare types by the name of their column, so they would miss another type under a new name.
  const isOnlyRenamed = hasFormerNames(column) && oldType === typeId && oldModifier === typeModifier;
  if (oldName !== name && !isOnlyRenamed)
    return { reason: `the column ${oldName} was renamed`, columns: [oldName, name] };
  if (isTypeAltered(earlier, current, typeId)) return because(`the type of the column ${name} was altered`);
  if (isColumnRewritten(earlier, current, columnMark(column))) return because(`the column ${name} was rewritten`);
  if (isVirtual(column) && (oldVersion ?? version) !== version) return because(`the column ${name} was altered`);
  if (earlier.missingValues?.some(([at]) => at === position) && !hasMissingValue(column))
    return because(`the default of the column ${name} no longer applies to older records`);
  return earlier.omitted?.includes(position) ? because(`the column ${name} was excluded`) : undefined;
}
