/**
 * Decides which rows of views a one-off SELECT reads, and in which sequence. The operators are those of a full scan:
 * they only get fewer rows.
 *
 *     TOP 20 ORDER BY o.at                  limit: stops the feed below once 20 rows have arrived
 *       JOIN ON c.id = o.customer           lookup: passes the keys of its outer input to the inner one
 *         READ orders o                     range: by an index on (at)
 *         READ customers c                  range: by the key
 *
 * Invariant: once a feed has run for some keys, its relation has exactly its rows with these keys, and maybe others.
 */

import { completeSides, sidesOf } from "../../postgresql/relations/join-facts.ts";
import type { Join, Ordered, Relation } from "../../postgresql/relations/relation.ts";
import type { Comparison } from "../../postgresql/relations/scalar.ts";
import { type Column, isEquality } from "../../postgresql/relations/scalar.ts";
import { inputsOf } from "../../postgresql/relations/traverse.ts";
import type { DataSource, ViewIndex } from "../../sources/source.ts";
import { ascending } from "../../storage/sort-keys.ts";
import { type AccessNeeds, type AccessPath, chooseAccessPath } from "./access-path.ts";

export type Feed = RangeFeed | LookupFeed | LimitFeed | SequenceFeed;

export interface RangeFeed {
  readonly type: "range";
  /** A scan, or the filter above one. */
  readonly relation: Relation;
  readonly path: AccessPath;
}

export interface LookupFeed {
  readonly type: "lookup";
  /** The outer input. */
  readonly relation: Relation;
  /** Their left operands are the keys. */
  readonly equalities: readonly Comparison<Column>[];
  readonly outer: Feed;
  readonly inner: Feed;
}

export interface LimitFeed {
  readonly type: "limit";
  /** The input of the top-N. */
  readonly relation: Relation;
  readonly count: number;
  readonly input: Feed;
}

/** Only the last one gets keys. */
interface SequenceFeed {
  readonly type: "sequence";
  readonly before: readonly Feed[];
  readonly last: Feed | undefined;
}

export interface FedRelation {
  /** A copy in which no step is the input of two others. */
  readonly relation: Relation;
  readonly feed: Feed;
  /** The positions of the keys that narrow what is read. */
  readonly usedKeys: readonly number[];
  readonly order: AccessPath["order"];
}

/** Undefined for a source that can only be read whole. These are read first. */
export type IndexesOf = (source: DataSource) => readonly ViewIndex[] | undefined;

const noNeeds: AccessNeeds = { keys: [] };
/** Of a relation that is narrowed by something other than an index. */
const narrowness = { filter: 0.25, limit: 50, constant: 50 };

export function planFeeds(node: Relation, needs: AccessNeeds, indexesOf: IndexesOf): FedRelation {
  const path = accessPathOf(node, needs, indexesOf);
  if (path !== undefined) {
    const relation = { ...node };
    const usedKeys = path.columns.flatMap(({ key }) => (key < 0 ? [] : [key]));
    return { relation, feed: { type: "range", relation, path }, usedKeys, order: path.order };
  }
  switch (node.type) {
    case "scan":
      return inSequence({ ...node }, []);
    case "union": {
      const inputs = node.branches.map(({ input }) => planFeeds(input, noNeeds, indexesOf));
      const branches = node.branches.map((branch, at) => ({ ...branch, input: (inputs[at] as FedRelation).relation }));
      return inSequence({ ...node, branches }, inputs);
    }
    case "join":
      return joinFeeds(node, needs, indexesOf);
    case "ordered":
      return orderedFeeds(node, needs, indexesOf);
    default: {
      const input = planFeeds(node.input, needsBelow(node, needs), indexesOf);
      return { ...input, relation: { ...node, input: input.relation } };
    }
  }
}

function accessPathOf(node: Relation, needs: AccessNeeds, indexesOf: IndexesOf): AccessPath | undefined {
  const [scan, conditions] = node.type === "filter" ? [node.input, node.conditions] : [node, []];
  if (scan.type !== "scan") return undefined;
  const indexes = indexesOf(scan.source);
  return indexes && chooseAccessPath(scan, conditions, indexes, needs);
}

function inSequence(relation: Relation, before: readonly FedRelation[], last?: FedRelation): FedRelation {
  const feed = { type: "sequence", before: before.map((each) => each.feed), last: last?.feed } as const;
  return { usedKeys: [], order: "none", ...last, relation, feed };
}

