/**
 * Decides whether the disk of a log directory is slow. It uses calls that the node makes anyway: appends, and the
 * checkpoint of the high watermarks, which an idle node writes too.
 *
 * Invariant: a second does not count as slow if the node's own load or a late event loop explains its latency.
 */
import { type DiskLatency, slowDiskCallMs, type World } from "@samsa/env";
import type { DirectoryPacing } from "./directory-pacing.ts";

export const latencyCheckIntervalMs = 1000;
const slowChecksMin = 20;
const fastChecksMin = 60;
/** A disk that takes this much is loaded, not slow. The rate is averaged over `rateChecks`. */
const loadedBytesPerSecond = 20_000_000;
const rateChecks = 10;
/** A call needs several turns of the event loop, and a timer is late by only a part of one. */
const loopDelayFactor = 10;
/** Of the file and of its directory. */
const syncsPerCheckpoint = 2;
/** A mean counts until the next call ends, but not longer than this. */
const meanAgeMsMax = 10_000;
/** A disk hangs if no append has ended for this long. */
const hangingMs = 10_000;

export class DiskLatencyMonitor {
  current: DiskLatency;
  readonly #world: World;
  readonly #pacing: DirectoryPacing;
  readonly #means = { writes: { ms: 0, atMs: 0 }, checkpoints: { ms: 0, atMs: 0 } };
  #checkedMs: number;
  #writtenBytes = 0;
  #bytesPerSecond = 0;
  #slowChecks = 0;
  #fastChecks = 0;

  constructor(world: World, path: string, pacing: DirectoryPacing) {
    this.#world = world;
    this.#pacing = pacing;
    this.#checkedMs = world.clock.monotonicMs();
    this.current = { path, writeMs: 0, syncMs: 0, unsyncedBytes: 0, slowMs: null, isDelayed: false, isHanging: false };
  }

  /** Must be called by a timer, `latencyCheckIntervalMs` after the previous call. */
  check(): void {
    const { pace, reserve, writeback } = this.#pacing;
    const nowMs = this.#world.clock.monotonicMs();
    const loopDelayMs = loopDelayFactor * Math.max(0, nowMs - this.#checkedMs - latencyCheckIntervalMs);
    this.#checkedMs = nowMs;
    this.#bytesPerSecond += (reserve.writtenBytes - this.#writtenBytes - this.#bytesPerSecond) / rateChecks;
    this.#writtenBytes = reserve.writtenBytes;
    const writeMs = this.#latencyMs("writes");
    const syncMs = this.#latencyMs("checkpoints") / syncsPerCheckpoint;
    const latencyMs = Math.max(writeMs, syncMs);
    const isDelayed = latencyMs >= slowDiskCallMs;
    if (isDelayed) pace.busyFor(2 * latencyCheckIntervalMs);
    const isExplained = latencyMs - loopDelayMs < slowDiskCallMs || this.#bytesPerSecond >= loadedBytesPerSecond;
    this.#slowChecks = isDelayed ? Math.max(0, this.#slowChecks + (isExplained ? -1 : 1)) : 0;
    if (!isDelayed) this.#fastChecks++;
    else if (!isExplained) this.#fastChecks = 0;
    const { path } = this.current;
    const { unsyncedBytes } = writeback;
    const isHanging = pace.writes.stalledMs - (this.current.isHanging ? 0 : loopDelayMs) >= hangingMs;
    this.current = { path, writeMs, syncMs, unsyncedBytes, slowMs: this.#slowMs(latencyMs), isDelayed, isHanging };
  }

  #latencyMs(kind: "writes" | "checkpoints"): number {
    const calls = this.#pacing.pace[kind];
    const takenMs = calls.takeMeanMs();
    if (takenMs !== undefined) this.#means[kind] = { ms: takenMs, atMs: this.#checkedMs };
    const { ms, atMs } = this.#means[kind];
    return Math.max(calls.stalledMs, this.#checkedMs - atMs > meanAgeMsMax ? 0 : ms);
  }

  #slowMs(latencyMs: number): number | null {
    const { path, slowMs } = this.current;
    const { logger } = this.#world;
    if (this.#slowChecks >= slowChecksMin) {
      if (slowMs === null) logger.warn(`The disk of ${path} is slow: a call takes ${Math.round(latencyMs)} ms`);
      return Math.round(latencyMs);
    }
    if (slowMs === null || this.#fastChecks < fastChecksMin) return slowMs;
    logger.info(`The disk of ${path} is fast again`);
    return null;
  }
}
