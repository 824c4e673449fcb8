/**
 * Optimistic concurrency control for the tables that several servers write at once, each with its own locks.
 *
 * A commit appends its records in a Kafka transaction. It then reads the log from where its statements began, including
 * open transactions, and is aborted if it finds another record of one of its rows. All records of a row are in one
 * partition, so of two concurrent commits to a row, the later commit finds the earlier.
 */

import assert from "node:assert";
import { coversEnds } from "@samsa/client/internals";
import { offsetsBetween } from "../../engine/topics/offsets-between.ts";
import { lockNamerOf } from "./caseless-keys.ts";
import { topicOfRow } from "./row-locks.ts";
import { readBetween, type TableReadOptions, type TableRecord } from "./table-records.ts";

type Offsets = readonly number[];

/** The offsets from which a transaction may not know the records of its rows. */
export class ReadOffsets {
  /** By topic, the high watermarks before the transaction's latest statement. */
  readonly #ofTopics = new Map<string, Offsets>();
  /** By row, the high watermarks before the statement that has locked the row. */
  readonly #ofRows = new Map<string, Offsets>();

  begin(topic: string, offsets: Offsets): void {
    this.#ofTopics.set(topic, offsets);
  }

  /** Takes the rows of a statement that need not run again. */
  lock(rows: readonly string[]): void {
    if (this.#ofTopics.size === 0) return;
    for (const row of rows) {
      const offsets = this.#ofTopics.get(topicOfRow(row));
      if (offsets !== undefined && !this.#ofRows.has(row)) this.#ofRows.set(row, offsets);
    }
  }

  of(row: string): Offsets {
    return this.#ofRows.get(row) ?? this.#ofTopics.get(topicOfRow(row)) ?? [];
  }

  clear(): void {
    this.#ofTopics.clear();
    this.#ofRows.clear();
  }
}

/**
 * Whether another transaction, which may still be aborted, has a record of one of these rows. `records` are the
 * commit's records in one table, and `ends` are the offsets after them.
 */
export async function hasConcurrentWrite(
  records: readonly TableRecord[],
  { read, ends }: { readonly read: ReadOffsets; readonly ends: Offsets },
  { kafka, deadline }: Omit<TableReadOptions, "signal">,
): Promise<boolean> {
  const { source } = records[0] ?? assert.fail("a written topic has a record");
  const { topic } = source;
  const lockOf = lockNamerOf(source);
  /** By row, the number of the commit's own records that were not found yet. */
  const expected = new Map<string, number>();
  let starts: Offsets | undefined;
  for (const { key } of records) {
    if (key === null) continue;
    const row = lockOf(key);
    expected.set(row, (expected.get(row) ?? 0) + 1);
    if (starts === undefined || !coversEnds(read.of(row), starts)) starts = read.of(row);
  }
  if (offsetsBetween(starts ?? [], ends) === records.length) return false;
  const ending = new AbortController();
  async function search(): Promise<boolean> {
    const options = { kafka, signal: ending.signal, isolation: "read_uncommitted" } as const;
    for await (const batch of readBetween(topic, starts ?? [], ends, options))
      for (const { key, headers, partition, offset } of batch) {
        const row = key === null ? "" : lockOf(key, headers?.headers);
        const count = expected.get(row);
        if (count === undefined || offset < (read.of(row)[partition] ?? 0)) continue;
        if (count === 0) return true;
        expected.set(row, count - 1);
      }
    return false;
  }
  return deadline.within(search(), `The topic ${topic} was not read`).finally(() => ending.abort());
}
