/**
 * Runs the joins of a view that shares the task of its stored tables. These joins store nothing: the changes of one
 * table are joined with the other tables by lookups in their keys and indexes. A change is a row with a weight (1
 * inserts, -1 retracts). A *use* is one occurrence of a table in the query. Only one use changes at a time, and all
 * other uses stand still meanwhile. A *mark* join returns each left row with a boolean for "has a match".
 *
 * The order of the results depends only on the rows, so after a restart the results that were already applied can be
 * skipped by their count. Results come in batches, and an empty batch only lets the caller pause.
 */

import { memoize } from "../../../common/memoize.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import { sortAtOnce } from "../../../storage/stores/incremental-sort.ts";
import { ascending, compareRows, keyOfColumns, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { Lookup, LookupJoinNode, LookupNode, RowNode, TableLookup, TableUse } from "../lookup-nodes.ts";
import type { OperatorContext } from "../nodes.ts";
import { concatRows, type Emit, type Evaluate, pickColumns } from "./operator.ts";

/** Whether a lookup in the changing use sees its rows before or after the changes. */
export type Moment = "before" | "after";
/** Whoever gets a batch may change it. */
export type Rows = Iterable<Row[]>;
type Changes = Iterable<readonly TimedChange[]>;
export type TableFinder = (key: Row, moment?: Moment) => Rows;
/** Returns undefined for a row that is left out. `key` is the one that was looked up. */
type MapRow = (row: Row, key: Row) => Row | undefined;
type Side = 0 | 1;

export interface TimedChange extends Change {
  /** The timestamp of the one record that the row comes from, or else -1. */
  readonly timestamp: number;
}

export interface LookupHost extends Pick<OperatorContext, "report"> {
  readonly open: (lookup: TableLookup) => TableFinder;
}

interface KeyGroup {
  /** Undefined if the key has a NULL, and so can have no match. */
  readonly key: Row | undefined;
  readonly changes: readonly Change[];
}

/** The weight of a row that is looked up. Its errors are counted once, when the row itself is loaded or changes. */
const lookedUp = 0;
const batchLength = 4096;
const workPerYield = 256;
const none: readonly never[] = [];

export class LookupJoins {
  /** Counts lookups, rows and pairs of rows. */
  work = 0;
  readonly #host: LookupHost;
  readonly #finderOf = memoize((lookup: Lookup): TableFinder => this.#createFinder(lookup, []));
  readonly #conditionsOf = memoize(({ join }: LookupJoinNode) => join.conditionsFor(this.#host));
  #emitted: Row | undefined;
  #yieldedAt = 0;

  constructor(host: LookupHost) {
    this.#host = host;
  }

  /** Returns how the rows of `node` change when `use` gets these changes. Undefined if `use` is not below `node`. */
  changesOf(node: LookupNode, use: TableUse, changes: readonly TimedChange[]): Changes | undefined {
    if (node.type === "table") return node === use ? [changes] : undefined;
    if (node.type === "row") {
      const input = this.changesOf(node.input, use, changes);
      return input && this.#mapChanges(node, input);
    }
    const left = this.changesOf(node.inputs[0], use, changes);
    const input = left ?? this.changesOf(node.inputs[1], use, changes);
    return input && this.#joinChanges(node, left ? 0 : 1, input);
  }

  *#mapChanges(node: RowNode, input: Changes): Generator<readonly TimedChange[]> {
    const operator = this.#operatorOf(node);
    for (const batch of input) {
      const mapped: TimedChange[] = [];
      for (const change of batch) {
        const { weight, timestamp } = change;
        const row = this.#apply(operator, change.row, weight);
        if (row !== undefined) mapped.push(row === change.row ? change : { row, weight, timestamp });
      }
      yield mapped;
    }
  }

  *#joinChanges(node: LookupJoinNode, side: Side, input: Changes): Generator<readonly TimedChange[]> {
    const { kind } = node.join;
    const find = this.#finderOf(node.lookups[1 - side] as Lookup);
    const conditions = this.#conditionsOf(node);
    let results: TimedChange[] = [];
    for (const batch of input) {
      yield none;
      for (const { key, changes } of groupsOf(node, side, batch)) {
        if (key !== undefined && side === 1 && kind !== "inner") {
          for (const change of this.#changedMatches(node, key, changes))
            if (change === undefined) yield none;
            else if (results.push(change) >= batchLength) yield results.splice(0);
          continue;
        }
        const matched = kind === "inner" ? undefined : new Set<Change>();
        search: for (const others of key === undefined ? none : find(key)) {
          for (const other of others) {
            for (const change of changes) {
              const { row, weight } = change;
              const joined =
                side === 0 ? this.#pair(conditions, row, other, weight) : this.#pair(conditions, other, row, weight);
              if (joined === undefined) continue;
              matched?.add(change);
              if (kind !== "mark" && results.push(untimed(joined, weight)) >= batchLength) {
                yield results;
                results = [];
              }
            }
            if (kind === "mark" && matched?.size === changes.length) break search;
            if (this.#isYieldDue) yield none;
          }
          if (this.#isYieldDue) yield none;
        }
        if (matched === undefined || side === 1) continue;
        for (const change of changes) {
          const row = preserved(node, change.row, matched.has(change));
          if (row !== undefined && results.push(untimed(row, change.weight)) >= batchLength) yield results.splice(0);
        }
      }
    }
    yield results;
  }

  /**
   * Handles changes on the right side of an outer or mark join. No count of matches is stored, so another lookup tells
   * whether a left row has got its first match or lost its last (`flips`).
   */
  *#changedMatches(node: LookupJoinNode, key: Row, changes: readonly Change[]): Generator<TimedChange | undefined> {
    const conditions = this.#conditionsOf(node);
    const isMark = node.join.kind === "mark";
    /** Without conditions, all rows of the key have the same matches. */
    let flips: boolean | undefined;
    for (const lefts of this.#finderOf(node.lookups[0])(key)) {
      for (const left of lefts) {
        let added = 0;
        for (const { row, weight } of changes) {
          const joined = this.#pair(conditions, left, row, weight);
          if (joined === undefined) continue;
          added += weight;
          if (!isMark) yield untimed(joined, weight);
        }
        if (flips === undefined || conditions.length > 0)
          flips = added !== 0 && !(yield* this.#hasMatch(node, left, key, added > 0 ? "before" : "after"));
        if (isMark && !flips && conditions.length === 0) return;
        for (const weight of flips ? [-1, 1] : none) {
          const row = preserved(node, left, added * weight > 0);
          if (row !== undefined) yield untimed(row, weight);
        }
        if (this.#isYieldDue) yield undefined;
      }
      if (this.#isYieldDue) yield undefined;
    }
  }

  *#hasMatch(node: LookupJoinNode, left: Row, key: Row, moment: Moment): Generator<undefined, boolean> {
    const conditions = this.#conditionsOf(node);
    for (const rights of this.#finderOf(node.lookups[1])(key, moment)) {
      if (rights.some((right) => this.#pair(conditions, left, right, 0) !== undefined)) return true;
      if (this.#isYieldDue) yield undefined;
    }
    return false;
  }

  /** `operators` are the row operators above the lookup, the lowest first. A row passes them all at once. */
  #createFinder(lookup: Lookup, operators: readonly Emit[]): TableFinder {
    if (lookup.type === "row") return this.#createFinder(lookup.input, [this.#operatorOf(lookup.node), ...operators]);
    const applyAll = (found: Row): Row | undefined => {
      let row: Row | undefined = found;
      for (let at = 0; at < operators.length && row !== undefined; at++)
        row = this.#apply(operators[at] as Emit, row, lookedUp);
      return row;
    };
    if (lookup.type === "join") {
      const find = this.#finderOf(lookup.input);
      return (key) => mapRows(this.#findJoined(lookup.node, lookup.side, find(key)), key, applyAll);
    }
    const find = this.#host.open(lookup);
    const map: MapRow = (row, key) => (passesChecks(lookup, key, row) ? applyAll(row) : undefined);
    return (key, moment) => {
      this.work++;
      return mapRows(find(key, moment), key, map);
    };
  }

  *#findJoined(node: LookupJoinNode, side: Side, input: Rows): Generator<Row[]> {
    const { kind } = node.join;
    const [find, conditions] = [this.#finderOf(node.lookups[1 - side] as Lookup), this.#conditionsOf(node)];
    for (const rows of input) {
      yield [];
      for (const row of rows) {
        const key = keyOf(node, side, row);
        let hasMatch = false;
        for (const others of key === undefined ? none : find(key)) {
          const joined = mapBatch(others, row, (other) =>
            side === 0 ? this.#pair(conditions, row, other, lookedUp) : this.#pair(conditions, other, row, lookedUp),
          );
          hasMatch ||= joined.length > 0;
          if (kind === "mark" && hasMatch) break;
          yield joined;
        }
        const own = kind === "inner" ? undefined : preserved(node, row, hasMatch);
        if (own !== undefined) yield [own];
      }
    }
  }

  #pair(conditions: readonly Evaluate[], left: Row, right: Row, weight: number): Row | undefined {
    const joined = concatRows(left, right);
    this.work++;
    for (const holds of conditions) if (holds(joined, weight) !== true) return undefined;
    return joined;
  }

  /** A row operator emits at most one row, and needs only `emit` and `report` of its context. */
  readonly #operatorOf = memoize(({ flowNode }: RowNode): Emit => {
    const emit: Emit = (result) => {
      this.#emitted = result;
    };
    return flowNode.create({ emit, report: this.#host.report } as OperatorContext).inputs[0] as Emit;
  });

  #apply(operator: Emit, row: Row, weight: number): Row | undefined {
    this.work++;
    this.#emitted = undefined;
    operator(row, weight);
    return this.#emitted;
  }

  get #isYieldDue(): boolean {
    if (this.work - this.#yieldedAt < workPerYield) return false;
    this.#yieldedAt = this.work;
    return true;
  }
}

const untimed = (row: Row, weight: number): TimedChange => ({ row, weight, timestamp: -1 });

function passesChecks({ checks }: TableLookup, key: Row, row: Row): boolean {
  for (const [inKey, inRow] of checks) if (sortKey(key[inKey] ?? null) !== sortKey(row[inRow] ?? null)) return false;
  return true;
}

function keyOf({ join }: LookupJoinNode, side: Side, row: Row): Row | undefined {
  const { keys, required } = join.sides[side];
  for (const at of required) if (row[at] === null) return undefined;
  return pickColumns(row, keys);
}

/** Groups the changes by the join's key. The groups are sorted, because lookups are quickest in the store's order. */
function groupsOf(node: LookupJoinNode, side: Side, changes: readonly Change[]): KeyGroup[] {
  const { keys } = node.join.sides[side];
  const order = keys.map((index) => ({ index, ...ascending }));
  const groupOf = (own: readonly Change[]): KeyGroup => ({
    key: keyOf(node, side, (own[0] as Change).row),
    changes: own,
  });
  const inOrder = splitSorted(changes, (one, other) => compareRows(one.row, other.row, order));
  if (inOrder !== undefined) return inOrder.map(groupOf);
  const sorted = sortAtOnce(changes, ({ row, weight }) => ({ row, weight, key: keyOfColumns(row, keys) }));
  return (splitSorted(sorted, (one, other) => (one.key === other.key ? 0 : -1)) ?? []).map(groupOf);
}

/** Returns the lists of equal items; undefined unless the items are sorted. */
function splitSorted<Item>(items: readonly Item[], compare: (one: Item, other: Item) => number): Item[][] | undefined {
  const lists: Item[][] = [];
  for (let start = 0, end = 1; start < items.length; end++) {
    const sign = end < items.length ? compare(items[end - 1] as Item, items[end] as Item) : -1;
    if (sign > 0) return undefined;
    if (sign === 0) continue;
    lists.push(items.slice(start, end));
    start = end;
  }
  return lists;
}

/** What an outer join returns for a left row beside its pairs. */
function preserved({ join }: LookupJoinNode, row: Row, hasMatch: boolean): Row | undefined {
  if (join.kind === "mark") return concatRows(row, [hasMatch]);
  return hasMatch ? undefined : concatRows(row, new Array<SqlValue>(join.sides[1].width).fill(null));
}

/** Most lookups have one batch, and then need no generator. */
function mapRows(batches: Rows, key: Row, map: MapRow): Rows {
  if (!Array.isArray(batches)) return mapLazily(batches, key, map);
  for (let at = 0; at < batches.length; at++) batches[at] = mapBatch(batches[at], key, map);
  return batches;
}

function* mapLazily(batches: Rows, key: Row, map: MapRow): Generator<Row[]> {
  for (const batch of batches) yield mapBatch(batch, key, map);
}

/** Overwrites `rows` with the results. */
export function mapBatch(rows: Row[], key: Row, map: MapRow): Row[] {
  let count = 0;
  for (const each of rows) {
    const row = map(each, key);
    if (row !== undefined) rows[count++] = row;
  }
  return count === rows.length ? rows : rows.slice(0, count);
}
