/**
 * Flushes the logs of one directory in the background, so that data reaches the disk steadily instead of in bursts of
 * gigabytes (docs/internals/files.md#steady-writeback).
 *
 * Invariants: one flush at a time, of the log with the most unsynced bytes; no append waits for it; there is no timer,
 * so an idle directory is never synced.
 */
import type { Clock } from "@samsa/env";

export const defaultUnsyncedBytesMax = 256 * 1024 * 1024;
/** Logs with less are left to the kernel and not counted: a sync for each would use up a cloud volume's IOPS. */
const syncBytesMin = 512 * 1024;
/** One log may use this share of the budget. That keeps each sync short. */
const logShare = 1 / 16;
/** The kernel writes a file by itself this long after its first change (`vm.dirty_expire_centisecs`). */
const kernelWritebackMs = 30_000;

export interface FlushedLog {
  /** Must call `forget`, and `done` asynchronously. A failure must fail the directory: Linux reports it only once. */
  flush(done: () => void): void;
}

interface Unsynced {
  bytes: number;
  readonly sinceMs: number;
}

export class SteadyWriteback {
  /** A log is flushed when it has this many unsynced bytes. */
  readonly logBytesMax: number;
  readonly #bytesMax: number;
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #logs = new Map<FlushedLog, Unsynced>();
  /** Those with at least `syncBytesMin`, and the sum of their bytes. */
  readonly #counted = new Map<FlushedLog, Unsynced>();
  #countedBytes = 0;
  #expiredAtMs = 0;
  #isFlushing = false;

  /** Without `bytesMax` nothing is flushed. */
  constructor(clock: Clock, bytesMax = Number.POSITIVE_INFINITY) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
    this.logBytesMax = Math.max(syncBytesMin, bytesMax * logShare);
  }

  /** Without the bytes of running flushes. */
  get unsyncedBytes(): number {
    this.#expire();
    return this.#countedBytes;
  }

  wrote(log: FlushedLog, bytes: number): void {
    let unsynced = this.#logs.get(log);
    if (unsynced === undefined) {
      unsynced = { bytes: 0, sinceMs: this.#clock.monotonicMs() };
      this.#logs.set(log, unsynced);
    }
    const wasCounted = unsynced.bytes >= syncBytesMin;
    unsynced.bytes += bytes;
    if (unsynced.bytes < syncBytesMin) return;
    if (!wasCounted) this.#counted.set(log, unsynced);
    this.#countedBytes += wasCounted ? bytes : unsynced.bytes;
    if (this.#isDue(unsynced.bytes)) this.#flushLargest();
  }

  /** Called when a flush of the log begins, and when it is closed. Returns whether its bytes will keep the disk busy. */
  forget(log: FlushedLog): boolean {
    this.#countedBytes -= this.#counted.get(log)?.bytes ?? 0;
    this.#logs.delete(log);
    return this.#counted.delete(log);
  }

  #isDue(logBytes: number): boolean {
    return logBytes >= this.logBytesMax || this.#countedBytes > this.#bytesMax;
  }

  #expire(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#expiredAtMs < 1000) return;
    this.#expiredAtMs = nowMs;
    for (const [log, { sinceMs }] of this.#logs) {
      if (nowMs - sinceMs < kernelWritebackMs) return;
      this.forget(log);
    }
  }

  #flushLargest(): void {
    if (this.#isFlushing) return;
    this.#expire();
    let largest: FlushedLog | undefined;
    let largestBytes = 0;
    for (const [log, { bytes }] of this.#counted) if (bytes > largestBytes) [largest, largestBytes] = [log, bytes];
    if (largest === undefined || !this.#isDue(largestBytes)) return;
    this.#isFlushing = true;
    largest.flush(() => {
      this.#isFlushing = false;
      this.#flushLargest();
    });
  }
}
