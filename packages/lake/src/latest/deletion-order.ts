/**
 * A key moves to another partition when its topic gets more partitions. A deletion leaves no trace in the table, so if it
 * were applied before the key's records in the old partition, these would bring the row back.
 *
 * Invariant: a deletion is applied only when each other partition has been read up to its timestamp, or to the end.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";

interface Read {
  readonly records: readonly DecodedRecord[];
  /** The next offset of each partition that was read. */
  readonly offsets: ReadonlyMap<number, number>;
}

type Deletion = Pick<DecodedRecord, "offset" | "timestampMs">;

export class TombstoneTimestamps {
  /** The deletion at which a partition waits. It only saves reads. */
  #waiting = new Map<number, Deletion>();

  /** Returns the partitions to read. Of those that wait, only the earliest can continue, so each commit makes progress. */
  readable<Position extends { readonly offset: number }>(
    behind: ReadonlyMap<number, Position>,
  ): ReadonlyMap<number, Position> {
    const waiting = [...this.#waiting].filter(([partition, { offset }]) => behind.get(partition)?.offset === offset);
    this.#waiting = new Map(waiting.toSorted(([, one], [, other]) => one.timestampMs - other.timestampMs).slice(1));
    return new Map([...behind].filter(([partition]) => !this.#waiting.has(partition)));
  }

  /** Ends each partition's records before its first deletion that is too early. `ends`: the end offsets in the topic. */
  cut({ records, offsets }: Read, ends: ReadonlyMap<number, number>): Read {
    const reachedMs = new Map<number, number>();
    for (const [partition, offset] of offsets)
      if (offset < (ends.get(partition) ?? 0)) reachedMs.set(partition, Number.NEGATIVE_INFINITY);
    for (const { partition, timestampMs } of records)
      if (timestampMs > (reachedMs.get(partition) ?? timestampMs)) reachedMs.set(partition, timestampMs);
    const waitingMs = Array.from(this.#waiting.values(), ({ timestampMs }) => timestampMs);
    const horizonMs = Math.min(...reachedMs.values(), ...waitingMs);
    const next = new Map(offsets);
    const kept = records.filter(({ partition, offset, timestampMs, isTombstone, isTruncation, key }) => {
      if (this.#waiting.has(partition)) return false;
      const isDeletion = isTruncation === true || (isTombstone === true && key !== null);
      if (!isDeletion || timestampMs <= horizonMs) return true;
      this.#waiting.set(partition, { offset, timestampMs });
      next.set(partition, offset);
      return false;
    });
    return { records: kept, offsets: next };
  }
}
