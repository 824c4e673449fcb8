/** A heartbeat with which a member leaves. */
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { findGroupOrError, findMemberOrError } from "../groups/group-lookup.ts";
import { removeStreamsMember } from "./members/remove-member.ts";
import { StreamsGroup } from "./streams-group.ts";

/** Returns undefined if the member has left, otherwise an error. */
export function leaveStreamsGroup(
  state: GroupCoordinatorState,
  { groupId, memberId, shutdownApplication }: StreamsGroupHeartbeatRequest,
  change: PendingGroupChange,
): ApiError | undefined {
  const group = findGroupOrError(state, groupId, StreamsGroup, "streams");
  if (isApiError(group)) return group;
  const member = findMemberOrError(group, memberId);
  if (isApiError(member)) return member;
  removeStreamsMember(state, group, member, change);
  change.whenAppended(() => {
    // The shutdown ends when the group is empty: later members start normally.
    if (shutdownApplication && group.memberCount > 0) group.shutdownMemberId ??= memberId;
  });
  return undefined;
}
