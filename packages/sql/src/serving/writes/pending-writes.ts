/**
 * The writes of an open transaction, which reach Kafka only at its commit, so a rollback writes nothing. Ordinary
 * records stay in memory. A *load* (a large COPY, or the tombstones of a truncation) has a spool, which can be on disk.
 * A savepoint is a `WriteMark`: the numbers of records, loads and locks at that time.
 *
 * The transaction's locks are kept in a *lease* at the *lock server*, the one server that writes all tables.
 */

import assert from "node:assert";
import { conditionError } from "../../common/parser/sql-state.ts";
import { entryBytes } from "../../common/values/value-bytes.ts";
import type { StoredRecord } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import type { Claim } from "./constraints/claims.ts";
import { rowNameOf } from "./row-locks.ts";
import { headerBytesOf, type TableRecord } from "./table-records.ts";
import type { WriteLease } from "./write-lease.ts";

/**
 * What must be checked for a record if the lock server changes, and the locks are lost. Offsets are the table's ends
 * when the row was read, and the row must have no later record. `serial` marks a serial number that is not checked as a
 * key, and that another lock server can have given out too.
 */
export type WriteBasis = "none" | readonly number[] | "serial";

export interface PendingRecord extends TableRecord, StoredRecord {
  /** Names its row among those of all tables; undefined in a stream. */
  readonly row: string | undefined;
  readonly basis: WriteBasis;
  /**
   * What the statement's constraints need of other rows. They are on its last record, so a rollback removes them too.
   */
  claims?: readonly Claim[];
}

type LoadedBatches = AsyncIterable<
  readonly (Pick<TableRecord, "key" | "value"> & { readonly timestamp: number | undefined; readonly line: number })[]
>;
/** The partitions of the rows that are not where the hash of their key points, by the rows' names. */
export type KeptPartitions = Pick<ReadonlyMap<string, number>, "get" | "size">;
type KeyIds = ReadonlyMap<string, unknown>;
type OwnBatches = AsyncGenerator<readonly (TableRecord & StoredRecord)[]>;

/** The records of a large COPY, or the tombstones of all rows. The transaction has the lock of their whole table. */
export interface PendingLoad {
  readonly source: DataSource;
  readonly spool: AsyncDisposable & {
    readonly sizeBytes: number;
    readonly memoryBytes: number;
    batches(): LoadedBatches;
    /** Reads only the records of these keys, by their ids. */
    find(ids: KeyIds): LoadedBatches;
  };
  /** The table's end offsets when the load's keys were checked or its serial numbers taken; otherwise undefined. */
  readonly ends: readonly number[] | undefined;
  /** The highest loaded value of each serial column, by the column's name. */
  readonly highest: ReadonlyMap<string, bigint>;
  readonly keptPartitions?: KeptPartitions;
  /** Set if the load deletes all earlier rows. The `line` of each tombstone is then the partition of its row, or -1. */
  readonly truncation?: "continue identity" | "restart identity";
  readonly timestamp: number;
}

/** `position` is the number of `records` that precede the load. */
type PositionedLoad = PendingLoad & { position: number };

export interface WriteMark {
  readonly records: number;
  readonly loads: number;
  readonly locks: number;
}

export const keyIdOfRow = (row: string): string => row.slice(row.indexOf(" ") + 1);

export const pendingBytesOf = ({ key, value, headers }: TableRecord): number =>
  8 * entryBytes + 3 * (key?.length ?? 0) + (value?.length ?? 0) + headerBytesOf(headers);

/** The most loads of a transaction. Each load can have an open file. */
const loadsMax = 1000;

async function* recordsOfLoad(
  { source, spool, position, truncation, timestamp: loadedMs }: PositionedLoad,
  ids: KeyIds | undefined,
): OwnBatches {
  for await (const batch of ids === undefined ? spool.batches() : spool.find(ids))
    yield batch.map(({ key, value, line, timestamp = loadedMs }) => {
      const keptPartition = truncation !== undefined && line >= 0 ? line : undefined;
      return { source, key, value, timestamp, keptPartition, headers: undefined, partition: -1, offset: position };
    });
}

