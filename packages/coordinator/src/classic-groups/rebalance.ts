/**
 * Rebalances of a classic group: members join, the leader assigns, and members that time out are removed.
 *
 * All of this is state in memory, except for the returned records, which are written when a group has become empty. The
 * record of a generation with members is written with the leader's assignment (sync-group.ts).
 */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { ClassicGroup } from "./classic-group.ts";
import { emptyBuffer } from "./classic-member.ts";
import {
  buildJoinGroupResponse,
  buildSyncGroupResponse,
  joinGroupErrorResponse,
  unknownMemberId,
} from "./member-responses.ts";

/** Starts a rebalance, or completes the one in progress if all members have joined. */
export function startOrCompleteRebalance(state: GroupCoordinatorState, group: ClassicGroup): GroupRecord[] {
  if (group.stateName !== "PreparingRebalance") return prepare(state, group);
  return group.isInitialRebalance ? [] : completeIfAllJoined(state, group);
}

/** Like `rebalance`, but for when no request waits for the result. */
export function rebalanceInBackground(state: GroupCoordinatorState, group: ClassicGroup): void {
  state.services.perform(() => ({ records: startOrCompleteRebalance(state, group), response: undefined }));
}

/** Completes the rebalance in progress if all members have joined. */
function completeIfAllJoined(state: GroupCoordinatorState, group: ClassicGroup): GroupRecord[] {
  return group.stateName === "PreparingRebalance" && group.haveAllJoined ? complete(state, group) : [];
}

/** Renews the member's session for `timeoutMs`. */
export function renewMemberSession(
  state: GroupCoordinatorState,
  group: ClassicGroup,
  member: { readonly id: string; readonly sessionTimeoutMs: number },
  timeoutMs = member.sessionTimeoutMs,
): void {
  later(state, group, { key: sessionKey(group.id, member.id), delayMs: timeoutMs }, () =>
    expireSession(state, group, member.id),
  );
}

/** Removes the member, and fails its waiting requests with UNKNOWN_MEMBER_ID. */
export function removeClassicMember(state: GroupCoordinatorState, group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId);
  member?.joined?.(joinGroupErrorResponse(errorCode.UNKNOWN_MEMBER_ID, unknownMemberId));
  member?.synced?.({ errorCode: errorCode.UNKNOWN_MEMBER_ID });
  group.remove(memberId);
  state.services.cancel(sessionKey(group.id, memberId));
}

function removeAfterTimeout(
  state: GroupCoordinatorState,
  group: ClassicGroup,
  memberId: string,
  kind: "session" | "join" | "sync",
): void {
  const message = `Removing a member from its group after its ${kind} timeout`;
  state.services.logger.info(message, { groupId: group.id, memberId });
  removeClassicMember(state, group, memberId);
}

/** Responds to all members that wait for their assignment. */
export function respondToPendingSyncs(state: GroupCoordinatorState, group: ClassicGroup, error: number): void {
  for (const member of group.members.values()) {
    if (member.synced === undefined) continue;
    member.synced(error === errorCode.NONE ? buildSyncGroupResponse(group, member) : { errorCode: error });
    member.synced = undefined;
    renewMemberSession(state, group, member);
  }
}

/** Called when the member has sent SyncGroup. */
export function markMemberSynced(state: GroupCoordinatorState, group: ClassicGroup, memberId: string): void {
  group.pendingSyncs.delete(memberId);
  if (group.pendingSyncs.size === 0) state.services.cancel(syncKey(group.id));
}

function prepare(state: GroupCoordinatorState, group: ClassicGroup): GroupRecord[] {
  if (group.stateName === "CompletingRebalance") {
    for (const member of group.members.values()) member.assignment = emptyBuffer;
    respondToPendingSyncs(state, group, errorCode.REBALANCE_IN_PROGRESS);
  }
  group.pendingSyncs.clear();
  state.services.cancel(syncKey(group.id));
  group.isInitialRebalance = group.stateName === "Empty";
  group.enter("PreparingRebalance", state.services.nowMs());
  if (group.isInitialRebalance) {
    const { initialRebalanceDelayMs: delayMs } = state.settings();
    waitForOthers(state, group, { delayMs, leftMs: Math.max(group.rebalanceTimeoutMs - delayMs, 0) });
    return [];
  }
  if (group.haveAllJoined) return complete(state, group);
  completeLater(state, group);
  return [];
}

/**
 * Delays the first rebalance of an empty group, and again after each new member, so that many members that start
 * together cause only one rebalance.
 */
