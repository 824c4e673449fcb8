/**
 * The tables whose rows are being read, and what happens to their changes meanwhile.
 *
 * 1. Changes that the snapshot contains are left out. If the topic may have rows of the table already, and these have a
 *    key, the changes are written, because the snapshot does not show deletions. So are those before a requested snapshot.
 * 2. The snapshot's rows are written when the stream has passed the snapshot's position, so no older change follows them.
 * 3. Later changes of rows with a key are written at once, and the snapshot skips these rows. If it has a truncate record,
 *    that precedes the first of these changes and rows.
 * 4. Later changes of rows without a key are held until the table's rows are written. A truncate record precedes each
 *    snapshot after the first, so a restart may forget them.
 * 5. A snapshot in the order of the primary key continues after its last key. The rows before it get all their changes.
 * 6. By 1 to 3, a snapshot without a truncate record writes each row as it is at that point of the stream. So if only some
 *    columns were outdated, the others stay exact between any two transactions.
 * 7. If no column is outdated for SQL, the snapshot runs *in the background*: no reader waits for it, so it ends no problem.
 */
import type { SourceRecord } from "../../../connector/index.ts";
import { estimateValueBytes } from "../../../connector/values/value-bytes.ts";
import { formatTableName, type TableName } from "../catalog/table-catalog.ts";
import type { PgoutputChange, PgoutputTuple } from "../pgoutput.ts";
import type { SnapshotProgress } from "../position.ts";
import type { MappedColumn, PostgresTableMapping } from "../records/table-mapping.ts";
import { SnapshotVisibility } from "../snapshot-visibility.ts";

/** With more to remember than this, the stream waits until the rows are read. */
const rememberedBytesMax = 64 * 1024 * 1024;
/** What an entry of a set takes besides its content. */
const entryBytes = 48;
const earlierMax = 100_000;

export interface TableCaptureHistory {
  /** Changes of the table may have been written. */
  readonly isStreamed: boolean;
  /** Rows of the table may have been written. */
  readonly hasRows: boolean;
}

/** A table in the snapshot that is being prepared or read. */
interface Attempt {
  readonly beginsWithTruncate: boolean;
  hasTruncateRecord: boolean;
  readonly changedKeys: Set<string>;
  readonly held: SourceRecord[];
  readonly heldTransactions: Set<number>;
  bytes: number;
  isTruncated: boolean;
  /** The table needs another snapshot after this one. */
  isOutdated: boolean;
}

interface Loading {
  history: TableCaptureHistory;
  beginsWithTruncate?: true;
  /** Undefined if whole rows can be missing or outdated. */
  outdatedColumns?: readonly string[] | undefined;
  attempt: Attempt | undefined;
  /** Transactions that were left out, and that the table's next snapshot must contain. */
  readonly earlier: Set<number>;
}

export interface TableRowChange {
  readonly shape: PostgresTableMapping;
  readonly change: PgoutputChange | { readonly type: "truncate" };
  readonly transactionId: number;
}

export class TablesInSnapshot {
  /** All tables whose rows are not written completely, by "schema.table". */
  readonly #tables = new Map<string, Loading>();
  #snapshot: SnapshotVisibility | undefined;
  readonly #lastKeys: Map<string, readonly string[]>;
  #isReading = false;
  #progress: (() => void)[] = [];

