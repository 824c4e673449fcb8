/**
 * SyncGroup: a member requests its assignment. The leader sends the assignment of all members, which records the
 * generation.
 */
import { errorCode } from "@samsa/protocol";
import type { SyncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import { type ClassicMember, emptyBuffer, type SyncResponse } from "../classic-groups/classic-member.ts";
import { buildSyncGroupResponse } from "../classic-groups/member-responses.ts";
import { markMemberSynced, rebalanceInBackground, respondToPendingSyncs } from "../classic-groups/rebalance.ts";
import { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation, CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { handleClassicSyncInConsumerGroup } from "./sync-with-consumer-group.ts";

export const syncGroup: CoordinatorOperation<GroupCoordinatorState, GroupRecord, SyncGroupRequest, SyncResponse> = {
  handle(state, request) {
    const { groupId, memberId } = request;
    const group = state.groups.get(groupId);
    if (group instanceof ConsumerGroup) {
      return { records: [], response: handleClassicSyncInConsumerGroup(state, group, request) };
    }
    const member = group instanceof ClassicGroup ? group.members.get(memberId) : undefined;
    const error = errorOf(group, request);
    if (!(group instanceof ClassicGroup) || member === undefined || error !== errorCode.NONE) {
      return { records: [], response: { errorCode: error } };
    }
    markMemberSynced(state, group, memberId);
    if (group.stateName === "Stable") return { records: [], response: buildSyncGroupResponse(group, member) };
    const response = waitForLeader(member);
    return group.leader === memberId ? { ...assign(state, group, request), response } : { records: [], response };
  },
  refuse: (_request, error) => ({ errorCode: error }),
};

function errorOf(group: unknown, request: SyncGroupRequest): number {
  const { memberId, groupInstanceId, generationId, protocolType, protocolName } = request;
  if (!(group instanceof ClassicGroup)) return errorCode.UNKNOWN_MEMBER_ID;
  const error = group.checkMember(memberId, groupInstanceId);
  if (error !== errorCode.NONE) return error;
  if (generationId !== group.generation) return errorCode.ILLEGAL_GENERATION;
  const isOther = (theirs: string | null, ours: string | null): boolean =>
    theirs !== null && ours !== null && theirs !== ours;
  if (isOther(protocolType, group.protocolType) || isOther(protocolName, group.protocol)) {
    return errorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  return group.stateName === "PreparingRebalance" ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE;
}

function waitForLeader(member: ClassicMember): Promise<SyncResponse> {
  const { promise, resolve } = Promise.withResolvers<SyncResponse>();
  // The member has sent SyncGroup again while the first request may still be waiting.
  member.synced?.({ errorCode: errorCode.REBALANCE_IN_PROGRESS });
  member.synced = resolve;
  return promise;
}

function assign(
  state: GroupCoordinatorState,
  group: ClassicGroup,
  { assignments }: SyncGroupRequest,
): Omit<CoordinatorResult<GroupRecord, SyncResponse>, "response"> {
  const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
  return {
    records: [group.recorded(({ id }) => byMember.get(id) ?? emptyBuffer)],
    appended: () => respondToPendingSyncs(state, group, errorCode.NONE),
    refused: (error) => {
      respondToPendingSyncs(state, group, error);
      rebalanceInBackground(state, group);
    },
  };
}
