/** Reads the topics of global tables: completely before the first task starts, then as they grow. */
import type { Kafka } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp, listOffsetsTimestamps, type RawRecord } from "@samsa/client/internals";
import type { GlobalTables } from "../runtime/global-tables.ts";
import { StepError } from "../runtime/step-error.ts";
import type { PartitionTailers, TailedPartition } from "./tasks/partition-tailers.ts";

const endsMsMax = 60_000;

/**
 * Resolves when the tables have everything that their topics have now. `handleFailure` is the same as for records that
 * tasks cannot read.
 */
export async function followGlobalTables(
  kafka: Kafka,
  followers: PartitionTailers,
  tables: GlobalTables,
  handleFailure: (error: StepError) => void,
): Promise<void> {
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, endsMsMax);
  for (const topic of tables.topics) {
    const { partitions } = await cluster.topic(topic, deadline);
    const topicPartitions = partitions.map(({ partition }) => ({ topic, partition }));
    const how = { isReadCommitted: true, deadline };
    const ends = await listOffsetsForTimestamp(cluster, topicPartitions, listOffsetsTimestamps.latest, how);
    const checkPartitionCount = (): void => {
      const count = cluster.metadata.topics.get(topic)?.partitions.length ?? partitions.length;
      if (count > partitions.length)
        throw new Error(
          `The topic ${topic} now has ${count} partitions instead of ${partitions.length}. Restart the application, so that its global table reads all of them.`,
        );
    };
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
          truncated: checkPartitionCount,
        });
        await follower.reached(offset);
      }),
    );
  }
}
