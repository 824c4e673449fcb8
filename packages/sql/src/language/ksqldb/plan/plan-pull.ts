/**
 * Plans a pull query, which is a one-off SELECT in ksqlDB's dialect. It is planned like any other SELECT, and each
 * value of ORDER BY becomes a hidden column after the result's columns.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { reportingTextOrder } from "../../expressions/compiled.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { withDifferenceWarning } from "../differences.ts";
import type { SelectStatement } from "../parser/select.ts";
import { type PlannedQuery, planProjection, planSelectClauses } from "./plan-select.ts";
import { expandSelectItems, type ProjectionItem } from "./select-items.ts";

export interface PlannedPullQuery extends PlannedQuery {
  /** The number of result columns. The rows have further columns after these, for sorting. */
  readonly shownColumns: number;
  readonly orders: readonly { readonly isDescending: boolean }[];
  readonly limit: number | undefined;
}

export function planPullQuery(select: SelectStatement, given: PlanContext): PlannedPullQuery {
  const context: PlanContext = { ...given, withDifferenceWarning };
  const { window, partitionBy, orderBy, joins } = select;
  if (window !== undefined)
    throw new StatementError(window, "WINDOW is not allowed in pull queries: add EMIT CHANGES at the end.");
  const [key] = partitionBy;
  if (key !== undefined) throw new StatementError(key, "PARTITION BY is only allowed in queries that write a stream.");
  const within = joins.find((join) => join.within !== undefined);
  if (within !== undefined)
    throw new StatementError(within, "Two streams cannot be joined in a pull query: add EMIT CHANGES.");
  const stage = planSelectClauses(select, context, undefined);
  const items = expandSelectItems(select.items, stage, context, { showsWindows: true });
  const orders = orderBy.map(({ by }, index) => ({ name: `ORDER_${index}`, expression: sortExpressionOf(by, items) }));
  const plan = planProjection(select, stage, [...items, ...orders], context, undefined);
  return {
    ...plan,
    node: {
      ...plan.node,
      columns: plan.node.columns.map((each, at) => (at < items.length ? each : reportingTextOrder(each))),
    },
    columns: plan.columns.slice(0, items.length),
    shownColumns: items.length,
    orders: orderBy.map(({ isDescending }) => ({ isDescending })),
    limit: rowLimitOf(select),
  };
}

export function rowLimitOf({ limit }: SelectStatement): number | undefined {
  return limit === undefined ? undefined : Number(limit);
}

/** A name refers to a result column before a source column, and a number to the result column at that position. */
function sortExpressionOf(by: Expression, items: readonly ProjectionItem[]): Expression {
  if (by.type === "number") {
    const item = items[Number(by.digits) - 1];
    if (item === undefined)
      throw new StatementError(by, `The result has ${items.length} columns, so there is no column ${by.digits}.`);
    return item.expression;
  }
  if (by.type !== "column" || by.source !== undefined) return by;
  return items.find(({ name }) => name === by.name.name)?.expression ?? by;
}
