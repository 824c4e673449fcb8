/** Finds or creates the group and the member of a heartbeat. */
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { ClassicGroup } from "../../classic-groups/classic-group.ts";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { findMemberOrError, groupFullError, groupNotFoundError } from "../../groups/group-lookup.ts";
import { memberEpochError, specialMemberEpoch } from "../../groups/members/member-epoch.ts";
import type { RequestContext } from "../../runtime/coordinator-operation.ts";
import { StreamsGroup } from "../streams-group.ts";
import { includesAllTasks, type TasksByKind, taskKinds } from "../tasks.ts";
import { clientTagsToMap, newStreamsMember, type StreamsMember } from "./streams-member.ts";

/** An empty classic group is replaced by the new group, which keeps its offsets. */
export function findOrCreateHeartbeatGroup(
  state: GroupCoordinatorState,
  { groupId, memberEpoch: epoch }: StreamsGroupHeartbeatRequest,
  change: PendingGroupChange,
): StreamsGroup | ApiError {
  const present = state.groups.get(groupId);
  const isJoining = epoch === specialMemberEpoch.joining;
  if (present instanceof StreamsGroup)
    return isJoining ? (groupFullError(present, state.settings().streamsMembersMax) ?? present) : present;
  if (isJoining && (present === undefined || (present instanceof ClassicGroup && present.memberCount === 0))) {
    change.records.push(...(present?.deletionRecords() ?? []));
    return new StreamsGroup(groupId);
  }
  return groupNotFoundError(groupId, present, "streams", "Streams group");
}

export function findOrCreateHeartbeatMember(
  group: StreamsGroup,
  { memberId, memberEpoch: epoch }: StreamsGroupHeartbeatRequest,
  owned: TasksByKind | null,
): StreamsMember | ApiError {
  if (epoch === specialMemberEpoch.joining) return group.members.get(memberId) ?? newStreamsMember(memberId);
  const member = findMemberOrError(group, memberId);
  return isApiError(member) ? member : (epochError(member, epoch, owned) ?? member);
}

function epochError(member: StreamsMember, epoch: number, owned: TasksByKind | null): ApiError | undefined {
  const hasOnlyItsOwn =
    owned !== null && taskKinds.every((kind) => includesAllTasks(member.assigned[kind], owned[kind]));
  return memberEpochError(member, { epoch, hasOnlyItsOwn, type: "streams" });
}

/** Returns the member updated with this heartbeat. Omitted fields do not change. */
export function applyHeartbeatToMember(
  member: StreamsMember,
  request: StreamsGroupHeartbeatRequest,
  { clientId, clientHost }: RequestContext,
): StreamsMember {
  const { rebalanceTimeoutMs, clientTags } = request;
  return {
    ...member,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? member.topologyEpoch,
    processId: request.processId ?? member.processId,
    userEndpoint: request.userEndpoint ?? member.userEndpoint,
    clientTags: clientTags === null ? member.clientTags : clientTagsToMap(clientTags),
    clientId,
    clientHost,
  };
}
