/**
 * The topic settings that affect a partition's log, as typed values of Kafka's configuration keys. "Unlimited" is
 * Infinity, so that comparisons need no special case.
 */
export interface LogConfig {
  /** `segment.bytes` */
  readonly segmentBytes: number;
  /** `segment.ms` */
  readonly segmentMs: number;
  /** `segment.jitter.ms` */
  readonly segmentJitterMs: number;
  /** `segment.index.bytes`: the maximum size of each offset or time index. */
  readonly segmentIndexBytes: number;
  /** `index.interval.bytes` */
  readonly indexIntervalBytes: number;
  /** `max.message.bytes`: for a whole batch with its header. */
  readonly maxMessageBytes: number;
  /** `max.decompressed.message.bytes`: for each record of a compressed batch. */
  readonly maxDecompressedMessageBytes: number;
  /** `retention.bytes`; Infinity for -1. */
  readonly retentionBytes: number;
  /** `retention.ms`; Infinity for -1. */
  readonly retentionMs: number;
  /** Before this time, `retentionMs` deletes nothing. Infinite while the topic is being restored. */
  readonly retentionResumeMs: number;
  /** `samsa restore` or `samsa standby` fills the topic, so clients cannot write to it. */
  readonly isBeingRestored: boolean;
  /** A restore that does not finish: clients can read the topic, and its start offset follows the source's. */
  readonly isStandby: boolean;
  /** A segment also stays until the log is written `retentionMs` after it, and again `retentionMs` after that write. */
  readonly agesByWrites?: true;
  /** A segment also stays for `retentionMs` after its last write. It is set while nobody has chosen the retention. */
  readonly agesFromArrival?: true;
  /** `remote.storage.enable` */
  readonly remoteStorageEnable: boolean;
  /** `remote.log.copy.disable`: what was copied is read on, but `retention.*` apply to the broker's files again. */
  readonly remoteLogCopyDisable: boolean;
  /** `remote.copy.lag.ms`: the age at which a segment is copied; that of local retention for -1. */
  readonly remoteCopyLagMs: number;
  /** `remote.copy.lag.bytes`: the newer data at which a segment is copied; the limit of local retention for -1. */
  readonly remoteCopyLagBytes: number;
  /** `local.retention.bytes`; `retention.bytes` for -2, Infinity for -1. */
  readonly localRetentionBytes: number;
  /** `local.retention.ms`; `retention.ms` for -2, Infinity for -1. */
  readonly localRetentionMs: number;
  /** `flush.messages`; Infinity when unset. */
  readonly flushMessages: number;
  /** `flush.ms`; Infinity when unset. */
  readonly flushMs: number;
  /** `file.delete.delay.ms` */
  readonly fileDeleteDelayMs: number;
  /** `cleanup.policy` contains "compact". */
  readonly cleanupCompact: boolean;
  /** `cleanup.policy` contains "delete". */
  readonly cleanupDelete: boolean;
  readonly compressionType: "producer" | "uncompressed" | "gzip" | "snappy" | "lz4" | "zstd";
  /** `compression.gzip.level`, `compression.lz4.level`, `compression.zstd.level` */
  readonly compressionLevels: { readonly gzip: number; readonly lz4: number; readonly zstd: number };
  readonly messageTimestampType: "CreateTime" | "LogAppendTime";
  /** `message.timestamp.before.max.ms`; Infinity for 2^63-1. */
  readonly messageTimestampBeforeMaxMs: number;
  /** `message.timestamp.after.max.ms`; Infinity for 2^63-1. */
  readonly messageTimestampAfterMaxMs: number;
  /** `preallocate` */
  readonly preallocate: boolean;
  /** `min.cleanable.dirty.ratio` */
  readonly minCleanableDirtyRatio: number;
  /** `min.compaction.lag.ms` */
  readonly minCompactionLagMs: number;
  /** `max.compaction.lag.ms`; Infinity for 2^63-1. */
  readonly maxCompactionLagMs: number;
  /** A segment is compacted this long after its last write. It is set while nobody has chosen when to compact. */
  readonly quietCompactionMs?: number;
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number;
  /** `min.insync.replicas` */
  readonly minInSyncReplicas: number;
  /** The number of a partition's replicas determines the minimum, in place of `minInSyncReplicas`. */
  readonly isMinInSyncAutomatic?: true;
  /** `samsa.scrub.enable` */
  readonly scrubEnable: boolean;
  /** `samsa.key.index` */
  readonly keyIndex: "off" | "on" | "strict";
  /** The number of partitions of a strict topic. */
  readonly strictPartitionCount?: number;
}
