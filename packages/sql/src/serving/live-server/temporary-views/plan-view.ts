/**
 * Plans a live query as a temporary view: the operators of a materialized view, kept in this server's memory, whose
 * scans get the changed rows of their sources.
 *
 * An expression may fail for a row that the result does not need. A plan can therefore *carry* the errors of chosen
 * expressions as values, in extra columns called *taints*. An expression is identified by the `doing` text of its
 * errors.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { buildQueryDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import { evaluator } from "../../../engine/dataflow/flow.ts";
import { planStandardQuery } from "../../../language/postgresql/plan-query.ts";
import { firstRows } from "../../../language/postgresql/relations/build.ts";
import type { Relation, Scan } from "../../../language/postgresql/relations/relation.ts";
import { readsClock, type Scalar } from "../../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../../language/postgresql/relations/traverse.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { SqlText } from "../../../live-client/protocol.ts";
import { ascending, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import { FailureCarrier } from "../../reads/select/carry-failures.ts";
import { doingOf } from "../../reads/select/needed-errors.ts";
import { type PlannedStandardSelect, planStandardSelect } from "../../reads/select/plan-select.ts";
import { parseSelect } from "../parse-select.ts";
import type { PlanningContext } from "../rerun-plans.ts";

export interface ViewPlan {
  /** The SELECT, with the view's nodes as its `root`. A row has the fields, the taints, and the values of `order`. */
  readonly select: PlannedStandardSelect;
  /** The expressions whose errors the plan carries as values. */
  readonly carried: ReadonlySet<string>;
  readonly taintCount: number;
  /** The order of the result. It ends with a unique key, so all servers break ties in the same way. */
  readonly order: readonly SortIndex[];
  /** Returns a test that fails for the rows of the source that no scan passes on. */
  readonly filterOf: (source: DataSource) => (row: Row) => boolean;
}

/** Throws StatementError if no view can compute the query. */
export function planTemporaryView(given: SqlText, context: PlanningContext, carried: ReadonlySet<string>): ViewPlan {
  const { statement, text } = parseSelect(given);
  const select = planStandardSelect(statement, { ...context, text, omitsSystemCatalog: true });
  const { limit: _limit, offset: _offset, ...query } = statement.query;
  const plan = planStandardQuery({ query, queryText: text.slice(query.at.start) }, context.plan, "live");
  const carrier = new FailureCarrier((expression) => carried.has(doingOf(expression)));
  const { relation, taints, order } =
    carried.size === 0 ? { ...plan, taints: [] } : carrier.sort(carrier.carry(plan.relation), plan.order);
  const sorted = [...order, ...relation.keys[0].map((column) => ({ column, ...ascending }))];
  const shown = [...plan.fields.map(({ column }) => column), ...taints];
  const [first] =
    select.limit === undefined ? [relation] : firstRows(relation, [], order, select.limit + select.offset);
  const root = buildQueryDataflow({ ...plan, relation: first }, [...shown, ...sorted.map(({ column }) => column)]);
  const scans = filteredScansOf(plan.relation);
  return {
    select: { ...select, root },
    carried,
    taintCount: taints.length,
    order: sorted.map(({ column: _, ...direction }, at) => ({ ...direction, index: shown.length + at })),
    filterOf(source) {
      const tests = scans.filter(([scan]) => scan.source === source).map(compileConditions);
      return (row) => tests.some((mayPass) => mayPass(row));
    },
  };
}

type FilteredScan = readonly [Scan, conditions: readonly Scalar[]];

function filteredScansOf(node: Relation): FilteredScan[] {
  if (node.type === "scan") return [[node, []]];
  if (node.type !== "filter" || node.input.type !== "scan") return inputsOf(node).flatMap(filteredScansOf);
  return [[node.input, node.conditions.filter((condition) => !readsClock(condition))]];
}

/** A row for which a condition throws an error passes the test, so that the operators report the error. */
function compileConditions([{ columns }, conditions]: FilteredScan): (row: Row) => boolean {
  let reports = 0;
  const tests = conditions.map((each) => evaluator(each, { layout: columns }, { report: () => void reports++ }));
  return (row) =>
    tests.every((holds) => {
      const before = reports;
      return holds(row, 1) === true || reports > before;
    });
}
