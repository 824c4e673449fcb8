/**
 * Transactions that keep the tables as they were a moment ago, so that the children of a deleted row can still be read.
 *
 * Invariants: the current view has no transaction that the reader has not reached; the next view replaces it when the
 * reader has passed its end; a view holds no lock between its queries.
 */
import { messageWithCauses } from "../../../connect-error.ts";
import { MysqlDatabase } from "../database.ts";
import { type BinlogPosition, isAtOrAfterPosition } from "../position.ts";
import { beginUpToDateSnapshot, readBinlogEnd } from "../reading/snapshot-start.ts";
import type { MysqlSourceRun } from "../reading/source-run.ts";
import type { ChildTable } from "./foreign-keys.ts";

/** An open view delays InnoDB's purge. */
const renewMs = 1000;
/** The server ends the views of a worker that is frozen or cannot write to Kafka. */
const idleSecondsMax = 1800;
const keepAliveMs = 60_000;
/** DDL that waits for a snapshot blocks a query, and the snapshot waits for that query. */
const lockWaitSeconds = 10;

export interface ReadView {
  readonly database: MysqlDatabase;
  readonly openedMs: number;
  /** It has all transactions up to here. Without a lock, MySQL does not tell that. */
  readonly start: BinlogPosition | undefined;
  /** It has no later transaction. */
  readonly end: BinlogPosition;
  /** The tables that can have later changes which are not known. */
  readonly outdatedTables: Set<string>;
}

export class ReadViews {
  current: ReadView | undefined;
  next: ReadView | undefined;
  readonly #reading: MysqlSourceRun;
  #spare: MysqlDatabase | undefined;
  #dueMs = Number.NEGATIVE_INFINITY;
  #keptAliveMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
  }

  /** Makes the next view the current one. */
  async promote(): Promise<void> {
    const former = this.current?.database;
    [this.current, this.next, this.#spare] = [this.next, undefined, former];
    await this.attempt(async () => former?.endSnapshot());
  }

  /** Opens the next view if that is due. */
  async renew(): Promise<void> {
    if (this.next !== undefined || this.#nowMs < this.#dueMs) return await this.keepAlive();
    await this.#open(async (database) => {
      await database.beginSnapshot();
      const end = await readBinlogEnd(database);
      return { start: database.flavor === "mariadb" ? end : undefined, end };
    });
  }

  /** Replaces the next view by one with a known start. It takes the lock of a snapshot. */
  async renewWithStart(tables: readonly ChildTable[]): Promise<void> {
    this.#spare ??= this.next?.database;
    this.next = undefined;
    await this.#open(async (database) => {
      await database.endSnapshot();
      const start = await beginUpToDateSnapshot(this.#reading, database, async () => tables);
      return { start, end: start.isExact ? start : await readBinlogEnd(database) };
    });
  }

  async keepAlive(): Promise<void> {
    if (this.#nowMs - this.#keptAliveMs < keepAliveMs) return;
    this.#keptAliveMs = this.#nowMs;
    await this.attempt(async () => {
      for (const view of [this.current, this.next]) await view?.database.query("DO 0");
    });
  }

  /** The table has changes in the transaction before `end` that are not known. */
  markOutdated(table: string, end: BinlogPosition): void {
    for (const view of [this.current, this.next])
      if (view?.start === undefined || !isAtOrAfterPosition(view.start, end)) view?.outdatedTables.add(table);
  }

  /** Returns undefined after a failure, which closes the views. */
  async attempt<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work();
    } catch (error) {
      const { signal, logger } = this.#reading.context;
      signal.throwIfAborted();
      if (!this.#hasFailed) logger.warn(`The changes of foreign keys cannot be looked up: ${messageWithCauses(error)}`);
      this.#hasFailed = true;
      await this.close();
      this.#dueMs = this.#nowMs + renewMs;
      return undefined;
    }
  }

  async close(): Promise<void> {
    const open = [this.current?.database, this.next?.database, this.#spare];
    this.current = this.next = this.#spare = undefined;
    this.#dueMs = Number.NEGATIVE_INFINITY;
    for (const database of open) await database?.[Symbol.asyncDispose]();
  }

  get #nowMs(): number {
    return this.#reading.context.clock.monotonicMs();
  }

  async #open(begin: (database: MysqlDatabase) => Promise<Pick<ReadView, "start" | "end">>): Promise<void> {
    const { address, flavor, clock } = this.#reading.database;
    await this.attempt(async () => {
      if (this.#spare === undefined) {
        this.#spare = await MysqlDatabase.open(address, flavor, clock);
        await this.#spare.query(`SET wait_timeout = ${idleSecondsMax}, lock_wait_timeout = ${lockWaitSeconds}`);
      }
      const [database, openedMs] = [this.#spare, this.#nowMs];
      const positions = await begin(database);
      await database.query("SAVEPOINT unlocked");
      this.next = { ...positions, database, openedMs, outdatedTables: new Set() };
      this.#spare = undefined;
      this.#dueMs = openedMs + renewMs;
      this.#hasFailed = false;
    });
  }
}
