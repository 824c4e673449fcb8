/**
 * Plans GROUP BY of ksqlDB's SELECT, with its window and its aggregate functions. It takes a *stage*, which is the plan
 * so far with its columns, and returns the next one. A group's row has the GROUP BY values, the results of the calls,
 * and the window's bounds. Later clauses find these by their *canonical texts*, which are equal for equal expressions.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import type { Duration, WindowClause } from "../../../common/parser/windows.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { durationToMs } from "../../../common/values/durations.ts";
import { bigintType } from "../../../common/values/sql-type.ts";
import type { ColumnIndexAndType } from "../../expressions/scope.ts";
import { canonicalExpressionText } from "../../planning/expression-text.ts";
import { callResultColumns, planAggregateCall } from "../../planning/plan-calls.ts";
import { type PlanContext, planExpression } from "../../planning/plan-context.ts";
import {
  type AggregateCall,
  type AggregateNode,
  type AggregationWindow,
  toKeyWindow,
} from "../../planning/plan-nodes.ts";
import { pseudoColumn, windowColumnNames } from "../../planning/read-source.ts";
import { type Relation, textsOfKey } from "../../planning/relation.ts";
import type { PlanStage } from "../../planning/stage.ts";
import type { SelectStatement } from "../parser/select.ts";
import { keyColumnsOf } from "./select-items.ts";

/**
 * A window and its default grace period together last a day, as once in Kafka Streams. With EMIT FINAL the period is
 * zero, since results would otherwise be a day late.
 */
export const defaultGraceMs = 86_400_000;

/** Windows that a row may belong to. Each has its own aggregate, which every row updates. */
const windowsOfRowMax = 100_000;

export function planGroupBy(
  stage: PlanStage,
  { groupBy, window, emit }: Pick<SelectStatement, "groupBy" | "window" | "emit">,
  calls: ReadonlyMap<string, FunctionCall>,
  context: PlanContext,
): PlanStage {
  const { relation, scope } = stage;
  const by = groupBy.map((expression) => planExpression(expression, scope, context));
  const keys = keyColumnsOf(groupBy, by, relation);
  const texts = keys.flatMap((key) => key.texts);
  const aggregates = [...calls.values()].map((call) => checkedCall(call, stage, context));
  const groupWindow = window === undefined ? {} : { window: windowOf(window, emit === "FINAL") };
  const isKey =
    texts.length > 0 &&
    texts.length === relation.keys.length &&
    relation.keys.every((key, index) => textsOfKey(key).includes(texts[index] as string));
  const node: AggregateNode = {
    type: "aggregate",
    from: stage.node,
    groupBy: by,
    isKey: isKey && relation.window === undefined,
    calls: aggregates,
    isFinal: emit === "FINAL",
    ...groupWindow,
  };
  // Expressions can still use the columns of the input rows; those of the window follow them.
  const [source = "", ...others] = new Set(relation.columns.map((column) => column.source));
  const windowSource = others.length === 0 ? source : "";
  const windowed =
    window === undefined ? [] : windowColumnNames.map((name) => pseudoColumn(windowSource, name, bigintType));
  const named: Relation = {
    kind: "TABLE",
    columns: [...relation.columns, ...windowed],
    keys,
    window: toKeyWindow(node.window),
  };
  const windowTexts = windowed.map(({ name }) => canonicalExpressionText(columnNamed(name), named));
  const known = new Map<string, ColumnIndexAndType>([
    ...callResultColumns(texts, by, 0),
    ...callResultColumns(calls.keys(), aggregates, by.length),
    ...callResultColumns(windowTexts, windowed, by.length + aggregates.length),
  ]);
  return {
    node,
    relation: named,
    scope: {
      known: (expression) => known.get(canonicalExpressionText(expression, named)),
      column(node) {
        throw new StatementError(node, `${printExpression(node)} must be in GROUP BY or inside an aggregate function.`);
      },
    },
  };
}

function columnNamed(name: string): Expression {
  const at = { start: 0, end: 0 };
  return { type: "column", name: { name, at }, at };
}

function checkedCall(call: FunctionCall, { relation, scope }: PlanStage, context: PlanContext): AggregateCall {
  const result = planAggregateCall(call, scope, context);
  if (relation.kind === "STREAM" || result.aggregator.subtract !== undefined) return result;
  throw new StatementError(
    call,
    `${call.name.name} does not support tables, because it cannot remove updated rows from its result. It needs a stream.`,
  );
}

function windowOf(window: WindowClause, isFinal: boolean): AggregationWindow {
  const { retention, grace } = window;
  const retentionMs = retention && durationToMs(retention);
  const timesFor = (spanMs: number): Pick<AggregationWindow, "graceMs" | "retentionMs"> => {
    const graceMs = grace === undefined ? (isFinal ? 0 : Math.max(0, defaultGraceMs - spanMs)) : durationToMs(grace);
    if (retentionMs === undefined) return { graceMs };
    if (retentionMs >= spanMs + graceMs) return { graceMs, retentionMs };
    throw new StatementError(
      retention as Duration,
      `RETENTION must be at least as long as the window with its GRACE PERIOD, which is ${spanMs + graceMs} MILLISECONDS.`,
    );
  };
  if (window.type === "SESSION") {
    const gapMs = spanOf(window.gap);
    return { type: "SESSION", gapMs, ...timesFor(gapMs) };
  }
  const sizeMs = spanOf(window.size);
  const advanceMs = window.type === "HOPPING" ? spanOf(window.advanceBy) : sizeMs;
  if (window.type === "HOPPING" && advanceMs > sizeMs)
    throw new StatementError(
      window.advanceBy,
      "ADVANCE BY must not be longer than SIZE, because some rows would be in no window.",
    );
  if (sizeMs / advanceMs > windowsOfRowMax)
    throw new StatementError(
      window,
      `Each row would be in more than ${windowsOfRowMax} windows. ADVANCE BY must be longer.`,
    );
  return { type: window.type, sizeMs, advanceMs, ...timesFor(sizeMs) };
}

function spanOf(duration: Duration): number {
  const spanMs = durationToMs(duration);
  if (spanMs > 0) return spanMs;
  throw new StatementError(duration, "A window needs a length of at least one millisecond.");
}
