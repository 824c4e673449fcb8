/**
 * The DescribeQuorum response: voters and observers of the metadata log and their progress, which only the leader knows
 * (KIP-595, KIP-853).
 */
import { errorCode, zeroUuid } from "@samsa/protocol";
import type { DescribeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import type { DescribeQuorumResponse } from "@samsa/protocol/messages/describe-quorum-response";
import type { QuorumDescription, ReplicaStatus } from "../raft-client.ts";
import { isOnlyMetadataPartition, metadataPartitionIndex, metadataTopic } from "./messages.ts";

/** The first version with directory ids, nodes and error messages. */
const directoriesVersion = 2;

type PartitionData = DescribeQuorumResponse["topics"][number]["partitions"][number];

/** `quorum` is undefined if another node is the leader. */
export function buildDescribeQuorumResponse(
  quorum: QuorumDescription | undefined,
  request: DescribeQuorumRequest,
  version: number,
): DescribeQuorumResponse {
  const whole = { errorCode: errorCode.NONE, errorMessage: "", nodes: [] };
  if (quorum !== undefined && isAboutMetadata(request)) {
    const topics = [{ topicName: metadataTopic, partitions: [partitionOf(quorum, version)] }];
    return { ...whole, topics, nodes: version < directoriesVersion ? [] : nodesOf(quorum) };
  }
  const error = quorum === undefined ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const errorMessage = version < directoriesVersion ? "" : reasonOf(error);
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) => ({
      ...unknown,
      partitionIndex,
      errorCode: error,
      errorMessage,
    })),
  }));
  return { ...whole, topics };
}

const unknown = { leaderId: 0, leaderEpoch: 0, highWatermark: 0, currentVoters: [], observers: [] };

function isAboutMetadata({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics;
  const indexes = topic?.partitions.map(({ partitionIndex }) => partitionIndex) ?? [];
  return topics.length === 1 && topic?.topicName === metadataTopic && isOnlyMetadataPartition(indexes);
}

function reasonOf(error: number): string {
  return error === errorCode.NOT_LEADER_OR_FOLLOWER
    ? "This node does not lead the metadata quorum."
    : `Only partition ${metadataPartitionIndex} of ${metadataTopic} can be described.`;
}

function nodesOf({ nodes }: QuorumDescription): DescribeQuorumResponse["nodes"] {
  return nodes.map(({ nodeId, listeners }) => ({ nodeId, listeners: [...listeners] }));
}

function partitionOf(quorum: QuorumDescription, version: number): PartitionData {
  return {
    partitionIndex: metadataPartitionIndex,
    errorCode: errorCode.NONE,
    errorMessage: "",
    leaderId: quorum.leaderId,
    leaderEpoch: quorum.leaderEpoch,
    highWatermark: quorum.highWatermark,
    currentVoters: quorum.voters.map((replica) => replicaOf(replica, version)),
    observers: quorum.observers.map((replica) => replicaOf(replica, version)),
  };
}

function replicaOf(replica: ReplicaStatus, version: number): PartitionData["currentVoters"][number] {
  return {
    replicaId: replica.replicaId,
    replicaDirectoryId: version < directoriesVersion ? zeroUuid : replica.directoryId,
    logEndOffset: replica.logEndOffset,
    lastFetchTimestamp: replica.lastFetchTimestampMs,
    lastCaughtUpTimestamp: replica.lastCaughtUpTimestampMs,
  };
}
