/**
 * A static member that rejoins without its member id (KIP-345): it replaces its former self. If that changes nothing
 * for the others, the group does not rebalance.
 */
import { errorCode } from "@samsa/protocol";
import type { ClassicMember } from "./classic-member.ts";
import { addMemberToJoinPhase, type JoinGroupContext, type JoinGroupResult, updateClassicMember } from "./joining.ts";
import { buildJoinGroupResponse, joinGroupErrorResponse } from "./member-responses.ts";
import { rebalanceInBackground, removeClassicMember, renewMemberSession } from "./rebalance.ts";

/**
 * From this version on, the leader can be told to skip the assignment (KIP-814). In older versions the response must
 * not name the member as the leader.
 */
const skipAssignmentVersion = 9;

export function replaceStaticMember(
  joining: JoinGroupContext,
  present: ClassicMember,
  memberId: string,
): JoinGroupResult {
  const { state, group, request, context } = joining;
  const leaderBefore = group.leader ?? "";
  const member = replaceMember(joining, present, memberId);
  renewMemberSession(state, group, member);
  if (group.stateName !== "Stable") return addMemberToJoinPhase(joining, member);
  updateClassicMember(member, request);
  if (group.selectProtocol() !== group.protocol) return addMemberToJoinPhase(joining, member);
  const joined = buildJoinGroupResponse(group, member);
  return {
    records: [group.recorded()],
    response:
      context.apiVersion >= skipAssignmentVersion
        ? { ...joined, skipAssignment: group.leader === memberId }
        : { ...joined, leader: leaderBefore, members: [] },
    refused: () => rebalanceInBackground(state, group),
  };
}

function replaceMember({ state, group }: JoinGroupContext, present: ClassicMember, id: string): ClassicMember {
  const [isLeader, isPendingSync] = [group.leader === present.id, group.pendingSyncs.has(present.id)];
  present.joined?.(joinGroupErrorResponse(errorCode.FENCED_INSTANCE_ID, present.id));
  present.synced?.({ errorCode: errorCode.FENCED_INSTANCE_ID });
  const member = { ...present, id, joined: undefined, synced: undefined };
  removeClassicMember(state, group, present.id);
  group.members.set(id, member);
  if (isLeader) group.leader = id;
  if (isPendingSync) group.pendingSyncs.add(id);
  return member;
}
