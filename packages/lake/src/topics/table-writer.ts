/**
 * Keeps the table of a topic up to date. The table itself knows which records it has, so the writer has no other state:
 * it can die at any time, and a second one does no harm.
 */
import type { Kafka } from "@samsa/client";
import type { Logger, Random } from "@samsa/env";
import { firstColumns, grownColumns } from "../columns/grown-columns.ts";
import { tableRows } from "../columns/table-rows.ts";
import { LakeError } from "../lake-error.ts";
import { KeyIndex } from "../latest/key-index.ts";
import { latestRecords } from "../latest/latest-records.ts";
import { appendRows } from "../table/append-rows.ts";
import {
  currentSchema,
  hasLatestRows,
  newMetadata,
  offsetsOf,
  type TableTopic,
  topicOf,
} from "../table/table-metadata.ts";
import type { TableVersion, TableVersions } from "../table/table-versions.ts";
import { Upkeep } from "../upkeep/upkeep.ts";
import { columnsWithFractions, widenColumns } from "../upkeep/widen-columns.ts";
import type { ValueReader } from "../values/value-reader.ts";
import { uuidOf } from "./random-uuid.ts";
import { type TopicRanges, TopicReader } from "./topic-reader.ts";

export interface TableWriterOptions extends TableTopic {
  /** The name of the table. */
  readonly name: string;
  readonly kafka: Kafka;
  readonly versions: TableVersions;
  readonly random: Random;
  readonly logger: Logger;
  readonly values: ValueReader;
  /** Whether a new table has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The number of keys for which there is room in memory. */
  readonly keysMax: () => number;
  /** Called when the table has all records below these offsets. */
  readonly committed: (offsets: ReadonlyMap<number, number>) => void;
}

/**
 * How far commits are dated back. DuckDB reads the newest snapshot that is older than its query, and a commit that is
 * made for a query contains only what was there before it.
 */
const datedBackMs = 10_000;
/** Another writer of the same table has been faster. */
const conflictsMax = 20;

export class TableWriter {
  readonly versions: TableVersions;
  readonly upkeep: Upkeep;
  readonly #options: TableWriterOptions;
  readonly #reader: TopicReader;
  /** Empty if each record is a row. */
  readonly #keys: KeyIndex;
  #running: Promise<void> | undefined;
  /** Starts when the running one has ended, because that may have begun too early to see the newest records. */
  #next: Promise<void> | undefined;
  #isClosed = false;
  /** Columns of whole numbers that cannot have fractions. */
  readonly #wholeColumns = new Set<string>();
  #changing: Promise<unknown> = Promise.resolve();

  constructor(options: TableWriterOptions) {
    this.#options = options;
    this.versions = options.versions;
    this.#reader = new TopicReader(options.kafka, options, options.values);
    this.#keys = new KeyIndex(options.versions, options.keysMax);
    this.upkeep = new Upkeep({
      ...options,
      clock: options.kafka.cluster.world.clock,
      exclusively: (work) => this.#exclusively(work),
      datedMs: () => this.#datedMs(),
    });
  }

  /** The number of keys in memory. */
  get keys(): number {
    return this.#keys.size;
  }

  /** Creates the table if there is none. Rejects with `LakeError` if it belongs to another topic. */
  async open(): Promise<TableVersion> {
    await this.versions.check();
    const version = (await this.versions.load()) ?? (await this.#create());
    const { name, topic, topicId } = this.#options;
    const owner = topicOf(version.metadata);
    if (owner?.topicId === topicId) return version;
    const whose =
      owner?.topic === topic ? `a deleted topic of the same name` : owner ? `the topic ${owner.topic}` : "no topic";
    throw new LakeError(
      "refused",
      `The table ${name} is there already and belongs to ${whose}. --replace-table replaces it, and --table-name NAME takes another name.`,
    );
  }

  async #create(): Promise<TableVersion> {
    try {
      return await this.versions.create(this.#empty());
    } catch (error) {
      if (!(error instanceof LakeError) || error.problem !== "conflict") throw error;
      const version = await this.versions.load();
      if (version === undefined) throw error;
      return version;
    }
  }

  #empty() {
    const { topic, topicId, isLatest, random } = this.#options;
    const { columns, lastId } = firstColumns;
    return newMetadata({
      ...{ topic, topicId, isLatest, columns, lastColumnId: lastId },
      uuid: uuidOf(random.bytes(16)),
      location: this.versions.location,
      nowMs: this.#datedMs(),
    });
  }

  /** Returns the topic to which the table belongs; undefined if there is none. */
  async owner(): Promise<TableTopic | undefined> {
    const version = await this.versions.load();
    return version && topicOf(version.metadata);
  }

