/**
 * Inserts the single rows of a program into a table that checks its writes. The rows that arrive during one INSERT form
 * the next one. Each row still has its own outcome, so a batch with a refused row is split.
 */
import { runInSlices } from "../../../common/parser/incremental-work.ts";
import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import type { DataSource, SourceColumn } from "../../../language/sources/source.ts";
import { insertOfValues, type WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { type PlannedWrite, planWrite } from "../../writes/plan-write.ts";
import { tableChangedError } from "../../writes/served-leases.ts";
import type { ColumnValues } from "../../writes/write-target.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import { executeWrite } from "../sessions/execute-write.ts";
import { uncancellable, type WriteContext } from "../sessions/with-lease.ts";

interface WaitingRow extends PromiseWithResolvers<void> {
  readonly values: ColumnValues;
}

const batchRowsMax = 5000;
/** The classes of SQLSTATE for bad values, violated constraints and a lack of memory. Nothing was written then. */
const errorOfRow = /^(?:22|23|53)/;

export class BatchedInserts {
  readonly #source: DataSource;
  readonly #context: WriteContext;
  readonly #report: (loss: string) => void;
  readonly #waiting: WaitingRow[] = [];
  #writing: Promise<void> | undefined;

  constructor(source: DataSource, parts: SqlServiceDependencies, report: (loss: string) => void) {
    this.#source = source;
    this.#context = { ...parts, session: { properties: new Map(), variables: new Map() } };
    this.#report = report;
  }

  insert(values: ColumnValues): Promise<void> {
    const row = { values, ...Promise.withResolvers<void>() };
    this.#waiting.push(row);
    this.#writing ??= this.#writeAll();
    return row.promise;
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) await this.#settle(this.#waiting.splice(0, batchRowsMax));
    this.#writing = undefined;
  }

  async #settle(rows: readonly WaitingRow[]): Promise<void> {
    try {
      await this.insertAll(rows.map(({ values }) => values));
      for (const { resolve } of rows) resolve();
    } catch (error) {
      const half = errorOfRow.test(sqlStateOf(error)) ? Math.floor(rows.length / 2) : 0;
      if (half === 0) for (const { reject } of rows) reject(error);
      else for (const part of [rows.slice(0, half), rows.slice(half)]) await this.#settle(part);
    }
  }

  /** As one statement. */
  async insertAll(rows: readonly ColumnValues[]): Promise<void> {
    const { name } = this.#source;
    const statement = insertOfValues({ name, token: name, at: { start: 0, end: 0 } }, rows);
    const planAgain = (): Promise<PlannedWrite> => this.#plan(statement);
    await executeWrite(statement, await planAgain(), {
      ...uncancellable(this.#context),
      onNotice: this.#report,
      planAgain,
    });
  }

  async #plan(statement: WriteRows): Promise<PlannedWrite> {
    const { state, functions, session, world } = this.#context;
    const { catalogue } = state;
    const { name, topic, columns } = this.#source;
    const now = catalogue.sources.get(name);
    const isKept = (old: SourceColumn): boolean =>
      now?.columns.some((each) => each.name === old.name && isSameType(each.type, old.type)) === true;
    if (now?.topic !== topic || !columns.every(isKept)) throw tableChangedError(name);
    const plan = createPlanContext(catalogue, functions, postgresqlVersion);
    return runInSlices(
      planWrite(statement, { text: "", properties: session.properties, catalogue, plan }),
      world.clock,
    );
  }
}
