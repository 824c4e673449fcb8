/**
 * Stops a task that is far ahead of a partition with a backlog. Its windows could not close before that has caught up,
 * so the state would grow with the backlog.
 *
 * The task of the slowest partition is never ahead of its own commit, so one task always continues.
 */

/** The task's time is sampled this often within the limit. */
const samples = 8;

export class LeadLimit {
  /** The smallest watermark of the partitions with a backlog; infinite if there is none, and -1 until that is known. */
  backlogTimeMs = -1;
  readonly #recordsPerSample: number;
  readonly #timeMs: () => number;
  /** The oldest comes first. */
  readonly #timesMs: number[] = Array(samples + 1).fill(-1);
  #records = 0;

  constructor(recordsMax: number, timeMs: () => number) {
    this.#recordsPerSample = Math.ceil(recordsMax / samples);
    this.#timeMs = timeMs;
  }

  get isReached(): boolean {
    return (this.#timesMs[0] ?? -1) > this.backlogTimeMs;
  }

  countRecord(): void {
    if (++this.#records % this.#recordsPerSample !== 0) return;
    this.#timesMs.shift();
    this.#timesMs.push(this.#timeMs());
  }
}
