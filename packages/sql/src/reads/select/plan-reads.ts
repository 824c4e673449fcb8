/** The last part of planning a pull query. It depends on the stores and indexes that are available when it runs. */

import { buildQueryDataflow } from "../../dataflow/build-dataflow.ts";
import type { Flow } from "../../dataflow/flow.ts";
import {
  allSteps,
  type DataflowStep,
  printDataflow,
  type RepartitionStep,
  type ScanStep,
} from "../../dataflow/steps.ts";
import { firstRows } from "../../postgresql/relations/build.ts";
import type { Relation } from "../../postgresql/relations/relation.ts";
import { inputsOf } from "../../postgresql/relations/traverse.ts";
import { ascending, type SortIndex } from "../../storage/sort-keys.ts";
import { printAccessPath } from "../access/access-path.ts";
import { allFeeds, type FedRelation, type Feed, type IndexesOf, planFeeds } from "../access/plan-feeds.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

export interface PlannedReads {
  /** Its rows have the fields, and then the values by which they must be sorted. */
  readonly root: RepartitionStep;
  readonly order: readonly SortIndex[];
  readonly feed: Feed;
  readonly flows: ReadonlyMap<Feed, FeedFlow>;
  /** The scans of each source that has no feed. */
  readonly wholeScans: readonly (readonly [ScanStep, ...ScanStep[]])[];
  readonly isAppendOnly: boolean;
  /** Each result is final and in its place when it arrives. */
  readonly isStreamed: boolean;
  readonly hasState: boolean;
}

/** That of a feed's relation. */
export interface FeedFlow extends Flow {
  readonly firstStep: DataflowStep;
  /** Its rows arrive only with a flush. */
  readonly hasState: boolean;
}

/** `count` is undefined if the reads hold for any limit. */
const lastReads = new WeakMap<
  PlannedStandardSelect,
  { readonly available: string; readonly count: number | undefined; readonly reads: PlannedReads }
>();

export function planReads(plan: PlannedStandardSelect, indexesOf: IndexesOf): PlannedReads {
  const count = (plan.limit ?? Number.POSITIVE_INFINITY) + plan.offset;
  let available = String(Number.isFinite(count));
  for (const source of plan.sources) available += `;${indexesOf(source)?.map(({ id }) => id)}`;
  const last = lastReads.get(plan);
  if (last?.available === available && (last.count ?? count) === count) return last.reads;
  const reads = chooseReads(plan, count, indexesOf);
  lastReads.set(plan, { available, count: reads.isStreamed ? undefined : count, reads });
  return reads;
}

function chooseReads(plan: PlannedStandardSelect, count: number, indexesOf: IndexesOf): PlannedReads {
  const { relation, order } = plan;
  const isLimited = Number.isFinite(count);
  const fed = planFeeds(relation, { keys: [], order, isLimited }, indexesOf);
  const takesAny = order.length === 0 && !plan.statement.query.offset;
  if ((fed.order === "whole" && isRowByRow(relation)) || (takesAny && relation.isAppendOnly))
    return buildReads(plan, fed, true);
  if (takesAny ? !isLimited || fed.order === "none" : !isLimited && order.length > 0 && plan.offset === 0)
    return buildReads(plan, fed, false);
  const [first, number] = firstRows(relation, [], order, isLimited ? count : undefined);
  // With an offset, all pages must break ties in the same way.
  const sortedBy = plan.offset === 0 ? order : [{ column: number, ...ascending }];
  return buildReads(plan, planFeeds(first, { keys: [] }, indexesOf), false, sortedBy);
}

function isRowByRow(node: Relation): boolean {
  return (
    node.type === "scan" || (["extend", "filter", "expand"].includes(node.type) && inputsOf(node).every(isRowByRow))
  );
}

function buildReads(
  plan: PlannedStandardSelect,
  { relation, feed }: FedRelation,
  isStreamed: boolean,
  order = isStreamed ? [] : plan.order,
): PlannedReads {
  const byRelation = new Map<Relation, Flow>();
  const columns = [...plan.fields, ...order].map(({ column }) => column);
  const root = buildQueryDataflow({ ...plan, relation }, columns, byRelation);
  const flows = new Map<Feed, FeedFlow>();
  for (const each of allFeeds(feed)) {
    if (each.type === "sequence") continue;
    const flow = byRelation.get(each.relation);
    if (flow === undefined) throw new Error("the query plan has lost the input of a feed");
    const steps = flow.branches.flatMap(allSteps);
    flows.set(each, { ...flow, firstStep: steps[0] as DataflowStep, hasState: steps.some(isStateful) });
  }
  const ranged = [...flows].flatMap(([{ type }, { firstStep }]) => (type === "range" ? [firstStep] : []));
  const whole = allSteps(root).filter((step): step is ScanStep => step.type === "scan" && !ranged.includes(step));
  // The right sides of joins come first, so that few rows are padded and retracted again.
  const wholeScans = [...Map.groupBy(whole, ({ source }) => source).values()].reverse() as [ScanStep][];
  return {
    root,
    feed,
    flows,
    wholeScans,
    isStreamed,
    order: order.map((each, at) => ({ ...each, index: plan.fields.length + at })),
    isAppendOnly: relation.isAppendOnly,
    hasState: allSteps(root).some(isStateful),
  };
}

const isStateful = (step: DataflowStep): boolean => step.type === "operator" && step.state !== undefined;

/** For EXPLAIN, as if all indexes were built. */
export function printReads(plan: PlannedStandardSelect): string {
  const { root, flows } = planReads(plan, ({ view }) =>
    view?.hasEpochs && view.isStored ? (view.indexes ?? []) : undefined,
  );
  const notes = [...flows].flatMap(([feed, { firstStep }]) =>
    feed.type === "range" ? [[firstStep, printAccessPath(feed.path)] as const] : [],
  );
  return printDataflow(root, 0, new Map(notes));
}
