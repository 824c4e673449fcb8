/**
 * A dataflow is built one node on top of another. A `Flow` is the part built so far for one relation: the nodes that
 * produce its rows, the order of their columns (`layout`), and how the rows are divided among tasks. A flow never
 * changes: its methods return a new flow. Operators pass rows with a weight: 1 inserts a row, and -1 retracts it.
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
  withoutRow,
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

interface RepartitionOptions {
  /**
   * The times by which late rows are dropped again after the repartition. The sources have dropped their late rows, but
   * a partition that was added to a source can still bring rows of closed windows.
   */
  readonly closing?: readonly TimeIndex[];
  readonly groupOf?: RepartitionNode["groupOf"];
}

export class Flow {
  /** The topmost nodes. Only a union has several, until the next repartition. */
  readonly branches: readonly DataflowNode[];
  readonly layout: readonly Column[];
  /**
   * Lists of columns, each of whose hash gives a row's task. `[[]]` means a single task. `[]` means that the division
   * is unknown, as in the tasks that read a source, whose producers chose the partitions. Such tasks keep no state, so
   * a source can get more partitions.
   */
  readonly partitionedBy: readonly (readonly Column[])[];

  constructor(branches: Flow["branches"], layout: Flow["layout"], partitionedBy: Flow["partitionedBy"]) {
    this.branches = branches;
    this.layout = layout;
    this.partitionedBy = partitionedBy;
  }

  withOperator(layout: readonly Column[], node: Omit<OperatorNode, "type" | "inputs">): Flow {
    const signature = [layoutSignature(layout), node.signature];
    const above = (input: DataflowNode): OperatorNode => ({ type: "operator", inputs: [input], ...node, signature });
    return new Flow(this.branches.map(above), layout, this.partitionedBy);
  }

  /** Adds an operator that takes one change at a time. EXPLAIN leaves out one without a text. */
  withRowNode(
    layout: readonly Column[],
    description: Pick<OperatorNode, "text" | "signature" | "origins" | "canFail">,
    create: (context: OperatorContext) => Emit,
  ): Flow {
    return this.withOperator(layout, { ...description, create: (context) => ({ inputs: [create(context)] }) });
  }

  project(layout: readonly Column[]): Flow {
    if (isSameList(layout, this.layout)) return this;
    const indexes = layout.map(indexIn(this));
    const description = { text: "", signature: indexes, origins: indexes };
    return this.withRowNode(layout, description, ({ emit }) => {
      return (row, weight) => emit(pickColumns(row, indexes), weight);
    });
  }

  /** Keeps only these columns, as far as the flow has them. */
  narrow(columns: readonly Column[]): Flow {
    return this.project(this.layout.filter((column) => columns.includes(column)));
  }

  withoutLateRows(times: readonly TimeIndex[], text = ""): Flow {
    if (times.length === 0) return this;
    const description = { text, signature: times.map(timeSignature) };
    return this.withRowNode(this.layout, description, ({ emit, isFinal, reportLate }) => (row, weight) => {
      for (const time of times) if (isFinal(finalAfterMs(row, time))) return reportLate(finalAfterMs(row, time));
      emit(row, weight);
    });
  }

  repartition(by: readonly Column[], context: FlowContext, { closing = [], groupOf }: RepartitionOptions = {}): Flow {
    const partitions = by.length === 0 ? 1 : context.partitions;
    const indexes = groupOf ? [] : by.map(indexIn(this));
    const node: RepartitionNode = {
      type: "repartition",
      text: partitions === 1 ? "REPARTITION to one task" : `REPARTITION BY ${namesOf(by)}`,
      inputs: this.branches,
      signature: [partitions, indexes],
      partitions,
      groupOf: groupOf ?? ((row) => keyOfColumns(row, indexes)),
    };
    return new Flow([node], this.layout, [partitions === 1 ? [] : by]).withoutLateRows(closing);
  }

  /** Brings the rows with equal values in these columns into one task, unless they already are. */
  together(columns: readonly Column[], context: FlowContext, options?: RepartitionOptions): Flow {
    const partitionedBy = this.partitionedBy.filter((each) => isSubset(each, columns));
    if (partitionedBy.length === 0) return this.repartition(columns, context, options);
    return new Flow(this.branches, this.layout, partitionedBy);
  }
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
  return reportingErrors(scalar, scalar.compile(indexIn(flow)).evaluate, context, flow.layout);
}

/** Wraps `evaluate`, the compiled scalar, so that an error is reported and gives NULL. */
export function reportingErrors(
  scalar: Scalar,
  evaluate: (row: Row) => SqlValue,
  { report }: Pick<ChangeContext, "report">,
  layout: readonly Column[] = [],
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
      report(doing, messageOf(error), weight, error, { subject: scalar, layout, row });
      return null;
    }
  };
}

/** False only for a comparison of columns and literals. Sorting a label that an enum lacks is an error. */
export function canFail({ comparison }: Scalar): boolean {
  const isPlain = (each: Scalar): boolean =>
    each.type.variant !== "enum" &&
    (each.column !== undefined || (each.inputs.length === 0 && withoutRow(each).isLiteral === true));
  return comparison === undefined || !isPlain(comparison.left) || !isPlain(comparison.right);
}

export function isSameList<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  return one.length === other.length && one.every((column, index) => column === other[index]);
}
