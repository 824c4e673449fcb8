/**
 * Binds GROUP BY and the aggregate functions of a SELECT, by adding an aggregate node to the binder's plan. A plain
 * GROUP BY is a single grouping set.
 *
 * Two kinds of keys need hidden aggregates. Equal values can have several *spellings*, like the `citext` values `Ann`
 * and `ANN`, and the group shows the first. Equal `numeric` values can have several *scales* (numbers of decimals),
 * like 1.5 and 1.50, and the group shows the greatest.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { visitExpression } from "../../../common/parser/visit.ts";
import { dialectOf, versionOf } from "../../settings/statement-version.ts";
import { operatorCall } from "../parser/nodes.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, AggregateCall } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, distinctColumns, isSubset } from "../relations/scalar.ts";
import { bindAggregateCall, bindAggregateCalls, isAggregateCall } from "./aggregate-calls.ts";
import { hasSpellings } from "./comparable.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { aggregateSets, bindGroupingCall, type GroupingSets } from "./grouping-sets.ts";
import { dropsScalesOfGroups, forgetLostScales, groupScaleCall, withScales } from "./kept-scales.ts";
import { findOuterAggregates, requireOwnAggregate } from "./outer-aggregates.ts";
import { overWholeSessions } from "./session-groups.ts";

/** Returns the distinct calls of aggregate functions and GROUPING, or of window functions. */
export function findCalls(
  kind: "aggregate" | "window",
  expressions: readonly Expression[],
  binder: ExpressionBinder,
): FunctionCall[] {
  const calls = new Map<string, FunctionCall>();
  for (const expression of expressions)
    visitExpression(expression, (part) => {
      if (part.type === "subquery" && kind === "aggregate" && versionOf(binder.context.plan).unnestsSubqueries)
        for (const call of findOuterAggregates(part.query, binder)) calls.set(binder.idOf(call), call);
      if (part.type !== "call") return undefined;
      if (binder.context.outerAggregates.has(part.at)) return false;
      const isMeant =
        kind === "window"
          ? part.over !== undefined
          : part.over === undefined && (isAggregateCall(part, binder.context.plan) || isGroupingCall(part, binder));
      if (isMeant) calls.set(binder.idOf(part), part);
      return !isMeant;
    });
  return [...calls.values()];
}

export function isGroupingCall({ name }: FunctionCall, { context }: ExpressionBinder): boolean {
  return name.name === "GROUPING" && dialectOf(context.plan).hasGroupingSets;
}

interface GroupKey {
  readonly value: Expression;
  readonly column: Column;
}

/** Afterwards the binder's relation has a row for each group. For a `citext` key, the sets have its lower case. */
export function bindGroups(
  sets: GroupingSets,
  calls: readonly FunctionCall[],
  binder: ExpressionBinder,
  keys: readonly GroupKey[] = [],
): void {
  const { scales } = binder.context;
  // Grouping sets have the values themselves as their keys.
  const spelled = keys.filter(
    ({ column }) => hasSpellings(column.type, binder.context) && !sets.flat().includes(column),
  );
  const dropsScales = calls.length === 0 && dropsScalesOfGroups(binder.relation, binder.context);
  const scaled = dropsScales ? [] : keys.filter(({ column }) => scales.has(column));
  const own = calls.map((call) => withScales(call, binder));
  const all = [
    ...own.flatMap((each) => each.calls),
    ...spelled.map(firstSpellingOf),
    ...scaled.map(({ value }) => groupScaleCall(value)),
  ];
  bindCalls(sets, spelled.length === 0 && scales.size === 0 ? calls : findCalls("aggregate", all, binder), binder);
  for (const { value, column } of scaled) scales.set(column, binder.column(groupScaleCall(value)));
  forgetLostScales(binder.relation, scales);
  for (const { finish } of own) finish?.();
  for (const { value, column } of spelled) {
    const text = columnScalar(binder.column(firstSpellingOf({ value, column })));
    const shown = binder.add(computedScalar(column.name, column.type, [text], ([own = null]) => own));
    binder.remember(value, shown);
    binder.spellings.set(column, shown);
  }
}

/** The call that picks a group's first spelling by code points, so a view does not depend on the order of its input. */
function firstSpellingOf({ value, column }: GroupKey): FunctionCall {
  const { at } = value;
  const text: Expression = { type: "cast", value, to: { type: "postgresql", name: "text", modifiers: [], at }, at };
  const exact = column.type.collation ? operatorCall("COLLATE", [text, { type: "text", value: "C", at }], at) : text;
  return {
    type: "call",
    name: { name: "MIN", written: "min", at },
    arguments: [column.type.variant === "interval" ? value : exact],
    at,
  };
}

function bindCalls(sets: GroupingSets, all: readonly FunctionCall[], binder: ExpressionBinder): void {
  const anyKeys = distinctColumns(...sets);
  const keys = anyKeys.filter((key) => sets.every((set) => set.includes(key)));
  const nodes = all.filter((call) => !isGroupingCall(call, binder));
  const calls = bindAggregateCalls(nodes, binder);
  for (const node of nodes) requireOwnAggregate(node, binder);
  const { relation: input } = binder;
  for (const [index, node] of nodes.entries()) binder.remember(node, (calls[index] as AggregateCall).column);
  const ends = keys.flatMap(({ windowEnd }) =>
    windowEnd !== undefined && input.columns.includes(windowEnd) && !anyKeys.includes(windowEnd) ? [windowEnd] : [],
  );
  // As in PostgreSQL, a table's primary key stands for all its columns.
  const dependent = binder.fields
    .filter(({ tableKey, column }) => tableKey !== undefined && isSubset(tableKey, keys) && !anyKeys.includes(column))
    .flatMap(({ column }) => [column, binder.context.scales.get(column) ?? []].flat());
  const node: Aggregate = {
    type: "aggregate",
    input,
    groupBy: distinctColumns(keys, ends, dependent),
    dependent,
    calls,
  };
  binder.order = [];
  const appendOnlyCalls = (): AggregateCall[] =>
    calls.map(({ column }, index) => ({ ...bindAggregateCall(nodes[index] as FunctionCall, binder, true), column }));
  const [relation, number] =
    sets.length > 1 ? aggregateSets(node, sets) : [overWholeSessions(node, appendOnlyCalls) ?? withFacts(node)];
  binder.relation = relation;
  for (const call of all.filter((each) => isGroupingCall(each, binder)))
    binder.remember(call, binder.add(bindGroupingCall(call, sets, number, binder)));
}
