/**
 * A plan as it runs: operators, with a repartition wherever rows must meet. Columns are positions here. It is a tree,
 * except that in a consistent view a step can be the input of several.
 */

import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { LookupNode } from "./lookup-nodes.ts";
import type { JoinOptions } from "./operators/join.ts";
import type { ChangeContext, ChangeOperator } from "./operators/operator.ts";
import type { SmallOperator } from "./operators/small-state.ts";

export type DataflowStep = ScanStep | RepartitionStep | OperatorStep | LookupStep;

export type Signature = string | number | boolean | undefined | readonly Signature[];

interface Described {
  /** For EXPLAIN. */
  readonly text: string;
  readonly inputs: readonly DataflowStep[];
  /** What decides the positions and the meaning of its values. Stored views have its hash: see fingerprint.ts. */
  readonly signature?: Signature;
}

export interface ScanStep extends Described {
  readonly type: "scan";
  readonly source: DataSource;
  /** The positions of the needed columns in the layout of `ReadStep`. */
  readonly columns: readonly number[];
  /** Set if the step emits a `TableRecord` for each record, instead of a row. */
  readonly key: readonly number[] | undefined;
  /** The values to which conditions restrict the column at this position. */
  readonly restrictionOf: (index: number) => readonly SqlValue[] | undefined;
  /** Whether an operator relies on the source's watermark. */
  readonly isTimed: boolean;
}

/** Merges its inputs. */
export interface RepartitionStep extends Described {
  readonly type: "repartition";
  readonly partitions: number;
  /** Returns the group whose hash chooses the partition; undefined for all partitions. */
  readonly groupOf: (row: Row) => string | undefined;
}

/** Its changes come from the stored tables in the view's task. */
export interface LookupStep extends Described {
  readonly type: "lookup";
  readonly root: LookupNode;
  /** Whether a load scans the leftmost table by its key, instead of in the order of its first join. */
  readonly loadsByKey: boolean;
}

export interface OperatorStep extends Described {
  readonly type: "operator";
  /** Undefined without a store. */
  readonly state?: { readonly kind: string; readonly keeps: string };
  /** Set if it emits one row at most, which depends only on its input row: the position of each column there, or -1. */
  readonly origins?: readonly number[];
  /** The columns of its input by which it, or the operator after it, stores the rows. */
  readonly storedBy?: readonly number[];
  readonly join?: Omit<JoinOptions, "conditions"> & {
    readonly conditionsFor: (context: Pick<ChangeContext, "report">) => JoinOptions["conditions"];
  };
  readonly create: (context: StepContext) => ChangeOperator;
  /** Has the same results in another order, and needs no store while its input is small. */
  readonly createSmall?: ((context: StepContext) => SmallOperator) | undefined;
}

export interface StepContext extends ChangeContext {
  /** The value of `now()`. */
  readonly nowMs: () => number;
  /** Whether the watermark of the current row is above this time. */
  readonly isFinal: (finalAfterMs: number) => boolean;
  readonly reportLate: (finalAfterMs: number) => void;
  /** That of all sources together. Only the task of a consistent view knows it. */
  readonly partitionCount?: (() => number) | undefined;
}

/** Each step comes once, after its inputs. */
export function allSteps(step: DataflowStep): DataflowStep[] {
  const steps = new Set<DataflowStep>();
  const add = (each: DataflowStep): void => {
    if (steps.has(each)) return;
    for (const input of each.inputs) add(input);
    steps.add(each);
  };
  add(step);
  return [...steps];
}

export function hasClock(root: DataflowStep): boolean {
  return allSteps(root).some((step) => step.type === "operator" && step.state?.kind === "clock");
}

/** Names the stores, such as `join-2`. The names are in those of changelogs, so a stored view must keep its steps. */
export function storeNames(root: DataflowStep): Map<DataflowStep, string> {
  const stateful = allSteps(root).flatMap((step) =>
    step.type === "operator" && step.state ? [[step, step.state.kind] as const] : [],
  );
  return new Map(stateful.map(([step, kind], index) => [step, `${kind}-${index + 1}`]));
}

export function printDataflow(root: DataflowStep, depth = 0, notes?: ReadonlyMap<DataflowStep, string>): string {
  const names = storeNames(root);
  const printed = new Set<DataflowStep>();
  const print = (step: DataflowStep, indent: string): string[] => {
    if (printed.has(step)) return [`${indent}${step.text} [shares ${names.get(step)}]`];
    if (names.has(step)) printed.add(step);
    const state = step.type === "operator" && step.state ? ` [${names.get(step)} keeps ${step.state.keeps}]` : "";
    if (step.text === "") return step.inputs.flatMap((input) => print(input, indent));
    return [
      indent + step.text + state + (notes?.get(step) ?? ""),
      ...step.inputs.flatMap((input) => print(input, `${indent}  `)),
    ];
  };
  return print(root, "  ".repeat(depth)).join("\n");
}
