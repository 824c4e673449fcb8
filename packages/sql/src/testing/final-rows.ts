/** Pull queries over streams and tables after a test has written all its input. */

import { createSimulation } from "@samsa/env/simulated";
import { toBufferView } from "@samsa/values";
import { withSqlErrors } from "../common/statement-error.ts";
import type { Row } from "../common/values/sql-value.ts";
import type { ProcessingLog } from "../engine/records/graph-context.ts";
import type { StoredRecord } from "../engine/topics/topic-records.ts";
import { planPullQuery } from "../language/ksqldb/plan/plan-pull.ts";
import type { ResultColumn } from "../language/ksqldb/plan/plan-select.ts";
import type { ReadNode } from "../language/planning/plan-nodes.ts";
import { syntaxOf } from "../language/settings/statement-version.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { lookupKeysOf } from "../serving/reads/pull/key-lookup.ts";
import { runPullQuery } from "../serving/reads/pull/pull-query.ts";
import { decodeRecordsToRows } from "../serving/reads/pull/record-rows.ts";
import { type MemoryAccount, QueryMemory } from "../serving/reads/query-memory.ts";
import { chooseDialect } from "../serving/reads/select/plan-select.ts";
import { runStandardPull } from "../serving/reads/select/pull.ts";
import type { TestService, TestTopicRecord } from "./test-service.ts";

export interface FinalQueryRows {
  readonly columns: readonly ResultColumn[];
  readonly rows: readonly Row[];
}

/** Runs one SELECT without EMIT. Throws an SqlError if it is invalid. */
export async function queryFinalRows(
  service: TestService,
  text: string,
  memory: MemoryAccount = new QueryMemory().openAccount(),
  log: ProcessingLog = (problem) => void service.problems.push(problem),
): Promise<FinalQueryRows> {
  const [statement] = parseStatements(text, syntaxOf(service));
  if (statement?.type !== "select" && statement?.type !== "standard select") throw new Error(`${text} is no query.`);
  const { catalogue, properties, context } = service;
  const select = withSqlErrors(text, () => chooseDialect(statement, { text, properties, catalogue, plan: context }));
  const keys = "root" in select ? undefined : lookupKeysOf(select, context);
  const read = (node: ReadNode) =>
    decodeRecordsToRows(node, [service.records(node.source.topic).map(storedRecord)], { log, memory, keys });
  const rows: Row[] = [];
  if ("root" in select) {
    const local = {
      log,
      memory,
      clock: createSimulation({ seed: 1 }).world("sql").clock,
      signal: new AbortController().signal,
    };
    for await (const row of runStandardPull(select, ([{ source }]) => read({ type: "read", source }), local))
      rows.push(row);
    return { columns: select.fields.map(({ written, type }) => ({ name: written, type })), rows };
  }
  const plan = planPullQuery(select, context);
  for await (const row of runPullQuery(plan, { read, log, memory })) rows.push(row);
  return { columns: plan.columns, rows };
}

function storedRecord({ key, value, timestamp, headers }: TestTopicRecord, offset: number): StoredRecord {
  return {
    key: key && toBufferView(key),
    value: value && toBufferView(value),
    timestamp,
    headers: headers && { headers },
    partition: 0,
    offset,
  };
}