function needsBelow(node: Relation, needs: AccessNeeds): AccessNeeds {
  if (node.type === "aggregate") return { keys: keysAmong(needs, node.mergesSessions ? [] : node.groupBy) };
  if (node.type === "ordered") return { keys: keysAmong(needs, node.partitionBy) };
  if (node.type !== "rename") return needs;
  return { keys: needs.keys.map((key) => key && node.input.columns[node.columns.indexOf(key)]) };
}

function keysAmong({ keys }: AccessNeeds, columns: readonly Column[]): AccessNeeds["keys"] {
  return keys.map((key) => (key !== undefined && columns.includes(key) ? key : undefined));
}

function orderedFeeds(node: Ordered & Relation, needs: AccessNeeds, indexesOf: IndexesOf): FedRelation {
  const { keys } = needsBelow(node, needs);
  const [call, other] = node.calls;
  const count = other === undefined && call?.ranking === "unique" && !node.session ? call.limit : undefined;
  const isLimited = count !== undefined && node.partitionBy.every((column) => keys.includes(column));
  // The operator breaks ties by the key, and all uses of a WITH query must have the same rows.
  const order = [...node.order, ...node.input.keys[0].map((column) => ({ column, ...ascending }))];
  const input = planFeeds(node.input, isLimited ? { keys, order, isLimited } : { keys }, indexesOf);
  const canStop =
    isLimited &&
    input.order !== "none" &&
    node.partitionBy.every((column) => input.usedKeys.includes(keys.indexOf(column)));
  return {
    relation: { ...node, input: input.relation },
    feed: canStop ? { type: "limit", relation: input.relation, count, input: input.feed } : input.feed,
    usedKeys: input.usedKeys,
    order: "none",
  };
}

function joinFeeds(node: Join & Relation, needs: AccessNeeds, indexesOf: IndexesOf): FedRelation {
  const needsOf = ({ columns }: Relation): AccessNeeds =>
    node.kind === "full" ? noNeeds : { ...needs, keys: keysAmong(needs, columns) };
  const [ofLeft = 0, ofRight = 0] = [node.left, node.right]
    .slice(0, completeSides[node.kind])
    .map((side) => narrownessOf(side, needsOf(side), indexesOf));
  const { own, other, comparisons } = sidesOf(node)[ofRight > ofLeft ? 1 : 0];
  // For all rows of a table, one scan costs less than their lookups.
  const equalities = Math.max(ofLeft, ofRight) > 0 ? comparisons.filter(isEquality) : [];
  const outer = planFeeds(own, needsOf(own), indexesOf);
  const inner = planFeeds(other, { keys: equalities.map(({ right }) => right) }, indexesOf);
  const [left, right] = ofRight > ofLeft ? [inner, outer] : [outer, inner];
  const relation = { ...node, left: left.relation, right: right.relation };
  if (inner.usedKeys.length === 0) return inSequence(relation, [inner], outer);
  return {
    ...outer,
    relation,
    feed: { type: "lookup", relation: outer.relation, equalities, outer: outer.feed, inner: inner.feed },
  };
}

/** Zero if the relation has all rows of its tables, and otherwise like the score of a path. */
function narrownessOf(node: Relation, needs: AccessNeeds, indexesOf: IndexesOf): number {
  const ofFilter = node.type === "filter" ? narrowness.filter : 0;
  const path = accessPathOf(node, needs.isLimited ? needs : { keys: needs.keys }, indexesOf);
  if (path !== undefined || node.type === "scan") return (path?.score ?? 0) + ofFilter;
  if (node.keys[0].length === 0) return narrowness.constant;
  if (node.type === "ordered" && node.partitionBy.length === 0 && node.calls.some(({ limit }) => limit !== undefined))
    return narrowness.limit;
  const inputs = inputsOf(node).slice(0, node.type === "join" ? completeSides[node.kind] : undefined);
  const below = inputs.map((input) => narrownessOf(input, needsBelow(node, needs), indexesOf));
  return node.type === "union" ? Math.min(...below) : Math.max(ofFilter, ...below);
}

export function allFeeds(feed: Feed | undefined): Feed[] {
  if (feed === undefined || feed.type === "range") return feed ? [feed] : [];
  if (feed.type === "limit") return [feed, ...allFeeds(feed.input)];
  return [feed, ...(feed.type === "lookup" ? [feed.outer, feed.inner] : [...feed.before, feed.last]).flatMap(allFeeds)];
}
