/** Runs a SELECT on cursors: sorts their rows, applies OFFSET and LIMIT, and awaits what they wait for. */

import { conditionOf } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { LocalQueryContext } from "../select/local-circuit.ts";
import type { RowBatches } from "../select/needed-errors.ts";
import type { PlannedReads } from "../select/plan-reads.ts";
import type { PlannedStandardSelect } from "../select/plan-select.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait } from "../select/waits.ts";
import { type Batches, batchLength, type CursorPlan, noKeys } from "./cursor.ts";
import { CursorRun } from "./cursor-run.ts";

export interface CursorQuery {
  readonly plan: PlannedStandardSelect;
  readonly reads: PlannedReads;
  readonly root: CursorPlan;
  readonly storeOf: CursorRun["storeOf"];
  /** Operators keep their rows as bytes, so they take over if cursors lack memory before the first row. */
  readonly runOperators: () => RowBatches;
}

/** No batch is empty. */
export async function* runCursors(query: CursorQuery, context: LocalQueryContext): RowBatches {
  const { offset, limit = Number.POSITIVE_INFINITY, fields } = query.plan;
  const end = offset + limit;
  const run = new CursorRun(query.storeOf, context);
  const count = query.reads.isStreamed && Number.isFinite(end) ? end : undefined;
  const hasOtherColumns = query.root.layout.length > fields.length;
  let position = 0;
  try {
    const batches = query.root.open(run).read(noKeys, count);
    for (const item of query.reads.isStreamed ? batches : collected(batches, query.reads, end, run)) {
      if (isWait(item)) await item;
      if (context.signal.aborted) return;
      if (!Array.isArray(item)) continue;
      run.logErrors();
      const rows = item.slice(Math.max(0, offset - position), end - position);
      position += item.length;
      if (rows.length > 0) yield hasOtherColumns ? rows.map((row) => row.slice(0, fields.length)) : rows;
      if (position >= end) return;
    }
    run.logErrors();
    return;
  } catch (error) {
    if (position > 0 || conditionOf(error) !== "out_of_memory") throw error;
  } finally {
    run.memory.close();
  }
  yield* query.runOperators();
}

/** Yields no row before it has all, so a query that fails or must start again has sent none. */
function* collected(batches: Batches, { order }: PlannedReads, end: number, run: CursorRun): Batches {
  let all: Row[] = [];
  for (const item of batches)
    if (isWait(item)) yield item;
    else if (item !== inOrder) {
      run.keep(item);
      for (const row of item) all.push(row);
      if (order.length === 0 && all.length >= end) break;
    }
  if (order.length > 0) all = yield* run.sort(all, order);
  for (let at = 0; at < all.length; at += 2 * batchLength) {
    const wait = at === 0 ? undefined : run.pause();
    if (wait !== undefined) yield wait;
    yield all.slice(at, at + 2 * batchLength);
  }
}
