/**
 * Holds back the records of a task until its repartitioned tables have all rows that were written before them. The
 * order of timestamps cannot do that: a row that is still in the table's source topic is not visible to the task.
 *
 * Each round takes the ends of the task's other topics, and then those of the source topics. It waits until the group
 * has committed these, and until the task has processed the repartition topics as far as they were written by then.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import {
  Deadline,
  fetchCommittedOffsets,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
} from "@samsa/client/internals";
import { backoffMs } from "@samsa/env";
import { taskOpenTimeoutMs } from "./partition-tailers.ts";

/** The delay between two checks of the progress doubles from the first value to the second. */
const retryMs = { min: 4, max: 128 };
/** How long one check waits for the offsets of a partition, which may have been deleted with its topic. */
const checkTimeoutMs = 5000;

export interface RepartitionedTableBarrierOptions {
  readonly kafka: Kafka;
  readonly applicationId: string;
  readonly partition: number;
  /** All topics of the task. */
  readonly topics: readonly string[];
  /** The source topic of each table, by its repartition topic. */
  readonly tables: ReadonlyMap<string, string>;
}

interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

interface SourcePartition extends TopicPartition {
  readonly topicId: string;
}

interface Position extends TopicPartition {
  readonly offset: number;
}

export class RepartitionedTableBarrier {
  readonly #options: RepartitionedTableBarrierOptions;
  /** Returns the offset up to which the task has processed a topic. */
  readonly #processed: (topic: string) => number;
  readonly #closing = new AbortController();
  /** The records before these offsets may be processed, by topic. */
  readonly #released = new Map<string, number>();
  /** The ends of the source topics that the tables have reached. */
  #reached = "";
  #round: Promise<void> | undefined;

  constructor(options: RepartitionedTableBarrierOptions, processed: (topic: string) => number) {
    this.#options = options;
    this.#processed = processed;
  }

  holds({ topic, offset }: Position): boolean {
    return !this.#options.tables.has(topic) && offset >= (this.#released.get(topic) ?? 0);
  }

  /** Resolves when the record may be processed. */
  async released(record: Position): Promise<void> {
    // The second round begins after the fetch. A record beyond its ends is of a deleted topic or a truncated log.
    for (let rounds = 0; rounds < 2 && this.holds(record); rounds++) {
      this.#round ??= this.#runRound().finally(() => {
        this.#round = undefined;
      });
      await this.#round;
      // The round may have begun before the record was written.
      if (this.holds(record)) await this.#deadline().sleep(retryMs.min);
    }
  }

  /** Called after a seek, because other records may have the released offsets now. */
  reset(topic: string): void {
    this.#released.delete(topic);
  }

  close(): void {
    this.#closing.abort();
  }

  async #runRound(): Promise<void> {
    const { topics, tables, partition } = this.#options;
    const own = topics.map((topic) => ({ topic, partition }));
    const held = await this.#offsets(
      own.filter(({ topic }) => !tables.has(topic)),
      "latest",
    );
    const sources = await this.#sourcePartitions();
    // Committed rows may follow the start of an open transaction, so the round also waits for its end.
    const sourceEnds = await this.#offsets(sources, "latest", false);
    const ids = new Map(sources.map(({ topic, topicId }) => [topic, topicId]));
    const reached = sourceEnds.map(({ topic, partition, offset }) => `${ids.get(topic)}-${partition}@${offset}`).join();
    if (reached !== this.#reached) {
      await this.#until(() => this.#areCommitted(sourceEnds));
      // A transaction may be committed in the group before its marker has reached the repartition topic.
      const repartitioned = own.filter(({ topic }) => tables.has(topic));
      const ends = await this.#offsets(repartitioned, "latest", false);
      await this.#until(async () => ends.every(({ topic, offset }) => this.#processed(topic) >= offset));
      this.#reached = reached;
    }
    for (const { topic, offset } of held) this.#released.set(topic, offset);
  }

  /** Asks the cluster, because an instance that does not read a topic does not notice that it has changed. */
  async #sourcePartitions(): Promise<SourcePartition[]> {
    const { kafka, tables } = this.#options;
    const options = { timeoutMs: taskOpenTimeoutMs, signal: this.#closing.signal };
    const all: SourcePartition[] = [];
    for (const found of await kafka.admin().topics.describe([...new Set(tables.values())], options)) {
      const { id, partitions } =
        found.error === undefined ? found : await kafka.cluster.topic(found.name, this.#deadline());
      for (const { partition } of partitions) all.push({ topic: found.name, topicId: id, partition });
    }
    return all;
  }

  async #areCommitted(ends: readonly Position[]): Promise<boolean> {
    const { kafka, applicationId } = this.#options;
    const group = { groupId: applicationId, memberId: null, generation: -1 } as const;
    const committed = await fetchCommittedOffsets(kafka.cluster, group, ends, this.#deadline());
    // A recreated topic or a truncated log may never reach its earlier end.
    const awaited = before(ends, committed).filter(
      ({ topic, partition }) =>
        partition < (kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? Number.POSITIVE_INFINITY),
    );
    try {
      const behind = before(await this.#offsets(awaited, "latest", false, checkTimeoutMs), committed);
      // Nothing is committed for a partition whose records were all deleted.
      return (
        behind.length === 0 ||
        before(behind, await this.#offsets(behind, "earliest", true, checkTimeoutMs)).length === 0
      );
    } catch (error) {
      if (KafkaError.is(error) && (error.retriable || error.code === "TIMED_OUT")) return false;
      throw error;
    }
  }

  #offsets(
    partitions: readonly TopicPartition[],
    at: "earliest" | "latest",
    isReadCommitted = true,
    timeoutMs = taskOpenTimeoutMs,
  ): Promise<Position[]> {
    const how = { isReadCommitted, deadline: this.#deadline(timeoutMs) };
    return listOffsetsForTimestamp(this.#options.kafka.cluster, partitions, listOffsetsTimestamps[at], how);
  }

  /** It has no timeout, because a table may be of any size, and the application may be paused. */
  async #until(isDone: () => Promise<boolean>): Promise<void> {
    for (let retries = 0; !(await isDone()); retries++) await this.#deadline().sleep(backoffMs(retryMs, retries));
  }

  /** Throws if the barrier is closed. */
  #deadline(timeoutMs = taskOpenTimeoutMs): Deadline {
    const deadline = new Deadline(this.#options.kafka.cluster.world.clock, timeoutMs, this.#closing.signal);
    deadline.check();
    return deadline;
  }
}

/** The ends that the positions have not reached. */
function before(ends: readonly Position[], positions: readonly Position[]): Position[] {
  const offsets = new Map(positions.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  return ends.filter(({ topic, partition, offset }) => (offsets.get(`${topic}-${partition}`) ?? 0) < offset);
}
