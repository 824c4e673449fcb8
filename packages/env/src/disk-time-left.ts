/**
 * How long the disks of the log directories last. While an object store is unavailable, retention waits, and the disks
 * fill.
 *
 * Invariant: the rate is that of the last ten minutes at most, whichever process fills the disk.
 */
import type { Logger } from "./logger.ts";
import type { World } from "./world.ts";

const windowMs = 600_000;

interface Sample {
  readonly atMs: number;
  readonly usableBytes: number;
}

interface FillingDisk {
  readonly directory: string;
  readonly secondsLeft: number;
}

export interface DiskFullForecastOptions {
  readonly world: Pick<World, "clock" | "files">;
  readonly logger: Logger;
  /** The log directories. */
  readonly directories: () => readonly string[];
  /** What warnings begin with. */
  readonly problem: string;
  /** Logged when a problem that caused a warning has ended. */
  readonly recovery?: string;
}

export class DiskFullForecast {
  readonly #options: DiskFullForecastOptions;
  /** By directory, oldest first. */
  readonly #samples = new Map<string, Sample[]>();
  /** The estimate in the last warning; undefined if there is no problem. */
  #warnedSecondsLeft: number | undefined;

  constructor(options: DiskFullForecastOptions) {
    this.#options = options;
  }

  /** The seconds until the first disk is full at the present rate; undefined while none is filling. */
  get seconds(): number | undefined {
    return this.#first?.secondsLeft;
  }

  /** For example "the disk of /data is full in 3 hours"; undefined while none is filling. */
  get forecast(): string | undefined {
    const first = this.#first;
    return first && `the disk of ${first.directory} is full in ${inWords(first.secondsLeft)}`;
  }

  /** Called regularly. During a problem, warns at once, and whenever half of the remaining time is over. */
  async check({ isFailing }: { readonly isFailing: boolean }): Promise<void> {
    const { logger, problem, recovery } = this.#options;
    await this.#measure();
    const { seconds } = this;
    if (!isFailing) {
      if (this.#warnedSecondsLeft !== undefined && recovery !== undefined) logger.info(recovery);
      this.#warnedSecondsLeft = undefined;
    } else if (seconds !== undefined && seconds <= (this.#warnedSecondsLeft ?? Number.POSITIVE_INFINITY) / 2) {
      this.#warnedSecondsLeft = seconds;
      logger.warn(`${problem}: ${this.forecast}`);
    }
  }

  /** A directory that cannot be read is left out. */
  async #measure(): Promise<void> {
    const { world, directories } = this.#options;
    for (const directory of directories()) {
      const space = await world.files.space(directory).catch(() => undefined);
      if (space === undefined) continue;
      const atMs = world.clock.monotonicMs();
      const recent = (this.#samples.get(directory) ?? []).filter((sample) => atMs - sample.atMs <= windowMs);
      this.#samples.set(directory, [...recent, { atMs, usableBytes: space.usableBytes }]);
    }
  }

  get #first(): FillingDisk | undefined {
    let first: FillingDisk | undefined;
    for (const [directory, samples] of this.#samples) {
      const [oldest] = samples;
      const newest = samples.at(-1);
      if (oldest === undefined || newest === undefined || newest.usableBytes >= oldest.usableBytes) continue;
      const bytesPerMs = (oldest.usableBytes - newest.usableBytes) / (newest.atMs - oldest.atMs);
      const secondsLeft = newest.usableBytes / bytesPerMs / 1000;
      if (first === undefined || secondsLeft < first.secondsLeft) first = { directory, secondsLeft };
    }
    return first;
  }
}

export interface DiskUsage {
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** The size of the node's logs on the disk. */
  readonly logBytes: number;
  /** Null unless the disk is filling. */
  readonly secondsLeft: number | null;
}

/**
 * Whether somebody should make room. The shares refer to the space that the node can use, its logs and the free space,
 * because a large disk that is mostly filled by other programs has enough room for a small node.
 */
export function isDiskSpaceLow({ totalBytes, usableBytes, logBytes, secondsLeft }: DiskUsage): boolean {
  const freeShare = usableBytes / (usableBytes + logBytes);
  if (freeShare < 0.15 || usableBytes < Math.min(2 ** 30, totalBytes / 10)) return true;
  return freeShare < 0.5 && secondsLeft !== null && secondsLeft < 86_400;
}

const units = [
  { name: "days", seconds: 86_400 },
  { name: "hours", seconds: 3600 },
] as const;

/** Returns for example "3 hours". */
function inWords(seconds: number): string {
  const unit = units.find((each) => seconds >= 2 * each.seconds) ?? { name: "minutes", seconds: 60 };
  return `${Math.floor(seconds / unit.seconds)} ${unit.name}`;
}
