/** EMIT FINAL: keeps the rows of each window until the watermark has closed it. */

import type { Row } from "../../../common/values/sql-value.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { rowId, sortKey } from "../../../storage/stores/sort-keys.ts";
import { bufferedInput } from "./buffered-input.ts";
import { type ChangeContext, type ChangeOperator, finalAfterMs, requireWeight, type TimeIndex } from "./operator.ts";

type StoredRow = readonly [weight: number, row: Row];

const prefix = groupPrefix("");

export function finalRowsOperator(closing: TimeIndex, context: ChangeContext): ChangeOperator {
  const { store, emit } = context;
  const changes = new ChangeSet();
  let emittedMs = Number.NEGATIVE_INFINITY;
  return {
    inputs: [bufferedInput(changes, context)],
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
