/**
 * Decides whether the disk of a log directory is slow. It uses calls that the node makes anyway: appends, and the
 * checkpoint of the high watermarks, which an idle node writes too.
 *
 * Invariant: a second does not count as slow if the node's own load, a late event loop or the wait for a thread
 * explains its latency.
 */
import { type DiskLatency, slowDiskCallMs, type World } from "@samsa/env";
import type { DirectoryPacing } from "./directory-pacing.ts";

export const latencyCheckIntervalMs = 1000;
const slowChecksMin = 20;
const fastChecksMin = 60;
/** A disk that takes this much is loaded, not slow. The rate is averaged over `rateChecks`. */
const loadedBytesPerSecond = 20_000_000;
const rateChecks = 10;
/** A call needs several threads and turns of the event loop, and a timer is late by only a part of one. */
const waitFactor = 10;
/** If every append takes this long, the next one must not be tried on the event loop. */
const delayedAppendMs = 25;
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
  /** While a ping is in the pool. */
  #pingedMs: number | undefined;
  #pingMs = 0;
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
    const { disk, reserve, writeback } = this.#pacing;
    const nowMs = this.#world.clock.monotonicMs();
    const lateMs = Math.max(0, nowMs - this.#checkedMs - latencyCheckIntervalMs);
    this.#checkedMs = nowMs;
    const waitMs = waitFactor * Math.max(lateMs, this.#poolWaitMs());
    this.#bytesPerSecond += (reserve.writtenBytes - this.#writtenBytes - this.#bytesPerSecond) / rateChecks;
    this.#writtenBytes = reserve.writtenBytes;
    const writes = disk.writes.take();
    const writeMs = this.#latencyMs("writes", writes?.meanMs);
    const syncMs = this.#latencyMs("checkpoints", disk.checkpoints.take()?.meanMs) / syncsPerCheckpoint;
    const latencyMs = Math.max(writeMs, syncMs);
    const isDelayed = latencyMs >= slowDiskCallMs;
    const isExplained = latencyMs - waitMs < slowDiskCallMs || this.#bytesPerSecond >= loadedBytesPerSecond;
    this.#count(!isDelayed ? "fast" : isExplained ? "explained" : "slow");
    if (isDelayed) disk.busyFor(2 * latencyCheckIntervalMs);
    const areAppendsLate = (writes?.quickestMs ?? disk.writes.stalledMs) - waitMs >= delayedAppendMs;
    // In the first slow second, no ping can have shown yet that the pool is full.
    if (areAppendsLate || this.#slowChecks > 1) disk.delayedFor(2 * latencyCheckIntervalMs);
    const slowMs = this.#slowMs(latencyMs);
    const isHanging = disk.writes.stalledMs - (this.current.isHanging ? 0 : waitFactor * lateMs) >= hangingMs;
    disk.verdict = isHanging ? "hanging" : slowMs === null ? undefined : "slow";
    const { unsyncedBytes } = writeback;
    this.current = { path: this.current.path, writeMs, syncMs, unsyncedBytes, slowMs, isDelayed, isHanging };
  }

  #count(second: "fast" | "explained" | "slow"): void {
    if (second === "fast") {
      this.#fastChecks++;
      this.#slowChecks = 0;
    } else if (second === "slow") {
      this.#slowChecks++;
      this.#fastChecks = 0;
    } else {
      this.#slowChecks = Math.max(0, this.#slowChecks - 1);
    }
  }

  /** Returns how long the latest ping has waited for a thread, and sends the next one. */
  #poolWaitMs(): number {
    const { clock, threads } = this.#world;
    if (this.#pingedMs !== undefined) return this.#checkedMs - this.#pingedMs;
    const pingedMs = this.#checkedMs;
    this.#pingedMs = pingedMs;
    threads.ping(() => {
      this.#pingMs = clock.monotonicMs() - pingedMs;
      this.#pingedMs = undefined;
    });
    return this.#pingMs;
  }

  #latencyMs(kind: "writes" | "checkpoints", meanMs: number | undefined): number {
    if (meanMs !== undefined) this.#means[kind] = { ms: meanMs, atMs: this.#checkedMs };
    const { ms, atMs } = this.#means[kind];
    return Math.max(this.#pacing.disk[kind].stalledMs, this.#checkedMs - atMs > meanAgeMsMax ? 0 : ms);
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
