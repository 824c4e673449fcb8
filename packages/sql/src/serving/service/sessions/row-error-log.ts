/** Decides whether an error in a row fails a one-off statement, or only gives its client a notice. */

import { messageOf } from "@samsa/env";
import { conditionError, conditionOf, withCondition } from "../../../common/parser/sql-state.ts";
import type { ProcessingLog } from "../../../engine/records/graph-context.ts";
import { badRecordsSetting } from "../../../language/settings/settings.ts";
import type { StatementRunOptions } from "../engine.ts";

/** Whether the statement leaves out the records of this topic that it cannot read. */
type SkipsRecords = (topic: string) => boolean;

/**
 * As in PostgreSQL, a failing expression ends the statement. So does an unreadable record, unless `skips` allows it. A
 * problem with a `topic` is about a record. `log` gets the problems that do not end the statement.
 */
export function failingAtErrors(log: ProcessingLog, skips: SkipsRecords = () => false): ProcessingLog {
  const failing = (problem: Parameters<ProcessingLog>[0]): void => {
    const { cause, topic, rows = 1 } = problem;
    if (cause === undefined || rows <= 0 || (topic !== undefined && skips(topic))) log(problem);
    else throw topic === undefined ? asDataError(cause) : withRemedy(cause);
  };
  failing.failsAtErrors = true as const;
  return failing;
}

function withRemedy(ofRecord: unknown): Error {
  const remedy = `Correct the record or the declaration, or SET ${badRecordsSetting} = skip to accept the result as it is.`;
  return conditionError("data_exception", `${messageOf(ofRecord).replace(/\.?$/, ".")} ${remedy}`);
}

/** The functions of ksqlDB's dialect and of users know no SQLSTATE. */
function asDataError(cause: unknown): unknown {
  return Error.isError(cause) && conditionOf(cause) === undefined ? withCondition("data_exception", cause) : cause;
}

/** Problems that do not end the statement give one notice for each operation. */
export function createRowErrorLog(onNotice: StatementRunOptions["onNotice"], skips?: SkipsRecords): ProcessingLog {
  const noticed: string[] = [];
  return failingAtErrors(({ doing, reason, rows = 1 }) => {
    if (rows < 0 || noticed.includes(doing)) return;
    noticed.push(doing);
    onNotice?.(`${doing}: ${reason}`);
  }, skips);
}
