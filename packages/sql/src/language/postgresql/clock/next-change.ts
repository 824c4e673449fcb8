/**
 * Searches the next time at which an expression with `now()` changes, so that a view can schedule its row. The search
 * evaluates the expression at trial times, so no function needs an inverse.
 *
 * A comparison has a `moving` side, which is monotonic in the clock, and a `fixed` one. Its *state* is its result at a
 * time. The moving side may have short *setbacks*, as when local time repeats an hour. `Motion` bounds their length.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import { testOf } from "../expressions/comparisons.ts";
import { comparedType, unify } from "../expressions/conversions.ts";
import { tryEvaluate } from "../expressions/evaluation.ts";
import { dayMs, floorTo } from "../expressions/times.ts";
import { atTime, type NextChange } from "./clock-columns.ts";
import type { Motion } from "./motion.ts";

type StateAt = (timeMs: number) => unknown;

/** In the year 2248. Rows that are valid until 9999 need no state. */
const horizonMs = 2 ** 43;
/** A value that changes more rarely is looked at again at multiples of this. */
const lookAheadMs = 400 * dayMs;

/** For `moving < fixed` or `moving > fixed`. */
export function nextCrossing(
  operator: "<" | ">",
  operands: readonly [moving: CompiledExpression, fixed: CompiledExpression],
  motion: Motion,
): NextChange {
  const { type, values } = unify(operands, comparedType);
  const [moving, fixed] = values;
  const test = testOf(operator, type);
  let [lastMs, lastDistanceMs] = [0, 0];
  return (row, nowMs) => {
    const bound = valueOrNull(fixed, row);
    if (bound === null) return Number.POSITIVE_INFINITY;
    const stateAt: StateAt = (timeMs) => {
      const value = valueOrNull(moving, atTime(row, timeMs));
      return value === null ? null : test(value, bound);
    };
    // Most rows change when the previous one does, or equally long after their own time.
    const ownMs = typeof bound === "number" ? Math.floor(bound) : 0;
    const guesses = [lastMs - 1, lastMs, ownMs + lastDistanceMs - 1, ownMs + lastDistanceMs];
    const foundMs = firstChange(stateAt, nowMs, motion, guesses);
    if (foundMs <= horizonMs) [lastMs, lastDistanceMs] = [foundMs, foundMs - ownMs];
    return foundMs;
  };
}

/** For a value that is the same for all rows, and changes only at multiples of the period. */
export function nextPeriod(value: CompiledExpression, periodMs: number): NextChange {
  let [fromMs, untilMs] = [0, 0];
  return (row, nowMs) => {
    if (nowMs >= fromMs && nowMs < untilMs) return untilMs;
    const current = valueOrNull(value, atTime(row, nowMs));
    fromMs = floorTo(nowMs, periodMs);
    untilMs = fromMs + periodMs;
    while (untilMs % lookAheadMs !== 0 && isIdentical(current, valueOrNull(value, atTime(row, untilMs))))
      untilMs += periodMs;
    return untilMs;
  };
}

/** An error counts as NULL here. The operator reports the error when its time has come. */
const valueOrNull = ({ evaluate }: CompiledExpression, row: Row): SqlValue => tryEvaluate(evaluate, row) ?? null;

/** With setbacks, any change is near the first one. Around it, each monotonic piece is searched in turn. */
function firstChange(stateAt: StateAt, nowMs: number, motion: Motion, guesses: readonly number[]): number {
  const { setbackMs, setbackGridMs: gridMs } = motion;
  const anyMs = bisect(stateAt, nowMs - setbackMs, horizonMs, guesses);
  if (setbackMs === 0 || anyMs > horizonMs) return anyMs;
  const state = stateAt(nowMs);
  for (let startMs = Math.max(nowMs, anyMs - setbackMs); startMs <= anyMs + setbackMs;) {
    if (stateAt(startMs) !== state) return startMs;
    const endMs = floorTo(startMs, gridMs) + gridMs;
    if (stateAt(endMs - 1) !== state) return bisect(stateAt, startMs, endMs - 1, [anyMs - 1, anyMs]);
    startMs = endMs;
  }
  return firstChange(stateAt, anyMs + setbackMs, motion, []);
}

/** Returns a time at which the state of `firstMs` ends; infinite if `lastMs` has that state too. */
function bisect(stateAt: StateAt, firstMs: number, lastMs: number, guesses: readonly number[]): number {
  const state = stateAt(firstMs);
  if (firstMs >= lastMs || stateAt(lastMs) === state) return Number.POSITIVE_INFINITY;
  let [lowMs, highMs] = [firstMs, lastMs];
  for (let tries = 0; highMs - lowMs > 1; tries++) {
    const timeMs = guesses[tries] ?? Math.floor((lowMs + highMs) / 2);
    if (!(timeMs > lowMs && timeMs < highMs)) continue;
    if (stateAt(timeMs) === state) lowMs = timeMs;
    else highMs = timeMs;
  }
  return highMs;
}
