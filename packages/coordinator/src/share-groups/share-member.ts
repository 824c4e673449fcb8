/** A member of a share group: its subscription and its partitions. Immutable. */
import type { ShareGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/share-group-current-member-assignment-value";
import type { ShareGroupMemberMetadataValue } from "@samsa/protocol/messages/share-group-member-metadata-value";
import { type Assignment, emptyAssignment, isSameSet } from "../groups/assignment.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";

export interface ShareMember {
  readonly id: string;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topicNames: ReadonlySet<string>;
  readonly epoch: number;
  readonly previousEpoch: number;
  /** Other members may have the same partitions. */
  readonly assigned: Assignment;
}

export function newShareMember(id: string): ShareMember {
  return {
    id,
    rackId: null,
    clientId: "",
    clientHost: "",
    topicNames: new Set(),
    epoch: specialMemberEpoch.joining,
    previousEpoch: -1,
    assigned: emptyAssignment,
  };
}

export function withMemberMetadata(member: ShareMember, value: ShareGroupMemberMetadataValue): ShareMember {
  const { subscribedTopicNames, ...others } = value;
  return { ...member, ...others, topicNames: new Set(subscribedTopicNames) };
}

export function withCurrentAssignment(member: ShareMember, value: ShareGroupCurrentMemberAssignmentValue): ShareMember {
  return {
    ...member,
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    assigned: assignmentFromRecord(value.assignedPartitions),
  };
}

export function assignmentFromRecord(
  recorded: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
): Assignment {
  return new Map(recorded.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

/** Whether the subscriptions and client details are equal. */
export function isSameMemberMetadata(a: ShareMember, b: ShareMember): boolean {
  return (
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    isSameSet(a.topicNames, b.topicNames)
  );
}
