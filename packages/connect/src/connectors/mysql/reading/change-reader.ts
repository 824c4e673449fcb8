/**
 * Writes the committed changes of the binlog.
 *
 * Invariants: each change is written once and in the order of the commits; an offset in a transaction indicates how
 * many of its rows are written; a change that cannot be written stops the connector before the position moves past it.
 */

import { createProblem } from "@samsa/health/problems";
import { ConfigurationRefused, type SnapshotRequest, type SourceBatch } from "../../../connector/index.ts";
import { repairable } from "../../../problems/problem-reporter.ts";
import type { RowsEventContent } from "../binlog/binlog-events.ts";
import { isRename } from "../binlog/column-edits.ts";
import type {
  CommittedTransaction,
  CommittedTransactionReader,
  TransactionEvent,
} from "../binlog/committed-transactions.ts";
import { unknownBinlogEventError } from "../binlog/event-groups.ts";
import {
  type BinlogStatement,
  hasUndecodedName,
  type LoggedWrite,
  type TableAlteration,
  type TableName,
} from "../binlog/statements.ts";
import type { BinlogTable } from "../binlog/table-map.ts";
import type { CascadedChange } from "../cascades/cascade-finder.ts";
import { fullTableName, hasUnstableGeneratedColumn, readCatalogColumns, readCatalogTables } from "../catalog.ts";
import { hasGtidsMissingFrom } from "../gtids.ts";
import { type BinlogPosition, isAtOrAfterPosition, isSameBinlogPosition, resetOffsetsHint } from "../position.ts";
import type { ChangeOrigin } from "../records/change-records.ts";
import { buildMysqlTableMapping, type MysqlTableMapping } from "../records/table-mapping.ts";
import { ignoredStatementFilter, isSnapshotEnabled } from "../settings.ts";
import { BinlogLagReporter } from "./binlog-lag.ts";
import { buildBinlogTableMapping } from "./binlog-table-mapping.ts";
import type { SnapshotBinlogPosition } from "./snapshot-start.ts";
import type { MysqlSourceRun, SourceBatches } from "./source-run.ts";

/** While no table that is read changes, the position is committed so often, so that it does not become too old. */
const idleCommitMs = 10_000;
const requestPollMs = 500;
const postponeMs = 10_000;
/** So many transactions are read between two batches of a snapshot. */
const waitingStepsMax = 2000;
const noChanges: readonly CascadedChange[] = [];
const betweenTransactions = { rows: 0, gtidOfRows: undefined, events: undefined, forDebezium: undefined };

export interface SourceServerInfo {
  readonly id: number;
  /** With lower_case_table_names=1, statements can spell a name in another case. */
  readonly hasLowerCaseNames: boolean;
}

export class BinlogChangeReader {
  /** Tables were dropped, renamed or granted since this was reset. */
  haveTablesChanged = false;
  readonly #reading: MysqlSourceRun;
  readonly #lag: BinlogLagReporter;
  readonly #transactions: CommittedTransactionReader;
  readonly #server: SourceServerInfo;
  readonly #areStatementsIgnored: (table: TableName) => boolean;
  /** Null for tables that are not read. */
  readonly #shapes = new WeakMap<BinlogTable, MysqlTableMapping | null>();
  readonly #created = new Set<string>();
  /** The tables that statements have created, altered, renamed or dropped, until `checkRedefinedTables`. */
  readonly #redefined = new Map<string, TableName>();
  /** The names of the tables that were read until a statement has dropped or renamed them. */
  readonly #vacated = new Set<string>();
  #postponed: { readonly requests: readonly SnapshotRequest[]; readonly dueMs: number } | undefined;
  /** An offset within a transaction that it does not name, until the first transaction is read. */
  #unverifiedStart: BinlogPosition | undefined;
  #yieldedMs: number;
  #yielded: BinlogPosition | undefined;

