/**
 * The operator that joins two inputs. Both are stored by the join's key, and each change meets the stored rows of the
 * other side. A change is a row with a weight (1 inserts, -1 retracts), and a pair has the product of both weights:
 *
 *     Δ(L ⋈ R) = L ⋈ ΔR + ΔL ⋈ (R + ΔR)
 *
 * A stored row has the number of its matches, so an outer join knows when the row gets its first match or loses its
 * last. A *mark* join emits each left row with a boolean for "has a match". A scan with too many results for one
 * transaction continues from the `Backlog`. A row is *final*, and is deleted, once the watermark has passed it.
 */

import { floorMs, isFarTime } from "../../../common/values/microseconds.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { JoinKind } from "../../../language/postgresql/relations/relation.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import { type Change, ChangeSet, consolidate } from "../../../storage/stores/change-set.ts";
import { ExpiryIndex } from "../../../storage/stores/expiry-index.ts";
import { groupPrefixOf } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { compareSortValues, rowId, sortKey } from "../../../storage/stores/sort-keys.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  concatRows,
  type Emit,
  type Evaluate,
  finalAfterMs,
  pickColumns,
  requireWeight,
  type TimeIndex,
  type Work,
} from "./operator.ts";
import { clearClosedGroups, groupPrefixFunction } from "./window-groups.ts";

/** A column plus a constant. */
export interface JoinBound {
  readonly index: number;
  readonly offset: number;
}

/** Which rows are deleted with a final row: all rows of its key, the rows that are sorted before it, or no others. */
export type ReleaseUnit = "key" | "range" | "row";

export interface JoinInput {
  readonly width: number;
  readonly keys: readonly number[];
  /** A row with NULL in one of these columns has no match. */
  readonly required: readonly number[];
  /** The stored rows of a key are sorted by this column. */
  readonly sortedBy: number | undefined;
  /** The matches of a row have sort values between these two bounds, which are computed from the row. */
  readonly lowest: JoinBound | undefined;
  readonly highest: JoinBound | undefined;
  /** An update that keeps these columns only moves the single bound, so only matches between both bounds change. */
  readonly besideBound: readonly number[] | undefined;
  /** Once a row is final by this column, nothing matches or retracts it. */
  readonly release: (TimeIndex & { readonly unit: ReleaseUnit }) | undefined;
  /** Replaces `release` if both sides are final by the same key, as in a join of windows. */
  readonly window?: TimeIndex;
  /** The columns that tell the rows of one key and sort value apart. */
  readonly identity: readonly number[];
}

export interface JoinOptions {
  readonly kind: JoinKind;
  readonly sides: readonly [left: JoinInput, right: JoinInput];
  /** Each condition gets the left row followed by the right row. */
  readonly conditions: readonly Evaluate[];
}

type Side = 0 | 1;
type StoredRow = readonly [weight: number, matches: number, row: Row];
/** An interrupted scan. Its changes have met the stored rows before `fromKey`, and have their matches so far. */
type DeferredScan = readonly [side: Side, key: string, fromKey: string, changes: readonly StoredRow[]];

/** The side is one digit in a key. */
const sideLength = 1;

/** How many changes with similar bounds share one scan. */
const changesPerScan = 32;
/** A larger scan is deferred change by change, so that each fits a record of the changelog. */
const deferredBytesMax = 64 * 1024;

