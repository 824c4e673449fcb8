/**
 * Compiles a one-off SELECT to cursors, which pull rows in batches and never retract them. If the query needs something
 * that cursors lack, such as a full join, the result says so, and the operators of a view run the query instead.
 *
 * The compiler walks two trees side by side. The tree of relations says what to compute. The tree of feeds says how to
 * read the input: through which index, which input of a join comes first, and where a limit may stop. Operators follow
 * the same feeds, so both use the same indexes. For example:
 *
 *     relation                      feed                                cursor
 *     first 20 rows BY o.at         limit: stop after 20 rows           topPlan(limitPlan(…))
 *       JOIN ON c.id = o.customer     lookup: orders supply the keys      lookupJoinPlan
 *         scan of orders o              range: an index on (at)             scanPlan
 *         scan of customers c           range: the primary key              scanPlan
 *
 * The outer input of a join is the one that supplies the keys, and the inner input is looked up by those keys. Cursors
 * can read less than the feeds say, because they also pass a join's inequalities to the index of the inner input.
 */

import { followsClock } from "../../../language/postgresql/relations/facts.ts";
import { type JoinSide, sidesOf } from "../../../language/postgresql/relations/join-facts.ts";
import type {
  Aggregate,
  Join,
  Ordered,
  Relation,
  Scan,
  Union,
} from "../../../language/postgresql/relations/relation.ts";
import { type Column, isEquality, type Scalar } from "../../../language/postgresql/relations/scalar.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { usedKeysOf } from "../access/access-path.ts";
import type { FedJoin, Feed, LookupFeed } from "../access/feeds.ts";
import { isRowByRow, withoutDistinct } from "../access/plan-feeds.ts";
import { searchesForKeys } from "../search/plan-search.ts";
import type { PlannedReads } from "../select/plan-reads.ts";
import { aggregatePlan } from "./aggregate-cursor.ts";
import { type BoundedPath, boundedScanPlan, chooseBoundedPath } from "./bounded-scan.ts";
import type { CursorPlan } from "./cursor.ts";
import {
  chooseFirstMatches,
  type FirstMatches,
  firstMatchesPlan,
  type WantedMatches,
  wantedBelow,
} from "./first-matches.ts";
import { lookupJoinPlan, reversedJoinPlan } from "./join-cursors.ts";
import {
  concatPlan,
  expandPlan,
  extendPlan,
  filterPlan,
  limitPlan,
  markPlan,
  narrowPlan,
  projectPlan,
} from "./row-cursors.ts";
import { scanPlan } from "./scan-cursor.ts";
import { searchJoinPlan } from "./search-join.ts";
import { topPlan } from "./top-cursor.ts";

export type Executor =
  /** `bounded` maps a feed to the narrower index path that the cursors read instead. EXPLAIN prints that path. */
  | {
      readonly type: "cursors";
      readonly root: CursorPlan;
      readonly bounded: ReadonlyMap<Feed, BoundedPath | FirstMatches>;
    }
  /** `cause` completes EXPLAIN's sentence "It runs on operators, because it has …". */
  | { readonly type: "operators"; readonly cause: string };

/** What the parent of a relation needs from it. The demand travels down the tree, so scans decode only used columns. */
interface Demand {
  readonly columns: readonly Column[];
  /** Set if the parent stops once it has enough rows: either the first rows in the feed's order, or any rows. */
  readonly limit?: "first rows" | "any rows" | undefined;
  /** The query has no sort after this relation, so the user sees the order in which its rows are produced. */
  readonly showsOrder?: boolean | undefined;
}

/** Ends the compilation from any depth. `chooseAnew` catches it, so it never reaches a user. */
class NeedsOperators extends Error {}

const known = new WeakMap<PlannedReads, Executor>();

export function chooseExecutor(reads: PlannedReads): Executor {
  if (!known.has(reads)) known.set(reads, chooseAnew(reads));
  return known.get(reads) as Executor;
}

function chooseAnew(reads: PlannedReads): Executor {
  const { relation, feed, columns, order } = reads;
  try {
    if (reads.wholeScans.length > 0) refuse("a source without a store");
    if (reads.flows.size === 0) refuse("no source");
    if (reads.isRandom) refuse("a volatile function");
    const planner = new CursorPlanner();
    const limit = reads.isStreamed && reads.isLimited ? "any rows" : undefined;
    const root = projectPlan(planner.plan(relation, feed, { columns, limit, showsOrder: order.length === 0 }), columns);
    return { type: "cursors", root, bounded: planner.bounded };
  } catch (error) {
    if (error instanceof NeedsOperators) return { type: "operators", cause: error.message };
    throw error;
  }
}

