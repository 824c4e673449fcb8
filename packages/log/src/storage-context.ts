/**
 * What all partitions of one log directory share: the world, the node's caches, and the callbacks for errors of the
 * directory.
 */

import type { BufferPool, FileSystemError, World } from "@samsa/env";
import type { Append } from "./appending/append.ts";
import type { AppendCoalescer } from "./appending/append-coalescer.ts";
import type { DiskSpaceReserve } from "./files/disk-reserve.ts";
import type { OpenFileCache } from "./files/file-cache.ts";
import type { Journal } from "./journal/journal.ts";
import type { KeyIndexBudget } from "./keys/key-index-budget.ts";
import type { CoalescedTask } from "./long-work/coalesced-task.ts";
import type { TurnBudget } from "./long-work/turn-budget.ts";
import type { AppendThreads } from "./pacing/append-threads.ts";
import type { Disk } from "./pacing/disk.ts";
import type { PacedFileRemover } from "./pacing/paced-removal.ts";
import type { SteadyWriteback } from "./pacing/writeback.ts";
import type { ProducerBudget } from "./producers/producer-budget.ts";
import type { TailCache } from "./reading/tail-cache.ts";
import type { ReplayBudget } from "./recovery/replay-budget.ts";
import type { IndexCache } from "./segments/index-cache.ts";
import type { BatchThreads } from "./threads/batch-threads.ts";

export interface StorageContext {
  readonly world: World;
  readonly pool: BufferPool;
  readonly fileCache: OpenFileCache;
  readonly indexCache: IndexCache;
  readonly keyIndexBudget: KeyIndexBudget;
  readonly tailCache: TailCache;
  readonly disk: Disk;
  readonly appendThreads: AppendThreads;
  readonly reserve: DiskSpaceReserve;
  readonly writeback: SteadyWriteback;
  readonly replayBudget: ReplayBudget;
  readonly remover: PacedFileRemover;
  /** Syncs the log directory, which makes the names of its partitions durable. */
  readonly names: CoalescedTask;
  /** Undefined where each sync is a flush: for the metadata log, for copies, and for files that are only a cache. */
  readonly journal?: Journal | undefined;
  /** `samsa.log.sync.enable`. If false, no response waits for a sync unless its topic has `flush.messages`. */
  readonly isSyncEnabled?: boolean;
  readonly turnBudget: TurnBudget;
  readonly batchThreads: BatchThreads;
  readonly writeTurns: AppendCoalescer<Append>;
  readonly producerBudget?: ProducerBudget | undefined;
  /** `producer.id.expiration.ms`. The store may change it while partitions are open. */
  producerIdExpirationMs: number;
  /** True for a copy that is being made. A full disk never takes it offline. */
  readonly isOfCopy?: true;
  /**
   * Writes the recovery point checkpoint. Must be called before data below a recovery point is removed. Rejects on a
   * full disk; any other error takes the directory offline and is reported there.
   */
  checkpointRecoveryPoints(): Promise<void>;
  /** Writes the cleaner's checkpoint. Rejects like `checkpointRecoveryPoints`. */
  checkpointCleaner(): Promise<void>;
  /** Writes the checkpoint of log start offsets. Rejects with `FileSystemError` if it is not written. */
  checkpointLogStartOffsets(): Promise<void>;
  /**
   * A write of the partition failed on a full disk. The partition stays online, and its next write tries again.
   * `isOnlyForProducers`: the reserve has refused a producer, and the replica may still follow another leader.
   */
  foundNoRoom(partition: string, isOnlyForProducers?: boolean): void;
  /** An operation in this directory failed permanently (any error but a full disk). Called once per error. */
  directoryFailed(error: FileSystemError): void;
}
