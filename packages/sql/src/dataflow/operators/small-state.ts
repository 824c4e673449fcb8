/**
 * Most joins and top-Ns of a one-off SELECT get a few rows, and no retraction. They keep these as plain objects, which
 * costs a fraction of a store's keys and pages. For any other input the general operator takes over: it gets the earlier
 * rows again, and its results for them are dropped.
 */

import type { Change } from "../../storage/change-set.ts";
import { compareRows, keyOfColumns, type SortIndex } from "../../storage/sort-keys.ts";
import { newRow } from "../../values/new-row.ts";
import type { Row } from "../../values/sql-value.ts";
import { estimateBytes } from "../../values/value-bytes.ts";
import type { OperatorStep, StepContext } from "../steps.ts";
import type { JoinOptions } from "./join.ts";
import { type ChangeOperator, concatRows, type Emit, type Work } from "./operator.ts";

/** Takes the rows that each input has inserted since the last call. Returns undefined, without a result, if it cannot. */
export type SmallOperator = (inputs: readonly (readonly Change[])[]) => Work | undefined;

const smallBytesMax = 512 * 1024;

export class SmallStateOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #step: OperatorStep;
  readonly #context: StepContext;
  readonly #small: SmallOperator;
  #general: ChangeOperator | undefined;
  /** Both by input. */
  #taken: readonly (readonly Change[])[];
  #waiting: readonly Change[][];
  #bytes = 0;
  #hasOnlyInsertions = true;

  constructor(step: OperatorStep, small: SmallOperator, context: StepContext) {
    this.#step = step;
    this.#small = small;
    this.#context = context;
    this.#taken = step.inputs.map(() => []);
    this.#waiting = step.inputs.map(() => []);
    this.inputs = step.inputs.map((_, input) => (row, weight) => this.#add(input, row, weight));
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
    const general = this.#step.create({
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

/** A hash join. It is no full join. */
export function smallJoin({ kind, sides, conditions }: JoinOptions, emit: Emit): SmallOperator {
  const groups = new Map<string, readonly [JoinedRow[], JoinedRow[]]>();
  const padding = newRow(sides[1].width);

  function emitLeft(row: Row, hasMatch: boolean, weight: number): void {
    if (kind === "mark") emit(concatRows(row, [hasMatch]), weight);
    else if (kind === "left" && !hasMatch) emit(concatRows(row, padding), weight);
  }

  function groupOf(row: Row, side: 0 | 1): readonly [JoinedRow[], JoinedRow[]] {
    const { keys, required } = sides[side];
    if (required.some((index) => row[index] === null)) return [[], []];
    const key = keyOfColumns(row, keys);
    let group = groups.get(key);
    if (group === undefined) {
      group = [[], []];
      groups.set(key, group);
    }
    return group;
  }

  return function* (inputs) {
    // The right side comes first, so that a left row is not padded just before its match arrives.
    for (const side of [1, 0] as const)
      for (const { row } of inputs[side] ?? []) {
        const [group, own] = [groupOf(row, side), { row, hasMatch: false }];
        for (const other of group[side === 0 ? 1 : 0]) {
          const [left, right] = side === 0 ? [own, other] : [other, own];
          const joined = concatRows(left.row, right.row);
          if (conditions.every((condition) => condition(joined, 1) === true)) {
            if (kind !== "mark") emit(joined, 1);
            if (side === 1 && !left.hasMatch) {
              emitLeft(left.row, false, -1);
              emitLeft(left.row, true, 1);
            }
            left.hasMatch = true;
          }
          yield;
        }
        group[side].push(own);
        if (side === 0) emitLeft(row, own.hasMatch, 1);
        yield;
      }
  };
}

/** The first rows of a single partition, which arrive at once. It appends their numbers, or else NULL. */
export function smallTop(order: readonly SortIndex[], limit: number, isNumbered: boolean, emit: Emit): SmallOperator {
  let hasRun = false;
  const compare = (one: Change, other: Change): number => compareRows(one.row, other.row, order);

  function* emitFirst(sorted: readonly Change[]): Work {
    for (let at = 0; at < sorted.length && at + 1 <= limit; at++)
      yield emit(concatRows((sorted[at] as Change).row, [isNumbered ? at + 1 : null]), 1);
  }

  return ([changes = []]) => {
    if (hasRun) return undefined;
    hasRun = true;
    const sorted = changes.toSorted(compare);
    // The order ends with a unique key, so a tie is the same row on two paths.
    const hasTies = sorted.some((change, at) => at > 0 && compare(sorted[at - 1] as Change, change) === 0);
    return hasTies ? undefined : emitFirst(sorted);
  };
}