function refuse(cause: string): never {
  throw new NeedsOperators(cause);
}

const otherFeed = "a way to read that only operators have";
const byAnyKey = "a lookup by an OR";

class CursorPlanner {
  readonly bounded: Map<Feed, BoundedPath | FirstMatches> = new Map();
  /** For each join directly below a LIMIT, `min` or `max`: the few matches of each outer row that its parent needs. */
  readonly #wanted = new Map<Join, WantedMatches>();

  /** The returned layout may contain columns that were not demanded. Their values may be missing. */
  plan(node: Relation, feed: Feed, given: Demand): CursorPlan {
    const demand = { ...given, columns: node.columns.filter((column) => given.columns.includes(column)) };
    if (followsClock(node)) refuse("a condition that follows the clock");
    if (feed.type === "limit" && feed.relation === node)
      return limitPlan(this.plan(node, feed.input, { columns: demand.columns, limit: "first rows" }), feed);
    switch (node.type) {
      case "scan":
        return this.#scan(node, feed, demand);
      case "filter":
        return filterPlan(this.plan(node.input, feed, withInputs(demand, node.conditions)), node.conditions);
      case "extend":
        if (!demand.columns.includes(node.column)) return this.plan(node.input, feed, demand);
        return extendPlan(this.plan(node.input, feed, withInputs(demand, [node.definition])), node);
      case "expand":
        if (node.window !== undefined) refuse("windows of time");
        return expandPlan(this.plan(node.input, feed, withInputs(demand, [node.tuples])), node);
      case "rename": {
        const own = (column: Column): Column => node.renamed.get(column) ?? column;
        const columns = node.input.columns.filter((column) => demand.columns.includes(own(column)));
        const input = this.plan(node.input, feed, { ...demand, columns });
        return { ...input, layout: input.layout.map(own) };
      }
      case "union":
        return this.#union(node, feed, demand);
      case "aggregate":
        return this.#aggregate(node, feed, demand);
      case "ordered":
        return this.#top(node, feed, demand);
      case "join":
        return this.#join(node, feed, demand);
    }
  }

