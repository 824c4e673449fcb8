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

type LoadedRecord = Pick<TableRecord, "key" | "value"> & {
  readonly timestamp: number | undefined;
  readonly line: number;
};

interface LoadSpool extends AsyncDisposable {
  readonly sizeBytes: number;
  readonly memoryBytes: number;
  batches(): AsyncIterable<readonly LoadedRecord[]>;
  /** Reads only the records of these keys, by their ids. */
  find(ids: KeyIds): AsyncIterable<readonly LoadedRecord[]>;
  /** Returns another spool, with what `convert` makes of each batch. */
  map(convert: (batch: readonly LoadedRecord[]) => Promise<readonly LoadedRecord[]>): Promise<LoadSpool>;
}

/** Gives loaded records the texts by which they can be found. The texts are in Latin-1. */
interface LoadIndex {
  readonly id: string;
  entriesOf(records: readonly StoredRecord[]): Promise<readonly { text: string; record: StoredRecord }[]>;
}

/** The partitions of the rows that are not where the hash of their key points, by the rows' names. */
export type KeptPartitions = Pick<ReadonlyMap<string, number>, "get" | "size">;
type KeyIds = ReadonlyMap<string, unknown>;
type OwnBatches = AsyncGenerator<readonly (TableRecord & StoredRecord)[]>;

/** The records of a large COPY, or the tombstones of all rows. The transaction has the lock of their whole table. */
export interface PendingLoad {
  readonly source: DataSource;
  readonly spool: LoadSpool;
  /** The table's end offsets when the load's keys were checked or its serial numbers taken; otherwise undefined. */
  readonly ends: readonly number[] | undefined;
  /** The highest loaded value of each serial column, by the column's name. */
  readonly highest: ReadonlyMap<string, bigint>;
  readonly keptPartitions?: KeptPartitions;
  /** Set if the load deletes all earlier rows. The `line` of each tombstone is then the partition of its row, or -1. */
  readonly truncation?: "continue identity" | "restart identity";
  readonly timestamp: number;
}

interface PositionedLoad extends PendingLoad {
  /** The number of `records` that precede the load. */
  readonly position: number;
  /** The records that a truncation has hidden, for its rollback. */
  hidden?: PendingRecord[] | undefined;
  /** The spools that lead from the texts of a `LoadIndex` to the keys of records, by its id. */
  readonly indexes: Map<string, { readonly source: DataSource; readonly spool: LoadSpool }>;
}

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

function asRecords(load: PositionedLoad, batch: readonly LoadedRecord[]): (TableRecord & StoredRecord)[] {
  const { source, position, truncation, timestamp: loadedMs } = load;
  return batch.map(({ key, value, line, timestamp = loadedMs }) => {
    const keptPartition = truncation !== undefined && line >= 0 ? line : undefined;
    return { source, key, value, timestamp, keptPartition, headers: undefined, partition: -1, offset: position };
  });
}

async function* recordsOfLoad(load: PositionedLoad, ids: KeyIds | undefined): OwnBatches {
  for await (const batch of ids === undefined ? load.spool.batches() : load.spool.find(ids))
    yield asRecords(load, batch);
}

