/** The supported records of `__consumer_offsets`. */

import { withDescriptionField } from "@samsa/protocol";
import { consumerGroupCurrentMemberAssignmentKey } from "@samsa/protocol/messages/consumer-group-current-member-assignment-key";
import { consumerGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/consumer-group-current-member-assignment-value";
import { consumerGroupMemberMetadataKey } from "@samsa/protocol/messages/consumer-group-member-metadata-key";
import { consumerGroupMemberMetadataValue } from "@samsa/protocol/messages/consumer-group-member-metadata-value";
import { consumerGroupMetadataKey } from "@samsa/protocol/messages/consumer-group-metadata-key";
import { consumerGroupMetadataValue } from "@samsa/protocol/messages/consumer-group-metadata-value";
import { consumerGroupPartitionMetadataKey } from "@samsa/protocol/messages/consumer-group-partition-metadata-key";
import { consumerGroupPartitionMetadataValue } from "@samsa/protocol/messages/consumer-group-partition-metadata-value";
import { consumerGroupRegularExpressionKey } from "@samsa/protocol/messages/consumer-group-regular-expression-key";
import { consumerGroupRegularExpressionValue } from "@samsa/protocol/messages/consumer-group-regular-expression-value";
import { consumerGroupTargetAssignmentMemberKey } from "@samsa/protocol/messages/consumer-group-target-assignment-member-key";
import { consumerGroupTargetAssignmentMemberValue } from "@samsa/protocol/messages/consumer-group-target-assignment-member-value";
import { consumerGroupTargetAssignmentMetadataKey } from "@samsa/protocol/messages/consumer-group-target-assignment-metadata-key";
import { consumerGroupTargetAssignmentMetadataValue } from "@samsa/protocol/messages/consumer-group-target-assignment-metadata-value";
import { groupMetadataKey } from "@samsa/protocol/messages/group-metadata-key";
import { groupMetadataValue } from "@samsa/protocol/messages/group-metadata-value";
import { legacyOffsetCommitKey } from "@samsa/protocol/messages/legacy-offset-commit-key";
import { legacyOffsetCommitValue } from "@samsa/protocol/messages/legacy-offset-commit-value";
import { offsetCommitKey } from "@samsa/protocol/messages/offset-commit-key";
import { type OffsetCommitValue, offsetCommitValue } from "@samsa/protocol/messages/offset-commit-value";
import { shareGroupCurrentMemberAssignmentKey } from "@samsa/protocol/messages/share-group-current-member-assignment-key";
import { shareGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/share-group-current-member-assignment-value";
import { shareGroupMemberMetadataKey } from "@samsa/protocol/messages/share-group-member-metadata-key";
import { shareGroupMemberMetadataValue } from "@samsa/protocol/messages/share-group-member-metadata-value";
import { shareGroupMetadataKey } from "@samsa/protocol/messages/share-group-metadata-key";
import { shareGroupMetadataValue } from "@samsa/protocol/messages/share-group-metadata-value";
import { shareGroupStatePartitionMetadataKey } from "@samsa/protocol/messages/share-group-state-partition-metadata-key";
import { shareGroupStatePartitionMetadataValue } from "@samsa/protocol/messages/share-group-state-partition-metadata-value";
import { shareGroupTargetAssignmentMemberKey } from "@samsa/protocol/messages/share-group-target-assignment-member-key";
import { shareGroupTargetAssignmentMemberValue } from "@samsa/protocol/messages/share-group-target-assignment-member-value";
import { shareGroupTargetAssignmentMetadataKey } from "@samsa/protocol/messages/share-group-target-assignment-metadata-key";
import { shareGroupTargetAssignmentMetadataValue } from "@samsa/protocol/messages/share-group-target-assignment-metadata-value";
import { streamsGroupCurrentMemberAssignmentKey } from "@samsa/protocol/messages/streams-group-current-member-assignment-key";
import { streamsGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/streams-group-current-member-assignment-value";
import { streamsGroupMemberMetadataKey } from "@samsa/protocol/messages/streams-group-member-metadata-key";
import { streamsGroupMemberMetadataValue } from "@samsa/protocol/messages/streams-group-member-metadata-value";
import { streamsGroupMetadataKey } from "@samsa/protocol/messages/streams-group-metadata-key";
import { streamsGroupMetadataValue } from "@samsa/protocol/messages/streams-group-metadata-value";
import { streamsGroupTargetAssignmentMemberKey } from "@samsa/protocol/messages/streams-group-target-assignment-member-key";
import { streamsGroupTargetAssignmentMemberValue } from "@samsa/protocol/messages/streams-group-target-assignment-member-value";
import { streamsGroupTargetAssignmentMetadataKey } from "@samsa/protocol/messages/streams-group-target-assignment-metadata-key";
import { streamsGroupTargetAssignmentMetadataValue } from "@samsa/protocol/messages/streams-group-target-assignment-metadata-value";
import { streamsGroupTopologyKey } from "@samsa/protocol/messages/streams-group-topology-key";
import { streamsGroupTopologyValue } from "@samsa/protocol/messages/streams-group-topology-value";
import { type CoordinatorRecordUnion, createRecordSerde } from "../runtime/record-serde.ts";

const kinds = {
  LegacyOffsetCommit: { key: legacyOffsetCommitKey, value: legacyOffsetCommitValue, valueVersion: 0 },
  OffsetCommit: {
    key: offsetCommitKey,
    value: offsetCommitValue,
    valueVersion: offsetCommitVersion,
    isReplaceable: true,
  },
  GroupMetadata: { key: groupMetadataKey, value: groupMetadataValue, valueVersion: 3 },
  ConsumerGroupMetadata: { key: consumerGroupMetadataKey, value: consumerGroupMetadataValue, valueVersion: 0 },
  ConsumerGroupPartitionMetadata: {
    key: consumerGroupPartitionMetadataKey,
    value: consumerGroupPartitionMetadataValue,
    valueVersion: 0,
  },
  ConsumerGroupMemberMetadata: {
    key: consumerGroupMemberMetadataKey,
    value: consumerGroupMemberMetadataValue,
    valueVersion: 0,
  },
  ConsumerGroupTargetAssignmentMetadata: {
    key: consumerGroupTargetAssignmentMetadataKey,
    value: consumerGroupTargetAssignmentMetadataValue,
    valueVersion: 0,
  },
  ConsumerGroupTargetAssignmentMember: {
    key: consumerGroupTargetAssignmentMemberKey,
    value: consumerGroupTargetAssignmentMemberValue,
    valueVersion: 0,
  },
  ConsumerGroupCurrentMemberAssignment: {
    key: consumerGroupCurrentMemberAssignmentKey,
    value: consumerGroupCurrentMemberAssignmentValue,
    valueVersion: 0,
  },
  ConsumerGroupRegularExpression: {
    key: consumerGroupRegularExpressionKey,
    value: consumerGroupRegularExpressionValue,
    valueVersion: 0,
  },
  StreamsGroupMetadata: { key: streamsGroupMetadataKey, value: streamsGroupMetadataValue, valueVersion: 0 },
  StreamsGroupMemberMetadata: {
    key: streamsGroupMemberMetadataKey,
    value: streamsGroupMemberMetadataValue,
    valueVersion: 0,
  },
  StreamsGroupTargetAssignmentMetadata: {
    key: streamsGroupTargetAssignmentMetadataKey,
    value: streamsGroupTargetAssignmentMetadataValue,
    valueVersion: 0,
  },
  StreamsGroupTargetAssignmentMember: {
    key: streamsGroupTargetAssignmentMemberKey,
    value: streamsGroupTargetAssignmentMemberValue,
    valueVersion: 0,
  },
  StreamsGroupCurrentMemberAssignment: {
    key: streamsGroupCurrentMemberAssignmentKey,
    value: streamsGroupCurrentMemberAssignmentValue,
    valueVersion: 0,
  },
  StreamsGroupTopology: {
    key: streamsGroupTopologyKey,
    value: withDescriptionField(streamsGroupTopologyValue),
    valueVersion: 0,
  },
  ShareGroupMetadata: { key: shareGroupMetadataKey, value: shareGroupMetadataValue, valueVersion: 0 },
  ShareGroupMemberMetadata: { key: shareGroupMemberMetadataKey, value: shareGroupMemberMetadataValue, valueVersion: 0 },
  ShareGroupTargetAssignmentMetadata: {
    key: shareGroupTargetAssignmentMetadataKey,
    value: shareGroupTargetAssignmentMetadataValue,
    valueVersion: 0,
  },
  ShareGroupTargetAssignmentMember: {
    key: shareGroupTargetAssignmentMemberKey,
    value: shareGroupTargetAssignmentMemberValue,
    valueVersion: 0,
  },
  ShareGroupCurrentMemberAssignment: {
    key: shareGroupCurrentMemberAssignmentKey,
    value: shareGroupCurrentMemberAssignmentValue,
    valueVersion: 0,
  },
  ShareGroupStatePartitionMetadata: {
    key: shareGroupStatePartitionMetadataKey,
    value: shareGroupStatePartitionMetadataValue,
    valueVersion: 0,
  },
} as const;

/** Only version 1 has an expiry timestamp, which old clients can request. */
function offsetCommitVersion({ expireTimestamp }: OffsetCommitValue): number {
  return expireTimestamp === -1 ? 4 : 1;
}

export type GroupRecord = CoordinatorRecordUnion<typeof kinds>;

export const groupRecordSerde = createRecordSerde(kinds);