export class PendingWrites {
  /** The `offset` of each record is its position in this list. */
  readonly records: PendingRecord[] = [];
  readonly loads: PositionedLoad[] = [];
  /** The latest record of each row, by the row's name. It lacks the rows that a later load has truncated. */
  readonly latest: Map<string, PendingRecord> = new Map();
  /** The written streams and tables, by their topics. */
  readonly sources: Map<string, DataSource> = new Map();
  /** Opened by the first statement that needs a lock server. */
  lease: WriteLease | undefined;
  /** Some records were computed under an earlier lease, so their locks may be lost. */
  hasLostLease = false;
  /** The tables in which SELECT … FOR UPDATE has locked rows, by their topics. These locks end with the lease. */
  readonly locked: Map<string, DataSource> = new Map();
  readonly #memory: MemoryAccount;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  get mark(): WriteMark {
    return { records: this.records.length, loads: this.loads.length, locks: this.lease?.lockCount ?? 0 };
  }

  get isEmpty(): boolean {
    return this.sources.size === 0;
  }

  get claims(): Claim[] {
    return this.records.flatMap(({ claims = [] }) => claims);
  }

  /** Attaches the claims of the records that were just added. */
  addClaims(claims: readonly Claim[]): void {
    (this.records.at(-1) ?? assert.fail("a claim has a record")).claims = claims;
  }

  loadsOf(topic: string): PendingLoad[] {
    return this.loads.filter(({ source }) => source.topic === topic);
  }

  /** The last load that has deleted all rows of the topic. No committed row is visible after it. */
  truncationOf(topic: string): PositionedLoad | undefined {
    return this.loads.findLast(({ source, truncation }) => truncation !== undefined && source.topic === topic);
  }

  /** The records and the loads of a topic, in the order of their statements. */
  allRecordsOf(topic: string): OwnBatches {
    return this.#recordsAfter(topic, undefined, undefined);
  }

  /** The records and loads of a topic after its last truncation. `ids` selects among the loads' keys. */
  recordsOf(topic: string, ids?: KeyIds): OwnBatches {
    return this.#recordsAfter(topic, this.truncationOf(topic), ids);
  }

  /** The loaded records of a table, without those that a later statement has updated or deleted. */
  async *loadedRecordsOf({ topic }: DataSource, ids?: KeyIds): OwnBatches {
    for (const load of this.#loadsAfter(topic, this.truncationOf(topic))) {
      const isKept = ({ key }: TableRecord): boolean =>
        (this.latest.get(rowNameOf(load.source, key?.toString("latin1") ?? ""))?.offset ?? -1) < load.position;
      for await (const batch of recordsOfLoad(load, ids)) yield batch.filter(isKept);
    }
  }

  /** The spool is closed when the load is forgotten. */
  addLoad(load: PendingLoad): void {
    assert(load.truncation === undefined || load.source.kind === "TABLE", "only a table is truncated");
    this.loads.push({ ...load, position: this.records.length });
    this.sources.set(load.source.topic, load.source);
    if (load.truncation !== undefined) this.#indexAll();
    this.#memory.add(load.spool.memoryBytes);
    if (this.loads.length > loadsMax)
      throw conditionError("program_limit_exceeded", `A transaction can have at most ${loadsMax} large loads.`);
  }

  /** The load takes the place of all records of its table. No savepoint may be set, because the marks change. */
  replaceTable(load: PendingLoad): void {
    const isKept = ({ source }: { readonly source: DataSource }): boolean => source.topic !== load.source.topic;
    for (const each of this.loads) each.position = this.records.slice(0, each.position).filter(isKept).length;
    for (const each of this.loads.splice(0))
      if (isKept(each)) this.loads.push(each);
      else this.#close(each);
    for (const record of this.records.splice(0))
      if (isKept(record)) this.records.push({ ...record, offset: this.records.length });
      else this.#memory.add(-pendingBytesOf(record));
    this.#indexAll();
    this.addLoad(load);
  }

  add(record: PendingRecord): void {
    assert(record.offset === this.records.length, "the offset of a pending record is its position");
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
      this.locked.clear();
    }
    this.dropRecords(mark?.records ?? 0, mark?.loads);
  }

  /** Keeps the first `records` and `loads`, and all locks. */
  dropRecords(records: number, loads = 0): void {
    if (records + loads === 0) this.hasLostLease = false;
    if (records === this.records.length && loads === this.loads.length) return;
    for (const load of this.loads.splice(loads)) this.#close(load);
    for (const record of this.records.splice(records)) this.#memory.add(-pendingBytesOf(record));
    this.#indexAll();
  }

  #loadsAfter(topic: string, last: PositionedLoad | undefined): PositionedLoad[] {
    const first = last === undefined ? 0 : this.loads.indexOf(last) + 1;
    return this.loads.slice(first).filter(({ source }) => source.topic === topic);
  }

  async *#recordsAfter(topic: string, last: PositionedLoad | undefined, ids: KeyIds | undefined): OwnBatches {
    const between = (start: number, end?: number): PendingRecord[] =>
      this.records.slice(start, end).filter(({ source }) => source.topic === topic);
    let start = last?.position ?? 0;
    for (const load of this.#loadsAfter(topic, last)) {
      yield between(start, load.position);
      start = load.position;
      yield* recordsOfLoad(load, ids);
    }
    yield between(start);
  }

  #close({ spool }: PendingLoad): void {
    this.#memory.add(-spool.memoryBytes);
    // The file has no name, so nothing is left to clean up after an error.
    spool[Symbol.asyncDispose]().then(undefined, () => {});
  }

  #indexAll(): void {
    this.latest.clear();
    this.sources.clear();
    for (const { source } of this.loads) this.sources.set(source.topic, source);
    for (const record of this.records) this.#index(record);
    const truncated = new Map(
      this.loads.flatMap((load) => (load.truncation ? [[load.source.topic, load.position]] : [])),
    );
    for (const [row, { source, offset }] of this.latest)
      if (offset < (truncated.get(source.topic) ?? 0)) this.latest.delete(row);
  }

  #index(record: PendingRecord): void {
    this.sources.set(record.source.topic, record.source);
    if (record.row !== undefined) this.latest.set(record.row, record);
  }
}
