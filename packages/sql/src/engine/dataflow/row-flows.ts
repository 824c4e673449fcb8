/**
 * Builds the dataflow nodes of scans, and of the relations that take one row at a time: a computed column (extend), a
 * renaming, a filter, a function or window that returns several rows (expand), and UNION ALL.
 *
 * Each function gets the `Demand`, which is the columns and event times that later nodes need. It builds its input with
 * `flowOf`, and returns a `Flow`: the nodes so far and the order of their columns. Rows pass with their weight
 * unchanged.
 */

import type { Row } from "../../common/values/sql-value.ts";
import type {
  Expand,
  Extend,
  Filter,
  Relation,
  RelationFacts,
  Rename,
  Scan,
  Union,
} from "../../language/postgresql/relations/relation.ts";
import { type Column, labelOf, type Scalar } from "../../language/postgresql/relations/scalar.ts";
import { sortKey } from "../../storage/stores/sort-keys.ts";
import { layoutSignature, scalarSignature } from "./fingerprint.ts";
import { canFail, type Demand, evaluator, Flow, type FlowContext, indexIn, namesOf } from "./flow.ts";
import type { ScanNode } from "./nodes.ts";
import { ExpandOperator } from "./operators/expand.ts";
import { latestRowsOperator, type TableRecord } from "./operators/latest-rows.ts";
import { concatRows } from "./operators/operator.ts";

const oneColumn: Row = [null];

/** `conditions` are those directly above the scan. */
export function scanFlow(scan: Scan, demand: Demand, context: FlowContext, conditions: readonly Scalar[] = []): Flow {
  const {
    source,
    keys: [key],
  } = scan;
  const emitsRows = scan.isAppendOnly || scan.emitsChanges;
  const layout = scan.columns.filter((column) => demand.columns.includes(column));
  const indexOf = indexIn({ layout: scan.columns });
  const scanNode: ScanNode = {
    type: "scan",
    text: `READ ${source.name} (${namesOf(layout)})`,
    inputs: [],
    signature: [source.name, layoutSignature(layout), layoutSignature(key)],
    source,
    columns: layout.map(indexOf),
    key: emitsRows ? undefined : key.map(indexOf),
    restrictionOf: (index) => restrictedValues(scan.columns[index] as Column, conditions),
    isTimed: demand.times.length > 0,
  };
  const read = new Flow([scanNode], layout, []);
  if (emitsRows) return read;
  const groupOf = (record: Row): string | undefined => (record as TableRecord)[0]?.map(sortKey).join("");
  return read.repartition(key, context, { groupOf }).withOperator(layout, {
    text: `TABLE ${source.name}`,
    state: { kind: "table", keeps: "all rows" },
    create: (own) => latestRowsOperator({ table: source.name, keepsDeletions: source.view === undefined }, own),
  });
}

function restrictedValues(column: Column, conditions: readonly Scalar[]): Row | undefined {
  const constants = conditions.findLast(({ restriction }) => restriction?.column === column)?.restriction?.values;
  if (constants !== undefined || column.type.kind === "DOUBLE" || column.type.kind === "BYTES") return constants;
  const bounds = conditions.find((each) => (each.bounds?.kinds.get(column) ?? "range") !== "range")?.bounds;
  const values = bounds
    ?.alternatives()
    .map((all) => all.find((each) => each.column === column && each.operator === "=")?.value ?? null);
  // A lookup by key does not find NULL.
  return values === undefined || values.includes(null) ? undefined : [...new Set(values)];
}

export function extendFlow({ input, column, definition }: Extend, demand: Demand, { flowOf }: FlowContext): Flow {
  const times = withBaseTime(demand.times, [column], definition);
  if (!demand.columns.includes(column)) return flowOf(input, { ...demand, times });
  const flow = flowOf(input, { columns: [...demand.columns, ...definition.inputs], times });
  const signature = scalarSignature(definition, indexIn(flow));
  const origins = [...flow.layout.keys(), -1];
  return flow.withRowNode([...flow.layout, column], { text: "", signature, origins, canFail: true }, (context) => {
    const evaluate = evaluator(definition, flow, context);
    return (row, weight) => {
      const extended = concatRows(row, oneColumn);
      extended[row.length] = evaluate(row, weight);
      context.emit(extended, weight);
    };
  });
}

