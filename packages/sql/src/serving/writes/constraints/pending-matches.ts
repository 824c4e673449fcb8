/**
 * Finds the uncommitted (pending) rows of a transaction that have given values of a constraint's columns. Each
 * transaction has an index of its records for each constraint, so that a record is not decoded again for each
 * statement.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import type { RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { CurrentRowsOptions } from "../current-copy.ts";
import type { PendingRecord, PendingWrites } from "../pending-writes.ts";
import { type KeyValues, textOfRow } from "./claims.ts";
import { decodeEach } from "./scan-rows.ts";

interface PendingIndex {
  readonly source: DataSource;
  /** The records by the text that encodes their values. It includes records that later records have replaced. */
  readonly records: Map<string, PendingRecord[]>;
  /**
   * The transaction's last record, of any table, at the last update. If a rollback has removed it, the index is
   * invalid.
   */
  last: PendingRecord | undefined;
}

const indexes = new WeakMap<PendingWrites, Map<string, PendingIndex>>();

/** The transaction must have no load (a large COPY or a truncation) of the table, because loads are not indexed. */
export async function findPendingMatches(
  key: RowKey,
  values: KeyValues,
  pending: PendingWrites,
  options: CurrentRowsOptions,
): Promise<Row[]> {
  const { records } = await updatedIndexOf(key, pending, options);
  const found = [...values.keys()].flatMap((text) => {
    const latest = records.get(text)?.filter((record) => pending.latest.get(record.row ?? "") === record) ?? [];
    // Replaced records can be dropped. Only a rollback brings them back, and that invalidates the index.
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
  // The index is unregistered during the update, because a failure would leave it incomplete.
  all.delete(id);
  const offsetAt = rowLayoutOf(source).lastIndexOf("ROWOFFSET");
  for await (const rows of decodeEach(source, added, options))
    for (const row of rows) {
      const [text, record] = [textOfRow(key, row), pending.records[Number(row[offsetAt])] as PendingRecord];
      if (text !== undefined) index.records.get(text)?.push(record) ?? index.records.set(text, [record]);
    }
  index.last = pending.records.at(-1);
  indexes.set(pending, all.set(id, index));
  return index;
}
