/**
 * The helpers with which a dataflow is built, one node on top of another. A flow is the part built so far for one
 * relation: the nodes that produce its rows, the order of their columns (`layout`), and how the rows are divided among
 * tasks. Each helper returns a new flow. Operators pass rows with a weight: 1 inserts a row, and -1 retracts it.
 */

import { messageOf } from "@samsa/env";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import type { Relation, RelationFacts } from "../../language/postgresql/relations/relation.ts";
import {
  type Column,
  type IndexOf,
  isSubset,
  labelOf,
  type Scalar,
} from "../../language/postgresql/relations/scalar.ts";
import { keyOfColumns } from "../../storage/stores/sort-keys.ts";
import { layoutSignature, timeSignature } from "./fingerprint.ts";
import type { DataflowNode, OperatorContext, OperatorNode, RepartitionNode } from "./nodes.ts";
import {
  type ChangeContext,
  type Emit,
  type Evaluate,
  finalAfterMs,
  pickColumns,
  type TimeIndex,
} from "./operators/operator.ts";

export interface Flow {
  /** The topmost nodes. Only a union has several, until the next repartition. */
  readonly branches: readonly DataflowNode[];
  readonly layout: readonly Column[];
  /**
   * Lists of columns, each of whose hash gives a row's task. `[[]]` means a single task. `[]` means that the division
   * is unknown, as in the tasks that read a source, whose producers chose the partitions. Such tasks keep no state, so
   * a source can get more partitions.
   */
  readonly partitionedBy: readonly (readonly Column[])[];
}

/** What the nodes above need of a relation. */
export interface Demand {
  readonly columns: readonly Column[];
  /** The time columns by which those nodes close windows or release state. Late rows must be dropped for them. */
  readonly times: readonly Column[];
}

export interface FlowContext {
  readonly partitions: number;
  readonly sharesNodes: boolean;
  /** Ignores the columns of the demand that the relation does not have. */
  readonly flowOf: (relation: Relation, demand: Demand) => Flow;
}

export function indexIn({ layout }: Pick<Flow, "layout">): IndexOf {
  return (column) => {
    const index = layout.indexOf(column);
    if (index < 0) throw new Error(`the query plan has lost the column ${column.name}`);
    return index;
  };
}

export function timeIndex(
  flow: Pick<Flow, "layout">,
  { times }: Pick<RelationFacts, "times">,
  column: Column,
): TimeIndex {
  return { index: indexIn(flow)(column), lagMs: times.get(column)?.lagMs ?? Number.POSITIVE_INFINITY };
}

export function namesOf(columns: readonly Column[]): string {
  return columns.map(labelOf).join(", ");
}

export function evaluator(
  scalar: Scalar,
  flow: Pick<Flow, "layout">,
  context: Pick<ChangeContext, "report">,
): Evaluate {
  return reportingErrors(scalar, scalar.compile(indexIn(flow)).evaluate, context);
}

/** Wraps `evaluate`, the compiled scalar, so that an error is reported and gives NULL. */
export function reportingErrors(
  scalar: Scalar,
  evaluate: (row: Row) => SqlValue,
  { report }: Pick<ChangeContext, "report">,
): Evaluate {
  if (scalar.column !== undefined) return evaluate;
  const doing = `evaluating ${scalar.text}`;
  return (row, weight) => {
    try {
      takeValueLosses();
      const value = evaluate(row);
      const losses = takeValueLosses();
      if (losses.length > 0) for (const loss of losses) report(doing, loss, weight);
      return value;
    } catch (error) {
      report(doing, messageOf(error), weight, error);
      return null;
    }
  };
}

export function withOperator(flow: Flow, layout: readonly Column[], node: Omit<OperatorNode, "type" | "inputs">): Flow {
  const signature = [layoutSignature(layout), node.signature];
  return {
    ...flow,
    layout,
    branches: flow.branches.map((input) => ({ type: "operator", inputs: [input], ...node, signature })),
  };
}

/** Adds an operator that takes one change at a time. EXPLAIN leaves out one without a text. */
export function withRowNode(
  flow: Flow,
  layout: readonly Column[],
  description: Pick<OperatorNode, "text" | "signature" | "origins">,
  create: (context: OperatorContext) => Emit,
): Flow {
  return withOperator(flow, layout, { ...description, create: (context) => ({ inputs: [create(context)] }) });
}

export function project(flow: Flow, layout: readonly Column[]): Flow {
  if (isSameList(layout, flow.layout)) return flow;
  const indexes = layout.map(indexIn(flow));
  return withRowNode(
    flow,
    layout,
    { text: "", signature: indexes, origins: indexes },
    ({ emit }) =>
      (row, weight) =>
        emit(pickColumns(row, indexes), weight),
  );
}

/** Keeps only these columns, as far as the flow has them. */
export function narrow(flow: Flow, columns: readonly Column[]): Flow {
  const layout = flow.layout.filter((column) => columns.includes(column));
  return project(flow, layout);
}

export function withoutLateRows(flow: Flow, times: readonly TimeIndex[], text = ""): Flow {
  if (times.length === 0) return flow;
  return withRowNode(
    flow,
    flow.layout,
    { text, signature: times.map(timeSignature) },
    ({ emit, isFinal, reportLate }) =>
      (row, weight) => {
        for (const time of times) if (isFinal(finalAfterMs(row, time))) return reportLate(finalAfterMs(row, time));
        emit(row, weight);
      },
  );
}

export interface RepartitionOptions {
  /**
   * The times by which late rows are dropped again after the repartition. The sources have dropped their late rows, but
   * a partition that was added to a source can still bring rows of closed windows.
   */
  readonly closing?: readonly TimeIndex[];
  readonly groupOf?: RepartitionNode["groupOf"];
}

export function repartition(
  flow: Flow,
  by: readonly Column[],
  context: FlowContext,
  { closing = [], groupOf }: RepartitionOptions = {},
): Flow {
  const partitions = by.length === 0 ? 1 : context.partitions;
  const indexes = groupOf ? [] : by.map(indexIn(flow));
  const node: RepartitionNode = {
    type: "repartition",
    text: partitions === 1 ? "REPARTITION to one task" : `REPARTITION BY ${namesOf(by)}`,
    inputs: flow.branches,
    signature: [partitions, indexes],
    partitions,
    groupOf: groupOf ?? ((row) => keyOfColumns(row, indexes)),
  };
  return withoutLateRows(
    { branches: [node], layout: flow.layout, partitionedBy: [partitions === 1 ? [] : by] },
    closing,
  );
}

/** Brings the rows with equal values in these columns into one task, unless they already are. */
export function together(
  flow: Flow,
  columns: readonly Column[],
  context: FlowContext,
  options?: RepartitionOptions,
): Flow {
  const partitionedBy = flow.partitionedBy.filter((each) => isSubset(each, columns));
  return partitionedBy.length > 0 ? { ...flow, partitionedBy } : repartition(flow, columns, context, options);
}

export function isSameList<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  return one.length === other.length && one.every((column, index) => column === other[index]);
}
