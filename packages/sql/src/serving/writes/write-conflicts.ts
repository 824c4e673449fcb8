/**
 * Validates a transaction whose locks may be lost, because another server has become the *lock server* that keeps all
 * locks. The transaction can still commit if nobody has written its rows since it read them. Each pending record has a
 * `basis` for this check: the table's end offsets at that read, or `serial` for a number that both lock servers can
 * have given out.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { withCondition } from "../../common/parser/sql-state.ts";
import type { readTopicRecords } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { lockNamerOf } from "./caseless-keys.ts";
import type { PendingLoad, PendingRecord } from "./pending-writes.ts";
import { fetchStableEnds, readBetween, type TableReadOptions } from "./table-records.ts";

/** Nothing was written, and the whole transaction can run again. */
export class WriteConflict extends Error {}

/** The caller has locked the rows at the new lock server. */
export async function requireNoConflict(all: readonly PendingRecord[], options: TableReadOptions): Promise<void> {
  for (const [source, records] of Map.groupBy(all, (record) => record.source))
    if (records.some(({ basis }) => basis === "serial") || (await hasChangedRow(source, records, options)))
      throw conflictError(source);
}

/** A load (a large COPY or a truncation) has locked its table, so any later record means that the lock was lost. */
export async function requireNoWriteSince(loads: readonly PendingLoad[], options: TableReadOptions): Promise<void> {
  for (const { source, ends } of loads) {
    if (ends === undefined) continue;
    for await (const batch of await readSince(source, ends, options)) if (batch.length > 0) throw conflictError(source);
  }
}

export function conflictError({ name }: DataSource): Error {
  const message = `Another server has written to ${defaultSpelling(name)} during the transaction, so no row was written. Run it again.`;
  return withCondition("serialization_failure", new WriteConflict(message));
}

/** A lock without a record leaves no trace in the log, so nothing shows that no other transaction has had it since. */
export function lostLockError({ name }: DataSource): Error {
  const message = `Another server has taken over ${defaultSpelling(name)}, so the locks of FOR UPDATE are lost and no row was written. Run the transaction again.`;
  return withCondition("serialization_failure", new WriteConflict(message));
}

async function readSince(
  { topic }: DataSource,
  starts: readonly number[],
  options: TableReadOptions,
): Promise<ReturnType<typeof readTopicRecords>> {
  const { ends } = await fetchStableEnds(topic, options);
  return readBetween(topic, starts, ends, { kafka: options.kafka, signal: options.signal });
}

async function hasChangedRow(
  source: DataSource,
  records: readonly PendingRecord[],
  options: TableReadOptions,
): Promise<boolean> {
  const readEnds = new Map<string, readonly number[]>();
  const lockOf = lockNamerOf(source);
  for (const { row, key, basis } of records) {
    const lock = row && key && lockOf(key);
    if (lock && typeof basis === "object" && !readEnds.has(lock)) readEnds.set(lock, basis);
  }
  const [oldest] = readEnds.values();
  if (oldest === undefined) return false;
  for await (const batch of await readSince(source, oldest, options))
    for (const { key, headers, partition, offset } of batch) {
      const read = key === null ? undefined : readEnds.get(lockOf(key, headers?.headers));
      if (read !== undefined && offset >= (read[partition] ?? 0)) return true;
    }
  options.signal.throwIfAborted();
  return false;
}
