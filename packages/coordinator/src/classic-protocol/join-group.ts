/**
 * JoinGroup: a member joins its classic group. The response is sent when all members have joined the next generation.
 */
import { errorCode } from "@samsa/protocol";
import type { JoinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import { emptyBuffer, type JoinResponse } from "../classic-groups/classic-member.ts";
import {
  addMemberToJoinPhase,
  type JoinGroupContext,
  type JoinGroupResult,
  joinGroupErrorResult,
} from "../classic-groups/joining.ts";
import { buildJoinGroupResponse, joinGroupErrorResponse, unknownMemberId } from "../classic-groups/member-responses.ts";
import { newMemberId } from "../classic-groups/new-member-id.ts";
import { removeClassicMember, renewMemberSession } from "../classic-groups/rebalance.ts";
import { replaceStaticMember } from "../classic-groups/static-members.ts";
import { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import { handleClassicJoinInConsumerGroup } from "./join-consumer-group.ts";

/**
 * From this version on, a new member first gets its id and then joins with it. So a client that disconnects early
 * leaves no member behind.
 */
const knownMemberIdVersion = 4;
/** The most ids per group that were given out but not used to join yet. */
const pendingJoinsMax = 10_000;
/** The longest time that a new member whose client is gone can delay a rebalance. */
const newMemberJoinTimeoutMs = 5 * 60_000;

export const joinGroup: CoordinatorOperation<GroupCoordinatorState, GroupRecord, JoinGroupRequest, JoinResponse> = {
  createsGroup: true,
  handle(state, request, context) {
    const { groupId, memberId } = request;
    const group = state.groups.get(groupId);
    if (group instanceof ClassicGroup) return join({ state, group, request, context });
    if (group instanceof ConsumerGroup && group.memberCount > 0) {
      return handleClassicJoinInConsumerGroup(state, group, request, context);
    }
    if (group !== undefined && (group.memberCount > 0 || group.type === "share")) {
      return joinGroupErrorResult(errorCode.INCONSISTENT_GROUP_PROTOCOL, unknownMemberId);
    }
    if (memberId !== unknownMemberId) return joinGroupErrorResult(errorCode.UNKNOWN_MEMBER_ID, memberId);
    return joinNewGroup(state, request, context);
  },
  refuse: ({ memberId }, error) => joinGroupErrorResponse(error, memberId),
};

/** Records the group before it has members, which replaces any earlier group with the same id. */
function joinNewGroup(
  state: GroupCoordinatorState,
  request: JoinGroupRequest,
  context: RequestContext,
): JoinGroupResult {
  const { groupId } = request;
  const group = new ClassicGroup(groupId);
  group.enter("Empty", state.services.nowMs());
  const { promise, resolve } = Promise.withResolvers<JoinResponse>();
  return {
    records: [...(state.groups.get(groupId)?.deletionRecords() ?? []), group.recorded()],
    response: promise,
    appended: () => {
      const created = state.groups.get(groupId) as ClassicGroup;
      // An empty group writes no records when a member joins.
      const { response } = join({ state, group: created, request, context });
      resolve(response);
    },
  };
}

function join(joining: JoinGroupContext): JoinGroupResult {
  const { group, request } = joining;
  const { memberId, protocolType, protocols } = request;
  if (!hasRoom(joining)) {
    removeClassicMember(joining.state, group, memberId);
    return joinGroupErrorResult(errorCode.GROUP_MAX_SIZE_REACHED, unknownMemberId);
  }
  if (!group.supports(protocolType, protocols))
    return joinGroupErrorResult(errorCode.INCONSISTENT_GROUP_PROTOCOL, memberId);
  if (memberId === unknownMemberId) return joinAsNew(joining);
  return group.pendingJoins.has(memberId) ? addMember(joining, memberId) : joinAgain(joining);
}

function hasRoom({ state, group, request: { memberId } }: JoinGroupContext): boolean {
  const { classicMembersMax } = state.settings();
  const member = group.members.get(memberId);
  switch (group.stateName) {
    case "Empty":
      return true;
    case "PreparingRebalance":
      // When the group is full, members that have already joined this generation stay, and later ones are refused.
      return member?.joined !== undefined || joinedCount(group) < classicMembersMax;
    default:
      return member !== undefined || group.memberCount < classicMembersMax;
  }
}

function joinedCount(group: ClassicGroup): number {
  return [...group.members.values()].filter(({ joined }) => joined !== undefined).length;
}

function joinAsNew(joining: JoinGroupContext): JoinGroupResult {
  const { state, group, request, context } = joining;
  const memberId = newMemberId(request.groupInstanceId ?? context.clientId, state.services.random);
  if (request.groupInstanceId !== null) {
    const present = group.memberOfInstance(request.groupInstanceId);
    return present === undefined ? addMember(joining, memberId) : replaceStaticMember(joining, present, memberId);
  }
  if (context.apiVersion < knownMemberIdVersion) return addMember(joining, memberId);
  if (group.pendingJoins.size >= pendingJoinsMax)
    return joinGroupErrorResult(errorCode.GROUP_MAX_SIZE_REACHED, unknownMemberId);
  group.pendingJoins.add(memberId);
  renewMemberSession(state, group, { id: memberId, sessionTimeoutMs: request.sessionTimeoutMs });
  return joinGroupErrorResult(errorCode.MEMBER_ID_REQUIRED, memberId);
}

function addMember(joining: JoinGroupContext, id: string): JoinGroupResult {
  const { state, group, request, context } = joining;
  const { groupInstanceId: instanceId, protocolType, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = request;
  const { clientId, clientHost } = context;
  const waiting = { joined: undefined, synced: undefined, isNew: true };
  const timeouts = { rebalanceTimeoutMs, sessionTimeoutMs };
  const member = { id, instanceId, clientId, clientHost, ...timeouts, protocols, assignment: emptyBuffer, ...waiting };
  if (group.stateName === "PreparingRebalance" && group.isInitialRebalance) group.hasNewMember = true;
  group.add(member, protocolType);
  renewMemberSession(state, group, member, newMemberJoinTimeoutMs);
  return addMemberToJoinPhase(joining, member);
}

function joinAgain(joining: JoinGroupContext): JoinGroupResult {
  const { group, request } = joining;
  const { memberId, groupInstanceId, protocols } = request;
  const error = group.checkMember(memberId, groupInstanceId);
  const member = group.members.get(memberId);
  if (member === undefined || error !== errorCode.NONE) return joinGroupErrorResult(error, memberId);
  const hasChanged = !isSame(member.protocols, protocols);
  // Either the response to the first JoinGroup was lost, or a follower checks for changes.
  const isMissed = group.stateName === "CompletingRebalance" && !hasChanged;
  const isFollower = group.stateName === "Stable" && !hasChanged && group.leader !== memberId;
  if (isMissed || isFollower) return { records: [], response: buildJoinGroupResponse(group, member) };
  return addMemberToJoinPhase(joining, member);
}

type Protocols = JoinGroupRequest["protocols"];

function isSame(ours: Readonly<Protocols>, theirs: Readonly<Protocols>): boolean {
  if (ours.length !== theirs.length) return false;
  return ours.every(({ name, metadata }, index) => {
    const other = theirs[index];
    return other?.name === name && other.metadata.equals(metadata);
  });
}
