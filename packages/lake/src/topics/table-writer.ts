/**
 * Keeps the table of a topic up to date. The table itself knows which records it has, so the writer has no other state:
 * it can die at any time, and a second one does no harm.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { type Clock, type Logger, type Random, sleep } from "@samsa/env";
import { initialColumns } from "../columns/schema-evolution.ts";
import { LakeError } from "../lake-error.ts";
import { TableMaintenance } from "../maintenance/maintenance.ts";
import {
  committedOffsetsOf,
  createTableMetadata,
  newestTypeMapping,
  type TableMetadata,
  type TableSourceTopic,
  type TypeMappingVersion,
  topicOfTable,
  typeMappingVersionOf,
} from "../table/table-metadata.ts";
import type { TableMetadataStore, TableVersion } from "../table/table-versions.ts";
import type { ValueReader } from "../values/value-reader.ts";
import {
  areOffsetRangesStale,
  checkNotAheadOfLog,
  computeTableProgress,
  initialOffsetProperties,
  type OffsetRangesByPartition,
  otherLogProblem,
  type PartitionPositions,
  partitionPositionsOf,
  type TableProgress,
} from "./positions.ts";
import { randomUuid } from "./random-uuid.ts";
import { RecordAppender } from "./record-appender.ts";
import { markedAsRecreated } from "./recreated-tables.ts";
import { emptyReadError, emptyReads, SourceTopicReader } from "./source-topic-reader.ts";
import type { TaskLimiter } from "./task-limiter.ts";

export interface TableWriterOptions extends TableSourceTopic {
  /** The name of the table. */
  readonly name: string;
  readonly kafka: Kafka;
  readonly versions: TableMetadataStore;
  readonly random: Random;
  readonly logger: Logger;
  readonly values: ValueReader;
  /** Whether a new table has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The names and types of `--columns`; empty for none. */
  readonly listedColumns: string;
  /** Returns the value of `samsa.table.definition`. */
  readonly definition?: () => string | undefined;
  /** Whether the table should exist already. */
  readonly isExpected: boolean;
  /** Those of the table's previous writer. */
  readonly initialOffsets?: TableWriter["initialOffsets"];
  /** The number of keys for which there is room in memory. */
  readonly keysMax: () => number;
  /** Shared by all tables of the node. */
  readonly commitSlots: TaskLimiter;
  readonly mergeSlots: TaskLimiter;
  /** Called when the table has all records below these offsets. */
  readonly committed: (offsets: ReadonlyMap<number, number>) => void;
}

/** Another writer of the same table has been faster, or a partition has a new leader. */
const conflictsMax = 20;

/** They outlast a rebuild, because other tables may still need the old files. */
const retentionProperty = /^(?:gc\.enabled$|history\.expire\.)/;

/** One run of `catchUp`. */
interface Run {
  /** What the table must reach; undefined if it must be requested again. */
  ranges: OffsetRangesByPartition | undefined;
  emptyReads: number;
}

export class TableWriter {
  readonly versions: TableMetadataStore;
  readonly maintenance: TableMaintenance;
  /** The log start offsets when the topic got a new table. Records can be deleted while the store is unavailable. */
  readonly initialOffsets: Promise<ReadonlyMap<number, number>> | undefined;
  readonly #options: TableWriterOptions;
  readonly #clock: Clock;
  readonly #reader: SourceTopicReader;
  readonly #appender: RecordAppender;
  #running: Promise<void> | undefined;
  /** Starts when the running one has ended, because that may have begun too early to see the newest records. */
  #next: Promise<void> | undefined;
  #isClosed = false;
  #hasFoundTable = false;
  #changing: Promise<unknown> = Promise.resolve();

