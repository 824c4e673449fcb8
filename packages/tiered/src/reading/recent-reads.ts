/**
 * The last read of each reader of the object store, to find those who read in order. A consumer of several partitions is a
 * reader of each.
 */
import type { Clock } from "@samsa/env";

/** A reader that has not continued for so long has left. */
const expiresMs = 30_000;
const readsMax = 1000;

export interface RecentRemoteRead {
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  /** Exclusive. */
  readonly endOffset: number;
}

interface RecentRead extends RecentRemoteRead {
  readonly atMs: number;
  /** The number of reads in order before it. */
  readonly streak: number;
}

export class RecentRemoteReads {
  readonly #clock: Clock;
  /** The oldest first. */
  #reads: readonly RecentRead[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get readersInOrder(): number {
    return this.#reads.filter(({ streak }) => streak > 0).length;
  }

  /** Returns the number of earlier reads that it continues. Share groups continue within the last one. */
  add(read: RecentRemoteRead): number {
    const atMs = this.#clock.monotonicMs();
    const recent = this.#reads.filter((each) => each.atMs > atMs - expiresMs).slice(-readsMax);
    const before = recent.find(
      ({ topicId, partition, offset, endOffset }) =>
        partition === read.partition && offset <= read.offset && read.offset <= endOffset && topicId === read.topicId,
    );
    const streak = before === undefined ? 0 : before.streak + 1;
    this.#reads = [...recent.filter((each) => each !== before), { ...read, atMs, streak }];
    return streak;
  }
}
