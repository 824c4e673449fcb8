/** GROUP BY, and the aggregate functions of a SELECT. */
import type { Expression, FunctionCall } from "../../parser/expression-tree.ts";
import { visitExpression } from "../../parser/visit.ts";
import { timestampType } from "../../values/sql-type.ts";
import { unaryAggregates } from "../functions/aggregates.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, AggregateCall } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, distinctColumns, isSubset } from "../relations/scalar.ts";
import { bindAggregateCall, bindAggregateCalls, isAggregateCall } from "./aggregate-calls.ts";
import type { ExpressionBinder } from "./expression-binder.ts";

/** Returns the different calls of aggregate functions, or of window functions. */
export function findCalls(
  kind: "aggregate" | "window",
  expressions: readonly Expression[],
  binder: ExpressionBinder,
): FunctionCall[] {
  const calls = new Map<string, FunctionCall>();
  for (const expression of expressions)
    visitExpression(expression, (part) => {
      if (part.type !== "call") return undefined;
      const isMeant =
        kind === "window"
          ? part.over !== undefined
          : part.over === undefined && isAggregateCall(part, binder.context.plan);
      if (isMeant) calls.set(binder.idOf(part), part);
      return !isMeant;
    });
  return [...calls.values()];
}

/** Afterwards the binder's relation has a row for each group. */
export function bindGroups(keys: readonly Column[], nodes: readonly FunctionCall[], binder: ExpressionBinder): void {
  const calls = bindAggregateCalls(nodes, binder);
  const { relation: input } = binder;
  for (const [index, node] of nodes.entries()) binder.remember(node, (calls[index] as AggregateCall).column);
  const ends = keys.flatMap(({ windowEnd }) =>
    windowEnd !== undefined && input.columns.includes(windowEnd) ? [windowEnd] : [],
  );
  // As in PostgreSQL, a table's primary key stands for all its columns.
  const dependent = binder.fields
    .filter(({ tableKey, column }) => tableKey !== undefined && isSubset(tableKey, keys) && !keys.includes(column))
    .map(({ column }) => column);
  const node: Aggregate = {
    type: "aggregate",
    input,
    groupBy: distinctColumns(keys, ends, dependent),
    dependent,
    calls,
  };
  binder.order = [];
  binder.relation = withFacts(
    overWholeSessions(node, (index) => bindAggregateCall(nodes[index] as FunctionCall, binder, true)) ?? node,
  );
}

/**
 * Each new row moves the end of its session, and so would change all rows of it. If the groups are the sessions, they
 * are known by their start, and the end is an aggregate instead.
 */
function overWholeSessions(node: Aggregate, appendOnlyCall: (index: number) => AggregateCall): Aggregate | undefined {
  const { input, groupBy, calls } = node;
  if (input.type !== "ordered" || input.session === undefined) return undefined;
  const {
    partitionBy,
    session: { time, gapMs, start, end },
  } = input;
  const isBySession = isSubset(partitionBy, groupBy) && groupBy.length > partitionBy.length;
  if (!isBySession || !isSubset(groupBy, [...partitionBy, start, end])) return undefined;
  const value = computedScalar(end.name, timestampType, [columnScalar(time)], ([ms]) => (ms as number) + gapMs);
  const folds = calls.map(({ column }, index) => ({ ...appendOnlyCall(index), column }));
  const mergesSessions =
    input.input.isAppendOnly &&
    folds.every((call) => call.accumulator.kind === "fold" && isSubset(call.value.inputs, input.input.columns));
  const latest = unaryAggregates.get("MAX")?.(timestampType, mergesSessions);
  return (
    latest && {
      ...node,
      groupBy: [...partitionBy, start],
      calls: [{ column: end, value, accumulator: latest.accumulator }, ...(mergesSessions ? folds : calls)],
      mergesSessions,
    }
  );
}
