/**
 * One log directory of a node: its lock and ids, its checkpoints, and its partitions.
 *
 * Invariants: the lock is held while the directory is open; a directory that has failed, even before it could be
 * opened, stays offline until the node is restarted, without affecting the others; checkpoints are replaced atomically,
 * and contain the online partitions, including copies that are being moved here.
 */
import { type FileLock, FileSystemError, mapConcurrently, TimeSlice } from "@samsa/env";
import { randomUuid } from "@samsa/protocol";
import {
  CheckpointFormatError,
  formatPartitionOffsets,
  type PartitionOffset,
  parsePartitionOffsets,
} from "../files/checkpoint-file.ts";
import {
  cleanerCheckpointFileName,
  highWatermarkCheckpointFileName,
  logStartOffsetCheckpointFileName,
  metadataLogDirectoryName,
  parsePartitionDirectory,
  partitionDirectoryName,
  recoveryPointCheckpointFileName,
  replayPointsFileName,
  strayDirectoryName,
} from "../files/file-names.ts";
import {
  checkMetaProperties,
  LogDirectoryError,
  lockDirectory,
  readMetaProperties,
  writeMetaProperties,
} from "../files/meta-properties.ts";
import { isDiskFull } from "../files/storage-error.ts";
import { Journal } from "../journal/journal.ts";
import { replayJournal } from "../journal/replay-journal.ts";
import type { LogConfig } from "../log-config.ts";
import { CoalescedTask } from "../long-work/coalesced-task.ts";
import { createDirectoryPacing, type DirectoryPacing } from "../pacing/directory-pacing.ts";
import { Disk, startupDiskLatencyLimits } from "../pacing/disk.ts";
import { PartitionLog } from "../partition-log.ts";
import { PartitionLogState } from "../partition-state.ts";
import { TailCache } from "../reading/tail-cache.ts";
import { consumeCleanShutdownFile, writeCleanShutdownFile } from "../recovery/clean-shutdown.ts";
import { loadPartition } from "../recovery/load-partition.ts";
import { ReplayBudget } from "../recovery/replay-budget.ts";
import { formatReplayPoints, parseReplayPoints, type ReplayPoint } from "../recovery/replay-point.ts";
import { consumeRunningMarker, removeRunningMarker, writeRunningMarker } from "../recovery/running-marker.ts";
import type { StorageContext } from "../storage-context.ts";
import { makeFolderInLogDirectory, notFormattedError, requireFormatted } from "./formatted-directory.ts";
import { makeLogDirectory } from "./make-log-directory.ts";

/** The most partitions of a directory that are loaded or closed at the same time. */
const atOnceMax = 32;

export type SharedStorageContext = Omit<
  StorageContext,
  | "checkpointRecoveryPoints"
  | "checkpointCleaner"
  | "checkpointLogStartOffsets"
  | "directoryFailed"
  | "foundNoRoom"
  | "journal"
  | "names"
  | "replayBudget"
  | keyof DirectoryPacing
>;

export interface OpenDirectoryOptions {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /** See `LogStoreOptions`. */
  readonly areFormatted?: boolean;
  readonly unsyncedBytesMax?: number | undefined;
  readonly replayBytesMax?: number | undefined;
  readonly journalFileBytesMax?: number | undefined;
  /** Returns whether the node can start without this directory. If undefined, it needs all of them. */
  readonly mayBeOffline?: (path: string) => boolean;
  readonly configFor: (topic: string) => LogConfig;
  readonly failed: (directory: LogDirectory, error: FileSystemError) => void;
  /** A write of the partition `<topic>-<partition>` failed on a full disk. */
  readonly foundNoRoom?: StorageContext["foundNoRoom"];
}

interface FoundDirectory {
  readonly id: string;
  readonly lock: FileLock | undefined;
  readonly previousBrokerEpoch: number;
  readonly intactSinceEpoch: number;
  readonly isClean: boolean;
}

export interface LoadDirectoryOptions {
  readonly configFor: (topic: string) => LogConfig;
  readonly isGivenUp: () => boolean;
  /** Returns whether the topic's files must not be changed. */
  readonly isUntouched: (topic: string) => boolean;
  /** Whether the oldest records of the topic may be in remote storage. */
  readonly isTiered: (topic: string) => boolean;
}

type Offsets = Map<string, number>;

