/**
 * EXISTS, LIMIT, `min` and `max` need only the first matches of each outer row. If an index has their range and their
 * order, each outer row gets a short read of its own, as for `n.at < p.at ORDER BY n.at DESC LIMIT 1`. Such reads can
 * overlap, so they have a limit. Beyond it, all ranges are read whole and once.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { concatRows, type Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import { isIndexable } from "../../../language/postgresql/binding/condition-bounds.ts";
import { allBounds } from "../../../language/postgresql/relations/bounds.ts";
import type { JoinSide } from "../../../language/postgresql/relations/join-facts.ts";
import type { Join, Relation, Scan, SortColumn } from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  type Comparison,
  columnComparison,
  isEquality,
  isSubset,
  type Scalar,
} from "../../../language/postgresql/relations/scalar.ts";
import { type AccessPath, chooseAccessPaths, hasRowKey } from "../access/access-path.ts";
import type { Feed, RangeFeed } from "../access/feeds.ts";
import type { IndexesOf } from "../access/plan-feeds.ts";
import { inOrder, RangeReader } from "../select/range-reader.ts";
import { isWait, type Wait } from "../select/waits.ts";
import { type BoundedPath, boundedScanPlan, boundOf, chooseBoundedPath, rangeCondition } from "./bounded-scan.ts";
import { type Batches, type Cursor, type CursorPlan, holdsAll, idOf } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf } from "./cursor-run.ts";
import { positionsIn, withPauses } from "./scan-cursor.ts";

/** The first rows of each group. */
export interface WantedMatches {
  readonly count: number;
  readonly order: readonly SortColumn[];
  /** The columns of the groups. */
  readonly shared: readonly Column[];
  /** Set if the order only breaks ties. It then does not matter unless one of these columns shows it. */
  readonly shown?: readonly Column[] | undefined;
}

/** The path that it extends reads the whole ranges. */
export interface FirstMatches extends BoundedPath {
  readonly first: {
    readonly feed: RangeFeed;
    readonly count: number;
    readonly inequalities: readonly Comparison<Column>[];
    /** The outer column of each value in a key. */
    readonly keyLayout: readonly Column[];
    /** A match satisfies all. */
    readonly conditions: readonly Scalar[];
    readonly workMax: number;
  };
}

/** In rows. A read costs as much as some rows, and more from another server. */
export const shortReadWork = { max: 20_000, localRead: 20, remoteRead: 400 };

/** Returns the inner join below the computed columns of a relation, with what is wanted of it. */
export function wantedBelow(node: Relation, wanted: WantedMatches): [Join, WantedMatches] | undefined {
  if (node.type === "join") return node.kind === "inner" ? [node, wanted] : undefined;
  if (node.type !== "extend") return undefined;
  const below = (columns: readonly Column[]): Column[] =>
    columns.flatMap((column) => (column === node.column ? node.definition.inputs : column));
  return wantedBelow(node.input, {
    ...wanted,
    shared: below(wanted.shared),
    shown: wanted.shown && below(wanted.shown),
  });
}

export function chooseFirstMatches(
  { own, other, comparisons }: JoinSide,
  feed: Feed,
  joinConditions: readonly Scalar[],
  { count, order: given, shared, shown }: WantedMatches,
  indexesOf: IndexesOf,
): FirstMatches | undefined {
  const usable = comparisons.filter((each) => !isEquality(each) && isIndexable(each.right.type));
  if (feed.type !== "range" || usable.length === 0) return undefined;
  // These have one value among the matches of an outer row.
  const fixed = [...own.columns];
  for (let node = other; node !== feed.relation; node = node.input) {
    if (node.type !== "extend") return undefined;
    if (node.definition.inputs.length === 0) fixed.push(node.column);
  }
  const { relation } = feed;
  const [scan, filters] = relation.type === "filter" ? [relation.input, relation.conditions] : [relation, []];
  if (scan.type !== "scan" || !hasRowKey(scan) || !isSubset(shared, fixed)) return undefined;
  const conditions = [...filters, ...comparisons.map(columnComparison), ...joinConditions];
  const otherKeys = conditions.flatMap(({ inputs }) => inputs.filter((column) => !scan.columns.includes(column)));
  const order = shown && isSubset(shown, fixed) ? [] : given.filter(({ column }) => !fixed.includes(column));
  if (!isSubset(otherKeys, own.columns) || order.some(({ column }) => !scan.columns.includes(column))) return undefined;
  const equalities = comparisons.filter(isEquality);
  // One outer row reads nothing twice, so it needs no limit.
  const isOneRow = own.keys[0].length === 0;
  const keys = equalities.map(({ right }) => right);
  const needs = { keys, order, isLimited: true, isPerKey: !isOneRow || keys.length > 0 };
  const all = [...filters, ...usable.map(rangeCondition)];
  const [path, second] = chooseAccessPaths(scan, all, indexesOf(scan.source) ?? [], needs);
  const inequalities = usable.filter(({ right }) => path?.bounded.includes(right));
  if (path === undefined || second !== undefined || path.order === "none" || inequalities.length === 0)
    return undefined;
  if (path.search && !isOneRow) return undefined;
  const whole = isOneRow
    ? { feed, path, inequalities, equalityCount: equalities.length }
    : chooseBoundedPath(feed, comparisons, indexesOf);
  if (whole === undefined) return undefined;
  const paths = [
    { ...path, isExtra: path.isExtra || !isOneRow || feed.paths.every((each) => each.isExtra && !each.filter) },
  ];
  return {
    ...whole,
    otherKeys,
    first: {
      feed: { ...feed, paths, order: path.order, orderedBy: path.orderedBy },
      count,
      inequalities,
      keyLayout: [...[...equalities, ...whole.inequalities].map(({ left }) => left), ...otherKeys],
      conditions,
      workMax: isOneRow ? Number.POSITIVE_INFINITY : shortReadWork.max,
    },
  };
}

