/**
 * Finds the rows that InnoDB deletes or changes through foreign keys, which the binlog lacks before MySQL 9.6.
 *
 * For example, `orders` references `users` with ON DELETE CASCADE, and the binlog has only the deletion of user 7. The
 * database no longer has that user's orders, so `follow` takes them from two other places:
 *
 * - A *read view* (`read-views.ts`) is an open transaction from a moment before the deletion. It has the orders 1 and 2.
 * - The *recent changes* (`recent-changes.ts`) are the rows that the binlog has changed since. They add the order 3.
 *
 * `follow` returns three deletions, and then looks for the children of these orders in the same way. If it cannot find the
 * rows, as after a restart, which leaves no view, the cascade is *missed*: each table that it can have reached gets a snapshot.
 *
 * An open transaction delays InnoDB's purge, so a *next* view opens every second. Once the reader has passed that view's
 * end, the view is *promoted* to be the *current* one, and the recent changes that it contains are forgotten.
 *
 * The foreign keys come from the catalog, which is ahead of the binlog's reader. So the reader is in one of three states:
 *
 * | state | meaning | next |
 * |---|---|---|
 * | before the keys | It has not reached the position at which `refresh` has read the keys. | either of the others |
 * | has used later keys | It has also followed a deletion or an update there. A statement that drops a key or moves a table shows that other keys applied, and causes a snapshot. | past the keys |
 * | past the keys | The keys are those of its position, until a statement changes a linked table. | before the keys |
 *
 * The reader calls `beginTransaction`, then `beginEvent` for each event and `follow` for each row, and `advance` at the end.
 *
 * Invariant: the current view and the recent changes together have a table's rows at the reader's position, unless the
 * view lists that table as outdated.
 */
import { createProblem } from "@samsa/health/problems";
import type { ChangedRow, RowsEventContent } from "../binlog/binlog-events.ts";
import type { TableName } from "../binlog/statements.ts";
import { currentColumnRoles, fullTableName } from "../catalog.ts";
import { type BinlogPosition, isAtOrAfterPosition } from "../position.ts";
import { readBinlogEnd } from "../reading/snapshot-start.ts";
import type { MysqlSourceRun } from "../reading/source-run.ts";
import type { Row } from "../records/change-records.ts";
import { buildMysqlTableMapping, type MysqlTableMapping } from "../records/table-mapping.ts";
import { type ChildTable, chainOf, type ForeignKey, type ForeignKeys, readForeignKeys } from "./foreign-keys.ts";
import { literalOf } from "./literals.ts";
import { type Room, readChildren, takeRoom } from "./read-children.ts";
import { ReadViews } from "./read-views.ts";
import { RecentChanges } from "./recent-changes.ts";

const recentBytesMax = 256 * 1024 * 1024;
/** The records for one row of the binlog are in one batch. */
const [cascadeRowsMax, cascadeBytesMax] = [50_000, 32 * 1024 * 1024];
/** The binlog has a commit before views have it. A semi-synchronous one waits for up to ten seconds by default. */
const [commitMs, slowCommitMs] = [1000, 15_000];

export interface CascadedChange extends ChangedRow {
  readonly shape: MysqlTableMapping;
}

interface TableChange extends ChangedRow {
  readonly table: string;
}

/** `keysPosition`: the end of the binlog when the foreign keys were read. */
type ReaderState =
  | { readonly name: "past the keys" }
  | { readonly name: "before the keys"; readonly keysPosition: BinlogPosition }
  | { readonly name: "has used later keys"; readonly keysPosition: BinlogPosition };

