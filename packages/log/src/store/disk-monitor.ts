/** Measures the disk of a log directory, sets its reserve, and warns while it fills. */
import { type DiskUsage, isDiskSpaceLow, readableDuration, readableSize, type World } from "@samsa/env";
import type { LogDirectory } from "./log-directory.ts";

/** The value of `samsa.disk.reserve.bytes` that selects the automatic reserve. */
const automaticReserve = -1;
const automaticReserveShare = 0.05;
const automaticReserveBytesMax = 2 ** 30;
const sampleIntervalMs = 10_000;
/** Twenty minutes, so that each half has a run of retention. */
const samplesMax = 120;
const recentSamples = 6;
const warningIntervalMs = 3_600_000;

export interface DiskState extends DiskUsage {
  readonly path: string;
  readonly reserveBytes: number;
  readonly state: "ok" | "low" | "full";
}

interface Sample {
  readonly atMs: number;
  readonly usableBytes: number;
  readonly logBytes: number;
  /** Of the directory's `DiskSpaceReserve`. */
  readonly writtenBytes: number;
}

export class DiskMonitor {
  /** Undefined before the first measurement, and if the file system does not report its size. */
  current: DiskState | undefined;
  readonly #directory: LogDirectory;
  readonly #world: World;
  readonly #configuredBytes: number;
  /** Oldest first. */
  readonly #samples: Sample[] = [];
  #warned: { readonly atMs: number; readonly usableBytes: number } | undefined;
  #measuring: Promise<void> | undefined;

  constructor(world: World, directory: LogDirectory, reserveBytes: number) {
    this.#world = world;
    this.#directory = directory;
    this.#configuredBytes = reserveBytes;
    directory.context.reserve.measureSoon = () => void this.measure({ isDuringWrite: true });
  }

  /** Never rejects. `isDuringWrite`: the disk may not have counted that write yet, so the result only lowers the estimate. */
  measure({ isDuringWrite = false } = {}): Promise<void> {
    this.#measuring ??= this.#measure(isDuringWrite).finally(() => {
      this.#measuring = undefined;
    });
    return this.#measuring;
  }

  async #measure(isDuringWrite: boolean): Promise<void> {
    const { path, context } = this.#directory;
    const { reserve } = context;
    const writtenBefore = reserve.writtenBytes;
    const space = await this.#world.files.space(path).catch(() => undefined);
    // Some network file systems report no size. Without a measurement, nothing is refused.
    if (space === undefined || space.totalBytes <= 0) {
      this.current = undefined;
      return reserve.measured(Number.POSITIVE_INFINITY, 0);
    }
    const { totalBytes } = space;
    const measuredBytes = space.usableBytes - (reserve.writtenBytes - writtenBefore);
    const now = this.#sample(Math.max(0, isDuringWrite ? Math.min(measuredBytes, reserve.usableBytes) : measuredBytes));
    const { usableBytes, logBytes } = now;
    const reserveBytes = this.#reserveBytes(totalBytes, now);
    reserve.measured(usableBytes, reserveBytes);
    // A short burst says nothing about the next day.
    const trend = this.#samples.length < samplesMax / 2 ? null : secondsLeft([...this.#samples, now], reserveBytes);
    const usage = { totalBytes, usableBytes, logBytes, secondsLeft: trend };
    const isLow = isDiskSpaceLow(usage) || usableBytes < 2 * reserveBytes;
    const recent = isLow ? secondsLeft([...this.#samples.slice(-recentSamples), now], reserveBytes) : null;
    const state = reserve.isFull ? "full" : isLow ? "low" : "ok";
    const disk = { ...usage, path, reserveBytes, state, secondsLeft: recent ?? trend } as const;
    this.#log(disk, now.atMs);
    this.current = disk;
  }

  /** The logs are only added up for a kept sample, since there may be thousands. */
  #sample(usableBytes: number): Sample {
    const atMs = this.#world.clock.monotonicMs();
    const { partitions, context } = this.#directory;
    const { writtenBytes } = context.reserve;
    const last = this.#samples.at(-1);
    if (last !== undefined && atMs - last.atMs < sampleIntervalMs)
      return { atMs, usableBytes, writtenBytes, logBytes: last.logBytes + writtenBytes - last.writtenBytes };
    let logBytes = 0;
    for (const log of partitions.values()) logBytes += log.sizeInBytes;
    const sample = { atMs, usableBytes, writtenBytes, logBytes };
    if (this.#samples.push(sample) > samplesMax) this.#samples.shift();
    return sample;
  }

  /**
   * The automatic reserve is a share of what the node can use, so a small node still works on a large disk that other
   * programs have nearly filled. It counts the largest recent size of the logs, because deleted files stay for a while.
   */
  #reserveBytes(totalBytes: number, now: Sample): number {
    if (this.#configuredBytes !== automaticReserve) return this.#configuredBytes;
    const logBytes = Math.max(now.logBytes, ...this.#samples.map((sample) => sample.logBytes));
    const share = Math.min(totalBytes, now.usableBytes + logBytes) * automaticReserveShare;
    return Math.ceil(Math.min(share, automaticReserveBytesMax));
  }

  #log({ path, state, usableBytes, totalBytes, secondsLeft: seconds }: DiskState, atMs: number): void {
    const { logger } = this.#world;
    const free = `${readableSize(usableBytes)} of ${readableSize(totalBytes)} are free`;
    const wasFull = this.current?.state === "full";
    if (state === "full" && !wasFull)
      logger.warn(
        `The disk of ${path} is full, so producers are refused: ${free}. "samsa health" says how to make room`,
      );
    if (state !== "full" && wasFull) logger.info(`The disk of ${path} has room for producers again: ${free}`);
    const warned = this.#warned;
    const isDue =
      warned === undefined || usableBytes < warned.usableBytes / 2 || atMs - warned.atMs > warningIntervalMs;
    if (state !== "low" || !isDue) return;
    this.#warned = { atMs, usableBytes };
    const forecast = seconds === null ? "is nearly full" : `is full in ${readableDuration(seconds * 1000)}`;
    logger.warn(`The disk of ${path} ${forecast}: ${free}`);
  }
}

/**
 * The time until the reserve is reached; null unless the disk is filling. It compares the peaks of the older and the
 * newer half, because the free space falls between two runs of retention even if the logs do not grow.
 */
function secondsLeft(samples: readonly Sample[], reserveBytes: number): number | null {
  const middle = Math.floor(samples.length / 2);
  const peak = (some: readonly Sample[]) => Math.max(...some.map(({ usableBytes }) => usableBytes));
  const filledBytes = peak(samples.slice(0, middle)) - peak(samples.slice(middle));
  const spanMs = (samples[middle]?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
  if (filledBytes <= 0 || spanMs <= 0) return null;
  const leftBytes = Math.max(0, (samples.at(-1)?.usableBytes ?? 0) - reserveBytes);
  return Math.round((leftBytes / filledBytes) * (spanMs / 1000));
}
