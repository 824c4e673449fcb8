/**
 * Moves a node's replicas between its log directories: starts and cancels moves, resumes them after a restart, and
 * completes those that a stop has interrupted.
 *
 * Invariants: a partition has at most one future log, which is in `futures` of its directory; all moves together copy
 * at most as many pieces at a time as there are directories (Kafka's default for `num.replica.alter.log.dirs.threads`).
 */
import assert from "node:assert";
import { ConcurrencyLimit, FileSystemError, type World } from "@samsa/env";
import { futureDirectoryName } from "../files/file-names.ts";
import { formatErrorWithStack } from "../files/storage-error.ts";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import { PartitionLog } from "../partition-log.ts";
import { PartitionLogState } from "../partition-state.ts";
import { loadPartition } from "../recovery/load-partition.ts";
import type { PartitionRemover } from "../retention/partition-removal.ts";
import type { LogDirectory } from "../store/log-directory.ts";
import { DirectoryAssignmentRollback } from "./assignment-rollback.ts";
import { type DirectoryAssigner, ReplicaMove } from "./replica-move.ts";

export interface ReplicaMoverOptions {
  readonly directories: readonly LogDirectory[];
  readonly removal: PartitionRemover;
  /** Called when the log is in its new directory. */
  readonly moved: (log: PartitionLog, directory: LogDirectory) => void;
}

/** A replica's log and its directory. */
export interface LogInDirectory {
  readonly log: PartitionLog;
  readonly directory: LogDirectory;
}

interface LogAndCopy {
  readonly log: PartitionLog;
  readonly source: LogDirectory;
  readonly target: LogDirectory;
  /** Reports to the controller that the replica is still in its old directory. */
  readonly takeBack: () => void;
}

export class ReplicaMover {
  readonly #world: World;
  readonly #options: ReplicaMoverOptions;
  readonly #copyLimit: ConcurrencyLimit;
  #throttle: ByteRateThrottle;
  /** The moves by partition. `over` resolves when the cleanup is done, too. */
  readonly #moves = new Map<string, { readonly move: ReplicaMove; readonly over: Promise<void> }>();
  /** The corrections that the controller must still receive after failed or cancelled moves, by partition. */
  readonly #rollbacks = new Map<string, DirectoryAssignmentRollback>();
  #isClosed = false;

