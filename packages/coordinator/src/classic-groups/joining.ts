/** What the ways to join a classic group have in common, including the wait for the other members. */
import { errorCode } from "@samsa/protocol";
import type { JoinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorResult, RequestContext } from "../runtime/coordinator-operation.ts";
import type { ClassicGroup } from "./classic-group.ts";
import type { ClassicMember, JoinResponse } from "./classic-member.ts";
import { joinGroupErrorResponse } from "./member-responses.ts";
import { startOrCompleteRebalance } from "./rebalance.ts";

export interface JoinGroupContext {
  readonly state: GroupCoordinatorState;
  readonly group: ClassicGroup;
  readonly request: JoinGroupRequest;
  readonly context: RequestContext;
}

export type JoinGroupResult = CoordinatorResult<GroupRecord, JoinResponse>;

export function joinGroupErrorResult(error: number, memberId: string): JoinGroupResult {
  return { records: [], response: joinGroupErrorResponse(error, memberId) };
}

/** Updates the member from the request, and responds when all members have joined. */
export function addMemberToJoinPhase(
  { state, group, request }: JoinGroupContext,
  member: ClassicMember,
): JoinGroupResult {
  const { promise, resolve } = Promise.withResolvers<JoinResponse>();
  // The member has sent JoinGroup again while the first request may still be waiting.
  member.joined?.(joinGroupErrorResponse(errorCode.REBALANCE_IN_PROGRESS, member.id));
  member.joined = resolve;
  updateClassicMember(member, request);
  return { records: startOrCompleteRebalance(state, group), response: promise };
}

export function updateClassicMember(member: ClassicMember, request: JoinGroupRequest): void {
  member.protocols = request.protocols;
  member.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
  member.sessionTimeoutMs = request.sessionTimeoutMs;
}
