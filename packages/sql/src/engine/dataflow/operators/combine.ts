/**
 * The first half of GROUP BY. It sums up the changes of each group in memory, so that only one partial result for each
 * group and flush crosses the repartition. A change is a row with a weight: 1 inserts the row, and -1 retracts it.
 *
 * For `SUM(n) GROUP BY k`, inserting (a, 5) and (a, 2) and retracting (a, 1) gives the partial result `[a, 1, 6]`: one
 * more row, and a sum that grows by 6. A *fold* such as SUM passes its state. Other calls pass values with counts.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import type { Accumulator } from "../../../language/postgresql/functions/accumulator.ts";
import { equalityId, RowMap } from "../../../storage/stores/row-map.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  type Evaluate,
  forEachIncrementally,
  pickColumns,
} from "./operator.ts";

interface CombinedCall {
  readonly accumulator: Accumulator;
  /** NULL leaves the row out. */
  readonly value: Evaluate;
}

export type ValueCounts = Map<unknown, [value: SqlValue, count: number]>;

interface PartialGroup {
  readonly row: Row;
  count: number;
  /** For each call, the state of its fold, or its values. */
  parts: (SqlValue | ValueCounts)[];
  valueBytes: number;
}

/** A partial result is one row of a repartition, so it is passed on early when its values reach this size. */
const partialBytesMax = 64 * 1024;

/** The emitted rows have the keys, the change of the group's row count, and a partial result for each call. */
export function combineOperator(
  keys: readonly number[],
  calls: readonly CombinedCall[],
  { emit, buffer }: ChangeContext,
): ChangeOperator {
  const folds = calls.map(({ accumulator }) => (accumulator.kind === "fold" ? accumulator : undefined));
  const emptyParts = (): PartialGroup["parts"] => folds.map((fold) => (fold === undefined ? new Map() : fold.initial));
  const groups = new RowMap<PartialGroup>(keys, (row) => {
    buffer(estimateBytes(row) + entryBytes * (2 + calls.length));
    return { row, count: 0, parts: emptyParts(), valueBytes: 0 };
  });

  function emitPartial({ row, count, parts }: PartialGroup): void {
    const partial = pickColumns(row, keys);
    partial.push(count);
    for (const [index, part] of parts.entries())
      partial.push(folds[index] === undefined ? [...(part as ValueCounts).values()] : (part as SqlValue));
    emit(partial, 1);
  }

  function add(row: Row, weight: number): void {
    const group = groups.entryOf(row);
    if (group.valueBytes > partialBytesMax) {
      emitPartial(group);
      Object.assign(group, { count: 0, parts: emptyParts(), valueBytes: 0 });
    }
    const { parts } = group;
    group.count += weight;
    for (let index = 0; index < calls.length; index++) {
      const value = (calls[index] as CombinedCall).value(row, weight);
      if (value === null) continue;
      const fold = folds[index];
      if (fold !== undefined) parts[index] = fold.add(parts[index] as SqlValue, value, weight);
      else if (countValue(parts[index] as ValueCounts, value, weight)) {
        const bytes = estimateBytes(value);
        group.valueBytes += bytes;
        buffer(bytes + entryBytes);
      }
    }
  }

  return { inputs: [add], flush: () => forEachIncrementally(groups.take(), emitPartial) };
}

/** Returns true if the value is new. */
export function countValue(counts: ValueCounts, value: SqlValue, count: number): boolean {
  const id = equalityId(value);
  const counted = counts.get(id);
  if (counted === undefined) counts.set(id, [value, count]);
  else if (counted[1] + count === 0) counts.delete(id);
  else counted[1] += count;
  return counted === undefined;
}
