/** Runs INSERT, UPDATE or DELETE over rows in memory, without waiting. */

import { createSimulation } from "@samsa/env/simulated";
import { pickColumns } from "../dataflow/operators/operator.ts";
import { fieldsOfRow } from "../postgresql/binding/row-expressions.ts";
import { QueryMemory } from "../reads/query-memory.ts";
import { LocalCircuit, type LocalQueryContext } from "../reads/select/local-circuit.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import { createStatementLog } from "../service/sessions/statement-log.ts";
import type { DataSource } from "../sources/source.ts";
import { compareKeys, orderedKeyOfColumns } from "../storage/sort-keys.ts";
import type { Row } from "../values/sql-value.ts";
import { highestNumber } from "../writes/plan-insert.ts";
import type { PlannedWrite } from "../writes/plan-write.ts";
import type { WriteRequest, WrittenRow } from "../writes/write-target.ts";

type RowsOf = (source: DataSource) => readonly Row[];

export function runWrite({ source, run }: PlannedWrite, rowsOf: RowsOf): WrittenRow[] {
  const rowsFor = (request: WriteRequest | undefined): readonly Row[] => {
    if (request === undefined) return [];
    if (request.type === "select") return selectRows(request.select, rowsOf);
    if (request.type === "keys") return rowsOf(source);
    const index = fieldsOfRow(source).findIndex(({ name }) => name === request.column);
    return [[highestNumber([request.above, ...rowsOf(source).map((row) => row[index])]) + 1n]];
  };
  const steps = run();
  for (let step = steps.next(); ; step = steps.next(rowsFor(step.value))) if (step.done) return step.value;
}

function selectRows({ root, isAppendOnly, fields, order }: PlannedStandardSelect, rowsOf: RowsOf): Row[] {
  const { clock } = createSimulation({ seed: 1 }).world("sql");
  const context = { clock, log: createStatementLog(undefined), memory: new QueryMemory().openAccount() };
  // Only its own flush needs a signal.
  const local = new LocalCircuit(root, isAppendOnly, context as LocalQueryContext);
  for (const [step, emit] of local.circuit.inlets)
    if (step.type === "scan") for (const row of rowsOf(step.source)) emit(pickColumns(row, step.columns), 1);
  Array.from(local.circuit.flush());
  const indexes = order.map((each, index) => ({ ...each, index: fields.length + index }));
  return local
    .takeResults()
    .flatMap(({ row, weight }) => Array<Row>(weight).fill(row))
    .sort((one, other) => compareKeys(orderedKeyOfColumns(one, indexes), orderedKeyOfColumns(other, indexes)));
}
