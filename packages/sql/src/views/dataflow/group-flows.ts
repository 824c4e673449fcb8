/** The steps of aggregates and of ordered partitions. */
import { AggregateOperator, combineOperator } from "../operators/aggregate.ts";
import { OrderedOperator, type OrderedOptions } from "../operators/ordered.ts";
import { closingColumn } from "../relations/facts.ts";
import type { Aggregate, Ordered, RelationFacts } from "../relations/relation.ts";
import { ascending } from "../state/sort-keys.ts";
import {
  type Demand,
  evaluator,
  type Flow,
  type FlowContext,
  indexIn,
  namesOf,
  narrow,
  timeIndex,
  together,
  withOperator,
} from "./flow.ts";

export function aggregateFlow(node: Aggregate & RelationFacts, demand: Demand, context: FlowContext): Flow {
  const closing = closingColumn(node, node.columns);
  const groupBy = node.groupBy.filter((column) => !node.dependent?.includes(column) || demand.columns.includes(column));
  const calls = node.calls.filter(({ column }) => column === closing || demand.columns.includes(column));
  const input = context.flowOf(node.input, {
    columns: [...groupBy, ...calls.flatMap(({ value }) => value.inputs)],
    times: closing ? [...demand.times, closing] : demand.times,
  });
  const partial = withOperator(input, groupBy, {
    text: "",
    create: (own) =>
      combineOperator(
        groupBy.map(indexIn(input)),
        calls.map(({ accumulator, value }) => ({ accumulator, value: evaluator(value, input, own) })),
        own,
      ),
  });
  const results = calls.map(({ column }) => column);
  const layout = [...groupBy, ...results];
  const options = {
    keyCount: groupBy.length,
    calls: calls.map(({ column, accumulator }) => ({ text: column.name, accumulator })),
    closing: closing && timeIndex({ layout }, node, closing),
  };
  const gathered = together(partial, node.keys[0], context, { closing: options.closing ? [options.closing] : [] });
  const keeps = calls.every(({ accumulator }) => accumulator.kind === "fold") ? "one row" : "all different values";
  const by = groupBy.length === 0 ? "" : ` BY ${namesOf(groupBy)}`;
  return withOperator(gathered, layout, {
    text: calls.length > 0 ? `AGGREGATE ${namesOf(results)}${by}` : by ? `DISTINCT ${namesOf(groupBy)}` : "ONE ROW",
    state: {
      kind: "aggregate",
      keeps: `${keeps}${by && " of each group"}${closing ? " until its window closes" : ""}`,
    },
    create: (own) => new AggregateOperator(options, own),
  });
}

export function orderedFlow(node: Ordered & RelationFacts, demand: Demand, context: FlowContext): Flow {
  const { input, partitionBy, session } = node;
  const calls = node.calls.filter(({ column, limit }) => limit !== undefined || demand.columns.includes(column));
  const gapMs = session !== undefined && node.times.has(session.end) ? session.gapMs : undefined;
  const closing = gapMs === undefined ? closingColumn(node, partitionBy) : session?.time;
  const sorted = [...partitionBy, ...node.order.map(({ column }) => column)];
  const ties = input.keys[0].filter((column) => !sorted.includes(column));
  const columns = [...demand.columns, ...sorted, ...ties, ...calls.flatMap(({ inputs }) => inputs)];
  const flow = narrow(
    context.flowOf(input, { columns, times: closing ? [...demand.times, closing] : demand.times }),
    columns,
  );
  const indexOf = indexIn(flow);
  const options: OrderedOptions = {
    partitionBy: partitionBy.map(indexOf),
    order: [...node.order, ...ties.map((column) => ({ column, ...ascending }))].map((each) => ({
      ...each,
      index: indexOf(each.column),
    })),
    calls: calls.map(({ column, create, limit }) => ({
      text: column.name,
      function: create(indexOf),
      limit,
      isEmitted: demand.columns.includes(column),
    })),
    isInputAppendOnly: input.isAppendOnly,
    closing: closing && { ...timeIndex(flow, input, closing), gapMs },
  };
  const limit = calls.find((call) => call.limit !== undefined)?.limit;
  const keeps = limit !== undefined && input.isAppendOnly ? "only the first rows" : "all rows";
  const gathered = together(flow, partitionBy, context, { closing: options.closing ? [options.closing] : [] });
  return withOperator(gathered, [...flow.layout, ...calls.map(({ column }) => column)], {
    text: orderedText(node, limit),
    state: { kind: "ordered", keeps: `${keeps}${closing ? " until their window closes" : ""}` },
    create: (own) => new OrderedOperator(options, own),
  });
}

function orderedText({ session, partitionBy, order }: Ordered, limit: number | undefined): string {
  const sorts = order.map(({ column, isDescending }) => `${column.name}${isDescending ? " DESC" : ""}`);
  return [
    session ? "SESSION" : limit === undefined ? "OVER" : `TOP ${limit}`,
    ...(partitionBy.length > 0 ? [`PARTITION BY ${namesOf(partitionBy)}`] : []),
    ...(sorts.length > 0 ? [`ORDER BY ${sorts.join(", ")}`] : []),
  ].join(" ");
}
