/**
 * Groups a transaction's records of one table into immutable *layers*, so that a statement need not decode and sort the
 * records of all statements before it. A reader builds an index for each layer, and that index never changes.
 *
 * New records form a new layer, which absorbs the layers below it that are not larger. So seven single inserts give
 * layers of 4, 2 and 1 records, and the eighth gives one layer of 8. A rollback removes only the layers that have lost
 * a record. A row's record in a newer layer hides its records in the older layers.
 */

import { memoize } from "../../common/memoize.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { PendingRecord, PendingWrites } from "./pending-writes.ts";

interface PendingLayer {
  /** The range of the table's records that the layer covers. */
  readonly start: number;
  readonly end: number;
  readonly last: PendingRecord;
  /** The latest record of each row in that range, which can be a tombstone. */
  readonly records: readonly PendingRecord[];
}

const stackOf = memoize((_records: readonly PendingRecord[]): PendingLayer[] => []);

/** The newest layer comes first. The layers lack the transaction's loads, and the rows that it has truncated. */
export function layersOf({ topic }: DataSource, pending: PendingWrites | undefined): PendingLayer[] {
  const all = pending?.currentRecordsOf(topic) ?? [];
  const stack = stackOf(all);
  for (let top = stack.at(-1); top !== undefined && all[top.end - 1] !== top.last; top = stack.at(-1)) stack.pop();
  const [end, last] = [all.length, all.at(-1)];
  let start = stack.at(-1)?.end ?? 0;
  if (last !== undefined && start < end) {
    for (let top = stack.at(-1); top !== undefined && top.end - top.start <= end - start; top = stack.at(-1))
      start = (stack.pop() as PendingLayer).start;
    const records = all.slice(start).filter((record) => pending?.latest.get(record.row ?? "") === record);
    stack.push({ start, end, last, records });
  }
  return stack.toReversed();
}

/** Keeps what a reader has built from each layer. An index is valid for one definition of the table. */
export class LayerIndexes<Index> {
  readonly #indexesOf = memoize((_layer: PendingLayer) => memoize((_source: DataSource) => new Map<string, Index>()));

  /** `build` must reject if it is aborted, so that no incomplete index is kept. */
  async get(layer: PendingLayer, source: DataSource, id: string, build: () => Promise<Index>): Promise<Index> {
    const indexes = this.#indexesOf(layer)(source);
    const index = indexes.get(id) ?? (await build());
    indexes.set(id, index);
    return index;
  }
}
