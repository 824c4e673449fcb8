/** Runs INSERT, UPDATE or DELETE over rows in memory, without waiting. */

import { createSimulation } from "@samsa/env/simulated";
import type { Row } from "../common/values/sql-value.ts";
import { pickColumns } from "../engine/dataflow/operators/operator.ts";
import { fieldsOfRow } from "../language/postgresql/binding/row-expressions.ts";
import type { DataSource } from "../language/sources/source.ts";
import { type MemoryAccount, QueryMemory } from "../serving/reads/query-memory.ts";
import { LocalCircuit, type LocalQueryContext } from "../serving/reads/select/local-circuit.ts";
import type { PlannedStandardSelect } from "../serving/reads/select/plan-select.ts";
import { createRowErrorLog } from "../serving/service/sessions/row-error-log.ts";
import type { PlannedWrite } from "../serving/writes/plan-write.ts";
import { highestNumber } from "../serving/writes/table-records.ts";
import type { WriteRequest, WrittenRow } from "../serving/writes/write-target.ts";
import { compareKeys, orderedKeyOfColumns } from "../storage/stores/sort-keys.ts";

type RowsOf = (source: DataSource) => readonly Row[];

export function runWrite({ source, run }: PlannedWrite, rowsOf: RowsOf): WrittenRow[] {
  const rowsFor = (request: WriteRequest | undefined): readonly Row[] => {
    if (request === undefined || request.type === "retire") return [];
    if (request.type === "select") return selectRows(request.select, rowsOf);
    if (request.type === "keys") return rowsOf(source);
    const index = fieldsOfRow(source).findIndex(({ name }) => name === request.column);
    return [[highestNumber([request.above, ...rowsOf(source).map((row) => row[index])]) + 1n]];
  };
  const work = run();
  for (let next = work.next(); ; next = work.next(rowsFor(next.value))) if (next.done) return next.value;
}

function selectRows({ root, isAppendOnly, fields, order }: PlannedStandardSelect, rowsOf: RowsOf): Row[] {
  const { clock } = createSimulation({ seed: 1 }).world("sql");
  const context = {
    clock,
    log: createRowErrorLog(undefined),
    memory: new QueryMemory().openAccount() as MemoryAccount,
  };
  // Only its own flush needs a signal.
  const local = new LocalCircuit(root, isAppendOnly, context as LocalQueryContext);
  for (const [next, emit] of local.circuit.inlets)
    if (next.type === "scan") for (const row of rowsOf(next.source)) emit(pickColumns(row, next.columns), 1);
  Array.from(local.circuit.flush());
  const indexes = order.map((each, index) => ({ ...each, index: fields.length + index }));
  return local
    .takeResults()
    .flatMap(({ row, weight }) => Array<Row>(weight).fill(row))
    .sort((one, other) => compareKeys(orderedKeyOfColumns(one, indexes), orderedKeyOfColumns(other, indexes)));
}
