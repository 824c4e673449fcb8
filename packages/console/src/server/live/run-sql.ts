/**
 * Runs SQL statements, and sends their results as they arrive. The query ends when the page stops the feed or closes.
 *
 * Invariant: neither the server nor the page keeps more than `rowsMax` rows. A query with an end stops there. One without
 * an end continues, and its oldest rows are dropped.
 */
import { Type } from "typebox";
import { errorMessageOf } from "../failure.ts";
import { defineLiveFeed } from "../operation.ts";
import { requireSqlServer, type SqlRow } from "../sql-server.ts";

const rowsMax = 10_000;
/** The length of all rows that are kept. One row is kept in any case. */
const charactersMax = 8 * 1024 * 1024;
/** Of each kind, only the newest messages are kept. */
const messagesMax = 100;

export interface SqlRunState {
  /** The results of the statements before the query. */
  readonly texts: readonly string[];
  readonly warnings: readonly string[];
  /** Null until a query has started. */
  readonly columns: readonly string[] | null;
  /** Whether the query has no end. */
  readonly isPush: boolean;
  /** The rows since the previous state. */
  readonly rows: readonly SqlRow[];
  /** The number of all rows so far, and of the newest ones that the page keeps. */
  readonly rowCount: number;
  readonly keptCount: number;
  /** `limit`: the query has more rows. */
  readonly status: "running" | "done" | "stopped" | "limit" | "failed";
  readonly error: string | null;
}

class RowLimit {
  /** The lengths of the rows that are kept. */
  readonly #lengths: number[] = [];
  #characters = 0;

  get keptCount(): number {
    return this.#lengths.length;
  }

  /** Returns false if the row does not fit. With `dropsOldest` it always does. */
  add({ values }: SqlRow, dropsOldest: boolean): boolean {
    const length = values.reduce((sum, value) => sum + value.length + 1, 0);
    while (this.keptCount >= rowsMax || (this.keptCount > 0 && this.#characters + length > charactersMax)) {
      if (!dropsOldest) return false;
      this.#characters -= this.#lengths.shift() ?? 0;
    }
    this.#lengths.push(length);
    this.#characters += length;
    return true;
  }
}

export const runSql = defineLiveFeed({
  // The statements decide whether it writes.
  input: Type.Object({
    statements: Type.String(),
    fromBeginning: Type.Boolean(),
    dialect: Type.Optional(Type.String({ pattern: "^(auto|postgresql)$" })),
  }),
  async run(context, { statements, fromBeginning, dialect }, push: (state: SqlRunState) => void, signal) {
    let state: SqlRunState = {
      texts: [],
      warnings: [],
      columns: null,
      isPush: false,
      rows: [],
      rowCount: 0,
      keptCount: 0,
      status: "running",
      error: null,
    };
    const update = (change: Partial<SqlRunState>): void => {
      state = { ...state, rows: [], ...change };
      push(state);
    };
    const limit = new RowLimit();
    try {
      const options = { fromBeginning, dialect, isReadOnly: context.isReadOnly, signal };
      for await (const output of requireSqlServer(context).run(statements, options)) {
        if (output.kind === "columns") update({ columns: output.names, isPush: output.isPush });
        else if (output.kind === "rows") {
          const end = output.rows.findIndex((row) => !limit.add(row, state.isPush));
          const rows = end < 0 ? output.rows : output.rows.slice(0, end);
          const { keptCount } = limit;
          update({ rows: rows.slice(-keptCount), rowCount: state.rowCount + rows.length, keptCount });
          if (end >= 0) return update({ status: "limit" });
        } else if (output.kind === "text") update({ texts: [...state.texts, output.text].slice(-messagesMax) });
        else update({ warnings: [...state.warnings, output.text].slice(-messagesMax) });
      }
      update({ status: signal.aborted ? "stopped" : "done" });
    } catch (error) {
      // As a state, the error follows the rows that were not sent yet.
      update(signal.aborted ? { status: "stopped" } : { status: "failed", error: errorMessageOf(error) });
    }
  },
  join: (older, newer) => ({ ...newer, rows: [...older.rows, ...newer.rows].slice(-newer.keptCount) }),
});
