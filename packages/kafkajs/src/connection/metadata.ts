/** The metadata of topics and the offsets of their logs, in the shapes of kafkajs. */
import { listOffsetsForTimestamp, type TopicInfo } from "@samsa/client/internals";
import { errorCode } from "@samsa/protocol";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { type MetadataResponse, metadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { PartitionMetadata, PartitionOffset } from "../api/basics.ts";
import { throwFirstResponseError } from "../common/translated-errors.ts";
import type { ClientSession } from "./session.ts";

const api = { request: metadataRequest, response: metadataResponse };
const converted = new WeakMap<TopicInfo, PartitionMetadata[]>();

/** Sends a request. No topics stand for all. Rejects with the first error of a topic. */
export async function requestMetadata(
  session: ClientSession,
  topics: readonly string[],
  mayCreate = false,
): Promise<MetadataResponse> {
  const message = {
    topics: topics.length === 0 ? null : topics.map((name) => ({ name })),
    allowAutoTopicCreation: mayCreate,
  };
  const response = await session.request({ target: "any", api, message: () => message });
  for (const topic of response.topics) throwFirstResponseError([topic], `requesting metadata of topic ${topic.name}`);
  return response;
}

export function readPartitionMetadata({ partitions }: MetadataResponse["topics"][number]): PartitionMetadata[] {
  return partitions.map((each) => ({
    partitionErrorCode: each.errorCode,
    partitionId: each.partitionIndex,
    leader: each.leaderId,
    replicas: each.replicaNodes,
    isr: each.isrNodes,
    offlineReplicas: each.offlineReplicas,
  }));
}

/** Returns the same list until the client has new metadata. */
export function cachedPartitionMetadata(topic: TopicInfo): PartitionMetadata[] {
  let partitions = converted.get(topic);
  if (partitions === undefined) {
    partitions = topic.partitions.map(({ partition, leader, replicas, inSyncReplicas, offlineReplicas }) => ({
      partitionErrorCode: leader < 0 ? errorCode.LEADER_NOT_AVAILABLE : errorCode.NONE,
      partitionId: partition,
      leader,
      replicas: [...replicas],
      isr: [...inSyncReplicas],
      offlineReplicas: [...offlineReplicas],
    }));
    converted.set(topic, partitions);
  }
  return partitions;
}

/** Returns the numbers of the topic's current partitions. */
export async function fetchPartitionNumbers(session: ClientSession, topic: string): Promise<number[]> {
  const { topics } = await requestMetadata(session, [topic]);
  return topics.flatMap(({ partitions }) => partitions.map((each) => each.partitionIndex)).sort((a, b) => a - b);
}

/** Returns the offsets for a timestamp or a `specialOffsets`, in the order of the partitions. */
export function listPartitionOffsets(
  session: ClientSession,
  topic: string,
  partitions: readonly number[],
  timestamp: number,
): Promise<PartitionOffset[]> {
  return session.call(async (cluster, deadline) => {
    const requested = partitions.map((partition) => ({ topic, partition }));
    const found = await listOffsetsForTimestamp(cluster, requested, timestamp, { isReadCommitted: true, deadline });
    return found
      .map(({ partition, offset }) => ({ partition, offset: String(offset) }))
      .sort((a, b) => a.partition - b.partition);
  });
}