function waitForOthers(
  state: GroupCoordinatorState,
  group: ClassicGroup,
  wait: { delayMs: number; leftMs: number },
): void {
  const { delayMs, leftMs } = wait;
  later(state, group, { key: joinKey(group.id), delayMs }, () => {
    if (!group.hasNewMember || leftMs === 0) return complete(state, group);
    group.hasNewMember = false;
    const nextMs = Math.min(state.settings().initialRebalanceDelayMs, leftMs);
    waitForOthers(state, group, { delayMs: nextMs, leftMs: Math.max(leftMs - delayMs, 0) });
    return [];
  });
}

/** Completes the rebalance after the rebalance timeout, without the members that have not joined by then. */
function completeLater(state: GroupCoordinatorState, group: ClassicGroup): void {
  later(state, group, { key: joinKey(group.id), delayMs: group.rebalanceTimeoutMs }, () => complete(state, group));
}

function complete(state: GroupCoordinatorState, group: ClassicGroup): GroupRecord[] {
  state.services.cancel(joinKey(group.id));
  for (const member of [...group.members.values()]) {
    // Static members keep their membership, because they may be restarting.
    if (member.joined === undefined && member.instanceId === null) removeAfterTimeout(state, group, member.id, "join");
  }
  if (group.members.size === 0) return [emptyGeneration(state, group)];
  const joined = [...group.members.values()].filter((member) => member.joined !== undefined);
  if (joined.length > 0 && !joined.some(({ id }) => id === group.leader)) group.leader = joined[0]?.id ?? null;
  if (joined.length > 0) beginGeneration(state, group);
  else completeLater(state, group);
  return [];
}

function emptyGeneration(
  { services }: GroupCoordinatorState,
  { id, protocolType, generation }: ClassicGroup,
): GroupRecord {
  const left = { protocol: null, leader: null, members: [], currentStateTimestamp: services.nowMs() };
  return { type: "GroupMetadata", key: { group: id }, value: { protocolType, generation: generation + 1, ...left } };
}

function beginGeneration(state: GroupCoordinatorState, group: ClassicGroup): void {
  group.generation++;
  group.protocol = group.selectProtocol();
  group.findSubscribedTopics();
  group.enter("CompletingRebalance", state.services.nowMs());
  const { id: groupId, generation, memberCount: members } = group;
  state.services.logger.info("A group has a new generation", { groupId, generation, members });
  for (const member of group.members.values()) {
    member.joined?.(buildJoinGroupResponse(group, member));
    member.joined = undefined;
    member.isNew = false;
    renewMemberSession(state, group, member);
    group.pendingSyncs.add(member.id);
  }
  later(state, group, { key: syncKey(group.id), delayMs: group.rebalanceTimeoutMs }, () => expireSyncs(state, group));
}

function expireSyncs(state: GroupCoordinatorState, group: ClassicGroup): GroupRecord[] {
  if (group.pendingSyncs.size === 0) return [];
  for (const memberId of [...group.pendingSyncs]) removeAfterTimeout(state, group, memberId, "sync");
  return prepare(state, group);
}

function expireSession(state: GroupCoordinatorState, group: ClassicGroup, memberId: string): GroupRecord[] {
  const member = group.members.get(memberId);
  // A member that waits for a response cannot send heartbeats. A new member still expires, since its client may be
  // gone.
  const isWaiting = member !== undefined && (member.joined !== undefined || member.synced !== undefined);
  if (isWaiting && !member.isNew) return [];
  removeAfterTimeout(state, group, memberId, "session");
  const isInProgress = group.stateName === "PreparingRebalance" || group.stateName === "Empty";
  return isInProgress || member === undefined ? completeIfAllJoined(state, group) : prepare(state, group);
}

/** Schedules `work`, which is skipped if the group has been replaced by then. */
function later(
  state: GroupCoordinatorState,
  group: ClassicGroup,
  { key, delayMs }: { readonly key: string; readonly delayMs: number },
  work: () => GroupRecord[],
): void {
  state.services.schedule(key, delayMs, () => ({
    records: state.groups.get(group.id) === group ? work() : [],
    response: undefined,
  }));
}

const sessionKey = (groupId: string, memberId: string): string => `classic-session ${groupId} ${memberId}`;
const joinKey = (groupId: string): string => `classic-join ${groupId}`;
const syncKey = (groupId: string): string => `classic-sync ${groupId}`;
