/** Segments in an object store: what is there, reading it, and copying to it. */

export { firstStoredOffset } from "./copying/log-start.ts";
export {
  copiedEndOffset,
  type MaintenanceOptions,
  maintainPartition,
  removeSegments,
  writeFence,
} from "./copying/partition-maintenance.ts";
export type { TieredPartition } from "./layout/object-names.ts";
export { metadataPartition } from "./metadata/metadata-partition.ts";
export { RemoteLog } from "./metadata/remote-log.ts";
export {
  decodeRemoteLogRecord,
  encodeRemoteLogRecord,
  headersOfRemoteLogRecord,
  type RemoteLogRecord,
} from "./metadata/remote-log-record.ts";
export { type RemoteSegment, segmentState } from "./metadata/remote-segment.ts";
export { type StoreQuotas, ThrottledObjectStore } from "./objects/throttled-object-store.ts";
export { ObjectCache } from "./reading/object-cache.ts";
export { type RemoteRead, RemoteReader } from "./reading/remote-reader.ts";
export type { Decryption } from "./reading/stored-segment.ts";
export { type OpenTransactions, recoveredLogStart, replacementMarkers } from "./recovery/lost-log.ts";
export { Recoveries, type RecoveryResponse, type RecoveryState } from "./recovery/recoveries.ts";
export { RecoveryMetadataWriter } from "./recovery/recovery-metadata-writer.ts";
export { type SavedSchemas, writeSchemas } from "./recovery/saved-schemas.ts";
export type { TopicToCreate } from "./recovery/topic-recovery.ts";
export type { RemotePartition } from "./remote-partition.ts";
