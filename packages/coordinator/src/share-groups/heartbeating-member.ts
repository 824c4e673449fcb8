/** Finds or creates the group and the member of a heartbeat. */
import { errorCode } from "@samsa/protocol";
import type { ShareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import { findMemberOrError, groupFullError, groupNotFoundError } from "../groups/group-lookup.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import type { RequestContext } from "../runtime/coordinator-operation.ts";
import { ShareGroup } from "./share-group.ts";
import { newShareMember, type ShareMember } from "./share-member.ts";

/** Validates the parts of the request that do not depend on the group. */
export function validateHeartbeat(request: ShareGroupHeartbeatRequest): ApiError | undefined {
  const { memberEpoch: epoch, subscribedTopicNames: names } = request;
  if (request.memberId.trim() === "") return invalid("MemberId can't be empty.");
  if (request.groupId.trim() === "") return invalid("GroupId can't be empty.");
  if (request.rackId?.trim() === "") return invalid("RackId can't be empty.");
  const isNameless = epoch === specialMemberEpoch.joining && (names === null || names.length === 0);
  if (isNameless) return invalid("SubscribedTopicNames must be set in first request.");
  return epoch < specialMemberEpoch.leaving ? invalid("MemberEpoch is invalid.") : undefined;
}

function invalid(message: string): ApiError {
  return { code: errorCode.INVALID_REQUEST, message };
}

/** A share group never replaces a group of another type, even if that is empty. */
export function findOrCreateHeartbeatGroup(
  state: GroupCoordinatorState,
  request: ShareGroupHeartbeatRequest,
): ShareGroup | ApiError {
  const { groupId, memberId, memberEpoch: epoch } = request;
  const present = state.groups.get(groupId);
  if (present === undefined && epoch === specialMemberEpoch.joining) return new ShareGroup(groupId);
  if (!(present instanceof ShareGroup)) return groupNotFoundError(groupId, present, "share", "Share group");
  return groupFullError(present, state.settings().shareMembersMax, memberId) ?? present;
}

export function findOrCreateHeartbeatMember(
  group: ShareGroup,
  { memberId, memberEpoch: epoch }: ShareGroupHeartbeatRequest,
): ShareMember | ApiError {
  if (epoch === specialMemberEpoch.joining) return group.members.get(memberId) ?? newShareMember(memberId);
  const member = findMemberOrError(group, memberId);
  return isApiError(member) ? member : (epochError(member, epoch) ?? member);
}

/** A member may be one epoch behind if it has missed a response. */
function epochError({ epoch: known, previousEpoch }: ShareMember, epoch: number): ApiError | undefined {
  if (epoch === known || (epoch < known && epoch === previousEpoch)) return undefined;
  const isGreater = epoch > known;
  const previous = isGreater ? "" : `, and it does not match the previous member epoch (${previousEpoch})`;
  const message =
    `The share group member has a ${isGreater ? "greater" : "smaller"} member epoch (${epoch}) than the one known by the ` +
    `group coordinator (${known})${previous}. The member must abandon all its partitions and rejoin.`;
  return { code: errorCode.FENCED_MEMBER_EPOCH, message };
}

/** Returns the member updated with this heartbeat. Omitted fields do not change. */
export function applyHeartbeatToMember(
  member: ShareMember,
  { rackId, subscribedTopicNames: names }: ShareGroupHeartbeatRequest,
  { clientId, clientHost }: RequestContext,
): ShareMember {
  const topicNames = names === null ? member.topicNames : new Set(names);
  return { ...member, rackId: rackId ?? member.rackId, topicNames, clientId, clientHost };
}
