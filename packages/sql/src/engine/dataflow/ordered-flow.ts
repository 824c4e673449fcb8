/**
 * Builds the dataflow nodes of window functions, and of top-N, which is a ranking function with a limit. The rows of a
 * PARTITION BY group are brought into one task, which stores them in order. The input's unique key breaks ties.
 *
 * If no row beyond the limit can return, as over a stream, each task first drops the rows that cannot be among the
 * first N. The remaining rows are the *candidates*. `closing` is the time column that lets the watermark delete a
 * group.
 */

import { countFold } from "../../language/postgresql/functions/folds.ts";
import { closingColumn } from "../../language/postgresql/relations/facts.ts";
import type { Ordered, RelationFacts } from "../../language/postgresql/relations/relation.ts";
import { isSubset, labelOf } from "../../language/postgresql/relations/scalar.ts";
import { ascending } from "../../storage/stores/sort-keys.ts";
import { timeSignature } from "./fingerprint.ts";
import { type Demand, type Flow, type FlowContext, indexIn, namesOf, timeIndex } from "./flow.ts";
import { candidatesOperator, FirstRowOperator } from "./operators/first-rows.ts";
import { OrderedOperator, type OrderedOptions } from "./operators/ordered.ts";
import { smallTop } from "./operators/small-state.ts";

/** A row is compared with up to this many candidates. A larger top-N gets all rows. */
const candidatesMax = 100;

export function orderedFlow(node: Ordered & RelationFacts, demand: Demand, context: FlowContext): Flow {
  const { input, partitionBy, session } = node;
  const calls = node.calls.filter(({ column, limit }) => limit !== undefined || demand.columns.includes(column));
  const gapMs = session !== undefined && node.times.has(session.end) ? session.gapMs : undefined;
  const closing = gapMs === undefined ? closingColumn(node, partitionBy) : session?.time;
  const sorted = [...partitionBy, ...node.order.map(({ column }) => column)];
  const ties = input.keys[0].filter((column) => !sorted.includes(column));
  const columns = [...demand.columns, ...sorted, ...ties, ...calls.flatMap(({ inputs }) => inputs)];
  const flow = context
    .flowOf(input, { columns, times: closing ? [...demand.times, closing] : demand.times })
    .narrow(columns);
  const indexOf = indexIn(flow);
  const options: OrderedOptions = {
    partitionBy: partitionBy.map(indexOf),
    order: [...node.order, ...ties.map((column) => ({ column, ...ascending }))].map((each) => ({
      ...each,
      index: indexOf(each.column),
    })),
    calls: calls.map(({ column, create, limit }) => ({
      text: column.name,
      site: { subject: column, layout: flow.layout },
      function: create(indexOf),
      limit,
      isEmitted: demand.columns.includes(column),
    })),
    changes: input.isAppendOnly ? "appending" : isByGrowingCount(node) ? "improving" : "any",
    closing: closing && { ...timeIndex(flow, input, closing), gapMs },
  };
  const { limit, ranking } = calls.find((call) => call.limit !== undefined) ?? {};
  const dropsRows = limit !== undefined && options.changes !== "any";
  const keeps = dropsRows ? "only the first rows" : "all rows";
  const order = ranking === "unique" ? options.order : options.order.slice(0, node.order.length);
  const candidates =
    dropsRows && limit >= 1 && limit <= candidatesMax
      ? flow.withOperator(flow.layout, {
          text: "",
          create: (own) => candidatesOperator({ ...options, order }, limit, own),
        })
      : flow;
  const isFirstRow =
    input.isAppendOnly && limit === 1 && ranking === "unique" && calls.length === 1 && !options.calls[0]?.isEmitted;
  const gathered = candidates.together(partitionBy, context, { closing: options.closing ? [options.closing] : [] });
  return gathered.withOperator(isFirstRow ? flow.layout : [...flow.layout, ...calls.map(({ column }) => column)], {
    text: orderedText(node, limit),
    state: { kind: "ordered", keeps: `${keeps}${closing ? " until their window closes" : ""}` },
    signature: [
      options.partitionBy,
      options.order.map(({ index, isDescending, areNullsFirst }) => [index, isDescending, areNullsFirst]),
      calls.map((call) => [call.inputs.map(indexOf), call.limit]),
      options.changes,
      timeSignature(options.closing),
    ],
    create: (own) => (isFirstRow ? new FirstRowOperator(options, own) : new OrderedOperator(options, own)),
    createSmall:
      limit !== undefined && ranking === "unique" && calls.length === 1 && partitionBy.length === 0 && !isFirstRow
        ? ({ emit }) => smallTop(options.order, limit, options.calls[0]?.isEmitted === true, emit)
        : undefined,
  });
}

/** Whether the groups of a stream are sorted by their counts, the greatest first. Dense ranks can move up by a tie. */
function isByGrowingCount({ input, partitionBy, order, calls }: Ordered): boolean {
  let groups = input;
  while (groups.type === "extend" && groups.definition.clock === undefined) groups = groups.input;
  if (groups.type !== "aggregate" || !groups.input.isAppendOnly) return false;
  const counts = groups.calls.filter(({ accumulator }) => accumulator === countFold).map(({ column }) => column);
  const others = order.filter(({ column, isDescending }) => !isDescending || !counts.includes(column));
  const fixed = [...partitionBy, ...others.map(({ column }) => column)];
  return isSubset(fixed, groups.groupBy) && calls.every(({ ranking }) => ranking !== "dense");
}

function orderedText({ session, partitionBy, order }: Ordered, limit: number | undefined): string {
  const sorts = order.map(({ column, isDescending }) => `${labelOf(column)}${isDescending ? " DESC" : ""}`);
  return [
    session ? "SESSION" : limit === undefined ? "OVER" : `TOP ${limit}`,
    ...(partitionBy.length > 0 ? [`PARTITION BY ${namesOf(partitionBy)}`] : []),
    ...(sorts.length > 0 ? [`ORDER BY ${sorts.join(", ")}`] : []),
  ].join(" ");
}
