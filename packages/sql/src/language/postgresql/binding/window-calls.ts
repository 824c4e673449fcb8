/**
 * Binds the calls with OVER. Calls of one kind with the same partitions and order share a node of the plan. An
 * aggregate over a whole partition becomes a join with that partition's totals. Rankings, and functions of neighbouring
 * rows such as `lag` or a running sum, become `ordered` nodes, which keep each partition sorted.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { OverClause } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { bigintType, doubleType, intType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { withoutModifiers } from "../expressions/conversions.ts";
import type { Fold } from "../functions/accumulator.ts";
import { cumulativeDistribution, ntile, percentRank } from "../functions/distributions.ts";
import { listFold } from "../functions/lists.ts";
import {
  denseRank,
  type FrameFold,
  frameAggregate,
  nthValue,
  type RowRelation,
  rank,
  rowNumber,
  shiftedValue,
  type WindowFunction,
} from "../functions/window-function.ts";
import { aggregate, extend, withColumns } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { AggregateCall, SortColumn, WindowCall } from "../relations/relation.ts";
import {
  type Column,
  columnComparison,
  columnScalar,
  convertScalar,
  distinctColumns,
  tupleScalar,
  unifyScalars,
} from "../relations/scalar.ts";
import { join } from "../rules/place-join-condition.ts";
import {
  bindAggregateCall,
  bindAggregateCalls,
  constantNumber,
  isAggregateCall,
  requireArguments,
} from "./aggregate-calls.ts";
import { keyScalar } from "./comparable.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { withScales } from "./kept-scales.ts";
import { bindFrame, peersOf } from "./window-frames.ts";

type Ranking = NonNullable<WindowCall["ranking"]>;
type OverCall = FunctionCall & { readonly over: OverClause };

const rankings = new Map<string, readonly [Ranking, (arePeers: RowRelation) => WindowFunction]>([
  ["ROW_NUMBER", ["unique", () => rowNumber]],
  ["RANK", ["with ties", rank]],
  ["DENSE_RANK", ["dense", denseRank]],
]);

const edgeValues: ReadonlyMap<string, (one: SqlValue, other: SqlValue) => SqlValue> = new Map([
  ["FIRST_VALUE", (one: SqlValue, other: SqlValue) => one ?? other],
  ["LAST_VALUE", (one: SqlValue, other: SqlValue) => other ?? one],
]);

/** The functions that ksqlDB's dialect lacks. */
const postgresqlCalls: ReadonlyMap<string, typeof bindWindowCall> = new Map([
  ["PERCENT_RANK", bindRelativeRank],
  ["CUME_DIST", bindRelativeRank],
  ["NTILE", bindNtile],
  ["NTH_VALUE", bindNthValue],
]);

/** The nodes are added in this order. Rankings come last, because a filter on a rank reaches only the last node. */
const nodeKinds = ["whole partition", "neighbours", "ranking"] as const;

/** `outerKeys` partition the rows of a correlated subquery. */
export function bindWindowCalls(
  given: readonly FunctionCall[],
  outerKeys: readonly Column[],
  binder: ExpressionBinder,
): void {
  const scaled = given.map((call) => withScales(call, binder));
  const nodes = [...new Map(scaled.flatMap(({ calls }) => calls).map((call) => [binder.idOf(call), call])).values()];
  const kindOf = (call: OverCall): (typeof nodeKinds)[number] => {
    if (rankings.has(call.name.name)) return "ranking";
    const isWhole = call.over.orderBy.length === 0 && call.over.frame === undefined;
    return isWhole && isAggregateCall(call, binder.context.plan) ? "whole partition" : "neighbours";
  };
  for (const kind of nodeKinds) {
    const ofKind = (nodes as readonly OverCall[]).filter((call) => kindOf(call) === kind);
    for (const group of Map.groupBy(ofKind, ({ over }) => binder.idOf([over.partitionBy, over.orderBy])).values()) {
      const { over } = group[0] as OverCall;
      const partitionBy = distinctColumns(
        outerKeys,
        over.partitionBy.map((each) => binder.add(keyScalar(each, columnScalar(binder.column(each)), "distinctness"))),
      );
      const calls =
        kind === "whole partition"
          ? joinWithTotals(group, partitionBy, binder)
          : addOrderedNode(group, partitionBy, binder);
      for (const [index, node] of group.entries()) binder.remember(node, calls[index]?.column as Column);
    }
  }
  for (const { finish } of scaled) finish?.();
}

/** Joins each row with its partition's aggregates. A change that leaves them as they are then touches no other row. */
function joinWithTotals(
  nodes: readonly OverCall[],
  partitionBy: readonly Column[],
  binder: ExpressionBinder,
): AggregateCall[] {
  const calls = bindAggregateCalls(nodes, binder);
  const { input, columns } = withColumns(binder.relation, partitionBy.map(columnScalar), extend);
  const conditions = columns.map((copy, index) =>
    columnComparison({ operator: "IS NOT DISTINCT FROM", left: partitionBy[index] as Column, right: copy }),
  );
  binder.relation = join("inner", binder.relation, aggregate(input, columns, calls), conditions);
  return calls;
}

