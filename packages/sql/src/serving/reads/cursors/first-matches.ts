/**
 * Reads only the first matches of each outer row of a join, which is all that EXISTS, LIMIT, `min` and `max` need.
 *
 * Take a subquery that finds the note before each post: `WHERE n.at < p.at ORDER BY n.at DESC LIMIT 1`. With an index
 * on the notes' `at`, each post gets a short read of its own, which starts at `p.at` and stops at the first match.
 *
 * Short reads can pass over the same rows again and again, for example if a filter rejects most notes. So their total
 * work is limited. Beyond the limit, the cursor falls back to a bounded scan, which reads each remaining range whole,
 * but no row twice.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { concatRows, type Evaluate } from "../../../engine/dataflow/operators/operator.ts";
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
import { type AccessPath, hasRowKey } from "../access/access-path.ts";
import type { Feed, RangeFeed } from "../access/feeds.ts";
import { inOrder, RangeReader } from "../select/range-reader.ts";
import { isWait, type Wait } from "../select/waits.ts";
import { type BoundedPath, boundedScanPlan, boundOf, chooseBoundedPath, choosePathWithin } from "./bounded-scan.ts";
import { type Batches, type Cursor, type CursorPlan, holdsAll, idOf } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf } from "./cursor-run.ts";
import { positionsIn, withPauses } from "./scan-cursor.ts";

/** The parent of a join needs only the first `count` rows of each group, in this order. */
export interface WantedMatches {
  readonly count: number;
  readonly order: readonly SortColumn[];
  /** The columns that define the groups. */
  readonly shared: readonly Column[];
  /**
   * Set to the result's columns if `order` only breaks ties. If they are the same in all matches, any order will do.
   */
  readonly shown?: readonly Column[] | undefined;
}

/** `first` describes the short reads. The inherited fields describe the bounded scan that is the fallback. */
export interface FirstMatches extends BoundedPath {
  readonly first: {
    readonly feed: RangeFeed;
    readonly count: number;
    readonly inequalities: readonly Comparison<Column>[];
    /** The outer column from which each value of a join key comes. */
    readonly keyLayout: readonly Column[];
    /** A row counts as a match only if it satisfies all these conditions. */
    readonly conditions: readonly Scalar[];
    readonly workMax: number;
  };
}

/** The limit on the work of short reads, and the fixed cost of starting one read. The unit is the cost of one row. */
export const shortReadWork = { max: 20_000, localRead: 20, remoteRead: 400 };

/** Looks through computed columns for an inner join. Returns the join, and `wanted` in terms of the join's columns. */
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

/** Returns undefined unless one index covers an inequality of the join and also has the wanted order. */
export function chooseFirstMatches(
  { own, other, comparisons }: JoinSide,
  feed: Feed,
  joinConditions: readonly Scalar[],
  { count, order: given, shared, shown }: WantedMatches,
): FirstMatches | undefined {
  if (feed.type !== "range" || comparisons.every(isEquality)) return undefined;
  // The columns that have the same value in all matches of one outer row.
  const fixed = [...own.columns];
  for (let node = other; node !== feed.relation; node = node.input) {
    if (node.type !== "extend") return undefined;
    if (node.definition.inputs.length === 0) fixed.push(node.column);
  }
  const { scan } = feed;
  if (!hasRowKey(scan) || !isSubset(shared, fixed)) return undefined;
  const conditions = [...feed.conditions, ...comparisons.map(columnComparison), ...joinConditions];
  const otherKeys = conditions.flatMap(({ inputs }) => inputs.filter((column) => !scan.columns.includes(column)));
  const order = shown && isSubset(shown, fixed) ? [] : given.filter(({ column }) => !fixed.includes(column));
  if (!isSubset(otherKeys, own.columns) || order.some(({ column }) => !scan.columns.includes(column))) return undefined;
  const equalities = comparisons.filter(isEquality);
  // With a single outer row no reads can overlap, so their work needs no limit.
  const isOneRow = own.keys[0].length === 0;
  const isPerKey = !isOneRow || equalities.length > 0;
  const short = choosePathWithin(feed, comparisons, { order, isLimited: true, isPerKey });
  if (short === undefined) return undefined;
  const { path, inequalities } = short;
  if (path.order === "none" || (path.search && !isOneRow)) return undefined;
  const whole = isOneRow ? short : chooseBoundedPath(feed, comparisons);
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

/** The cursor yields each row at most once in a run, and may leave out the matches of a key after the first ones. */
export function firstMatchesPlan(scan: Scan, matches: FirstMatches, needed: readonly Column[]): CursorPlan {
  const { first } = matches;
  const decoded = [...needed, ...scan.keys[0]];
  const whole = boundedScanPlan(scan, matches, decoded);
  const conditions = first.conditions.map((each) => expressionOf(each, [...first.keyLayout, ...scan.columns]));
  const plan = { ...first, columns: positionsIn(scan, decoded), tests: conditions, whole };
  return { ...whole, open: (run) => new FirstMatchesScan(plan, run) };
}

type MatchesPlan = FirstMatches["first"] & {
  readonly columns: readonly number[];
  readonly tests: readonly Expression[];
  readonly whole: CursorPlan;
};

class FirstMatchesScan implements Cursor {
  readonly #plan: MatchesPlan;
  readonly #run: CursorRun;
  readonly #tests: readonly Evaluate[];
  /** The primary keys of the rows that short reads have returned, so that no later read returns them again. */
  readonly #passed = new Set<unknown>();
  #work = 0;
  /** The bounded scan, which is opened once the short reads have reached their limit. */
  #whole: Cursor | undefined;

  constructor(plan: MatchesPlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#tests = plan.tests.map((each) => each(run));
  }

  *read(keys: readonly Row[]): Batches {
    const { feed, count, workMax, whole } = this.#plan;
    const readWork = this.#run.storeOf(feed.scan.source).prefetch ? shortReadWork.remoteRead : shortReadWork.localRead;
    let done = 0;
    this.#work += keys.length * readWork;
    if (this.#whole === undefined && keys[0]?.length !== 0 && this.#work + keys.length * count <= workMax)
      while (done < keys.length && (yield* this.#readFirst(keys[done] as Row))) done++;
    if (done === keys.length) return;
    this.#whole ??= whole.open(this.#run);
    for (const item of this.#whole.read(keys.slice(done), undefined))
      yield Array.isArray(item) ? item.filter((row) => !this.#passed.has(idOf(row, feed.rowKey))) : item;
  }

  /** Runs the short read for one join key. Returns false if the limit on work has interrupted the read. */
  *#readFirst(key: Row): Generator<Row[] | Wait, boolean, undefined> {
    const { feed, count, inequalities, keyLayout, columns, workMax } = this.#plan;
    const [run, path] = [this.#run, feed.paths[0] as AccessPath];
    const range = inequalities.map((each) => boundOf(each, key[keyLayout.indexOf(each.left)]));
    const paths = [{ ...path, bounds: allBounds([path.bounds, { kinds: new Map(), alternatives: () => [range] }]) }];
    const reader = new RangeReader({ ...feed, paths }, run.storeOf(feed.scan.source), columns, run.memory);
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
