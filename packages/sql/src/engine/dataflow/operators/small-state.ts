/**
 * Fast paths for the operators of a one-off SELECT. Most of its joins, top-Ns and groups get a few rows, and only
 * insertions (weight 1). A small operator keeps these rows as plain objects, which costs a fraction of a store's keys
 * and pages. After a retraction (weight -1), or with too many rows, the general operator takes over. It gets the
 * earlier rows again to build its state, and its results for them are dropped, since those were emitted already.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { Accumulator, CountedValue } from "../../../language/postgresql/functions/accumulator.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import { byKey } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { compareRows, keyOfColumns, mapKeyOfColumns, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import type { OperatorContext, OperatorNode } from "../nodes.ts";
import type { AggregateOptions } from "./aggregate.ts";
import type { JoinOptions } from "./join.ts";
import { type ChangeOperator, concatRows, type Emit, forEachIncrementally, type Work } from "./operator.ts";

/**
 * Takes the rows that each input has inserted since the last call. Returns undefined, and emits nothing, to give up.
 */
export type SmallOperator = (inputs: readonly (readonly Change[])[]) => Work | undefined;

const smallBytesMax = 512 * 1024;
/** A yield passes several generators, which costs more than the work for one row. */
const rowsPerYield = 8;

export class SmallStateOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #node: OperatorNode;
  readonly #context: OperatorContext;
  readonly #small: SmallOperator;
  #general: ChangeOperator | undefined;
  /** For each input, the rows that the small operator has processed, and the rows that wait for the next flush. */
  #taken: readonly (readonly Change[])[];
  #waiting: readonly Change[][];
  #bytes = 0;
  #hasOnlyInsertions = true;

  constructor(node: OperatorNode, small: SmallOperator, context: OperatorContext) {
    this.#node = node;
    this.#small = small;
    this.#context = context;
    this.#taken = node.inputs.map(() => []);
    this.#waiting = node.inputs.map(() => []);
    this.inputs = node.inputs.map((_, input) => (row, weight) => this.#add(input, row, weight));
  }

  *flush(): Work {
    const waiting = this.#waiting;
    if (waiting.some(({ length }) => length > 0)) {
      this.#waiting = waiting.map(() => []);
      const work = this.#hasOnlyInsertions && this.#bytes <= smallBytesMax ? this.#small(waiting) : undefined;
      if (work !== undefined) this.#taken = this.#taken.map((changes, input) => changes.concat(waiting[input] ?? []));
      yield* work ?? this.#handOver(waiting);
    }
    if (this.#general?.flush !== undefined) yield* this.#general.flush();
  }

  #add(input: number, row: Row, weight: number): void {
    if (this.#general !== undefined) {
      (this.#general.inputs[input] as Emit)(row, weight);
      return;
    }
    const bytes = estimateBytes(row);
    this.#waiting[input]?.push({ row, weight });
    this.#hasOnlyInsertions &&= weight === 1;
    this.#bytes += bytes;
    this.#context.buffer(bytes);
  }

  *#handOver(waiting: readonly (readonly Change[])[]): Work {
    const { emit, report, buffer } = this.#context;
    let isRepeating = true;
    const general = this.#node.create({
      ...this.#context,
      emit: (row, weight) => (isRepeating ? undefined : emit(row, weight)),
      report: (...error) => (isRepeating ? undefined : report(...error)),
      // The earlier and the waiting rows are counted already.
      buffer: (bytes) => this.#general && buffer(bytes),
    });
    const pass = (inputs: typeof waiting): void => {
      for (const [input, changes] of inputs.entries())
        for (const { row, weight } of changes) (general.inputs[input] as Emit)(row, weight);
    };
    pass(this.#taken);
    this.#taken = [];
    yield* general.flush?.() ?? [];
    isRepeating = false;
    pass(waiting);
    this.#general = general;
  }
}

interface JoinedRow {
  readonly row: Row;
  hasMatch: boolean;
}

/** The rows of both sides that have one key. */
type JoinedGroup = [JoinedRow[] | undefined, JoinedRow[] | undefined];

const noRows: readonly JoinedRow[] = [];

/** A hash join for all kinds but FULL JOIN. A mark join emits each left row with a boolean for "has a match". */
export function smallJoin(options: JoinOptions, emit: Emit): SmallOperator {
  const join = new HashJoin(options, emit);
  return (inputs) => join.add(inputs);
}

class HashJoin {
  readonly #options: JoinOptions;
  readonly #emit: Emit;
  readonly #groups = new Map<string | number, JoinedGroup>();
  readonly #padding: Row;

  constructor(options: JoinOptions, emit: Emit) {
    this.#options = options;
    this.#emit = emit;
    this.#padding = newRow(options.sides[1].width);
  }

