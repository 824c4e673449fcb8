/** Indexes the records of an open transaction by the values of constraints, so that each is decoded only once. */

import type { Row } from "../../../common/values/sql-value.ts";
import type { RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { type CurrentRowsOptions, namesOf } from "../current-copy.ts";
import type { PendingRecord, PendingWrites } from "../pending-writes.ts";
import { type KeyValues, textOfRow } from "./claims.ts";
import { decodeEach } from "./scan-rows.ts";

interface PendingIndex {
  readonly source: DataSource;
  /** By text. It also has the records that later ones have replaced. */
  readonly records: Map<string, PendingRecord[]>;
  /** The last one that it has seen, of any table. A rollback removes that. */
  last: PendingRecord | undefined;
}

const indexes = new WeakMap<PendingWrites, Map<string, PendingIndex>>();

/** The transaction has no load of the table. */
export async function findPendingMatches(
  key: RowKey,
  values: KeyValues,
  pending: PendingWrites,
  options: CurrentRowsOptions,
): Promise<Row[]> {
  const { records } = await updatedIndexOf(key, pending, options);
  const found = [...values.keys()].flatMap((text) => {
    const latest = records.get(text)?.filter((record) => pending.latest.get(record.row ?? "") === record) ?? [];
    // Only a rollback brings the others back, and that ends the index.
    if (records.has(text)) records.set(text, latest);
    return latest;
  });
  const rows: Row[] = [];
  for await (const batch of decodeEach(key.source, found, options)) rows.push(...batch);
  return rows;
}

async function updatedIndexOf(key: RowKey, pending: PendingWrites, options: CurrentRowsOptions): Promise<PendingIndex> {
  const { source } = key;
  const all = indexes.get(pending) ?? new Map<string, PendingIndex>();
  const id = `${source.topic} ${key.id}`;
  const known = all.get(id);
  const isValid =
    known?.source === source && known.last !== undefined && pending.records[known.last.offset] === known.last;
  const index: PendingIndex = isValid ? known : { source, records: new Map(), last: undefined };
  const added = pending.records
    .slice((index.last?.offset ?? -1) + 1)
    .filter((record) => record.source.topic === source.topic);
  // A failure leaves it incomplete.
  all.delete(id);
  const offsetAt = namesOf(source).lastIndexOf("ROWOFFSET");
  for await (const rows of decodeEach(source, added, options))
    for (const row of rows) {
      const [text, record] = [textOfRow(key, row), pending.records[Number(row[offsetAt])] as PendingRecord];
      if (text !== undefined) index.records.get(text)?.push(record) ?? index.records.set(text, [record]);
    }
  index.last = pending.records.at(-1);
  indexes.set(pending, all.set(id, index));
  return index;
}
