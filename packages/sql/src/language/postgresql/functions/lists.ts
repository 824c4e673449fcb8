/**
 * The results of aggregate functions that need all values of a group in order, such as `array_agg` and percentiles.
 * They get `CountedValues`: each distinct value with its number of rows, sorted. For a list, a value is a *tuple* of
 * the function's arguments and the values of its ORDER BY.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import type { SecondDigits } from "../../../common/values/microseconds.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import { addIntervals, multiplyInterval } from "../expressions/intervals.ts";
import type { CountedValue, CountedValues, Fold, ListMeter } from "./accumulator.ts";

/** A view's result must fit into a record with the rest of its row. */
export const listBytesMax: number = 1024 * 1024;
/** In a SELECT that runs once. The text of such a list is still below the engine's limit for strings. */
export const oneOffListBytesMax: number = 128 * 1024 * 1024;

/** A percentile reads more values twice, instead of keeping them. */
const keptValuesMax = 100_000;

export interface ListOptions {
  readonly isDistinct: boolean;
  /** So many items of a tuple go into the list. The others sort it. */
  readonly width: number;
  readonly bytesMax: number;
}

/** Returns an item for each tuple, repeated by its count. Throws if they are too large for one value. */
export function listItems<Item>(
  values: CountedValues,
  options: ListOptions,
  itemOf: (tuple: Row, index: number) => Item,
): Item[] {
  const items: Item[] = [];
  let bytes = 0;
  for (const [tuple, count] of values)
    for (let left = options.isDistinct ? 1 : count; left > 0; left--) {
      bytes = requireListBytes(bytes + bytesOfTuple(tuple as Row, options), options);
      items.push(itemOf(tuple as Row, items.length));
    }
  return items;
}

/** `copies` of the list exist at once. Each of its items has `extraBytes` beside its value, as for names in JSON. */
export function listMeter(options: ListOptions, copies: number, extraBytes: number): ListMeter {
  type Size = readonly [items: number, bytes: number];
  return {
    resize(size, tuple, before, after): Size {
      const [items, bytes] = (size ?? [0, 0]) as Size;
      const added = options.isDistinct ? Math.sign(after) - Math.sign(before) : after - before;
      return [items + added, requireListBytes(bytes + added * bytesOfTuple(tuple as Row, options), options)];
    },
    workBytes(size) {
      const [items, bytes] = (size ?? [0, 0]) as Size;
      return copies * (bytes + items * extraBytes);
    },
  };
}

function bytesOfTuple(tuple: Row, { width }: ListOptions): number {
  let bytes = 0;
  for (let index = 0; index < width; index++) bytes += estimateBytes(tuple[index] ?? null);
  return bytes;
}

function requireListBytes(bytes: number, { bytesMax }: ListOptions): number {
  if (bytes <= bytesMax) return bytes;
  throw conditionError("program_limit_exceeded", `The group's values need more than the limit of ${bytesMax} bytes.`);
}

export function continuousPercentile(values: CountedValues, fraction: number, digits: SecondDigits): SqlValue {
  const { all, total } = withTotal(values);
  if (total === 0) return null;
  const position = fraction * (total - 1);
  const [low, high] = valuesAround(all, position);
  if (typeof low !== "number" || typeof high !== "number")
    return addIntervals(low, multiplyInterval(addIntervals(high, low, -1), position % 1, digits));
  return low === high ? low : low + (position % 1) * (high - low);
}

export function discretePercentile(values: CountedValues, fraction: number): SqlValue {
  const { all, total } = withTotal(values);
  return valuesAround(all, Math.max(0, Math.ceil(fraction * total) - 1))[0];
}

/** The value of a scalar subquery, given its rows. `at` is its position in a row. Throws if there are several rows. */
export function onlyValue([first, second]: CountedValues, at = 0): SqlValue {
  if (first === undefined) return null;
  if (second !== undefined || first[1] > 1)
    throw conditionError("cardinality_violation", "The subquery returns more than one row.");
  return (first[0] as Row)[at] ?? null;
}

export function mostFrequent(values: CountedValues): SqlValue {
  let most: CountedValue = [null, 0];
  for (const each of values) if (each[1] > most[1]) most = each;
  return most[0];
}

function withTotal(values: CountedValues): { readonly all: CountedValues; readonly total: number } {
  const kept: CountedValue[] = [];
  let total = 0;
  for (const each of values) {
    total += each[1];
    if (kept.length < keptValuesMax) kept.push(each);
  }
  return { all: kept.length < keptValuesMax ? kept : values, total };
}

/** Both are the same value if the position is an integer. */
function valuesAround(values: CountedValues, position: number): readonly [low: SqlValue, high: SqlValue] {
  let [passed, low]: [number, SqlValue] = [0, null];
  for (const [value, count] of values) {
    if (passed <= position) low = value;
    passed += count;
    if (passed > Math.ceil(position)) return [low, value];
  }
  return [null, null];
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
