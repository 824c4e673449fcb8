/**
 * The columns of each table at the reader's position in the binlog. MySQL's catalog knows a column only by its name, and
 * it is ahead of the reader. So the statements say which column is which, and the exclusions are told.
 *
 * Invariants: rows are only read from a table while its catalog has the columns of its layout; the position before a
 * change of a layout is yielded before `store`, so a restart reads at most that one statement again.
 */
import type { SourceBatch } from "../../../connector/index.ts";
import type { OffsetReader } from "../../../connector/rows/comparable.ts";
import type { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { type ColumnEdit, isRename } from "../binlog/column-edits.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import { type Origins, suspectsAfterUnseenChange, suspectsInCreatedTable } from "./suspected-secrets.ts";
import { applyColumnEdits, createLayout, hasSameNames, type TableLayout } from "./table-layout.ts";

/** Of the tables that are not read, such as the copy that gh-ost fills. */
const otherTablesMax = 1000;

export type ShownColumn = Pick<MysqlColumn, "name" | "keyPosition">;

/** A part of a statement, with the full names of its tables. */
export type LayoutChange =
  | { readonly type: "create"; readonly table: string; readonly names: readonly string[] }
  | { readonly type: "copy" | "move"; readonly table: string; readonly source: string }
  | { readonly type: "alter"; readonly table: string; readonly edits: readonly ColumnEdit[] }
  | { readonly type: "drop"; readonly table: string };

interface StoredLayout extends TableLayout {
  /** The last statement that has changed it. */
  readonly statement?: string;
  /** The full names of the excluded columns that the table has begun with, so that it can replace their tables. */
  readonly inherited?: readonly string[];
}

export interface ColumnHistoryOptions {
  readonly prefix: string;
  readonly offsetOf: OffsetReader;
  readonly exclusions: ColumnExclusions;
  readonly nowMs: () => number;
  /** False if nothing depends on which column is which. */
  readonly isEnabled: boolean;
  /** False if the source reads no binlog, so that it cannot wait for a statement. */
  readonly readsStatements: boolean;
}

export class ColumnHistory {
  readonly #options: ColumnHistoryOptions;
  readonly #stored: SnapshottedTables<StoredLayout>;
  readonly #layouts: Map<string, StoredLayout>;
  /** The tables whose catalog has had the columns of their layout since their last statement. */
  readonly #confirmed = new Set<string>();
  /** What the catalog has shown of the tables for which it differs, unless a statement has changed them since. */
  readonly #unexplained = new Map<string, readonly ShownColumn[]>();
  #lastId = 0;
  #isStored = false;

  constructor(options: ColumnHistoryOptions) {
    this.#options = options;
    this.#stored = new SnapshottedTables(options, options.prefix, "column layouts");
    this.#layouts = new Map(options.isEnabled ? this.#stored.tables : []);
    for (const { id } of this.#layouts.values()) this.#lastId = Math.max(this.#lastId, id);
  }

  get unexplainedTables(): readonly string[] {
    return [...this.#unexplained.keys()];
  }

  get tables(): readonly string[] {
    return [...this.#layouts.keys()];
  }

  layoutOf(table: string): TableLayout | undefined {
    return this.#layouts.get(table);
  }

  hasColumns(table: string, columns: readonly ShownColumn[]): boolean {
    return hasSameNames(this.#layouts.get(table)?.columns ?? [], columns);
  }

  isConfirmed(table: string): boolean {
    return !this.#options.isEnabled || this.#confirmed.has(table);
  }

  /** Takes the columns of the catalog, and returns whether they are those at the reader's position. */
  noteCatalog(table: string, columns: readonly ShownColumn[]): boolean {
    const { isEnabled, readsStatements, exclusions } = this.#options;
    const layout = this.#layouts.get(table);
    this.#unexplained.delete(table);
    if (!isEnabled && columns.length > 0) exclusions.note(table, columns);
    if (!isEnabled || columns.length === 0) return true;
    const isFirstRun = this.#stored.tables === undefined;
    if (!readsStatements || (layout === undefined ? isFirstRun : hasSameNames(layout.columns, columns))) {
      this.#confirmed.add(table);
      this.#take(table, columns);
      return true;
    }
    this.#confirmed.delete(table);
    this.#unexplained.set(table, columns);
    if (layout !== undefined) this.#set(table, layout);
    return false;
  }

  /** Call it when the binlog is read up to a time after `noteCatalog`. If the catalog is as it was then, no statement will explain it. */
  settle(table: string, columns: readonly ShownColumn[]): void {
    const shown = this.#unexplained.get(table);
    if (shown !== undefined && hasSameNames(shown, columns)) this.#take(table, columns);
  }

  /** Takes the columns of a table's rows in the binlog. Returns whether its layout has had other ones. */
  noteRows(table: string, columns: readonly ShownColumn[]): boolean {
    if (!this.#options.isEnabled) return false;
    const namesOf = (list: readonly { name: string }[] = []): string => JSON.stringify(list.map(({ name }) => name));
    const isChanged = namesOf(this.#layouts.get(table)?.columns) !== namesOf(columns);
    if (isChanged) this.#confirmed.delete(table);
    this.#take(table, columns);
    return isChanged;
  }

  /** `statement` is an id. Returns the tables in which the statement has renamed a column that their layouts lack. */
  noteStatement(statement: string, changes: readonly LayoutChange[], isRead: (table: string) => boolean): string[] {
    if (changes.some(({ table }) => this.#layouts.get(table)?.statement === statement)) return [];
    const unfollowed = changes.filter((change) => !this.#apply(change, isRead(change.table))).map(({ table }) => table);
    for (const table of changes.flatMap((change) =>
      change.type === "move" ? [change.source, change.table] : change.table,
    )) {
      const layout = this.#layouts.get(table);
      if (layout !== undefined) this.#layouts.set(table, { ...layout, statement });
      this.#confirmed.delete(table);
      this.#unexplained.delete(table);
      this.#isStored = false;
    }
    return unfollowed;
  }

  /** Yield the result after that of the exclusions. */
  store(read: Pick<ReadonlySet<string>, "has">): SourceBatch[] {
    if (this.#isStored || (!this.#options.isEnabled && this.#stored.tables === undefined)) return [];
    this.#isStored = true;
    for (const table of this.tables.filter((each) => !read.has(each)).slice(0, -otherTablesMax))
      this.#layouts.delete(table);
    return this.#stored.store(new Map(this.#layouts));
  }

  /** Returns false for a rename that cannot be followed. */
  #apply(change: LayoutChange, isRead: boolean): boolean {
    if (change.type === "alter") return this.#alter(change.table, change.edits);
    this.#layouts.delete(change.table);
    if (change.type === "drop" || !this.#options.isEnabled) return true;
    if (change.type === "create") this.#create(change.table, change.names, isRead);
    else this.#derive(change.table, change.source, change.type, isRead);
    return true;
  }

  #alter(table: string, edits: readonly ColumnEdit[]): boolean {
    const before = this.#layouts.get(table);
    if (before === undefined) return !edits.some(isRename);
    const { layout, renamed, isExact } = applyColumnEdits(before, edits);
    const origins = [...renamed].flatMap(([name, former]) => {
      const origin = this.#options.exclusions.originOf(table, former);
      return origin === undefined ? [] : [[name, origin] as const];
    });
    this.#set(table, { ...before, ...layout, ...(!isExact && { id: this.#newId() }) }, new Map(origins));
    return isExact;
  }

  /** pt-online-schema-change creates its copy with the definition of the original. */
  #create(table: string, names: readonly string[], isRead: boolean): void {
    const { exclusions } = this.#options;
    const layout = createLayout(this.#newId(), names);
    const inherited = [...this.#layouts]
      .filter(([, { columns }]) => hasSameNames(columns, layout.columns.slice(0, columns.length)))
      .flatMap(([original]) => [...exclusions.secretsOf(original)]);
    if (names.length === 0 || (!isRead && inherited.length === 0)) return;
    const origins = inherited.map(([, origin]) => origin);
    const suspects = this.#isSuccessor(table, origins) ? [] : suspectsInCreatedTable(exclusions, table, names);
    this.#set(table, { ...layout, inherited: origins }, new Map([...suspects, ...inherited]));
  }

  #derive(table: string, source: string, type: "copy" | "move", isRead: boolean): void {
    const { exclusions } = this.#options;
    const original = this.#layouts.get(source);
    if (original === undefined) return;
    const secrets = exclusions.secretsOf(source);
    const inherited = [...new Set([...(original.inherited ?? []), ...secrets.values()])];
    const names = original.columns.map(({ name }) => name);
    // Only a moved table has rows, in which a migration can have put a secret anywhere.
    const findSuspects = (): Origins =>
      type === "move"
        ? suspectsAfterUnseenChange(exclusions, table, original.columns)
        : suspectsInCreatedTable(exclusions, table, names);
    const suspects = !isRead || this.#isSuccessor(table, inherited) ? [] : findSuspects();
    if (type === "move") this.#layouts.delete(source);
    this.#set(table, { ...original, id: this.#newId(), inherited }, new Map([...suspects, ...secrets]));
  }

  /** Whether a table that takes this name accounts for its secrets. A pattern excludes a column in each copy of its table. */
  #isSuccessor(table: string, inherited: readonly string[]): boolean {
    const columnOf = (origin: string): string => origin.slice(origin.lastIndexOf("."));
    const secrets = [...this.#options.exclusions.secretsOf(table).values()];
    return secrets.every((origin) => inherited.some((each) => columnOf(each) === columnOf(origin)));
  }

  /** These columns are those at the reader's position, whatever the statements have said. */
  #take(table: string, shown: readonly ShownColumn[]): void {
    const known = this.#layouts.get(table);
    const isSame = known !== undefined && hasSameNames(known.columns, shown);
    const names = shown.map(({ name }) => name);
    const layout = isSame ? known : createLayout(this.#newId(), names);
    const columns = shown.map(({ name, keyPosition }, at) => ({
      name,
      position: layout.columns[at]?.position ?? at,
      ...(keyPosition >= 0 && { isKey: true as const }),
    }));
    const suspects = isSame ? undefined : suspectsAfterUnseenChange(this.#options.exclusions, table, columns);
    this.#set(table, { ...layout, columns }, suspects);
  }

  #set(table: string, layout: StoredLayout, origins?: Origins): void {
    const columns = layout.columns.map(({ name, position }) => ({ name, position, origin: origins?.get(name) }));
    this.#isStored &&= JSON.stringify(layout) === JSON.stringify(this.#layouts.get(table));
    this.#layouts.set(table, layout);
    this.#options.exclusions.note(table, columns, layout.id, this.#confirmed.has(table) ? "current" : "past");
  }

  /** The exclusions keep their ids after a reset of the offsets, and the layouts do not. */
  #newId(): number {
    this.#lastId = Math.max(this.#lastId + 1, Math.floor(this.#options.nowMs()));
    return this.#lastId;
  }
}
