/** The records of an open transaction. They stay in memory until its commit, so a rollback writes nothing. */

import type { StoredRecord } from "../reads/pull/latest-records.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import type { DataSource } from "../sources/source.ts";
import { entryBytes } from "../values/value-bytes.ts";
import type { WriteLease } from "./write-lease.ts";

export interface TableRecord extends Omit<StoredRecord, "partition" | "offset"> {
  readonly source: DataSource;
  /** Set if the row is not in the partition of its key's hash. Compaction needs all its records in one partition. */
  readonly keptPartition?: number | undefined;
}

/**
 * What a record depends on, for a change of the owner: nothing, its row as of these end offsets, or a serial number that
 * is not checked as a key, and that another owner can have given out too.
 */
export type WriteBasis = "none" | readonly number[] | "serial";

export interface PendingRecord extends TableRecord, StoredRecord {
  /** Names its row among those of all tables; undefined in a stream. */
  readonly row: string | undefined;
  readonly basis: WriteBasis;
}

export interface WriteMark {
  readonly records: number;
  readonly locks: number;
}

export const rowNameOf = ({ topic }: DataSource, keyId: string): string => `${topic} ${keyId}`;

export const topicOfRow = (row: string): string => row.slice(0, row.indexOf(" "));

export const keyIdOfRow = (row: string): string => row.slice(row.indexOf(" ") + 1);
/** The name of the lock on all rows. No row has it, because the ids of keys are in Latin-1. */
export const tableLockOf = (topic: string): string => `${topic} ∀`;

export const pendingBytesOf = ({ key, value }: TableRecord): number =>
  8 * entryBytes + 3 * (key?.length ?? 0) + (value?.length ?? 0);

export class PendingWrites {
  readonly records: PendingRecord[] = [];
  /** By the names of the rows. */
  readonly latest: Map<string, PendingRecord> = new Map();
  /** By their topics. */
  readonly sources: Map<string, DataSource> = new Map();
  /** Opened by the first statement that needs an owner. */
  lease: WriteLease | undefined;
  /** Some records were computed under an earlier lease, so their locks may be lost. */
  hasChangedOwner = false;
  readonly #memory: MemoryAccount;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  get mark(): WriteMark {
    return { records: this.records.length, locks: this.lease?.lockCount ?? 0 };
  }

  add(record: PendingRecord): void {
    this.records.push(record);
    this.#index(record);
    this.#memory.add(pendingBytesOf(record));
  }

  /** Forgets the records after the mark, by default all, and releases their locks. */
  truncate(mark?: WriteMark): void {
    if (mark !== undefined) this.lease?.release(mark.locks);
    else {
      this.lease?.close();
      this.lease = undefined;
    }
    this.dropRecords(mark?.records ?? 0);
  }

  /** Keeps the first `records`, and all locks. */
  dropRecords(records: number): void {
    if (records === 0) this.hasChangedOwner = false;
    if (records === this.records.length) return;
    for (const record of this.records.splice(records)) this.#memory.add(-pendingBytesOf(record));
    this.latest.clear();
    this.sources.clear();
    for (const record of this.records) this.#index(record);
  }

  #index(record: PendingRecord): void {
    this.sources.set(record.source.topic, record.source);
    if (record.row !== undefined) this.latest.set(record.row, record);
  }
}
