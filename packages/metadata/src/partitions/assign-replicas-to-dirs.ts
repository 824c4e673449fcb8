/**
 * AssignReplicasToDirs (KIP-858): a broker reports the directories of its replicas. If a request names a replica
 * several times, all entries get a response and the last one counts.
 */
import assert from "node:assert";
import { errorCode } from "@samsa/protocol";
import type { AssignReplicasToDirsRequest } from "@samsa/protocol/messages/assign-replicas-to-dirs-request";
import type { AssignReplicasToDirsResponse } from "@samsa/protocol/messages/assign-replicas-to-dirs-response";
import type { PartitionImage } from "../image/partition-image.ts";
import { staleBrokerEpochError } from "../operation/broker-epoch.ts";
import {
  type ControllerOperation,
  type ControllerState,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { keepLastPerKey } from "../operation/duplicates.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { isOnlineDirectory } from "../replicas/broker-availability.ts";
import { emptyPartitionChange } from "./partition-change.ts";
import {
  isInIsr,
  isInIsrOrElr,
  isLeaderless,
  leaderElectionRecords,
  PartitionLeaderElector,
} from "./partition-elections.ts";

export const assignReplicasToDirs: ControllerOperation<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> = {
  handle(state, request) {
    const { brokerId } = request;
    const stale = staleBrokerEpochError(state.image.cluster, brokerId, request.brokerEpoch);
    if (stale !== undefined) return { records: [], response: refuse(stale.code) };
    const assignments: Assignment[] = [];
    const directories = request.directories.map(({ id, topics }) => ({
      id,
      topics: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          const found = findReplica(state, { brokerId, topicId, partitionIndex });
          if (typeof found !== "number") assignments.push({ ...found, directory: id });
          return { partitionIndex, errorCode: typeof found === "number" ? found : errorCode.NONE };
        }),
      })),
    }));
    const records = assignmentRecords(state, brokerId, keepLastPerKey(assignments, partitionKey));
    if (records.length > recordsPerRequestMax) return { records: [], response: refuse(recordsTooLargeError.code) };
    return { records, response: { throttleTimeMs: 0, errorCode: errorCode.NONE, directories } };
  },
  refuse: (_request, error) => refuse(error.code),
};

function refuse(code: number): AssignReplicasToDirsResponse {
  return { throttleTimeMs: 0, errorCode: code, directories: [] };
}

interface Replica {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly partition: PartitionImage;
  /** The index in the partition's replicas. */
  readonly position: number;
}

interface Assignment extends Replica {
  /** The directory's id. */
  readonly directory: string;
}

const partitionKey = ({ topicId, partitionIndex }: Assignment) => `${topicId}-${partitionIndex}`;

/** Returns the broker's replica of that partition, or an error code. */
function findReplica(
  state: ControllerState,
  { brokerId, topicId, partitionIndex }: { brokerId: number; topicId: string; partitionIndex: number },
): Replica | number {
  const topic = state.image.topics.topicById(topicId);
  if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions.get(partitionIndex);
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const position = partition.replicas.indexOf(brokerId);
  return position < 0 ? errorCode.NOT_LEADER_OR_FOLLOWER : { topicId, partitionIndex, partition, position };
}

/**
 * Kafka's order: first the directories of the replicas, then the changes for those in offline directories, in one pass
 * over all partitions.
 */
function assignmentRecords(
  state: ControllerState,
  brokerId: number,
  assignments: readonly Assignment[],
): MetadataRecord[] {
  const broker = state.image.cluster.broker(brokerId);
  assert(broker !== undefined, "a broker with a valid epoch must be registered");
  const moved = assignments.filter(
    ({ partition, position, directory }) => partition.directories[position] !== directory,
  );
  const offline = new Set<PartitionImage>();
  for (const { partition, directory } of assignments) if (!isOnlineDirectory(broker, directory)) offline.add(partition);
  const isThere = isInIsr(brokerId);
  // A replica in an offline directory is out of sync and cannot lead.
  const isLost = (partition: PartitionImage) => offline.has(partition) && isThere(partition);
  const elections = offline.size === 0 ? [] : leaderElectionRecords(state, { remove: brokerId }, isLost);
  const isBack = isInIsrOrElr(brokerId);
  const returned = moved.filter(
    ({ partition, directory }) => isLeaderless(partition) && isBack(partition) && isOnlineDirectory(broker, directory),
  );
  return [...moved.map(directoryRecord), ...elections, ...returned.flatMap((each) => returnRecords(state, each))];
}

function directoriesWith({ partition, position, directory }: Assignment): string[] {
  return partition.directories.map((each, index) => (index === position ? directory : each));
}

function directoryRecord(assignment: Assignment): MetadataRecord {
  const { topicId, partitionIndex } = assignment;
  const message = { ...emptyPartitionChange(topicId, partitionIndex), directories: directoriesWith(assignment) };
  return { type: "PartitionChangeRecord", version: 2, message };
}

/**
 * Elects leaders for partitions that had none and can have one now. Apache Kafka leaves that to its next periodic
 * check.
 */
function returnRecords(state: ControllerState, assignment: Assignment): MetadataRecord[] {
  const { topicId, partitionIndex } = assignment;
  const topic = state.image.topics.topicById(topicId);
  if (topic === undefined) return [];
  const partition = { ...assignment.partition, directories: directoriesWith(assignment) };
  const message = new PartitionLeaderElector(state).change({ topic, partitionIndex, partition }, { target: {} });
  return message === undefined ? [] : [{ type: "PartitionChangeRecord", version: 2, message }];
}
