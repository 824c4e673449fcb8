/**
 * Plans a live query that only filters, projects and sorts one view, and so never needs to run again. The query is
 * planned twice: as a SELECT that loads its first rows, and as a function of one row, which is applied to each changed
 * row of the view.
 */

import { StatementError } from "../../common/statement-error.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { evaluator } from "../../engine/dataflow/flow.ts";
import type { ChangeContext } from "../../engine/dataflow/operators/operator.ts";
import type { ProcessingLog } from "../../engine/records/graph-context.ts";
import { plannedRowCount } from "../../language/postgresql/binding/row-counts.ts";
import { planStandardQuery, type ResultField, type StandardPlan } from "../../language/postgresql/plan-query.ts";
import type { Extend, Filter, Relation, Scan } from "../../language/postgresql/relations/relation.ts";
import type { Column } from "../../language/postgresql/relations/scalar.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { StandardSelect } from "../../language/statements/views.ts";
import { type SortIndex, sortKey } from "../../storage/stores/sort-keys.ts";
import { type PlannedStandardSelect, planStandardSelect, type SelectContext } from "../reads/select/plan-select.ts";

/** A result row has the selected fields, then the values of ORDER BY, then the view's key. */
export interface LivePlan extends Pick<StandardPlan, "plainViews"> {
  readonly source: DataSource;
  readonly fields: readonly Pick<ResultField, "written" | "type">[];
  readonly order: readonly SortIndex[];
  readonly key: readonly number[];
  readonly offset: number;
  readonly limit: number | undefined;
  readonly equalities: Equalities;
  /** Takes a row of the view, laid out as in `ReadNode`. Returns undefined if it fails a condition. */
  readonly resultOf: (row: Row) => Row | undefined;
  readonly planFirstRows: (count: number | undefined) => PlannedStandardSelect;
}

/** A row can only match if the `keyOfColumns` of these columns is one of `keys`. */
export interface Equalities {
  readonly columns: readonly number[];
  readonly keys: readonly string[];
}

/** The keys of several IN lists multiply. A list that would exceed this limit is only checked row by row. */
const equalityKeysMax = 1000;

/** Whether the plan takes one consistent view row by row. */
export function isLivePlan({ relation }: StandardPlan): boolean {
  const [first] = rowNodesOf(relation);
  return first.type === "scan" && first.source.view?.hasEpochs === true;
}

/** Throws StatementError unless the query takes one consistent view row by row. */
export function planLiveQuery(statement: StandardSelect, context: SelectContext, log: ProcessingLog): LivePlan {
  const { limit, offset, ...query } = statement.query;
  const plan = planStandardQuery({ query, queryText: context.text.slice(query.at.start) }, context.plan, "push");
  const [first, ...nodes] = rowNodesOf(plan.relation);
  if (first.type !== "scan" || !isLivePlan(plan))
    throw new StatementError(query, "The query no longer takes one consistent view row by row. Start it again.");
  const { fields, order } = plan;
  return {
    source: first.source,
    plainViews: plan.plainViews,
    fields: fields.map(({ written, type }) => ({ written, type })),
    order: order.map(({ column: _, ...direction }, index) => ({ ...direction, index: fields.length + index })),
    key: first.keys[0].map((_, index) => fields.length + order.length + index),
    offset: plannedRowCount(offset, context.plan) ?? 0,
    limit: plannedRowCount(limit, context.plan),
    equalities: equalitiesOf(first, nodes),
    resultOf: compileNodes(first, nodes, resultColumnsOf(plan), log),
    planFirstRows: planFirstRows.bind(undefined, { ...statement, query }, context),
  };
}

/** Whether the equalities let rows with these values pass. A column without a value can have any. */
export function mayMatch({ columns, keys }: Equalities, values: ReadonlyMap<number, SqlValue>): boolean {
  if (!columns.every((at) => values.has(at))) return true;
  return keys.includes(columns.map((at) => sortKey(values.get(at) ?? null)).join(""));
}

/** Returns the filters and computed columns at the top of the plan, lowest first, preceded by their input. */
function rowNodesOf(relation: Relation): [Relation, ...(Filter | Extend)[]] {
  return relation.type === "filter" || relation.type === "extend"
    ? [...rowNodesOf(relation.input), relation]
    : [relation];
}

function resultColumnsOf({ relation, fields, order }: StandardPlan): Column[] {
  const [scan] = rowNodesOf(relation);
  return [...[...fields, ...order].map(({ column }) => column), ...scan.keys[0]];
}

function planFirstRows(
  { emit: _, ...statement }: StandardSelect,
  context: SelectContext,
  limit: number | undefined,
): PlannedStandardSelect {
  const plan = planStandardSelect(statement, context);
  const fields = resultColumnsOf(plan).map((column) => ({ ...column, written: column.name, column, isKey: false }));
  return { ...plan, fields, limit };
}

function equalitiesOf(scan: Scan, nodes: readonly (Filter | Extend)[]): Equalities {
  const conditions = nodes.flatMap((node) => (node.type === "filter" ? node.conditions : []));
  const columns: number[] = [];
  let keys = [""];
  for (const [index, column] of scan.columns.entries()) {
    const values = conditions.find(({ restriction }) => restriction?.column === column)?.restriction?.values;
    if (values === undefined || (keys.length > 1 && keys.length * values.length > equalityKeysMax)) continue;
    columns.push(index);
    keys = keys.flatMap((key) => values.map((value) => key + sortKey(value)));
  }
  return { columns, keys };
}

function compileNodes(
  scan: Scan,
  nodes: readonly (Filter | Extend)[],
  results: readonly Column[],
  log: ProcessingLog,
): LivePlan["resultOf"] {
  const layout = [...scan.columns, ...nodes.flatMap((node) => (node.type === "extend" ? [node.column] : []))];
  const context = { report: reporterOf(log) };
  const expressions = nodes.flatMap((node) =>
    node.type === "filter"
      ? node.conditions.map((condition) => ({ evaluate: evaluator(condition, { layout }, context) }))
      : [{ evaluate: evaluator(node.definition, { layout }, context), index: layout.indexOf(node.column) }],
  );
  return evaluateRow.bind(
    undefined,
    expressions,
    results.map((column) => layout.indexOf(column)),
  );
}

function reporterOf(log: ProcessingLog): ChangeContext["report"] {
  return (doing, reason, _, cause) => log({ doing, reason, cause });
}

/** An expression without an index is a condition. This is no closure, which would keep each subscriber's whole plan. */
function evaluateRow(
  expressions: readonly { readonly evaluate: (row: Row, weight: number) => SqlValue; readonly index?: number }[],
  results: readonly number[],
  given: Row,
): Row | undefined {
  const row = [...given];
  for (const { evaluate, index } of expressions)
    if (index !== undefined) row[index] = evaluate(row, 1);
    else if (evaluate(row, 1) !== true) return undefined;
  return results.map((index) => row[index] ?? null);
}
