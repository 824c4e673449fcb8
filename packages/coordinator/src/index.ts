/**
 * Coordinators as replicated state machines over partitions: groups with their offsets, transactions, and share group
 * state.
 */

export { classicGroupHeartbeat } from "./classic-protocol/heartbeat.ts";
export { joinGroup } from "./classic-protocol/join-group.ts";
export { leaveGroup } from "./classic-protocol/leave-group.ts";
export { syncGroup } from "./classic-protocol/sync-group.ts";
export { consumerGroupDescribe } from "./consumer-groups/consumer-group-describe.ts";
export { consumerGroupHeartbeat } from "./consumer-groups/consumer-group-heartbeat.ts";
export { type DescribedGroup, describeGroup } from "./group-coordinator/describe-group.ts";
export { GroupCoordinatorState } from "./group-coordinator/group-state.ts";
export { listGroups } from "./group-coordinator/list-groups.ts";
export { listTopicReaders } from "./group-coordinator/list-topic-readers.ts";
export { ShareGroupRequests } from "./group-coordinator/share-group-requests.ts";
export type { CoordinatedGroup } from "./groups/group.ts";
export { type GroupRecord, groupRecordSerde } from "./groups/group-record.ts";
export type { ConsumerGroupSettings, GroupSettings, StreamsGroupSettings } from "./groups/group-settings.ts";
export { offsetCommit } from "./offsets/offset-commit.ts";
export { offsetDelete } from "./offsets/offset-delete.ts";
export { type FetchedOffsets, offsetFetch } from "./offsets/offset-fetch.ts";
export { type OffsetCommitTopicResponse, topicErrorResponses } from "./offsets/topics-to-commit.ts";
export { txnOffsetCommit } from "./offsets/txn-offset-commit.ts";
export type { AppendProgressListener, CoordinatorLog, RecoveredEndOffsets } from "./runtime/coordinator-log.ts";
export type { CoordinatorOperation, CoordinatorResult, RequestContext } from "./runtime/coordinator-operation.ts";
export { CoordinatorRuntime } from "./runtime/coordinator-runtime.ts";
export type { CoordinatorServices, CoordinatorState, ProducerIdAndEpoch } from "./runtime/coordinator-state.ts";
export { coordinatorPartitionFor } from "./runtime/partition-for.ts";
export { shareGroupDescribe } from "./share-groups/share-group-describe.ts";
export { deleteShareState } from "./share-state/delete-state.ts";
export { initializeShareState, type ShareStateInitialization } from "./share-state/initialize-state.ts";
export { readShareState, type ShareStateReadRequest } from "./share-state/read-state.ts";
export { readShareStateSummary } from "./share-state/read-summary.ts";
export { ShareCoordinatorState, shareCoordinatorKey } from "./share-state/share-state.ts";
export {
  fromShareStateBatches,
  int64ToOffset,
  type ShareStateRecord,
  shareStateRecordSerde,
  toShareStateBatches,
} from "./share-state/share-state-record.ts";
export type {
  SharePartitionKey,
  ShareStateBatch,
  ShareStateStore,
  ShareStateSummary,
  ShareStateUpdate,
  StoredShareState,
} from "./share-state/share-state-store.ts";
export { type ShareStateWriteRequest, writeShareState } from "./share-state/write-state.ts";
export { streamsStatusCode as streamsStatus } from "./streams-groups/statuses.ts";
export { streamsGroupDescribe } from "./streams-groups/streams-group-describe.ts";
export { type StreamsHeartbeatResponse, streamsGroupHeartbeat } from "./streams-groups/streams-group-heartbeat.ts";
export { addPartitionsToTransaction, type TransactionPartitions } from "./transactions/add-partitions.ts";
export { fencedErrorForVersion } from "./transactions/client-errors.ts";
export { describeTransaction } from "./transactions/describe-transaction.ts";
export { endTransaction } from "./transactions/end-transaction.ts";
export { initTransactionalProducerId } from "./transactions/init-producer-id.ts";
export { compileTransactionFilter, listTransactions, unknownStateFilters } from "./transactions/list-transactions.ts";
export {
  listPartitions,
  listTopics,
  type PartitionSet,
  type TopicPartition,
  toPartitionSet,
} from "./transactions/partition-set.ts";
export { isWritingMarkers } from "./transactions/transaction.ts";
export { type TransactionRecord, transactionRecordSerde } from "./transactions/transaction-record.ts";
export type {
  TransactionMarker,
  TransactionServices,
  TransactionSettings,
} from "./transactions/transaction-services.ts";
export { TransactionCoordinatorState } from "./transactions/transaction-state.ts";
export { type PartitionVerificationResult, verifyPartitionsInTransaction } from "./transactions/verify-partitions.ts";
