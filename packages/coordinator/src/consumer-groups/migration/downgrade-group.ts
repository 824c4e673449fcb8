/** Downgrades a consumer group to a classic group when its last member with the new protocol leaves (KIP-848). */

import { ClassicGroup } from "../../classic-groups/classic-group.ts";
import { type ClassicMember, emptyBuffer, memberProtocolMetadata } from "../../classic-groups/classic-member.ts";
import { rebalanceInBackground, renewMemberSession } from "../../classic-groups/rebalance.ts";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { emptyAssignment } from "../../groups/assignment.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { cancelMemberTimers } from "../../groups/members/member-timers.ts";
import { mergePartitionEpochs, type PartitionsByTopicId } from "../../groups/partition-epochs.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import type { ConsumerMember } from "../members/consumer-member.ts";
import { memberTargetAssignment } from "../target-assignment.ts";
import { encodeConsumerAssignment } from "./consumer-protocol.ts";

export interface GroupDowngradePlan {
  /** The remaining members, which all use the classic protocol. */
  readonly members: readonly ConsumerMember[];
  /** Whether the members' partitions differ from their target assignment. */
  readonly needsRebalance: boolean;
}

export function allUseClassicProtocol(state: GroupCoordinatorState, members: readonly ConsumerMember[]): boolean {
  const { migrationPolicy, classicMembersMax } = state.settings();
  const isAllowed = migrationPolicy === "downgrade" || migrationPolicy === "bidirectional";
  const isSizable = members.length > 0 && members.length <= classicMembersMax;
  return isAllowed && isSizable && members.every(({ classic }) => classic !== null);
}

export function downgradeToClassicGroup(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  { members, needsRebalance }: GroupDowngradePlan,
  change: PendingGroupChange,
): void {
  const classic = new ClassicGroup(group.id);
  for (const member of members) classic.add(classicMember(member), "consumer");
  classic.generation = group.epoch;
  classic.protocol = classic.selectProtocol();
  classic.enter("Stable", state.services.nowMs());
  const assignments = new Map(
    members.map((member) => [member.id, needsRebalance ? heldBy(member) : memberTargetAssignment(group, member)]),
  );
  const record = classic.recorded((member) => {
    const assignment = assignments.get(member.id) ?? emptyAssignment;
    return encodeConsumerAssignment(
      assignment,
      memberProtocolMetadata(member, classic.protocol),
      state.services.image(),
    );
  });
  change.records.push(...group.deletionRecords(), record);
  change.whenAppended(() => {
    for (const memberId of group.members.keys()) cancelMemberTimers(state, { groupId: group.id, memberId });
    takeOver(state, classic, needsRebalance);
  });
}

function classicMember({ classic, ...member }: ConsumerMember): ClassicMember {
  return {
    id: member.id,
    instanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
    protocols: classic?.supportedProtocols ?? [],
    assignment: emptyBuffer,
    joined: undefined,
    synced: undefined,
    isNew: false,
  };
}

/**
 * Until the members have rejoined, they keep their current partitions, and the group may be upgraded again before that.
 * Apache Kafka records the target assignment instead, so that a partition can get a second owner.
 */
function heldBy({ assigned, revoking }: ConsumerMember): PartitionsByTopicId {
  return mergePartitionEpochs(assigned, revoking);
}

/** The record contains only the selected protocol, but the members support others too. */
function takeOver(state: GroupCoordinatorState, { id, members }: ClassicGroup, needsRebalance: boolean): void {
  const group = state.groups.get(id);
  if (!(group instanceof ClassicGroup)) return;
  state.services.logger.info("A consumer group has become a classic group", { groupId: id, members: members.size });
  for (const member of group.members.values()) {
    member.protocols = members.get(member.id)?.protocols ?? member.protocols;
    renewMemberSession(state, group, member);
  }
  if (needsRebalance) rebalanceInBackground(state, group);
}
