/**
 * The parts of the client that Samsa's other packages build on. Applications never import them: they may change with
 * every release.
 */

export { partitionOfKey } from "@samsa/protocol";
export {
  checkCall,
  checkMethods,
  type FunctionShape,
  type ParameterShape,
  type Shape,
} from "./check-calls.ts";
export {
  atLeast,
  callback,
  checkOptions,
  either,
  listOf,
  type OptionRules,
  object,
  required,
  secretText,
  text,
} from "./check-options.ts";
export type { Cluster } from "./cluster/cluster.ts";
export { Deadline } from "./cluster/deadline.ts";
export { tlsReason } from "./connections/connection-errors.ts";
export { loggerOf } from "./console-logger.ts";
export { FetchedRecords } from "./consumer/fetched-records.ts";
export type { GroupMember, GroupMemberOptions, GroupProtocol } from "./consumer/group/classic/group-member.ts";
export { type EpochGroup, EpochMembership, type MemberState } from "./consumer/group/epochs/epoch-membership.ts";
export type { AssignmentOwner } from "./consumer/group/membership.ts";
export { endOfRecords } from "./consumer/reading/batches/batch-bounds.ts";
export { type BatchLocation, batchesOf } from "./consumer/reading/batches/batches-of.ts";
export { keepHeaders, type RawRecord } from "./consumer/reading/batches/raw-record.ts";
export type { PartitionReader, PartitionReaderOptions } from "./consumer/reading/partition-reader.ts";
export type { PartitionState } from "./consumer/reading/partition-state.ts";
export { type ReadResult, readOnce } from "./consumer/reading/read-once.ts";
export { kafkaOptionsOf } from "./kafka-options.ts";
export { epochEnds } from "./offsets/epoch-ends.ts";
export type { Commit, OffsetToCommit } from "./offsets/group-identity.ts";
export { type CommittedOffset, commitOffsets, committedOffsets } from "./offsets/group-offsets.ts";
export { offsetsAt, specialTimestamp } from "./offsets/list-offsets.ts";
export { isRetriableGroupError } from "./offsets/retriable-errors.ts";
export type { FencedWriter, FencedWriterOptions, RecordToAppend } from "./producer/fenced-writer.ts";
export { kafkaReplaySource } from "./replay/kafka-replay-source.ts";
export { type ReplayedRecord, ReplayedTopic, type ReplaySource } from "./replay/replayed-topic.ts";
export { originOf, prepareRecord } from "./values/prepare-record.ts";
export { headerCompletion } from "./values/type-headers.ts";
