/** Which of the next records become rows of a table with only the latest row of each key, and which rows they replace. */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import type { DeletedRows } from "../table/row-deletes.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import type { KeyIndex } from "./key-index.ts";

export interface LatestRecordsPerKey {
  readonly records: readonly DecodedRecord[];
  readonly deleted: DeletedRows;
  /** The deleted rows with something in `kafka_unfit`. */
  readonly unfitDeleted: number;
}

/**
 * `records`: those of each partition in the order of their offsets. Records without a key are all kept. The index must have
 * followed the version. Throws `LakeError` if there are too many keys.
 */
export function selectLatestRecordsPerKey(
  index: KeyIndex,
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
): LatestRecordsPerKey {
  const newest = new Map<string, DecodedRecord>();
  /** Each partition and key of the keys with records in several partitions. */
  const spread = new Set<string>();
  for (const record of records) {
    if (record.key === null) continue;
    const before = newest.get(record.key);
    if (before === undefined || isRecordNewerThan(record, before)) newest.set(record.key, record);
    if (before !== undefined && before.partition !== record.partition)
      spread.add(`${before.partition} ${record.key}`).add(`${record.partition} ${record.key}`);
  }
  const deleted = new Map<string, Set<number>>();
  let [unfitDeleted, newKeys] = [0, 0];
  for (const [key, record] of newest) {
    const row = index.find(key);
    if (row === undefined) {
      if (record.isTombstone === true) newest.delete(key);
      else newKeys++;
      continue;
    }
    // Any record in the row's own partition replaces it, even one that is not the newest.
    if (!isRecordNewerThan(record, row) && !spread.has(`${row.partition} ${key}`)) {
      newest.delete(key);
      continue;
    }
    for (const { path, position, isUnfit } of index.findAll(key)) {
      deleted.set(path, (deleted.get(path) ?? new Set()).add(position));
      if (isUnfit) unfitDeleted++;
    }
    if (record.isTombstone === true) newest.delete(key);
  }
  index.makeRoom(newKeys, metadata);
  const kept = records.filter((record) => record.key === null || newest.get(record.key) === record);
  return { records: kept, deleted, unfitDeleted };
}

export interface RecordPosition {
  readonly partition: number;
  readonly timestampMs: number;
}

/**
 * A key moves to another partition when partitions are added. Across partitions, only timestamps give an order. Negative
 * ones are all equal, because rows do not have them.
 */
export function isRecordNewerThan(record: RecordPosition, before: RecordPosition): boolean {
  return record.partition === before.partition || Math.max(-1, record.timestampMs) >= before.timestampMs;
}
