/**
 * The window functions, such as `rank`, `lag` and `sum(…) OVER (…)`. The operator in
 * `engine/dataflow/operators/ordered.ts` walks the sorted rows of a partition, and keeps a state for each row, which
 * can build on the previous row's state.
 *
 * After a change, the operator recomputes as few rows as possible. It goes back while `seesLater` says that a row can
 * depend on the changed row. It then goes forward until a state stays the same and `seesEarlier` is false. Either test
 * may say true too often, but a wrong false leaves a wrong result. Numbers such as `value` are column positions.
 */
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { Fold } from "./accumulator.ts";

/** Returns the row at a distance from the current one; undefined outside the partition. */
export type RowAt = (distance: number) => Row | undefined;

/** `distance` is negative if the other row is earlier. */
export type RowRelation = (row: Row, other: Row, distance: number) => boolean;

export interface WindowFunction<State extends SqlValue = SqlValue> {
  /** `previous` is undefined for the first row. */
  stateOf(rowAt: RowAt, previous: State | undefined): State;
  result(state: State): SqlValue;
  /** Whether `row` can depend on `later`, given that the following row, `next`, does. Unset if no row looks ahead. */
  readonly seesLater?: (row: Row, later: Row, distance: number, next: Row) => boolean;
  /** Whether a row can depend on an earlier one other than through the previous row and its state. */
  readonly seesEarlier?: RowRelation | undefined;
}

/** Each relation tells whether another row is within that bound of the current row's frame. */
export interface Frame {
  /** Undefined if the frame begins with the partition. */
  readonly isFromStart: RowRelation | undefined;
  readonly isUpToEnd: RowRelation;
}

type Ranks = readonly [rowNumber: number, rank: number];

export const rowNumber: WindowFunction<number> = {
  stateOf: (_rowAt, previous = 0) => previous + 1,
  result: (state) => state,
};

export function rank(arePeers: RowRelation): WindowFunction<Ranks> {
  return {
    stateOf: (rowAt, [number, last] = [0, 0]) => [number + 1, followsPeer(rowAt, arePeers) ? last : number + 1],
    result: (state) => state[1],
  };
}

export function denseRank(arePeers: RowRelation): WindowFunction<number> {
  return { stateOf: (rowAt, last = 0) => (followsPeer(rowAt, arePeers) ? last : last + 1), result: (state) => state };
}

function followsPeer(rowAt: RowAt, arePeers: RowRelation): boolean {
  const previous = rowAt(-1);
  return previous !== undefined && arePeers(rowAt(0) as Row, previous, -1);
}

/** LAG for a negative offset, and LEAD for a positive one. */
export function shiftedValue(offset: number, value: number, fallback: number | undefined): WindowFunction {
  return {
    stateOf(rowAt) {
      const other = rowAt(offset);
      return (other === undefined ? rowAt(0)?.[fallback ?? -1] : other[value]) ?? null;
    },
    result: (state) => state,
    ...(offset > 0 && { seesLater: (_row, _later, distance) => distance <= offset }),
    seesEarlier: (_row, _earlier, distance) => distance >= offset,
  };
}

/** A frame is folded in order, so its parts are never merged. */
export type FrameFold<State extends SqlValue = SqlValue> = Pick<Fold<State>, "initial" | "add" | "result">;

/** Finds the value at a position of the frame. Values come in tuples, because `frameAggregate` would skip a NULL. */
export function nthValue(position: number): FrameFold<readonly [count: number, last: SqlValue]> {
  return {
    initial: [0, null],
    add: (state, tuple) => (state[0] === position ? state : [state[0] + 1, (tuple as Row)[0] ?? null]),
    result: ([count, last]) => (count === position ? last : null),
  };
}

/** `end` is the distance of the first row after the frame. */
type FrameState = readonly [folded: SqlValue, end: number];

/** Folds the column `value` over each row's frame, in order. NULL is left out. */
export function frameAggregate(
  fold: FrameFold,
  value: number,
  { isFromStart, isUpToEnd }: Frame,
): WindowFunction<FrameState> {
  return {
    stateOf(rowAt, previous) {
      const row = rowAt(0) as Row;
      const holds = (relation: RowRelation, distance: number): boolean => {
        const other = rowAt(distance);
        return other !== undefined && relation(row, other, distance);
      };
      // A frame from the partition's start continues the previous one.
      let [state, end] =
        isFromStart === undefined && previous !== undefined ? [previous[0], previous[1] - 1] : [fold.initial, 0];
      if (isFromStart !== undefined) while (holds(isFromStart, end - 1)) end--;
      for (; holds(isUpToEnd, end); end++) {
        const item = rowAt(end)?.[value] ?? null;
        if (item !== null && (isFromStart === undefined || holds(isFromStart, end))) state = fold.add(state, item, 1);
      }
      return [state, end];
    },
    result: (state) => fold.result(state[0]),
    seesLater: isUpToEnd,
    // A frame that ends before its row reaches a change only later.
    seesEarlier: isFromStart ?? ((row, earlier, distance) => !isUpToEnd(row, earlier, distance)),
  };
}

/** The start or the end of each row's session. A session ends `gapMs` after its last row. */
export function sessionBound(bound: "start" | "end", time: number, gapMs: number): WindowFunction<number> {
  const areLinked = (row: Row | undefined, next: Row | undefined): boolean =>
    row !== undefined && next !== undefined && (next[time] as number) - (row[time] as number) <= gapMs;
  return {
    stateOf(rowAt, previous) {
      if (previous !== undefined && areLinked(rowAt(-1), rowAt(0))) return previous;
      if (bound === "start") return rowAt(0)?.[time] as number;
      let last = 0;
      while (areLinked(rowAt(last), rowAt(last + 1))) last++;
      return (rowAt(last)?.[time] as number) + gapMs;
    },
    result: (state) => state,
    ...(bound === "end" && { seesLater: (row, _later, _distance, next) => areLinked(row, next) }),
  };
}
