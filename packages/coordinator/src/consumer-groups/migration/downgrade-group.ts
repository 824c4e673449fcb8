/** Downgrades a consumer group to a classic group when its last member with the new protocol leaves (KIP-848). */
import { ClassicGroup } from "../../classic-groups/classic-group.ts";
import { type ClassicMember, noBytes, protocolMetadataOf } from "../../classic-groups/classic-member.ts";
import { rebalanceWithoutRequest, renewSession } from "../../classic-groups/rebalance.ts";
import type { GroupState } from "../../group-coordinator/group-state.ts";
import { noAssignment } from "../../groups/assignment.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { cancelTimers } from "../../groups/members/member-timers.ts";
import { mergePartitionEpochs, type Partitions } from "../../groups/partition-epochs.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import type { ConsumerMember } from "../members/consumer-member.ts";
import { writeAssignment } from "./consumer-protocol.ts";

export interface Downgrade {
  /** The remaining members, which all use the classic protocol. */
  readonly members: readonly ConsumerMember[];
  /** Whether the members' partitions differ from their target assignment. */
  readonly needsRebalance: boolean;
}

export function allUseClassicProtocol(state: GroupState, members: readonly ConsumerMember[]): boolean {
  const { migrationPolicy, classicMembersMax } = state.settings();
  const isAllowed = migrationPolicy === "downgrade" || migrationPolicy === "bidirectional";
  const isSizable = members.length > 0 && members.length <= classicMembersMax;
  return isAllowed && isSizable && members.every(({ classic }) => classic !== null);
}

export function downgradeGroup(
  state: GroupState,
  group: ConsumerGroup,
  { members, needsRebalance }: Downgrade,
  change: GroupChange,
): void {
  const classic = new ClassicGroup(group.id);
  for (const member of members) classic.add(classicMember(member), "consumer");
  classic.generation = group.epoch;
  classic.protocol = classic.selectProtocol();
  classic.enter("Stable", state.services.nowMs());
  const assignments = new Map(
    members.map((member) => [member.id, needsRebalance ? heldBy(member) : targetOf(group, member)]),
  );
  const record = classic.recorded((member) => {
    const assignment = assignments.get(member.id) ?? noAssignment;
    return writeAssignment(assignment, protocolMetadataOf(member, classic.protocol), state.services.image());
  });
  change.records.push(...group.deletionRecords(), record);
  change.whenAppended(() => {
    for (const memberId of group.members.keys()) cancelTimers(state, { groupId: group.id, memberId });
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
    assignment: noBytes,
    joined: undefined,
    synced: undefined,
    isNew: false,
  };
}

/**
 * Until the members have rejoined, they keep their current partitions, and the group may be upgraded again before that.
 * Apache Kafka records the target assignment instead, so that a partition can get a second owner.
 */
function heldBy({ assigned, revoking }: ConsumerMember): Partitions {
  return mergePartitionEpochs(assigned, revoking);
}

/** A static member may have rejoined with another member id. */
function targetOf(group: ConsumerGroup, { id, instanceId }: ConsumerMember): Partitions {
  const memberId = instanceId === null ? id : (group.instances.get(instanceId) ?? id);
  return group.targets.get(memberId) ?? noAssignment;
}

/** The record contains only the selected protocol, but the members support others too. */
function takeOver(state: GroupState, { id, members }: ClassicGroup, needsRebalance: boolean): void {
  const group = state.groups.get(id);
  if (!(group instanceof ClassicGroup)) return;
  state.services.logger.info("A consumer group has become a classic group", { groupId: id, members: members.size });
  for (const member of group.members.values()) {
    member.protocols = members.get(member.id)?.protocols ?? member.protocols;
    renewSession(state, group, member);
  }
  if (needsRebalance) rebalanceWithoutRequest(state, group);
}
