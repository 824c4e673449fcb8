/**
 * Compacts a node's logs: it cleans the partition with the highest dirty ratio until no partition needs cleaning, then
 * pauses.
 *
 * Invariants: partitions are cleaned one at a time, after their recovery point is durable; a partition whose cleaning
 * has failed is logged and skipped until the next start; a partition that is being copied to another directory is not
 * cleaned, because the copy would keep records whose deletion marker has been removed meanwhile; retention of compacted
 * partitions is enforced here, so that it never runs during a cleaning.
 */
import { FileSystemError, messageOf, type Timer, TimeSlice, type World } from "@samsa/env";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { LogDirectory } from "../store/log-directory.ts";
import { type CleanableRange, dirtyRatio } from "./cleanable-range.ts";
import type { CompactionContext } from "./compaction.ts";

export interface CleanerConfig {
  /** `log.cleaner.enable` */
  readonly isEnabled: boolean;
  /** `log.cleaner.backoff.ms` */
  readonly backoffMs: number;
  /** `log.cleaner.dedupe.buffer.size` */
  readonly dedupeBufferBytes: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly loadFactor: number;
  /** `log.cleaner.io.max.bytes.per.second` */
  readonly ioBytesPerSecondMax: number;
}

export const defaultCleanerConfig: CleanerConfig = {
  isEnabled: true,
  backoffMs: 15_000,
  dedupeBufferBytes: 128 * 1024 * 1024,
  loadFactor: 0.9,
  ioBytesPerSecondMax: Number.MAX_VALUE,
};

interface Located {
  readonly log: PartitionLog;
  readonly directory: LogDirectory;
}

interface Candidate extends Located {
  readonly range: CleanableRange;
}

export class LogCleaner {
  readonly #world: World;
  readonly #directories: readonly LogDirectory[];
  readonly #throttle: ByteRateThrottle;
  readonly #uncleanable = new WeakSet<PartitionLog>();
  #config: CleanerConfig;
  /** The timer of the pause between two rounds. */
  #timer: Timer | undefined;
  #round: Promise<void> | undefined;
  #isStopped = false;

  constructor(world: World, directories: readonly LogDirectory[], config: CleanerConfig) {
    this.#world = world;
    this.#directories = directories;
    this.#config = config;
    this.#throttle = new ByteRateThrottle(world.clock, { bytesPerSecond: config.ioBytesPerSecondMax });
    if (config.isEnabled) this.#schedule();
  }

  /** A change ends the current pause, as in Kafka, where it restarts the cleaner threads. */
  updateConfig(config: CleanerConfig): void {
    const before = this.#config;
    this.#config = config;
    this.#throttle.bytesPerSecond = config.ioBytesPerSecondMax;
    const isChanged = (Object.keys(config) as (keyof CleanerConfig)[]).some((key) => config[key] !== before[key]);
    if (!isChanged || this.#timer === undefined || this.#isStopped) return;
    this.#timer.cancel();
    this.#begin();
  }

  #schedule(): void {
    this.#timer = this.#world.clock.setTimer(this.#config.backoffMs, () => this.#begin(), { background: true });
  }

