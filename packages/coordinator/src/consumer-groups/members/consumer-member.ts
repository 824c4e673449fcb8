/** A member of a consumer group: its subscription and its partitions. Immutable. */
import type { ConsumerGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/consumer-group-current-member-assignment-value";
import type {
  ConsumerGroupMemberMetadataValueClassicMemberMetadata as ClassicMetadata,
  ConsumerGroupMemberMetadataValue,
} from "@samsa/protocol/messages/consumer-group-member-metadata-value";
import { isSameSet } from "../../groups/assignment.ts";
import { specialMemberEpoch } from "../../groups/members/member-epoch.ts";
import { hasSameClientDetails, type ModernGroupMember } from "../../groups/modern-group.ts";
import {
  type AssignmentEpochsByPartition,
  emptyPartitionEpochs,
  partitionEpochsFromRecord,
} from "../../groups/partition-epochs.ts";

/** Member states, as numbered in records. */
export const consumerMemberState = {
  /** The member has its whole target assignment. */
  stable: 0,
  /** The member must revoke partitions and has not confirmed that yet. */
  unrevoked: 1,
  /** The member waits for partitions that other members have not released yet. */
  unreleased: 2,
} as const;

export interface ConsumerMember extends ModernGroupMember {
  readonly topicNames: ReadonlySet<string>;
  /** Empty if there is none. */
  readonly topicRegex: string;
  readonly serverAssignor: string | null;
  /** Set only for members with the classic protocol. */
  readonly classic: ClassicMetadata | null;
  /** One of `consumerMemberState`; later versions of Kafka may add others. */
  readonly state: number;
  readonly assigned: AssignmentEpochsByPartition;
  /** Partitions that the member must revoke; no other member gets them before that. */
  readonly revoking: AssignmentEpochsByPartition;
}

export function newConsumerMember(id: string): ConsumerMember {
  return {
    id,
    instanceId: null,
    rackId: null,
    clientId: "",
    clientHost: "",
    rebalanceTimeoutMs: -1,
    topicNames: new Set(),
    topicRegex: "",
    serverAssignor: null,
    classic: null,
    epoch: specialMemberEpoch.joining,
    previousEpoch: -1,
    state: consumerMemberState.stable,
    assigned: emptyPartitionEpochs,
    revoking: emptyPartitionEpochs,
  };
}

export function withMemberMetadata(member: ConsumerMember, value: ConsumerGroupMemberMetadataValue): ConsumerMember {
  return {
    ...member,
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    topicNames: new Set(value.subscribedTopicNames),
    topicRegex: value.subscribedTopicRegex ?? "",
    serverAssignor: value.serverAssignor,
    classic: value.classicMemberMetadata,
  };
}

export function withCurrentAssignment(
  member: ConsumerMember,
  value: ConsumerGroupCurrentMemberAssignmentValue,
): ConsumerMember {
  return {
    ...member,
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state: value.state,
    assigned: partitionEpochsFromRecord(value.assignedPartitions, value.memberEpoch),
    revoking: partitionEpochsFromRecord(value.partitionsPendingRevocation, value.memberEpoch),
  };
}

/** Whether the member has its whole target assignment of that epoch. */
export function isMemberReconciled({ state, epoch }: ConsumerMember, targetEpoch: number): boolean {
  return state === consumerMemberState.stable && epoch === targetEpoch;
}

/** Whether the subscriptions and client details are equal. */
export function isSameMemberMetadata(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    hasSameClientDetails(a, b) &&
    a.topicRegex === b.topicRegex &&
    a.serverAssignor === b.serverAssignor &&
    isSameSet(a.topicNames, b.topicNames) &&
    isSameClassic(a.classic, b.classic)
  );
}

function isSameClassic(a: ClassicMetadata | null, b: ClassicMetadata | null): boolean {
  if (a === null || b === null) return a === b;
  const others = b.supportedProtocols;
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.supportedProtocols.length === others.length &&
    a.supportedProtocols.every(({ name, metadata }, index) => {
      const other = others[index];
      return name === other?.name && metadata.equals(other.metadata);
    })
  );
}
