/** Heartbeat of the classic protocol in a consumer group: the response tells the member whether it must rejoin. */
import { errorCode } from "@samsa/protocol";
import type { HeartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import type { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import { setDeadline, setFirstDeadline } from "../consumer-groups/members/member-deadlines.ts";
import { findClassicProtocolMember, mustMemberRejoin } from "../consumer-groups/migration/classic-member.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";

export function handleClassicHeartbeatInConsumerGroup(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: HeartbeatRequest,
): number {
  const member = findClassicProtocolMember(group, request);
  if (typeof member === "number") return member;
  const name = { groupId: group.id, memberId: member.id };
  setDeadline(state, "session", name, member.classic.sessionTimeoutMs);
  if (!mustMemberRejoin(group, member)) return errorCode.NONE;
  setFirstDeadline(state, "join", name, member.rebalanceTimeoutMs);
  return errorCode.REBALANCE_IN_PROGRESS;
}
