/** Reads the topics of global tables: completely before the first task starts, then as they grow. */
import type { Kafka } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp, listOffsetsTimestamps, type RawRecord } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { GlobalTables } from "../runtime/global-tables.ts";
import { StepError } from "../runtime/step-error.ts";
import type { PartitionTailers, TailedPartition } from "./tasks/partition-tailers.ts";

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
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, endsMsMax);
  for (const topic of tables.topics) {
    const { partitions } = await cluster.topic(topic, deadline);
    const topicPartitions = partitions.map(({ partition }) => ({ topic, partition }));
    const how = { isReadCommitted: true, deadline };
    const ends = await listOffsetsForTimestamp(cluster, topicPartitions, listOffsetsTimestamps.latest, how);
    added.watch(topic, partitions.length);
    await Promise.all(
      ends.map(async ({ partition, offset }) => {
        const recordOf = ({ headers, ...raw }: RawRecord) => ({
          ...raw,
          topic,
          partition,
          headers: headers?.headers ?? [],
        });
        const prepare = (raw: RawRecord) => tables.prepare(recordOf(raw));
        const apply: TailedPartition["apply"] = (raw) => {
          const record = recordOf(raw);
          try {
            tables.update(record);
          } catch (error) {
            handleFailure(new StepError(`the global table of ${topic}`, record, error));
          }
        };
        // Rows stay even if the start of the topic is deleted, as in Kafka Streams.
        const follower = await followers.follow({
          topic,
          partition,
          offset: undefined,
          prepare,
          apply,
          truncated: () => added.requireNone(topic),
          restartWarning:
            "A global table's position no longer exists: reading the partition again from its start. The old rows stay until the application is restarted.",
        });
        await follower.reached(offset);
      }),
    );
  }
}
