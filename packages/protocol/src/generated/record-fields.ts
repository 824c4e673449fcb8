// Generated from facts/*-records.jsonl and facts/rpc.jsonl by packages/protocol/generator; do not edit.

/** Arrays are empty; structs have all their fields. */
export type TaggedDefault = number | boolean | string | null | readonly [] | { readonly [field: string]: TaggedDefault };

export interface RecordField {
  readonly name: string;
  /** The field is a double, which is always printed with a decimal point. */
  readonly isDouble?: true;
  /** The first version with the field; 0 if undefined. */
  readonly lowest?: number;
  /** The last version with the field; no limit if undefined. */
  readonly highest?: number;
  /** The default of a tagged field, which is omitted if it has this value. */
  readonly taggedDefault?: TaggedDefault;
  /** The fields of the struct, or of the array's structs. */
  readonly fields?: readonly RecordField[];
}

/** The fields of the records of the metadata log, the quorum and the coordinators, by message name. */
export const recordFields: { readonly [name: string]: readonly RecordField[] } = {
  ConsumerProtocolAssignment: [{ name: "assignedPartitions", fields: [{ name: "topic" }, { name: "partitions" }] }, { name: "userData" }],
  ConsumerProtocolSubscription: [{ name: "topics" }, { name: "userData" }, { name: "ownedPartitions", lowest: 1, fields: [{ name: "topic", lowest: 1 }, { name: "partitions", lowest: 1 }] }, { name: "generationId", lowest: 2 }, { name: "rackId", lowest: 3 }],
  KRaftVersionRecord: [{ name: "version" }, { name: "kRaftVersion" }],
  LeaderChangeMessage: [{ name: "version" }, { name: "leaderId" }, { name: "voters", fields: [{ name: "voterId" }, { name: "voterDirectoryId", lowest: 1 }] }, { name: "grantingVoters", fields: [{ name: "voterId" }, { name: "voterDirectoryId", lowest: 1 }] }],
  SnapshotFooterRecord: [{ name: "version" }],
  SnapshotHeaderRecord: [{ name: "version" }, { name: "lastContainedLogTimestamp" }],
  VotersRecord: [{ name: "version" }, { name: "voters", fields: [{ name: "voterId" }, { name: "voterDirectoryId" }, { name: "endpoints", fields: [{ name: "name" }, { name: "host" }, { name: "port" }] }, { name: "kRaftVersionFeature", fields: [{ name: "minSupportedVersion" }, { name: "maxSupportedVersion" }] }] }],
  RegisterBrokerRecord: [{ name: "brokerId" }, { name: "isMigratingZkBroker", lowest: 2 }, { name: "incarnationId" }, { name: "brokerEpoch" }, { name: "endPoints", fields: [{ name: "name" }, { name: "host" }, { name: "port" }, { name: "securityProtocol" }] }, { name: "features", fields: [{ name: "name" }, { name: "minSupportedVersion" }, { name: "maxSupportedVersion" }] }, { name: "rack" }, { name: "fenced" }, { name: "inControlledShutdown", lowest: 1 }, { name: "logDirs", lowest: 3, taggedDefault: [] }, { name: "cordonedLogDirs", lowest: 4, taggedDefault: null }],
  UnregisterBrokerRecord: [{ name: "brokerId" }, { name: "brokerEpoch" }],
  TopicRecord: [{ name: "name" }, { name: "topicId" }],
  PartitionRecord: [{ name: "partitionId" }, { name: "topicId" }, { name: "replicas" }, { name: "isr" }, { name: "removingReplicas" }, { name: "addingReplicas" }, { name: "leader" }, { name: "leaderRecoveryState", taggedDefault: 0 }, { name: "leaderEpoch" }, { name: "partitionEpoch" }, { name: "directories", lowest: 1 }, { name: "eligibleLeaderReplicas", lowest: 2, taggedDefault: null }, { name: "lastKnownElr", lowest: 2, taggedDefault: null }],
  ConfigRecord: [{ name: "resourceType" }, { name: "resourceName" }, { name: "name" }, { name: "value" }],
  PartitionChangeRecord: [{ name: "partitionId" }, { name: "topicId" }, { name: "isr", taggedDefault: null }, { name: "leader", taggedDefault: -2 }, { name: "replicas", taggedDefault: null }, { name: "removingReplicas", taggedDefault: null }, { name: "addingReplicas", taggedDefault: null }, { name: "leaderRecoveryState", taggedDefault: -1 }, { name: "directories", lowest: 1, taggedDefault: null }, { name: "eligibleLeaderReplicas", lowest: 2, taggedDefault: null }, { name: "lastKnownElr", lowest: 2, taggedDefault: null }],
  FenceBrokerRecord: [{ name: "id" }, { name: "epoch" }],
  UnfenceBrokerRecord: [{ name: "id" }, { name: "epoch" }],
  RemoveTopicRecord: [{ name: "topicId" }],
  DelegationTokenRecord: [{ name: "owner" }, { name: "requester" }, { name: "renewers" }, { name: "issueTimestamp" }, { name: "maxTimestamp" }, { name: "expirationTimestamp" }, { name: "tokenId" }],
  UserScramCredentialRecord: [{ name: "name" }, { name: "mechanism" }, { name: "salt" }, { name: "storedKey" }, { name: "serverKey" }, { name: "iterations" }],
  FeatureLevelRecord: [{ name: "name" }, { name: "featureLevel" }],
  ClientQuotaRecord: [{ name: "entity", fields: [{ name: "entityType" }, { name: "entityName" }] }, { name: "key" }, { name: "value", isDouble: true }, { name: "remove" }],
  ProducerIdsRecord: [{ name: "brokerId" }, { name: "brokerEpoch" }, { name: "nextProducerId" }],
  BrokerRegistrationChangeRecord: [{ name: "brokerId" }, { name: "brokerEpoch" }, { name: "fenced", taggedDefault: 0 }, { name: "inControlledShutdown", lowest: 1, taggedDefault: 0 }, { name: "logDirs", lowest: 2, taggedDefault: [] }, { name: "cordonedLogDirs", lowest: 3, taggedDefault: null }],
  AccessControlEntryRecord: [{ name: "id" }, { name: "resourceType" }, { name: "resourceName" }, { name: "patternType" }, { name: "principal" }, { name: "host" }, { name: "operation" }, { name: "permissionType" }],
  RemoveAccessControlEntryRecord: [{ name: "id" }],
  NoOpRecord: [],
  ZkMigrationStateRecord: [{ name: "zkMigrationState" }],
  RemoveUserScramCredentialRecord: [{ name: "name" }, { name: "mechanism" }],
  BeginTransactionRecord: [{ name: "name", taggedDefault: null }],
  EndTransactionRecord: [],
  AbortTransactionRecord: [{ name: "reason", taggedDefault: null }],
  RemoveDelegationTokenRecord: [{ name: "tokenId" }],
  RegisterControllerRecord: [{ name: "controllerId" }, { name: "incarnationId" }, { name: "zkMigrationReady" }, { name: "endPoints", fields: [{ name: "name" }, { name: "host" }, { name: "port" }, { name: "securityProtocol" }] }, { name: "features", fields: [{ name: "name" }, { name: "minSupportedVersion" }, { name: "maxSupportedVersion" }] }],
  ClearElrRecord: [{ name: "topicName" }],
  UnregisterControllerRecord: [{ name: "controllerId" }],
  LegacyOffsetCommitKey: [{ name: "group", highest: 0 }, { name: "topic", highest: 0 }, { name: "partition", highest: 0 }],
  LegacyOffsetCommitValue: [{ name: "offset", highest: 0 }, { name: "metadata", highest: 0 }, { name: "commitTimestamp", highest: 0 }],
  OffsetCommitKey: [{ name: "group", highest: 0 }, { name: "topic", highest: 0 }, { name: "partition", highest: 0 }],
  OffsetCommitValue: [{ name: "offset" }, { name: "leaderEpoch", lowest: 3 }, { name: "metadata" }, { name: "commitTimestamp" }, { name: "expireTimestamp", lowest: 1, highest: 1 }, { name: "topicId", lowest: 4, taggedDefault: "AAAAAAAAAAAAAAAAAAAAAA" }],
  GroupMetadataKey: [{ name: "group", highest: 0 }],
  GroupMetadataValue: [{ name: "protocolType" }, { name: "generation" }, { name: "protocol" }, { name: "leader" }, { name: "currentStateTimestamp", lowest: 2 }, { name: "members", fields: [{ name: "memberId" }, { name: "groupInstanceId", lowest: 3 }, { name: "clientId" }, { name: "clientHost" }, { name: "rebalanceTimeout", lowest: 1 }, { name: "sessionTimeout" }, { name: "subscription" }, { name: "assignment" }] }],
  ConsumerGroupMetadataKey: [{ name: "groupId", highest: 0 }],
  ConsumerGroupMetadataValue: [{ name: "epoch" }, { name: "metadataHash", taggedDefault: 0 }],
  ConsumerGroupPartitionMetadataKey: [{ name: "groupId", highest: 0 }],
  ConsumerGroupPartitionMetadataValue: [{ name: "topics", fields: [{ name: "topicId" }, { name: "topicName" }, { name: "numPartitions" }, { name: "partitionMetadata", fields: [{ name: "partition" }, { name: "racks" }] }] }],
  ConsumerGroupMemberMetadataKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ConsumerGroupMemberMetadataValue: [{ name: "instanceId" }, { name: "rackId" }, { name: "clientId" }, { name: "clientHost" }, { name: "subscribedTopicNames" }, { name: "subscribedTopicRegex" }, { name: "rebalanceTimeoutMs" }, { name: "serverAssignor" }, { name: "classicMemberMetadata", taggedDefault: { sessionTimeoutMs: 0, supportedProtocols: [] }, fields: [{ name: "sessionTimeoutMs" }, { name: "supportedProtocols", fields: [{ name: "name" }, { name: "metadata" }] }] }],
  ConsumerGroupTargetAssignmentMetadataKey: [{ name: "groupId", highest: 0 }],
  ConsumerGroupTargetAssignmentMetadataValue: [{ name: "assignmentEpoch" }, { name: "assignmentTimestamp", taggedDefault: 0 }],
  ConsumerGroupTargetAssignmentMemberKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ConsumerGroupTargetAssignmentMemberValue: [{ name: "topicPartitions", fields: [{ name: "topicId" }, { name: "partitions" }] }],
  ConsumerGroupCurrentMemberAssignmentKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ConsumerGroupCurrentMemberAssignmentValue: [{ name: "memberEpoch" }, { name: "previousMemberEpoch" }, { name: "state" }, { name: "assignedPartitions", fields: [{ name: "topicId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "partitionsPendingRevocation", fields: [{ name: "topicId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }],
  ShareGroupMemberMetadataKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ShareGroupMemberMetadataValue: [{ name: "rackId" }, { name: "clientId" }, { name: "clientHost" }, { name: "subscribedTopicNames" }],
  ShareGroupMetadataKey: [{ name: "groupId", highest: 0 }],
  ShareGroupMetadataValue: [{ name: "epoch" }, { name: "metadataHash" }],
  ShareGroupTargetAssignmentMetadataKey: [{ name: "groupId", highest: 0 }],
  ShareGroupTargetAssignmentMetadataValue: [{ name: "assignmentEpoch" }, { name: "assignmentTimestamp", taggedDefault: 0 }],
  ShareGroupTargetAssignmentMemberKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ShareGroupTargetAssignmentMemberValue: [{ name: "topicPartitions", fields: [{ name: "topicId" }, { name: "partitions" }] }],
  ShareGroupCurrentMemberAssignmentKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  ShareGroupCurrentMemberAssignmentValue: [{ name: "memberEpoch" }, { name: "previousMemberEpoch" }, { name: "state" }, { name: "assignedPartitions", fields: [{ name: "topicId" }, { name: "partitions" }] }],
  ShareGroupStatePartitionMetadataKey: [{ name: "groupId", highest: 0 }],
  ShareGroupStatePartitionMetadataValue: [{ name: "initializingTopics", fields: [{ name: "topicId" }, { name: "topicName" }, { name: "partitions" }] }, { name: "initializedTopics", fields: [{ name: "topicId" }, { name: "topicName" }, { name: "partitions" }] }, { name: "deletingTopics", fields: [{ name: "topicId" }, { name: "topicName" }] }],
  ConsumerGroupRegularExpressionKey: [{ name: "groupId", highest: 0 }, { name: "regularExpression", highest: 0 }],
  ConsumerGroupRegularExpressionValue: [{ name: "topics" }, { name: "version" }, { name: "timestamp" }],
  StreamsGroupMetadataKey: [{ name: "groupId", highest: 0 }],
  StreamsGroupMetadataValue: [{ name: "epoch" }, { name: "metadataHash" }, { name: "validatedTopologyEpoch", taggedDefault: -1 }, { name: "lastAssignmentConfigs", taggedDefault: [], fields: [{ name: "key" }, { name: "value" }] }, { name: "storedDescriptionTopologyEpoch", taggedDefault: -1 }, { name: "failedDescriptionTopologyEpoch", taggedDefault: -1 }],
  StreamsGroupMemberMetadataKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  StreamsGroupMemberMetadataValue: [{ name: "instanceId" }, { name: "rackId" }, { name: "clientId" }, { name: "clientHost" }, { name: "rebalanceTimeoutMs" }, { name: "topologyEpoch" }, { name: "processId" }, { name: "userEndpoint", fields: [{ name: "host" }, { name: "port" }] }, { name: "clientTags", fields: [{ name: "key" }, { name: "value" }] }],
  StreamsGroupTargetAssignmentMetadataKey: [{ name: "groupId", highest: 0 }],
  StreamsGroupTargetAssignmentMetadataValue: [{ name: "assignmentEpoch" }, { name: "assignmentTimestamp", taggedDefault: 0 }],
  StreamsGroupTargetAssignmentMemberKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  StreamsGroupTargetAssignmentMemberValue: [{ name: "activeTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }] }, { name: "standbyTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }] }, { name: "warmupTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }] }],
  StreamsGroupCurrentMemberAssignmentKey: [{ name: "groupId", highest: 0 }, { name: "memberId", highest: 0 }],
  StreamsGroupCurrentMemberAssignmentValue: [{ name: "memberEpoch" }, { name: "previousMemberEpoch" }, { name: "state" }, { name: "activeTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "standbyTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "warmupTasks", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "activeTasksPendingRevocation", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "standbyTasksPendingRevocation", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }, { name: "warmupTasksPendingRevocation", fields: [{ name: "subtopologyId" }, { name: "partitions" }, { name: "assignmentEpochs", taggedDefault: [] }] }],
  StreamsGroupTopologyKey: [{ name: "groupId", highest: 0 }],
  StreamsGroupTopologyValue: [{ name: "epoch" }, { name: "subtopologies", fields: [{ name: "subtopologyId" }, { name: "sourceTopics" }, { name: "sourceTopicRegex" }, { name: "stateChangelogTopics", fields: [{ name: "name" }, { name: "partitions" }, { name: "replicationFactor" }, { name: "topicConfigs", fields: [{ name: "key" }, { name: "value" }] }] }, { name: "repartitionSinkTopics" }, { name: "repartitionSourceTopics", fields: [{ name: "name" }, { name: "partitions" }, { name: "replicationFactor" }, { name: "topicConfigs", fields: [{ name: "key" }, { name: "value" }] }] }, { name: "copartitionGroups", fields: [{ name: "sourceTopics" }, { name: "sourceTopicRegex" }, { name: "repartitionSourceTopics" }] }] }],
  TransactionLogKey: [{ name: "transactionalId", highest: 0 }],
  TransactionLogValue: [{ name: "producerId" }, { name: "previousProducerId", lowest: 1, taggedDefault: -1 }, { name: "nextProducerId", lowest: 1, taggedDefault: -1 }, { name: "producerEpoch" }, { name: "nextProducerEpoch", lowest: 1, taggedDefault: -1 }, { name: "transactionTimeoutMs" }, { name: "transactionStatus" }, { name: "transactionPartitions", fields: [{ name: "topic" }, { name: "partitionIds" }] }, { name: "transactionLastUpdateTimestampMs" }, { name: "transactionStartTimestampMs" }, { name: "clientTransactionVersion", lowest: 1, taggedDefault: 0 }],
  ShareSnapshotKey: [{ name: "groupId", highest: 0 }, { name: "topicId", highest: 0 }, { name: "partition", highest: 0 }],
  ShareSnapshotValue: [{ name: "snapshotEpoch" }, { name: "stateEpoch" }, { name: "leaderEpoch" }, { name: "startOffset" }, { name: "deliveryCompleteCount", taggedDefault: -1 }, { name: "createTimestamp" }, { name: "writeTimestamp" }, { name: "stateBatches", fields: [{ name: "firstOffset" }, { name: "lastOffset" }, { name: "deliveryState" }, { name: "deliveryCount" }] }],
  ShareUpdateKey: [{ name: "groupId", highest: 0 }, { name: "topicId", highest: 0 }, { name: "partition", highest: 0 }],
  ShareUpdateValue: [{ name: "snapshotEpoch" }, { name: "leaderEpoch" }, { name: "startOffset" }, { name: "deliveryCompleteCount", taggedDefault: -1 }, { name: "stateBatches", fields: [{ name: "firstOffset" }, { name: "lastOffset" }, { name: "deliveryState" }, { name: "deliveryCount" }] }],
};
