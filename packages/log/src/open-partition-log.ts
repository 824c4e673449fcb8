/** Opens a partition directory outside of a `LogStore`: the metadata log, which raft keeps next to the partitions. */

import type { BufferPool, FileSystemError, World } from "@samsa/env";
import { AppendCoalescer } from "./appending/append-coalescer.ts";
import { OpenFileCache } from "./files/file-cache.ts";
import { parentDirectoryOf } from "./files/file-names.ts";
import { KeyIndexBudget } from "./keys/key-index-budget.ts";
import type { LogConfig } from "./log-config.ts";
import { CoalescedTask } from "./long-work/coalesced-task.ts";
import { TurnBudget } from "./long-work/turn-budget.ts";
import { createDirectoryPacing } from "./pacing/directory-pacing.ts";
import { PartitionLog } from "./partition-log.ts";
import { PartitionLogState } from "./partition-state.ts";
import { TailCache } from "./reading/tail-cache.ts";
import { loadPartition } from "./recovery/load-partition.ts";
import { ReplayBudget } from "./recovery/replay-budget.ts";
import { IndexCache } from "./segments/index-cache.ts";
import type { StorageContext } from "./storage-context.ts";
import { BatchThreads } from "./threads/batch-threads.ts";

export interface PartitionLogOptions {
  /** Created if it does not exist. */
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  /** Written to `partition.metadata` if that does not exist. */
  readonly topicId?: string;
  readonly config: LogConfig;
  readonly pool: BufferPool;
  /** Batches below this offset are known to be durable. If undefined, every batch is checked. */
  readonly recoveryPoint?: number;
  /** The log was synced when it was closed. Otherwise the batches above the recovery point are written again. */
  readonly isSynced?: boolean;
  /** The high watermark stored by the last process; 0 by default. */
  readonly highWatermark?: number;
  /** The offset up to which the log was compacted; undefined if never. */
  readonly cleanedUpTo?: number | undefined;
  readonly tailCacheBytesMax?: number;
  /** See `KeyIndexBudget`. */
  readonly keyIndexBytes?: number;
  /** That of the log directory which contains this log, if there is one. */
  readonly disk?: StorageContext["disk"] | undefined;
  /** Called when an operation fails permanently. */
  readonly failed?: (error: FileSystemError) => void;
}

const openFilesMax = 16;
const indexCacheBytesMax = 4 * 1024 * 1024;
const tailCacheBytesMaxDefault = 8 * 1024 * 1024;

/** Rejects with `FileSystemError`, or with `LogDirectoryError` if existing files are invalid. */
export async function openPartitionLog(world: World, options: PartitionLogOptions): Promise<PartitionLog> {
  const { directory, topic, partition, topicId, config, pool } = options;
  world.threads.shares.addFolder(directory);
  const context: StorageContext = {
    world,
    pool,
    fileCache: new OpenFileCache(world.files, { openFilesMax }),
    indexCache: new IndexCache({ bytesMax: indexCacheBytesMax }),
    keyIndexBudget: new KeyIndexBudget(world, options.keyIndexBytes),
    tailCache: new TailCache(pool, { bytesMax: options.tailCacheBytesMax ?? tailCacheBytesMaxDefault }),
    ...createDirectoryPacing(world, directory),
    ...(options.disk !== undefined && { disk: options.disk }),
    replayBudget: new ReplayBudget(world.clock),
    names: new CoalescedTask(() => world.files.syncDirectory(parentDirectoryOf(directory))),
    turnBudget: new TurnBudget(world.clock),
    batchThreads: new BatchThreads(world),
    writeTurns: new AppendCoalescer(world.clock),
    producerIdExpirationMs: Number.POSITIVE_INFINITY,
    // There is no checkpoint: recovery checks the whole log.
    checkpointRecoveryPoints: async () => {},
    checkpointLogStartOffsets: async () => {},
    checkpointCleaner: async () => {},
    foundNoRoom() {},
    directoryFailed: options.failed ?? (() => {}),
  };
  await world.files.makeDirectory(directory, { withoutParents: true });
  const recoveryPoint = options.recoveryPoint ?? 0;
  const loaded = await loadPartition(context, {
    directory,
    topic,
    partition,
    topicId,
    config,
    recoveryPoint,
    cleanedUpTo: options.cleanedUpTo,
    logStartOffset: 0,
    highWatermark: options.highWatermark ?? 0,
    isClean: false,
    isSynced: options.isSynced === true,
    isGapless: !config.cleanupCompact,
  });
  return new PartitionLog(new PartitionLogState(context, loaded));
}