/** Yields the records and the loads of one topic in the order of their statements. */
async function* interleave(
  records: readonly PendingRecord[],
  loads: readonly PositionedLoad[],
  ids?: KeyIds,
): OwnBatches {
  let end = 0;
  for (const load of loads) {
    const start = end;
    while ((records[end]?.offset ?? load.position) < load.position) end++;
    yield records.slice(start, end);
    yield* recordsOfLoad(load, ids);
  }
  yield records.slice(end);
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
  /** The records of each topic since its last truncation. */
  readonly #current = new Map<string, PendingRecord[]>();
  /** For each record, the record that it has replaced in `latest`, so that a rollback costs only what it removes. */
  readonly #replaced: (PendingRecord | undefined)[] = [];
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

  /** Whether the topic has loaded rows that no truncation has deleted. */
  hasLoadedRows(topic: string): boolean {
    return this.#currentLoadsOf(topic).length > 0;
  }

  /** The records and the loads of a topic, in the order of their statements. */
  allRecordsOf(topic: string): OwnBatches {
    const isOfTopic = ({ source }: { readonly source: DataSource }): boolean => source.topic === topic;
    return interleave(this.records.filter(isOfTopic), this.loads.filter(isOfTopic));
  }

  /** The records and loads of a topic after its last truncation. `ids` selects among the loads' keys. */
  recordsOf(topic: string, ids?: KeyIds): OwnBatches {
    return interleave(this.currentRecordsOf(topic), this.#currentLoadsOf(topic), ids);
  }

  /** The records of a topic after its last truncation, without loads. Later statements change this list. */
  currentRecordsOf(topic: string): readonly PendingRecord[] {
    return this.#current.get(topic) ?? [];
  }

  /** The loaded records of a table, without those that a later statement has updated or deleted. */
  async *loadedRecordsOf({ topic }: DataSource, ids?: KeyIds): OwnBatches {
    for (const load of this.#currentLoadsOf(topic)) {
      const isKept = ({ key }: TableRecord): boolean =>
        (this.latest.get(rowNameOf(load.source, key?.toString("latin1") ?? ""))?.offset ?? -1) < load.position;
      for await (const batch of recordsOfLoad(load, ids)) yield batch.filter(isKept);
    }
  }

  /** Yields at least those of `loadedRecordsOf` that have one of the texts. The first call indexes each load. */
  async *findLoadedRecords(source: DataSource, index: LoadIndex, texts: KeyIds): OwnBatches {
    const ids = new Map<string, unknown>();
    for (const load of this.#currentLoadsOf(source.topic))
      for await (const entries of (await this.#indexOf(load, source, index)).find(texts))
        for (const { value } of entries) ids.set(value?.toString("latin1") ?? "", true);
    if (ids.size > 0) yield* this.loadedRecordsOf(source, ids);
  }

  /** The spool is closed when the load is forgotten. */
  addLoad(load: PendingLoad): void {
    assert(load.truncation === undefined || load.source.kind === "TABLE", "only a table is truncated");
    this.#appendLoad({ ...load, position: this.records.length, indexes: new Map() });
    this.#memory.add(load.spool.memoryBytes);
    if (this.loads.length > loadsMax)
      throw conditionError("program_limit_exceeded", `A transaction can have at most ${loadsMax} large loads.`);
  }

  /** The load takes the place of all records of its table. No savepoint may be set, because the marks change. */
  replaceTable(load: PendingLoad): void {
    const isKept = ({ source }: { readonly source: DataSource }): boolean => source.topic !== load.source.topic;
    const [records, loads] = [this.records.splice(0), this.loads.splice(0)];
    for (const each of [this.latest, this.sources, this.#current]) each.clear();
    this.#replaced.length = 0;
    let next = 0;
    const keepRecordsBefore = (end: number): void => {
      for (const record of records.slice(next, end))
        if (isKept(record)) this.#append({ ...record, offset: this.records.length });
        else this.#memory.add(-pendingBytesOf(record));
      next = end;
    };
    for (const each of loads) {
      keepRecordsBefore(each.position);
      if (isKept(each)) this.#appendLoad({ ...each, position: this.records.length });
      else this.#close(each);
    }
    keepRecordsBefore(records.length);
    this.addLoad(load);
  }

  add(record: PendingRecord): void {
    assert(record.offset === this.records.length, "the offset of a pending record is its position");
    this.#append(record);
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
    const topics = new Set<string>();
    const dropAfter = (kept: number): void => {
      while (this.records.length > kept) topics.add(this.#dropLastRecord().source.topic);
    };
    for (const load of this.loads.splice(loads).reverse()) {
      assert(load.position >= records, "a rollback keeps no record that follows a dropped load");
      dropAfter(load.position);
      this.#dropLoad(load);
      topics.add(load.source.topic);
    }
    dropAfter(records);
    for (const topic of topics) {
      const last = this.currentRecordsOf(topic).at(-1) ?? this.loadsOf(topic).at(-1);
      if (last === undefined) this.sources.delete(topic);
      else this.sources.set(topic, last.source);
    }
  }

  #append(record: PendingRecord): void {
    const { source, row } = record;
    this.records.push(record);
    this.sources.set(source.topic, source);
    const current = this.#current.get(source.topic) ?? [];
    current.push(record);
    this.#current.set(source.topic, current);
    this.#replaced.push(row === undefined ? undefined : this.latest.get(row));
    if (row !== undefined) this.latest.set(row, record);
  }

  #dropLastRecord(): PendingRecord {
    const [record, replaced] = [this.records.pop() as PendingRecord, this.#replaced.pop()];
    const { source, row } = record;
    const current = this.#current.get(source.topic);
    assert(current?.pop() === record, "records are dropped in reverse order");
    if (current.length === 0) this.#current.delete(source.topic);
    if (row !== undefined && replaced !== undefined) this.latest.set(row, replaced);
    else if (row !== undefined) this.latest.delete(row);
    this.#memory.add(-pendingBytesOf(record));
    return record;
  }

  #appendLoad(load: PositionedLoad): void {
    const { topic } = load.source;
    this.loads.push(load);
    this.sources.set(topic, load.source);
    if (load.truncation === undefined) return;
    load.hidden = this.#current.get(topic);
    this.#current.delete(topic);
    for (const { row } of load.hidden ?? []) if (row !== undefined) this.latest.delete(row);
  }

  #dropLoad(load: PositionedLoad): void {
    this.#close(load);
    if (load.hidden === undefined) return;
    this.#current.set(load.source.topic, load.hidden);
    for (const record of load.hidden) if (record.row !== undefined) this.latest.set(record.row, record);
  }

  /** The loads of a topic after its last truncation. */
  #currentLoadsOf(topic: string): PositionedLoad[] {
    const all = this.loads.filter(({ source }) => source.topic === topic);
    return all.slice(all.findLastIndex(({ truncation }) => truncation !== undefined) + 1);
  }

  async #indexOf(load: PositionedLoad, source: DataSource, { id, entriesOf }: LoadIndex): Promise<LoadSpool> {
    const known = load.indexes.get(id);
    if (known?.source === source) return known.spool;
    const spool = await load.spool.map(async (batch) =>
      (await entriesOf(asRecords(load, batch))).map(({ text, record }) => {
        return { key: Buffer.from(text, "latin1"), value: record.key, line: 1, timestamp: undefined };
      }),
    );
    // The session can have ended meanwhile.
    if (!this.loads.includes(load)) {
      await spool[Symbol.asyncDispose]();
      throw conditionError("query_canceled", "The transaction has ended.");
    }
    if (known !== undefined) this.#closeSpool(known.spool);
    load.indexes.set(id, { source, spool });
    this.#memory.add(spool.memoryBytes);
    return spool;
  }

  #close(load: PositionedLoad): void {
    for (const { spool } of [load, ...load.indexes.values()]) this.#closeSpool(spool);
  }

  #closeSpool(spool: LoadSpool): void {
    this.#memory.add(-spool.memoryBytes);
    // The file has no name, so nothing is left to clean up after an error.
    spool[Symbol.asyncDispose]().then(undefined, () => {});
  }
}