  #begin(): void {
    this.#timer = undefined;
    this.#round = this.#cleanAll().finally(() => {
      if (!this.#isStopped) this.#schedule();
    });
  }

  /** Resolves when no cleaning is in progress. Partitions may still be open; a running cleaning is aborted. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    for (const { partitions } of this.#directories) for (const log of partitions.values()) log.abortCompaction();
    await this.#round;
  }

  async #cleanAll(): Promise<void> {
    while (!this.#isStopped) {
      const compacted = await this.#compacted();
      const candidate = await this.#dirtiest(compacted);
      const isCleaned = candidate !== undefined && (await this.#clean(candidate));
      await this.#enforceRetention(compacted);
      // If a log could not be cleaned now, it waits for the next round.
      if (!isCleaned) return;
    }
  }

  /** Usually few of thousands of partitions are compacted, so the others are filtered out once, in time slices. */
  async #compacted(): Promise<Located[]> {
    const found: Located[] = [];
    const slice = new TimeSlice(this.#world.clock);
    for (const directory of this.#directories) {
      if (directory.state === "offline") continue;
      for (const log of [...directory.partitions.values()]) {
        if (log.config.cleanupCompact) found.push({ log, directory });
        if (slice.isOver) await slice.pause();
      }
    }
    return found;
  }

  async #dirtiest(compacted: readonly Located[]): Promise<Candidate | undefined> {
    const nowMs = this.#world.clock.nowMs();
    const slice = new TimeSlice(this.#world.clock);
    let dirtiest: Candidate | undefined;
    for (const { log, directory } of compacted) {
      if (slice.isOver) await slice.pause();
      const range = this.#rangeOf(log, nowMs);
      if (range === undefined || !needsCleaning(log, range)) continue;
      if (dirtiest === undefined || dirtyRatio(range) > dirtyRatio(dirtiest.range)) {
        dirtiest = { log, directory, range };
      }
    }
    return dirtiest;
  }

  #rangeOf(log: PartitionLog, nowMs: number): CleanableRange | undefined {
    if (this.#uncleanable.has(log) || this.#hasCopy(log)) return undefined;
    try {
      return log.cleanableRange(nowMs);
    } catch (error) {
      this.#skip(log, error);
      return undefined;
    }
  }

  /** Includes copies whose move is interrupted. */
  #hasCopy({ name }: PartitionLog): boolean {
    return this.#directories.some(({ futures }) => futures.has(name));
  }

  /** Returns false if the log was not cleaned. */
  async #clean({ log, directory }: Candidate): Promise<boolean> {
    const { logger, clock } = this.#world;
    // The partition may have changed or been deleted since it was selected.
    const range = this.#rangeOf(log, clock.nowMs());
    if (range === undefined || !needsCleaning(log, range)) return false;
    const tools: CompactionContext = {
      throttle: this.#throttle,
      offsetMapBytesMax: this.#config.dedupeBufferBytes,
      offsetMapLoadFactor: this.#config.loadFactor,
    };
    const startedMs = clock.monotonicMs();
    const bytesBefore = log.sizeInBytes;
    try {
      await new Promise<void>((resolve) => log.flush(() => resolve()));
      await directory.writeRecoveryPoints();
      const isPutOff = this.#isStopped || log.recoveryPoint < range.firstUncleanableOffset || this.#hasCopy(log);
      if (isPutOff) return false;
      if (!(await log.compact(range, tools))) return false;
      await directory.checkpointCleaner();
      logger.info("log compacted", {
        partition: `${log.topic}-${log.partition}`,
        from: range.firstDirtyOffset,
        to: log.cleanedUpTo,
        bytesBefore,
        bytesAfter: log.sizeInBytes,
        durationMs: Math.round(clock.monotonicMs() - startedMs),
      });
      return true;
    } catch (error) {
      this.#skip(log, error);
      // If only this log is uncleanable, continue with the others.
      return this.#uncleanable.has(log);
    }
  }

  /**
   * Disk errors have already taken the directory offline. After a full disk the log is tried again; otherwise it is
   * skipped from now on.
   */
  #skip(log: PartitionLog, error: unknown): void {
    const partition = `${log.topic}-${log.partition}`;
    const problem = messageOf(error);
    if (error instanceof FileSystemError && error.code === "ENOSPC") {
      this.#world.logger.warn("disk is full: log not compacted", { partition });
      return;
    }
    this.#uncleanable.add(log);
    this.#world.logger.warn("log cannot be compacted and is left as it is", { partition, problem });
  }

  async #enforceRetention(compacted: readonly Located[]): Promise<void> {
    const slice = new TimeSlice(this.#world.clock);
    for (const { log, directory } of compacted) {
      if (this.#isStopped) return;
      // The partition may have changed during the cleaning.
      const isOurs = directory.state === "online" && log.config.cleanupCompact && !this.#uncleanable.has(log);
      if (isOurs) await log.enforceRetention(this.#world.clock.nowMs());
      if (slice.isOver) await slice.pause();
    }
  }
}

function needsCleaning(log: PartitionLog, range: CleanableRange): boolean {
  if (range.cleanableBytes === 0) return false;
  return range.isOverdue || dirtyRatio(range) > log.config.minCleanableDirtyRatio;
}
