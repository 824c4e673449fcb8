/** Chooses the indexes, join order and sort of a one-off SELECT, from the stores that are available when it runs. */

import { buildQueryDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import type { Flow } from "../../../engine/dataflow/flow.ts";
import {
  allNodes,
  allScans,
  type DataflowNode,
  type RepartitionNode,
  type ScanNode,
} from "../../../engine/dataflow/nodes.ts";
import { isClockCall, isVolatile } from "../../../language/postgresql/expressions/volatile.ts";
import { callsOfPlan } from "../../../language/postgresql/plan-query.ts";
import { firstRows } from "../../../language/postgresql/relations/build.ts";
import type { Relation } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../../language/postgresql/relations/traverse.ts";
import { joinSingleValues } from "../../../language/postgresql/rules/join-single-value.ts";
import { postponeSubqueries } from "../../../language/postgresql/rules/postpone-subqueries.ts";
import { pushIntoUnions } from "../../../language/postgresql/rules/push-into-unions.ts";
import { hasStore, indexesOf } from "../../../language/sources/source.ts";
import { ascending, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import { allFeeds, type Feed } from "../access/feeds.ts";
import { type FedRelation, type IndexesOf, isRowByRow, planFeeds } from "../access/plan-feeds.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

export interface PlannedReads {
  /** The root's rows have the result's fields, and then the values by which they must be sorted. */
  readonly root: RepartitionNode;
  /** The plan that the root was built from, and the columns of its rows. */
  readonly relation: Relation;
  readonly columns: readonly Column[];
  readonly order: readonly SortIndex[];
  readonly feed: Feed;
  readonly flows: ReadonlyMap<Feed, FeedFlow>;
  /** The scans of each source that has no feed. */
  readonly wholeScans: readonly (readonly [ScanNode, ...ScanNode[]])[];
  /** Whether each result is final and in its place when it arrives. */
  readonly isStreamed: boolean;
  readonly isLimited: boolean;
  readonly isBuffered: boolean;
  /** Whether the query calls a function whose result differs for each call. */
  readonly isRandom: boolean;
  /** Whether nothing depends on the order in which the operators emit, and they can compute a result again. */
  readonly startsSmall: boolean;
}

/** The operators that compute a feed's relation. */
export interface FeedFlow extends Pick<Flow, "branches" | "layout"> {
  readonly firstNode: DataflowNode;
  readonly nodes: ReadonlySet<DataflowNode>;
  /** Whether rows can stay in these operators until a flush. */
  readonly isBuffered: boolean;
}

interface KnownReads {
  readonly reads: PlannedReads;
  /** The indexes that each source had when the reads were planned. */
  readonly indexes: readonly ReturnType<IndexesOf>[];
  readonly count: number;
}

const lastReads = new WeakMap<PlannedStandardSelect, KnownReads>();

/** The number of rows after which the query ends, including the rows that OFFSET skips. */
export const endOf = (plan: PlannedStandardSelect): number => (plan.limit ?? Number.POSITIVE_INFINITY) + plan.offset;

export function planReads(plan: PlannedStandardSelect, indexesOf: IndexesOf): PlannedReads {
  const count = endOf(plan);
  const last = lastReads.get(plan);
  if (
    last !== undefined &&
    (last.count === count || (last.reads.isStreamed && Number.isFinite(last.count) === Number.isFinite(count))) &&
    plan.sources.every((source, at) => haveSameIds(indexesOf(source), last.indexes[at]))
  )
    return last.reads;
  const reads = chooseReads(plan, indexesOf);
  lastReads.set(plan, { reads, indexes: plan.sources.map((source) => indexesOf(source)), count });
  return reads;
}

function haveSameIds(one: ReturnType<IndexesOf>, other: ReturnType<IndexesOf>): boolean {
  return one?.length === other?.length && (one ?? []).every(({ id }, at) => id === other?.[at]?.id);
}

/** `wide` is as in `AccessNeeds`. */
export function chooseReads(
  plan: PlannedStandardSelect,
  indexesOf: IndexesOf,
  wide?: ReadonlySet<Column>,
): PlannedReads {
  const { order } = plan;
  const count = endOf(plan);
  const relation = joinSingleValues(plan.relation);
  const isLimited = Number.isFinite(count);
  // A top-N can retract a row, and `random()` above it would not return its value again.
  const isRandom = callsOfPlan(plan.statement.query, plan).some((node) => isVolatile(node) && !isClockCall(node));
  const hasStores = plan.sources.every((source) => indexesOf(source) !== undefined);
  const rewrite = (node: Relation): Relation =>
    isRandom ? node : postponeSubqueries(hasStores ? pushIntoUnions(node) : node);
  const fed = planFeeds(rewrite(relation), { keys: [], order, isLimited, wide }, indexesOf);
  // Beside a narrow filter, an index for the order must not change how ties are broken.
  const isMerged =
    fed.feed.type === "range" && fed.feed.paths.some(({ merge, filter }) => merge || filter?.isProbablyNarrow);
  const takesAny = order.length === 0 && !plan.statement.query.offset;
  if ((fed.order === "whole" && isRowByRow(relation) && !isMerged) || (takesAny && relation.isAppendOnly))
    return buildReads(plan, fed, { isStreamed: true, isRandom });
  if (takesAny ? !isLimited || fed.order === "none" : !isLimited && order.length > 0 && plan.offset === 0)
    return buildReads(plan, fed, { isStreamed: false, isRandom });
  const [first, number] = firstRows(relation, [], order, isLimited ? count : undefined);
  // With an offset, all pages must break ties in the same way.
  const sortedBy = plan.offset === 0 ? order : [{ column: number, ...ascending }];
  const fedFirst = planFeeds(rewrite(first), { keys: [], wide }, indexesOf);
  return buildReads(plan, fedFirst, { isStreamed: false, isRandom }, sortedBy);
}

function buildReads(
  plan: PlannedStandardSelect,
  { relation, feed }: FedRelation,
  { isStreamed, isRandom }: { readonly isStreamed: boolean; readonly isRandom: boolean },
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
    const nodes = flow.branches.flatMap(allNodes);
    flows.set(each, {
      ...flow,
      firstNode: nodes[0] as DataflowNode,
      nodes: new Set(nodes),
      isBuffered: isBuffered(each.relation),
    });
  }
  const ranged = [...flows].flatMap(([{ type }, { firstNode }]) => (type === "range" ? [firstNode] : []));
  const whole = allScans(root).filter((scan) => !ranged.includes(scan));
  // The right sides of joins come first, so that few rows are padded and retracted again.
  const wholeScans = [...Map.groupBy(whole, ({ source }) => source).values()].reverse() as [ScanNode][];
  return {
    root,
    relation,
    columns,
    isRandom,
    isLimited: plan.limit !== undefined,
    feed,
    flows,
    wholeScans,
    isStreamed,
    order: order.map((each, at) => ({ ...each, index: plan.fields.length + at })),
    isBuffered: isBuffered(relation),
    startsSmall: plan.order.length > 0 && whole.length === 0 && !isRandom,
  };
}

/** Besides the operators with state, an expansion keeps a long list for the flush. */
function isBuffered(node: Relation): boolean {
  return ["aggregate", "join", "ordered", "expand"].includes(node.type) || inputsOf(node).some(isBuffered);
}

/** The indexes in the catalogue, as if all were built. */
export const declaredIndexes: IndexesOf = (source) => (hasStore(source) ? indexesOf(source) : undefined);
