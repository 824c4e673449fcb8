/** Segments in an object store: what is there, reading it, and copying to it. */

export { firstRetainedRemoteOffset } from "./copying/log-start.ts";
export {
  cancelPendingSegmentDeletions,
  deleteRemoteSegments,
  endOffsetCopiedToRemote,
  maintainRemotePartition,
  type RemoteMaintenanceOptions,
} from "./copying/partition-maintenance.ts";
export type { TieredPartition } from "./layout/object-names.ts";
export { remoteLogMetadataPartitionFor } from "./metadata/metadata-partition.ts";
export { RemoteLog } from "./metadata/remote-log.ts";
export {
  buildRemoteLogRecordHeaders,
  decodeRemoteLogRecord,
  encodeRemoteLogRecord,
  type RemoteLogRecord,
} from "./metadata/remote-log-record.ts";
export { type RemoteSegment, remoteSegmentState } from "./metadata/remote-segment.ts";
export { type ObjectStoreQuotas, ThrottledObjectStore } from "./objects/throttled-object-store.ts";
export { ObjectCache } from "./reading/object-cache.ts";
export { RemoteReader, type RemoteReadResult } from "./reading/remote-reader.ts";
export type { SegmentDecryptorFactory } from "./reading/stored-segment.ts";
export { restoredLeaderEpochs } from "./recovery/lost-epochs.ts";
export {
  hasContradictingCopies,
  markersForOpenTransactions,
  recoveredLogStart,
  type TransactionsOpenAtSegmentEnd,
  withoutDroppedEpochs,
} from "./recovery/lost-log.ts";
export { RecoveryMetadataWriter } from "./recovery/recovery-metadata-writer.ts";
export { type SchemasBackupContent, writeSchemasBackup } from "./recovery/saved-schemas.ts";
export type { TopicToCreate } from "./recovery/topic-recovery.ts";
export {
  type TopicRecoveryResponse,
  TopicRecoveryService,
  type TopicRecoveryState,
} from "./recovery/topic-recovery-service.ts";
export type { RemotePartition } from "./remote-partition.ts";