  constructor(world: World, options: ReplicaMoverOptions) {
    this.#world = world;
    this.#options = options;
    this.#copyLimit = new ConcurrencyLimit(Math.max(1, options.directories.length));
    this.#throttle = new ByteRateThrottle(world.clock, { bytesPerSecond: Number.MAX_VALUE });
  }

  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  set bytesPerSecondMax(bytes: number) {
    const bytesPerSecond = Math.max(1, bytes);
    if (bytesPerSecond === this.#throttle.bytesPerSecond) return;
    this.#throttle = new ByteRateThrottle(this.#world.clock, { bytesPerSecond });
    for (const { move } of this.#moves.values()) move.hasten();
  }

  /** Returns the directory that contains the partition's future log. */
  targetOf(name: string): LogDirectory | undefined {
    return this.#options.directories.find(({ futures }) => futures.has(name));
  }

  /** Resolves when the move has started. Rejects with `FileSystemError`. */
  async begin(located: LogInDirectory, target: LogDirectory, assign: DirectoryAssigner): Promise<void> {
    const { name } = located.log;
    assert(target !== located.directory, "the replica is already in that log directory");
    if (!target.futures.has(name)) target.futures.set(name, await this.#create(located.log, target));
    // Otherwise the checkpoints could contain offsets of an earlier log with this name.
    await target.checkpointAll();
    this.resume(located, assign);
  }

  async #create(log: PartitionLog, target: LogDirectory): Promise<PartitionLog> {
    const { files, random } = this.#world;
    const { topic, topicId, partition, config } = log;
    const name = futureDirectoryName(topic, partition, random.bytes(16).toString("hex"));
    assert(name !== undefined, "the topic name is too long for a move");
    const directory = `${target.path}/${name}`;
    const context = target.futureContext;
    await target.forgetOffsetsOf(log.name);
    await target.makeFolder(name);
    try {
      const found = { recoveryPoint: 0, logStartOffset: 0, highWatermark: 0, isClean: false };
      const loaded = await loadPartition(context, { directory, topic, topicId, partition, config, ...found });
      return new PartitionLog(new PartitionLogState(context, loaded));
    } catch (error) {
      // If this fails, the next start removes the directory.
      await files.removeTree(directory).catch(() => {});
      if (error instanceof FileSystemError && error.code !== "ENOSPC") context.directoryFailed(error);
      throw error;
    }
  }

  /** Continues with an existing future log. Does nothing if there is none or its move is already running. */
  resume(located: LogInDirectory, assign: DirectoryAssigner): void {
    const { log, directory: source } = located;
    const { name } = log;
    const target = this.targetOf(name);
    const future = target?.futures.get(name);
    if (this.#isClosed || target === undefined || future === undefined || this.#moves.has(name)) return;
    const moved = (): void => {
      target.futures.delete(name);
      source.partitions.delete(name);
      target.partitions.set(name, log);
      this.#options.moved(log, target);
    };
    const reserve = (bytes: number): number => this.#throttle.reserve(bytes);
    const assignInTurn = async (directoryId: string): Promise<boolean> => {
      await this.#rollbacks.get(name)?.stop();
      return assign(directoryId);
    };
    const [world, copyLimit] = [this.#world, this.#copyLimit];
    const move = new ReplicaMove({
      world,
      log,
      future,
      source,
      target,
      assign: assignInTurn,
      copyLimit,
      reserve,
      moved,
    });
    const takeBack = (): void => this.#takeBack(name, new DirectoryAssignmentRollback(world, assign, source.id));
    const over = this.#cleanUp(name, move, { log, source, target, takeBack }).finally(() => this.#moves.delete(name));
    this.#moves.set(name, { move, over });
  }

  #takeBack(name: string, rollback: DirectoryAssignmentRollback): void {
    this.#rollbacks.set(name, rollback);
    void rollback.ended.then(() => {
      if (this.#rollbacks.get(name) === rollback) this.#rollbacks.delete(name);
    });
    // A shutdown does not wait for the controller; the next start corrects it.
    if (this.#isClosed) void rollback.stop();
  }

  async #cleanUp(name: string, move: ReplicaMove, { log, source, target, takeBack }: LogAndCopy): Promise<void> {
    const end = await move.ended;
    if (end.kind === "moved") {
      this.#options.removal.removeLater(end.removed, log.config.fileDeleteDelayMs);
      await Promise.all([source.checkpointAll(), target.checkpointAll()]);
      return;
    }
    if (end.isMisplaced) takeBack();
    const future = target.futures.get(name);
    if (future === undefined) return;
    const isOffline = end.kind === "failed" && target.state === "offline";
    if (!isOffline && !end.isHalfCut) return;
    target.futures.delete(name);
    try {
      // In a failed directory the copy is left for the next start.
      await (isOffline ? future.abandon() : this.#options.removal.remove(future));
    } catch (error) {
      this.#world.logger.warn("the future log of a partition could not be removed", {
        partition: name,
        problem: formatErrorWithStack(error),
      });
    }
  }

  /** Stops correcting the controller, because this node no longer has the partition. */
  forget(name: string): void {
    void this.#rollbacks.get(name)?.stop();
  }

  /** Stops the move but keeps the future log. */
  async stop(name: string): Promise<void> {
    const moving = this.#moves.get(name);
    await moving?.move.stop();
    await moving?.over;
  }

  /** Stops the move and removes the future log. Rejects with `FileSystemError`. */
  async discard(name: string): Promise<void> {
    await this.stop(name);
    const target = this.targetOf(name);
    const future = target?.futures.get(name);
    if (target === undefined || future === undefined) return;
    target.futures.delete(name);
    await this.#options.removal.remove(future);
    await target.checkpointAll();
  }

  /**
   * Replaces a missing log by its complete copy, in the directory that the metadata names: the node stopped in the
   * middle of the switch, or the old directory is gone. Returns undefined if there is no such copy. Rejects with
   * `FileSystemError`.
   */
  async promote(
    name: string,
    requested: { topicId: string; directoryId: string },
  ): Promise<LogInDirectory | undefined> {
    const directory = this.targetOf(name);
    const future = directory?.futures.get(name);
    if (directory === undefined || future === undefined || directory.state === "offline") return undefined;
    if (directory.id !== requested.directoryId || future.topicId !== requested.topicId) return undefined;
    const { files, logger } = this.#world;
    directory.futures.delete(name);
    await future.close();
    const path = `${directory.path}/${name}`;
    // The old directory's rename may not be durable yet.
    for (const { path: each, state } of this.#options.directories)
      if (state === "online") await files.syncDirectory(each);
    await files.rename(future.directory, path);
    await files.syncDirectory(directory.path);
    const { topic, topicId, partition, config, recoveryPoint, logStartOffset, highWatermark } = future;
    const found = { recoveryPoint, logStartOffset, highWatermark, isClean: future.failure === undefined };
    const options = { directory: path, topic, topicId, partition, config, ...found };
    const loaded = await loadPartition(directory.context, options);
    const log = new PartitionLog(new PartitionLogState(directory.context, { ...loaded, gapOffset: future.gapOffset }));
    directory.partitions.set(name, log);
    logger.info("interrupted move of a replica completed", { partition: name, directory: directory.path });
    return { log, directory };
  }

  /** Completes the moves that the controller has accepted, and stops the others. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { move } of this.#moves.values()) void move.stop({ finishes: true });
    for (const rollback of this.#rollbacks.values()) void rollback.stop();
    await Promise.all(Array.from(this.#moves.values(), ({ over }) => over));
  }
}
