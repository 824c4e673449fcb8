/**
 * Joins two inputs. Both are stored by the join's key, and each change meets the stored rows of the other side. A stored
 * row has the number of its matches, so an outer join knows when it gets its first match or loses its last.
 */
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { type Change, ChangeSet, consolidate } from "../state/change-set.ts";
import { ExpiryIndex } from "../state/expiry-index.ts";
import { groupPrefix } from "../state/operator-store.ts";
import { compareKeys, keyOfColumns, rowId, rowText, sortKey } from "../state/sort-keys.ts";
import { bufferedInput } from "./buffered-input.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  type Emit,
  type Evaluate,
  finalAfterMs,
  pickColumns,
  type TimeIndex,
  type Work,
} from "./operator.ts";

/** `mark` returns each left row once, and whether it has a match. */
export type JoinKind = "inner" | "left" | "full" | "mark";

/** A column plus a constant. */
export interface JoinBound {
  readonly index: number;
  readonly offset: number;
}

export interface JoinInput {
  readonly width: number;
  readonly keys: readonly number[];
  /** A row with NULL in one of these columns has no match. */
  readonly required: readonly number[];
  /** The stored rows of a key are sorted by this column. */
  readonly sortedBy: number | undefined;
  /** The values between which the sort values of a row's matches are. */
  readonly lowest: JoinBound | undefined;
  readonly highest: JoinBound | undefined;
  /** If an update keeps these columns, it only moves the one bound, and so changes only the matches in between. */
  readonly besideBound: readonly number[] | undefined;
  /** Once a row is final by this column, nothing matches or retracts it. */
  readonly release: TimeIndex | undefined;
}

export interface JoinOptions {
  readonly kind: JoinKind;
  readonly sides: readonly [left: JoinInput, right: JoinInput];
  /** Each gets the left row followed by the right one. */
  readonly conditions: readonly Evaluate[];
}

type Side = 0 | 1;
type StoredRow = readonly [weight: number, matches: number, row: Row];

/** Changes with similar bounds that share one scan. */
const changesPerScan = 32;

export class JoinOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: JoinOptions;
  readonly #context: ChangeContext;
  readonly #changes = [new ChangeSet(), new ChangeSet()] as const;
  readonly #expiry: ExpiryIndex;

  constructor(options: JoinOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#expiry = new ExpiryIndex(context.store);
    this.inputs = this.#changes.map((changes) => bufferedInput(changes, context));
  }

  *flush(): Work {
    // The right side comes first, so that a left row is not padded just before its match arrives.
    for (const side of [1, 0] as const) {
      const { keys, required } = this.#options.sides[side];
      const keyOf = ({ row }: Change): string | null =>
        required.some((index) => row[index] === null) ? null : keyOfColumns(row, keys);
      for (const [key, changes] of Map.groupBy(this.#changes[side].take(), keyOf)) {
        if (key === null) for (const { row, weight } of changes) this.#emitAlone(side, row, weight, 0);
        else for (const some of this.#inScans(side, changes)) yield* this.#join(side, key, some);
        yield;
      }
    }
  }

  *expire(watermarkMs: number): Work {
    for (const key of this.#expiry.takeBefore(watermarkMs)) yield this.#context.store.put(key, undefined, true);
  }

  #inScans(side: Side, changes: Change[]): Change[][] {
    const { lowest, highest } = this.#options.sides[side];
    const bound = lowest ?? highest;
    if (bound === undefined || changes.length <= changesPerScan) return [changes];
    const sorted = consolidate(changes)
      .map((change) => ({ ...change, key: boundKey(change.row, bound) }))
      .sort((one, other) => compareKeys(one.key, other.key));
    return [...Map.groupBy(sorted, (_, index) => Math.floor(index / changesPerScan)).values()];
  }

  *#join(side: Side, key: string, changes: readonly Change[]): Work {
    const { kind, conditions, sides } = this.#options;
    const { store, emit } = this.#context;
    const other = (1 - side) as Side;
    const prefix = groupPrefix(other + key);
    const [first, last] = sortRangeOf(changes, sides[side]);
    const matches = changes.map(() => 0);
    for (const [storedKey, value] of first <= last || last === "" ? store.scan(prefix + first, prefix + last) : []) {
      const [storedWeight, before, stored] = value as StoredRow;
      let after = before;
      for (const [index, { row, weight }] of changes.entries()) {
        const joined = side === 0 ? row.concat(stored) : stored.concat(row);
        if (!conditions.every((condition) => condition(joined, weight * storedWeight) === true)) continue;
        if (kind !== "mark") emit(joined, weight * storedWeight);
        (matches[index] as number) += storedWeight;
        after += weight;
      }
      if (after !== before && this.#isPreserved(other)) {
        store.put(storedKey, [storedWeight, after, stored], true);
        if (before === 0 || after === 0) {
          this.#emitAlone(other, stored, -storedWeight, before);
          this.#emitAlone(other, stored, storedWeight, after);
        }
      }
      yield;
    }
    for (const [index, change] of changes.entries()) this.#keep(side, key, change, matches[index] ?? 0);
  }

  #keep(side: Side, joinKey: string, { row, weight }: Change, matches: number): void {
    const { store } = this.#context;
    const { sortedBy, release } = this.#options.sides[side];
    const key =
      groupPrefix(side + joinKey) + (sortedBy === undefined ? "" : sortKey(row[sortedBy] ?? null)) + rowId(row);
    const before = (store.get(key) as StoredRow | undefined)?.[0] ?? 0;
    const after = before + weight;
    store.put(key, after === 0 ? undefined : [after, matches, row], before !== 0);
    this.#emitAlone(side, row, weight, matches);
    if (release === undefined) return;
    if (before === 0) this.#expiry.add(finalAfterMs(row, release), key);
    else if (after === 0) this.#expiry.remove(finalAfterMs(row, release), key);
  }

  /** Whether the rows of the side are in the result without a match too. */
  #isPreserved(side: Side): boolean {
    const { kind } = this.#options;
    return kind === "full" || (side === 0 && kind !== "inner");
  }

  #emitAlone(side: Side, row: Row, weight: number, matches: number): void {
    const { kind, sides } = this.#options;
    if (!this.#isPreserved(side)) return;
    if (kind === "mark") this.#context.emit([...row, matches > 0], weight);
    else if (matches === 0) {
      const padding = new Array<SqlValue>(sides[(1 - side) as Side].width).fill(null);
      this.#context.emit(side === 0 ? row.concat(padding) : padding.concat(row), weight);
    }
  }
}

/** The sort keys between which the changes have an effect. An empty one is no bound. */
function sortRangeOf(changes: readonly Change[], { lowest, highest, besideBound }: JoinInput): [string, string] {
  const keysOf = (bound: JoinBound | undefined): string[] =>
    bound === undefined ? [] : changes.map(({ row }) => boundKey(row, bound)).sort();
  const isMove = besideBound !== undefined && isUpdateKeeping(changes, besideBound);
  const moved = isMove ? (lowest ?? highest) : undefined;
  return [keysOf(moved ?? lowest)[0] ?? "", keysOf(moved ?? highest).at(-1) ?? ""];
}

function boundKey(row: Row, { index, offset }: JoinBound): string {
  const value = row[index] ?? null;
  return sortKey(offset === 0 ? value : BigInt(value as number | bigint) + BigInt(offset));
}

function isUpdateKeeping([one, other, third]: readonly Change[], columns: readonly number[]): boolean {
  if (one === undefined || other === undefined || third !== undefined || one.weight !== -other.weight) return false;
  return rowText(pickColumns(one.row, columns)) === rowText(pickColumns(other.row, columns));
}
