/** The records of an open transaction. They stay in memory until its commit, so a rollback writes nothing. */

import type { DataSource } from "../../sources/source.ts";
import { entryBytes } from "../../values/value-bytes.ts";
import type { StoredRecord } from "../pull/latest-records.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { LockOwner, type RowLocks } from "./row-locks.ts";

export interface PendingRecord extends StoredRecord {
  readonly source: DataSource;
  /** Names its row among those of all tables; undefined in a stream. */
  readonly row: string | undefined;
}

export interface WriteMark {
  readonly records: number;
  readonly locks: number;
}

export const rowNameOf = ({ topic }: DataSource, keyId: string): string => `${topic} ${keyId}`;

const bytesOf = ({ key, value }: PendingRecord): number =>
  8 * entryBytes + 3 * (key?.length ?? 0) + (value?.length ?? 0);

export class PendingWrites {
  readonly records: PendingRecord[] = [];
  /** By the names of the rows. */
  readonly latest: Map<string, PendingRecord> = new Map();
  /** By their topics. */
  readonly sources: Map<string, DataSource> = new Map();
  readonly owner: LockOwner = new LockOwner();
  readonly #locks: RowLocks;
  readonly #memory: MemoryAccount;

  constructor(locks: RowLocks, memory: MemoryAccount) {
    this.#locks = locks;
    this.#memory = memory;
  }

  get mark(): WriteMark {
    return { records: this.records.length, locks: this.owner.rows.length };
  }

  add(record: PendingRecord): void {
    this.records.push(record);
    this.#index(record);
    this.#memory.add(bytesOf(record));
  }

  /** Forgets the records after the mark, by default all, and releases their locks. */
  truncate({ records, locks }: WriteMark = { records: 0, locks: 0 }): void {
    this.#locks.release(this.owner, locks);
    if (records === this.records.length) return;
    for (const record of this.records.splice(records)) this.#memory.add(-bytesOf(record));
    this.latest.clear();
    this.sources.clear();
    for (const record of this.records) this.#index(record);
  }

  #index(record: PendingRecord): void {
    this.sources.set(record.source.topic, record.source);
    if (record.row !== undefined) this.latest.set(record.row, record);
  }
}
