/**
 * Upgrades a classic group of Kafka's consumers to a consumer group when the first member with the new protocol joins
 * (KIP-848). Its members keep their partitions and continue with the classic protocol; those that wait for a response
 * are told to rejoin.
 */
import { errorCode } from "@samsa/protocol";
import type { ClassicGroup } from "../../classic-groups/classic-group.ts";
import { type ClassicMember, memberProtocolMetadata } from "../../classic-groups/classic-member.ts";
import { joinGroupErrorResponse } from "../../classic-groups/member-responses.ts";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { ApiError } from "../../groups/api-error.ts";
import type { Assignment } from "../../groups/assignment.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { computeTopicMetadataHash } from "../../groups/metadata-hash.ts";
import { withAssignmentEpoch } from "../../groups/partition-epochs.ts";
import { ConsumerGroup } from "../consumer-group.ts";
import {
  type ConsumerGroupRecord,
  consumerGroupEpochRecord,
  consumerMemberRecord,
  currentAssignmentRecord,
  targetAssignmentEpochRecord,
  targetAssignmentRecord,
} from "../consumer-group-records.ts";
import { type ConsumerMember, newConsumerMember } from "../members/consumer-member.ts";
import { setDeadline } from "../members/member-deadlines.ts";
import { subscribedTopicsOfMembers } from "../subscribed-topics.ts";
import { decodeConsumerAssignment, decodeConsumerSubscription } from "./consumer-protocol.ts";

interface Upgraded {
  readonly member: ConsumerMember;
  readonly assignment: Assignment;
}

/** Returns the group as it will be when the records of `change` have been replayed. */
export function upgradeToConsumerGroup(
  state: GroupCoordinatorState,
  classic: ClassicGroup,
  change: PendingGroupChange,
): ConsumerGroup | ApiError {
  const problem = upgradeProblem(state, classic);
  if (problem !== undefined) return refused(classic, problem);
  const upgraded: Upgraded[] = [];
  for (const member of classic.members.values()) {
    const one = upgradeMember(state, classic, member);
    if (typeof one === "string") return refused(classic, one);
    upgraded.push(one);
  }
  const records = recordsOf(state, classic, upgraded);
  const group = new ConsumerGroup(classic.id);
  for (const record of records) group.replay(record);
  change.records.push(...classic.deletionRecords(), ...records);
  change.whenAppended(() => welcome(state, classic));
  return group;
}

function upgradeProblem(state: GroupCoordinatorState, classic: ClassicGroup): string | undefined {
  const { migrationPolicy, consumerMembersMax } = state.settings();
  if (migrationPolicy !== "upgrade" && migrationPolicy !== "bidirectional") return "online upgrade is disabled";
  if (classic.protocolType !== "consumer") return "the group does not use the consumer embedded protocol";
  const isTooLarge = classic.memberCount > consumerMembersMax;
  return isTooLarge ? "the group size exceeds the consumer group maximum size" : undefined;
}

const malformed = "the embedded consumer protocol is malformed";

/** Returns the upgraded member, or why it cannot be upgraded. */
function upgradeMember(
  { services }: GroupCoordinatorState,
  classic: ClassicGroup,
  member: ClassicMember,
): Upgraded | string {
  const { generation } = classic;
  // Before its first generation a group has no selected protocol.
  const subscription = decodeConsumerSubscription(
    memberProtocolMetadata(member, classic.protocol ?? classic.selectProtocol()),
  );
  const assignment = decodeConsumerAssignment(member.assignment, services.image());
  if (assignment === "custom") return "an unsupported custom assignor is in use";
  if (subscription === undefined || assignment === "malformed") return malformed;
  return {
    assignment,
    member: {
      ...newConsumerMember(member.id),
      instanceId: member.instanceId,
      rackId: subscription.rackId === "" ? null : subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      topicNames: new Set(subscription.topics),
      classic: { sessionTimeoutMs: member.sessionTimeoutMs, supportedProtocols: [...member.protocols] },
      epoch: generation,
      previousEpoch: generation,
      assigned: withAssignmentEpoch(assignment, generation),
    },
  };
}

function recordsOf(
  state: GroupCoordinatorState,
  { id, generation }: ClassicGroup,
  upgraded: Upgraded[],
): ConsumerGroupRecord[] {
  const members = upgraded.map(({ member }) => member);
  const hash = computeTopicMetadataHash(subscribedTopicsOfMembers(members, new Map()), state.services.image());
  return [
    ...members.map((member) => consumerMemberRecord(id, member)),
    consumerGroupEpochRecord(id, generation, hash),
    ...upgraded.map(({ member, assignment }) => targetAssignmentRecord(id, member.id, assignment)),
    targetAssignmentEpochRecord(id, generation, 0),
    ...members.map((member) => currentAssignmentRecord(id, member)),
  ];
}

function welcome(state: GroupCoordinatorState, { id: groupId, members }: ClassicGroup): void {
  state.services.logger.info("A classic group has become a consumer group", { groupId, members: members.size });
  for (const { id: memberId, sessionTimeoutMs, joined, synced } of members.values()) {
    joined?.(joinGroupErrorResponse(errorCode.REBALANCE_IN_PROGRESS, memberId));
    synced?.({ errorCode: errorCode.REBALANCE_IN_PROGRESS });
    setDeadline(state, "session", { groupId, memberId }, sessionTimeoutMs);
  }
}

function refused({ id }: ClassicGroup, reason: string): ApiError {
  const message = `Cannot upgrade classic group ${id} to consumer group because ${reason}.`;
  return { code: errorCode.GROUP_ID_NOT_FOUND, message };
}