/** An entry's key has the join's key, the side, the sort value and the row's identity. */
export class JoinOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: JoinOptions;
  readonly #context: ChangeContext;
  readonly #changes = [new ChangeSet(), new ChangeSet()] as const;
  readonly #expiry: ExpiryIndex;
  readonly #backlog: Backlog | undefined;
  /** No later change can match a row that is final before this time, so it is not stored. */
  #finalBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(options: JoinOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#expiry = new ExpiryIndex(context.store);
    this.#backlog = context.openBacklog();
    this.inputs = this.#changes.map((changes) => changes.input(context));
  }

  *flush(watermarkMs: number = Number.NEGATIVE_INFINITY): Work {
    const { store } = this.#context;
    this.#finalBeforeMs = Number.NEGATIVE_INFINITY;
    if (this.#backlog?.hasWork) yield* this.#backlog.resume((scan) => this.#resume(scan as DeferredScan));
    // The right side comes first, so that a left row is not padded just before its match arrives. An inner join starts
    // with the smaller side, because only the rows of the first side are read back.
    const isLeftFirst = store.layout.isPacked && !this.#isPreserved(0) && this.#changes[0].size < this.#changes[1].size;
    const order = isLeftFirst ? ([0, 1] as const) : ([1, 0] as const);
    for (const side of order) {
      if (side === order[1] && store.layout.isPacked) this.#finalBeforeMs = watermarkMs;
      const { keys, required, window } = this.#options.sides[side];
      const canMatch = ({ row }: Change): boolean => required.every((index) => row[index] !== null);
      const groups = yield* this.#changes[side].takeGroups(keys, groupPrefixFunction(store, keys, window));
      for (const { key, changes: all } of groups) {
        const changes = all.every(canMatch) ? all : all.filter(canMatch);
        if (changes !== all)
          for (const each of all) if (!canMatch(each)) this.#emitPreserved(side, each.row, each.weight, 0);
        if (changes.length > 0)
          for (const some of this.#inScans(side, changes)) yield this.#defer(yield* this.#join(side, key, some));
        else yield;
      }
    }
  }

  *expire(watermarkMs: number): Work {
    if (this.#options.sides[0].window !== undefined) yield* clearClosedGroups(this.#context.store, watermarkMs);
    for (const key of this.#expiry.takeBefore(watermarkMs)) {
      const prefix = key.slice(0, groupPrefixOf(key).length + sideLength);
      const { release } = this.#options.sides[Number(prefix.at(-1)) as Side];
      yield* this.#context.store.clear(release?.unit === "row" ? key : prefix, key);
      yield;
    }
  }

  #inScans(side: Side, changes: Change[]): Change[][] {
    const { lowest, highest } = this.#options.sides[side];
    const bound = lowest ?? highest;
    if (changes.length <= changesPerScan) return [changes];
    const sorted =
      bound === undefined
        ? changes
        : consolidate(changes).sort((one, other) =>
            compareSortValues(one.row[bound.index] ?? null, other.row[bound.index] ?? null),
          );
    const length = Math.ceil(sorted.length / changesPerScan);
    return Array.from({ length }, (_, scan) => sorted.slice(scan * changesPerScan, (scan + 1) * changesPerScan));
  }

  #defer(scan: DeferredScan | undefined): void {
    if (scan === undefined) return;
    const [side, key, fromKey, changes] = scan;
    if (estimateBytes(changes) <= deferredBytesMax) this.#backlog?.add(scan);
    else for (const change of changes) this.#backlog?.add([side, key, fromKey, [change]] satisfies DeferredScan);
  }

  #resume([side, key, fromKey, rows]: DeferredScan): Generator<void, DeferredScan | undefined, undefined> {
    const changes = rows.map(([weight, , row]) => ({ row, weight }));
    const matches = rows.map(([, count]) => count);
    return this.#join(side, key, changes, fromKey, matches);
  }

  /** Joins changes of one side and key with the other side. Returns the rest of the scan if the transaction is full. */
  *#join(
    side: Side,
    key: string,
    changes: readonly Change[],
    fromKey = "",
    matches = changes.map(() => 0),
  ): Generator<void, DeferredScan | undefined, undefined> {
    const backlog = this.#backlog;
    if (backlog?.mustDefer) return [side, key, fromKey, withMatches(changes, matches)];
    const { kind, conditions, sides } = this.#options;
    const { store, emit } = this.#context;
    const other = (1 - side) as Side;
    const prefix = key + other;
    const [first, last] = sortRangeOf(changes, sides[side]);
    const start = fromKey > prefix + first ? fromKey : prefix + first;
    for (const [storedKey, value] of first <= last || last === "" ? store.scan(start, prefix + last) : []) {
      if (backlog?.mustDefer) return [side, key, storedKey, withMatches(changes, matches)];
      const [storedWeight, before, stored] = value as StoredRow;
      let after = before;
      for (let index = 0; index < changes.length; index++) {
        const { row, weight } = changes[index] as Change;
        const joined = side === 0 ? concatRows(row, stored) : concatRows(stored, row);
        if (!conditions.every((condition) => condition(joined, weight * storedWeight) === true)) continue;
        if (kind !== "mark") emit(joined, weight * storedWeight);
        (matches[index] as number) += storedWeight;
        after += weight;
        backlog?.countResults(1);
      }
      if (after !== before && this.#isPreserved(other)) {
        store.put(storedKey, [storedWeight, after, stored]);
        if (before === 0 || after === 0) {
          this.#emitPreserved(other, stored, -storedWeight, before);
          this.#emitPreserved(other, stored, storedWeight, after);
        }
      }
      yield;
    }
    this.#keep(side, key + side, changes, matches);
    return undefined;
  }

  #keep(side: Side, prefix: string, changes: readonly Change[], matches: readonly number[]): void {
    const { store } = this.#context;
    const { sortedBy, release, window: closing = release, identity } = this.#options.sides[side];
    let isStored = false;
    const placeOf = (row: Row): string => (sortedBy === undefined ? prefix : prefix + sortKey(row[sortedBy] ?? null));
    for (let index = 0; index < changes.length; index++) {
      const { row, weight } = changes[index] as Change;
      this.#emitPreserved(side, row, weight, matches[index] ?? 0);
      if (closing !== undefined && finalAfterMs(row, closing) < this.#finalBeforeMs) continue;
      isStored = true;
      const key = placeOf(row) + rowId(pickColumns(row, identity), store.layout.isPacked);
      const after = requireWeight(((store.get(key) as StoredRow | undefined)?.[0] ?? 0) + weight);
      store.put(key, after === 0 ? undefined : [after, matches[index] ?? 0, row]);
      if (release?.unit === "row") this.#expiry[after === 0 ? "remove" : "add"](finalAfterMs(row, release), key);
    }
    if (!isStored || release === undefined || release.unit === "row") return;
    const newest = extremeRow(changes, release.index, 1);
    this.#expiry.add(finalAfterMs(newest, release), release.unit === "key" ? prefix : placeOf(newest));
  }

  /** Whether the rows of the side are in the result without a match too. */
  #isPreserved(side: Side): boolean {
    const { kind } = this.#options;
    return kind === "full" || (side === 0 && kind !== "inner");
  }

  #emitPreserved(side: Side, row: Row, weight: number, matches: number): void {
    const { kind, sides } = this.#options;
    if (!this.#isPreserved(side)) return;
    if (kind === "mark") this.#context.emit([...row, matches > 0], weight);
    else if (matches === 0) {
      const padding = new Array<SqlValue>(sides[(1 - side) as Side].width).fill(null);
      this.#context.emit(side === 0 ? concatRows(row, padding) : concatRows(padding, row), weight);
    }
  }
}

