/**
 * StreamsGroupHeartbeat: a thread of an application joins with its topology, revokes tasks and gets new ones, or leaves
 * (KIP-1071).
 */
import { errorCode } from "@samsa/protocol";
import type { CreateTopicsRequestCreatableTopic } from "@samsa/protocol/messages/create-topics-request";
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { StreamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import { listPartitionsByEndpoint } from "./endpoint-partitions.ts";
import { leaveStreamsGroup } from "./leave-streams-group.ts";
import {
  applyHeartbeatToMember,
  findOrCreateHeartbeatGroup,
  findOrCreateHeartbeatMember,
} from "./members/heartbeating-member.ts";
import { setSessionTimeout } from "./members/member-deadlines.ts";
import { isSameMemberMetadata, type StreamsMember } from "./members/streams-member.ts";
import {
  type MemberUpdate,
  reconcileAndRecordMember,
  resolveTargetAssignment,
  updateStreamsGroupEpoch,
} from "./members/update-member.ts";
import { type StreamsGroupStatus, streamsStatusCode } from "./statuses.ts";
import type { StreamsGroup } from "./streams-group.ts";
import { streamsMemberRecord } from "./streams-group-records.ts";
import { isSameOwnedTasks, isSameTasks, type TasksByKind, tasksFromLists, tasksToLists } from "./tasks.ts";
import type { ConfiguredTopology } from "./topology/configured-topology.ts";
import { updateTopology } from "./topology/update-topology.ts";
import { validateHeartbeat } from "./validate-heartbeat.ts";

export interface StreamsHeartbeatResponse {
  readonly response: StreamsGroupHeartbeatResponse;
  /** Missing internal topics, which the broker creates if the client is authorized. */
  readonly topicsToCreate: readonly CreateTopicsRequestCreatableTopic[];
}

export const streamsGroupHeartbeat: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  StreamsGroupHeartbeatRequest,
  StreamsHeartbeatResponse
> = {
  createsGroup: true,
  handle(state, request, context) {
    const error = validateHeartbeat(request);
    if (error !== undefined) return { records: [], response: refused(error) };
    const change = new PendingGroupChange();
    const isLeaving = request.memberEpoch === specialMemberEpoch.leaving;
    const response = isLeaving ? leave(state, request, change) : heartbeat(state, request, context, change);
    return isApiError(response) ? { records: [], response: refused(response) } : change.result(response);
  },
  refuse: (request, code) => refused(validateHeartbeat(request) ?? { code, message: null }),
};

function leave(
  state: GroupCoordinatorState,
  request: StreamsGroupHeartbeatRequest,
  change: PendingGroupChange,
): StreamsHeartbeatResponse | ApiError {
  const { memberId, memberEpoch: epoch } = request;
  const response = { ...nothing, memberId, memberEpoch: epoch };
  return leaveStreamsGroup(state, request, change) ?? { response, topicsToCreate: [] };
}

function heartbeat(
  state: GroupCoordinatorState,
  request: StreamsGroupHeartbeatRequest,
  context: RequestContext,
  change: PendingGroupChange,
): StreamsHeartbeatResponse | ApiError {
  const group = findOrCreateHeartbeatGroup(state, request, change);
  if (isApiError(group)) return group;
  const owned = ownedOf(request);
  const before = findOrCreateHeartbeatMember(group, request, owned);
  if (isApiError(before)) return before;
  const member = applyHeartbeatToMember(before, request, context);
  const hasChanged = !group.members.has(member.id) || !isSameMemberMetadata(before, member);
  if (hasChanged) change.records.push(streamsMemberRecord(group.id, member));
  const updated = updateTopology(state, group, request, change);
  if (isApiError(updated)) return updated;
  const error = unknownTask(updated.configured, owned);
  if (error !== undefined) return error;
  const update: MemberUpdate = { state, group, member, hasChanged: hasChanged, ...updated };
  const statuses = staleStatus(group, member);
  const target = resolveTargetAssignment(update, updateStreamsGroupEpoch(update, change), statuses, change);
  const next = reconcileAndRecordMember(update, target, owned, change);
  if (isApiError(next)) return next;
  change.whenAppended(() => setSessionTimeout(state, group.id, member));
  const hasOtherTasks =
    request.memberEpoch === specialMemberEpoch.joining || !isSameOwnedTasks(before.assigned, next.assigned);
  if (updated.configured.status !== undefined) statuses.push(updated.configured.status);
  statuses.push(...shutdownStatus(group, request, change));
  const settings = state.settings().streamsGroup(group.id);
  return {
    response: {
      ...nothing,
      memberId: next.id,
      memberEpoch: next.epoch,
      heartbeatIntervalMs: settings.heartbeatIntervalMs,
      taskOffsetIntervalMs: settings.taskOffsetIntervalMs,
      acceptableRecoveryLag: settings.acceptableRecoveryLag,
      status: statuses,
      ...(hasOtherTasks || hasMissedTasks(next, owned) ? tasksToLists(next.assigned) : {}),
      ...endpoints(update, next, { hasOtherTasks, knownEpoch: request.endpointInformationEpoch }, change),
    },
    topicsToCreate: updated.configured.topicsToCreate,
  };
}

/** Returns null if the request does not include the member's tasks. */
function ownedOf({ activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest): TasksByKind | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  return tasksFromLists({ activeTasks, standbyTasks, warmupTasks });
}

/**
 * Whether the member reports other tasks than it was assigned, which happens after a lost response. Kafka 4.3 does not
 * send the tasks again, and removes the member after its rebalance timeout.
 */
function hasMissedTasks({ assigned }: StreamsMember, owned: TasksByKind | null): boolean {
  return owned !== null && !isSameTasks(owned, assigned);
}

function unknownTask({ status, taskCounts }: ConfiguredTopology, owned: TasksByKind | null): ApiError | undefined {
  if (status !== undefined || owned === null) return undefined;
  for (const [id, partitions] of [...owned.active, ...owned.standby]) {
    const count = taskCounts.get(id);
    if (count === undefined) return invalid(`Subtopology ${id} does not exist in the topology.`);
    const wrong = [...partitions].find((partition) => partition < 0 || partition >= count);
    if (wrong === undefined) continue;
    return invalid(`Task ${wrong} for subtopology ${id} is invalid. Number of tasks for this subtopology: ${count}`);
  }
  return undefined;
}

function invalid(message: string): ApiError {
  return { code: errorCode.INVALID_REQUEST, message };
}

function staleStatus({ topology }: StreamsGroup, { topologyEpoch }: StreamsMember): StreamsGroupStatus[] {
  if (topology === undefined || topologyEpoch >= topology.epoch) return [];
  const statusDetail = `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`;
  return [{ statusCode: streamsStatusCode.STALE_TOPOLOGY, statusDetail }];
}

/** Best effort, as in Kafka: the shutdown request is not recorded. */
function shutdownStatus(
  group: StreamsGroup,
  { memberId, shutdownApplication }: StreamsGroupHeartbeatRequest,
  change: PendingGroupChange,
): StreamsGroupStatus[] {
  const requester = group.shutdownMemberId ?? (shutdownApplication ? memberId : undefined);
  if (requester === undefined) return [];
  change.whenAppended(() => {
    group.shutdownMemberId = requester;
  });
  const statusDetail = `Streams group member ${requester} encountered a fatal error and requested a shutdown for the entire application.`;
  return [{ statusCode: streamsStatusCode.SHUTDOWN_APPLICATION, statusDetail }];
}

/** Returns the endpoints if tasks have moved since the member last got them. */
function endpoints(
  { state, group, topology }: MemberUpdate,
  member: StreamsMember,
  { hasOtherTasks, knownEpoch }: { readonly hasOtherTasks: boolean; readonly knownEpoch: number },
  change: PendingGroupChange,
): Partial<StreamsGroupHeartbeatResponse> {
  const epoch = group.endpointEpoch + (hasOtherTasks && member.userEndpoint !== null ? 1 : 0);
  change.whenAppended(() => {
    group.endpointEpoch = epoch;
  });
  const currentEndpoints = (): StreamsGroupHeartbeatResponse["partitionsByUserEndpoint"] => {
    const others = [...group.members.values()].filter(({ id }) => id !== member.id);
    return listPartitionsByEndpoint([...others, member], topology, state.services.image().topics);
  };
  return {
    // A new group is not stored yet, so neither is its epoch.
    endpointInformationEpoch: state.groups.get(group.id) === group ? epoch : 0,
    partitionsByUserEndpoint: epoch === knownEpoch ? null : currentEndpoints(),
  };
}

const nothing: StreamsGroupHeartbeatResponse = {
  throttleTimeMs: 0,
  errorCode: errorCode.NONE,
  errorMessage: null,
  memberId: "",
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  acceptableRecoveryLagLegacy: 0,
  acceptableRecoveryLag: -1,
  taskOffsetIntervalMs: 0,
  status: [],
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  endpointInformationEpoch: 0,
  topologyDescriptionRequired: false,
  partitionsByUserEndpoint: null,
};

function refused({ code, message }: ApiError): StreamsHeartbeatResponse {
  return { response: { ...nothing, errorCode: code, errorMessage: message }, topicsToCreate: [] };
}
