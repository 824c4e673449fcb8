/**
 * All logs of a node: its log directories, their partitions, and the timers for checkpoints, flushes and retention.
 *
 * Invariants: a partition is in one directory; the partitions of a failed directory return KAFKA_STORAGE_ERROR while
 * the others continue; memory and file descriptors are limited regardless of the number of partitions.
 */

import assert from "node:assert";
import {
  BoundedMap,
  type BufferPool,
  type DiskLatency,
  type FileSystemError,
  mapConcurrently,
  scaledBudget,
  type Timer,
  TimeSlice,
  type World,
} from "@samsa/env";
import { AppendCoalescer } from "../appending/append-coalescer.ts";
import { defaultScrubConfig, LogScrubber, type ScrubConfig, type ScrubRoundStatistics } from "../checking/log-scrub.ts";
import type { DamagedBatch } from "../checking/scrub-partition.ts";
import { type CleanerConfig, defaultCleanerConfig, LogCleaner } from "../compaction/log-cleaner.ts";
import { OpenFileCache } from "../files/file-cache.ts";
import { partitionDirectoryName, remoteIndexCacheDirectoryName, strayDirectoryName } from "../files/file-names.ts";
import { statWithLatencyGuard } from "../files/latency-guarded-files.ts";
import { LogDirectoryError } from "../files/meta-properties.ts";
import { defaultJournalFileBytesMax } from "../journal/journal.ts";
import { KeyIndexBudget } from "../keys/key-index-budget.ts";
import type { LogConfig } from "../log-config.ts";
import { TurnBudget } from "../long-work/turn-budget.ts";
import { recoverFutureLogs } from "../moving/future-logs.ts";
import type { DirectoryAssigner } from "../moving/replica-move.ts";
import { ReplicaMover } from "../moving/replica-moves.ts";
import { DiskLatencyMonitor, latencyCheckIntervalMs } from "../pacing/latency-monitor.ts";
import { PartitionLog } from "../partition-log.ts";
import { PartitionLogState } from "../partition-state.ts";
import { type ProducerBudget, producerSweepIntervalMs } from "../producers/producer-budget.ts";
import { TailCache } from "../reading/tail-cache.ts";
import { resolveDuplicateLogs } from "../recovery/duplicate-logs.ts";
import { loadPartition } from "../recovery/load-partition.ts";
import { defaultReplayBytesMax } from "../recovery/replay-budget.ts";
import { PartitionRemover, renameLogAsDeleted } from "../retention/partition-removal.ts";
import { IndexCache } from "../segments/index-cache.ts";
import { BatchThreads } from "../threads/batch-threads.ts";
import { DiskMonitor, type DiskState } from "./disk-monitor.ts";
import { LogDirectory, type SharedStorageContext } from "./log-directory.ts";

/** The most future partitions whose directory was chosen in advance; beyond it, the oldest is dropped. */
const preferredMax = 10_000;

/** How many logs are closed at a time during a deletion, so that other work continues. */
const deletedAtOnceMax = 16;

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

type DeletionFailed = (partition: PartitionName, error: unknown) => void;

interface DeletedLog {
  readonly log: PartitionLog;
  readonly directory: LogDirectory;
  /** The path of the files until they are removed. */
  readonly path: string;
}

/** Limits and intervals for a node's logs. Infinity disables an interval. */
export interface LogStoreLimits {
  readonly tailCacheBytesMax: number;
  readonly openFilesMax: number;
  readonly indexCacheBytesMax: number;
  /** See `KeyIndexBudget`, which has the default. */
  readonly keyIndexBytes?: number;
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointIntervalMs: number;
  /** `log.flush.start.offset.checkpoint.interval.ms` */
  readonly logStartOffsetCheckpointIntervalMs: number;
  /** `log.flush.scheduler.interval.ms` */
  readonly flushCheckIntervalMs: number;
  /** `log.retention.check.interval.ms` */
  readonly retentionCheckIntervalMs: number;
  readonly cleaner: CleanerConfig;
  readonly scrub: ScrubConfig;
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number;
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerIdExpirationCheckIntervalMs: number;
  /** `samsa.disk.reserve.bytes`: -1 for the automatic reserve, 0 for none. If undefined, disks are not measured. */
  readonly diskReserveBytes?: number | undefined;
  /** `samsa.log.unsynced.max.bytes`. If undefined, the kernel decides when active segments are written. */
  readonly unsyncedBytesMax?: number | undefined;
  /** `samsa.log.replay.max.bytes`. If undefined, there are no replay points. */
  readonly replayBytesMax: number | undefined;
  /** `samsa.log.sync.enable` */
  readonly isSyncEnabled: boolean;
  /** The size at which the journal continues in its other file. */
  readonly journalFileBytesMax: number;
}

