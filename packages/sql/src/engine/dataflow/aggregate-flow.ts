/**
 * Builds the dataflow nodes of an aggregate in two halves. First each task combines its own rows into one partial
 * result for each group. Then a repartition brings the partial results of a group into one task, whose operator adds
 * them to the stored group. A `Flow` is the nodes built so far, and a `Demand` the columns that later nodes need.
 *
 * `closing` is the time column, such as a window's end, that makes a group final once the watermark has passed it.
 */

import { bigintType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { Fold } from "../../language/postgresql/functions/accumulator.ts";
import { extremeFold } from "../../language/postgresql/functions/folds.ts";
import { extend } from "../../language/postgresql/relations/build.ts";
import { closingColumn } from "../../language/postgresql/relations/facts.ts";
import type { Aggregate, AggregateCall, Ordered, RelationFacts } from "../../language/postgresql/relations/relation.ts";
import { type Column, columnScalar, computedScalar, labelOf } from "../../language/postgresql/relations/scalar.ts";
import { scalarSignature, timeSignature } from "./fingerprint.ts";
import { type Demand, evaluator, type Flow, type FlowContext, indexIn, namesOf, timeIndex } from "./flow.ts";
import { AggregateOperator } from "./operators/aggregate.ts";
import { combineOperator } from "./operators/combine.ts";
import { SessionsOperator, type SessionsOptions } from "./operators/sessions.ts";
import { smallAggregate } from "./operators/small-state.ts";
import { findPanes, withWindowsOfPanes } from "./panes.ts";

export function aggregateFlow(node: Aggregate & RelationFacts, demand: Demand, context: FlowContext): Flow {
  if (node.mergesSessions) return sessionsFlow(node, demand, context);
  const closing = closingColumn(node, node.columns);
  const groupBy = node.groupBy.filter((column) => !node.dependent?.includes(column) || demand.columns.includes(column));
  const calls = node.calls.filter(({ column }) => column === closing || demand.columns.includes(column));
  const times = closing ? [...demand.times, closing] : demand.times;
  const panes = findPanes(node.input, inputsOf(calls));
  const partial =
    panes === undefined
      ? combineFlow({ input: node.input, groupBy, calls }, times, context)
      : withWindowsOfPanes(
          combineFlow({ input: panes.relation, groupBy: [panes.count, ...groupBy], calls }, times, context),
          panes,
        );
  const results = calls.map(({ column }) => column);
  const layout = [...groupBy, ...results];
  const options = {
    keyCount: groupBy.length,
    calls: calls.map(({ column, accumulator }) => ({
      text: column.name,
      accumulator,
      site: { subject: column, layout: groupBy },
    })),
    isInputAppendOnly: node.input.isAppendOnly,
    closing: closing && timeIndex({ layout }, node, closing),
  };
  const gathered = partial.together(node.keys[0], context, { closing: options.closing ? [options.closing] : [] });
  const keeps = calls.every(({ accumulator }) => accumulator.kind === "fold") ? "one row" : "all different values";
  const isSortable = groupBy.length > 0 && !closing && calls.every(({ accumulator }) => accumulator.kind !== "list");
  const by = groupBy.length === 0 ? "" : ` BY ${namesOf(groupBy)}`;
  return gathered.withOperator(layout, {
    text: calls.length > 0 ? `AGGREGATE ${namesOf(results)}${by}` : by ? `DISTINCT ${namesOf(groupBy)}` : "ONE ROW",
    state: {
      kind: "aggregate",
      keeps: `${keeps}${by && " of each group"}${closing ? " until its window closes" : ""}`,
    },
    signature: [options.isInputAppendOnly, timeSignature(options.closing)],
    groupColumns: isSortable ? [...groupBy.keys()] : undefined,
    create: (own) => new AggregateOperator(options, own),
    // Without GROUP BY the result has a row before any input.
    createSmall: groupBy.length === 0 ? undefined : ({ emit }) => smallAggregate(options, emit),
  });
}

/**
 * Rows in the same time slice of one gap's length are in one session, so they are combined before the repartition. The
 * first of `node.calls` is the session's end.
 */
function sessionsFlow(node: Aggregate & RelationFacts, demand: Demand, context: FlowContext): Flow {
  const { input: rows, partitionBy, session } = node.input as Required<Ordered>;
  const { time, gapMs, start, end } = session;
  const lagMs = node.times.get(end)?.lagMs;
  const calls: AggregateCall[] = [
    { column: start, value: columnScalar(time), accumulator: extremeFold(1) },
    ...node.calls.filter(({ column }) => column === end || demand.columns.includes(column)),
  ];
  const paneOf = (values: Row): number => Math.floor((values[0] as number) / gapMs);
  const [input, pane] = extend(rows, computedScalar("pane", bigintType, [columnScalar(time)], paneOf));
  const times = lagMs === undefined ? demand.times : [...demand.times, time];
  const results = calls.map(({ column }) => column);
  const layout = [...partitionBy, ...results];
  const partial = combineFlow({ input, groupBy: [...partitionBy, pane], calls }, times, context).project(layout);
  const options: SessionsOptions = {
    keyCount: partitionBy.length,
    calls: calls.map(({ column, accumulator }) => ({ text: column.name, fold: accumulator as Fold })),
    lagMs,
  };
  const closing = lagMs === undefined ? [] : [{ index: partitionBy.length, lagMs }];
  return partial.together(partitionBy, context, { closing }).withOperator(layout, {
    text: `AGGREGATE ${namesOf(results)} BY ${[...partitionBy.map(labelOf), "SESSION"].join(", ")}`,
    state: { kind: "sessions", keeps: `one row of each session${lagMs === undefined ? "" : " until it closes"}` },
    signature: lagMs,
    create: (own) => new SessionsOperator(options, own),
  });
}

/** The first half. Its rows have the group's columns, the change of its row count, and each call's partial result. */
function combineFlow(
  { input, groupBy, calls }: Pick<Aggregate, "input" | "groupBy" | "calls">,
  times: readonly Column[],
  context: FlowContext,
): Flow {
  const flow = context.flowOf(input, { columns: [...groupBy, ...inputsOf(calls)], times });
  return flow.withOperator([...groupBy, { name: "rows", type: bigintType }, ...calls.map(({ column }) => column)], {
    text: "",
    signature: [
      groupBy.map(indexIn(flow)),
      calls.map(({ accumulator, value }) => [accumulator.kind, scalarSignature(value, indexIn(flow))]),
    ],
    storedBy: groupBy.map(indexIn(flow)),
    create: (own) =>
      combineOperator(
        groupBy.map(indexIn(flow)),
        calls.map(({ accumulator, value }) => ({ accumulator, value: evaluator(value, flow, own) })),
        own,
      ),
  });
}

function inputsOf(calls: readonly AggregateCall[]): Column[] {
  return calls.flatMap(({ value }) => value.inputs);
}
