/**
 * Builds the dataflow nodes for filters and computed columns that read `now()`, such as `WHERE due > now()`. Their
 * results change without any input. So `clockOperator` gets two functions from here: a row's result at a given time,
 * and the next time at which that result can change. To evaluate a row, the time is appended to it in `clockColumns`.
 */

import { StatementError } from "../../common/statement-error.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { atTime, type ClockRow, type ClockUse, clockColumns } from "../../language/postgresql/clock/clock-columns.ts";
import { withFacts } from "../../language/postgresql/relations/facts.ts";
import type { Extend, Filter, Join } from "../../language/postgresql/relations/relation.ts";
import { type Column, labelOf, readsClock, type Scalar } from "../../language/postgresql/relations/scalar.ts";
import { scalarSignature } from "./fingerprint.ts";
import { type Demand, evaluator, type Flow, type FlowContext, indexIn } from "./flow.ts";
import type { OperatorContext } from "./nodes.ts";
import { type ClockOptions, clockOperator } from "./operators/clock.ts";
import { concatRows } from "./operators/operator.ts";

type Layout = Pick<Flow, "layout">;

const unsetClock: Row = clockColumns.map(() => null);
const rowAt = (row: Row, timeMs: number): ClockRow => atTime(concatRows(row, unsetClock), timeMs);
const withClock = ({ layout }: Layout): Layout => ({ layout: [...layout, ...clockColumns] });

/** The conditions without `now()` are applied first, so that fewer rows are stored. */
export function clockFilterFlow(node: Filter | Join, demand: Demand, context: FlowContext): Flow {
  const timed = node.conditions.filter(readsClock);
  const conditions = node.conditions.filter((each) => !readsClock(each));
  if (node.type === "join" && node.kind !== "inner")
    throw new StatementError(
      timed[0]?.clock as ClockUse,
      "In the ON of an outer join, a condition on the clock can read only one side. Use LEFT JOIN LATERAL (SELECT … WHERE …) ON TRUE.",
      "feature_not_supported",
    );
  const input = node.type === "filter" && conditions.length === 0 ? node.input : withFacts({ ...node, conditions });
  const columns = [...demand.columns, ...timed.flatMap(({ inputs }) => inputs)];
  const flow = context.flowOf(input, { columns, times: [] }).narrow(columns);
  return withClockNode(flow, timed, [], context, (own) => filtering(timed, withClock(flow), own));
}

export function clockExtendFlow({ input, column, definition }: Extend, demand: Demand, context: FlowContext): Flow {
  if (!demand.columns.includes(column)) return context.flowOf(input, demand);
  const columns = [...demand.columns, ...definition.inputs];
  const flow = context.flowOf(input, { columns, times: [] }).narrow(columns);
  return withClockNode(flow, [definition], [column], context, (own) => {
    const evaluate = evaluator(definition, withClock(flow), own);
    const next = (definition.clock as ClockUse).compile(indexIn(withClock(flow)));
    return {
      resultAt: (row, weight, timeMs) => concatRows(row, [evaluate(rowAt(row, timeMs), weight)]),
      nextChangeMs: (row, timeMs) => next(rowAt(row, timeMs), timeMs),
    };
  });
}

function filtering(conditions: readonly Scalar[], layout: Layout, context: OperatorContext): ClockOptions {
  const parts = conditions.map((condition) => ({
    holds: evaluator(condition, layout, context),
    next: (condition.clock as ClockUse).compile(indexIn(layout)),
  }));
  return {
    resultAt(row, weight, timeMs) {
      const timed = rowAt(row, timeMs);
      return parts.every(({ holds }) => holds(timed, weight) === true) ? row : null;
    },
    // One condition that has failed for ever makes the row final.
    nextChangeMs(row, timeMs) {
      const timed = rowAt(row, timeMs);
      let firstMs = Number.POSITIVE_INFINITY;
      for (const { holds, next } of parts) {
        const ownMs = next(timed, timeMs);
        if (!Number.isFinite(ownMs) && holds(atTime(timed, timeMs), 0) !== true) return ownMs;
        firstMs = Math.min(firstMs, ownMs);
      }
      return firstMs;
    },
  };
}

function withClockNode(
  flow: Flow,
  scalars: readonly Scalar[],
  added: readonly Column[],
  context: FlowContext,
  evaluation: (own: OperatorContext) => ClockOptions,
): Flow {
  const placed = flow.partitionedBy.length > 0 ? flow : flow.repartition(flow.layout, context);
  const texts = [...new Set(scalars.map(labelOf))].join(" AND ");
  return placed.withOperator([...flow.layout, ...added], {
    text: `CLOCK ${added.length === 0 ? "FILTER" : "VALUE"} ${texts}`,
    state: { kind: "clock", keeps: "the rows that time can still change" },
    signature: scalars.map((scalar) => scalarSignature(scalar, indexIn(flow))),
    create: (own) => clockOperator(evaluation(own), own),
  });
}
