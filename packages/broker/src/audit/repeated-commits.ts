/**
 * Merges repeated commits from outside a group into one event. A reset of a group is the same request as the commit of a
 * consumer that assigns its own partitions, or of a standby, which may come every second.
 *
 * Invariant: each commit is recorded, at once or in a merged event. One that lowers an offset is never merged.
 */
import type { Clock, Timer } from "@samsa/env";

export type PartitionOffsets = ReadonlyMap<number, number>;

type MergedRecorder = (offsets: PartitionOffsets, count: number) => void;

interface Series {
  readonly offsets: Map<number, number>;
  readonly record: MergedRecorder;
  count: number;
  merged: number;
}

const recordedInARowMax = 10;
const flushIntervalMs = 3_600_000;
const partitionsMax = 50_000;

export class RepeatedCommits {
  readonly #clock: Clock;
  readonly #series = new Map<string, Series>();
  #partitions = 0;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns false if the caller must record the commit now. `key` names its connection, subject and result. */
  merge(key: string, offsets: PartitionOffsets, record: MergedRecorder): boolean {
    if (this.#partitions >= partitionsMax) this.flush();
    this.#timer ??= this.#clock.setTimer(flushIntervalMs, () => this.flush(), { background: true });
    const series = this.#series.get(key) ?? { offsets: new Map(), record, count: 0, merged: 0 };
    this.#series.set(key, series);
    const isRewind = [...offsets].some(([partition, offset]) => offset < (series.offsets.get(partition) ?? offset));
    const isMerged = ++series.count > recordedInARowMax && !isRewind;
    if (isMerged) series.merged++;
    else recordMerged(series);
    this.#partitions -= series.offsets.size;
    for (const [partition, offset] of offsets) series.offsets.set(partition, offset);
    this.#partitions += series.offsets.size;
    return isMerged;
  }

  /** Records the merged commits, and forgets the series that have none. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const [key, series] of this.#series) {
      if (series.merged === 0 || this.#partitions > partitionsMax / 2) {
        this.#series.delete(key);
        this.#partitions -= series.offsets.size;
      }
      recordMerged(series);
    }
  }
}

function recordMerged(series: Series): void {
  if (series.merged > 0) series.record(series.offsets, series.merged);
  series.merged = 0;
}