  constructor(options: TableWriterOptions) {
    const { clock } = options.kafka.cluster.world;
    this.#options = options;
    this.#clock = clock;
    this.versions = options.versions;
    this.#reader = new SourceTopicReader(options.kafka, options);
    if (!options.isExpected) this.initialOffsets = options.initialOffsets ?? this.#reader.availableStartOffsets();
    this.#appender = new RecordAppender({ ...options, clock, reader: this.#reader });
    this.maintenance = new TableMaintenance({ ...options, clock, exclusively: (work) => this.#exclusively(work) });
  }

  /** The number of keys in memory. */
  get keys(): number {
    return this.#appender.keys;
  }

  /** Creates the table if there is none. Rejects with `LakeError` if it belongs to another topic or has moved. */
  async open(): Promise<TableVersion> {
    await this.versions.check();
    const version = (await this.versions.load()) ?? (await this.#create());
    this.#checkWritable(version);
    this.#hasFoundTable = true;
    return version;
  }

  #checkWritable({ metadata }: TableVersion): void {
    const { name, topic, topicId } = this.#options;
    const owner = topicOfTable(metadata);
    if (owner?.topicId !== topicId) {
      const whose =
        owner?.topic === topic ? `a deleted topic of the same name` : owner ? `the topic ${owner.topic}` : "no topic";
      throw new LakeError(
        "refused",
        `The table ${name} already exists and belongs to ${whose}. --replace-table replaces it, and --table-name NAME sets another name.`,
      );
    }
    if (metadata.location !== this.versions.location)
      throw new LakeError(
        "refused",
        `The table ${name} has moved from ${metadata.location} to ${this.versions.location}, and Iceberg's files contain absolute paths. Move it back, or start the node with the old path as a symbolic link. Otherwise samsa tables rebuild ${name} fills it again, with only the records that the topic still has.`,
      );
  }

  async #create(): Promise<TableVersion> {
    const isMissing = this.#options.isExpected || this.#hasFoundTable;
    const starts = isMissing ? undefined : this.initialOffsets;
    const empty = this.#empty(await (starts ?? this.#reader.availableStartOffsets()));
    try {
      return await this.versions.create(isMissing ? markedAsRecreated(empty) : empty);
    } catch (error) {
      if (!(error instanceof LakeError) || error.problem !== "conflict") throw error;
      const version = await this.versions.load();
      if (version === undefined) throw error;
      return version;
    }
  }

  #empty(starts: ReadonlyMap<number, number>, mapping: TypeMappingVersion = newestTypeMapping): TableMetadata {
    const { topic, topicId, isLatest, random } = this.#options;
    const { columns, lastId } = initialColumns;
    const metadata = createTableMetadata({
      topic,
      topicId,
      isLatest,
      mapping,
      columns,
      lastColumnId: lastId,
      uuid: randomUuid(random.bytes(16)),
      location: this.versions.location,
      nowMs: this.#clock.nowMs(),
    });
    return { ...metadata, properties: { ...metadata.properties, ...initialOffsetProperties(starts) } };
  }

  /** Returns the topic to which the table belongs, or else that of its name; undefined if there is no table. */
  async owner(): Promise<TableSourceTopic | undefined> {
    const version = await this.versions.load();
    return version && (topicOfTable(version.metadata) ?? { topic: this.#options.name, topicId: "" });
  }

  /** Begins again with an empty table, which gets all records that the topic still has. */
  replace({ upgrade }: { readonly upgrade: boolean }): Promise<void> {
    return this.#exclusively(async () => {
      const starts = await this.#reader.availableStartOffsets();
      for (let conflicts = 0; ; conflicts++) {
        try {
          await this.#replaceNewestVersion(starts, upgrade);
          // Retention waits again for the records that the old table had.
          return this.#options.committed(new Map());
        } catch (error) {
          if (!(error instanceof LakeError) || error.problem !== "conflict" || conflicts === conflictsMax) throw error;
        }
      }
    });
  }

  async #replaceNewestVersion(starts: ReadonlyMap<number, number>, upgrade: boolean): Promise<void> {
    const version = (await this.versions.load()) ?? (await this.#create());
    const keepsMapping = !upgrade && topicOfTable(version.metadata)?.topicId === this.#options.topicId;
    const empty = this.#empty(starts, keepsMapping ? typeMappingVersionOf(version.metadata) : newestTypeMapping);
    const kept = Object.entries(version.metadata.properties).filter(([name]) => retentionProperty.test(name));
    const properties = { ...Object.fromEntries(kept), ...empty.properties };
    await this.versions.replace(version, { ...empty, properties });
  }

