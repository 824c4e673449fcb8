/**
 * A key moves to another partition when its topic gets more partitions. A deletion leaves no trace in the table, so if it
 * were applied before the key's records in the old partition, these would bring the row back. A record with unchanged
 * values would get outdated ones.
 *
 * Invariant: such a record is applied only when each other partition has been read up to its timestamp, or to the end.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { placeholderFieldNames } from "./unchanged-values.ts";

interface Read {
  readonly records: readonly DecodedRecord[];
  /** The next offset of each partition that was read. */
  readonly offsets: ReadonlyMap<number, number>;
}

type WaitingRecord = Pick<DecodedRecord, "offset" | "timestampMs">;

export class CrossPartitionRecordOrderer {
  /** The partitions that are far ahead of the others, each with its next record. It only saves reads. */
  #paused = new Map<number, WaitingRecord>();

  /** Returns the partitions to read. */
  readable<Position extends { readonly offset: number }>(
    behind: ReadonlyMap<number, Position>,
  ): ReadonlyMap<number, Position> {
    this.#paused = new Map(
      [...this.#paused].filter(([partition, { offset }]) => behind.get(partition)?.offset === offset),
    );
    if (this.#paused.size === behind.size) this.#paused.clear();
    return new Map([...behind].filter(([partition]) => !this.#paused.has(partition)));
  }

  /**
   * Ends each partition's records before the first one that must wait. `ends`: the end offsets in the topic. Returns
   * undefined if all wait for a paused partition; then the next read has all partitions.
   */
  cut({ records, offsets }: Read, ends: ReadonlyMap<number, number>): Read | undefined {
    const reachedMs = earliestReachedMs({ records, offsets }, ends);
    const horizonMs = Math.min(reachedMs, ...Array.from(this.#paused.values(), ({ timestampMs }) => timestampMs));
    const waiting = new Map<number, WaitingRecord>();
    const kept = records.filter((record) => {
      const { partition, offset, timestampMs } = record;
      if (!waiting.has(partition) && timestampMs > horizonMs && dependsOnEarlierRecords(record))
        waiting.set(partition, { offset, timestampMs });
      return !waiting.has(partition);
    });
    if (kept.length === 0 && waiting.size > 0 && this.#paused.size > 0) {
      this.#paused.clear();
      return undefined;
    }
    // Partitions at about the same time are read together: if they took turns, each commit would end at the next deletion.
    const advanced = new Set(kept.map(({ partition }) => partition));
    this.#paused = new Map(
      [...this.#paused, ...waiting].filter(
        ([partition, { timestampMs }]) => !advanced.has(partition) && timestampMs > reachedMs,
      ),
    );
    const waitingOffsets = Array.from(waiting, ([partition, { offset }]) => [partition, offset] as const);
    return { records: kept, offsets: new Map([...offsets, ...waitingOffsets]) };
  }
}

/** The time up to which all of these partitions have been read; infinite if they have no more records. */
function earliestReachedMs({ records, offsets }: Read, ends: ReadonlyMap<number, number>): number {
  const reachedMs = new Map<number, number>();
  for (const [partition, offset] of offsets)
    if (offset < (ends.get(partition) ?? 0)) reachedMs.set(partition, Number.NEGATIVE_INFINITY);
  for (const { partition, timestampMs } of records)
    if (timestampMs > (reachedMs.get(partition) ?? timestampMs)) reachedMs.set(partition, timestampMs);
  return Math.min(...reachedMs.values());
}

function dependsOnEarlierRecords(record: DecodedRecord): boolean {
  const { isTruncation, isTombstone, key } = record;
  return isTruncation === true || (isTombstone === true && key !== null) || placeholderFieldNames(record).length > 0;
}
