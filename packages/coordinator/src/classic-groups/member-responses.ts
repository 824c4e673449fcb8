/** The JoinGroup and SyncGroup responses for members of a classic group that is ready. */
import { errorCode } from "@samsa/protocol";
import type { ClassicGroup } from "./classic-group.ts";
import { type ClassicMember, type JoinResponse, memberProtocolMetadata, type SyncResponse } from "./classic-member.ts";

export const unknownMemberId = "";

/** Only the leader gets the list of members, since it assigns the partitions. */
export function buildJoinGroupResponse(group: ClassicGroup, member: ClassicMember): JoinResponse {
  const isLeader = group.leader === member.id;
  const members = Array.from(isLeader ? group.members.values() : [], (each) => ({
    memberId: each.id,
    groupInstanceId: each.instanceId,
    metadata: memberProtocolMetadata(each, group.protocol),
  }));
  return { errorCode: errorCode.NONE, ...generationOf(group), memberId: member.id, members };
}

export function joinGroupErrorResponse(error: number, memberId: string): JoinResponse {
  return { errorCode: error, memberId, generationId: -1, protocolName: null };
}

export function buildSyncGroupResponse(
  { protocolType, protocol }: ClassicGroup,
  { assignment }: ClassicMember,
): SyncResponse {
  return { errorCode: errorCode.NONE, protocolType, protocolName: protocol, assignment };
}

function generationOf({ generation, protocolType, protocol, leader }: ClassicGroup) {
  return { generationId: generation, protocolType, protocolName: protocol, leader: leader ?? "" };
}
