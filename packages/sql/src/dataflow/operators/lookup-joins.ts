/**
 * Computes what the changes of one use of a table change in a tree of lookup joins. All other uses stand still meanwhile.
 *
 * The results come in an order that depends only on the rows, so after a restart those before a number can be skipped.
 * An empty batch stands for work without results.
 */

import type { Change } from "../../storage/change-set.ts";
import { compareKeys, keyOfColumns, sortKey } from "../../storage/sort-keys.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import type { JoinNode, Lookup, LookupNode, RowNode, TableLookup, TableUse } from "../lookup-nodes.ts";
import type { StepContext } from "../steps.ts";
import { concatRows, type Emit, type Evaluate, pickColumns } from "./operator.ts";

/** Only for the use that changes: its rows before or after these changes. */
export type Moment = "before" | "after";
type Rows = Iterable<readonly Row[]>;
type Changes = Iterable<readonly Change[]>;
type Side = 0 | 1;

export interface LookupHost extends Pick<StepContext, "report"> {
  readonly find: (lookup: TableLookup, key: Row, moment: Moment | undefined) => Rows;
  /** A load sees most rows only in lookups. Later, their errors would be counted again. */
  readonly isLoading: () => boolean;
}

interface KeyGroup {
  /** Undefined if it can have no match. */
  readonly key: Row | undefined;
  readonly changes: Change[];
}

const batchLength = 4096;
const workPerYield = 256;
const none: readonly never[] = [];

export class LookupJoins {
  /** Counts lookups, rows and pairs of rows. */
  work = 0;
  readonly #host: LookupHost;
  readonly #rowSteps = new Map<RowNode, Emit>();
  readonly #conditions = new Map<JoinNode, readonly Evaluate[]>();
  #emitted: Row | undefined;
  #yieldedAt = 0;

  constructor(host: LookupHost) {
    this.#host = host;
  }

  /** Returns undefined if the use is not below the node. */
  changesOf(node: LookupNode, use: TableUse, changes: readonly Change[]): Changes | undefined {
    if (node.type === "table") return node === use ? [changes] : undefined;
    if (node.type === "row") {
      const input = this.changesOf(node.input, use, changes);
      return input && this.#mapChanges(node, input);
    }
    const left = this.changesOf(node.inputs[0], use, changes);
    const input = left ?? this.changesOf(node.inputs[1], use, changes);
    return input && this.#joinChanges(node, left ? 0 : 1, input);
  }

