/** Kafka's messages between replicas, for the one partition of the metadata log. */
import type { Encodable, Int64 } from "@samsa/protocol";
import { addRaftVoterRequest } from "@samsa/protocol/messages/add-raft-voter-request";
import { addRaftVoterResponse } from "@samsa/protocol/messages/add-raft-voter-response";
import { beginQuorumEpochRequest } from "@samsa/protocol/messages/begin-quorum-epoch-request";
import { beginQuorumEpochResponse } from "@samsa/protocol/messages/begin-quorum-epoch-response";
import { endQuorumEpochRequest } from "@samsa/protocol/messages/end-quorum-epoch-request";
import { endQuorumEpochResponse } from "@samsa/protocol/messages/end-quorum-epoch-response";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { fetchSnapshotRequest } from "@samsa/protocol/messages/fetch-snapshot-request";
import { fetchSnapshotResponse } from "@samsa/protocol/messages/fetch-snapshot-response";
import { removeRaftVoterRequest } from "@samsa/protocol/messages/remove-raft-voter-request";
import { removeRaftVoterResponse } from "@samsa/protocol/messages/remove-raft-voter-response";
import { updateRaftVoterRequest } from "@samsa/protocol/messages/update-raft-voter-request";
import { updateRaftVoterResponse } from "@samsa/protocol/messages/update-raft-voter-response";
import { voteRequest } from "@samsa/protocol/messages/vote-request";
import { voteResponse } from "@samsa/protocol/messages/vote-response";
import { batchBytesMax } from "../batches.ts";
import type { RaftState } from "../core/state.ts";

export const metadataTopic = "__cluster_metadata";
const metadataTopicId = "AAAAAAAAAAAAAAAAAAAAAQ";
export const metadataPartitionIndex = 0;

/** How long the leader may wait for records before it responds to a fetch, as in Kafka. */
const fetchWaitMs = 500;

export const voteApi = { request: voteRequest, response: voteResponse };
export const beginEpochApi = { request: beginQuorumEpochRequest, response: beginQuorumEpochResponse };
export const endEpochApi = { request: endQuorumEpochRequest, response: endQuorumEpochResponse };
export const fetchApi = { request: fetchRequest, response: fetchResponse };
export const fetchSnapshotApi = { request: fetchSnapshotRequest, response: fetchSnapshotResponse };
export const addVoterApi = { request: addRaftVoterRequest, response: addRaftVoterResponse };
export const removeVoterApi = { request: removeRaftVoterRequest, response: removeRaftVoterResponse };
export const updateVoterApi = { request: updateRaftVoterRequest, response: updateRaftVoterResponse };

/** Requests identify the partition by topic name up to Fetch 12, and by topic id since. */
export function isMetadataPartition(topics: FetchRequest["topics"]): boolean {
  const [topic, ...others] = topics;
  const isTopic = topic?.topic === metadataTopic || topic?.topicId === metadataTopicId;
  return isTopic && others.length === 0 && isOnlyMetadataPartition(topic.partitions.map(({ partition }) => partition));
}

export function isOnlyMetadataPartition(indexes: readonly number[]): boolean {
  return indexes.length === 1 && indexes[0] === metadataPartitionIndex;
}

export function buildQuorumFetchRequest(state: RaftState, clusterId: string | null): Encodable<FetchRequest> {
  const { id, directoryId } = state.local.key;
  const partition = {
    partition: metadataPartitionIndex,
    currentLeaderEpoch: state.epoch,
    fetchOffset: state.endOffset,
    lastFetchedEpoch: state.lastEpoch,
    partitionMaxBytes: 0,
    replicaDirectoryId: directoryId,
    highWatermark: state.highWatermark ?? -1,
  };
  return {
    clusterId,
    replicaState: { replicaId: id, replicaEpoch: -1 },
    maxWaitMs: fetchWaitMs,
    minBytes: 0,
    maxBytes: batchBytesMax,
    topics: [{ topicId: metadataTopicId, partitions: [partition] }],
  };
}

/** Returns the topic's name or id, whichever that version of Fetch uses. */
export function fetchTopicIdentifier(version: number): { readonly topic?: string; readonly topicId?: string } {
  return version < topicIdVersion ? { topic: metadataTopic } : { topicId: metadataTopicId };
}

const topicIdVersion = 13;

/** An offset beyond the safe integers is in no log, so it counts as unknown (-1). */
export function toSafeOffset(offset: Int64): number {
  return typeof offset === "number" ? offset : -1;
}
