/** The error for a partition in a request that is not served here, as in Kafka. */
import { errorCode } from "@samsa/protocol";
import type { NodeServices } from "../handlers/node-services.ts";

export interface RequestedPartition {
  /** Empty if no topic has the requested id. */
  readonly topic: string;
  readonly partition: number;
  readonly usesTopicIds: boolean;
}

/** The error code for a partition that `services.partitions` does not have. */
export function missingPartitionErrorCode(services: NodeServices, named: RequestedPartition): number {
  const { topic, partition, usesTopicIds } = named;
  const { partitions } = services;
  if (usesTopicIds && topic === "") return errorCode.UNKNOWN_TOPIC_ID;
  const image = partitions.visible.topics.topic(topic)?.partitions.get(partition);
  if (image === undefined || partitions.isDeleted(topic)) {
    return errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
  return partitions.offlineError(topic, partition) ?? errorCode.NOT_LEADER_OR_FOLLOWER;
}
