/**
 * SyncGroup of the classic protocol in a consumer group: returns the partitions that the coordinator has assigned to
 * the member.
 */
import { errorCode } from "@samsa/protocol";
import type { SyncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import type { SyncResponse } from "../classic-groups/classic-member.ts";
import { emptyBuffer } from "../classic-groups/classic-member.ts";
import type { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import { consumerMemberState } from "../consumer-groups/members/consumer-member.ts";
import { cancelDeadline, setDeadline, setFirstDeadline } from "../consumer-groups/members/member-deadlines.ts";
import { type ClassicProtocolMember, findClassicProtocolMember } from "../consumer-groups/migration/classic-member.ts";
import { encodeConsumerAssignment } from "../consumer-groups/migration/consumer-protocol.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";

export function handleClassicSyncInConsumerGroup(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: SyncGroupRequest,
): SyncResponse {
  const member = findClassicProtocolMember(group, request);
  if (typeof member === "number") return { errorCode: member };
  if (!usesProtocol(member, request)) return { errorCode: errorCode.INCONSISTENT_GROUP_PROTOCOL };
  const name = { groupId: group.id, memberId: member.id };
  if (group.target.epoch > member.epoch && member.state !== consumerMemberState.unrevoked) {
    setFirstDeadline(state, "join", name, member.rebalanceTimeoutMs);
    return { errorCode: errorCode.REBALANCE_IN_PROGRESS };
  }
  cancelDeadline(state, "sync", name);
  setDeadline(state, "session", name, member.classic.sessionTimeoutMs);
  const subscription = member.classic.supportedProtocols[0]?.metadata ?? emptyBuffer;
  return {
    errorCode: errorCode.NONE,
    protocolType: request.protocolType,
    protocolName: request.protocolName,
    assignment: encodeConsumerAssignment(member.assigned, subscription, state.services.image()),
  };
}

function usesProtocol({ classic }: ClassicProtocolMember, { protocolType, protocolName }: SyncGroupRequest): boolean {
  const isType = protocolType === null || protocolType === "consumer";
  return isType && (protocolName === null || protocolName === classic.supportedProtocols[0]?.name);
}
