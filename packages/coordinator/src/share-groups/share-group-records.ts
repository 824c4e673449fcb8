/** Creates the records of a share group. A null value deletes the key. */
import type { Int64 } from "@samsa/protocol";
import type { Assignment } from "../groups/assignment.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { toTopicPartitionList } from "../groups/partition-epochs.ts";
import type { ShareMember } from "./share-member.ts";

export type ShareGroupRecord = Extract<GroupRecord, { type: `ShareGroup${string}` }>;

/** The only member state in share groups, since no member waits for others to release partitions. */
const stable = 0;

export function shareMemberRecord(groupId: string, member: ShareMember): ShareGroupRecord {
  const { id: memberId, rackId, clientId, clientHost, topicNames } = member;
  const value = { rackId, clientId, clientHost, subscribedTopicNames: [...topicNames].sort() };
  return { type: "ShareGroupMemberMetadata", key: { groupId, memberId }, value };
}

export function shareGroupEpochRecord(groupId: string, epoch: number, metadataHash: Int64): ShareGroupRecord {
  return { type: "ShareGroupMetadata", key: { groupId }, value: { epoch, metadataHash } };
}

export function targetAssignmentRecord(groupId: string, memberId: string, target: Assignment): ShareGroupRecord {
  const value = { topicPartitions: toTopicPartitionList(target) };
  return { type: "ShareGroupTargetAssignmentMember", key: { groupId, memberId }, value };
}

export function targetAssignmentEpochRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): ShareGroupRecord {
  const value = { assignmentEpoch, assignmentTimestamp };
  return { type: "ShareGroupTargetAssignmentMetadata", key: { groupId }, value };
}

export function currentAssignmentRecord(groupId: string, member: ShareMember): ShareGroupRecord {
  return {
    type: "ShareGroupCurrentMemberAssignment",
    key: { groupId, memberId: member.id },
    value: {
      memberEpoch: member.epoch,
      previousMemberEpoch: member.previousEpoch,
      state: stable,
      assignedPartitions: toTopicPartitionList(member.assigned),
    },
  };
}

export function memberTombstones(groupId: string, memberId: string): ShareGroupRecord[] {
  const key = { groupId, memberId };
  return [
    { type: "ShareGroupCurrentMemberAssignment", key, value: null },
    { type: "ShareGroupTargetAssignmentMember", key, value: null },
    { type: "ShareGroupMemberMetadata", key, value: null },
  ];
}

export function groupTombstones(groupId: string): ShareGroupRecord[] {
  return [
    { type: "ShareGroupTargetAssignmentMetadata", key: { groupId }, value: null },
    { type: "ShareGroupStatePartitionMetadata", key: { groupId }, value: null },
    { type: "ShareGroupMetadata", key: { groupId }, value: null },
  ];
}