export class CascadeFinder implements AsyncDisposable {
  readonly #reading: MysqlSourceRun;
  readonly #views: ReadViews;
  #foreignKeys: ForeignKeys = { keys: [], hiddenParents: [] };
  #byParent: ReadonlyMap<string, readonly ForeignKey[]> = new Map();
  /** By the full name of each child table. */
  #recent: ReadonlyMap<string, RecentChanges> = new Map();
  readonly #shapes = new Map<ChildTable, MysqlTableMapping>();
  /** A statement may have changed the foreign keys or their tables. */
  #areKeysOutdated = true;
  #reader: ReaderState = { name: "past the keys" };
  /** The end of the transaction that is being read. */
  #end: BinlogPosition;

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
    this.#views = new ReadViews(reading);
    this.#end = reading.position;
  }

  /** It needs snapshots that replace the rows of a topic. */
  get isEnabled(): boolean {
    const { followsMigrations, replacedRows, context } = this.#reading;
    return followsMigrations && replacedRows.isEnabled && context.config["snapshot.mode"] !== "initial_only";
  }

  /** The tables that are read, and whose rows a foreign key can change. */
  get changedTables(): readonly string[] {
    return [...new Set(this.#children.filter(this.#reading.isRead).map(fullTableName))];
  }

  /** The parent tables whose own foreign keys the connector's user may not see. */
  get hiddenParents(): readonly string[] {
    return this.#foreignKeys.hiddenParents;
  }

  /** Reads the foreign keys. Call it whenever the tables are listed. */
  async refresh(): Promise<void> {
    const reading = this.#reading;
    const found = await readForeignKeys(reading.database, reading.isRead);
    if (!this.#areKeysOutdated && JSON.stringify(found) === JSON.stringify(this.#foreignKeys)) return;
    this.#foreignKeys = found;
    this.#areKeysOutdated = false;
    if (!this.isEnabled) {
      reading.position = { ...reading.position, hasCascades: false };
      return;
    }
    const name = this.#reader.name === "past the keys" ? "before the keys" : this.#reader.name;
    this.#reader = { name, keysPosition: await readBinlogEnd(reading.database) };
    this.#byParent = Map.groupBy(found.keys, ({ parent }) => parent);
    const byChild = [...Map.groupBy(found.keys, ({ child }) => child)];
    this.#recent = new Map(byChild.map(([child, keys]) => [fullTableName(child), new RecentChanges(child, keys)]));
    this.#shapes.clear();
    await this.#views.close();
    if (found.keys.length > 0) await this.#views.renew();
    // Whoever wrote the topics until now, such as Debezium, has left the cascades out.
    if (!reading.position.hasCascades) for (const child of this.#children) this.#readAgain(child);
    reading.position = { ...reading.position, hasCascades: true };
  }

  /** Call it before a snapshot, so that the changes during that snapshot do not require another one. */
  async prepareSnapshot(): Promise<void> {
    const { current, next } = this.#views;
    const isComplete = current?.outdatedTables.size === 0 && (next?.outdatedTables.size ?? 0) === 0;
    if (this.#recent.size > 0 && !isComplete) await this.#views.renewWithStart(this.#children);
  }

  /** Call it during a snapshot. */
  keepAlive(): Promise<void> {
    return this.#views.keepAlive();
  }

  /** `end`: the position behind that transaction. */
  async beginTransaction(end: BinlogPosition): Promise<void> {
    const { next } = this.#views;
    this.#end = end;
    if (next !== undefined && !isAtOrAfterPosition(next.end, end)) await this.#promote();
    if (this.#reader.name !== "past the keys" && !isAtOrAfterPosition(this.#reader.keysPosition, end))
      this.#reader = { name: "past the keys" };
  }

  /** Call it between transactions. `isIdle`: no event is waiting. */
  async advance(isIdle: boolean): Promise<void> {
    if (!this.isEnabled) return;
    if (this.#areKeysOutdated && isIdle) await this.refresh();
    if (this.#areKeysOutdated || this.#recent.size === 0) return;
    const { next } = this.#views;
    if (next !== undefined && isAtOrAfterPosition(this.#reading.position, next.end)) await this.#promote();
    await this.#views.renew();
  }

  /** Returns whether `follow` needs the event's rows. */
  async beginEvent({ table, changes, isPartial }: RowsEventContent): Promise<boolean> {
    if (!this.isEnabled) return false;
    if (changes[0]?.before) {
      if (this.#areKeysOutdated) await this.refresh();
      if (this.#reader.name === "before the keys") this.#reader = { ...this.#reader, name: "has used later keys" };
    }
    if (this.#areKeysOutdated || !this.#isLinked(table)) return false;
    if (!isPartial && table.columns !== undefined) return true;
    await this.noteUnknownRows(table);
    return false;
  }

  /** The values of an event's rows cannot be read. */
  async noteUnknownRows(table: TableName): Promise<void> {
    if (!this.isEnabled) return;
    if (this.#areKeysOutdated) await this.refresh();
    this.#markOutdated(fullTableName(table));
    this.#missChildrenOf(table);
  }

  /** Returns what the change has caused in the tables that are read. */
  async follow({ table, hasForeignKeyChecks }: RowsEventContent, change: ChangedRow): Promise<CascadedChange[]> {
    const changes: TableChange[] = [{ ...change, table: fullTableName(table) }];
    const cascaded: CascadedChange[] = [];
    const room = { rows: cascadeRowsMax, bytes: cascadeBytesMax };
    this.#remember(fullTableName(table), change);
    // The loop appends to `changes`, so it also follows the children of children.
    for (const { table: parent, before, after } of hasForeignKeyChecks ? changes : [])
      for (const key of this.#byParent.get(parent) ?? []) {
        if (before === null || !isActionDue(key, before, after)) continue;
        const rows = await this.#views.attempt(() => this.#findChildren(key, before, after, room));
        if (rows === undefined) this.#miss(key, after === null || key.isVersioned, after !== null);
        for (const row of rows ?? []) {
          const caused = { before: row, after: childAfter(key, row, before, after) };
          this.#remember(fullTableName(key.child), caused);
          changes.push({ ...caused, table: fullTableName(key.child) });
          if (this.#isWritten(key.child)) cascaded.push({ ...caused, shape: this.#shapeOf(key.child) });
        }
      }
    if (this.#recentBytes > recentBytesMax) await this.#forgetAll();
    return cascaded;
  }

  /** A statement has created, altered, emptied, renamed or dropped the tables. */
  async noteStatement(
    tables: readonly TableName[],
    { addsKeys = false, dropsKeys = false, movesTables = false },
  ): Promise<void> {
    if (!this.isEnabled) return;
    const { database, isRead } = this.#reading;
    // The keys were read after this statement, so earlier changes can have had other effects.
    if (this.#reader.name === "has used later keys" && (dropsKeys || movesTables))
      for (const table of tables) {
        if (dropsKeys) this.#readAgain(table);
        this.#missChildrenOf(table);
      }
    if (!tables.some((table) => this.#isLinked(table) || (addsKeys && isRead(table)))) return;
    // MySQL's binlog has a statement before its catalog has the result. This query waits for that commit.
    if (database.flavor === "mysql") for (const table of tables) await database.definition(table);
    this.#areKeysOutdated = true;
    await this.#views.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#views.close();
  }

  get #children(): ChildTable[] {
    return [...new Set(this.#foreignKeys.keys.map(({ child }) => child))];
  }

  get #recentBytes(): number {
    let bytes = 0;
    for (const recent of this.#recent.values()) bytes += recent.bytes;
    return bytes;
  }

  /** Whether the table is the parent or the child of a foreign key. */
  #isLinked(table: TableName): boolean {
    return this.#byParent.has(fullTableName(table)) || this.#recent.has(fullTableName(table));
  }

  #isWritten(table: TableName): boolean {
    return this.#reading.tables.has(fullTableName(table)) && this.#reading.isRead(table);
  }

  /** Adds a recent change, unless the first view is known to have it. */
  #remember(table: string, change: ChangedRow): void {
    const { current, next } = this.#views;
    if (current === undefined && next?.start !== undefined && isAtOrAfterPosition(next.start, this.#end)) return;
    this.#recent.get(table)?.add(change, this.#reading.context.clock.monotonicMs());
  }

  /** The next view becomes the current one, so the changes from well before its start are no longer needed. */
  async #promote(): Promise<void> {
    await this.#views.promote();
    const openedMs = this.#views.current?.openedMs ?? Number.NEGATIVE_INFINITY;
    const keptMs = this.#recentBytes < recentBytesMax / 8 ? slowCommitMs : commitMs;
    for (const recent of this.#recent.values()) recent.forget(openedMs - keptMs);
  }

  /** Frees the memory. The new view opens once it must have the forgotten changes, and cascades are missed until then. */
  async #forgetAll(): Promise<void> {
    await this.#views.close();
    for (const recent of this.#recent.values()) recent.forget();
    await this.#reading.context.sleep(commitMs);
    await this.#views.renew();
  }

  /** Returns undefined if the rows, or their new values, are not known. */
  async #findChildren(key: ForeignKey, before: Row, after: Row | null, room: Room): Promise<Row[] | undefined> {
    const [view, name] = [this.#views.current, fullTableName(key.child)];
    const recent = this.#recent.get(name);
    if (view === undefined || recent === undefined || view.outdatedTables.has(name) || key.isVersioned)
      return undefined;
    const literals = key.columns.map((column) => literalOf(column, before[column.parentColumn]));
    const changed = await recent.find(view.database, key, literals);
    if ((changed.length > 0 && !recent.hasKey) || !changed.every((row) => takeRoom(room, row))) return undefined;
    const stored = await readChildren(view.database, key, literals, room);
    // After a rename, an excluded column could be read under the name of an included one.
    if (stored?.length && (await this.#reading.columns.mayHaveMovedSecret(key.child))) return undefined;
    const rows = stored && [...changed, ...stored.filter((row) => !recent.has(row))];
    const isDeleted = after === null && key.onDelete === "cascade";
    return isDeleted || rows?.length === 0 || !key.hasComputedValues ? rows : undefined;
  }

  #missChildrenOf(table: TableName): void {
    for (const key of this.#byParent.get(fullTableName(table)) ?? []) this.#miss(key, true, true);
  }

  /** It is not known which rows the key has changed after a deletion or an update of its parent. */
  #miss(first: ForeignKey, isDeletion: boolean, isUpdate: boolean): void {
    const { keys } = this.#foreignKeys;
    const chain = [...(isDeletion ? chainOf(keys, first, true) : []), ...(isUpdate ? chainOf(keys, first, false) : [])];
    for (const { child } of chain) {
      this.#markOutdated(fullTableName(child));
      this.#readAgain(child);
    }
  }

  /** The views and the recent changes no longer give the rows of the table. */
  #markOutdated(table: string): void {
    this.#views.markOutdated(table, this.#end);
    this.#recent.get(table)?.forget();
  }

  #readAgain(table: TableName): void {
    const reading = this.#reading;
    const name = fullTableName(table);
    if (!this.#isWritten(table) || reading.position.replaced?.includes(name)) return;
    const fact = `A foreign key may have deleted or changed rows of ${name} that could not be looked up`;
    // A snapshot would repeat the events of an outbox.
    if (reading.isRouted(name))
      reading.problems.raise(
        createProblem("changes-missing", name, `${fact}. It is not read again, because a transform routes its rows.`),
      );
    else {
      reading.context.logger.info(`${fact}, so it is read again`);
      reading.replace(name);
    }
  }

  #shapeOf(table: ChildTable): MysqlTableMapping {
    const { tables, shapeSettings } = this.#reading;
    let shape = this.#shapes.get(table);
    if (shape !== undefined) return shape;
    const roles = currentColumnRoles(table.roles, tables.get(fullTableName(table)));
    shape = buildMysqlTableMapping(table, table.columns, roles, shapeSettings);
    this.#shapes.set(table, shape);
    return shape;
  }
}

/** InnoDB compares the bytes of the old and new values. A column that the row lacks was renamed later. */
function isActionDue(key: ForeignKey, before: Row, after: Row | null): boolean {
  const { columns, parentPeriodEnd: end } = key;
  if (columns.some(({ parentColumn }) => before[parentColumn] === null)) return false;
  if (after === null || (end !== undefined && before[end] !== after[end])) return key.onDelete !== undefined;
  return (
    key.onUpdate !== undefined &&
    columns.some((column) => !(column.parentColumn in before) || hasChanged(column, before, after))
  );
}

const hasChanged = (column: ForeignKey["columns"][number], before: Row, after: Row): boolean =>
  literalOf(column, before[column.parentColumn]) !== literalOf(column, after[column.parentColumn]);

/** `before`, `after`: the parent's row. */
function childAfter({ columns, onDelete, onUpdate }: ForeignKey, row: Row, before: Row, after: Row | null): Row | null {
  if ((after === null ? onDelete : onUpdate) === "set null")
    return { ...row, ...Object.fromEntries(columns.map(({ name }) => [name, null])) };
  if (after === null) return null;
  const changed = columns.filter((column) => hasChanged(column, before, after));
  return { ...row, ...Object.fromEntries(changed.map(({ name, parentColumn }) => [name, after[parentColumn]])) };
}