function addOrderedNode(
  nodes: readonly OverCall[],
  partitionBy: readonly Column[],
  binder: ExpressionBinder,
): WindowCall[] {
  const order = (nodes[0] as OverCall).over.orderBy.map((item) => binder.sortColumn(item));
  const calls = nodes.map((node) => bindWindowCall(node, order, binder));
  binder.relation = withFacts({
    type: "ordered",
    input: binder.relation,
    partitionBy,
    order: order.length > 0 ? order : binder.order,
    calls,
  });
  return calls;
}

function bindWindowCall(call: OverCall, order: readonly SortColumn[], binder: ExpressionBinder): WindowCall {
  const { name } = call.name;
  const text = binder.context.textOf(call);
  if (call.isDistinct || call.orderBy !== undefined || call.withinGroup !== undefined)
    throw new StatementError(
      call,
      "DISTINCT and ORDER BY among the arguments are not supported over an ordered window.",
      "feature_not_supported",
    );
  const ranked = rankings.get(name);
  if (ranked !== undefined) {
    requireArguments(call, 0);
    const [ranking, createFunction] = ranked;
    const create: WindowCall["create"] = (indexOf) => createFunction(peersOf(order, indexOf));
    return { column: { name: text, type: bigintType }, inputs: [], create, ranking };
  }
  if (name === "LAG" || name === "LEAD") return bindShiftedValue(call, binder);
  const added = dialectOf(binder.context.plan).hasExtendedFunctions ? postgresqlCalls.get(name) : undefined;
  if (added !== undefined) return added(call, order, binder);
  const { column, value, accumulator } = bindFrameFunction(call, binder);
  const fold = accumulator.kind === "list" ? listFold(accumulator.result) : (accumulator as Fold);
  return overFrame({ column, value, fold }, call, order, binder);
}

function overFrame(
  { column, value, fold }: Pick<AggregateCall, "column" | "value"> & { readonly fold: FrameFold },
  call: OverCall,
  order: readonly SortColumn[],
  binder: ExpressionBinder,
): WindowCall {
  const [input, frame] = [binder.add(value), bindFrame(call.over, order, binder)];
  return {
    column,
    inputs: [input, ...frame.inputs],
    create: (indexOf) => frameAggregate(fold, indexOf(input), frame.create(indexOf)),
  };
}

function bindRelativeRank(call: OverCall, order: readonly SortColumn[], binder: ExpressionBinder): WindowCall {
  requireArguments(call, 0);
  const create = call.name.name === "CUME_DIST" ? cumulativeDistribution : percentRank;
  const column = { name: binder.context.textOf(call), type: doubleType };
  return { column, inputs: [], create: (indexOf) => create(peersOf(order, indexOf)) };
}

function bindNtile(call: OverCall, _order: readonly SortColumn[], binder: ExpressionBinder): WindowCall {
  const count = binder.add(convertScalar(call, binder.bind(requireArguments(call, 1)[0] as Expression), intType));
  const column = { name: binder.context.textOf(call), type: intType };
  return { column, inputs: [count], create: (indexOf) => ntile(indexOf(count)) };
}

function bindNthValue(call: OverCall, order: readonly SortColumn[], binder: ExpressionBinder): WindowCall {
  const [first, second] = requireArguments(call, 2) as [Expression, Expression];
  const position = constantNumber(second, binder);
  if (!Number.isInteger(position) || position < 1)
    throw new StatementError(
      second,
      "The position in nth_value must be a whole number from 1 on.",
      "invalid_argument_for_nth_value_function",
    );
  const value = binder.bind(first);
  const column = { name: binder.context.textOf(call), type: withoutModifiers(value.type) };
  return overFrame({ column, value: tupleScalar([value]), fold: nthValue(position) }, call, order, binder);
}

function bindShiftedValue(call: OverCall, binder: ExpressionBinder): WindowCall {
  const [first, distance, otherwise] = requireArguments(call, 1, 3) as [Expression, Expression?, Expression?];
  const offset =
    (distance === undefined ? 1 : Math.round(constantNumber(distance, binder))) * (call.name.name === "LAG" ? -1 : 1);
  const scalars = unifyScalars(call, [
    binder.bind(first),
    ...(otherwise === undefined ? [] : [binder.bind(otherwise)]),
  ]);
  const inputs = scalars.map((scalar) => binder.add(scalar));
  const [value, fallback] = inputs as [Column, Column?];
  const column = { name: binder.context.textOf(call), type: withoutModifiers(scalars[0].type) };
  return { column, inputs, create: (indexOf) => shiftedValue(offset, indexOf(value), fallback && indexOf(fallback)) };
}

function bindFrameFunction(call: OverCall, binder: ExpressionBinder): AggregateCall {
  // A frame is folded from its start, so nothing is retracted.
  if (isAggregateCall(call, binder.context.plan)) return bindAggregateCall(call, binder, true);
  const merge = edgeValues.get(call.name.name);
  if (merge === undefined)
    throw new StatementError(call, `${call.name.name} is not supported as a window function.`, "feature_not_supported");
  const value = binder.bind(requireArguments(call, 1)[0] as Expression);
  return {
    column: { name: binder.context.textOf(call), type: withoutModifiers(value.type) },
    value: tupleScalar([value]),
    accumulator: {
      kind: "fold",
      initial: null,
      add: merge,
      merge,
      result: (tuple) => (tuple as Row | null)?.[0] ?? null,
    },
  };
}
