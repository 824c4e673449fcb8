/**
 * Finds the offsets that programs send all the time. A reset of a group is the same request as the commit of a consumer
 * that assigns its own partitions, and streams and queues trim their topics with DeleteRecords.
 *
 * Invariant: the first requests of a connection, those after a pause, and those that lower an offset are never periodic.
 */
import { BoundedMap, type Clock } from "@samsa/env";

const recordedInARowMax = 10;
const pauseMs = 10 * 60_000;
const entriesMax = 20_000;

export class PeriodicOffsets {
  readonly #clock: Clock;
  readonly #series = new BoundedMap<string, { readonly count: number; readonly lastMs: number }>(entriesMax);
  readonly #offsets = new BoundedMap<string, number>(entriesMax);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes a request, and returns whether it continues a long series. `key` names its connection and its subject. */
  continuesSeries(key: string, offsets: readonly (readonly [partition: number, offset: number])[]): boolean {
    const nowMs = this.#clock.monotonicMs();
    const last = this.#series.get(key);
    const count = last === undefined || nowMs - last.lastMs > pauseMs ? 1 : last.count + 1;
    this.#series.set(key, { count, lastMs: nowMs });
    const isRewind = offsets.some(([partition, offset]) => offset < (this.#offsets.get(`${key} ${partition}`) ?? 0));
    for (const [partition, offset] of offsets) this.#offsets.set(`${key} ${partition}`, offset);
    return count > recordedInARowMax && !isRewind;
  }
}
