/** The log of a partition, in Kafka's file format, and the log directories of a node. */

export { Append, type AppendSource } from "./appending/append.ts";
export { defaultScrubConfig, type ScrubConfig, type ScrubRoundStatistics } from "./checking/log-scrub.ts";
export type { DamagedBatch } from "./checking/scrub-partition.ts";
export type { CleanerConfig } from "./compaction/log-cleaner.ts";
export { parseEpochEntries } from "./files/checkpoint-file.ts";
export {
  bootstrapCheckpointFileName,
  fitsFutureDirectoryName,
  metadataLogDirectoryName,
  parentDirectoryOf,
} from "./files/file-names.ts";
export {
  LogDirectoryError,
  lockDirectory,
  type MetaProperties,
  metaPropertiesComment,
  readMetaProperties,
  writeMetaProperties,
} from "./files/meta-properties.ts";
export {
  defaultTruncatedBytesMax,
  type KeptTruncation,
  listTruncationFiles,
  readTruncation,
  removeTruncation,
  truncationFilePath,
  writeTruncation,
} from "./files/truncation-files.ts";
export type { KeySearchBudget, KeySearchResult } from "./keys/key-search.ts";
export { type KeyWatch, keyChangedError } from "./keys/key-watches.ts";
export { defaultLogConfig, type LogConfig } from "./log-config.ts";
export { CoalescedTask } from "./long-work/coalesced-task.ts";
export { ByteRateThrottle } from "./long-work/throttle.ts";
export { openPartitionLog, type PartitionLogOptions } from "./open-partition-log.ts";
export { defaultUnsyncedBytesMax } from "./pacing/writeback.ts";
export { type PartitionLog, remoteStorageRetentionHolder } from "./partition-log.ts";
export type * from "./partition-log-api.ts";
export { emptyReadResult } from "./partition-log-api.ts";
export { advanceProducerSnapshot } from "./producers/advance-snapshot.ts";
export { encodeOpenTransactionsSnapshot, openTransactionsInSnapshot } from "./producers/open-transactions.ts";
export { ProducerBudget } from "./producers/producer-budget.ts";
export { defaultReplayBytesMax } from "./recovery/replay-budget.ts";
export type { ClosedSegment } from "./segments/closed-segment.ts";
export { makeFolderInLogDirectory } from "./store/formatted-directory.ts";
export type { LogDirectory } from "./store/log-directory.ts";
export {
  type CreatePartitionOptions,
  LoadAbortedError,
  LogStore,
  type LogStoreLimits,
  type LogStoreOptions,
} from "./store/log-store.ts";
export { makeLogDirectory } from "./store/make-log-directory.ts";
