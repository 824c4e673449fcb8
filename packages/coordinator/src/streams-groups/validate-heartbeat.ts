/** Validates the parts of a StreamsGroupHeartbeat that do not depend on the group. */
import { errorCode } from "@samsa/protocol";
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { ApiError } from "../groups/api-error.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";

/** Large applications have a few dozen. Computing the partition counts goes through all of them repeatedly. */
const subtopologiesMax = 1000;

export function validateHeartbeat(request: StreamsGroupHeartbeatRequest): ApiError | undefined {
  return unsupported(request) ?? blank(request) ?? epochError(request) ?? taskError(request);
}

/** Returns an error for fields that the message has but Kafka 4.3 does not support. */
function unsupported(request: StreamsGroupHeartbeatRequest): ApiError | undefined {
  if (request.instanceId !== null) return invalid("Static membership is not yet supported.");
  if (request.taskOffsets !== null) return invalid("TaskOffsets are not supported yet.");
  if (request.taskEndOffsets !== null) return invalid("TaskEndOffsets are not supported yet.");
  if ((request.warmupTasks ?? []).length > 0) return invalid("WarmupTasks are not supported yet.");
  const hasRegex = request.topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0);
  return hasRegex ? invalid("Regular expressions for source topics are not supported yet.") : undefined;
}

function blank({ memberId, groupId, rackId }: StreamsGroupHeartbeatRequest): ApiError | undefined {
  if (memberId.trim() === "") return invalid("MemberId can't be empty.");
  if (groupId.trim() === "") return invalid("GroupId can't be empty.");
  return rackId?.trim() === "" ? invalid("RackId can't be empty.") : undefined;
}

function epochError(request: StreamsGroupHeartbeatRequest): ApiError | undefined {
  const { memberEpoch: epoch } = request;
  if (epoch === specialMemberEpoch.joining) return joinError(request);
  if (epoch === specialMemberEpoch.leavingTemporarily) return invalid("InstanceId can't be null.");
  if (epoch > specialMemberEpoch.leavingTemporarily) return undefined;
  return invalid(`MemberEpoch is ${epoch}, but must be greater than or equal to -2.`);
}

function joinError(request: StreamsGroupHeartbeatRequest): ApiError | undefined {
  const { topology, activeTasks, standbyTasks } = request;
  if (request.rebalanceTimeoutMs === -1) return invalid("RebalanceTimeoutMs must be provided in first request.");
  if (activeTasks?.length !== 0) return invalid("ActiveTasks must be empty when (re-)joining.");
  if (standbyTasks?.length !== 0) return invalid("StandbyTasks must be empty when (re-)joining.");
  if (request.warmupTasks === null) return invalid("WarmupTasks must be empty when (re-)joining.");
  if (topology === null) return invalid("Topology must be non-null when (re-)joining.");
  return topologyError(topology);
}

type Topology = NonNullable<StreamsGroupHeartbeatRequest["topology"]>;

function topologyError({ epoch, subtopologies }: Topology): ApiError | undefined {
  if (epoch < 0) {
    return { code: errorCode.STREAMS_INVALID_TOPOLOGY_EPOCH, message: "Topology epoch must be non-negative." };
  }
  const counted = subtopologies
    .flatMap(({ stateChangelogTopics }) => stateChangelogTopics)
    .find(({ partitions }) => partitions !== 0);
  if (counted !== undefined) {
    const { name, partitions } = counted;
    return invalidTopology(
      `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`,
    );
  }
  const ids = new Set(subtopologies.map(({ subtopologyId }) => subtopologyId));
  if (ids.size < subtopologies.length) return invalidTopology("Subtopology ids must be unique.");
  const isLarge = subtopologies.length > subtopologiesMax;
  return isLarge ? invalidTopology(`A topology may have at most ${subtopologiesMax} subtopologies.`) : undefined;
}

function taskError(request: StreamsGroupHeartbeatRequest): ApiError | undefined {
  const lists = [request.activeTasks, request.standbyTasks, request.warmupTasks];
  const isPartial = lists.some((list) => list === null) && lists.some((list) => list !== null);
  if (isPartial) return invalid("If one task-type is non-null, all must be non-null.");
  const isUnexpected = request.memberEpoch !== specialMemberEpoch.joining && request.topology !== null;
  return isUnexpected ? invalid("Topology can only be provided when (re-)joining.") : undefined;
}

function invalid(message: string): ApiError {
  return { code: errorCode.INVALID_REQUEST, message };
}

function invalidTopology(message: string): ApiError {
  return { code: errorCode.STREAMS_INVALID_TOPOLOGY, message };
}
