/**
 * Finds the uncommitted (pending) rows of a transaction that have given values of a constraint's columns. Each *layer*
 * of its records gets an index in memory, and each *load* (a large COPY) gets an index on disk, so that no statement
 * decodes the rows of all statements before it.
 */

import type { StoredRecord } from "../../../engine/topics/topic-records.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import type { RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import type { RowBatches } from "../../reads/pull/execute-node.ts";
import type { CurrentRowsOptions } from "../current-copy.ts";
import { LayerIndexes, layersOf } from "../pending-layers.ts";
import type { PendingRecord, PendingWrites } from "../pending-writes.ts";
import { type KeyValues, textOfRow } from "./claims.ts";
import { decodeEach } from "./scan-rows.ts";

/** A layer's records by the text that encodes their values. */
const indexes = new LayerIndexes<ReadonlyMap<string, readonly { readonly record: PendingRecord }[]>>();

export async function* findPendingMatches(
  key: RowKey,
  values: KeyValues,
  pending: PendingWrites,
  options: CurrentRowsOptions,
): RowBatches {
  const { source } = key;
  const found: PendingRecord[] = [];
  for (const layer of layersOf(source, pending)) {
    const index = await indexes.get(layer, source, key.id, async () =>
      Map.groupBy(await withTexts(key, layer.records, options), ({ text }) => text),
    );
    for (const text of values.keys())
      for (const { record } of index.get(text) ?? [])
        if (pending.latest.get(record.row ?? "") === record) found.push(record);
  }
  yield* decodeEach(source, found, options);
  const loadIndex = {
    id: key.id,
    entriesOf: (records: readonly StoredRecord[]) => withTexts(key, records, options),
  };
  for await (const records of pending.findLoadedRecords(source, loadIndex, values))
    yield* decodeEach(source, records, options);
}

/** Leaves out tombstones, and the rows that equal no other row. */
async function withTexts<Record extends StoredRecord>(
  key: RowKey,
  records: readonly Record[],
  options: CurrentRowsOptions,
): Promise<{ text: string; record: Record }[]> {
  const offsetAt = rowLayoutOf(key.source).lastIndexOf("ROWOFFSET");
  const numbered = records.map((record, offset) => ({ ...record, offset }));
  const entries: { text: string; record: Record }[] = [];
  for await (const rows of decodeEach(key.source, numbered, options))
    for (const row of rows) {
      const text = textOfRow(key, row);
      if (text !== undefined) entries.push({ text, record: records[Number(row[offsetAt])] as Record });
    }
  // An aborted read ends early, without an error.
  options.signal.throwIfAborted();
  return entries;
}