  #scan(scan: Scan, feed: Feed, { columns }: Demand): CursorPlan {
    if (feed.type !== "range") return refuse(otherFeed);
    const bounded = this.bounded.get(feed);
    if (bounded !== undefined && "first" in bounded) return firstMatchesPlan(scan, bounded, columns);
    const plan = bounded ? boundedScanPlan(scan, bounded, columns) : scanPlan(scan, feed, columns);
    // With several paths, the scan returns a row only for the first key that finds it, so later keys would miss it.
    const isByAnyKey = feed.paths.length > 1 && plan.usedKeys.length > 0 && !searchesForKeys(feed.paths);
    return isByAnyKey ? refuse(byAnyKey) : plan;
  }

  #union(node: Union, feed: Feed, demand: Demand): CursorPlan {
    if (feed.type !== "sequence" || feed.feeds.length !== node.branches.length) return refuse(otherFeed);
    const inputs = node.branches.map(({ input, columns }, at) => {
      const own = demand.columns.map((column) => columns[node.columns.indexOf(column)] as Column);
      return projectPlan(this.plan(input, feed.feeds[at] as Feed, { ...demand, columns: own }), own);
    });
    return concatenated(inputs, demand.columns);
  }

  #aggregate(node: Aggregate, feed: Feed, demand: Demand): CursorPlan {
    if (node.mergesSessions) refuse("sessions");
    const { input: last } = node;
    // A correlated subquery is also grouped by a constant. Add the constant to each group instead of to each row.
    if (last.type === "extend" && last.definition.inputs.length === 0 && node.groupBy.includes(last.column)) {
      const groupBy = node.groupBy.filter((column) => column !== last.column);
      if (groupBy.some((column) => !node.dependent?.includes(column)))
        return extendPlan(this.#aggregate({ ...node, groupBy }, feed, demand), last);
    }
    const groupBy = node.groupBy.filter(
      (column) => !node.dependent?.includes(column) || demand.columns.includes(column),
    );
    const calls = node.calls.filter(({ column }) => demand.columns.includes(column));
    const own = withInputs(
      { columns: groupBy, limit: demand.limit },
      calls.map(({ value }) => value),
    );
    const [only, second] = calls;
    if (second === undefined && (only === undefined || only.firstBy !== undefined))
      this.#noteWantedMatches(node.input, { count: 1, order: only?.firstBy ? [only.firstBy] : [], shared: groupBy });
    // In `SELECT min(a), max(b)`, each call can have its own feed, which reads only the first row of an index.
    const limits = feed.type === "sequence" ? feed.feeds : [];
    const isByLimits =
      limits.length > 0 && limits.every((each) => each.type === "limit" && each.relation === node.input);
    const inputs = (isByLimits ? limits : [feed]).map((each) => this.plan(node.input, each, own));
    const [first] = inputs as [CursorPlan];
    const withSameLayout = inputs.map((each) => projectPlan(each, first.layout));
    const input = inputs.length === 1 ? first : concatenated(withSameLayout, first.layout);
    return aggregatePlan(
      input,
      { groupBy, dependent: node.dependent ?? [], calls },
      { sortsGroups: demand.showsOrder === true, keepsGroups: demand.limit === "any rows" },
    );
  }

  #top({ input, partitionBy, order: given, calls, session }: Ordered, feed: Feed, demand: Demand): CursorPlan {
    const [call, second] = calls;
    if (call?.ranking !== "unique" || second !== undefined || session !== undefined) return refuse("a window function");
    // Break ties by the unique key, as the operator does, so that both executors return the same rows.
    const ties = input.keys[0].map((column) => ({ column, ...ascending }));
    const order = [...given, ...ties].filter(({ column }) => !partitionBy.includes(column));
    const columns = [...demand.columns, ...partitionBy, ...order.map(({ column }) => column)];
    const limit = Math.max(0, Math.floor(call.limit ?? Number.POSITIVE_INFINITY));
    if (Number.isFinite(limit))
      this.#noteWantedMatches(input, {
        count: limit,
        order,
        shared: partitionBy,
        shown: given.length === 0 ? demand.columns.filter((column) => column !== call.column) : undefined,
      });
    return topPlan(narrowPlan(this.plan(input, feed, { columns }), columns), {
      partitionBy,
      order,
      limit,
      number: call.column,
    });
  }

  #noteWantedMatches(input: Relation, wanted: WantedMatches): void {
    const below = wantedBelow(input, wanted);
    if (below !== undefined) this.#wanted.set(...below);
  }

  /**
   * Checks whether an index can return just the first matches of each outer row, which is all that EXISTS (a mark join)
   * or a LIMIT needs. Returns the outer and inner input for that plan, which may be swapped, and the index path.
   */
  #firstMatchesOf(node: Join, feed: Feed, given: FedJoin, { limit }: Demand): [FedJoin, FirstMatches] | undefined {
    const isMark = node.kind === "mark";
    const wanted = isMark ? { count: 1, order: [], shared: [] } : this.#wanted.get(node);
    if (wanted === undefined || (isMark && given.own === node.right)) return undefined;
    const maySwap =
      !isMark && feed.type === "sequence" && given.outer.type === "range" && usedKeysOf(given.outer.paths).length === 0;
    for (const fed of maySwap ? [given, swapped(node, given)] : [given]) {
      // A limit above the join relies on the order of the rows, which this plan keeps only for a single outer row.
      if (!isMark && limit !== undefined && fed.own.keys[0].length > 0) continue;
      const own = { ...fed, other: withoutDistinct(node, fed.other) };
      const found = chooseFirstMatches(own, fed.inner, node.conditions, wanted);
      if (found !== undefined) return [own, found];
    }
    return undefined;
  }

  #join(node: Join, feed: Feed, demand: Demand): CursorPlan {
    if (node.kind === "full") refuse("a full join");
    if (feed.type === "lookup" && feed.searchedBy) return this.#searchJoin(node, feed, feed.searchedBy, demand);
    // Keys that come from the branches of an OR are not among the join's comparisons.
    if (feed.type === "lookup" && feed.equalities.length > feed.comparisons.length) refuse(byAnyKey);
    const given = feed.type === "lookup" ? feed : this.#sequenceOf(node, feed, demand);
    const isInnerOrdered = feed.type === "lookup" && feed.isInnerOrdered;
    const [fed, first] = (isInnerOrdered ? undefined : this.#firstMatchesOf(node, feed, given, demand)) ?? [given];
    const { own, other, comparisons } = fed;
    // A reversed join keeps the outer rows in its hash table, so its result has the order of the inner input.
    const isReversed = node.kind === "inner" ? isInnerOrdered : own === node.right;
    if (demand.limit !== undefined && isReversed !== isInnerOrdered) refuse(otherFeed);
    if (hasBandOfOneColumn(comparisons.map((each) => ({ ...each, right: isReversed ? each.left : each.right }))))
      refuse("a join on a range around its inner rows");
    const bounded = isReversed ? undefined : (first ?? boundedPathOf(fed));
    if (bounded !== undefined) this.bounded.set(fed.inner, bounded);
    const compared = comparisons.flatMap(({ left, right }) => [left, right]);
    const { columns } = withInputs({ columns: [...demand.columns, ...compared] }, node.conditions);
    const planOf = (input: Relation, its: Feed, isKept: boolean): CursorPlan =>
      isKept
        ? narrowPlan(this.plan(input, its, { columns }), columns)
        : this.plan(input, its, { columns, limit: demand.limit });
    const [outer, inner] = [planOf(own, fed.outer, isReversed), planOf(other, fed.inner, !isReversed)];
    if (isReversed && outer.usedKeys.length > 0) refuse(otherFeed);
    const mayScan = feed.type !== "lookup" || feed.mayScan;
    const inputs = { outer, inner, comparisons, bounded, mayScan, needed: demand.columns };
    return (isReversed ? reversedJoinPlan : lookupJoinPlan)(node, inputs);
  }

  /**
   * Plans a join whose outer rows supply the queries for a search index. `searchedBy` are the columns of the queries.
   */
  #searchJoin(node: Join, feed: LookupFeed, searchedBy: readonly Column[], demand: Demand): CursorPlan {
    const { own, other, comparisons } = feed;
    // If the subquery of EXISTS is the outer input, several of its rows can find the same row. `markPlan` keeps one.
    const isReversed = node.kind === "mark" && own === node.right;
    const needed = isReversed ? [...demand.columns, ...other.keys[0]] : demand.columns;
    const compared = comparisons.flatMap(({ left, right }) => [left, right]);
    const { columns } = withInputs({ columns: [...needed, ...compared] }, node.conditions);
    const outer = this.plan(own, feed.outer, { columns, limit: demand.limit });
    const inner = narrowPlan(this.plan(withoutDistinct(node, other), feed.inner, { columns }), columns);
    const inputs = { outer, inner, comparisons, mayScan: feed.mayScan, needed, searchedBy };
    if (!isReversed) return searchJoinPlan(node, inputs);
    return markPlan(searchJoinPlan({ ...node, kind: "inner" }, inputs), other.keys[0], node.mark as Column);
  }

  /**
   * Finds the outer and inner input of a join whose feed reads both inputs in turn, without passing keys. An inner join
   * swaps its inputs if an inequality can then narrow the read of the inner input.
   */
  #sequenceOf(node: Join, feed: Feed, { limit }: Demand): FedJoin {
    if (feed.type !== "sequence" || feed.join === undefined) return refuse(otherFeed);
    const [given, opposite] = [feed.join, swapped(node, feed.join)];
    const maySwap =
      node.kind === "inner" && limit === undefined && readsAll(given.outer) && boundedPathOf(opposite) !== undefined;
    return maySwap && (!readsAll(given.inner) || boundedPathOf(given) === undefined) ? opposite : given;
  }
}

