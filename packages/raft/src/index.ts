export { readBootstrapCheckpoint } from "./bootstrap-checkpoint.ts";
export {
  formatMetadataDirectory,
  hasOneInitialVoter,
  type InitialVoter,
  isFormattedAsOnlyVoter,
  writeInitialVoters,
} from "./format-metadata-directory.ts";
export type { QuorumNetwork } from "./quorum/quorum-network.ts";
export {
  AppendQueueFullError,
  type CommittedBatch,
  type Endpoint,
  type LeaderAndEpoch,
  type LoadedSnapshot,
  NotLeaderError,
  type QuorumDescription,
  QuorumRefusedError,
  type QuorumRequestContext,
  type QuorumRequestHandlers,
  type RaftClient,
  type RaftListener,
  RecordBatchTooLargeError,
  type ReplicaMetrics,
  type ReplicaStatus,
  type SnapshotId,
} from "./raft-client.ts";
export { createRaftClient, type RaftOptions } from "./raft-driver.ts";
export type { ReplicatedLog } from "./replicated-log.ts";
export type { MetadataRetentionConfig } from "./retention.ts";
export type { RecordSerde } from "./serde.ts";
export { findLastStoredRecord, storedRecordFiles } from "./stored-records.ts";