export function renameFlow({ input, renamed }: Rename, { columns, times }: Demand, { flowOf }: FlowContext): Flow {
  const own = (column: Column): Column => renamed.get(column) ?? column;
  const before = (some: readonly Column[]): Column[] => input.columns.filter((column) => some.includes(own(column)));
  const flow = flowOf(input, { columns: before(columns), times: before(times) });
  const partitionedBy = flow.partitionedBy.map((by) => by.map(own));
  return new Flow(flow.branches, flow.layout.map(own), partitionedBy);
}

export function filterFlow({ input, conditions }: Filter, { columns, times }: Demand, context: FlowContext): Flow {
  const demand = { columns: [...columns, ...conditions.flatMap(({ inputs }) => inputs)], times };
  const isOwnScan = input.type === "scan" && (input.isAppendOnly || !context.sharesNodes);
  const flow = isOwnScan ? scanFlow(input, demand, context, conditions) : context.flowOf(input, demand);
  return flow.withRowNode(
    flow.layout,
    {
      text: `FILTER ${[...new Set(conditions.map(labelOf))].join(" AND ")}`,
      signature: conditions.map((condition) => scalarSignature(condition, indexIn(flow))),
      origins: [...flow.layout.keys()],
      canFail: conditions.some(canFail),
    },
    (own) => {
      const evaluators = conditions.map((condition) => evaluator(condition, flow, own));
      return (row, weight) => {
        for (const holds of evaluators) if (holds(row, weight) !== true) return;
        own.emit(row, weight);
      };
    },
  );
}

export function expandFlow(
  { input, tuples, added, window, times: facts }: Expand & RelationFacts,
  { columns, times }: Demand,
  { flowOf }: FlowContext,
): Flow {
  const flow = flowOf(input, {
    columns: [...columns, ...tuples.inputs],
    times: withBaseTime(times, added, window?.time),
  });
  const signature = scalarSignature(tuples, indexIn(flow));
  // Whether a row is late is only known while its record is read.
  if (window === undefined && times.length === 0)
    return flow.withOperator([...flow.layout, ...added], {
      text: labelOf(tuples),
      signature,
      create: (own) => new ExpandOperator(evaluator(tuples, flow, own), expansionsOf(input), own),
    });
  return flow.withRowNode([...flow.layout, ...added], { text: labelOf(tuples), signature }, (context) => {
    const evaluate = evaluator(tuples, flow, context);
    const lagMs = facts.get(added[1] as Column)?.lagMs ?? Number.POSITIVE_INFINITY;
    /**
     * Replaces a row's windows with the earliest and their count, so that the row is aggregated once. A row that is
     * late for some of its windows goes to each window alone. The earliest window is the last of the list.
     */
    const asPanes = (windows: readonly Row[]): Row[] => {
      const first = windows.at(-1);
      if (first === undefined || context.isFinal((first[1] as number) + lagMs))
        return windows.map((each) => [...each, 1]);
      return [concatRows(first, [windows.length])];
    };
    return (row, weight) => {
      const all = (evaluate(row, weight) ?? []) as readonly Row[];
      for (const tuple of window?.hasPanes ? asPanes(all) : all) context.emit(concatRows(row, tuple), weight);
    };
  });
}

function expansionsOf(node: Relation): number {
  return "input" in node ? Number(node.type === "expand") + expansionsOf(node.input) : 0;
}

export function unionFlow(union: Union, demand: Demand, { flowOf }: FlowContext): Flow {
  const branches = union.branches.flatMap(({ input, columns }) => {
    const own = (column: Column): Column => columns[union.columns.indexOf(column)] as Column;
    const layout = demand.columns.map(own);
    return flowOf(input, { columns: layout, times: demand.times.map(own) }).project(layout).branches;
  });
  return new Flow(branches, demand.columns, []);
}

/** A time that is computed from another column, such as `t + INTERVAL '1 hour'`, relies on that column's watermark. */
function withBaseTime(
  times: readonly Column[],
  computed: readonly Column[],
  from: Scalar | undefined,
): readonly Column[] {
  return from?.shift !== undefined && computed.some((column) => times.includes(column))
    ? [...times, from.shift.column]
    : times;
}
