/**
 * The latest record of each key of the tables that this server writes, and the highest values of their serial columns.
 * The first use reads the topic. Later ones read only what was appended, so they also see other producers.
 * Of a stored table, only the records that its copy lacks are kept.
 *
 * The cache does not use `ReplayedTopic`, because it must fetch only when a statement needs a table, and takes this
 * server's own writes without fetching them.
 */

import { partitionByKey, type ViewProgress } from "@samsa/client/internals";
import type { Timer } from "@samsa/env";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { Mutex } from "../../engine/topics/mutex.ts";
import { offsetsBetween } from "../../engine/topics/offsets-between.ts";
import type { StoredRecord } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { flatMapInBatches } from "../reads/pull/execute-node.ts";
import { LatestByKey, type PackedRecord, packedBytes, packRecord, unpackRecord } from "../reads/pull/latest-records.ts";
import { defaultQueryBytesMax, type MemoryAccount, QueryMemory } from "../reads/query-memory.ts";
import { KeySpellings } from "./caseless-keys.ts";
import { firstNumberAbove } from "./interleaved-numbers.ts";
import {
  counterOf,
  fetchStableEnds,
  highestNumber,
  keyIdentifier,
  raiseNumbers,
  readBetween,
  serialColumnsOf,
  type TableReadOptions,
} from "./table-records.ts";
import { TableTail, type TailState } from "./table-tail.ts";
import type { SerialRequest } from "./write-lease.ts";

/** The cache's share of the default query memory. That is an eighth of the heap. */
const cacheShare = 3 / 8;
/** Far below `delete.retention.ms`, after which a table that is behind would miss deletions. */
const idleMsMax = 600_000;

export type TableReader = Pick<TableCache, "current" | "tail" | "spellings">;

interface Entry {
  readonly table: CachedTable;
  tail?: TableTail;
  spellings?: KeySpellings;
  expiry?: Timer;
}

export class TableCache {
  readonly #tables = new Map<DataSource, Entry>();
  /**
   * The last reserved serial numbers, by topic and field. They outlast an ALTER TABLE, as open transactions use them.
   */
  readonly #counters = new Map<string, { readonly since: number; readonly last: bigint }>();
  readonly #memory = new QueryMemory(cacheShare * defaultQueryBytesMax());

  /** Resolves when the table has everything that was committed before the call. */
  async current(source: DataSource, options: TableReadOptions): Promise<CachedTable> {
    const { table } = this.#entryOf(source, options);
    await table.catchUp(options);
    return table;
  }

