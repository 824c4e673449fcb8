/**
 * Limits the bytes that recovery must scan in one log directory, by taking replay points in the logs with the most
 * (docs/internals/log.md#replay-points).
 *
 * Invariants: one point at a time; no append waits for the budget; there is no timer, so an idle directory is never
 * synced.
 */
import { type Clock, sleep } from "@samsa/env";

export const defaultReplayBytesMax = 1024 * 1024 * 1024;
/** Points are taken from this share of the budget on. The rest is for the appends in the meantime. */
const dueShare = 3 / 4;
/** The checkpoint is written when the new points save this share. */
const roundShare = 1 / 8;
/** The logs are counted again after this share at the earliest, since that visits all of them. */
const recountShare = 1 / 64;
/** A point in a log with fewer bytes is followed by a pause, so that thousands of slow logs leave IOPS for others. */
const smallLogBytes = 512 * 1024;
const smallLogPauseMs = 10;

export interface ReplayedLog {
  readonly replayBytes: number;
  readonly replayPoint: unknown;
  takeReplayPoint(): Promise<void>;
}

export interface ReplayedDirectory {
  logs(): Iterable<ReplayedLog>;
  /** Writes the points of all logs. Never rejects. */
  checkpoint(): Promise<void>;
}

interface Counted {
  readonly log: ReplayedLog;
  readonly bytes: number;
}

export class ReplayBudget {
  /** Until the logs are counted again. Infinite before the start, during the work and after the stop. */
  #bytesLeft = Number.POSITIVE_INFINITY;
  readonly #clock: Clock;
  readonly #bytesMax: number;
  /** Undefined before the start and after the stop. */
  #directory: ReplayedDirectory | undefined;
  #work: Promise<void> = Promise.resolve();

  /** Without `bytesMax` there are no replay points. */
  constructor(clock: Clock, bytesMax = Number.POSITIVE_INFINITY) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  get isEnabled(): boolean {
    return this.#bytesMax !== Number.POSITIVE_INFINITY;
  }

  /** Begins with the logs that recovery has just scanned, so that another crash does not repeat that. */
  start(directory: ReplayedDirectory): void {
    this.#directory = directory;
    this.#work = this.#run(this.#count().filter(({ bytes }) => bytes >= smallLogBytes));
  }

  /** Resolves when no point is being taken. */
  stop(): Promise<void> {
    this.#directory = undefined;
    this.#bytesLeft = Number.POSITIVE_INFINITY;
    return this.#work;
  }

  /** Called when the bytes to scan have grown by at most this many. */
  added(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft > 0) return;
    this.#bytesLeft = Number.POSITIVE_INFINITY;
    // The caller may be in the middle of a change.
    this.#work = new Promise<void>((resolve) => this.#clock.defer(resolve)).then(() => this.#run([]));
  }

  async #run(recovered: Counted[]): Promise<void> {
    let isWorking = true;
    while (isWorking && recovered.length > 0) isWorking = await this.#round(recovered);
    while (this.#directory !== undefined) {
      const logs = this.#count();
      const bytesLeft = this.#bytesMax * dueShare - logs.reduce((sum, { bytes }) => sum + bytes, 0);
      if (bytesLeft > 0 || !isWorking) {
        this.#bytesLeft = Math.max(bytesLeft, this.#bytesMax * recountShare, 1);
        return;
      }
      isWorking = await this.#round(logs);
    }
  }

  /** Returns the logs that have bytes to scan, the largest last. */
  #count(): Counted[] {
    const logs = Array.from(this.#directory?.logs() ?? [], (log) => ({ log, bytes: log.replayBytes }));
    return logs.filter(({ bytes }) => bytes > 0).sort((left, right) => left.bytes - right.bytes);
  }

  /** Takes points in the last logs, and removes those from the list. Returns false if none succeeded, as on a full disk. */
  async #round(logs: Counted[]): Promise<boolean> {
    let savedBytes = 0;
    do {
      const next = logs.pop();
      if (next === undefined || this.#directory === undefined) break;
      const previous = next.log.replayPoint;
      await next.log.takeReplayPoint();
      if (next.log.replayPoint !== previous) savedBytes += next.bytes;
      if (next.bytes < smallLogBytes) await sleep(this.#clock, smallLogPauseMs);
    } while (savedBytes < this.#bytesMax * roundShare);
    if (savedBytes > 0) await this.#directory?.checkpoint();
    return savedBytes > 0;
  }
}
