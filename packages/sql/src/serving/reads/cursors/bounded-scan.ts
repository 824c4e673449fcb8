/**
 * Reads the inner input of a join through an index, using the join's inequalities as well as its equalities.
 *
 * Take `members m JOIN messages x ON x.channel = m.channel AND x.id > m.last_read`. Each member, the outer row, gives
 * one range of an index on (channel, id), so only unread messages are read. The ranges of several members overlap. The
 * scan remembers what it has read and returns no message twice, because the join keeps the messages in its hash table.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { isIndexable } from "../../../language/postgresql/binding/condition-bounds.ts";
import type { Bound, Bounds } from "../../../language/postgresql/relations/bounds.ts";
import type { Scan } from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  type Comparison,
  columnComparison,
  isEquality,
  isSubset,
  mirrored,
  type Scalar,
} from "../../../language/postgresql/relations/scalar.ts";
import { type KeyRange, mergeRanges, subtractRanges } from "../../../storage/stores/key-ranges.ts";
import { type AccessNeeds, type AccessPath, chooseAccessPaths, usedKeysOf } from "../access/access-path.ts";
import type { Feed, RangeFeed } from "../access/feeds.ts";
import { addRange, rangesOf } from "../access/path-ranges.ts";
import { searchesForKeys } from "../search/plan-search.ts";
import { type ReadRanges, withSearch } from "../search/searched-ranges.ts";
import { rangeReaderOf, requestOf } from "../select/range-reader.ts";
import { type Batches, type Cursor, type CursorPlan, idOf } from "./cursor.ts";
import type { CursorRun } from "./cursor-run.ts";
import { positionsIn, withPauses } from "./scan-cursor.ts";

/** An index path for the inner input of a join, whose ranges depend on the join's inequalities. */
export interface BoundedPath {
  readonly feed: RangeFeed;
  readonly path: AccessPath;
  /** The left operands are outer columns. A join key contains their values after the values of the equalities. */
  readonly inequalities: readonly Comparison<Column>[];
  readonly equalityCount: number;
  /** Further outer columns, whose values follow at the end of each join key. */
  readonly otherKeys?: readonly Column[];
}

/** Once one value of the equalities has more separate ranges than this, the scan reads all entries with that value. */
const readRangesMax = 1000;
const noRanges: readonly KeyRange[] = [];

/** Returns undefined unless an inequality makes the read narrower than the path that the feed already has. */
export function chooseBoundedPath(feed: Feed, comparisons: readonly Comparison<Column>[]): BoundedPath | undefined {
  if (feed.type !== "range" || feed.paths.length > 1 || searchesForKeys(feed.paths)) return undefined;
  const { bounded, isExtra } = feed.paths[0] as AccessPath;
  const found = choosePathWithin(feed, comparisons, {});
  return found && isSubset(bounded, found.path.bounded) ? { ...found, path: { ...found.path, isExtra } } : undefined;
}

/** Chooses the scan's path again, with the join's inequalities. Returns undefined unless they narrow a single path. */
export function choosePathWithin(
  feed: RangeFeed,
  comparisons: readonly Comparison<Column>[],
  needs: Omit<AccessNeeds, "keys">,
): BoundedPath | undefined {
  const usable = comparisons.filter((each) => !isEquality(each) && isIndexable(each.right.type));
  if (usable.length === 0) return undefined;
  const keys = comparisons.filter(isEquality).map(({ right }) => right);
  const conditions = [...feed.conditions, ...usable.map(rangeCondition)];
  const [path, second] = chooseAccessPaths({ ...feed, conditions }, { ...needs, keys });
  if (path === undefined || second !== undefined) return undefined;
  const inequalities = usable.filter(({ right }) => path.bounded.includes(right));
  return inequalities.length > 0 ? { feed, path, inequalities, equalityCount: keys.length } : undefined;
}

/** A placeholder that tells the choice of an index that the column has a range. The bound comes from each outer row. */
function rangeCondition(inequality: Comparison<Column>): Scalar {
  const bounds: Bounds = { kinds: new Map([[inequality.right, "range"]]), alternatives: () => [[]] };
  return { ...columnComparison(inequality), bounds };
}

export function boundOf(inequality: Comparison<Column>, value: SqlValue = null): Bound {
  return { column: inequality.right, operator: mirrored(inequality).operator as Bound["operator"], value };
}

/** Unlike other cursors, this one accepts repeated keys. It yields each row at most once in a run. */
export function boundedScanPlan(scan: Scan, bounded: BoundedPath, needed: readonly Column[]): CursorPlan {
  const [columns, usedKeys] = [positionsIn(scan, needed), usedKeysOf([bounded.path])];
  return {
    layout: scan.columns,
    usedKeys,
    open(run) {
      const store = run.storeOf(scan.source);
      const read = withSearch(rangeReaderOf(store, columns), [bounded.path], scan.columns, store, run.memory);
      return new BoundedScan(bounded, usedKeys, read, run);
    },
  };
}

class BoundedScan implements Cursor {
  readonly #bounded: BoundedPath;
  readonly #usedKeys: readonly number[];
  readonly #readRanges: ReadRanges;
  readonly #run: CursorRun;
  /** The ranges that were already read, by the values of the equalities. */
  readonly #read = new Map<unknown, readonly KeyRange[]>();

  constructor(bounded: BoundedPath, usedKeys: readonly number[], readRanges: ReadRanges, run: CursorRun) {
    this.#bounded = bounded;
    this.#usedKeys = usedKeys;
    this.#readRanges = readRanges;
    this.#run = run;
  }

  *read(keys: readonly Row[]): Batches {
    const { path } = this.#bounded;
    const alternatives = path.bounds.alternatives();
    const unread: KeyRange[] = [];
    for (const [id, own] of Map.groupBy(keys, (key) => idOf(key, this.#usedKeys))) {
      const before = this.#read.get(id) ?? noRanges;
      let wanted: KeyRange[] = [];
      if (before.length > readRangesMax) wanted = rangesOf(path, alternatives, own.slice(0, 1));
      else
        for (let at = 0; at < own.length; at++) {
          this.#addRanges(wanted, alternatives, own[at] as Row);
          yield* this.#run.pause();
        }
      const ranges = before.length === 0 ? mergeRanges(wanted) : subtractRanges(mergeRanges(wanted), before);
      if (ranges.length === 0) continue;
      this.#run.memory.add(2 * entryBytes * ranges.length);
      this.#read.set(id, before.length === 0 ? ranges : mergeRanges([...before, ...ranges]));
      for (let at = 0; at < ranges.length; at++) unread.push(ranges[at] as KeyRange);
    }
    const request = { ...requestOf(path, mergeRanges(unread), undefined), isBackward: false };
    if (unread.length > 0) yield* withPauses(this.#readRanges(request), this.#run);
  }

  #addRanges(ranges: KeyRange[], alternatives: readonly (readonly Bound[])[], key: Row): void {
    const { path, inequalities, equalityCount } = this.#bounded;
    const own = (key.length === 0 ? [] : inequalities).map((each, at) => boundOf(each, key[equalityCount + at]));
    for (const bounds of alternatives) addRange(ranges, path, bounds.length === 0 ? own : bounds.concat(own), key);
  }
}
