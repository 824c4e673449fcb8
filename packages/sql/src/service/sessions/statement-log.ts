/** What a statement of a driver does with the problems of its rows. */

import type { ProcessingLog } from "../../records/graph-context.ts";
import type { StatementRunOptions } from "../engine.ts";

/** An expression that fails ends the statement, as in PostgreSQL. Other problems give one notice for each operation. */
export function createStatementLog(onNotice: StatementRunOptions["onNotice"]): ProcessingLog {
  const noticed: string[] = [];
  return ({ doing, reason, cause, rows = 1 }) => {
    if (rows < 0) return;
    if (cause !== undefined) throw cause;
    if (noticed.includes(doing)) return;
    noticed.push(doing);
    onNotice?.(`${doing}: ${reason}`);
  };
}