interface Checkpoints {
  readonly recoveryPoints: Offsets;
  readonly highWatermarks: Offsets;
  readonly logStartOffsets: Offsets;
  readonly cleanedUpTo: Offsets;
  readonly replayPoints: Map<string, ReplayPoint>;
}

export class LogDirectory {
  readonly path: string;
  /** `directory.id`: 22 characters. A random one if it could not be read. */
  readonly id: string;
  readonly context: StorageContext;
  /** The logs, by `<topic>-<partition>`. */
  readonly partitions = new Map<string, PartitionLog>();
  /** The number of partitions that are being created here. */
  creations = 0;
  /** Copies of partitions that are being moved here from other directories, by partition name. */
  readonly futures = new Map<string, PartitionLog>();
  /** Copies found at the start, until `recoverFutureLogs` has processed them. */
  readonly foundFutures: PartitionLog[] = [];
  /** The epoch of a broker that shut down cleanly; -1 if it did not, or if its logs have lost records since. */
  previousBrokerEpoch: number;
  /** The epoch of a broker that was killed without losing any data here; -1 if data may have been lost. */
  intactSinceEpoch: number;
  /**
   * New partitions are placed here only if no other directory is available; existing ones stay (`cordoned.log.dirs`,
   * KIP-1066). Set by the owner.
   */
  isCordoned = false;
  #failure: FileSystemError | undefined;
  /** Each checkpoint is written once at a time, because the timer and the cleaner may request it concurrently. */
  readonly #recoveryPoints = this.#checkpoint(recoveryPointCheckpointFileName, (log) =>
    // The next start must find a gap again, until it is repaired or accepted.
    Math.min(log.recoveryPoint, log.gapOffset ?? log.recoveryPoint),
  );
  readonly #highWatermarks = this.#checkpoint(highWatermarkCheckpointFileName, (log) => log.highWatermark);
  readonly #cleaned = this.#checkpoint(cleanerCheckpointFileName, (log) => log.cleanedUpTo);
  readonly #logStartOffsets = this.#checkpoint(logStartOffsetCheckpointFileName, (log) => log.startOffsetToStore);
  /** The content of the file with the replay points. */
  #storedReplayPoints = formatReplayPoints([]);
  /** -1 before the broker has registered, and after the directory has closed. */
  #brokerEpoch = -1;
  readonly #runningMarker = new CoalescedTask(() =>
    this.#brokerEpoch >= 0 && this.#failure === undefined
      ? writeRunningMarker(this.context.world.files, this.path, this.#brokerEpoch)
      : removeRunningMarker(this.context.world.files, this.path),
  );
  /** Undefined if the directory was offline from the start. */
  readonly #lock: FileLock | undefined;
  /** The last stop was neither clean nor a mere kill, so the logs may have lost their tails. */
  readonly mayHaveLostRecords: boolean;
  readonly #isClean: boolean;
  /** Partitions whose files and checkpoint entries must not be changed. */
  readonly #untouched = new Set<string>();
  readonly #untouchedOffsets = new Map<string, PartitionOffset[]>();
  /** The partitions that may have entries in the checkpoint files, also those that have left the directory. */
  readonly #checkpointed = new Set<string>();
  readonly #failed: OpenDirectoryOptions["failed"];

  private constructor(shared: SharedStorageContext, options: OpenDirectoryOptions, found: FoundDirectory) {
    this.path = options.path;
    this.id = found.id;
    this.previousBrokerEpoch = found.previousBrokerEpoch;
    this.intactSinceEpoch = found.intactSinceEpoch;
    this.#lock = found.lock;
    this.#isClean = found.isClean;
    this.mayHaveLostRecords = !found.isClean && found.intactSinceEpoch < 0;
    this.#failed = options.failed;
    const context: StorageContext = {
      ...shared,
      ...createDirectoryPacing(shared.world, options.path, options.unsyncedBytesMax),
      // The files of a diskless node are only a cache.
      replayBudget: new ReplayBudget(shared.world.clock, shared.world.journal ? undefined : options.replayBytesMax),
      names: new CoalescedTask(() => shared.world.files.syncDirectory(options.path)),
      checkpointRecoveryPoints: () => this.writeRecoveryPoints(),
      checkpointCleaner: () => this.#cleaned.run(),
      checkpointLogStartOffsets: async () => {
        await this.#logStartOffsets.run();
        if (this.#failure !== undefined) throw this.#failure;
      },
      foundNoRoom: options.foundNoRoom ?? (() => {}),
      directoryFailed: (error) => this.#fail(error),
    };
    const isCache = shared.world.journal !== undefined || shared.world.files.skipsSyncs === true;
    const journal = isCache ? undefined : new Journal(context, options.path, options.journalFileBytesMax);
    this.context = { ...context, journal };
  }

  get state(): "online" | "offline" {
    return this.#failure === undefined ? "online" : "offline";
  }

  get failure(): FileSystemError | undefined {
    return this.#failure;
  }

  /**
   * The context for a copy. Its tail cache is empty, so that copied batches do not evict those that consumers read from
   * memory.
   */
  get futureContext(): StorageContext {
    return {
      ...this.context,
      isOfCopy: true,
      journal: undefined,
      foundNoRoom() {},
      tailCache: new TailCache(this.context.pool, { bytesMax: 0 }),
    };
  }

  /**
   * Locks the directory and reads its ids, or creates them if it is empty and need not be formatted. If the disk fails
   * and `mayBeOffline` allows it, the directory is offline. Rejects with `FileSystemError` otherwise, and with
   * `LogDirectoryError` if it must not be used.
   */
  static async open(shared: SharedStorageContext, options: OpenDirectoryOptions): Promise<LogDirectory> {
    try {
      return await LogDirectory.#openOnline(shared, options);
    } catch (error) {
      if (!(error instanceof FileSystemError) || options.mayBeOffline?.(options.path) !== true) throw error;
      const id = randomUuid(shared.world.random.bytes(16));
      const offline = { id, lock: undefined, previousBrokerEpoch: -1, intactSinceEpoch: -1, isClean: false };
      const directory = new LogDirectory(shared, options, offline);
      directory.#fail(error);
      return directory;
    }
  }

  static async #openOnline(shared: SharedStorageContext, options: OpenDirectoryOptions): Promise<LogDirectory> {
    const { world } = shared;
    const { path } = options;
    if (options.areFormatted === true) await requireFormatted(world.files, path);
    else await makeLogDirectory(world.files, path);
    const lock = await lockDirectory(world, path);
    try {
      const stored = await readMetaProperties(world, path);
      if (stored !== undefined) checkMetaProperties(path, stored, options);
      else if (options.areFormatted === true) throw notFormattedError(path);
      const id = stored?.directoryId ?? randomUuid(world.random.bytes(16));
      if (stored?.directoryId === undefined) {
        await writeMetaProperties(world, path, {
          clusterId: options.clusterId,
          nodeId: options.nodeId,
          directoryId: id,
        });
      }
      const clean = await consumeCleanShutdownFile(world.files, path);
      const killedEpoch = await consumeRunningMarker(world.files, path);
      // With both files, a copy was written over the directory, and neither proves anything.
      const isClean = clean !== undefined && killedEpoch === undefined;
      const found = {
        id,
        lock,
        previousBrokerEpoch: isClean ? clean.brokerEpoch : -1,
        intactSinceEpoch: clean === undefined ? (killedEpoch ?? -1) : -1,
        isClean,
      };
      return new LogDirectory(shared, options, found);
    } catch (error) {
      await lock.release();
      throw error;
    }
  }

  /**
   * Loads all partitions, except those of `isUntouched` topics; stops early if `isGivenUp` returns true. Rejects with
   * `LogDirectoryError`; a disk error takes the directory offline instead.
   */
  async load({ configFor, isGivenUp, isUntouched, isTiered }: LoadDirectoryOptions): Promise<void> {
    if (this.#failure !== undefined) return;
    try {
      const names = await this.#partitionNames(isUntouched);
      const checkpoints = {
        recoveryPoints: await this.#readOffsets(recoveryPointCheckpointFileName),
        highWatermarks: await this.#readOffsets(highWatermarkCheckpointFileName),
        logStartOffsets: await this.#readOffsets(logStartOffsetCheckpointFileName),
        cleanedUpTo: await this.#readOffsets(cleanerCheckpointFileName),
        replayPoints: await this.#readReplayPoints(),
      };
      await replayJournal(this.context, this.path, { isClean: this.#isClean, cleanedUpTo: checkpoints.cleanedUpTo });
      if (this.#lacksLog(names, checkpoints.highWatermarks)) this.previousBrokerEpoch = -1;
      const { clock } = this.context.world;
      const disk = new Disk(this.context.world, startupDiskLatencyLimits);
      const slice = new TimeSlice(clock);
      await mapConcurrently(names, atOnceMax, async (name) => {
        if (isGivenUp()) return;
        await this.#loadOne(name, disk, { configFor, checkpoints, isTiered });
        if (slice.isOver) await slice.pause();
      });
      // The list of partitions may be that of an empty mount point.
      await requireFormatted(this.context.world.files, this.path);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      this.#fail(error);
    }
  }

  /** Whether the directory of a log that had committed records is gone. */
  #lacksLog(names: readonly string[], highWatermarks: Offsets): boolean {
    const present = new Set([...names, ...this.#untouched, metadataLogDirectoryName]);
    return [...highWatermarks].some(([name, offset]) => offset > 0 && !present.has(name));
  }

  async #partitionNames(isUntouched: (topic: string) => boolean): Promise<string[]> {
    const { files, logger } = this.context.world;
    const found: string[] = [];
    for (const name of await files.listDirectories(this.path)) {
      const path = `${this.path}/${name}`;
      const parsed = parsePartitionDirectory(name);
      const { kind } = parsed;
      if (name === metadataLogDirectoryName || kind === "other") continue;
      if (kind === "partition" || kind === "future") {
        if (isUntouched(parsed.topic)) this.#untouched.add(partitionDirectoryName(parsed.topic, parsed.partition));
        else found.push(name);
      } else if (kind === "deleted") await files.removeTree(path);
      else logger.warn("directory ignored", { path, kind });
    }
    return found;
  }

  async #loadOne(
    name: string,
    disk: Disk,
    {
      configFor,
      checkpoints,
      isTiered,
    }: Pick<LoadDirectoryOptions, "configFor" | "isTiered"> & { readonly checkpoints: Checkpoints },
  ): Promise<void> {
    const parsed = parsePartitionDirectory(name);
    if (parsed.kind !== "partition" && parsed.kind !== "future") return;
    const partition = partitionDirectoryName(parsed.topic, parsed.partition);
    const context = parsed.kind === "future" ? this.futureContext : this.context;
    const loaded = await loadPartition(
      { ...context, disk },
      {
        directory: `${this.path}/${name}`,
        topic: parsed.topic,
        partition: parsed.partition,
        topicId: undefined,
        config: configFor(parsed.topic),
        recoveryPoint: checkpoints.recoveryPoints.get(partition) ?? 0,
        logStartOffset: checkpoints.logStartOffsets.get(partition) ?? 0,
        isTiered: isTiered(parsed.topic),
        highWatermark: checkpoints.highWatermarks.get(partition) ?? 0,
        cleanedUpTo: checkpoints.cleanedUpTo.get(partition),
        replayPoint: checkpoints.replayPoints.get(name),
        isClean: this.#isClean,
        hasRecoveryPoint: checkpoints.recoveryPoints.has(partition),
      },
    );
    if (loaded.isDamaged) this.intactSinceEpoch = -1;
    if (loaded.isDamaged && parsed.kind === "partition") this.previousBrokerEpoch = -1;
    const log = new PartitionLog(new PartitionLogState(context, loaded));
    if (parsed.kind === "future") this.foundFutures.push(log);
    else this.partitions.set(name, log);
  }

  /** Rejects with `FileSystemError`. The directory goes offline if its disk has vanished. */
  async makeFolder(name: string): Promise<void> {
    try {
      await makeFolderInLogDirectory(this.context.world.files, this.path, name);
    } catch (error) {
      if (error instanceof FileSystemError && error.code === "ENOENT") this.#fail(error);
      throw error;
    }
  }

  /** Sets aside the untouched partition of a deleted topic, because a new topic has the same name. */
  async setUntouchedAside(topic: string, partition: number): Promise<void> {
    const name = partitionDirectoryName(topic, partition);
    if (!this.#untouched.delete(name)) return;
    for (const [checkpoint, entries] of this.#untouchedOffsets)
      this.#untouchedOffsets.set(
        checkpoint,
        entries.filter((entry) => partitionDirectoryName(entry.topic, entry.partition) !== name),
      );
    const { files, random } = this.context.world;
    const aside = strayDirectoryName(topic, partition, random.bytes(16).toString("hex"));
    await files.rename(`${this.path}/${name}`, `${this.path}/${aside}`);
    await files.syncDirectory(this.path);
  }

  /**
   * A missing checkpoint counts as empty. So does an invalid one, because a longer recovery restores its content. Only
   * log start offsets cannot be restored: if that checkpoint is invalid, it throws `LogDirectoryError`.
   */
  async #readOffsets(name: string): Promise<Offsets> {
    const { files, logger } = this.context.world;
    const path = `${this.path}/${name}`;
    const offsets: Offsets = new Map();
    if ((await files.status(path)) === undefined) return offsets;
    try {
      const entries = parsePartitionOffsets((await files.readWhole(path)).toString("utf8"));
      const isUntouched = (entry: PartitionOffset) =>
        this.#untouched.has(partitionDirectoryName(entry.topic, entry.partition));
      this.#untouchedOffsets.set(name, entries.filter(isUntouched));
      for (const entry of entries) offsets.set(`${entry.topic}-${entry.partition}`, entry.offset);
      for (const partition of offsets.keys()) this.#checkpointed.add(partition);
    } catch (error) {
      if (!(error instanceof CheckpointFormatError)) throw error;
      if (name === logStartOffsetCheckpointFileName) throw new LogDirectoryError(`${path}: ${error.message}`);
      logger.warn("malformed checkpoint ignored", { file: path, problem: error.message });
    }
    return offsets;
  }

  async #readReplayPoints(): Promise<Map<string, ReplayPoint>> {
    const { world, replayBudget } = this.context;
    const path = `${this.path}/${replayPointsFileName}`;
    if (replayBudget.isEnabled && (await world.files.status(path)) !== undefined)
      this.#storedReplayPoints = (await world.files.readWhole(path)).toString("utf8");
    return parseReplayPoints(this.#storedReplayPoints);
  }

  /** Called when all logs are loaded. After a clean shutdown, each of them then has a replay point at its end. */
  async startReplayBudget(): Promise<void> {
    const { replayBudget } = this.context;
    if (!replayBudget.isEnabled || this.#failure !== undefined) return;
    if (this.#isClean) {
      // Those of Apache Kafka and of earlier releases have none yet. They need no sync.
      const logs = [...this.partitions.values()].filter(({ replayBytes }) => replayBytes > 0);
      await mapConcurrently(logs, atOnceMax, (log) => log.takeReplayPoint());
      if (logs.length > 0) await this.#checkpointReplayPoints();
    }
    replayBudget.start({
      logs: () => (this.#failure === undefined ? this.partitions.values() : []),
      checkpoint: () => this.#checkpointReplayPoints(),
    });
  }

  /** A point above the checkpointed recovery point is not used. */
  async #checkpointReplayPoints(): Promise<void> {
    await this.checkpointRecoveryPoints();
    await this.#writeReplayPoints();
  }

  async #writeReplayPoints(): Promise<void> {
    const points = [...this.partitions].flatMap(([name, { replayPoint }]) =>
      replayPoint === undefined ? [] : [[name, replayPoint] as const],
    );
    const content = formatReplayPoints(points);
    if (content === this.#storedReplayPoints || this.#failure !== undefined) return;
    try {
      await this.#replaceCheckpoint(replayPointsFileName, content);
      this.#storedReplayPoints = content;
    } catch (error) {
      unlessFull(error);
    }
  }

  /** Rejects with `FileSystemError` on a full disk; the caller must then not truncate or replace anything. */
  writeRecoveryPoints(): Promise<void> {
    return this.#recoveryPoints.run();
  }

  checkpointRecoveryPoints(): Promise<void> {
    return this.writeRecoveryPoints().catch(unlessFull);
  }

  checkpointHighWatermarks(): Promise<void> {
    return this.#highWatermarks.run().catch(unlessFull);
  }

  checkpointCleaner(): Promise<void> {
    return this.#cleaned.run().catch(unlessFull);
  }

  checkpointLogStartOffsets(): Promise<void> {
    return this.#logStartOffsets.run().catch(unlessFull);
  }

  /** Writes all checkpoints after a partition has left the directory. */
  checkpointAll(): Promise<void> {
    return this.#writeAllCheckpoints().catch(unlessFull);
  }

  /**
   * Called before a log is created here. After a crash it would inherit the offsets of an earlier log with its name,
   * and lose its records below that log's start. Rejects with `FileSystemError` on a full disk.
   */
  async forgetOffsetsOf(partition: string): Promise<void> {
    if (this.#checkpointed.has(partition)) await this.#writeAllCheckpoints();
  }

  async #writeAllCheckpoints(): Promise<void> {
    const hasLeft = (name: string): boolean =>
      !this.partitions.has(name) && !this.futures.has(name) && !this.#untouched.has(name);
    const left = [...this.#checkpointed].filter(hasLeft);
    const checkpoints = [this.#recoveryPoints, this.#highWatermarks, this.#logStartOffsets, this.#cleaned];
    await mapConcurrently(checkpoints, checkpoints.length, (checkpoint) => checkpoint.run());
    for (const name of left.filter(hasLeft)) this.#checkpointed.delete(name);
  }

  #checkpoint(name: string, offsetOf: (log: PartitionLog) => number | undefined): CoalescedTask {
    return new CoalescedTask(() => this.#writeCheckpoint(name, offsetOf));
  }

  async #writeCheckpoint(name: string, offsetOf: (log: PartitionLog) => number | undefined): Promise<void> {
    if (this.#failure !== undefined) return;
    const entries = [...(this.#untouchedOffsets.get(name) ?? [])];
    for (const log of [...this.futures.values(), ...this.partitions.values()]) {
      const offset = offsetOf(log);
      if (offset === undefined) continue;
      this.#checkpointed.add(log.name);
      entries.push({ topic: log.topic, partition: log.partition, offset });
    }
    await this.#replaceCheckpoint(name, formatPartitionOffsets(entries));
  }

  async #replaceCheckpoint(name: string, content: string): Promise<void> {
    try {
      const { disk, world } = this.context;
      // Both calls are measured, because a disk that hangs blocks the first.
      await disk.checkpoints.measure(async () => {
        // Open files outlive an unmounted disk, so this is what notices it.
        await requireFormatted(world.files, this.path);
        await world.files.replace(`${this.path}/${name}`, content);
      });
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      if (isDiskFull(error)) {
        const problem = { file: `${this.path}/${name}`, problem: error.message };
        this.context.world.logger.warn("disk is full: checkpoint not updated", problem);
        throw error;
      }
      this.#fail(error);
    }
  }

  /** Called when the broker has registered with this epoch. From now on, `.samsa_running` is valid. */
  async registered(brokerEpoch: number): Promise<void> {
    this.#brokerEpoch = brokerEpoch;
    await this.renewRunningMarker();
  }

  async renewRunningMarker(): Promise<void> {
    if (this.#brokerEpoch >= 0 && this.#failure === undefined) await this.#runningMarker.run();
  }

  /** Closes and checkpoints everything, then writes `.kafka_cleanshutdown` if nothing has failed. */
  async close(brokerEpoch: number): Promise<void> {
    await this.context.replayBudget.stop();
    await this.context.journal?.close();
    await mapConcurrently([...this.partitions.values(), ...this.futures.values()], atOnceMax, (log) => log.close());
    await this.#checkpointReplayPoints();
    await this.checkpointHighWatermarks();
    await this.checkpointLogStartOffsets();
    this.#brokerEpoch = -1;
    await this.#runningMarker.run();
    // Partitions that were not loaded are only as clean as they were at the start.
    const isClean = this.#isClean || this.#untouched.size === 0;
    try {
      if (this.#failure === undefined && isClean)
        await writeCleanShutdownFile(this.context.world.files, this.path, brokerEpoch);
    } catch (error) {
      // Without the file, the next start merely checks the logs.
      if (!(error instanceof FileSystemError)) throw error;
      this.context.world.logger.warn("a log directory could not be shut down cleanly", {
        directory: this.path,
        problem: error.message,
      });
    }
    await this.#lock?.release();
  }

  /** Closes everything without making it durable, when the start fails or is aborted. */
  async abandon(): Promise<void> {
    const logs = [...this.partitions.values(), ...this.futures.values(), ...this.foundFutures];
    try {
      await this.context.replayBudget.stop();
      await mapConcurrently(logs, atOnceMax, (log) => log.abandon());
    } finally {
      await this.#lock?.release();
    }
  }

  #fail(error: FileSystemError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    // The kernel drops data that it could not write.
    void this.#runningMarker.run();
    this.context.world.logger.error("log directory is offline", { directory: this.path, problem: error.message });
    this.#failed(this, error);
  }
}

/**
 * Rethrows the error unless the disk is full: a checkpoint's content can be restored, and the next one is written as
 * usual.
 */
function unlessFull(error: unknown): void {
  if (!(error instanceof FileSystemError) || !isDiskFull(error)) throw error;
}
