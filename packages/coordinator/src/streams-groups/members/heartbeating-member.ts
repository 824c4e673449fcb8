/** Finds or creates the group and the member of a heartbeat. */
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { ClassicGroup } from "../../classic-groups/classic-group.ts";
import type { GroupState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isError } from "../../groups/api-error.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { groupFullError, groupNotFoundError, memberOrError } from "../../groups/group-lookup.ts";
import { memberEpoch, memberEpochError } from "../../groups/members/member-epoch.ts";
import type { RequestContext } from "../../runtime/coordinator-operation.ts";
import { StreamsGroup } from "../streams-group.ts";
import { includesAll, type Tasks, taskKinds } from "../tasks.ts";
import { newMember, type StreamsMember, tagsOf } from "./streams-member.ts";

/** An empty classic group is replaced by the new group, which keeps its offsets. */
export function findGroup(
  state: GroupState,
  { groupId, memberEpoch: epoch }: StreamsGroupHeartbeatRequest,
  change: GroupChange,
): StreamsGroup | ApiError {
  const present = state.groups.get(groupId);
  const isJoining = epoch === memberEpoch.joining;
  if (present instanceof StreamsGroup)
    return isJoining ? (groupFullError(present, state.settings().streamsMembersMax) ?? present) : present;
  if (isJoining && (present === undefined || (present instanceof ClassicGroup && present.memberCount === 0))) {
    change.records.push(...(present?.deletionRecords() ?? []));
    return new StreamsGroup(groupId);
  }
  return groupNotFoundError(groupId, present, "streams", "Streams group");
}

export function findMember(
  group: StreamsGroup,
  { memberId, memberEpoch: epoch }: StreamsGroupHeartbeatRequest,
  owned: Tasks | null,
): StreamsMember | ApiError {
  if (epoch === memberEpoch.joining) return group.members.get(memberId) ?? newMember(memberId);
  const member = memberOrError(group, memberId);
  return isError(member) ? member : (epochError(member, epoch, owned) ?? member);
}

function epochError(member: StreamsMember, epoch: number, owned: Tasks | null): ApiError | undefined {
  const hasOnlyItsOwn = owned !== null && taskKinds.every((kind) => includesAll(member.assigned[kind], owned[kind]));
  return memberEpochError(member, { epoch, hasOnlyItsOwn, type: "streams" });
}

/** Returns the member updated with this heartbeat. Omitted fields do not change. */
export function memberAfterHeartbeat(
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
    clientTags: clientTags === null ? member.clientTags : tagsOf(clientTags),
    clientId,
    clientHost,
  };
}
