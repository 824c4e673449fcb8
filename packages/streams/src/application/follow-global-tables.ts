/** Reads the topics of global tables: completely before the first task starts, then as they grow. */
import type { Kafka } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp, listOffsetsTimestamps, type RawRecord } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { GlobalTables } from "../runtime/global-tables.ts";
import { StepError } from "../runtime/step-error.ts";
import {
  type PartitionTailer,
  type PartitionTailers,
  type TailedPartition,
  taskOpenTimeoutMs,
} from "./tasks/partition-tailers.ts";

const endsMsMax = 60_000;

/** Finds partitions that global tables do not read. It uses the client's metadata, which their reader refreshes. */
export class AddedPartitionsCheck {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  /** The number of partitions that are read, by topic. */
  readonly #counts = new Map<string, number>();
  readonly #logged = new Set<string>();

  constructor(kafka: Kafka, logger: Logger) {
    this.#kafka = kafka;
    this.#logger = logger;
  }

  watch(topic: string, count: number): void {
    this.#counts.set(topic, count);
  }

  /** Logs each new number of partitions once. */
  warn(): void {
    for (const topic of this.#counts.keys()) {
      const problem = this.#problemOf(topic);
      if (problem === undefined || this.#logged.has(problem)) continue;
      this.#logged.add(problem);
      this.#logger.warn(problem);
    }
  }

  requireNone(topic: string): void {
    const problem = this.#problemOf(topic);
    if (problem !== undefined) throw new Error(problem);
  }

  #problemOf(topic: string): string | undefined {
    const read = this.#counts.get(topic) ?? 0;
    const count = this.#kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? read;
    if (count <= read) return undefined;
    return `The topic ${topic} now has ${count} partitions instead of ${read}. Restart the application, so that its global table reads all of them.`;
  }
}

/**
 * Resolves when the tables have everything that their topics have now. `handleFailure` is the same as for records that
 * tasks cannot read. `added` learns how many partitions are read.
 */
export async function followGlobalTables(
  kafka: Kafka,
  followers: PartitionTailers,
  tables: GlobalTables,
  added: AddedPartitionsCheck,
  handleFailure: (error: StepError) => void,
): Promise<void> {
  const deadline = new Deadline(kafka.cluster.world.clock, endsMsMax);
  for (const topic of tables.topics) {
    const { partitions } = await kafka.cluster.topic(topic, deadline);
    added.watch(topic, partitions.length);
    const applied = new Map(partitions.map(({ partition }) => [partition, 0]));
    await new GlobalTopicRead({ kafka, followers, tables, added, handleFailure, topic }, applied).run(deadline);
  }
}

interface GlobalTopic {
  readonly kafka: Kafka;
  readonly followers: PartitionTailers;
  readonly tables: GlobalTables;
  readonly added: AddedPartitionsCheck;
  readonly handleFailure: (error: StepError) => void;
  readonly topic: string;
}

/**
 * Reads a topic from its start. If it may have missed a deletion, another read takes over. That one compares all
 * partitions with the table, because a row does not know its partition.
 */
class GlobalTopicRead {
  readonly #parts: GlobalTopic;
  /** By partition: earlier reads have applied the records before this offset. */
  readonly #applied: Map<number, number>;
  readonly #tailers = new Map<number, PartitionTailer>();
  #following: Promise<unknown> | undefined;
  #next: Promise<void> | undefined;

  constructor(parts: GlobalTopic, applied: Map<number, number>) {
    this.#parts = parts;
    this.#applied = applied;
  }

  /** Resolves when the table has everything that the topic has now. */
  async run(deadline: Deadline, isRepeated = false): Promise<void> {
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
    await new GlobalTopicRead(this.#parts, this.#applied).run(deadline, true);
  }

  #partitionOf(partition: number, isRepeated: boolean): TailedPartition {
    const { tables, added, handleFailure, topic } = this.#parts;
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
        try {
          if (raw.offset < (this.#applied.get(partition) ?? 0)) tables.confirm(record);
          else tables.update(record);
        } catch (error) {
          handleFailure(new StepError(`the global table of ${topic}`, record, error));
        }
      },
      deletions: { phase: { name: "empty" }, isRepeated, missed: () => (this.#next ??= this.#readAgain()) },
      // Rows stay even if the start of the topic is deleted, as in Kafka Streams.
      truncated: () => {
        added.requireNone(topic);
        this.#applied.set(partition, 0);
      },
      restartWarning:
        "A global table's position no longer exists: reading the partition again from its start. The old rows stay until the application is restarted.",
    };
  }
}
