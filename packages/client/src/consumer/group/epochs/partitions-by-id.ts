/** Partitions as brokers assign them: by topic id, because the name may belong to a new topic later. */
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../../cluster/cluster.ts";
import type { ClusterMetadata } from "../../../cluster/cluster-metadata.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import { KafkaError } from "../../../kafka-error.ts";
import type { TopicPartition } from "../../../offsets/topic-partition.ts";

const namesMsMax = 30_000;

export interface PartitionWithTopicId extends TopicPartition {
  readonly topicId: string;
}

export function topicIdPartitionKey({
  topicId,
  partition,
}: Pick<PartitionWithTopicId, "topicId" | "partition">): string {
  return `${topicId} ${partition}`;
}

/** Requests the names of unknown topics. Rejects if a topic does not exist. */
export async function resolveAssignedPartitions(
  cluster: Cluster,
  assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
): Promise<PartitionWithTopicId[]> {
  let names = namesById(cluster.metadata);
  if (assigned.some(({ topicId }) => !names.has(topicId)))
    names = namesById(await cluster.allTopics(new Deadline(cluster.world.clock, namesMsMax)));
  return assigned.flatMap(({ topicId, partitions }) => {
    const topic = names.get(topicId);
    if (topic === undefined) throw KafkaError.ofCode(errorCode.UNKNOWN_TOPIC_ID, `topic ${topicId}`);
    return partitions.map((partition) => ({ topic, topicId, partition }));
  });
}

function namesById({ topics }: ClusterMetadata): Map<string, string> {
  return new Map(Array.from(topics.values(), ({ id, name }) => [id, name]));
}