  /** It takes the progress of an earlier run, which may have begun these tables. */
  constructor({ unfinished, lastKeys = {}, outdatedColumns = {} }: SnapshotProgress) {
    this.#lastKeys = new Map(Object.entries(lastKeys));
    const history = { isStreamed: true, hasRows: true };
    for (const name of unfinished)
      this.#tables.set(name, {
        history,
        outdatedColumns: outdatedColumns[name],
        attempt: undefined,
        earlier: new Set(),
      });
  }

  get progress(): Required<SnapshotProgress> {
    const { unfinished, lastKeys, outdatedColumns } = this;
    return { unfinished, lastKeys, outdatedColumns };
  }

  get outdatedColumns(): Readonly<Record<string, readonly string[]>> {
    const entries = [...this.#tables].flatMap(([name, { outdatedColumns: own }]) =>
      own ? [[name, own] as const] : [],
    );
    return Object.fromEntries(entries);
  }

  get unfinished(): readonly string[] {
    return [...this.#tables.keys()];
  }

  get lastKeys(): Readonly<Record<string, readonly string[]>> {
    return Object.fromEntries(this.#lastKeys);
  }

  /** The table's rows up to this primary key are written. */
  advance(table: TableName, key: readonly string[]): void {
    const name = formatTableName(table);
    if (this.#tables.get(name)?.attempt?.isOutdated === false) this.#lastKeys.set(name, key);
  }

  has(table: TableName): boolean {
    return this.#tables.size > 0 && this.#tables.has(formatTableName(table));
  }

  isInBackground(name: string): boolean {
    return this.#tables.get(name)?.outdatedColumns?.length === 0;
  }

  /** Whether the topic lacks rows or values until the table's snapshot has ended. */
  isIncomplete(table: TableName): boolean {
    return this.has(table) && !this.isInBackground(formatTableName(table));
  }

  /** Whether a snapshot is still to come that contains the changes which the stream has reached. */
  awaitsRows(table: TableName): boolean {
    return (
      this.has(table) && !(this.#isReading && this.#tables.get(formatTableName(table))?.attempt?.isOutdated === false)
    );
  }

  hasRows(table: TableName): boolean {
    return this.#tables.get(formatTableName(table))?.history.hasRows === true;
  }

  /** Without `outdatedColumns`, whole rows can be missing or outdated. */
  expect(table: TableName, history: TableCaptureHistory, outdatedColumns?: readonly string[]): void {
    this.#lastKeys.delete(formatTableName(table));
    const known = this.#tables.get(formatTableName(table));
    const loading: Loading = known ?? { history, outdatedColumns: [], attempt: undefined, earlier: new Set() };
    this.#tables.set(formatTableName(table), loading);
    if (loading.attempt !== undefined) loading.attempt.isOutdated = true;
    this.outdate(table, outdatedColumns);
  }

  /** Adds to what the table's snapshot renews, without starting it again. The argument is as in `expect`. */
  outdate(table: TableName, outdatedColumns?: readonly string[]): void {
    const loading = this.#tables.get(formatTableName(table));
    if (loading === undefined) return;
    const before = loading.outdatedColumns;
    loading.outdatedColumns = before && outdatedColumns && [...new Set([...before, ...outdatedColumns])];
  }

  /** The table's next snapshot has all its rows, even if an earlier one was interrupted. */
  startOver(table: TableName): void {
    this.#lastKeys.delete(formatTableName(table));
  }

  /** The table's key was redefined, or a user has requested it: its next snapshots begin with a truncate record. */
  requireTruncate(table: TableName): void {
    const loading = this.#tables.get(formatTableName(table));
    if (loading === undefined) return;
    loading.beginsWithTruncate = true;
    loading.outdatedColumns = undefined;
  }

  /** Whether `requireTruncate` applies to the current snapshot. */
  beginsWithTruncate(table: TableName): boolean {
    return this.#tables.get(formatTableName(table))?.attempt?.beginsWithTruncate === true;
  }

  /** Returns true only once for a table's snapshot. The caller then writes the truncate record. */
  takeTruncate(table: TableName): boolean {
    const attempt = this.#tables.get(formatTableName(table))?.attempt;
    if (attempt === undefined || attempt.hasTruncateRecord) return false;
    attempt.hasTruncateRecord = true;
    return true;
  }

  /** The table is gone, or cannot be read. */
  forget(name: string): void {
    this.#tables.delete(name);
    this.#lastKeys.delete(name);
    this.#wake();
  }

  /** These tables are in the next snapshot. */
  claim(tables: readonly TableName[]): void {
    for (const table of tables) {
      const loading = this.#tables.get(formatTableName(table));
      if (loading === undefined) continue;
      loading.attempt = {
        beginsWithTruncate: loading.beginsWithTruncate === true,
        hasTruncateRecord: loading.beginsWithTruncate === true && this.#lastKeys.has(formatTableName(table)),
        changedKeys: new Set(),
        held: [],
        heldTransactions: new Set(),
        bytes: 0,
        isTruncated: false,
        isOutdated: false,
      };
    }
  }

  /** Returns false if a transaction that was left out is missing in the snapshot. Another one is needed then. */
  begin(snapshot: string): boolean {
    const visibility = new SnapshotVisibility(snapshot);
    const claimed = [...this.#tables.values()].filter(({ attempt }) => attempt !== undefined);
    if (!claimed.every(({ earlier }) => [...earlier].every((id) => visibility.contains(id)))) return false;
    for (const { earlier } of claimed) earlier.clear();
    this.#snapshot = visibility;
    return true;
  }

  /** The stream has passed the snapshot's position, so it may wait for the rows. */
  beginRows(): void {
    this.#isReading = true;
  }

  /** The table's rows are written. Returns the changes that follow them. */
  finish(name: string, onComplete?: (hasTruncated: boolean) => void): readonly SourceRecord[] {
    const loading = this.#tables.get(name);
    if (loading?.attempt === undefined) return [];
    const { held, isOutdated } = loading.attempt;
    if (!isOutdated) {
      onComplete?.(loading.attempt.hasTruncateRecord === true);
      this.forget(name);
      return held;
    }
    this.#release(loading, { isStreamed: true, hasRows: true });
    return [];
  }

  /** Tables that the snapshot has not read wait for the next one. */
  end(): void {
    for (const loading of this.#tables.values()) {
      if (loading.attempt !== undefined) this.#release(loading, { ...loading.history, isStreamed: true });
    }
    this.#snapshot = undefined;
    this.#isReading = false;
    this.#wake();
  }

  #release(loading: Loading, history: TableCaptureHistory): void {
    for (const id of loading.attempt?.heldTransactions ?? []) loading.earlier.add(id);
    loading.attempt = undefined;
    loading.history = history;
    this.#wake();
  }

  /** Returns what is written now for a change with these records. `truncateRecord` creates that of the snapshot. */
  admit(
    { shape, change, transactionId }: TableRowChange,
    records: readonly SourceRecord[],
    truncateRecord: () => SourceRecord,
  ): readonly SourceRecord[] {
    const loading = this.#tables.size === 0 ? undefined : this.#tables.get(formatTableName(shape));
    if (loading === undefined) return records;
    const { attempt, history } = loading;
    const hasKey = shape.keySchema !== undefined;
    const contained = (hasKey || loading.beginsWithTruncate) && history.isStreamed ? records : [];
    if (attempt === undefined || this.#snapshot === undefined) {
      // A transaction is invisible only for a moment after its commit, so the newest ones are enough.
      if (loading.earlier.size >= earlierMax) loading.earlier.delete(loading.earlier.values().next().value ?? 0);
      loading.earlier.add(transactionId);
      return contained;
    }
    if (this.#snapshot.contains(transactionId)) return contained;
    if (!hasKey) {
      attempt.held.push(...records);
      attempt.heldTransactions.add(transactionId);
      for (const { value } of records) attempt.bytes += estimateValueBytes(value.value);
      return [];
    }
    // An operation that is skipped must not hide the row.
    if (records.length === 0) return records;
    noteChange(attempt, shape, change);
    return attempt.beginsWithTruncate && this.takeTruncate(shape) ? [truncateRecord(), ...records] : records;
  }

  /** Leaves out the snapshot's rows of which a newer state is written already. */
  withoutOutdated(shape: PostgresTableMapping, tuples: readonly PgoutputTuple[]): readonly PgoutputTuple[] {
    const attempt = this.#tables.get(formatTableName(shape))?.attempt;
    if (attempt === undefined || attempt.isTruncated) return [];
    const { changedKeys } = attempt;
    if (changedKeys.size === 0) return tuples;
    const identities = identitiesOf(shape);
    return tuples.filter((tuple) => !identities.some((identityOf) => changedKeys.has(identityOf(tuple))));
  }

  /** Resolves when there is room to remember more changes. */
  async room(): Promise<void> {
    while (this.#isReading && this.#rememberedBytes >= rememberedBytesMax) {
      await new Promise<void>((resolve) => this.#progress.push(resolve));
    }
  }

  get #rememberedBytes(): number {
    let bytes = 0;
    for (const { attempt } of this.#tables.values()) bytes += attempt?.bytes ?? 0;
    return bytes;
  }

  #wake(): void {
    for (const resolve of this.#progress.splice(0)) resolve();
  }
}

function noteChange(attempt: Attempt, shape: PostgresTableMapping, change: TableRowChange["change"]): void {
  if (change.type === "truncate") attempt.isTruncated = true;
  const tuples = ["before" in change ? change.before : undefined, "after" in change ? change.after : undefined];
  const identities = identitiesOf(shape);
  for (const key of tuples.flatMap((tuple) => (tuple ? identities.map((identityOf) => identityOf(tuple)) : []))) {
    if (!attempt.changedKeys.has(key)) attempt.bytes += entryBytes + key.length;
    attempt.changedKeys.add(key);
  }
}

/**
 * The primary key counts besides the replica identity, because a partition can have another identity than its table.
 * A deferrable primary key does not identify a row, because two rows can share it within a transaction.
 * A table with `message.key.columns` may have no unique columns. Its changes have whole rows then.
 */
function identitiesOf({ identity, columns }: PostgresTableMapping): ((tuple: PgoutputTuple) => string)[] {
  const partsOf = (isPart: (column: MappedColumn, index: number) => boolean) =>
    columns
      .flatMap((column, index) =>
        isPart(column, index) ? [{ index, label: `,${column.current?.position ?? column.name}=` }] : [],
      )
      .toSorted((a, b) => (a.label < b.label ? -1 : 1));
  const textOf = (parts: ReturnType<typeof partsOf>) => (tuple: PgoutputTuple) =>
    parts.reduce((text, { index, label }) => text + label + JSON.stringify(tuple[index]), "");
  if (identity.length === 0) return [textOf(partsOf(({ current }) => !current?.isGenerated))];
  const isDeferrable = identity.every((index) => columns[index]?.current?.isInDeferrableKey);
  const replica = partsOf(({ isKey }, index) => identity.includes(index) || (isDeferrable && isKey));
  const primary = partsOf(({ current }) => current?.isPrimaryKey === true && !current.isInDeferrableKey);
  const isSame = primary.length === replica.length && primary.every(({ index }, at) => index === replica[at]?.index);
  return (isSame ? [replica] : [replica, primary]).filter((parts) => parts.length > 0).map(textOf);
}