  *#mapChanges(node: RowNode, input: Changes): Generator<readonly Change[]> {
    for (const batch of input) {
      const mapped: Change[] = [];
      for (const change of batch) {
        const row = this.#apply(node, change.row, change.weight);
        if (row !== undefined) mapped.push(row === change.row ? change : { ...change, row });
      }
      yield mapped;
    }
  }

  *#joinChanges(node: JoinNode, side: Side, input: Changes): Generator<readonly Change[]> {
    const { kind } = node.join;
    const lookup = node.lookups[1 - side] as Lookup;
    let results: Change[] = [];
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
        search: for (const others of key === undefined ? none : this.#find(lookup, key)) {
          for (const other of others) {
            for (const change of changes) {
              const { row, weight } = change;
              const joined = side === 0 ? this.#pair(node, row, other, weight) : this.#pair(node, other, row, weight);
              if (joined === undefined) continue;
              matched?.add(change);
              if (kind !== "mark" && results.push({ row: joined, weight }) >= batchLength) {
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
          if (row !== undefined && results.push({ row, weight: change.weight }) >= batchLength) yield results.splice(0);
        }
      }
    }
    yield results;
  }

  /** For the right side of an outer join. No count of matches is stored, so it looks whether another one exists. */
  *#changedMatches(node: JoinNode, key: Row, changes: readonly Change[]): Generator<Change | undefined> {
    const isMark = node.join.kind === "mark";
    /** Without conditions, all rows of the key have the same matches. */
    let flips: boolean | undefined;
    for (const lefts of this.#find(node.lookups[0], key)) {
      for (const left of lefts) {
        let added = 0;
        for (const { row, weight } of changes) {
          const joined = this.#pair(node, left, row, weight);
          if (joined === undefined) continue;
          added += weight;
          if (!isMark) yield { row: joined, weight };
        }
        if (flips === undefined || this.#conditionsOf(node).length > 0)
          flips = added !== 0 && !(yield* this.#hasMatch(node, left, key, added > 0 ? "before" : "after"));
        if (isMark && !flips && this.#conditionsOf(node).length === 0) return;
        for (const weight of flips ? [-1, 1] : none) {
          const row = preserved(node, left, added * weight > 0);
          if (row !== undefined) yield { row, weight };
        }
        if (this.#isYieldDue) yield undefined;
      }
      if (this.#isYieldDue) yield undefined;
    }
  }

  *#hasMatch(node: JoinNode, left: Row, key: Row, moment: Moment): Generator<undefined, boolean> {
    for (const rights of this.#find(node.lookups[1], key, moment)) {
      if (rights.some((right) => this.#pair(node, left, right, 0) !== undefined)) return true;
      if (this.#isYieldDue) yield undefined;
    }
    return false;
  }

  #find(lookup: Lookup, key: Row, moment?: Moment): Rows {
    if (lookup.type === "join") return this.#findJoined(lookup.node, lookup.side, this.#find(lookup.input, key));
    if (lookup.type === "row") {
      const weight = Number(this.#host.isLoading());
      return mapRows(this.#find(lookup.input, key, moment), (row) => this.#apply(lookup.node, row, weight));
    }
    this.work++;
    const rows = this.#host.find(lookup, key, moment);
    if (lookup.checks.length === 0) return rows;
    const fits = (row: Row): boolean =>
      lookup.checks.every(([inKey, inRow]) => sortKey(key[inKey] ?? null) === sortKey(row[inRow] ?? null));
    return mapRows(rows, (row) => (fits(row) ? row : undefined));
  }

  *#findJoined(node: JoinNode, side: Side, input: Rows): Generator<readonly Row[]> {
    const { kind } = node.join;
    const weight = Number(this.#host.isLoading());
    for (const rows of input) {
      yield none;
      for (const row of rows) {
        const key = keyOf(node, side, row);
        let hasMatch = false;
        for (const others of key === undefined ? none : this.#find(node.lookups[1 - side] as Lookup, key)) {
          const joined = mapBatch(others, (other) =>
            side === 0 ? this.#pair(node, row, other, weight) : this.#pair(node, other, row, weight),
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

  #pair(node: JoinNode, left: Row, right: Row, weight: number): Row | undefined {
    const joined = concatRows(left, right);
    this.work++;
    for (const holds of this.#conditionsOf(node)) if (holds(joined, weight) !== true) return undefined;
    return joined;
  }

  #conditionsOf(node: JoinNode): readonly Evaluate[] {
    const known = this.#conditions.get(node);
    if (known !== undefined) return known;
    const conditions = node.join.conditionsFor(this.#host);
    this.#conditions.set(node, conditions);
    return conditions;
  }

  /** Such a step emits one row at most, and needs no more of a context. */
  #apply(node: RowNode, row: Row, weight: number): Row | undefined {
    let step = this.#rowSteps.get(node);
    if (step === undefined) {
      const emit: Emit = (result) => {
        this.#emitted = result;
      };
      step = node.step.create({ emit, report: this.#host.report } as StepContext).inputs[0] as Emit;
      this.#rowSteps.set(node, step);
    }
    this.work++;
    this.#emitted = undefined;
    step(row, weight);
    return this.#emitted;
  }

  get #isYieldDue(): boolean {
    if (this.work - this.#yieldedAt < workPerYield) return false;
    this.#yieldedAt = this.work;
    return true;
  }
}

function keyOf({ join }: JoinNode, side: Side, row: Row): Row | undefined {
  const { keys, required } = join.sides[side];
  for (const at of required) if (row[at] === null) return undefined;
  return pickColumns(row, keys);
}

/** They are sorted, because a store is quickest in order. */
function groupsOf(node: JoinNode, side: Side, changes: readonly Change[]): KeyGroup[] {
  const { keys } = node.join.sides[side];
  const groups = new Map<string, KeyGroup>();
  for (const change of changes) {
    const id = keyOfColumns(change.row, keys);
    const group = groups.get(id);
    if (group === undefined) groups.set(id, { key: keyOf(node, side, change.row), changes: [change] });
    else group.changes.push(change);
  }
  return [...groups.keys()].sort(compareKeys).map((id) => groups.get(id) as KeyGroup);
}

/** What an outer join returns for a left row beside its pairs. */
function preserved({ join }: JoinNode, row: Row, hasMatch: boolean): Row | undefined {
  if (join.kind === "mark") return concatRows(row, [hasMatch]);
  return hasMatch ? undefined : concatRows(row, new Array<SqlValue>(join.sides[1].width).fill(null));
}

/** Most lookups have one batch, and then need no generator. */
export function mapRows<Item>(
  batches: Iterable<readonly Item[]>,
  map: (item: Item) => Row | undefined,
): Iterable<readonly Row[]> {
  if (Array.isArray(batches)) return batches.map((batch) => mapBatch(batch, map));
  return (function* () {
    for (const batch of batches) yield mapBatch(batch, map);
  })();
}

function mapBatch<Item>(items: readonly Item[], map: (item: Item) => Row | undefined): Row[] {
  const rows: Row[] = [];
  for (const item of items) {
    const row = map(item);
    if (row !== undefined) rows.push(row);
  }
  return rows;
}
