/** A heartbeat with which a member leaves. */
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { GroupState } from "../group-coordinator/group-state.ts";
import { type ApiError, isError } from "../groups/api-error.ts";
import type { GroupChange } from "../groups/group-change.ts";
import { groupOrError, memberOrError } from "../groups/group-lookup.ts";
import { removeMember } from "./members/remove-member.ts";
import { StreamsGroup } from "./streams-group.ts";

/** Returns undefined if the member has left, otherwise an error. */
export function leaveStreamsGroup(
  state: GroupState,
  { groupId, memberId, shutdownApplication }: StreamsGroupHeartbeatRequest,
  change: GroupChange,
): ApiError | undefined {
  const group = groupOrError(state, groupId, StreamsGroup, "streams");
  if (isError(group)) return group;
  const member = memberOrError(group, memberId);
  if (isError(member)) return member;
  removeMember(state, group, member, change);
  change.whenAppended(() => {
    // The shutdown ends when the group is empty: later members start normally.
    if (shutdownApplication && group.memberCount > 0) group.shutdownMemberId ??= memberId;
  });
  return undefined;
}