  /** Calls `take` with the records after a step of the table's copy. See `TableTail.read`. */
  async tail<Taken>(
    source: DataSource,
    step: ViewProgress,
    options: TableReadOptions,
    take: (state: TailState) => Taken,
  ): Promise<{ readonly taken: Taken } | undefined> {
    const entry = this.#entryOf(source, options);
    entry.tail ??= new TableTail(source, this.#memory.openAccount());
    const read = await entry.tail.read(step, options, take);
    if (read !== undefined) void entry.table.forget();
    return read;
  }

  /** Returns the ids of the committed `citext` keys that are other spellings of the lower-case ids in `folded`. */
  spellings(source: DataSource, folded: Iterable<string>, options: TableReadOptions): Promise<string[]> {
    const entry = this.#entryOf(source, options);
    entry.spellings ??= new KeySpellings(source, this.#memory.openAccount());
    return entry.spellings.find(folded, options);
  }

  /** Whether the column has been restarted since this server gave out its last number. */
  isRestarted(source: DataSource, column: string): boolean {
    const { field, since, isReset } = counterOf(source, column);
    return isReset && (this.#counters.get(`${source.topic} ${field}`)?.since ?? -1) < since;
  }

  /** Returns the last serial number that this server has given out, or zero. */
  lastNumber(source: DataSource, column: string): bigint {
    const { field, since } = counterOf(source, column);
    const known = this.#counters.get(`${source.topic} ${field}`);
    return known?.since === since ? known.last : 0n;
  }

  /** Reserves consecutive serial numbers, and returns the first. */
  async reserve(source: DataSource, request: SerialRequest, options: TableReadOptions, slot?: number): Promise<bigint> {
    const { column, count, above } = request;
    const { field, since } = counterOf(source, column);
    const key = `${source.topic} ${field}`;
    const table = request.isAboveRows ? undefined : await this.current(source, options);
    if (this.isRestarted(source, column)) await table?.forgetDeletedNumbers(column);
    const known = this.#counters.get(key);
    const counter = known !== undefined && known.since >= since ? known : { since, last: 0n };
    const last = highestNumber([counter.last, table?.highest.get(column), above]);
    const first = firstNumberAbove(last, count, count > 0 ? slot : undefined);
    this.#counters.set(key, { ...counter, last: first + BigInt(count - 1) });
    return first;
  }

  /** Takes a record that this server has just written, which spares the next statement a fetch. */
  async append(source: DataSource, record: StoredRecord): Promise<void> {
    const { table, tail } = this.#tables.get(source) ?? {};
    await Promise.all([table?.append(record), tail?.append(record)]);
  }

  close(): void {
    for (const source of this.#tables.keys()) this.#evict(source);
  }

  #entryOf(source: DataSource, { kafka }: TableReadOptions): Entry {
    const entry = this.#tables.getOrInsertComputed(source, () => ({ table: new CachedTable(source, this.#memory) }));
    entry.expiry?.cancel();
    entry.expiry = kafka.cluster.world.clock.setTimer(idleMsMax, () => this.#evict(source), { background: true });
    return entry;
  }

  #evict(source: DataSource): void {
    const entry = this.#tables.get(source);
    entry?.expiry?.cancel();
    entry?.table.close();
    entry?.tail?.close();
    entry?.spellings?.close();
    this.#tables.delete(source);
  }
}

export class CachedTable {
  /** The latest record of each key. Undefined for a stream, for keys with a schema, and beyond the memory limit. */
  latest: LatestByKey<PackedRecord> | undefined;
  /**
   * The partitions of the keys whose latest record, also a tombstone, is not where their hash points: partitions were
   * added since, or its producer has another partitioner. It outlasts `latest` if the memory is short.
   */
  keptPartitions: LatestByKey<number> | undefined;
  /** Whether a record has replaced one with another partition or spelling of its key, which compaction keeps. */
  hasScatteredKeys = false;
  /** The highest value of each serial column, by the column's name. */
  readonly highest: Map<string, bigint>;
  readonly #source: DataSource;
  readonly #memory: MemoryAccount;
  readonly #partitionsMemory: MemoryAccount;
  readonly #mutex = new Mutex();
  /** The next offset to read in each partition. */
  #nextOffsets: number[] = [];
  /** The topic's id and start offsets. They change if the topic loses records or is created again. */
  #origin = "";
  #partitionCount = 1;

  constructor(source: DataSource, memory: QueryMemory) {
    this.#source = source;
    this.#memory = memory.openAccount();
    this.#partitionsMemory = memory.openAccount();
    this.highest = serialColumnsOf(source);
  }

  /** By partition, the offsets before which it has all records. */
  get ends(): readonly number[] {
    return Array.from(this.#nextOffsets, (offset) => offset ?? 0);
  }

  async catchUp(options: TableReadOptions): Promise<void> {
    const { kafka, signal } = options;
    const { topic } = this.#source;
    const { partitions, ends } = await fetchStableEnds(topic, options);
    await this.#mutex.run(async () => {
      this.#follow(partitions.map(({ topicId, startOffset }) => `${topicId} ${startOffset}`).join());
      this.#partitionCount = partitions.length;
      const starts = this.ends;
      if (offsetsBetween(starts, ends) === 0) return;
      if (this.latest !== undefined || this.highest.size > 0 || this.keptPartitions?.items.size)
        for await (const records of readBetween(topic, starts, ends, { kafka, signal, isDurable: true }))
          await this.#apply(records);
      signal.throwIfAborted();
      for (const [partition, end] of ends.entries())
        this.#nextOffsets[partition] = Math.max(starts[partition] ?? 0, end);
    });
  }

  append(record: StoredRecord): Promise<void> {
    return this.#mutex.run(async () => {
      if (record.offset === (this.#nextOffsets[record.partition] ?? 0)) await this.#apply([record]);
    });
  }

  forgetDeletedNumbers(column: string): Promise<void> {
    return this.#mutex.run(async () => {
      if (this.latest === undefined) return;
      const highest = new Map([[column, 0n]]);
      for await (const records of flatMapInBatches([...this.latest.items.values()], (each) => [unpackRecord(each)]))
        await raiseNumbers(highest, this.#source, records, this.#memory);
      this.highest.set(column, highest.get(column) ?? 0n);
    });
  }

  /** The next use reads the topic again. The serial numbers stay. */
  async forget(): Promise<void> {
    if (this.#origin === "") return;
    await this.#mutex.run(async () => {
      [this.#origin, this.#nextOffsets] = ["", []];
      this.close();
    });
  }

  close(): void {
    this.#dropRecords();
    this.keptPartitions = undefined;
    this.#partitionsMemory.close();
  }

  #dropRecords(): void {
    this.latest = undefined;
    this.#memory.close();
  }

  #follow(origin: string): void {
    if (origin === this.#origin) return;
    const source = this.#source;
    [this.#origin, this.#nextOffsets] = [origin, []];
    this.hasScatteredKeys = false;
    this.close();
    if (source.kind !== "TABLE" || hasIrreproducibleKeyBytes(source)) return;
    this.latest = new LatestByKey(source.name, this.#memory, packedBytes);
    this.keptPartitions = new LatestByKey(source.name, this.#partitionsMemory, () => 0);
  }

  async #apply(records: readonly StoredRecord[]): Promise<void> {
    await raiseNumbers(this.highest, this.#source, records, this.#memory);
    const idOf = keyIdentifier(this.#source);
    for (const record of records) {
      const { key, value, headers, partition, offset } = record;
      this.#nextOffsets[partition] = offset + 1;
      if (key === null) continue;
      const id = idOf(key, headers?.headers);
      const old = this.latest?.items.get(id);
      if (old && (old.partition !== partition || old.key !== key.toString("latin1"))) this.hasScatteredKeys = true;
      try {
        this.keptPartitions?.set(id, partitionByKey(key, this.#partitionCount) === partition ? null : partition);
        this.latest?.set(id, value && packRecord(record, key, value));
      } catch {
        // The table is too large.
        if (this.latest === undefined) this.close();
        else this.#dropRecords();
      }
    }
  }
}
