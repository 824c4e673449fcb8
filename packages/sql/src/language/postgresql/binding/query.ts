/**
 * Binds a whole query, which turns its syntax into a relational plan: WITH, the body (a SELECT, VALUES or a set
 * operation), ORDER BY and LIMIT. LIMIT and OFFSET become a top-N and a filter on its row numbers. In a subquery with a
 * `correlation` to the outer query, the top-N is partitioned by the correlated columns.
 */

import type { Query, QueryBody, QuerySelect } from "../../../common/parser/query-tree.ts";
import { bigintType } from "../../../common/values/sql-type.ts";
import { firstRows } from "../relations/build.ts";
import { columnScalar, comparisonScalar, constantScalar } from "../relations/scalar.ts";
import { filter } from "../rules/push-down-filter.ts";
import { plannedRowCount } from "./row-counts.ts";
import {
  type BindContext,
  type BoundQuery,
  type BoundTable,
  correlationKeys,
  requireUncorrelated,
  uncorrelated,
} from "./scope.ts";
import { bindSelect } from "./select.ts";
import { bindSetOperation, bindValues } from "./set-operations.ts";

export function bindQuery(query: Query, outer: BindContext): BoundQuery {
  const [limit, offset = 0] = [query.limit, query.offset].map((count) => plannedRowCount(count, outer.plan));
  let context = outer;
  for (const table of query.with)
    context = {
      ...context,
      commonTables: [{ ...table, name: table.alias.name.name, context }, ...context.commonTables],
    };
  const bound = bindOrdered(query, context);
  if (limit === undefined && offset === 0) return bound;
  const keys = correlationKeys(bound.correlation, query);
  const [first, number] = firstRows(
    bound.relation,
    keys,
    bound.order,
    limit === undefined ? undefined : limit + offset,
  );
  const isAfterOffset = comparisonScalar({
    operator: ">",
    left: columnScalar(number),
    right: constantScalar(bigintType, offset),
  });
  return { ...bound, relation: offset === 0 ? first : filter(first, isAfterOffset) };
}

function bindOrdered({ body, orderBy, at }: Query, context: BindContext): BoundQuery {
  if (body.type === "select") return bindSelect(body, orderBy, context);
  const bound = bindBody(body, context);
  if (orderBy.length === 0) return bound;
  const all: QuerySelect = { type: "select", items: [{ type: "all", at }], groupBy: [], at };
  return bindSelect(all, orderBy, context, requireUncorrelated(bound, body, "parentheses before ORDER BY"));
}

function bindBody(body: QueryBody, context: BindContext): BoundQuery {
  if (body.type === "select") return bindSelect(body, [], context);
  if (body.type === "query") return bindQuery(body, context);
  if (body.type === "values") return { ...bindValues(body, context), order: [], correlation: uncorrelated };
  const sideOf = (side: QueryBody): BoundTable => requireUncorrelated(bindBody(side, context), side, body.operator);
  return {
    ...bindSetOperation(body, sideOf(body.left), sideOf(body.right), context),
    order: [],
    correlation: uncorrelated,
  };
}
