/** Creates the records of a consumer group. A null value deletes the key. */
import type { Int64 } from "@samsa/protocol";
import type { Assignment } from "../groups/assignment.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { partitionEpochsToRecord, toTopicPartitionList } from "../groups/partition-epochs.ts";
import type { ConsumerMember } from "./members/consumer-member.ts";
import type { ResolvedRegex } from "./subscribed-topics.ts";

export type ConsumerGroupRecord = Extract<GroupRecord, { key: { groupId: string } }>;

export function consumerMemberRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  return {
    type: "ConsumerGroupMemberMetadata",
    key: { groupId, memberId: member.id },
    value: {
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...member.topicNames].sort(),
      subscribedTopicRegex: member.topicRegex,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: member.serverAssignor,
      classicMemberMetadata: member.classic,
    },
  };
}

export function currentAssignmentRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  return {
    type: "ConsumerGroupCurrentMemberAssignment",
    key: { groupId, memberId: member.id },
    value: {
      memberEpoch: member.epoch,
      previousMemberEpoch: member.previousEpoch,
      state: member.state,
      assignedPartitions: partitionEpochsToRecord(member.assigned),
      partitionsPendingRevocation: partitionEpochsToRecord(member.revoking),
    },
  };
}

export function targetAssignmentRecord(groupId: string, memberId: string, target: Assignment): ConsumerGroupRecord {
  const value = { topicPartitions: toTopicPartitionList(target) };
  return { type: "ConsumerGroupTargetAssignmentMember", key: { groupId, memberId }, value };
}

export function targetAssignmentEpochRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): ConsumerGroupRecord {
  const value = { assignmentEpoch, assignmentTimestamp };
  return { type: "ConsumerGroupTargetAssignmentMetadata", key: { groupId }, value };
}

export function consumerGroupEpochRecord(groupId: string, epoch: number, metadataHash: Int64): ConsumerGroupRecord {
  return { type: "ConsumerGroupMetadata", key: { groupId }, value: { epoch, metadataHash } };
}

export function resolvedRegexRecord(
  groupId: string,
  regularExpression: string,
  resolved: ResolvedRegex,
): ConsumerGroupRecord {
  const { topicNames, version, timestampMs } = resolved;
  const value = { topics: [...topicNames].sort(), version, timestamp: timestampMs };
  return { type: "ConsumerGroupRegularExpression", key: { groupId, regularExpression }, value };
}

export function resolvedRegexTombstone(groupId: string, regularExpression: string): ConsumerGroupRecord {
  return { type: "ConsumerGroupRegularExpression", key: { groupId, regularExpression }, value: null };
}

/** Kafka before 4.1 wrote this record; the metadata hash has replaced it. */
export function partitionMetadataTombstone(groupId: string): ConsumerGroupRecord {
  return { type: "ConsumerGroupPartitionMetadata", key: { groupId }, value: null };
}

export function memberTombstones(groupId: string, memberId: string): ConsumerGroupRecord[] {
  const key = { groupId, memberId };
  return [
    { type: "ConsumerGroupCurrentMemberAssignment", key, value: null },
    { type: "ConsumerGroupTargetAssignmentMember", key, value: null },
    { type: "ConsumerGroupMemberMetadata", key, value: null },
  ];
}

export function groupTombstones(
  groupId: string,
  memberIds: readonly string[],
  regexes: readonly string[],
): ConsumerGroupRecord[] {
  const ofMembers = (
    type:
      | "ConsumerGroupCurrentMemberAssignment"
      | "ConsumerGroupTargetAssignmentMember"
      | "ConsumerGroupMemberMetadata",
  ): ConsumerGroupRecord[] => memberIds.map((memberId) => ({ type, key: { groupId, memberId }, value: null }));
  return [
    ...ofMembers("ConsumerGroupCurrentMemberAssignment"),
    ...ofMembers("ConsumerGroupTargetAssignmentMember"),
    { type: "ConsumerGroupTargetAssignmentMetadata", key: { groupId }, value: null },
    ...ofMembers("ConsumerGroupMemberMetadata"),
    ...regexes.map((regex) => resolvedRegexTombstone(groupId, regex)),
    partitionMetadataTombstone(groupId),
    { type: "ConsumerGroupMetadata", key: { groupId }, value: null },
  ];
}