  constructor(reading: MysqlSourceRun, transactions: CommittedTransactionReader, server: SourceServerInfo) {
    this.#reading = reading;
    this.#lag = new BinlogLagReporter(reading);
    this.#transactions = transactions;
    this.#server = server;
    this.#areStatementsIgnored = ignoredStatementFilter(reading.context.config);
    this.#yieldedMs = reading.context.clock.monotonicMs();
    const { rows, events, gtidOfRows, gtids } = reading.position;
    if ((rows > 0 || events) && gtidOfRows === undefined && gtids !== "") this.#unverifiedStart = reading.position;
  }

  /** Ends when the tables have changed, or returns the snapshots that users have requested. */
  async *follow(): SourceBatches<readonly SnapshotRequest[]> {
    const { context, columns } = this.#reading;
    let requests: readonly SnapshotRequest[] = [];
    this.markBoundary();
    for (let polledMs = Number.NEGATIVE_INFINITY; !this.haveTablesChanged && !columns.isBehind; yield* this.#step()) {
      if (context.clock.monotonicMs() - polledMs < requestPollMs) continue;
      polledMs = context.clock.monotonicMs();
      yield* this.checkRedefinedTables();
      yield* columns.advance();
      if (this.#reading.position.unfinished.length > (this.#reading.position.replaced?.length ?? 0))
        this.haveTablesChanged = true;
      requests = context.takeSnapshotRequests?.() ?? [];
      // A table's newer request replaces its postponed one.
      if (this.#postponed !== undefined && (requests.length > 0 || polledMs >= this.#postponed.dueMs)) {
        requests = [...new Map([...this.#postponed.requests, ...requests].map((each) => [each.table, each])).values()];
        this.#postponed = undefined;
      }
      if (requests.length > 0) break;
    }
    yield this.#reading.batch();
    return requests;
  }

  /** `follow` returns the request again later. */
  postpone(request: SnapshotRequest): void {
    const others = this.#postponed?.requests.filter(({ table }) => table !== request.table) ?? [];
    this.#postponed = { requests: [...others, request], dueMs: this.#reading.context.clock.monotonicMs() + postponeMs };
  }

  /** Notes their engines and column types, which a statement need not name. Afterwards the catalog has the results of the statements. */
  async *checkRedefinedTables(): SourceBatches {
    const reading = this.#reading;
    if (this.#redefined.size === 0) return;
    const { unreadTables } = reading;
    for (const table of this.#redefined.values()) {
      // MySQL's binlog has a statement before its catalog has the result. A query waits for that commit, even if it fails.
      if (reading.database.flavor === "mysql") await reading.database.access(table).catch(() => {});
      for (const listed of await readCatalogTables(reading.database, table)) reading.noteEngine(listed);
      await reading.noteCatalog(table);
    }
    this.#redefined.clear();
    if (reading.unreadTables.length > unreadTables.length) this.haveTablesChanged = true;
    yield reading.batch();
    yield* reading.storeTables();
  }

  /** Writes the transactions that have arrived, and does not wait for more. */
  async *followWaiting(): SourceBatches {
    for (let step = 0; step < waitingStepsMax && this.#transactions.hasWaiting; step++) yield* this.#step();
  }

  /** Writes the transactions of the next seconds, while a snapshot cannot begin. */
  async *followDuringPause(): SourceBatches {
    const { clock } = this.#reading.context;
    const endMs = clock.monotonicMs() + postponeMs;
    while (clock.monotonicMs() < endMs && !this.haveTablesChanged) yield* this.#step();
  }

  /** Ends exactly at the position, which is one of this server. Returns the tables that were created on the way. */
  async *catchUp(end: SnapshotBinlogPosition): SourceBatches<ReadonlySet<string>> {
    const reading = this.#reading;
    this.#created.clear();
    while (!isSameBinlogPosition(reading.position, end)) {
      yield* this.#step();
      if (isAtOrAfterPosition(reading.position, end)) break;
    }
    // With binlog_order_commits=OFF, a snapshot without a lock can lack a transaction that precedes one which it has.
    if (!end.isExact && hasGtidsMissingFrom(reading.position.gtids, end.gtids))
      throw new Error("The table's snapshot lacks a transaction that the connector has already read from the binlog.");
    yield reading.batch();
    return this.#created;
  }

  async *#step(): SourceBatches {
    const reading = this.#reading;
    const { clock } = reading.context;
    const transaction = await this.#transactions.next();
    if (transaction !== undefined) {
      this.#checkResumed(transaction.gtid);
      await reading.cascades.beginTransaction(this.#transactions.position);
      yield* this.#transaction(transaction);
    }
    const within = transaction === undefined ? {} : betweenTransactions;
    reading.position = { ...reading.position, ...this.#transactions.position, ...within };
    await reading.cascades.advance(!this.#transactions.hasWaiting);
    const { replaced, replacementDueMs = 0 } = reading.position;
    if (replaced?.length && clock.nowMs() >= replacementDueMs) this.haveTablesChanged = true;
    await this.#lag.report(transaction === undefined && !this.#transactions.hasWaiting);
    const { fill } = reading.records;
    // Also after events between transactions, which may have been waiting at the end of the last one.
    if (this.#transactions.hasWaiting && fill > 0 && fill < 0.5) return;
    const hasMoved = this.#yielded?.pos !== reading.position.pos || this.#yielded.file !== reading.position.file;
    if (fill > 0 || (hasMoved && clock.monotonicMs() - this.#yieldedMs > idleCommitMs)) {
      this.#yielded = reading.position;
      this.#yieldedMs = clock.monotonicMs();
      yield reading.batch();
    }
    this.markBoundary();
  }

  /** A boundary also vouches for the list of tables. But other tables must not wait for the end of a requested snapshot. */
  markBoundary(): void {
    if (!this.haveTablesChanged || this.#reading.requestedTables.length > 0) this.#reading.markBoundary();
  }

  /** The rows that are already written may only be skipped in their own transaction. */
  #checkResumed(gtid: string): void {
    const reading = this.#reading;
    const [start, end] = [this.#unverifiedStart, this.#transactions.position];
    this.#unverifiedStart = undefined;
    if (start !== undefined && (start.file !== end.file || start.pos < reading.position.pos || start.pos >= end.pos))
      reading.problems.raise(
        createProblem(
          "changes-missing",
          "",
          `The offset is within a transaction of another server, and lacks its GTID. Unless that is ${gtid}, the first rows of ${gtid} are missing.`,
        ),
      );
    const { gtidOfRows = gtid } = reading.position;
    if (gtidOfRows === gtid) return;
    reading.position = { ...reading.position, ...betweenTransactions };
    reading.problems.raise(
      repairable(
        createProblem(
          "changes-missing",
          "",
          `A part of the transaction ${gtidOfRows} is written, but the server continues with another one. If a failover has lost it, copies have changes that the tables lack. Otherwise that part is written again.`,
        ),
      ),
    );
  }

  async *#transaction({ gtid, events }: CommittedTransaction): SourceBatches {
    const reading = this.#reading;
    const { events: firstEvent = 0 } = reading.position;
    let toSkip = reading.position.rows;
    let rows = 0;
    for await (const each of events) {
      const { event } = each;
      // A rollback does not undo a statement on a table without transactions.
      if (event.type === "statement") yield* this.#statement(event.statement, each);
      if (event.type === "unknown") throw unknownBinlogEventError(event, each);
      if (event.type === "undecodable" && !each.isUndone && each.number >= firstEvent) {
        if (reading.isRead(event.table))
          throw new ConfigurationRefused(
            `Rows of ${fullTableName(event.table)} in ${transactionOf(each)} ${event.problem}. ${resetOffsetsHint}`,
          );
        await reading.cascades.noteUnknownRows(event.table);
      }
      if (event.type !== "rows") continue;
      const { changes } = event;
      const skipped = each.number < firstEvent ? changes.length : Math.min(toSkip, changes.length);
      if (each.number >= firstEvent) toSkip -= skipped;
      if (!each.isUndone && skipped < changes.length) yield* this.#rows(event, each, { gtid, rows, skipped });
      rows += changes.length;
      reading.context.report({ newestChangeMs: event.timestampMs });
    }
  }

  /** `rows`: those of the transaction before this event. `skipped`: those of this event that are already written. */
  async *#rows(
    event: RowsEventContent,
    at: TransactionEvent,
    { gtid, rows, skipped }: { readonly gtid: string; readonly rows: number; readonly skipped: number },
  ): SourceBatches {
    const reading = this.#reading;
    const { table, changes, isPartial } = event;
    const shape = yield* this.#shapeOf(table);
    const isWritten = shape !== null && !this.#isInSnapshot(shape);
    if (isWritten && isPartial)
      throw wrongFormat(`Rows of ${fullTableName(table)} lack columns`, "binlog_row_image=FULL", at);
    const mayCascade = await reading.cascades.beginEvent(event);
    if (!isWritten && !mayCascade) return;
    for (const [row, change] of changes.entries()) {
      if (row < skipped) continue;
      const origin = this.#originOf(at, row);
      const cascaded = mayCascade ? await reading.cascades.follow(event, change) : noChanges;
      if (cascaded.length > 0)
        for (const other of new Set(cascaded.map((each) => each.shape))) yield* this.#compareWithDefinition(other);
      if (isWritten) reading.records.add(shape, change.before, change.after, origin);
      for (const each of cascaded)
        if (!this.#isInSnapshot(each.shape)) reading.records.add(each.shape, each.before, each.after, origin);
      if (reading.records.fill < 1 && row < changes.length - 1 && !mayCascade) continue;
      const forDebezium = at.writer && !at.isPrepared ? { event: at.number, row: row + 1 } : undefined;
      const within = { rows: rows + row + 1, gtidOfRows: gtid, events: undefined, forDebezium };
      reading.position = { ...reading.position, ...within };
      if (reading.records.fill >= 1) yield reading.batch();
    }
  }

  /** Changes before a snapshot are only written with a key, so that rows of an earlier attempt get their deletions. */
  #isInSnapshot(shape: MysqlTableMapping): boolean {
    return shape.keySchema === undefined && this.#reading.unreadTables.includes(fullTableName(shape));
  }

  async *#shapeOf(table: BinlogTable): SourceBatches<MysqlTableMapping | null> {
    const known = this.#shapes.get(table);
    if (known !== undefined) return known;
    const { isRead, tables, readTables, database } = this.#reading;
    if (isRead(table) && !tables.has(fullTableName(table))) await readTables.findRenames(database);
    const shape = this.#reading.isRead(table) ? yield* buildBinlogTableMapping(this.#reading, table) : null;
    this.#shapes.set(table, shape);
    if (shape === null) return null;
    // Such as a table whose GRANT had not taken effect when the tables were listed.
    if (!this.#reading.tables.has(fullTableName(table))) this.haveTablesChanged = true;
    yield* this.#compareWithDefinition(shape);
    if (!this.#isInSnapshot(shape)) this.#reading.noteKey(shape);
    yield* this.#reading.storeTables();
    return shape;
  }

  async *#compareWithDefinition(shape: MysqlTableMapping): SourceBatches {
    const reading = this.#reading;
    const name = fullTableName(shape);
    if (reading.definitions.isCurrent(name, shape)) return;
    await reading.noteCatalog(shape);
    reading.repair(name, reading.definitions.noteChanges(name, shape));
    if (reading.position.unfinished.includes(name)) this.haveTablesChanged = true;
    yield reading.batch();
  }

  #originOf({ event, gtid, writer, file, pos }: TransactionEvent, row: number): ChangeOrigin {
    const { serverId = this.#server.id, threadId = null } = writer ?? {};
    return {
      snapshot: "false",
      timestampMs: event.timestampMs,
      serverId,
      threadId,
      gtid: gtid || null,
      file,
      pos,
      row,
    };
  }

  async *#statement(statement: BinlogStatement, at: TransactionEvent): SourceBatches {
    const reading = this.#reading;
    if (hasUndecodedName(statement)) {
      this.haveTablesChanged = true;
      return reading.problems.raise(
        createProblem(
          "changes-missing",
          "",
          `A statement in ${transactionOf(at)} has a name that is not UTF-8. If it has changed the rows of a table that is read, that change is missing, and its session needs SET NAMES utf8mb4.`,
        ),
      );
    }
    if (statement.type === "dropOrRename") yield* this.#followExcludedTables(statement);
    const id = `${at.gtid || `${at.file}:${at.pos}`}@${at.event.timestampMs}`;
    yield* reading.columns.noteStatement(statement, id, (table) => this.#storedName(table));
    await this.#noteForeignKeys(statement);
    switch (statement.type) {
      case "harmless":
      case "commit":
      case "rollback":
      case "savepoint":
      case "rollbackTo":
        return;
      case "create":
        for (const table of this.#readAmong([statement.table])) {
          if (statement.isReplacement && this.#hasRows(fullTableName(table))) await this.#truncate(table, at);
          this.#redefined.set(fullTableName(table), table);
          this.#create(fullTableName(table), statement.isEmpty);
        }
        return yield* reading.storeTables();
      case "truncate":
        for (const table of this.#readAmong([statement.table])) {
          await this.#truncate(table, at);
          if (statement.mayBeTemporary && !this.#skipsTruncations)
            reading.problems.raise(
              createProblem(
                "rows-outdated",
                fullTableName(table),
                `${fullTableName(table)} has a truncate record from a session with temporary tables. If one of them had that name, sinks have lost the table's rows.`,
              ),
            );
        }
        return;
      case "write":
        return this.#reportLoggedWrite(statement, at);
      case "alter":
        for (const table of this.#readAmong(statement.tables)) yield* this.#alter(table, statement, at);
        return yield* reading.storeTables();
      case "dropOrRename":
        return this.#dropOrRename(statement, at);
      case "dropDatabase": {
        const prefix = this.#stored([{ database: statement.database, table: "" }])
          .map(fullTableName)
          .join();
        for (const name of reading.tables.keys()) if (name.startsWith(prefix)) this.#reportDropped(name);
        this.haveTablesChanged = true;
        return;
      }
      case "grant":
        this.haveTablesChanged = true;
        return;
      default:
        // Such as the call of a function, which names no table.
        return this.#reportPossibleLoss("A statement", at);
    }
  }

  async #noteForeignKeys(statement: BinlogStatement): Promise<void> {
    const { type } = statement;
    if (type !== "create" && type !== "truncate" && type !== "alter" && type !== "dropOrRename") return;
    const tables = this.#stored("table" in statement ? [statement.table] : statement.tables);
    const addsKeys = "hasCascade" in statement && statement.hasCascade;
    const dropsKeys = type === "alter" && statement.mayDropForeignKey;
    if ((addsKeys || dropsKeys) && tables.some(this.#reading.isRead)) this.haveTablesChanged = true;
    await this.#reading.cascades.noteStatement(tables, { addsKeys, dropsKeys, movesTables: type === "dropOrRename" });
  }

  #stored(tables: readonly TableName[]): TableName[] {
    return tables.map((table) => this.#storedName(table));
  }

  #storedName({ database, table }: TableName): TableName {
    const stored = (name: string): string => (this.#server.hasLowerCaseNames ? name.toLowerCase() : name);
    return { database: stored(database), table: stored(table) };
  }

  /** Migrations fill a table under an excluded name, and then let it replace one that is read. */
  #followExcludedTables({ tables, targets }: Extract<BinlogStatement, { type: "dropOrRename" }>): SourceBatch[] {
    const { isRead, readTables } = this.#reading;
    const [sources, renamed] = [this.#stored(tables.slice(0, tables.length - targets.length)), this.#stored(targets)];
    for (const [at, source] of sources.entries()) {
      const target = renamed[at];
      if (isRead(source)) this.#vacated.add(fullTableName(source));
      else if (target !== undefined && !this.#vacated.has(fullTableName(target)))
        this.haveTablesChanged = readTables.noteRename(source, target) || this.haveTablesChanged;
      if (target !== undefined) this.#vacated.delete(fullTableName(target));
    }
    return readTables.store();
  }

  #readAmong(tables: readonly TableName[]): TableName[] {
    return this.#stored(tables).filter((table) => this.#reading.isRead(table));
  }

  async *#alter(table: TableName, alteration: TableAlteration, at: TransactionEvent): SourceBatches {
    const { keepsRows, keepsOtherColumns, mayRemoveRows, columns, edits } = alteration;
    const { database, droppedColumns, tables } = this.#reading;
    const name = fullTableName(table);
    // With MariaDB's enforce_storage_engine, even OPTIMIZE changes the engine.
    this.#redefined.set(name, table);
    // Another collation can change the order of the keys, so the snapshot cannot continue after its last one.
    if (this.#reading.position.outdatedColumns?.[name] !== undefined) this.#reading.readAgain(name, []);
    // A partition can have become a table. The next boundary must know which columns the table has lost.
    if (!tables.has(name) || columns.ADD.length + columns.DROP.length > 0 || edits.some(isRename))
      this.haveTablesChanged = true;
    // A column that is added again is null, while copies keep its earlier values.
    const dropped = new Set([...(droppedColumns.get(name) ?? []), ...columns.DROP]);
    const readded = columns.ADD.filter((column) => dropped.delete(column));
    if (dropped.size > 0) droppedColumns.set(name, [...dropped]);
    else droppedColumns.delete(name);
    const fillsOnlyAdded =
      keepsOtherColumns && readded.length === 0 && !(await hasUnstableGeneratedColumn(database, table));
    if (keepsRows && fillsOnlyAdded) return;
    if (!this.#reading.followsMigrations) return this.#reading.reportUnloggedChange(name);
    if (!tables.has(name)) return;
    this.haveTablesChanged = true;
    const isDefragmented =
      alteration.onlySetsInnodb &&
      !this.#reading.untrustedEngines.has(name) &&
      !(await hasUnstableGeneratedColumn(database, table));
    if (isDefragmented && (yield* this.#reading.readInBackground(name, { replaces: true }))) return;
    const keepsOthers = fillsOnlyAdded && !mayRemoveRows && columns.ADD.length > 0;
    this.#reading.readAgain(name, keepsOthers ? columns.ADD : undefined);
    if (mayRemoveRows) await this.#truncate(table, at);
  }

  async #dropOrRename(
    { tables, targets }: Extract<BinlogStatement, { type: "dropOrRename" }>,
    at: TransactionEvent,
  ): Promise<void> {
    const replaced = new Set(this.#readAmong(targets).map(fullTableName));
    for (const [name, table] of new Map(this.#readAmong(tables).map((each) => [fullTableName(each), each]))) {
      this.haveTablesChanged = true;
      this.#redefined.set(name, table);
      if (replaced.has(name)) this.#reading.noteExistence(name, true);
      if (!replaced.has(name)) this.#reportDropped(name);
      else if (this.#hasRows(name)) await this.#replace(table, at);
    }
  }

  /** Whether the table's topic may have rows. */
  #hasRows(name: string): boolean {
    const { tables, position } = this.#reading;
    return tables.has(name) && (!position.unfinished.includes(name) || position.begun.includes(name));
  }

  #reportDropped(name: string): void {
    this.#reading.noteExistence(name, false);
    if (!this.#hasRows(name)) return;
    this.#reading.problems.raise(
      repairable(
        createProblem(
          "table-dropped",
          name,
          `${name} was dropped or renamed. Its rows get no deletions, so delete them in the sinks.`,
        ),
      ),
    );
  }

  /** The binlog does not have the rows of a table that takes the name of another one. */
  async #replace(table: TableName, at: TransactionEvent): Promise<void> {
    const reading = this.#reading;
    const { config } = reading.context;
    const name = fullTableName(table);
    const fact = `RENAME has replaced ${name} by another table`;
    if (!config["snapshot.on.alter"] || !isSnapshotEnabled(config))
      return reading.problems.raise(
        createProblem(
          "changes-missing",
          name,
          `${fact}. If its rows differ, the topic is outdated. With snapshots and snapshot.on.alter=true, such tables are read again.`,
        ),
      );
    reading.tables.set(name, {});
    reading.readAgain(name);
    if (!this.#skipsTruncations) return this.#truncate(table, at);
    reading.problems.raise(
      createProblem(
        "rows-not-deleted",
        name,
        `${fact}, which is read again. Keys that only the earlier table had get no deletions. With skipped.operations=none, a truncate record deletes them in sinks.`,
      ),
    );
  }

  get #skipsTruncations(): boolean {
    return this.#reading.context.config["skipped.operations"].some((operation) => operation.toLowerCase() === "t");
  }

  /** The binlog has all rows of a new table, so it needs no snapshot. */
  #create(name: string, isEmpty: boolean): void {
    const reading = this.#reading;
    this.#created.add(name);
    this.#vacated.delete(name);
    reading.noteExistence(name, true);
    if (!reading.tables.has(name)) reading.tables.set(name, {});
    else if (isEmpty && !reading.position.begun.includes(name)) reading.finish(name);
  }

  async #truncate(table: TableName, at: TransactionEvent): Promise<void> {
    const reading = this.#reading;
    if (this.#skipsTruncations)
      return reading.problems.raise(
        createProblem(
          "rows-not-deleted",
          fullTableName(table),
          `${fullTableName(table)} was truncated or replaced, and sinks keep its rows. With skipped.operations=none, a truncate record deletes the rows in sinks.`,
        ),
      );
    const columns = await readCatalogColumns(reading.database, table);
    const settings = { ...reading.shapeSettings, keyColumnsOf: () => [] };
    reading.records.addTruncate(buildMysqlTableMapping(table, columns, {}, settings), this.#originOf(at, 0));
  }

  /** A statement on any table can change one that is read, through triggers, functions, views or foreign keys. */
  async #reportLoggedWrite({ tables, isTemporary }: LoggedWrite, at: TransactionEvent): Promise<void> {
    const { isRead, database, problems, tables: known } = this.#reading;
    const names = this.#stored(tables);
    // The names can be those of aliases, columns and temporary tables.
    const mayExist = async (name: TableName): Promise<boolean> => (await database.access(name)) !== "missing";
    for (const table of isTemporary ? [] : names.filter(isRead)) {
      const name = fullTableName(table);
      if (!known.has(name) && !(await mayExist(table))) continue;
      for (const other of names)
        if (!isRead(other) && (await mayExist(other)))
          return this.#reportPossibleLoss(`A statement that joins ${name}`, at);
      throw wrongFormat(`A change of ${name} is logged as a statement`, "binlog_format=ROW", at);
    }
    const table = names.find((name) => !this.#areStatementsIgnored(name));
    if (table === undefined) return;
    problems.raise(
      createProblem(
        "changes-missing",
        fullTableName(table),
        `Statements on ${fullTableName(table)} are logged without their rows. If they cannot change a table that is read, add their table to statement.ignore.list. Otherwise changes may be missing, and their session needs binlog_format=ROW.`,
      ),
    );
  }

  #reportPossibleLoss(subject: string, at: TransactionEvent): void {
    this.#reading.problems.raise(
      createProblem(
        "changes-missing",
        "",
        `${subject} is logged without its rows in ${at.gtid === "" ? transactionOf(at) : `the transaction ${at.gtid}`}. If it has changed a table that is read, that change is missing, and its session needs binlog_format=ROW.`,
      ),
    );
  }
}

const transactionOf = ({ gtid, file, pos }: TransactionEvent): string =>
  `the transaction ${gtid === "" ? "" : `${gtid}, `}at position ${pos} of ${file}`;

function wrongFormat(fact: string, setting: string, at: TransactionEvent): ConfigurationRefused {
  return new ConfigurationRefused(
    `${fact} in ${transactionOf(at)}. Every session needs ${setting}, and open sessions keep their value after SET GLOBAL. ${resetOffsetsHint}`,
  );
}
