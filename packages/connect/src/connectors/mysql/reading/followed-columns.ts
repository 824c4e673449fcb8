/** Keeps the columns of a run's tables in step with the binlog, and lists the snapshots that renames and exclusions need. */
import { createProblem } from "@samsa/health/problems";
import type { SourceBatch } from "../../../connector/index.ts";
import { WithdrawnColumns } from "../../debezium/exclusions/withdrawn-columns.ts";
import { listTablesBeforeReset } from "../../debezium/known-tables.ts";
import type { BinlogStatement, TableName } from "../binlog/statements.ts";
import {
  fullTableName,
  parseTableName,
  readCatalogColumns,
  readColumnsOfTables,
  readCurrentColumns,
} from "../catalog.ts";
import type { ShownColumn } from "../columns/column-history.ts";
import type { OutdatedByRename } from "../columns/column-renames.ts";
import { layoutChangesOf } from "../columns/layout-changes.ts";
import { refuseUndecided } from "../columns/suspected-secrets.ts";
import type { TrackedColumns } from "../columns/tracked-columns.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { MysqlSourceRun, SourceBatches } from "./source-run.ts";

export class FollowedColumns {
  readonly #reading: MysqlSourceRun;
  readonly #tracked: TrackedColumns;
  readonly #withdrawn: WithdrawnColumns;

  constructor(reading: MysqlSourceRun, tracked: TrackedColumns, prefix: string) {
    this.#reading = reading;
    this.#tracked = tracked;
    this.#withdrawn = new WithdrawnColumns(reading.context, prefix);
  }

  /** Whether a catalog has other columns than the reader knows of. The reader must then catch up, and call `settle`. */
  get isBehind(): boolean {
    return this.#tracked.history.unexplainedTables.length > 0;
  }

  /** Takes the columns of the catalog. Rows may only be read with them if it returns true. */
  async noteCatalog(table: string, columns: readonly MysqlColumn[]): Promise<boolean> {
    const isCurrent = this.#tracked.history.noteCatalog(table, columns);
    if (columns.length > 0) await this.#follow(table, isCurrent ? columns : undefined);
    return isCurrent;
  }

