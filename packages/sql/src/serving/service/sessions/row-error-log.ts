/** Decides whether an error in a row fails a one-off statement, or only gives its client a notice. */

import { conditionOf, withCondition } from "../../../common/parser/sql-state.ts";
import type { ProcessingLog } from "../../../engine/records/graph-context.ts";
import type { StatementRunOptions } from "../engine.ts";

/** An expression that fails ends the statement, as in PostgreSQL. `log` gets the other problems. */
export function failingAtErrors(log: ProcessingLog): ProcessingLog {
  const failing = (problem: Parameters<ProcessingLog>[0]): void => {
    if (problem.cause !== undefined && (problem.rows ?? 1) > 0) throw asDataError(problem.cause);
    log(problem);
  };
  failing.failsAtErrors = true as const;
  return failing;
}

/** The functions of ksqlDB's dialect and of users know no SQLSTATE. */
function asDataError(cause: unknown): unknown {
  return Error.isError(cause) && conditionOf(cause) === undefined ? withCondition("data_exception", cause) : cause;
}

/** Problems that do not end the statement give one notice for each operation. */
export function createRowErrorLog(onNotice: StatementRunOptions["onNotice"]): ProcessingLog {
  const noticed: string[] = [];
  return failingAtErrors(({ doing, reason, rows = 1 }) => {
    if (rows < 0 || noticed.includes(doing)) return;
    noticed.push(doing);
    onNotice?.(`${doing}: ${reason}`);
  });
}
