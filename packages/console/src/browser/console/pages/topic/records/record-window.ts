/**
 * The loaded part of a topic: consecutive records, with the positions at both ends from which more can be loaded. When
 * it grows at one end it drops records at the other, so its size stays bounded.
 */

import type { RecordPage } from "../../../../../server/operations/records/read-records.ts";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { isDeletedRecord, type PartitionOffsetRanges } from "./rows.ts";

/** Enough to scroll back a little without loading again. */
export const windowRecordsMax = 2000;

export interface LoadedRecordWindow {
  /** In log order. */
  readonly records: readonly RecordDto[];
  /** The number of the first record, counted from the first one that was loaded. Older records have smaller numbers. */
  readonly serial: number;
  /** The positions from which older records are loaded. */
  readonly older: readonly PartitionPosition[];
  /** The positions from which newer records are loaded. */
  readonly newer: readonly PartitionPosition[];
  readonly isAtStart: boolean;
  readonly isAtEnd: boolean;
}

export function emptyRecordWindow(at: readonly PartitionPosition[]): LoadedRecordWindow {
  return { records: [], serial: 0, older: at, newer: at, isAtStart: false, isAtEnd: false };
}

export function addOlderRecords(window: LoadedRecordWindow, page: RecordPage): LoadedRecordWindow {
  const all = [...page.records, ...window.records];
  const forgotten = all.slice(windowRecordsMax);
  return {
    records: all.slice(0, windowRecordsMax),
    serial: window.serial - page.records.length,
    older: page.next,
    // Each partition continues with the first of its dropped records.
    newer: window.newer.map((position) => {
      const first = forgotten.find(({ partition }) => partition === position.partition);
      return first === undefined ? position : { partition: position.partition, offset: first.offset };
    }),
    isAtStart: page.isAtEnd,
    isAtEnd: window.isAtEnd && forgotten.length === 0,
  };
}

export function addNewerRecords(window: LoadedRecordWindow, page: RecordPage): LoadedRecordWindow {
  const all = [...window.records, ...page.records];
  const forgotten = all.slice(0, Math.max(0, all.length - windowRecordsMax));
  return {
    records: all.slice(forgotten.length),
    serial: window.serial + forgotten.length,
    older: window.older.map((position) => {
      const last = forgotten.findLast(({ partition }) => partition === position.partition);
      return last === undefined ? position : { partition: position.partition, offset: last.offset + 1 };
    }),
    newer: page.next,
    isAtStart: window.isAtStart && forgotten.length === 0,
    isAtEnd: page.isAtEnd,
  };
}

/** Removes the records before the start of their partitions. The remaining ones count as the newest of the window. */
export function withoutDeletedRecords(window: LoadedRecordWindow, bounds: PartitionOffsetRanges): LoadedRecordWindow {
  const records = window.records.filter((record) => !isDeletedRecord(bounds, record));
  if (records.length === window.records.length) return window;
  const newer = window.newer.map(({ partition, offset }) => ({
    partition,
    offset: Math.max(offset, bounds.get(partition)?.start ?? 0),
  }));
  const isAtStart = window.older.every(({ partition, offset }) => offset <= (bounds.get(partition)?.start ?? offset));
  const serial = window.serial + window.records.length - records.length;
  return { ...window, records, serial, newer, isAtStart: window.isAtStart || isAtStart };
}
