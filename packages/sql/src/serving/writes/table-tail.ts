/**
 * Caches the *tail* of a stored table: the records of its topic that the table's copy has not applied yet. A write lays
 * the tail over a step of the copy, and so sees the current rows without waiting for the copy. The tail also tracks the
 * highest value of each serial column.
 */

import { coversEnds, type ViewProgress } from "@samsa/client/internals";
import { Mutex } from "../../engine/topics/mutex.ts";
import { offsetsBetween } from "../../engine/topics/offsets-between.ts";
import { partitionRangesOf, type StoredRecord } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import { pendingBytesOf } from "./pending-writes.ts";
import {
  fetchStableEnds,
  keyIdentifier,
  raiseNumbers,
  readBetween,
  serialColumnsOf,
  type TableReadOptions,
} from "./table-records.ts";

export interface TailState {
  /** The latest record of each key, which can be a tombstone. The map changes, so read it before any `await`. */
  readonly records: ReadonlyMap<string, StoredRecord>;
  /** By partition, the offsets from which the tail has all records. */
  readonly starts: readonly number[];
  /** By partition, the offsets before which the tail has all records. */
  readonly ends: readonly number[];
  /** By the names of the serial columns, the highest values in the records so far. */
  readonly highest: Map<string, bigint>;
  /** The serial columns to whose `highest` a reader has added the rows of the copy. */
  readonly counted: Set<string>;
}

/** The longest tail. If the copy is further behind, it is quicker to wait for the copy. */
const tailOffsetsMax = 100_000;

export class TableTail {
  readonly #highest: Map<string, bigint>;
  readonly #counted = new Set<string>();
  readonly #source: DataSource;
  readonly #memory: MemoryAccount;
  readonly #mutex = new Mutex();
  readonly #latest: LatestByKey<StoredRecord>;
  /** Undefined until the first read. `#latest` has the records from `starts` to `ends`. */
  #range: { readonly topicId: string; starts: readonly number[]; readonly ends: number[] } | undefined;

  constructor(source: DataSource, memory: MemoryAccount) {
    this.#source = source;
    this.#memory = memory;
    this.#latest = new LatestByKey(source.name, memory, (record) => pendingBytesOf({ ...record, source }));
    this.#highest = serialColumnsOf(source);
  }

  /**
   * Calls `take` with everything after the step, up to `ownEnds` or else the topic's end. Returns undefined if that is
   * too much, or if the step is not one of the present topic.
   */
  async read<Taken>(
    step: ViewProgress,
    options: TableReadOptions,
    take: (state: TailState) => Taken,
  ): Promise<{ readonly taken: Taken } | undefined> {
    const { topic } = this.#source;
    const given = options.ownEnds?.get(topic);
    const { partitions, ends } = given
      ? { partitions: await partitionRangesOf(options.kafka, new Map([[topic, "earliest"]])), ends: given }
      : await fetchStableEnds(topic, options);
    if (partitions[0]?.topicId !== step.topicId || !coversEnds(ends, step.ends)) return undefined;
    if (offsetsBetween(step.ends, ends) > tailOffsetsMax) return undefined;
    return this.#mutex.run(async () => {
      // Another statement has read further, so the records between are read again.
      if (given && !coversEnds(given, this.#range?.ends)) this.#restartAt(step);
      const { ends: next } = this.#startAt(step);
      const starts = [...next];
      if (!coversEnds(next, ends)) {
        for await (const records of readBetween(topic, starts, ends, { ...options, isDurable: true }))
          if (!(await this.#apply(records))) return undefined;
        options.signal.throwIfAborted();
      }
      for (const [partition, end] of ends.entries()) next[partition] = Math.max(starts[partition] ?? 0, end);
      const range = { starts: step.ends, ends: [...next] };
      return { taken: take({ records: this.#latest.items, ...range, highest: this.#highest, counted: this.#counted }) };
    });
  }

  /** Takes a record that this server has just written, which spares the next statement a fetch. */
  append(record: StoredRecord): Promise<void> {
    return this.#mutex.run(async () => {
      if (record.offset === this.#range?.ends[record.partition]) await this.#apply([record]);
    });
  }

  close(): void {
    this.#range = undefined;
    this.#dropRecords();
  }

  #dropRecords(): void {
    this.#latest.items.clear();
    this.#memory.close();
  }

  #restartAt({ topicId, ends: starts }: Pick<ViewProgress, "topicId" | "ends">): { readonly ends: number[] } {
    const range = this.#range;
    if (range?.topicId !== topicId || offsetsBetween(range.ends, starts) > 0) this.#counted.clear();
    this.#dropRecords();
    this.#range = { topicId, starts, ends: [...starts] };
    return this.#range;
  }

  /** Statements can be at different steps, so the start also moves back. */
  #startAt({ topicId, ends: starts }: ViewProgress): { readonly ends: number[] } {
    const range = this.#range;
    // With serial columns a gap is read too. Otherwise the copy would have to be searched for the gap's numbers.
    const gapMax = this.#highest.size > 0 ? tailOffsetsMax : 0;
    const hasGap = range?.topicId !== topicId || offsetsBetween(range.ends, starts) > gapMax;
    if (hasGap || !coversEnds(starts, range.starts)) return this.#restartAt({ topicId, ends: starts });
    if (range.starts !== starts)
      for (const [id, { partition, offset }] of this.#latest.items)
        if (offset < (starts[partition] ?? 0)) this.#latest.set(id, null);
    range.starts = starts;
    return range;
  }

  /** Returns false if the memory is short. */
  async #apply(records: readonly StoredRecord[]): Promise<boolean> {
    await raiseNumbers(this.#highest, this.#source, records, this.#memory);
    const range = this.#range;
    if (range === undefined) return false;
    const idOf = keyIdentifier(this.#source);
    try {
      for (const record of records) {
        const { key, headers, partition, offset } = record;
        range.ends[partition] = offset + 1;
        if (key !== null && offset >= (range.starts[partition] ?? 0))
          this.#latest.set(idOf(key, headers?.headers), copyOf(record));
      }
      return true;
    } catch {
      this.close();
      return false;
    }
  }
}

/** Copies a record, because its slices would keep the whole fetch response in memory. */
function copyOf({ key, value, timestamp, headers, partition, offset }: StoredRecord): StoredRecord {
  const own = headers?.headers.map((header) => ({ key: header.key, value: header.value && Buffer.from(header.value) }));
  const bytes = { key: key && Buffer.from(key), value: value && Buffer.from(value) };
  return { ...bytes, timestamp, headers: own && { headers: own }, partition, offset };
}
