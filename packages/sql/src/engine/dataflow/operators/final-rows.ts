/**
 * The operator for EMIT FINAL. It stores the rows of each window instead of emitting them, and emits them once the
 * watermark has closed the window. A row is stored with the sum of its weights (1 inserts, -1 retracts), so only the
 * last version of a result remains. Keys begin with the closing time, so the closed rows are one range.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { rowId, sortKey } from "../../../storage/stores/sort-keys.ts";
import { type ChangeContext, type ChangeOperator, finalAfterMs, requireWeight, type TimeIndex } from "./operator.ts";

type StoredRow = readonly [weight: number, row: Row];

const prefix = groupPrefix("");

export function finalRowsOperator(closing: TimeIndex, context: ChangeContext): ChangeOperator {
  const { store, emit } = context;
  const changes = new ChangeSet();
  let emittedMs = Number.NEGATIVE_INFINITY;
  return {
    inputs: [changes.input(context)],
    *flush() {
      for (const { row, weight } of changes.take()) {
        const key = prefix + sortKey(finalAfterMs(row, closing)) + rowId(row);
        const after = requireWeight(((store.get(key) as StoredRow | undefined)?.[0] ?? 0) + weight);
        yield store.put(key, after === 0 ? undefined : [after, row]);
      }
    },
    *expire(watermarkMs) {
      for (const [key, value] of store.scan(prefix + sortKey(emittedMs), prefix + sortKey(watermarkMs - 1))) {
        const [weight, row] = value as StoredRow;
        store.put(key, undefined);
        yield emit(row, weight);
      }
      emittedMs = watermarkMs;
    },
  };
}
