/** Runs INSERT, UPDATE or DELETE over rows in memory, without waiting. */

import { createSimulation } from "@samsa/env/simulated";
import { runAtOnce } from "../common/parser/incremental-work.ts";
import type { Row } from "../common/values/sql-value.ts";
import { isValidated, type TableRules } from "../engine/catalogue/constraints/new-rules.ts";
import { pickColumns } from "../engine/dataflow/operators/operator.ts";
import { fieldsOfRow } from "../language/postgresql/binding/row-expressions.ts";
import { compileRowRules } from "../language/postgresql/constraints/row-rules.ts";
import type { Constraint } from "../language/sources/constraints.ts";
import type { DataSource } from "../language/sources/source.ts";
import { type MemoryAccount, QueryMemory } from "../serving/reads/query-memory.ts";
import { LocalCircuit, type LocalQueryContext } from "../serving/reads/select/local-circuit.ts";
import type { PlannedStandardSelect, SelectContext } from "../serving/reads/select/plan-select.ts";
import { createRowErrorLog } from "../serving/service/sessions/row-error-log.ts";
import { claimsOf } from "../serving/writes/constraints/changed-values.ts";
import { type Claim, isDeferred, textOfRow, verifyClaim } from "../serving/writes/constraints/claims.ts";
import { hasAction, planAction } from "../serving/writes/constraints/referential-actions.ts";
import type { PlannedWrite } from "../serving/writes/plan-write.ts";
import { highestNumber } from "../serving/writes/table-records.ts";
import type { WriteRequest, WriteTarget, WriteWork, WrittenRow } from "../serving/writes/write-target.ts";
import { compareKeys, orderedKeyOfColumns } from "../storage/stores/sort-keys.ts";

type RowsOf = (source: DataSource) => readonly Row[];

export interface TableWrite {
  readonly source: DataSource;
  readonly record: WrittenRow["record"];
}

/** With the actions of foreign keys. A test has no transactions, so a deferred constraint is not checked. */
export function runWrite(
  first: PlannedWrite,
  target: Pick<WriteTarget, "statement" | "selectContext">,
  rowsAfter: (source: DataSource, writes: readonly TableWrite[]) => readonly Row[],
): TableWrite[] {
  const [writes, claims]: [TableWrite[], Claim[]] = [[], []];
  const rowsOf: RowsOf = (source) => rowsAfter(source, writes);
  const write = ({ source, run }: PlannedWrite): void => {
    const records = runWork(run(), source, rowsOf).map(({ record }) => record);
    for (const record of records) writes.push({ source, record });
    if (target.statement.action.command !== "TRUNCATE")
      claims.push(...runAtOnce(claimsOf(source, records, target.selectContext)));
  };
  for (const each of [first, ...(first.others ?? [])]) write(each);
  for (const claim of claims) if (hasAction(claim)) write(planAction(claim, target));
  for (const claim of claims) if (!isDeferred(claim)) runWork(verifyClaim(claim), first.source, rowsOf);
  return writes;
}

/** Throws if the existing rows break a new constraint. */
export function checkNewRules(
  rules: TableRules,
  context: Pick<SelectContext, "catalogue" | "plan">,
  rowsOf: RowsOf,
): void {
  const { table, rowRules, uniques, foreignKeys } = rules;
  const rows = rowsOf(table);
  rows.forEach(compileRowRules(rowRules.filter(isValidated), table, context.plan, "existing"));
  const added = new Set<Constraint>([...uniques, ...foreignKeys].filter(isValidated));
  for (const claim of runAtOnce(
    claimsOf(
      table,
      rows.map((after) => ({ after })),
      context,
    ),
  ))
    if (added.has(claim.constraint)) runWork(verifyClaim(claim), table, rowsOf);
}

function runWork<Result>(work: WriteWork<Result>, source: DataSource, rowsOf: RowsOf): Result {
  const rowsFor = (request: WriteRequest | undefined): readonly Row[] => {
    if (request === undefined || request.type === "retire") return [];
    if (request.type === "select") return selectRows(request.select, rowsOf);
    if (request.type === "matches")
      return rowsOf(request.key.source).filter((row) => request.values.has(textOfRow(request.key, row) ?? ""));
    if (request.type === "keys") return rowsOf(source);
    const index = fieldsOfRow(source).findIndex(({ name }) => name === request.column);
    return [[highestNumber([request.above, ...rowsOf(source).map((row) => row[index])]) + 1n]];
  };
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
