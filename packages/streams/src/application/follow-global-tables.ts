/** Reads the topics of global tables: completely before the first task starts, then as they grow. */
import type { Kafka } from "@samsa/client";
import {
  BadRows,
  Deadline,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type RawRecord,
} from "@samsa/client/internals";
import type { TopicRecord } from "../records/topic-record.ts";
import type { GlobalTables } from "../runtime/global-tables.ts";
import { StepError } from "../runtime/step-error.ts";
import {
  type PartitionTailer,
  type PartitionTailers,
  type TailedPartition,
  taskOpenTimeoutMs,
} from "./tasks/partition-tailers.ts";

const endsMsMax = 60_000;

export interface GlobalTableFollowerOptions {
  readonly kafka: Kafka;
  readonly followers: PartitionTailers;
  readonly tables: GlobalTables;
  /** The same as for records that tasks cannot read. */
  readonly handleFailure: (error: StepError) => void;
  readonly failed: (error: unknown) => void;
}

export class GlobalTableFollower {
  readonly #options: GlobalTableFollowerOptions;
  /** The current read of each topic. */
  readonly #reads = new Map<string, GlobalTopicRead>();

  constructor(options: GlobalTableFollowerOptions) {
    this.#options = options;
  }

  /** Resolves when the tables have everything that their topics have now. */
  async load(): Promise<void> {
    const { kafka, tables } = this.#options;
    const deadline = new Deadline(kafka.cluster.world.clock, endsMsMax);
    for (const topic of tables.topics) {
      const started = (read: GlobalTopicRead): void => void this.#reads.set(topic, read);
      let badRows: BadRows<StepError> | undefined = new BadRows();
      const update = (record: TopicRecord): void => this.#update(record, badRows);
      await GlobalTopicRead.start({ ...this.#options, topic, started, update }, undefined, deadline);
      for (const error of badRows.errors) this.#options.handleFailure(error);
      badRows = undefined;
    }
  }

  #update(record: TopicRecord, badRows: BadRows<StepError> | undefined): void {
    try {
      this.#options.tables.update(record);
      badRows?.replace(record.key);
    } catch (cause) {
      const error = new StepError(`the global table of ${record.topic}`, record, cause);
      if (!badRows?.hold(record.key, error)) this.#options.handleFailure(error);
    }
  }

  /** Includes added partitions. It uses the client's metadata, which the reader of the tables refreshes. */
  checkPartitions(): void {
    for (const read of this.#reads.values()) read.checkPartitions();
  }
}

interface GlobalTopic extends GlobalTableFollowerOptions {
  readonly topic: string;
  readonly started: (read: GlobalTopicRead) => void;
  readonly update: (record: TopicRecord) => void;
}

/**
 * Reads a topic from its start. If it may have missed a deletion or the topic has changed, another read takes over. That
 * one compares all partitions with the table, because a row does not know its partition.
 */
class GlobalTopicRead {
  readonly #parts: GlobalTopic;
  readonly #topicId: string;
  /** By partition: earlier reads have applied the records before this offset. */
  readonly #applied: Map<number, number>;
  readonly #tailers = new Map<number, PartitionTailer>();
  #following: Promise<unknown> | undefined;
  #next: Promise<void> | undefined;
  /** Whether the log was truncated, so that the applied offsets can have other records now. */
  #isTruncated = false;

  private constructor(parts: GlobalTopic, topicId: string, applied: Map<number, number>) {
    this.#topicId = topicId;
    this.#parts = parts;
    this.#applied = applied;
  }

  /** Resolves when the table has everything that the topic has now. */
  static async start(parts: GlobalTopic, last: GlobalTopicRead | undefined, deadline: Deadline): Promise<void> {
    const { id, partitions } = await parts.kafka.cluster.topic(parts.topic, deadline);
    const kept = last !== undefined && last.#topicId === id && !last.#isTruncated ? last.#applied : undefined;
    const applied = new Map(partitions.map(({ partition }) => [partition, kept?.get(partition) ?? 0]));
    await new GlobalTopicRead(parts, id, applied).#run(deadline, last !== undefined);
  }

  checkPartitions(): void {
    const { kafka, topic, failed } = this.#parts;
    const count = kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? 0;
    if (count > this.#applied.size && this.#next === undefined) this.#handOver().catch(failed);
  }

  #handOver(): Promise<void> {
    this.#next ??= this.#readAgain();
    return this.#next;
  }

  async #run(deadline: Deadline, isRepeated: boolean): Promise<void> {
    const { kafka, followers, tables, topic } = this.#parts;
    const partitions = Array.from(this.#applied.keys(), (partition) => ({ topic, partition }));
    const how = { isReadCommitted: true, deadline };
    const ends = await listOffsetsForTimestamp(kafka.cluster, partitions, listOffsetsTimestamps.latest, how);
    if (isRepeated) tables.beginComparison(topic);
    this.#following = Promise.all(
      ends.map(async ({ partition }) =>
        this.#tailers.set(partition, await followers.follow(this.#partitionOf(partition, isRepeated))),
      ),
    );
    this.#parts.started(this);
    await this.#following;
    await Promise.all(ends.map(({ partition, offset }) => this.#tailers.get(partition)?.reached(offset)));
    if (this.#next !== undefined) return this.#next;
    // The wait also ends when the application is closed.
    const isWhole = ends.every(({ partition, offset }) => (this.#tailers.get(partition)?.position ?? 0) >= offset);
    if (isRepeated && isWhole) tables.endComparison(topic);
  }

  async #readAgain(): Promise<void> {
    await this.#following;
    for (const [partition, tailer] of this.#tailers) {
      this.#applied.set(partition, Math.max(tailer.position, this.#applied.get(partition) ?? 0));
      tailer.close();
    }
    const deadline = new Deadline(this.#parts.kafka.cluster.world.clock, taskOpenTimeoutMs);
    await GlobalTopicRead.start(this.#parts, this, deadline);
  }

  #partitionOf(partition: number, isRepeated: boolean): TailedPartition {
    const { tables, update, failed, topic } = this.#parts;
    const recordOf = ({ headers, ...raw }: RawRecord) => ({
      ...raw,
      topic,
      partition,
      headers: headers?.headers ?? [],
    });
    return {
      topic,
      partition,
      offset: undefined,
      prepare: (raw) => tables.prepare(recordOf(raw)),
      apply: (raw) => {
        const record = recordOf(raw);
        if (raw.offset < (this.#applied.get(partition) ?? 0)) tables.confirm(record);
        else update(record);
      },
      deletions: { phase: { name: "empty" }, isRepeated, missed: () => this.#handOver() },
      truncated: () => {
        this.#isTruncated = true;
        if (this.#next === undefined) this.#handOver().catch(failed);
      },
      restartWarning:
        "A global table's position no longer exists: reading its topic again, and dropping the rows that are gone",
    };
  }
}