function boundedPathOf({ other, inner, comparisons }: FedJoin): BoundedPath | undefined {
  return isRowByRow(other) ? chooseBoundedPath(inner, comparisons) : undefined;
}

/** Makes the inner input of a join its outer input. */
function swapped(node: Join, { other, outer, inner }: FedJoin): FedJoin {
  return { ...(sidesOf(node).find(({ own }) => own === other) as JoinSide), outer: inner, inner: outer };
}

/**
 * All inputs must use the same parts of the join key. An input that ignored a part would be read again for each value.
 */
function concatenated(inputs: readonly CursorPlan[], layout: readonly Column[]): CursorPlan {
  if (new Set(inputs.map(({ usedKeys }) => usedKeys.join())).size > 1)
    refuse("a union whose parts take different keys");
  return concatPlan(inputs, layout);
}

/**
 * Detects a range such as `a.t BETWEEN b.t - 1 AND b.t + 1`, where `b` is in the hash table. The table sorts by one
 * column, so it could search for only one end of the range. The join operator searches for both ends.
 */
function hasBandOfOneColumn(comparisons: JoinSide["comparisons"]): boolean {
  const ends = new Set(comparisons.filter((each) => !isEquality(each)).map(({ right }) => right));
  return new Set([...ends].map((column) => column.definition?.shift?.column ?? column)).size < ends.size;
}

function readsAll(feed: Feed): boolean {
  return feed.type === "range" && feed.paths.some(({ bounded }) => bounded.length === 0);
}

/** Adds the columns that these expressions read to the demand. */
function withInputs(demand: Demand, scalars: readonly Scalar[]): Demand {
  return { ...demand, columns: [...demand.columns, ...scalars.flatMap(({ inputs }) => inputs)] };
}