/** Like `boundedScanPlan`, but it may leave out the later matches of a key. */
export function firstMatchesPlan(scan: Scan, matches: FirstMatches, needed: readonly Column[]): CursorPlan {
  const { first } = matches;
  const decoded = [...needed, ...scan.keys[0]];
  const whole = boundedScanPlan(scan, matches, decoded);
  const conditions = first.conditions.map((each) => expressionOf(each, [...first.keyLayout, ...scan.columns]));
  const plan = { ...first, scan, columns: positionsIn(scan, decoded), tests: conditions, whole };
  return { ...whole, open: (run) => new FirstMatchesScan(plan, run) };
}

type MatchesPlan = FirstMatches["first"] & {
  readonly scan: Scan;
  readonly columns: readonly number[];
  readonly tests: readonly Expression[];
  readonly whole: CursorPlan;
};

class FirstMatchesScan implements Cursor {
  readonly #plan: MatchesPlan;
  readonly #run: CursorRun;
  readonly #tests: readonly Evaluate[];
  /** The keys of the rows from short reads. */
  readonly #passed = new Set<unknown>();
  #work = 0;
  /** Set once the short reads have reached their limit. */
  #whole: Cursor | undefined;

  constructor(plan: MatchesPlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#tests = plan.tests.map((each) => each(run));
  }

  prefetch(): undefined {}

  *read(keys: readonly Row[]): Batches {
    const { scan, feed, count, workMax, whole } = this.#plan;
    const readWork = this.#run.storeOf(scan.source).prefetch ? shortReadWork.remoteRead : shortReadWork.localRead;
    let done = 0;
    this.#work += keys.length * readWork;
    if (this.#whole === undefined && keys[0]?.length !== 0 && this.#work + keys.length * count <= workMax)
      while (done < keys.length && (yield* this.#readFirst(keys[done] as Row))) done++;
    if (done === keys.length) return;
    this.#whole ??= whole.open(this.#run);
    for (const item of this.#whole.read(keys.slice(done), undefined))
      yield Array.isArray(item) ? item.filter((row) => !this.#passed.has(idOf(row, feed.rowKey))) : item;
  }

  /** Returns false if it has reached the limit. */
  *#readFirst(key: Row): Generator<Row[] | Wait, boolean, undefined> {
    const { scan, feed, count, inequalities, keyLayout, columns, workMax } = this.#plan;
    const [run, path] = [this.#run, feed.paths[0] as AccessPath];
    const range = inequalities.map((each) => boundOf(each, key[keyLayout.indexOf(each.left)]));
    const paths = [{ ...path, bounds: allBounds([path.bounds, { kinds: new Map(), alternatives: () => [range] }]) }];
    const reader = new RangeReader({ ...feed, paths }, run.storeOf(scan.source), columns, run.memory);
    let found = 0;
    for (const item of withPauses(reader.read([key], count), run)) {
      if (item === inOrder && found >= count) break;
      if (isWait(item)) yield item;
      if (!Array.isArray(item)) continue;
      const rows = item.filter((row) => holdsAll(this.#tests, concatRows(key, row)));
      found += rows.length;
      this.#work += item.length;
      const fresh = rows.filter((row) => !this.#passed.has(idOf(row, feed.rowKey)));
      for (const row of fresh) this.#passed.add(idOf(row, feed.rowKey));
      run.memory.add(entryBytes * fresh.length);
      yield fresh;
      if (this.#work > workMax) return false;
    }
    return true;
  }
}