  /** Begins again with an empty table, which gets all records that the topic still has. */
  async replace(): Promise<void> {
    this.#wholeColumns.clear();
    const version = await this.versions.load();
    if (version === undefined) await this.#create();
    else await this.versions.replace(version, this.#empty());
  }

  /** Resolves when the table has every record that was committed in the topic before the call. */
  catchUp(): Promise<void> {
    if (this.#running === undefined) {
      this.#running = this.#catchUpOnce().finally(() => {
        this.#running = undefined;
      });
      return this.#running;
    }
    this.#next ??= this.#running
      .catch(() => {})
      .then(() => {
        this.#next = undefined;
        return this.catchUp();
      });
    return this.#next;
  }

  async #catchUpOnce(): Promise<void> {
    const ranges = await this.#reader.ranges();
    for (let conflicts = 0; !this.#isClosed; ) {
      try {
        if (await this.#exclusively(() => this.#appendMissing(ranges))) return;
        conflicts = 0;
      } catch (error) {
        if (!(error instanceof LakeError) || error.problem !== "conflict" || ++conflicts > conflictsMax) throw error;
      }
    }
  }

  /** Adds a part of what is missing. Resolves to true if nothing is. */
  async #appendMissing(ranges: TopicRanges): Promise<boolean> {
    const version = await this.open();
    const missing = this.#missing(version, ranges);
    if (missing.size > 0) await this.#append(version, missing);
    else this.#options.committed(offsetsOf(version.metadata));
    return missing.size === 0;
  }

  /** Tells what the table has, for a node where another one writes it. Rejects with `ObjectStoreError`. */
  async report(): Promise<void> {
    const version = await this.versions.load();
    if (version !== undefined && topicOf(version.metadata)?.topicId === this.#options.topicId)
      this.#options.committed(offsetsOf(version.metadata));
  }

  /** The partitions with records that the table does not have, with their next offsets. */
  #missing({ metadata }: TableVersion, ranges: TopicRanges): ReadonlyMap<number, number> {
    const offsets = offsetsOf(metadata);
    const missing = new Map<number, number>();
    for (const [partition, { start, end }] of ranges) {
      const next = offsets.get(partition) ?? start;
      if (next < start) {
        const { name, logger } = this.#options;
        logger.warn(`Records were deleted before they were in the table ${name}`, { partition, from: next, to: start });
      }
      // Also without records to add, so that the table knows where the partition begins.
      if (next < start || next < end) missing.set(partition, Math.max(next, start));
    }
    return missing;
  }

  /** Changes by this writer follow one another, so that they have no conflicts among themselves. */
  #exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    const changed = this.#changing.then(work);
    this.#changing = changed.catch(() => {});
    return changed;
  }

  #datedMs(): number {
    return this.#options.kafka.cluster.world.clock.nowMs() - datedBackMs;
  }

  async #append(version: TableVersion, from: ReadonlyMap<number, number>): Promise<void> {
    const { metadata } = version;
    const isLatest = hasLatestRows(metadata);
    if (isLatest) await this.#keys.follow(metadata);
    const { records: all, offsets } = await this.#reader.read(from);
    const { records, deleted, unfitDeleted } = isLatest
      ? latestRecords(this.#keys, metadata, all)
      : { records: all, deleted: new Map(), unfitDeleted: 0 };
    const current = { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] };
    const { random } = this.#options;
    const nowMs = this.#datedMs();
    const access = { warehouse: this.versions.warehouse, random, versions: this.versions };
    const fractions = columnsWithFractions(current.columns, records, this.#wholeColumns);
    if (fractions.size > 0) {
      for (const name of await widenColumns(access, version, fractions, nowMs)) this.#wholeColumns.add(name);
      // The records are read again for the new columns.
      return;
    }
    const grown = grownColumns(current, records);
    const rows = tableRows(grown.columns, records);
    const unfitCount = rows.unfitCount - unfitDeleted;
    const change = { ...rows, unfitCount, deleted, lastColumnId: grown.lastId, offsets };
    const committed = await appendRows(access, version, change, nowMs);
    this.#options.committed(offsetsOf(committed.metadata));
  }

  /** The number of records that the version does not have. Rejects if the brokers do not respond. */
  async lag(version: TableVersion | undefined): Promise<number> {
    const ranges = await this.#reader.ranges();
    const offsets = version === undefined ? new Map<number, number>() : offsetsOf(version.metadata);
    let lag = 0;
    for (const [partition, { start, end }] of ranges)
      lag += Math.max(0, end - Math.max(start, offsets.get(partition) ?? 0));
    return lag;
  }

  /** The commit that is being made is completed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running?.catch(() => {});
  }
}