  /** Rejects like `TableMetadataStore.commit`. */
  setProperties(propertiesOf: (metadata: TableMetadata) => Record<string, string>): Promise<void> {
    return this.#exclusively(async () => {
      const version = await this.open();
      const update = { action: "set-properties", updates: propertiesOf(version.metadata) } as const;
      await this.versions.commit(version, { updates: [update], nowMs: this.#clock.nowMs() });
    });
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
    const run: Run = { ranges: undefined, emptyReads: 0 };
    for (let conflicts = 0; !this.#isClosed;) {
      try {
        if (await this.#exclusively(() => this.#appendMissing(run))) return;
        conflicts = 0;
      } catch (error) {
        const isFenced = KafkaError.is(error) && error.code === "FENCED_LEADER_EPOCH";
        const isConflict = error instanceof LakeError && error.problem === "conflict";
        if (!(isFenced || isConflict) || ++conflicts > conflictsMax) throw error;
        if (isFenced) run.ranges = undefined;
      }
      if (run.emptyReads > 0) await sleep(this.#clock, emptyReads.pauseMs);
    }
  }

  /** Adds a part of what is missing. Resolves to true if nothing is. */
  async #appendMissing(run: Run): Promise<boolean> {
    const { commitSlots, committed } = this.#options;
    const version = await this.open();
    const positions = partitionPositionsOf(version.metadata);
    // After a rebuild, the ranges of this run are older than the table.
    if (run.ranges === undefined || positions.size === 0 || areOffsetRangesStale(positions, run.ranges))
      run.ranges = await this.#ranges(positions);
    const progress = await this.#compare(positions, run.ranges);
    committed(progress.offsets);
    if (progress.behind.size + progress.moved.size === 0) {
      await this.#appender.define(version);
      return true;
    }
    const appended = await commitSlots.run(this, async () =>
      this.#isClosed ? version : this.#appender.append(version, progress),
    );
    if (appended === undefined) {
      if (++run.emptyReads > emptyReads.max) throw this.#emptyReadError(progress.behind);
      return false;
    }
    run.emptyReads = 0;
    if (appended !== version) committed(committedOffsetsOf(appended.metadata));
    return false;
  }

  /** `positions` must have been loaded before: then they cannot be ahead of the ranges because of newer records. */
  async #ranges(positions: PartitionPositions): Promise<OffsetRangesByPartition> {
    const ranges = await this.#reader.ranges();
    checkNotAheadOfLog(this.#options, positions, ranges);
    return ranges;
  }

  #emptyReadError(behind: PartitionPositions): Error {
    const [partition, position] = behind.entries().next().value ?? [];
    return emptyReadError(this.#options.topic, partition, position?.offset);
  }

  /** Reports what the table has, for a node where another one writes it. Rejects like `progress`. */
  async report(): Promise<TableProgress> {
    const version = await this.versions.load();
    const progress = await this.progress(version);
    if (version === undefined) return progress;
    this.#hasFoundTable = true;
    this.#options.committed(progress.offsets);
    return progress;
  }

  /**
   * Compares the version with the topic. Rejects with `LakeError` if the table cannot continue from it, and with
   * `KafkaError` if the brokers do not respond.
   */
  async progress(version: TableVersion | undefined): Promise<TableProgress> {
    if (version !== undefined) this.#checkWritable(version);
    const positions: PartitionPositions = version === undefined ? new Map() : partitionPositionsOf(version.metadata);
    return this.#compare(positions, await this.#ranges(positions));
  }

  /** Rejects with `LakeError` if a position is from another log with the same leader epochs. */
  async #compare(positions: PartitionPositions, ranges: OffsetRangesByPartition): Promise<TableProgress> {
    const progress = computeTableProgress(positions, ranges, await this.#reader.epochEnds(positions, ranges));
    const checks = Array.from(ranges, async ([partition, { start, leaderEpoch }]) => {
      const stored = positions.get(partition);
      if (stored === undefined || stored.offset <= start || stored.offset !== progress.offsets.get(partition)) return;
      const isBehind = progress.behind.has(partition);
      for (let reads = 0; ; reads++) {
        const matches = await this.#reader.matchesLog(partition, { ...stored, leaderEpoch }, { retries: isBehind });
        if (matches === false) throw new LakeError("refused", otherLogProblem(this.#options, partition, stored));
        if (matches || !isBehind) return;
        if (reads === emptyReads.max) throw this.#emptyReadError(new Map([[partition, stored]]));
        await sleep(this.#clock, emptyReads.pauseMs);
      }
    });
    await Promise.all(checks);
    return progress;
  }

  /** Changes by this writer follow one another, so that they have no conflicts among themselves. */
  #exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    const changed = this.#changing.then(work);
    this.#changing = changed.catch(() => {});
    return changed;
  }

  /** The commit that is being made is completed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running?.catch(() => {});
  }
}
