/** Runs a pull query over the current rows, with ORDER BY and LIMIT. */

import { compareValues } from "../../../common/values/comparing.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { PlannedPullQuery } from "../../../language/ksqldb/plan/plan-pull.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { bufferedRowsMax, executePullNode, type PullQueryContext, type RowBatches } from "./execute-node.ts";

export async function* runPullQuery(
  plan: PlannedPullQuery,
  context: PullQueryContext,
): AsyncGenerator<Row, void, undefined> {
  const { node, orders, shownColumns, limit = Number.POSITIVE_INFINITY } = plan;
  if (limit === 0) return;
  let count = 0;
  const batches = executePullNode(node, context);
  for await (const rows of orders.length === 0 ? batches : sorted(batches, plan, context.memory))
    for (const row of rows) {
      yield row.length === shownColumns ? row : row.slice(0, shownColumns);
      if (++count >= limit) return;
    }
}

async function* sorted(batches: RowBatches, plan: PlannedPullQuery, memory: MemoryAccount): RowBatches {
  const all: Row[] = [];
  for await (const rows of batches) {
    for (const row of rows) all.push(row);
    memory.add(estimateBytes(rows));
    if (all.length > bufferedRowsMax)
      throw new Error(`ORDER BY would sort more than ${bufferedRowsMax} rows. Reduce them with WHERE.`);
  }
  yield all.sort((one, other) => compareRows(one, other, plan));
}

/** NULL is the largest value, as in PostgreSQL. */
function compareRows(one: Row, other: Row, { orders, shownColumns }: PlannedPullQuery): number {
  for (const [index, { isDescending }] of orders.entries()) {
    const order = compareValues(one[shownColumns + index] ?? null, other[shownColumns + index] ?? null);
    if (order !== 0) return isDescending ? -order : order;
  }
  return 0;
}
