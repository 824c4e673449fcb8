/**
 * A change of a row's primary key is a deletion of the old key and a record with the new one, which can be in different
 * partitions. A header of each has the other key.
 */
import { isPlainObject } from "@samsa/values";
import type { DecodedRecord } from "../columns/decoded-record.ts";

const oldKeyHeader = "__debezium.oldkey";
const newKeyHeader = "__debezium.newkey";

function keyInHeader({ headers }: DecodedRecord, name: string): string | undefined {
  const all: unknown = headers?.includes(name) === true ? JSON.parse(headers) : undefined;
  const key = isPlainObject(all) ? all[name] : undefined;
  return typeof key === "string" ? key : undefined;
}

/** Returns undefined if the record does not give its row a new key. */
export function previousKeyOfRecord(record: DecodedRecord): string | undefined {
  return keyInHeader(record, oldKeyHeader);
}

/** If `unwrap` has rewritten such a deletion as a row, that has defaults and empty values instead of the old ones. */
export function isPreviousKeyDeletion(record: Pick<DecodedRecord, "headers">): boolean {
  // Another engine can change a row's headers, so they are not parsed.
  return record.headers?.includes(`"${newKeyHeader}":`) === true;
}

/** Returns the deletion of the old key for each record with a new key, if it is among the records. */
export function findPreviousKeyDeletions(records: readonly DecodedRecord[]): ReadonlyMap<DecodedRecord, DecodedRecord> {
  const byKeys = new Map<string, DecodedRecord[]>();
  const deletedKeys = new Set<string | null>();
  for (const record of records) {
    const newKey = keyInHeader(record, newKeyHeader);
    if (newKey === undefined) deletedKeys.delete(record.key);
    // The tombstone after a deletion has the same header.
    if (newKey === undefined || deletedKeys.has(record.key)) continue;
    deletedKeys.add(record.key);
    const keys = JSON.stringify([record.key, newKey]);
    byKeys.set(keys, [...(byKeys.get(keys) ?? []), record]);
  }
  const deletions = new Map<DecodedRecord, DecodedRecord>();
  for (const record of byKeys.size === 0 ? [] : records) {
    const deletion = byKeys.get(JSON.stringify([previousKeyOfRecord(record), record.key]))?.shift();
    if (deletion !== undefined && (deletion.partition !== record.partition || deletion.offset < record.offset))
      deletions.set(record, deletion);
  }
  return deletions;
}

/** Merges the partitions by their timestamps. A record in `deletions` follows its deletion, whose timestamp can be equal. */
export function sortRecordsInChangeOrder(
  records: readonly DecodedRecord[],
  deletions: ReadonlyMap<DecodedRecord, DecodedRecord>,
): readonly DecodedRecord[] {
  const stacks = Array.from(Map.groupBy(records, ({ partition }) => partition).values(), (each) => each.reverse());
  const pending = new Set<DecodedRecord | undefined>(deletions.values());
  const rankOf = (stack: readonly DecodedRecord[]): number => {
    const record = stack.at(-1);
    if (record === undefined) return Number.POSITIVE_INFINITY;
    return pending.has(deletions.get(record)) ? Number.MAX_VALUE : record.timestampMs;
  };
  return records.map(() => {
    const next = stacks.reduce((one, other) => (rankOf(other) < rankOf(one) ? other : one)).pop() as DecodedRecord;
    pending.delete(next);
    return next;
  });
}
