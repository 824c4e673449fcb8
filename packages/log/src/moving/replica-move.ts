/**
 * Moves one replica to another log directory (KIP-113, KIP-858). Its log is copied batch by batch into a future log,
 * while clients continue to use it. When the copy has caught up, the new directory is reported to the controller, and
 * once the controller has accepted it, the log continues in the copy's files.
 *
 * Invariants: up to its end, the future log has the same content as the log (truncations are repeated there before
 * anything else is copied); at most one piece of `pieceBytes` per move is in memory; the log is not compacted
 * meanwhile; the directories are switched only after the controller has accepted; a move that ends in any other way
 * leaves the partition where it was, and reports whether the controller must be corrected.
 */

import type { ConcurrencyLimit } from "@samsa/env";
import { FileSystemError, type World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { DirectorySwapError } from "../directory-swap.ts";
import { formatErrorWithStack, isDiskFull } from "../files/storage-error.ts";
import { InterruptibleWait } from "../long-work/interruptible-wait.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendResult, ReadResult } from "../partition-log-api.ts";
import { deletedPartitionPath } from "../retention/partition-removal.ts";
import type { LogDirectory } from "../store/log-directory.ts";

const pieceBytes = 256 * 1024;
/**
 * Appends are paused for the switch when at most `handOverBytesMax` remain to be copied, or after `catchUpRoundsMax`
 * rounds.
 */
const handOverBytesMax = 1024 * 1024;
const catchUpRoundsMax = 10;
/** The delay before a retry after a full disk, or if the controller did not accept. */
const retryMs = 1000;

/**
 * Reports the replica's current or future directory to the controller. Resolves to false if the controller did not
 * accept it.
 */
export type DirectoryAssigner = (directoryId: string) => Promise<boolean>;

export interface ReplicaMoveOptions {
  readonly world: World;
  readonly log: PartitionLog;
  readonly future: PartitionLog;
  readonly source: LogDirectory;
  readonly target: LogDirectory;
  readonly assign: DirectoryAssigner;
  readonly copyLimit: ConcurrencyLimit;
  /** Returns how long to wait before the next piece, after copying this many bytes. */
  readonly reserve: (bytes: number) => number;
  /** Called synchronously as soon as the log is in the target directory. */
  readonly moved: () => void;
}

export type ReplicaMoveOutcome =
  | { readonly kind: "moved" /** The old files, to be removed. */; readonly removed: string }
  | {
      readonly kind: "stopped" | "failed";
      /** The controller may have assigned the replica to the target, though it is not there. */
      readonly isMisplaced: boolean;
      /** The copy is unusable, because truncating it has failed. */
      readonly isHalfCut: boolean;
    };

class MoveStopped extends Error {
  override readonly name = "MoveStopped";
}

class MoveFailure extends Error {
  override readonly name = "MoveFailure";
}

export class ReplicaMove {
  readonly #options: ReplicaMoveOptions;
  /** `stops`: ends as soon as possible; `finishes`: completes the move without further delays. */
  #urgency: "none" | "stops" | "finishes" = "none";
  /** The request reached the controller, so it may have assigned the replica to the target, whatever it responded. */
  #isAssigned = false;
  /** The controller has accepted the target directory. */
  #isAgreed = false;
  /** Truncating the copy failed on a full disk, so it must be restarted from the beginning. */
  #isHalfCut = false;
  readonly #pauses: InterruptibleWait;
  readonly ended: Promise<ReplicaMoveOutcome>;

  constructor(options: ReplicaMoveOptions) {
    this.#options = options;
    this.#pauses = new InterruptibleWait(options.world.clock);
    this.ended = this.#run();
  }

  /** Resolves when the move has ended. With `finishes`, a move that the controller has accepted is completed first. */
  async stop(options: { readonly finishes?: boolean } = {}): Promise<ReplicaMoveOutcome> {
    this.#urgency = options.finishes === true && this.#isAgreed ? "finishes" : "stops";
    this.hasten();
    return this.ended;
  }

  /** Ends the pause, since the condition that the move waits for has changed. */
  hasten(): void {
    this.#pauses.wake();
  }

  async #run(): Promise<ReplicaMoveOutcome> {
    const { world, log, source, target } = this.#options;
    const partition = log.name;
    const startedMs = world.clock.monotonicMs();
    world.logger.info("replica moves to another log directory", { partition, from: source.path, to: target.path });
    const resumeCompaction = await log.pauseCompaction();
    try {
      const removed = await this.#copyAndHandOver();
      const durationMs = Math.round(world.clock.monotonicMs() - startedMs);
      world.logger.info("replica moved", { partition, from: source.path, to: target.path, durationMs });
      return { kind: "moved", removed };
    } catch (error) {
      const left = { isMisplaced: this.#isAssigned && this.#isWhereItWas, isHalfCut: this.#isHalfCut };
      if (error instanceof MoveStopped) return { kind: "stopped", ...left };
      const isExpected = [MoveFailure, DirectorySwapError, FileSystemError].some((kind) => error instanceof kind);
      const problem = Error.isError(error) ? ((isExpected ? undefined : error.stack) ?? error.message) : String(error);
      world.logger.error("replica cannot be moved and stays in its directory", { partition, to: target.path, problem });
      return { kind: "failed", ...left };
    } finally {
      resumeCompaction();
    }
  }

  /** Resolves to the new path of the old directory. */
  async #copyAndHandOver(): Promise<string> {
    // The copy would have the gap within a segment, where the next start does not find it.
    while (this.#options.log.gapOffset !== undefined) await this.#pause();
    for (let isFirst = true; ; isFirst = false) {
      try {
        if (isFirst) await this.#keepCommonPart();
        await this.#copyToEnd();
        if (this.#isAgreed || (await this.#assign())) return await this.#handOver();
      } catch (error) {
        if (!(error instanceof FileSystemError && isDiskFull(error))) throw error;
      }
      await this.#pause();
    }
  }

  /**
   * Truncates a future log from before the last start, because records may have been lost or rewritten in the log
   * since.
   */
  async #keepCommonPart(): Promise<void> {
    const { log, future } = this.#options;
    log.takeCut();
    const common = future.logStartOffset > log.logStartOffset ? 0 : commonEnd(log, future);
    if (common < future.logEndOffset) await this.#truncateTo(common);
  }

  async #truncateTo(offset: number): Promise<void> {
    const { log, future } = this.#options;
    if (offset <= future.logStartOffset) {
      await this.#restartAt(log.logStartOffset);
      return;
    }
    this.#isHalfCut = true;
    await future.truncateTo(offset);
    this.#isHalfCut = false;
  }

  async #restartAt(offset: number): Promise<void> {
    this.#isHalfCut = true;
    await this.#options.future.truncateFullyAndStartAt(offset);
    this.#isHalfCut = false;
  }

  async #assign(): Promise<boolean> {
    const { assign, target } = this.#options;
    this.#isAssigned = true;
    this.#isAgreed = await assign(target.id);
    return this.#isAgreed;
  }

  /** False if the old directory was renamed for the switch and could not be renamed back. The copy is complete then. */
  get #isWhereItWas(): boolean {
    const { log, source } = this.#options;
    return log.directory === `${source.path}/${log.name}`;
  }

  async #pause(): Promise<void> {
    if (this.#urgency === "none") await this.#pauses.wait(retryMs);
    if (this.#urgency !== "none") throw new MoveStopped();
  }

  #checkStopped(): void {
    if (this.#urgency === "stops") throw new MoveStopped();
  }

  async #handOver(): Promise<string> {
    const { world, log, future, source, target, moved } = this.#options;
    for (let round = 0; round < catchUpRoundsMax; round++) {
      const copied = await this.#copyToEnd();
      await flushed(future);
      if (copied <= handOverBytesMax) break;
    }
    await target.checkpointAll();
    const removed = deletedPartitionPath(world, source.path, log);
    const current = `${target.path}/${log.name}`;
    let isDone = false;
    const copyRest = async (): Promise<void> => {
      while ((await this.#copyPiece()) !== undefined) {}
    };
    const done = (): void => {
      isDone = true;
      moved();
    };
    try {
      await log.moveTo(future, { directories: { removed, current }, context: target.context, copyRest, done });
    } catch (error) {
      if (!isDone) throw error;
      world.logger.warn("the old files of a moved replica could not be closed", {
        directory: removed,
        problem: formatErrorWithStack(error),
      });
    }
    return removed;
  }

  /** Returns the number of bytes copied. */
  async #copyToEnd(): Promise<number> {
    const { copyLimit, reserve } = this.#options;
    for (let copied = 0; ;) {
      this.#checkStopped();
      const bytes = await copyLimit.run(() => this.#copyPiece());
      if (bytes === undefined) return copied;
      copied += bytes;
      const waitMs = this.#urgency === "none" ? reserve(bytes) : 0;
      if (waitMs > 0) await this.#pauses.wait(waitMs);
    }
  }

  /** Returns undefined if the copy is complete. Rejects with `FileSystemError` (full disk) or `MoveFailure`. */
  async #copyPiece(): Promise<number | undefined> {
    const { log, future } = this.#options;
    this.#checkUsable();
    if (future.config !== log.config) future.updateConfig(log.config);
    const cut = log.takeCut();
    if (this.#isHalfCut) await this.#restartAt(log.logStartOffset);
    else if (cut !== undefined && cut < future.logEndOffset) await this.#truncateTo(cut);
    if (future.logEndOffset < log.logStartOffset) await this.#restartAt(log.logStartOffset);
    const offset = future.logEndOffset;
    if (offset >= log.logEndOffset) {
      await this.#followOffsets();
      return undefined;
    }
    const result = await readPiece(log, offset);
    try {
      await this.#take(result, offset);
    } finally {
      result.release();
    }
    await this.#followOffsets();
    return result.sizeInBytes;
  }

  #checkUsable(): void {
    const { log, future, source, target } = this.#options;
    const problem = log.failure ?? future.failure ?? source.failure ?? target.failure;
    if (problem !== undefined) throw new MoveFailure(problem.message);
  }

  async #take({ error, parts, sizeInBytes }: ReadResult, offset: number): Promise<void> {
    const { log, future } = this.#options;
    // The log start offset has moved beyond `offset` meanwhile.
    if (error === errorCode.OFFSET_OUT_OF_RANGE) return;
    if (error !== errorCode.NONE) {
      this.#checkUsable();
      throw new MoveFailure(`the source log cannot be read at offset ${offset}: error code ${error}`);
    }
    const [first] = parts;
    if (sizeInBytes === 0 || first === undefined) {
      // The log ends with offsets that no batch contains, unless it has just been truncated.
      if (future.logEndOffset < log.logEndOffset) await future.advanceEndTo(log.logEndOffset);
      return;
    }
    const baseOffset = recordBatch.magic(first, 0) < 2 ? offset : recordBatch.baseOffset(first, 0);
    if (baseOffset < offset) {
      // The log start offset is in the middle of the first batch. In any other case the copy has another origin.
      await this.#restartAt(future.sizeInBytes === 0 ? baseOffset : log.logStartOffset);
      if (future.logEndOffset !== baseOffset) return;
    }
    for (const records of parts) await this.#append(records);
  }

  async #append(records: Buffer): Promise<void> {
    const { future } = this.#options;
    const { error } = await new Promise<AppendResult>((resolve) => {
      future.appendAtOffsets({ records, owner: undefined }, resolve);
    });
    if (error === errorCode.NONE) return;
    this.#checkUsable();
    if (error === errorCode.KAFKA_STORAGE_ERROR) {
      throw new FileSystemError({ code: "ENOSPC", operation: "append", path: future.directory });
    }
    throw new MoveFailure(`the future log rejects the batch at offset ${future.logEndOffset}: error code ${error}`);
  }

  async #followOffsets(): Promise<void> {
    const { log, future } = this.#options;
    future.updateHighWatermark(log.highWatermark);
    if (log.logStartOffset > future.logStartOffset) await future.incrementLogStartOffset(log.logStartOffset);
  }
}

function readPiece(log: PartitionLog, offset: number): Promise<ReadResult> {
  return new Promise((resolve) => {
    log.readForCopy({ offset, bytesMax: pieceBytes, minOneBatch: true, upTo: log.logEndOffset }, resolve);
  });
}

async function flushed(log: PartitionLog): Promise<void> {
  const error = await new Promise<FileSystemError | undefined>((resolve) => log.flush(resolve));
  if (error !== undefined) throw error;
}

/** Returns the offset up to which both logs have the same leader epochs, and therefore the same batches. */
function commonEnd(log: PartitionLog, future: PartitionLog): number {
  const end = Math.min(log.logEndOffset, future.logEndOffset);
  const from = Math.max(log.logStartOffset, future.logStartOffset);
  const starts = [from, ...[...log.leaderEpochs, ...future.leaderEpochs].map(({ startOffset }) => startOffset)];
  const differing = starts.filter(
    (offset) => offset >= from && offset < end && log.epochOfOffset(offset) !== future.epochOfOffset(offset),
  );
  return Math.min(end, ...differing);
}
