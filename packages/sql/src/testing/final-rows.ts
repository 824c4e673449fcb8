/** Pull queries over streams and tables after a test has written all its input. */
import { bufferOf } from "@samsa/values";
import type { ProcessingError } from "../graph/graph-context.ts";
import { parseStatements } from "../parser/read-statements.ts";
import { planPullQuery } from "../plan/plan-pull.ts";
import type { ResultColumn } from "../plan/plan-select.ts";
import type { ReadStep } from "../plan/steps.ts";
import { runPullQuery } from "../queries/pull/pull-query.ts";
import { rowsOfRecords, type StoredRecord } from "../queries/pull/record-rows.ts";
import { withSqlErrors } from "../statement-error.ts";
import type { Row } from "../values/sql-value.ts";
import type { TestService, TestTopicRecord } from "./test-service.ts";

export interface FinalRows {
  readonly columns: readonly ResultColumn[];
  readonly rows: readonly Row[];
}

/** Runs one SELECT without EMIT. Throws an SqlError if it is invalid. */
export async function queryFinalRows(service: TestService, text: string): Promise<FinalRows> {
  const [select] = parseStatements(text);
  if (select?.type !== "select") throw new Error(`${text} is no query.`);
  const plan = withSqlErrors(text, () => planPullQuery(select, service.context));
  const log = (problem: ProcessingError): void => void service.problems.push(problem);
  const read = (step: ReadStep) => rowsOfRecords(step, [service.records(step.source.topic).map(storedRecord)], log);
  const rows: Row[] = [];
  for await (const row of runPullQuery(plan, read, log)) rows.push(row);
  return { columns: plan.columns, rows };
}

function storedRecord({ key, value, timestamp, headers }: TestTopicRecord, offset: number): StoredRecord {
  return {
    key: key && bufferOf(key),
    value: value && bufferOf(value),
    timestamp,
    headers: headers && { headers },
    partition: 0,
    offset,
  };
}
