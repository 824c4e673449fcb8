/**
 * Scrubs a node's logs in the background: at a low rate it reads every batch of every partition and checks its CRC, so
 * that silent disk corruption is noticed while another replica may still be intact. It never truncates or repairs.
 *
 * Invariants: partitions are read one at a time, never faster than `bytesPerSecondMax`; each corrupt batch is reported
 * once per round; a stop waits for at most one read.
 */
import type { Timer, World } from "@samsa/env";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { LogDirectory } from "../store/log-directory.ts";
import type { DamagedBatch } from "./scrub-partition.ts";

export interface ScrubConfig {
  /** The delay between two rounds; Infinity disables the scrub. */
  readonly intervalMs: number;
  readonly bytesPerSecondMax: number;
}

/** A week between rounds, at a rate that even a slow disk can sustain: 4 MiB per second are 345 GB per day. */
export const defaultScrubConfig: ScrubConfig = {
  intervalMs: 7 * 24 * 3600 * 1000,
  bytesPerSecondMax: 4 * 1024 * 1024,
};

/** The first round starts early, so that nodes that are restarted daily are scrubbed, too. */
const firstRoundAfterMs = 10 * 60 * 1000;
/** The most corrupt batches that are kept per round; further ones are only counted and logged. */
const damagedMax = 1000;

export interface ScrubRoundStatistics {
  readonly partitions: number;
  readonly batches: number;
  readonly bytes: number;
  readonly damagedBatches: number;
  /** At most `damagedMax`. */
  readonly damaged: readonly DamagedBatch[];
}

/** The last corrupt batch of a log. */
export interface DamagedLog extends Pick<DamagedBatch, "topic" | "partition" | "file" | "offset"> {
  /** Where the segment of the batch ends. */
  readonly endOffset: number;
}

const noRound: ScrubRoundStatistics = { partitions: 0, batches: 0, bytes: 0, damagedBatches: 0, damaged: [] };

export class LogScrubber {
  readonly #world: World;
  readonly #directories: readonly LogDirectory[];
  readonly #config: ScrubConfig;
  readonly #throttle: ByteRateThrottle;
  readonly #damageFound: (damage: DamagedBatch) => void;
  readonly #stopped: Promise<void>;
  #stop: () => void = () => {};
  #isStopped = false;
  #timer: Timer | undefined;
  #running: Promise<void> | undefined;
  #rounds = 0;
  #last = noRound;
  readonly #damagedLogs = new WeakMap<PartitionLog, DamagedLog>();

  constructor(
    world: World,
    directories: readonly LogDirectory[],
    config: ScrubConfig,
    damageFound: (damage: DamagedBatch) => void,
  ) {
    this.#world = world;
    this.#directories = directories;
    this.#config = config;
    this.#damageFound = damageFound;
    this.#throttle = new ByteRateThrottle(world.clock, { bytesPerSecond: config.bytesPerSecondMax });
    this.#stopped = new Promise((resolve) => {
      this.#stop = resolve;
    });
    if (config.intervalMs !== Number.POSITIVE_INFINITY) this.#schedule(Math.min(firstRoundAfterMs, config.intervalMs));
  }

  /** The number of completed rounds. */
  get rounds(): number {
    return this.#rounds;
  }

  /** The result of the last completed round. */
  get lastRound(): ScrubRoundStatistics {
    return this.#last;
  }

  /** Leaves out damage that was deleted or truncated since it was found. */
  get damagedLogs(): DamagedLog[] {
    return this.#logs().flatMap((log) => {
      const found = this.#damagedLogs.get(log);
      return found !== undefined && found.endOffset > log.localStartOffset && found.endOffset <= log.logEndOffset
        ? found
        : [];
    });
  }

  #schedule(delayMs: number): void {
    const begin = (): void => {
      this.#running = this.#round().finally(() => {
        if (!this.#isStopped) this.#schedule(this.#config.intervalMs);
      });
    };
    this.#timer = this.#world.clock.setTimer(delayMs, begin, { background: true });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#stop();
    await this.#running;
  }

  async #round(): Promise<void> {
    const startedMs = this.#world.clock.monotonicMs();
    const counts = { partitions: 0, batches: 0, bytes: 0, damagedBatches: 0 };
    const damaged = new Map<string, DamagedBatch>();
    for (const log of this.#logs()) {
      if (this.#isStopped) return;
      counts.partitions++;
      const damagedBefore = counts.damagedBatches;
      await log.scrub({
        wait: (bytes) => this.#wait(bytes),
        isStopped: () => this.#isStopped,
        read: (batches, bytes) => {
          counts.batches += batches;
          counts.bytes += bytes;
        },
        found: (damage, endOffset) => {
          const { topic, partition, file, offset } = damage;
          this.#damagedLogs.set(log, { topic, partition, file, offset, endOffset });
          const location = `${damage.file} ${damage.position}`;
          if (damaged.has(location)) return;
          counts.damagedBatches++;
          if (damaged.size < damagedMax) damaged.set(location, damage);
          this.#report(damage);
        },
      });
      if (counts.damagedBatches === damagedBefore) this.#damagedLogs.delete(log);
    }
    if (this.#isStopped) return;
    this.#rounds++;
    this.#last = { ...counts, damaged: [...damaged.values()] };
    const durationMs = Math.round(this.#world.clock.monotonicMs() - startedMs);
    this.#world.logger.info("logs scrubbed", { ...counts, durationMs });
  }

  /**
   * Returns the logs at the start of the round, without those whose topic has turned the scrub off. Those that are
   * removed meanwhile are closed, and scrubbing them does nothing.
   */
  #logs(): PartitionLog[] {
    const online = this.#directories.filter((directory) => directory.state === "online");
    return online.flatMap((directory) => [...directory.partitions.values()]).filter((log) => log.config.scrubEnable);
  }

  async #wait(bytes: number): Promise<void> {
    const waiting = this.#throttle.take(bytes);
    // A stop does not wait for the throttle.
    if (waiting !== undefined) await Promise.race([waiting, this.#stopped]);
  }

  #report(damage: DamagedBatch): void {
    this.#world.logger.error("corrupt batch in a log: it is not repaired automatically", { ...damage });
    this.#damageFound(damage);
  }
}
