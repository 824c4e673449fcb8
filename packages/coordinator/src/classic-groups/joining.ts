/** What the ways to join a classic group have in common, including the wait for the other members. */
import { errorCode } from "@samsa/protocol";
import type { JoinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import type { GroupState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorResult, RequestContext } from "../runtime/coordinator-operation.ts";
import type { ClassicGroup } from "./classic-group.ts";
import type { ClassicMember, JoinResponse } from "./classic-member.ts";
import { refusedJoin } from "./member-responses.ts";
import { rebalance } from "./rebalance.ts";

export interface JoinContext {
  readonly state: GroupState;
  readonly group: ClassicGroup;
  readonly request: JoinGroupRequest;
  readonly context: RequestContext;
}

export type JoinResult = CoordinatorResult<GroupRecord, JoinResponse>;

export function joinFailure(error: number, memberId: string): JoinResult {
  return { records: [], response: refusedJoin(error, memberId) };
}

/** Updates the member from the request, and responds when all members have joined. */
export function awaitJoinPhase({ state, group, request }: JoinContext, member: ClassicMember): JoinResult {
  const { promise, resolve } = Promise.withResolvers<JoinResponse>();
  // The member has sent JoinGroup again while the first request may still be waiting.
  member.joined?.(refusedJoin(errorCode.REBALANCE_IN_PROGRESS, member.id));
  member.joined = resolve;
  updateMember(member, request);
  return { records: rebalance(state, group), response: promise };
}

export function updateMember(member: ClassicMember, request: JoinGroupRequest): void {
  member.protocols = request.protocols;
  member.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
  member.sessionTimeoutMs = request.sessionTimeoutMs;
}
