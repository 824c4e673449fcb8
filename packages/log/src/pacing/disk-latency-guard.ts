/**
 * Decides whether a directory is fast enough for synchronous calls
 * (docs/internals/files.md#which-thread-calls-the-disk). A synchronous call costs one or two microseconds, one through
 * the thread pool thirty or forty; but a slow disk must not delay other directories' partitions.
 *
 * The node's own work is known before a call: large syncs, removals and a backlog of unsynced bytes. Other causes only
 * show in the duration of calls.
 *
 * A single slow call proves little, because on a busy machine the thread can be preempted for a few milliseconds at any
 * time. So slow calls add up to a debt that decreases over time, and only a debt above the limit marks the directory as
 * slow. One call that hangs exceeds the limit alone; one that was merely preempted does not.
 *
 * Invariant: once the debt has exceeded its limit, the directory is accessed through the thread pool for `slowForMs`;
 * the debt is then reset.
 */

import type { Clock } from "@samsa/env";
import { CallDurations } from "./call-durations.ts";

/** Bytes per millisecond that even a busy page cache can handle. */
const quickBytesPerMs = 256 * 1024;
/** Larger calls block the event loop for too long, even at the speed of the page cache. */
const ownThreadBytesMax = 1024 * 1024;
/** How much the debt decreases per second. */
const paidBackMsPerSecond = 50;
/** The directory stays busy for this long after a large sync, because the next one often follows. */
const busyAfterMs = 100;

export interface DiskLatencyLimits {
  /** The time that any call may take, regardless of its size. */
  readonly quickCallMs: number;
  /** The sum of the excess durations above which the directory is slow. */
  readonly debtMsMax: number;
  /** How long a slow directory is accessed through the thread pool only. */
  readonly slowForMs: number;
}

const servingLimits: DiskLatencyLimits = { quickCallMs: 2, debtMsMax: 25, slowForMs: 1000 };
/** A start makes so many calls that several threads are faster even on a disk with a latency of 0.1 ms. */
export const startupDiskLatencyLimits: DiskLatencyLimits = { quickCallMs: 0.1, debtMsMax: 5, slowForMs: 100 };

export class SlowDiskDetector {
  readonly writes: CallDurations;
  readonly checkpoints: CallDurations;
  /** Whether there are many unsynced bytes. Set by `SteadyWriteback`. */
  hasBacklog: () => boolean = () => false;
  #busyTasks = 0;
  #busyUntilMs: number | undefined;
  readonly #clock: Clock;
  readonly #limits: DiskLatencyLimits;
  #slowUntilMs = Number.NEGATIVE_INFINITY;
  #debtMs = 0;
  #debtAtMs = 0;

  constructor(clock: Clock, limits = servingLimits) {
    this.#clock = clock;
    this.#limits = limits;
    this.writes = new CallDurations(clock);
    this.checkpoints = new CallDurations(clock);
  }

  /** Returns whether a call with this many bytes should be synchronous. */
  isQuick(sizeInBytes: number): boolean {
    return this.isQuickIfCached(sizeInBytes) && !this.hasBacklog();
  }

  /** Like `isQuick`, for a read of cached bytes. Even that can wait for a busy disk, to update the file's attributes. */
  isQuickIfCached(sizeInBytes: number): boolean {
    if (sizeInBytes > ownThreadBytesMax || this.isBusy) return false;
    return this.#slowUntilMs === Number.NEGATIVE_INFINITY || this.#clock.monotonicMs() >= this.#slowUntilMs;
  }

  /** The disk is known to be occupied. A debt does not count, because a busy CPU causes that too. */
  get isBusy(): boolean {
    if (this.#busyUntilMs !== undefined && this.#clock.monotonicMs() >= this.#busyUntilMs)
      this.#busyUntilMs = undefined;
    return this.#busyTasks > 0 || this.#busyUntilMs !== undefined;
  }

  /** No call is synchronous until the task has ended. */
  async busyWith(task: Promise<void>): Promise<void> {
    this.#busyTasks++;
    try {
      await task;
    } finally {
      this.#busyTasks--;
      this.busyFor(busyAfterMs);
    }
  }

  busyFor(durationMs: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs ?? 0, this.#clock.monotonicMs() + durationMs);
  }

  /** Makes the call and measures its duration. */
  timed<T>(sizeInBytes: number, call: () => T, durations?: CallDurations): T {
    const startMs = this.#clock.monotonicMs();
    const result = call();
    const endMs = this.#clock.monotonicMs();
    durations?.add(endMs - startMs);
    const overMs = endMs - startMs - this.#limits.quickCallMs - sizeInBytes / quickBytesPerMs;
    if (overMs > 0) this.#owe(overMs, endMs);
    return result;
  }

  #owe(overMs: number, nowMs: number): void {
    const paidMs = ((nowMs - this.#debtAtMs) / 1000) * paidBackMsPerSecond;
    this.#debtMs = Math.max(0, this.#debtMs - paidMs) + overMs;
    this.#debtAtMs = nowMs;
    if (this.#debtMs <= this.#limits.debtMsMax) return;
    this.#slowUntilMs = nowMs + this.#limits.slowForMs;
    this.#debtMs = 0;
  }
}
