/** The results of aggregate functions that need all values of a group in order. */

import { conditionError } from "../../../common/parser/sql-state.ts";
import type { SecondDigits } from "../../../common/values/microseconds.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import { addIntervals, multiplyInterval } from "../expressions/intervals.ts";
import type { CountedValue, CountedValues, Fold } from "./accumulator.ts";

/** A view's result must fit into a record with the rest of its row. */
export const listBytesMax: number = 1024 * 1024;
/** In a SELECT that runs once. The text of such a list is still below the engine's limit for strings. */
export const oneOffListBytesMax: number = 128 * 1024 * 1024;

/** Repeats each tuple by its count. Throws if their first `width` items are too large for one value. */
export function listedTuples(values: CountedValues, isDistinct: boolean, width: number, bytesMax: number): Row[] {
  const tuples: Row[] = [];
  let bytes = 0;
  for (const [tuple, count] of values)
    for (let left = isDistinct ? 1 : count; left > 0; left--) {
      for (let index = 0; index < width; index++) bytes += estimateBytes((tuple as Row)[index] ?? null);
      if (bytes > bytesMax)
        throw conditionError(
          "program_limit_exceeded",
          `The group's values need more than the limit of ${bytesMax} bytes.`,
        );
      tuples.push(tuple as Row);
    }
  return tuples;
}

export function continuousPercentile(values: CountedValues, fraction: number, digits: SecondDigits): SqlValue {
  const all = [...values];
  if (all.length === 0) return null;
  const position = fraction * (totalOf(all) - 1);
  const [low, high] = [valueAt(all, Math.floor(position)), valueAt(all, Math.ceil(position))];
  if (typeof low !== "number" || typeof high !== "number")
    return addIntervals(low, multiplyInterval(addIntervals(high, low, -1), position % 1, digits));
  return low === high ? low : low + (position % 1) * (high - low);
}

export function discretePercentile(values: CountedValues, fraction: number): SqlValue {
  const all = [...values];
  return valueAt(all, Math.max(0, Math.ceil(fraction * totalOf(all)) - 1));
}

export function mostFrequent(values: CountedValues): SqlValue {
  let most: CountedValue = [null, 0];
  for (const each of values) if (each[1] > most[1]) most = each;
  return most[0];
}

function totalOf(values: readonly CountedValue[]): number {
  return values.reduce((total, [, count]) => total + count, 0);
}

function valueAt(values: readonly CountedValue[], position: number): SqlValue {
  let passed = 0;
  for (const [value, count] of values) {
    passed += count;
    if (passed > position) return value;
  }
  return null;
}

/** For OVER, whose rows come in order. The state is null once the list is too large to be stored with each row. */
export function listFold(result: (values: CountedValues) => SqlValue): Fold<Row | null> {
  const bytesMax = listBytesMax / 4;
  const merge = (one: Row | null, other: Row | null): Row | null =>
    one && other && estimateBytes(one) < bytesMax ? one.concat(other) : null;
  return {
    kind: "fold",
    initial: [],
    add: (list, value) => merge(list, [value]),
    merge,
    result(list) {
      if (list === null)
        throw conditionError(
          "program_limit_exceeded",
          `The frame's values need more than the limit of ${bytesMax} bytes.`,
        );
      return result(list.map((value) => [value, 1]));
    },
  };
}