function withMatches(changes: readonly Change[], matches: readonly number[]): StoredRow[] {
  return changes.map(({ row, weight }, index) => [weight, matches[index] ?? 0, row]);
}

/** The sort keys between which the changes have an effect. An empty key means no bound. */
function sortRangeOf(changes: readonly Change[], { lowest, highest, besideBound }: JoinInput): [string, string] {
  const keyOf = (bound: JoinBound | undefined, sign: 1 | -1): string =>
    bound === undefined ? "" : boundKey(extremeRow(changes, bound.index, sign), bound, sign);
  const isMove = besideBound !== undefined && isUpdateKeeping(changes, besideBound);
  const moved = isMove ? (lowest ?? highest) : undefined;
  return [keyOf(moved ?? lowest, -1), keyOf(moved ?? highest, 1)];
}

/** The row with the greatest value in the column, or for the sign -1 with the least. */
function extremeRow(changes: readonly Change[], index: number, sign: 1 | -1): Row {
  let extreme = (changes[0] as Change).row;
  for (const { row } of changes)
    if (sign * compareSortValues(row[index] ?? null, extreme[index] ?? null) > 0) extreme = row;
  return extreme;
}

/** A time and an interval can have microseconds. They are rounded outwards, since the conditions test each row anyway. */
function boundKey(row: Row, { index, offset }: JoinBound, sign: 1 | -1): string {
  const value = row[index] ?? null;
  if (offset === 0) return sortKey(value);
  const round = sign === 1 ? Math.ceil : Math.floor;
  if (isFarTime(value)) return sortKey(round(floorMs(value) + 0.5) + round(offset));
  return sortKey(typeof value === "bigint" ? value + BigInt(round(offset)) : round(value as number) + round(offset));
}

function isUpdateKeeping([one, other, third]: readonly Change[], columns: readonly number[]): boolean {
  if (one === undefined || other === undefined || third !== undefined || one.weight !== -other.weight) return false;
  return isIdentical(pickColumns(one.row, columns), pickColumns(other.row, columns));
}