const diskCheckIntervalMs = 1000;
/** On a full disk, a shorter retention and deleted records must not wait for `log.retention.check.interval.ms`. */
const fullDiskRetentionIntervalMs = 5000;

const defaultLogStoreLimits: LogStoreLimits = {
  tailCacheBytesMax: 32 * 1024 * 1024,
  openFilesMax: 4096,
  indexCacheBytesMax: 64 * 1024 * 1024,
  recoveryPointCheckpointIntervalMs: 60_000,
  highWatermarkCheckpointIntervalMs: 5_000,
  logStartOffsetCheckpointIntervalMs: 60_000,
  flushCheckIntervalMs: Number.POSITIVE_INFINITY,
  retentionCheckIntervalMs: 300_000,
  replayBytesMax: defaultReplayBytesMax,
  isSyncEnabled: true,
  journalFileBytesMax: defaultJournalFileBytesMax,
  cleaner: defaultCleanerConfig,
  scrub: defaultScrubConfig,
  producerIdExpirationMs: 86_400_000,
  producerIdExpirationCheckIntervalMs: 600_000,
};

export interface LogStoreOptions {
  /** `log.dirs`, in order. */
  readonly directories: readonly string[];
  readonly clusterId: string;
  readonly nodeId: number;
  /** A directory without meta.properties has failed. By default it is created and formatted. */
  readonly areFormatted?: boolean;
  /**
   * Returns whether the node can start without this directory, as long as one is online. If undefined, it needs all of
   * them.
   */
  readonly mayBeOffline?: (path: string) => boolean;
  /** Called between partitions: returns true to abort the loading. */
  readonly isGivenUp?: () => boolean;
  /** Called when the directories are locked and their ids are checked, before their logs are loaded. */
  readonly locked?: (directories: readonly LogDirectory[]) => void;
  /**
   * Called before any log is loaded, if this node has remote storage or had it once. Returns which topics are tiered:
   * their logs may start below their first segments.
   */
  readonly tieredTopics?: () => Promise<(topic: string) => boolean>;
  /**
   * The node has remote storage. Without it, the files of tiered topics must not be changed, because only part of their
   * logs is local.
   */
  readonly hasRemoteStorage?: boolean;
  /** Returns the configuration for loading a topic's partitions; `PartitionLog.updateConfig` changes it later. */
  readonly configFor: (topic: string) => LogConfig;
  readonly pool: BufferPool;
  /** Limits the producer entries of all partitions. */
  readonly producerBudget?: ProducerBudget;
  readonly limits?: Partial<LogStoreLimits>;
  /** A directory went offline, so all its partitions have failed. */
  readonly directoryFailed?: (directory: LogDirectory, error: FileSystemError) => void;
  /** A write of the partition `<topic>-<partition>` failed on a full disk. */
  readonly foundNoRoom?: (partition: string, isOnlyForProducers?: boolean) => void;
  /** The scrub has found a corrupt batch, which is also logged. */
  readonly damageFound?: (damage: DamagedBatch) => void;
}

/** The loading was aborted by `isGivenUp`. */
export class LoadAbortedError extends Error {
  override readonly name = "LoadGivenUpError";
}