  *add(inputs: readonly (readonly Change[])[]): Work {
    // The right side comes first, so that a left row is not padded just before its match arrives.
    for (const side of [1, 0] as const) {
      const changes = inputs[side] as readonly Change[];
      for (let at = 0; at < changes.length; at++) {
        const own = { row: (changes[at] as Change).row, hasMatch: false };
        const group = this.#groupOf(own.row, side);
        const others = group[side === 0 ? 1 : 0] ?? noRows;
        for (let index = 0; index < others.length; index++) {
          if (side === 0) this.#pair(own, others[index] as JoinedRow, false);
          else this.#pair(others[index] as JoinedRow, own, true);
          // The size of the input bounds the first matches, but not the further matches of a row.
          if (index > 0) yield;
        }
        // Most keys have one row, and `push` would reserve memory for 17.
        if (group[side] === undefined) group[side] = [own];
        else group[side].push(own);
        if (side === 0) this.#emitLeft(own.row, own.hasMatch, 1);
        if (at % rowsPerYield === 0) yield;
      }
    }
  }

  #pair(left: JoinedRow, right: JoinedRow, wasLeftEmitted: boolean): void {
    const { kind, conditions } = this.#options;
    const joined = concatRows(left.row, right.row);
    for (const condition of conditions) if (condition(joined, 1) !== true) return;
    if (kind !== "mark") this.#emit(joined, 1);
    if (wasLeftEmitted && !left.hasMatch) {
      this.#emitLeft(left.row, false, -1);
      this.#emitLeft(left.row, true, 1);
    }
    left.hasMatch = true;
  }

  #emitLeft(row: Row, hasMatch: boolean, weight: number): void {
    const { kind } = this.#options;
    if (kind === "mark") this.#emit(concatRows(row, [hasMatch]), weight);
    else if (kind === "left" && !hasMatch) this.#emit(concatRows(row, this.#padding), weight);
  }

  #groupOf(row: Row, side: 0 | 1): JoinedGroup {
    const { keys, required } = this.#options.sides[side];
    for (const index of required) if (row[index] === null) return [undefined, undefined];
    const key = mapKeyOfColumns(row, keys);
    const group = this.#groups.getOrInsertComputed(key, () => [undefined, undefined]);
    return group;
  }
}

/**
 * Aggregates groups that each arrive as one partial result. Emits them in the order of their keys, as a store would.
 */
export function smallAggregate({ keyCount, calls }: AggregateOptions, emit: Emit): SmallOperator {
  const keys = Array.from({ length: keyCount }, (_, index) => index);
  const known = new Set<string | number>();
  return ([partials = []]) => {
    const groups: { readonly key: string; readonly row: Row }[] = [];
    for (const { row: partial } of partials) {
      const id = mapKeyOfColumns(partial, keys);
      if (known.has(id) || (partial[keyCount] as number) <= 0) return undefined;
      known.add(id);
      const row = newRow(keyCount + calls.length);
      for (let at = 0; at < row.length; at++) {
        const call = at < keyCount ? undefined : calls[at - keyCount];
        const value = call === undefined ? partial[at] : tryResultOf(call.accumulator, partial[at + 1] ?? null);
        if (value === undefined) return undefined;
        row[at] = value;
      }
      groups.push({ key: groupPrefix(keyOfColumns(partial, keys)), row });
    }
    return forEachIncrementally(groups.sort(byKey), ({ row }) => emit(row, 1));
  };
}

/** Leaves errors and repeated values to the general operator. So the size of a partial result limits that of a list. */
function tryResultOf(accumulator: Accumulator, partial: SqlValue): SqlValue | undefined {
  try {
    if (accumulator.kind === "fold") return accumulator.result(accumulator.merge(accumulator.initial, partial));
    if (accumulator.kind !== "list") return undefined;
    const values = (partial as readonly CountedValue[]).map((counted) => ({
      key: accumulator.keyOf(counted[0]),
      counted,
    }));
    const areDistinct = values
      .sort(byKey)
      .every(({ key, counted }, at) => counted[1] === 1 && key !== values[at + 1]?.key);
    return areDistinct ? accumulator.result(values.map(({ counted }) => counted)) : undefined;
  } catch {
    return undefined;
  }
}

/** A top-N of a single partition whose rows all arrive at once. It appends each row's number, or else NULL. */
export function smallTop(order: readonly SortIndex[], limit: number, isNumbered: boolean, emit: Emit): SmallOperator {
  let hasRun = false;
  const compare = (one: Change, other: Change): number => compareRows(one.row, other.row, order);
  return ([changes = []]) => {
    if (hasRun) return undefined;
    hasRun = true;
    const sorted = changes.toSorted(compare);
    // The order ends with a unique key, so a tie is the same row on two paths.
    const hasTies = sorted.some((change, at) => at > 0 && compare(sorted[at - 1] as Change, change) === 0);
    return hasTies ? undefined : emitNumbered(sorted.slice(0, Math.max(0, limit)), isNumbered, emit);
  };
}

function* emitNumbered(changes: readonly Change[], isNumbered: boolean, emit: Emit): Work {
  for (let at = 0; at < changes.length; at++) {
    emit(concatRows((changes[at] as Change).row, [isNumbered ? at + 1 : null]), 1);
    if (at % rowsPerYield === 0) yield;
  }
}
