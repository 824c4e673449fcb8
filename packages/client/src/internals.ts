/**
 * The parts of the client that Samsa's other packages build on. Applications never import them: they may change with
 * every release.
 */

export { murmur2PartitionForKey } from "@samsa/protocol";
export type { Acl } from "./admin/access/acls.ts";
export {
  deployerMarkerPrefix,
  findMissingPermission,
  hasClusterPermission,
  mayUseTransactionalId,
  missingTopicOperations,
  ownedNames,
  ownerMarkerPrefix,
  permittedTopics,
  type TopicPermission,
} from "./admin/access/permission-checks.ts";
export { fetchPrincipalStanding } from "./admin/access/principal-standing.ts";
export type { Quota } from "./admin/access/quotas.ts";
export type { ConfigEntry } from "./admin/configs.ts";
export { stalledMemberTag, stoppedWriterTagKey } from "./admin/groups/describe-streams-group.ts";
export { eventTimeEntries, eventTimeOfOffset, explainStoppedWriter } from "./admin/groups/event-time.ts";
export { explainWait } from "./admin/groups/explain-wait.ts";
export { explainGroupWaits, explainMissingTopics, subscriptionOf } from "./admin/groups/group-waits.ts";
export {
  explainOffsetGaps,
  findAssignedPartitions,
  findOffsetGaps,
  type OffsetGap,
} from "./admin/groups/offset-gaps.ts";
export { raiseInheritedLimits } from "./admin/inherited-limits.ts";
export { keepRecords, noRetention, prepareDeadLetterTopic } from "./admin/keep-records.ts";
export { findTopicsWithFixedKeys } from "./admin/moved-keys.ts";
export { ProcessedRecords } from "./admin/processed-records.ts";
export type { TopicToCreate } from "./admin/topics.ts";
export {
  type ApplicationAddress,
  formatApplicationUrl,
  kafkaOptionsOf,
  parseApplicationUrl,
} from "./application/application-url.ts";
export { readingRoleComment } from "./application/reading-role.ts";
export {
  checkCall,
  checkMethods,
  type FunctionShape,
  hasShape,
  type ParameterShape,
  type Shape,
} from "./check-calls.ts";
export {
  anyOfRule,
  checkOptions,
  functionRule,
  listRule,
  minimumRule,
  type OptionRules,
  objectRule,
  refuseRemovedOptions,
  requiredRule,
  secretStringRule,
  stringRule,
} from "./check-options.ts";
export type { Cluster, RequestTarget } from "./cluster/cluster.ts";
export type { TopicInfo } from "./cluster/cluster-metadata.ts";
export { Deadline } from "./cluster/deadline.ts";
export { reachesAnyBroker } from "./cluster/reach-broker.ts";
export { describeTlsError } from "./connections/connection-errors.ts";
export { adaptLogger, loggerFromOptions } from "./console-logger.ts";
export { reasonOf } from "./consumer/failure-reason.ts";
export { FetchedRecords } from "./consumer/fetched-records.ts";
export type { GroupMember, GroupMemberOptions, GroupProtocol } from "./consumer/group/classic/group-member.ts";
export {
  type HeartbeatMemberState,
  HeartbeatMembership,
  type HeartbeatProtocol,
} from "./consumer/group/epochs/heartbeat-membership.ts";
export { IdleMemberLog } from "./consumer/group/idle-member-log.ts";
export type { AssignmentListener } from "./consumer/group/membership.ts";
export { explainMissingTopic, missingTopicLogAfterMs } from "./consumer/group/missing-topic-log.ts";
export {
  findEndOfLastOffsetGap,
  findOriginalBatchCrc,
  nextFetchOffset,
} from "./consumer/reading/batches/batch-bounds.ts";
export { type BatchLocation, iterateCompleteBatches } from "./consumer/reading/batches/complete-batches.ts";
export { copyHeaderBytes, type RawRecord } from "./consumer/reading/batches/raw-record.ts";
export { DeletionWatch, type ReaderPhase } from "./consumer/reading/deletion-watch.ts";
export { type FetchOnceResult, fetchOnce } from "./consumer/reading/fetch-once.ts";
export type { PartitionReader, PartitionReaderOptions } from "./consumer/reading/partition-reader.ts";
export type { ConsumedPartitionState } from "./consumer/reading/partition-state.ts";
export { ReplacedLogDetector } from "./consumer/reading/replaced-logs.ts";
export { type DeadLetter, parseDeadLetter, type StoredRecord } from "./dead-letters/dead-letter.ts";
export { type DeadLetterTopic, findDeadLetterTopics } from "./dead-letters/find-dead-letter-topics.ts";
export { OffsetSet } from "./dead-letters/offset-set.ts";
export { parseRedriveHeader, withRedriveHeader } from "./dead-letters/redrive-header.ts";
export {
  type DeadLetterRange,
  encodeResolvedMarker,
  topicIdOfResolvedMarker,
  withResolvedOffsets,
} from "./dead-letters/resolved-offsets.ts";
export { processTracingChannel } from "./diagnostics/tracing.ts";
export { pickKafkaOptions } from "./kafka-options.ts";
export type { ServerEvent, ServerEventSource } from "./keys/event-streams.ts";
export { IndexedKey, type IndexedRange } from "./keys/indexed-key.ts";
export type { RawKeyRecord } from "./keys/key-page.ts";
export type { TopicKeys } from "./keys/topic-keys.ts";
export { fetchEpochEndOffsets } from "./offsets/fetch-epoch-end-offsets.ts";
export type { GroupOffsetCommit, OffsetWithTopicId } from "./offsets/group-identity.ts";
export { type CommittedOffset, commitOffsets, fetchCommittedOffsets } from "./offsets/group-offsets.ts";
export { advanceKnownPartitions, applicationMetadata } from "./offsets/known-partitions.ts";
export { listOffsetsForTimestamp, listOffsetsTimestamps } from "./offsets/list-offsets.ts";
export { resolvedTopicOf } from "./offsets/resolved-topic.ts";
export { isRetriableGroupError } from "./offsets/retriable-errors.ts";
export { formatTopicPartition } from "./offsets/topic-partition.ts";
export { type OutboxHeaders, parseOutboxHeaders } from "./outbox/outbox-headers.ts";
export { outboxGrants, outboxSchema, outboxStatements, outboxTable } from "./outbox/outbox-table.ts";
export type { FencedWriter, FencedWriterOptions, RecordToAppend } from "./producer/fenced-writer.ts";
export { kafkajsLegacyHash } from "./producer/partitioners/kafkajs-legacy-hash.ts";
export { partitionByKey, partitionerNames, resolvePartitioner } from "./producer/partitioners/partitioner.ts";
export type { AtomicWriteRecord } from "./producer/placing/encoded-record.ts";
export { isLegalTopicName } from "./producer/placing/encoded-record.ts";
export { topicSizeLimits } from "./producer/producer-options.ts";
export type { BatchSettings } from "./producer/sending/producer-batch.ts";
export { describeFence, isSameEpoch, SharedFence } from "./producer/shared-fence.ts";
export { TopicFence } from "./producer/topic-fence.ts";
export {
  type Completeness,
  CompletenessProbe,
  completenessWaitMs,
  fetchCompleteness,
} from "./progress/completeness.ts";
export { listStableEnds, type SourceBoundary, type TopicEnds } from "./progress/followed-source.ts";
export { readStep, type StepRecord } from "./progress/read-step.ts";
export { shareCalls } from "./progress/share-calls.ts";
export { SourceBoundaries } from "./progress/source-boundaries.ts";
export { isUnread, type SourceFault } from "./progress/source-completeness.ts";
export {
  isPartialBoundary,
  type KeyColumn,
  type PartialBoundary,
  parseSourceProgressTopic,
  type SnapshotProgress,
  type SourceProgress,
  sourceHeartbeatMs,
  sourceProgressKeys,
  sourceProgressTopic,
  type TableFault,
  type TopicProgress,
} from "./progress/source-progress.ts";
export { SourceProgressReader } from "./progress/source-progress-reader.ts";
export { StableEnds } from "./progress/stable-ends.ts";
export { StepCursor } from "./progress/step-cursor.ts";
export {
  areSameEnds,
  coversEnds,
  fetchAvailableEnds,
  fetchHighWatermarks,
  isAtEnds,
} from "./progress/topic-ends.ts";
export {
  decodeViewProgress,
  type ErrorScope,
  encodeViewProgress,
  type FailedRows,
  isProgressTopicOf,
  progressKeys,
  progressTopicSuffix,
  topicEndsOf,
  type ViewProgress,
} from "./progress/view-progress.ts";
export { readLastProgress, ViewSteps } from "./progress/view-steps.ts";
export { waitForSink } from "./progress/wait-for-sink.ts";
export { parseDueTimes } from "./queue/due-times.ts";
export { PlainJobIds } from "./queue/job-ids.ts";
export {
  deadTopicOf,
  delayedTopicOf,
  headersOfJob,
  readJobFields,
  recurringTopicOf,
  removedTopicOf,
  retryHeaderBytes,
  withoutJobHeaders,
} from "./queue/job-record.ts";
export { type PartitionRange, readRange, readRanges } from "./queue/offset-ranges.ts";
export { createQueueTopics, recreateDeletedTopics, refuseTopicOfEvents } from "./queue/queue-setup.ts";
export {
  findQueueNames,
  findQueueTopics,
  listQueueNames,
  type QueueState,
  readDelayedRanges,
  readPendingRanges,
  readQueueState,
} from "./queue/queue-state.ts";
export { readStoredSchedules } from "./queue/recurring-state.ts";
export { topicIdOfRemovalMarker } from "./queue/removal-markers.ts";
export {
  isScheduled,
  jobNameRule,
  jobSchedulingRules,
  readyTopicOf,
  recordOfAdd,
  recordOfCancel,
  schedulerTopicOf,
} from "./queue/scheduler/job-events.ts";
export type { JobState } from "./queue/scheduler/job-state.ts";
export { isFinal as isFinalJobStatus, statusOfJob } from "./queue/scheduler/job-status.ts";
export { ScheduledJobs } from "./queue/scheduler/scheduled-jobs.ts";
export { createSchedulerTopics, recreateDeletedSchedulerTopics } from "./queue/scheduler/scheduler-topics.ts";
export { createTopic } from "./replay/create-topic.ts";
export { DeleteRetentions } from "./replay/delete-retentions.ts";
export { FetchPause } from "./replay/fetch-pause.ts";
export { createKafkaReplaySource } from "./replay/kafka-replay-source.ts";
export { type ReplayedRecord, ReplayedTopic, type ReplaySource } from "./replay/replayed-topic.ts";
export { quietTopicWaitMs } from "./replay/topic-reader.ts";
export { messageOfThrown, stackOf } from "./stack-of.ts";
export { BadRows } from "./table/bad-rows.ts";
export { requireLastingTopic } from "./table/expiring-topic.ts";
export { temporaryNodeFolders } from "./temporary-nodes.ts";
export { checkedValue, checkedWithDates, isSameJson, requireReadable, strippedInput } from "./values/json.ts";
export { createRecordOrigin, prepareDeserialization } from "./values/prepare-record.ts";
export { createTypeHeaderAppender } from "./values/type-headers.ts";
export { stateTypeOf } from "./values/value-type.ts";