export interface CreatePartitionOptions {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly config: LogConfig;
  /**
   * The directory for the partition. If undefined, the online directory with the fewest partitions that is not
   * cordoned, or the first one if all are.
   */
  readonly directoryId?: string;
}

export class LogStore {
  readonly batchThreads: BatchThreads;
  /** Called when `diskLatencies` has new values. */
  onLatencyMeasured: () => void = () => {};
  readonly #world: World;
  readonly #directories: LogDirectory[];
  readonly #partitions = new Map<string, { readonly log: PartitionLog; readonly directory: LogDirectory }>();
  /** Creations and deletions in progress, by partition name; the next one with the same name waits. */
  readonly #changing = new Map<string, Promise<unknown>>();
  readonly #timers = new Set<Timer>();
  readonly #background = new Set<Promise<void>>();
  readonly #cleaner: LogCleaner;
  readonly #scrub: LogScrubber;
  readonly #removal: PartitionRemover;
  readonly #moves: ReplicaMover;
  readonly #disks = new Map<LogDirectory, DiskMonitor>();
  readonly #latencies = new Map<LogDirectory, DiskLatencyMonitor>();
  /** The directory ids chosen in advance for partitions that do not exist yet, by name. */
  readonly #preferred = new BoundedMap<string, string>(preferredMax);
  #closed = false;

