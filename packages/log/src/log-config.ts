/** The topic settings that affect a partition's log, and their defaults. */
import type { LogConfig } from "@samsa/protocol/log-config";

export type { LogConfig };

/** Kafka 4.4's defaults, and those of Samsa's own settings. */
export const defaultLogConfig: LogConfig = {
  segmentBytes: 1073741824,
  segmentMs: 604800000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10485760,
  indexIntervalBytes: 4096,
  maxMessageBytes: 1048588,
  maxDecompressedMessageBytes: 2147483639,
  retentionBytes: Number.POSITIVE_INFINITY,
  retentionMs: 604800000,
  retentionResumeMs: 0,
  isBeingRestored: false,
  isStandby: false,
  remoteStorageEnable: false,
  remoteLogCopyDisable: false,
  remoteCopyLagMs: 0,
  remoteCopyLagBytes: Number.POSITIVE_INFINITY,
  localRetentionBytes: Number.POSITIVE_INFINITY,
  localRetentionMs: 604800000,
  flushMessages: Number.POSITIVE_INFINITY,
  flushMs: Number.POSITIVE_INFINITY,
  fileDeleteDelayMs: 60000,
  cleanupCompact: false,
  cleanupDelete: true,
  compressionType: "producer",
  compressionLevels: { gzip: -1, lz4: 9, zstd: 3 },
  messageTimestampType: "CreateTime",
  messageTimestampBeforeMaxMs: Number.POSITIVE_INFINITY,
  messageTimestampAfterMaxMs: 3600000,
  preallocate: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.POSITIVE_INFINITY,
  deleteRetentionMs: 86400000,
  minInSyncReplicas: 1,
  scrubEnable: true,
  keyIndex: "off",
};
