/** COLLECT_LIST, COLLECT_SET, HISTOGRAM and the like: functions that return the values of a group. */

import { isSameValue } from "../../../common/values/comparing.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type AggregateFunction, aggregate } from "../sql-function.ts";

/** Values stored for each group; further ones are dropped as in ksqlDB, and reported. */
const keptValuesMax = 1_000;

type Counts = ReadonlyMap<string, number>;

/** The distinct values, the number of rows with each, and the number of rows whose value is not stored. */
type Found = readonly [values: Row, counts: readonly number[], others: number];

export const collectionAggregateFunctions: readonly AggregateFunction[] = [
  aggregate(
    "COLLECT_LIST",
    ["T"],
    "ARRAY<T>",
    {
      initial: (): Row => [],
      add: (list: Row, value: SqlValue) => (list.length < keptValuesMax ? [...list, value] : full(list)),
      subtract: (list: Row, value: SqlValue) => {
        const index = list.findLastIndex((item) => isSameValue(item, value));
        return index < 0 ? list : list.toSpliced(index, 1);
      },
      merge: (one, other) => {
        const both = [...one, ...other];
        return both.length > keptValuesMax ? full(both.slice(0, keptValuesMax)) : both;
      },
      result: (list) => list,
    },
    { description: `An array of all values, up to ${keptValuesMax}.` },
  ),
  aggregate(
    "COLLECT_SET",
    ["T"],
    "ARRAY<T>",
    {
      initial: (): Row => [],
      add: (set: Row, value: SqlValue) => withValue(set, value),
      merge: (one, other) => other.reduce<Row>(withValue, one),
      result: (set) => set,
    },
    { description: `An array of the distinct values, up to ${keptValuesMax}.` },
  ),
  aggregate(
    "HISTOGRAM",
    ["VARCHAR"],
    "MAP<VARCHAR, BIGINT>",
    {
      initial: (): Counts => new Map(),
      add: (counts: Counts, value: string | null) => counted(counts, value, 1),
      subtract: (counts: Counts, value: string | null) => counted(counts, value, -1),
      merge: (one, other) => [...other].reduce((counts, [value, count]) => counted(counts, value, count), one),
      result: (counts) => counts,
    },
    { description: `The number of occurrences of each value, for up to ${keptValuesMax} distinct ones.` },
  ),
  aggregate(
    "ATTR",
    ["T"],
    "T",
    {
      initial: (): Found => [[], [], 0],
      add: (found: Found, value: SqlValue) => changedFound(found, value, 1),
      subtract: (found: Found, value: SqlValue) => changedFound(found, value, -1),
      merge: (one, [values, counts, others]): Found => {
        const [keptValues, keptCounts, keptOthers] = values.reduce<Found>(
          (found, value, index) => changedFound(found, value, counts[index] ?? 0),
          one,
        );
        return [keptValues, keptCounts, keptOthers + others];
      },
      result: ([values, , others]) => (values.length === 1 && others === 0 ? (values[0] ?? null) : null),
    },
    { description: "The value, if all rows have the same one; otherwise NULL." },
  ),
];

/** Reports that a value is dropped, and returns the state. */
function full<State>(state: State): State {
  reportValueLoss(`A group keeps at most ${keptValuesMax} values, so further ones are dropped.`);
  return state;
}

function withValue(set: Row, value: SqlValue): Row {
  if (set.some((item) => isSameValue(item, value))) return set;
  return set.length < keptValuesMax ? [...set, value] : full(set);
}

function counted(counts: Counts, value: string | null, by: number): Counts {
  const before = value === null ? undefined : counts.get(value);
  if (value === null || (before === undefined && by < 0)) return counts;
  if (before === undefined && counts.size >= keptValuesMax) return full(counts);
  const changed = new Map(counts);
  const count = (before ?? 0) + by;
  if (count > 0) changed.set(value, count);
  else changed.delete(value);
  return changed;
}

function changedFound([values, counts, others]: Found, value: SqlValue, by: number): Found {
  const index = values.findIndex((item) => isSameValue(item, value));
  if (index < 0) {
    if (by < 0) return [values, counts, others + by];
    return values.length >= keptValuesMax
      ? full<Found>([values, counts, others + by])
      : [[...values, value], [...counts, by], others];
  }
  const count = (counts[index] ?? 0) + by;
  return count > 0
    ? [values, counts.with(index, count), others]
    : [values.toSpliced(index, 1), counts.toSpliced(index, 1), others];
}
