/** The order in which commands list partitions: by topic, then by number. */
import type { TopicPartition } from "@samsa/client";

export function compareTopicPartitions(one: TopicPartition, other: TopicPartition): number {
  return one.topic === other.topic ? one.partition - other.partition : one.topic < other.topic ? -1 : 1;
}
