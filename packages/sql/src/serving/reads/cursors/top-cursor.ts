/**
 * Sorts and numbers the rows of each partition, for ORDER BY with LIMIT and for `row_number()`. The cursor drops rows
 * beyond the limit while it reads, so a small limit needs little memory however large the input is.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import { concatRows } from "../../../engine/dataflow/operators/operator.ts";
import type { SortColumn } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { compareRows, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait, type Waits } from "../select/waits.ts";
import { type Batches, batchLength, type CursorPlan, idOf } from "./cursor.ts";
import type { CursorRun } from "./cursor-run.ts";

export interface Top {
  readonly partitionBy: readonly Column[];
  /** A total order: no two rows of a partition are equal in it. */
  readonly order: readonly SortColumn[];
  readonly limit: number;
  /** The column with each row's number. */
  readonly number: Column;
}

interface TopPlan {
  readonly partitionBy: readonly number[];
  readonly order: readonly SortIndex[];
  readonly limit: number;
}

interface Partition {
  rows: Row[];
  bytes: number;
  /** The last row within the limit when the partition was last cut. A row that sorts after it is dropped at once. */
  last: Row | undefined;
}

/** A partition is sorted and cut to the limit when it has `2 * limit + spareRows` rows. */
const spareRows = 16;

export function topPlan(input: CursorPlan, { partitionBy, order, limit, number }: Top): CursorPlan {
  const indexOf = indexIn(input);
  const plan: TopPlan = {
    partitionBy: partitionBy.map(indexOf),
    order: order.map(({ column, isDescending, areNullsFirst }) => ({
      index: indexOf(column),
      isDescending,
      areNullsFirst,
    })),
    limit,
  };
  return {
    layout: [...input.layout, number],
    usedKeys: input.usedKeys,
    open(run) {
      const cursor = input.open(run);
      return { read: (keys) => numbered(cursor.read(keys, undefined), plan, run) };
    },
  };
}

function* numbered(batches: Batches, plan: TopPlan, run: CursorRun): Batches {
  const partitions = new Map<unknown, Partition>();
  for (const item of batches)
    if (isWait(item)) yield item;
    else if (item !== inOrder) yield* collect(item, partitions, plan, run);
  let results: Row[] = [];
  for (const partition of partitions.values()) {
    yield* cut(partition, plan, run);
    for (let at = 0; at < partition.rows.length; at++) {
      if (results.push(concatRows(partition.rows[at] as Row, [at + 1])) < batchLength) continue;
      yield results;
      results = [];
      yield* run.pause(batchLength);
    }
    partition.rows = [];
    run.memory.add(-partition.bytes);
  }
  yield results;
}

function* collect(rows: readonly Row[], partitions: Map<unknown, Partition>, plan: TopPlan, run: CursorRun): Waits {
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at] as Row;
    const id = idOf(row, plan.partitionBy);
    const partition = partitions.getOrInsertComputed(id, () => ({ rows: [], bytes: 0, last: undefined }));
    if (partition.last !== undefined && compareRows(row, partition.last, plan.order) > 0) continue;
    const bytes = bytesOf(row);
    partition.bytes += bytes;
    run.memory.add(bytes);
    if (partition.rows.push(row) >= 2 * plan.limit + spareRows) yield* cut(partition, plan, run);
  }
}

function* cut(partition: Partition, { order, limit }: TopPlan, run: CursorRun): Waits {
  partition.rows = yield* run.sort(partition.rows, order);
  if (partition.rows.length <= limit) return;
  const freed = partition.rows.splice(limit).reduce((sum, row) => sum + bytesOf(row), 0);
  partition.bytes -= freed;
  partition.last = partition.rows.at(-1);
  run.memory.add(-freed);
}

const bytesOf = (row: Row): number => 2 * entryBytes + estimateBytes(row);