  /** Whether rows that were just read by the names of their columns can have a secret under another name. */
  async mayHaveMovedSecret(table: TableName): Promise<boolean> {
    const { exclusions, history } = this.#tracked;
    const name = fullTableName(table);
    if (exclusions.secretsOf(name).size === 0) return false;
    return !history.hasColumns(name, await readCurrentColumns(this.#reading.database, table));
  }

  /** Takes `unexplainedTables` from before the reader has caught up, and the list of tables from that time. */
  async *settle(unexplained: readonly string[], tables: readonly TableName[]): SourceBatches {
    const reading = this.#reading;
    for (const name of unexplained) {
      const table = tables.find((each) => fullTableName(each) === name && reading.isRead(each));
      const columns = table === undefined ? [] : await readCatalogColumns(reading.database, table);
      this.#tracked.history.settle(name, columns);
      await (table === undefined ? this.noteCatalog(name, []) : reading.noteCatalog(table, undefined, columns));
    }
    if (unexplained.length > 0) yield reading.batch();
  }

  get unexplainedTables(): readonly string[] {
    return this.#tracked.history.unexplainedTables;
  }

  /** Takes the columns that the binlog has for a table's rows, and those of the catalog. */
  async *noteRows(table: string, logged: readonly ShownColumn[], catalog: readonly MysqlColumn[]): SourceBatches {
    const reading = this.#reading;
    const { position } = reading;
    const isChanged = this.#tracked.history.noteRows(table, logged);
    await this.#follow(table);
    await this.noteCatalog(table, catalog);
    if (isChanged || reading.position !== position) yield reading.batch();
  }

  /** `id` identifies the statement. `stored` returns a name as the server stores it. */
  async *noteStatement(statement: BinlogStatement, id: string, stored: (table: TableName) => TableName): SourceBatches {
    const reading = this.#reading;
    const { history, renames } = this.#tracked;
    const changes = layoutChangesOf(statement, history, stored);
    if (changes.length === 0) return;
    const isRead = (table: string): boolean => reading.tables.has(table) || reading.isRead(parseTableName(table));
    const unfollowed = history.noteStatement(id, changes, isRead);
    for (const { type, table } of changes) if (type !== "alter") renames.forget(table);
    for (const table of new Set(changes.map((change) => change.table))) {
      if (!isRead(table)) continue;
      // A table that is renamed as well gets a snapshot under its new name.
      if (statement.type === "alter" && unfollowed.includes(table)) this.#renew(table, "rows");
      await this.#follow(table);
    }
    const stores = this.store();
    if (stores.length > 0) yield* [reading.batch(), ...stores];
  }

  /** For a start without a position: a table with excluded columns can have been renamed since the last one. */
  async checkVanishedTables(tables: readonly TableName[]): Promise<void> {
    const { context, database, shapeSettings, isRead } = this.#reading;
    const { exclusions } = this.#tracked;
    const [before, now] = [listTablesBeforeReset(context, shapeSettings.prefix), new Set(tables.map(fullTableName))];
    for (const table of before) {
      const [origin] = exclusions.secretsOf(table).values();
      if (origin === undefined || now.has(table) || !isRead(parseTableName(table))) continue;
      const added = [
        ...(await readColumnsOfTables(
          database,
          tables.filter((each) => !before.has(fullTableName(each))),
        )),
      ];
      const { current } = exclusions.namesOf(table);
      // Such a table gets the exclusions.
      if (added.some(([, columns]) => columns.map(({ name }) => name).join() === current.join())) continue;
      refuseUndecided(
        exclusions,
        `${table} is gone, and the binlog does not show whether a new table has the excluded ${origin}.`,
        added.flatMap(([name, columns]) =>
          columns.flatMap((each) => (each.keyPosition < 0 ? `${name}.${each.name}` : [])),
        ),
      );
    }
  }

  /** Call it every few seconds, between transactions. */
  async *advance(): SourceBatches {
    const reading = this.#reading;
    await this.#withdrawn.advance((table) => reading.position.unfinished.includes(table));
    yield* this.#withdrawn.store();
  }

  /**
   * Takes the columns that the definitions lack, by topic. The definitions are those of the catalog, so a column can still
   * exist at the reader's position, and a statement can then turn out to have renamed it.
   */
  droppedAtPosition(dropped: ReadonlyMap<string, readonly string[]>): ReadonlyMap<string, readonly string[]> {
    const { history, renames, exclusions } = this.#tracked;
    const result = new Map(dropped);
    for (const table of dropped.size > 0 ? history.tables.filter((each) => !history.isConfirmed(each)) : []) {
      const topic = this.#reading.topicOf(table);
      const present = (history.layoutOf(table)?.columns ?? [])
        .filter(({ name }) => exclusions.isIncluded(table, name))
        .flatMap(({ name }) => renames.allNamesOf(table, name));
      const gone = dropped.get(topic)?.filter((name) => !present.includes(name)) ?? [];
      if (gone.length > 0) result.set(topic, gone);
      else result.delete(topic);
    }
    return result;
  }

  /** Yield the result after the position that lists the snapshots. */
  store(): SourceBatch[] {
    const { exclusions, history, renames } = this.#tracked;
    const { tables } = this.#reading;
    return [
      ...this.#withdrawn.store(),
      ...exclusions.store(tables),
      ...history.store(tables),
      ...renames.store((table) => history.layoutOf(table) !== undefined),
    ];
  }

  /** `catalog`: the table's columns with their types, if the catalog has the layout now. */
  async #follow(table: string, catalog?: readonly MysqlColumn[]): Promise<void> {
    const layout = this.#tracked.history.layoutOf(table);
    const key = layout?.columns.filter(({ isKey }) => isKey) ?? catalog?.filter(({ keyPosition }) => keyPosition >= 0);
    await this.#followExclusions(table, key?.map(({ name }) => name) ?? []);
    if (layout !== undefined) this.#renew(table, this.#tracked.renames.survey(table, layout, catalog));
  }

  /** The rows are written again if the lists have changed for some of their columns. */
  async #followExclusions(table: string, ownKey: readonly string[]): Promise<void> {
    const reading = this.#reading;
    const { followsMigrations } = reading;
    const { withdrawn, admitted } = this.#tracked.exclusions.takeChanges(table);
    const key = reading.shapeSettings.keyColumnsOf(table) ?? ownKey;
    const gone = withdrawn.filter((name) => !key.includes(name));
    const added = admitted.filter((name) => !key.includes(name));
    const hasRecords = await this.#withdrawn.begin(table, reading.topicOf(table), gone, followsMigrations);
    if (followsMigrations && (hasRecords || added.length > 0)) reading.readAgain(table, [...gone, ...added]);
    else if (added.length > 0)
      reading.problems.raise(
        createProblem("rows-outdated", table, `Earlier records of ${table} lack ${added.join(", ")}.`),
      );
  }

  #renew(table: string, outdated: OutdatedByRename): void {
    if (outdated === undefined) return;
    if (!this.#reading.followsMigrations) this.#reading.reportUnloggedChange(table);
    else if (this.#reading.tables.has(table))
      this.#reading.readAgain(table, outdated === "rows" ? undefined : outdated);
  }
}
