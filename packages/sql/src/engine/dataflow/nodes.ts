/**
 * The node types of a dataflow, which is the physical plan of a query: scans and operators, with a repartition wherever
 * rows must meet in one task. Nodes only describe the work, and a `Circuit` creates and runs their operators. Columns
 * are positions in a row here. A dataflow is a tree, except that in a consistent view a node can be the input of
 * several.
 */

import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { LookupNode } from "./lookup-nodes.ts";
import type { JoinOptions } from "./operators/join.ts";
import type { ChangeContext, ChangeOperator } from "./operators/operator.ts";
import type { SmallOperator } from "./operators/small-state.ts";

export type DataflowNode = ScanNode | RepartitionNode | OperatorNode | LookupInputNode;

export type Signature = string | number | boolean | undefined | readonly Signature[];

interface Described {
  /** For EXPLAIN. */
  readonly text: string;
  readonly inputs: readonly DataflowNode[];
  /**
   * Whatever decides the positions and the meaning of the node's values. A stored view has a hash of all signatures.
   */
  readonly signature?: Signature;
}

export interface ScanNode extends Described {
  readonly type: "scan";
  readonly source: DataSource;
  /** The positions of the needed columns in the layout of `ReadNode`. */
  readonly columns: readonly number[];
  /** Set if the node emits a `TableRecord` for each record, instead of a row. */
  readonly key: readonly number[] | undefined;
  /** The values to which conditions restrict the column at this position. */
  readonly restrictionOf: (index: number) => readonly SqlValue[] | undefined;
  /** Whether an operator relies on the source's watermark. */
  readonly isTimed: boolean;
}

/** Merges its inputs. */
export interface RepartitionNode extends Described {
  readonly type: "repartition";
  readonly partitions: number;
  /** Returns the group whose hash chooses the partition; undefined for all partitions. */
  readonly groupOf: (row: Row) => string | undefined;
}

/** Joins stored tables of the view's own task by lookups in them, and so needs no state. */
export interface LookupInputNode extends Described {
  readonly type: "lookup";
  readonly root: LookupNode;
  /** Whether a load scans the leftmost table by its key, instead of in the order of its first join. */
  readonly loadsByKey: boolean;
}

export interface OperatorNode extends Described {
  readonly type: "operator";
  /** Undefined without a store. */
  readonly state?: { readonly kind: string; readonly keeps: string };
  /**
   * Set if the operator emits at most one row for each input row, and needs no other row for it. Has the position in
   * the input of each output column, or -1 for a computed column.
   */
  readonly origins?: readonly number[];
  /** Set if an expression of an operator with `origins` or `join` can fail. */
  readonly canFail?: boolean;
  /** The input columns by which this operator, or the next operator, stores the rows. */
  readonly storedBy?: readonly number[];
  /** Set for an aggregate that can take its input in the order of these columns, and defers no work. */
  readonly groupColumns?: readonly number[] | undefined;
  readonly join?: Omit<JoinOptions, "conditions"> & {
    readonly conditionsFor: (context: Pick<ChangeContext, "report">) => JoinOptions["conditions"];
  };
  readonly create: (context: OperatorContext) => ChangeOperator;
  /** Creates an in-memory variant for a SELECT with little input. It has the same results in another order. */
  readonly createSmall?: ((context: OperatorContext) => SmallOperator) | undefined;
}

export interface OperatorContext extends ChangeContext {
  /** The value of `now()`. */
  readonly nowMs: () => number;
  /** Whether the watermark of the current row is above this time. */
  readonly isFinal: (finalAfterMs: number) => boolean;
  readonly reportLate: (finalAfterMs: number) => void;
  /** Counts the partitions of all sources. Only the task of a consistent view knows that number. */
  readonly partitionCount?: (() => number) | undefined;
}

/** Each node comes once, after its inputs. */
export function allNodes(node: DataflowNode): DataflowNode[] {
  const nodes = new Set<DataflowNode>();
  const add = (each: DataflowNode): void => {
    if (nodes.has(each)) return;
    for (const input of each.inputs) add(input);
    nodes.add(each);
  };
  add(node);
  return [...nodes];
}

export function allScans(root: DataflowNode): ScanNode[] {
  return allNodes(root).filter((node) => node.type === "scan");
}

export function hasClock(root: DataflowNode): boolean {
  return allNodes(root).some((node) => node.type === "operator" && node.state?.kind === "clock");
}

/** Names the stores, such as `join-2`. Changelog topics are named after them, so a stored view must keep its nodes. */
export function storeNames(root: DataflowNode): Map<DataflowNode, string> {
  const stateful = allNodes(root).flatMap((node) =>
    node.type === "operator" && node.state ? [[node, node.state.kind] as const] : [],
  );
  return new Map(stateful.map(([node, kind], index) => [node, `${kind}-${index + 1}`]));
}

export function printDataflow(root: DataflowNode, depth = 0, notes?: ReadonlyMap<DataflowNode, string>): string {
  const names = storeNames(root);
  const printed = new Set<DataflowNode>();
  const print = (node: DataflowNode, indent: string): string[] => {
    if (printed.has(node)) return [`${indent}${node.text} [shares ${names.get(node)}]`];
    if (names.has(node)) printed.add(node);
    const state = node.type === "operator" && node.state ? ` [${names.get(node)} keeps ${node.state.keeps}]` : "";
    if (node.text === "") return node.inputs.flatMap((input) => print(input, indent));
    return [
      indent + node.text + state + (notes?.get(node) ?? ""),
      ...node.inputs.flatMap((input) => print(input, `${indent}  `)),
    ];
  };
  return print(root, "  ".repeat(depth)).join("\n");
}