  private constructor(
    { world, batchThreads }: SharedStorageContext,
    limits: LogStoreLimits,
    directories: LogDirectory[],
    damageFound: (damage: DamagedBatch) => void,
  ) {
    this.#world = world;
    this.batchThreads = batchThreads;
    this.#directories = directories;
    for (const directory of directories) {
      for (const [name, log] of directory.partitions) this.#adopt(name, log, directory);
    }
    this.#cleaner = new LogCleaner(world, directories, limits.cleaner);
    this.#scrub = new LogScrubber(world, directories, limits.scrub, damageFound);
    this.#removal = new PartitionRemover(
      world,
      new Map(directories.map(({ path, context }) => [path, context.remover])),
    );
    this.#moves = new ReplicaMover(world, {
      directories,
      removal: this.#removal,
      moved: (log, directory) => this.#partitions.set(log.name, { log, directory }),
    });
    this.#every(limits.recoveryPointCheckpointIntervalMs, (directory) => directory.checkpointRecoveryPoints());
    this.#every(limits.highWatermarkCheckpointIntervalMs, (directory) => directory.checkpointHighWatermarks());
    this.#every(limits.highWatermarkCheckpointIntervalMs, (directory) => directory.renewRunningMarker());
    this.#every(limits.logStartOffsetCheckpointIntervalMs, (directory) => directory.checkpointLogStartOffsets());
    this.#every(limits.flushCheckIntervalMs, (directory) => this.#flushDue(directory));
    this.#every(limits.retentionCheckIntervalMs, (directory) => this.#enforceRetention(directory));
    this.#every(limits.producerIdExpirationCheckIntervalMs, (directory) => this.#expireProducers(directory));
    const { diskReserveBytes } = limits;
    if (diskReserveBytes === undefined) return;
    for (const directory of directories)
      this.#disks.set(directory, new DiskMonitor(world, directory, diskReserveBytes));
    for (const directory of directories)
      this.#latencies.set(directory, new DiskLatencyMonitor(world, directory.path, directory.context));
    this.#every(latencyCheckIntervalMs, async (directory) => {
      this.#latencies.get(directory)?.check();
      this.onLatencyMeasured();
    });
    this.#every(diskCheckIntervalMs, async (directory) => this.#disks.get(directory)?.measure());
    this.#every(fullDiskRetentionIntervalMs, async (directory) => {
      if (directory.context.reserve.isFull) await this.#enforceRetention(directory);
    });
  }

  /**
   * Locks the directories, checks their ids, and loads every partition, with recovery if necessary. Rejects with
   * `LogDirectoryError` if a directory must not be used or its content is invalid, with `FileSystemError` if no
   * directory, or not all required ones, can be opened, and with `LoadAbortedError` if `isGivenUp` returns true.
   */
  static async open(world: World, options: LogStoreOptions): Promise<LogStore> {
    const limits = { ...defaultLogStoreLimits, ...options.limits };
    const { producerBudget } = options;
    const turnBudget = new TurnBudget(world.clock, world.memoryScale);
    const shared: SharedStorageContext = {
      world,
      pool: options.pool,
      fileCache: new OpenFileCache(world.files, limits),
      indexCache: new IndexCache({ bytesMax: scaledBudget(world, limits.indexCacheBytesMax) }),
      keyIndexBudget: new KeyIndexBudget(world, limits.keyIndexBytes),
      tailCache: new TailCache(options.pool, { bytesMax: scaledBudget(world, limits.tailCacheBytesMax) }),
      turnBudget,
      batchThreads: new BatchThreads(world),
      writeTurns: new AppendCoalescer(world.clock, turnBudget),
      isSyncEnabled: limits.isSyncEnabled && world.files.skipsSyncs !== true,
      producerBudget,
      producerIdExpirationMs: limits.producerIdExpirationMs,
    };
    world.threads.shares.addLogDirectories(options.directories);
    const directories: LogDirectory[] = [];
    const { unsyncedBytesMax, replayBytesMax, journalFileBytesMax } = limits;
    const sizes = { unsyncedBytesMax, replayBytesMax, journalFileBytesMax };
    const failed = options.directoryFailed ?? (() => {});
    try {
      for (const path of options.directories)
        directories.push(await LogDirectory.open(shared, { ...options, ...sizes, path, failed }));
      const failure = directories.every(({ state }) => state === "offline") ? directories[0]?.failure : undefined;
      if (failure !== undefined) throw failure;
      rejectDuplicates(directories);
      options.locked?.(directories);
      const { configFor, isGivenUp = () => false } = options;
      const isTiered = await findTieredTopics(world, options);
      const isUntouched = options.hasRemoteStorage === true ? () => false : isTiered;
      for (const directory of directories) await directory.load({ configFor, isGivenUp, isUntouched, isTiered });
      if (options.hasRemoteStorage === true) await markTiered(world, directories);
      if (isGivenUp()) throw new LoadAbortedError();
      await resolveDuplicateLogs(world, directories);
      await recoverFutureLogs(world, directories);
      for (const directory of directories) await directory.startReplayBudget();
    } catch (error) {
      for (const directory of directories)
        await directory.abandon().catch((problem: unknown) => {
          world.logger.warn("a log directory could not be closed", {
            directory: directory.path,
            problem: String(problem),
          });
        });
      throw error;
    }
    const store = new LogStore(shared, limits, directories, options.damageFound ?? (() => {}));
    producerBudget?.loaded();
    if (producerBudget !== undefined) store.#sweepProducers(producerBudget);
    for (const [{ state }, disk] of store.#disks) if (state === "online") await disk.measure();
    return store;
  }

  /** The last measurement of each online directory. */
  get disks(): DiskState[] {
    return [...this.#disks].flatMap(([{ state }, { current }]) => (state === "online" ? (current ?? []) : []));
  }

  /** Like `disks`. */
  get diskLatencies(): DiskLatency[] {
    return [...this.#latencies].flatMap(([{ state }, { current }]) => (state === "online" ? current : []));
  }

  get directories(): readonly LogDirectory[] {
    return this.#directories;
  }

  get partitions(): PartitionLog[] {
    return Array.from(this.#partitions.values(), (entry) => entry.log);
  }

  /** The number of completed rounds of the scrub, and the result of the last one. */
  get scrubbed(): { readonly rounds: number; readonly lastRound: ScrubRoundStatistics } {
    return { rounds: this.#scrub.rounds, lastRound: this.#scrub.lastRound };
  }

  get damagedLogs(): LogScrubber["damagedLogs"] {
    return this.#scrub.damagedLogs;
  }

  /** The broker epoch from the last shutdown if that was clean in every directory, and no log is damaged or gone; else -1. */
  get previousBrokerEpoch(): number {
    return sameEpoch(this.#directories.map((directory) => directory.previousBrokerEpoch));
  }

  /**
   * The epoch of a killed broker if no data was lost; -1 if data may have been lost, or if a partition had to be
   * recreated.
   */
  get intactSinceEpoch(): number {
    return sameEpoch(this.#directories.map((directory) => directory.intactSinceEpoch));
  }

  /** Whether this start may follow a power failure. */
  get mayHaveLostRecords(): boolean {
    return this.#directories.some((directory) => directory.mayHaveLostRecords);
  }

  /** Called when the broker has registered with this epoch. */
  async registered(brokerEpoch: number): Promise<void> {
    await Promise.all(this.#directories.map((directory) => directory.registered(brokerEpoch)));
  }

  get(topic: string, partition: number): PartitionLog | undefined {
    return this.#partitions.get(partitionDirectoryName(topic, partition))?.log;
  }

  /** Returns the directory that contains the partition. */
  directoryOf(topic: string, partition: number): LogDirectory | undefined {
    return this.#partitions.get(partitionDirectoryName(topic, partition))?.directory;
  }

  /**
   * Returns the existing partition if there is one. Rejects with `FileSystemError`, or with `LogDirectoryError` if no
   * directory is available.
   */
  create(options: CreatePartitionOptions): Promise<PartitionLog> {
    const name = partitionDirectoryName(options.topic, options.partition);
    return this.#change(name, () => this.#create(name, options));
  }

  async #create(name: string, options: CreatePartitionOptions): Promise<PartitionLog> {
    assert(!this.#closed, "the log store is closed");
    const existing = this.#partitions.get(name)?.log;
    if (existing !== undefined) return existing;
    const directory = this.#directoryFor(this.#preferredOnline(name) ?? options.directoryId);
    directory.creations++;
    try {
      const log = await this.#createIn(directory, `${directory.path}/${name}`, options);
      log.updateConfig(options.config);
      directory.intactSinceEpoch = -1;
      this.#preferred.delete(name);
      directory.partitions.set(name, log);
      this.#adopt(name, log, directory);
      return log;
    } finally {
      directory.creations--;
    }
  }

  /**
   * Creates the partition in this directory. If that fails, its files are removed, so that the next attempt may use
   * another directory.
   */
  async #createIn(directory: LogDirectory, path: string, options: CreatePartitionOptions): Promise<PartitionLog> {
    const { files, logger } = this.#world;
    await directory.setUntouchedAside(options.topic, options.partition);
    await directory.forgetOffsetsOf(partitionDirectoryName(options.topic, options.partition));
    const isNew = (await statWithLatencyGuard(directory.context, path)) === undefined;
    try {
      await directory.makeFolder(partitionDirectoryName(options.topic, options.partition));
      const found = { recoveryPoint: 0, logStartOffset: 0, highWatermark: 0, isClean: false };
      const loaded = await loadPartition(directory.context, { ...options, directory: path, ...found });
      return new PartitionLog(new PartitionLogState(directory.context, loaded));
    } catch (error) {
      if (isNew) {
        await files.removeTree(path).catch((problem: unknown) => {
          logger.warn("an incomplete partition directory could not be removed", {
            directory: path,
            problem: String(problem),
          });
        });
      }
      throw error;
    }
  }

  #directoryFor(id: string | undefined): LogDirectory {
    const online = this.#directories.filter((directory) => directory.state === "online");
    const requested = id === undefined ? undefined : online.find((directory) => directory.id === id);
    if (requested !== undefined) return requested;
    const [anyway] = online;
    if (anyway === undefined || id !== undefined)
      throw new LogDirectoryError(`no log directory ${id === undefined ? "" : `with the id ${id} `}is online`);
    const open = online.filter((directory) => !directory.isCordoned);
    const withRoom = open.filter(({ context }) => !context.reserve.isFull);
    const [first = anyway, ...others] = withRoom.length > 0 ? withRoom : open;
    // Partitions in creation count, too, because those of one topic are created concurrently.
    const countIn = ({ partitions, creations }: LogDirectory): number => partitions.size + creations;
    return others.reduce((fewest, next) => (countIn(next) < countIn(fewest) ? next : fewest), first);
  }

  #adopt(name: string, log: PartitionLog, directory: LogDirectory): void {
    assert(!this.#partitions.has(name), `${name} is in two log directories`);
    this.#partitions.set(name, { log, directory });
  }

  /**
   * Deletes partitions and ignores those that do not exist. When it resolves, partitions with these names can be
   * created again; the files are removed after `file.delete.delay.ms`. `failed` is called for those that cannot be
   * deleted.
   */
  delete(partitions: readonly PartitionName[], failed: DeletionFailed): Promise<void> {
    const deleting = this.#deleteAll(partitions, failed).finally(() => this.#background.delete(deleting));
    this.#background.add(deleting);
    return deleting;
  }

  async #deleteAll(partitions: readonly PartitionName[], failed: DeletionFailed): Promise<void> {
    const deleted: DeletedLog[] = [];
    await mapConcurrently(partitions, deletedAtOnceMax, async (partition) => {
      const name = partitionDirectoryName(partition.topic, partition.partition);
      try {
        const log = await this.#change(name, () => this.#delete(name));
        if (log !== undefined) deleted.push(log);
      } catch (error) {
        failed(partition, error);
      }
    });
    for (const [directory, logs] of Map.groupBy(deleted, (each) => each.directory)) {
      try {
        await this.#world.files.syncDirectory(directory.path);
        for (const { log, path } of logs) this.#removal.removeLater(path, log.config.fileDeleteDelayMs);
      } catch (error) {
        for (const { log } of logs) failed(log, error);
      }
      await directory.checkpointAll();
    }
  }

  async #delete(name: string): Promise<DeletedLog | undefined> {
    await this.#moves.discard(name);
    this.#moves.forget(name);
    const entry = this.#partitions.get(name);
    if (entry === undefined) return undefined;
    const { log, directory } = entry;
    this.#partitions.delete(name);
    directory.partitions.delete(name);
    await log.abandon();
    return { log, directory, path: await renameLogAsDeleted(this.#world, log) };
  }

  /** The copies of partitions whose move is running or was interrupted. */
  get futures(): PartitionLog[] {
    return this.#directories.flatMap(({ futures }) => [...futures.values()]);
  }

  /** Returns the directory that the partition is being moved to. */
  targetOf(topic: string, partition: number): LogDirectory | undefined {
    return this.#moves.targetOf(partitionDirectoryName(topic, partition));
  }

  /**
   * Moves the partition to `target` while it is in use. Any other move of it is cancelled; if it is there already,
   * nothing else happens. Resolves when the move has started, or to false if the partition does not exist: it will then
   * be created there. Rejects with `FileSystemError`, or with `LogDirectoryError` while a directory is offline.
   */
  move(topic: string, partition: number, target: LogDirectory, assign: DirectoryAssigner): Promise<boolean> {
    const name = partitionDirectoryName(topic, partition);
    return this.#change(name, async () => {
      if (this.#closed) return false;
      if (this.#moves.targetOf(name) !== target) await this.#moves.discard(name);
      const located = this.#partitions.get(name);
      if (located?.log.isTiered === true) {
        throw new LogDirectoryError(`${name} uses remote storage, and such replicas cannot be moved yet`);
      }
      if (located === undefined) this.#prefer(name, target);
      else if (located.directory !== target) {
        // An offline directory may contain a copy of the partition.
        const isWhole = this.#directories.every(({ state }) => state === "online");
        if (!isWhole) throw new LogDirectoryError("replicas cannot be moved while a log directory is offline");
        await this.#moves.begin(located, target, assign);
      }
      return located !== undefined;
    });
  }

  #prefer(name: string, { id }: LogDirectory): void {
    this.#preferred.delete(name);
    this.#preferred.set(name, id);
  }

  #preferredOnline(name: string): string | undefined {
    const id = this.#preferred.get(name);
    return this.#directories.find((directory) => directory.id === id && directory.state === "online")?.id;
  }

  /** Continues a move that a shutdown has interrupted. Does nothing if there is none. */
  async resumeMove(topic: string, partition: number, assign: DirectoryAssigner): Promise<void> {
    const name = partitionDirectoryName(topic, partition);
    await this.#change(name, async () => {
      const located = this.#partitions.get(name);
      const target = this.#moves.targetOf(name);
      const future = target?.futures.get(name);
      if (located === undefined || target === undefined || future === undefined || this.#closed) return;
      if (future.topicId !== located.log.topicId) await this.#setAsideLog(future, target);
      else if (target === located.directory) await this.#moves.discard(name);
      else this.#moves.resume(located, assign);
    });
  }

  /**
   * Replaces a partition's missing log by its complete copy in the directory `directoryId`. Returns undefined if there
   * is none. Rejects with `FileSystemError`.
   */
  promoteFuture(
    topic: string,
    partition: number,
    requested: { readonly topicId: string; readonly directoryId: string },
  ): Promise<PartitionLog | undefined> {
    const name = partitionDirectoryName(topic, partition);
    return this.#change(name, async () => {
      if (this.#partitions.has(name) || this.#closed) return undefined;
      const located = await this.#moves.promote(name, requested);
      if (located !== undefined) this.#adopt(name, located.log, located.directory);
      return located?.log;
    });
  }

  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  updateMoves(bytesPerSecondMax: number): void {
    this.#moves.bytesPerSecondMax = bytesPerSecondMax;
  }

  /**
   * Sets aside a partition that belongs to no topic of the cluster: closes its log and renames its directory with the
   * suffix `-stray`, so that a new topic can use the name. Its files are never removed. Resolves to the new path;
   * undefined if it does not exist. Rejects with `FileSystemError`.
   */
  setAside(topic: string, partition: number): Promise<string | undefined> {
    const name = partitionDirectoryName(topic, partition);
    return this.#change(name, async () => {
      await this.#moves.stop(name);
      this.#moves.forget(name);
      const target = this.#moves.targetOf(name);
      const future = target?.futures.get(name);
      const copy = future === undefined || target === undefined ? undefined : await this.#setAsideLog(future, target);
      const entry = this.#partitions.get(name);
      if (entry === undefined) return copy;
      this.#partitions.delete(name);
      return this.#setAsideLog(entry.log, entry.directory);
    });
  }

  async #setAsideLog(log: PartitionLog, directory: LogDirectory): Promise<string> {
    const { name } = log;
    const { files, random } = this.#world;
    for (const logs of [directory.partitions, directory.futures]) if (logs.get(name) === log) logs.delete(name);
    await log.close();
    const path = `${directory.path}/${strayDirectoryName(log.topic, log.partition, random.bytes(16).toString("hex"))}`;
    await files.rename(log.directory, path);
    await files.syncDirectory(directory.path);
    await directory.checkpointAll();
    return path;
  }

  async #change<T>(name: string, change: () => Promise<T>): Promise<T> {
    const before = this.#changing.get(name) ?? Promise.resolve();
    const result = before.then(change, change);
    this.#changing.set(name, result);
    try {
      return await result;
    } finally {
      if (this.#changing.get(name) === result) this.#changing.delete(name);
    }
  }

  async #flushDue(directory: LogDirectory): Promise<void> {
    const nowMs = this.#world.clock.monotonicMs();
    for (const log of directory.partitions.values()) {
      if (!log.isFlushDue(nowMs)) continue;
      await new Promise<void>((resolve) => log.flush(() => resolve()));
    }
  }

  /** `num.io.threads` */
  updateIoThreads(threadsMax: number): void {
    this.batchThreads.workers.threadsMax = threadsMax;
  }

  /** `log.cleaner.*` */
  updateCleaner(config: CleanerConfig): void {
    this.#cleaner.updateConfig(config);
  }

  /**
   * Checks one partition after another; usually none has anything to remove. The cleaner handles compacted partitions.
   */
  async #enforceRetention(directory: LogDirectory): Promise<void> {
    const { clock } = this.#world;
    const slice = new TimeSlice(clock);
    for (const log of [...directory.partitions.values()]) {
      if (this.#closed) return;
      if (log.config.cleanupCompact) continue;
      const removal = log.enforceRetention(clock.nowMs());
      if (removal !== undefined) await removal;
      if (slice.isOver) await slice.pause();
    }
  }

  /** `producer.id.expiration.ms`; used from the next check on. */
  updateProducerIdExpiration(producerIdExpirationMs: number): void {
    for (const { context } of this.#directories) context.producerIdExpirationMs = producerIdExpirationMs;
  }

  async #expireProducers(directory: LogDirectory): Promise<void> {
    const { clock } = this.#world;
    const slice = new TimeSlice(clock);
    for (const log of directory.partitions.values()) {
      log.removeExpiredProducers(clock.nowMs());
      if (slice.isOver) await slice.pause();
    }
  }

  #sweepProducers(budget: ProducerBudget): void {
    this.#after(producerSweepIntervalMs, async () => {
      await budget.sweep(this.partitions.map((log) => log.producerTable));
      if (!this.#closed) this.#sweepProducers(budget);
    });
  }

  #every(intervalMs: number, run: (directory: LogDirectory) => Promise<void>): void {
    if (intervalMs === Number.POSITIVE_INFINITY) return;
    this.#after(intervalMs, async () => {
      for (const directory of this.#directories) if (directory.state === "online") await run(directory);
      if (!this.#closed) this.#every(intervalMs, run);
    });
  }

  #after(delayMs: number, run: () => Promise<void>): void {
    const fired = (): void => {
      this.#timers.delete(timer);
      const running = run().finally(() => this.#background.delete(running));
      this.#background.add(running);
    };
    const timer = this.#world.clock.setTimer(delayMs, fired, { background: true });
    this.#timers.add(timer);
  }

  /** Clean shutdown. `brokerEpoch` is stored for the next start. */
  async close(options: { readonly brokerEpoch?: number } = {}): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    const cleanerStopped = this.#cleaner.stop();
    const scrubStopped = this.#scrub.stop();
    await Promise.allSettled([...this.#background, ...this.#changing.values()]);
    await cleanerStopped;
    await scrubStopped;
    await this.#moves.close();
    await this.#removal.stop();
    for (const directory of this.#directories) await directory.close(options.brokerEpoch ?? -1);
    this.batchThreads.workers.close();
    this.#partitions.clear();
  }
}

/** If a partition is in two directories, only an operator can decide which one is right. */
function rejectDuplicates(directories: readonly LogDirectory[]): void {
  const ids = new Map<string, string>();
  for (const { id, path } of directories) {
    const duplicate = ids.get(id);
    if (duplicate !== undefined)
      throw new LogDirectoryError(
        `${duplicate} and ${path} have the same directory.id ${id}, but each log directory needs its own`,
      );
    ids.set(id, path);
  }
}

/** Returns the common epoch; -1 if they differ. */
function sameEpoch([first = -1, ...others]: readonly number[]): number {
  return others.every((epoch) => epoch === first) ? first : -1;
}

/** A later start without remote storage must not change the files of tiered topics. Rejects with `FileSystemError`. */
async function markTiered({ files }: World, directories: readonly LogDirectory[]): Promise<void> {
  const first = directories.find(({ state }) => state === "online");
  if (first === undefined) return;
  await first.makeFolder(remoteIndexCacheDirectoryName);
  await files.syncDirectory(first.path);
}

async function findTieredTopics(
  { files }: World,
  { directories, tieredTopics, hasRemoteStorage }: LogStoreOptions,
): Promise<(topic: string) => boolean> {
  if (hasRemoteStorage === true && tieredTopics !== undefined) return tieredTopics();
  for (const path of directories) {
    if (tieredTopics === undefined) break;
    const cache = await files.status(`${path}/${remoteIndexCacheDirectoryName}`).catch(() => undefined);
    if (cache !== undefined) return tieredTopics();
  }
  return () => false;
}
