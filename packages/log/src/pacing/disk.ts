/**
 * The disk of a log directory, and which thread calls it (docs/internals/files.md#which-thread-calls-the-disk). A
 * synchronous call costs one or two microseconds, one through the thread pool thirty or forty; but a slow disk must not
 * delay other directories' partitions.
 *
 * The node's own work is known before a call: large syncs and removals. Other causes only show in the duration of
 * calls. A single slow call proves little, because on a busy machine the thread can be preempted for a few milliseconds
 * at any time. So slow calls add up to a debt that decreases over time. One call that hangs exceeds its limit alone; one
 * that was merely preempted does not. The time that the thread has waited for a core is no debt where it is known,
 * because the pool would only cost a saturated machine more.
 *
 * Invariant: from `delayed` on, no call is synchronous.
 */

import type { Clock, World } from "@samsa/env";
import { CallDurations } from "./call-durations.ts";

/** A later state has precedence over an earlier one. `DiskLatencyMonitor` decides on `slow` and `hanging`. */
export type DiskState = "idle" | "busy" | "delayed" | "slow" | "hanging";

/** Bytes per millisecond that even a busy page cache can handle. */
const quickBytesPerMs = 256 * 1024;
/** Larger calls block the event loop for too long, even at the speed of the page cache. */
const ownThreadBytesMax = 1024 * 1024;
/** How much the debt decreases per second. */
const paidBackMsPerSecond = 50;
/** The directory stays busy for this long after a large sync, because the next one often follows. */
const busyAfterMs = 100;

/** A disk that has stalled under a bulk load does so again, each time the kernel writes back or throttles. */
const mayStallForMs = 60_000;
/** Reading the loop's wait for a core costs more than a call, so it is only done for this long after a late one. */
const watchedForMs = 10_000;
/** Older waits excuse no call. */
const loopWaitAgeMsMax = 5;

export interface DiskLatencyLimits {
  /** The time that any call may take, regardless of its size. */
  readonly quickCallMs: number;
  /** The sum of the excess durations above which the disk is delayed. */
  readonly debtMsMax: number;
  readonly delayedForMs: number;
}

const servingLimits: DiskLatencyLimits = { quickCallMs: 2, debtMsMax: 25, delayedForMs: 1000 };
/** A start makes so many calls that several threads are faster even on a disk with a latency of 0.1 ms. */
export const startupDiskLatencyLimits: DiskLatencyLimits = { quickCallMs: 0.1, debtMsMax: 5, delayedForMs: 100 };

export class Disk {
  readonly writes: CallDurations;
  readonly checkpoints: CallDurations;
  /** Set by `DiskLatencyMonitor`. */
  verdict: "slow" | "hanging" | undefined;
  readonly #clock: Clock;
  readonly #threads: World["threads"];
  readonly #limits: DiskLatencyLimits;
  /** A call would then wait for the embedding program, which is worse than for a busy disk. */
  readonly #isPoolBorrowed: boolean;
  #busyTasks = 0;
  /** 0 once the time has passed, so that an idle disk needs no clock. */
  #busyUntilMs = 0;
  #delayedUntilMs = 0;
  #mayStallUntilMs = 0;
  #debtMs = 0;
  #debtAtMs = 0;
  #watchedUntilMs = 0;
  #loopWaitMs = 0;
  #loopWaitReadMs = 0;

  constructor({ clock, threads }: Pick<World, "clock" | "threads">, limits = servingLimits) {
    this.#clock = clock;
    this.#threads = threads;
    this.#limits = limits;
    this.#isPoolBorrowed = threads.isBorrowed === true;
    this.writes = new CallDurations(clock);
    this.checkpoints = new CallDurations(clock);
  }

  get state(): DiskState {
    if (this.verdict !== undefined) return this.verdict;
    if (this.#delayedUntilMs !== 0) {
      if (this.#clock.monotonicMs() < this.#delayedUntilMs) return "delayed";
      this.#delayedUntilMs = 0;
    }
    return this.isBusy ? "busy" : "idle";
  }

  /** The disk is known to be occupied, in any state. A debt does not count, because a busy CPU causes that too. */
  get isBusy(): boolean {
    if (this.#isPoolBorrowed) return false;
    if (this.#busyUntilMs !== 0 && this.#clock.monotonicMs() >= this.#busyUntilMs) this.#busyUntilMs = 0;
    return this.#busyTasks > 0 || this.#busyUntilMs !== 0;
  }

  /** Returns whether a call other than an append should be synchronous. */
  isQuick(sizeInBytes: number): boolean {
    return sizeInBytes <= ownThreadBytesMax && this.state === "idle";
  }

  /** Returns whether an append should be synchronous. A busy disk only blocks those to the file that it is syncing. */
  isAppendQuick(sizeInBytes: number, isLogSyncing: boolean): boolean {
    const { state } = this;
    if (state !== "idle" && state !== "busy") return false;
    return this.#isPoolBorrowed || (sizeInBytes <= ownThreadBytesMax && !isLogSyncing);
  }

  /** Whether a single call has lately taken longer than the whole limit of the debt. */
  get mayStall(): boolean {
    return this.#mayStallUntilMs !== 0 && !this.#isPoolBorrowed && this.#clock.monotonicMs() < this.#mayStallUntilMs;
  }

  /** The disk is busy until the task has ended. */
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
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#clock.monotonicMs() + durationMs);
  }

  delayedFor(durationMs: number): void {
    this.#delayedUntilMs = Math.max(this.#delayedUntilMs, this.#clock.monotonicMs() + durationMs);
  }

  /** Makes the call and measures its duration. */
  timed<T>(sizeInBytes: number, call: () => T, durations?: CallDurations): T {
    const startMs = this.#clock.monotonicMs();
    if (startMs < this.#watchedUntilMs && startMs - this.#loopWaitReadMs > loopWaitAgeMsMax)
      this.#takeLoopWaitMs(startMs);
    const result = call();
    const endMs = this.#clock.monotonicMs();
    durations?.add(endMs - startMs);
    const overMs = endMs - startMs - this.#limits.quickCallMs - sizeInBytes / quickBytesPerMs;
    if (overMs <= 0) return result;
    const waitedMs = this.#takeLoopWaitMs(endMs);
    this.#owe(startMs < this.#watchedUntilMs ? Math.max(0, overMs - waitedMs) : overMs, endMs);
    this.#watchedUntilMs = endMs + watchedForMs;
    return result;
  }

  /** Returns how long the event loop has waited for a core since this was last called. */
  #takeLoopWaitMs(nowMs: number): number {
    const before = this.#loopWaitMs;
    this.#loopWaitMs = this.#threads.loopWaitMs?.() ?? 0;
    this.#loopWaitReadMs = nowMs;
    return this.#loopWaitMs - before;
  }

  #owe(overMs: number, nowMs: number): void {
    const paidMs = ((nowMs - this.#debtAtMs) / 1000) * paidBackMsPerSecond;
    this.#debtMs = Math.max(0, this.#debtMs - paidMs) + overMs;
    this.#debtAtMs = nowMs;
    if (overMs > this.#limits.debtMsMax) this.#mayStallUntilMs = nowMs + mayStallForMs;
    if (this.#debtMs <= this.#limits.debtMsMax) return;
    this.delayedFor(this.#limits.delayedForMs);
    this.#debtMs = 0;
  }
}
