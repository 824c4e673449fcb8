/**
 * Follows partitions as they grow. Only a bounded number of records is read: a reader that falls too far behind skips
 * to the newest ones.
 */

import type { ConsumedPartitionState, RawRecord } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import type { ConsoleContext } from "../context.ts";
import { RandomAccessReader, type RandomAccessReaderOptions } from "./random-access-reader.ts";
import { prefetchRecordSchemas } from "./record-schemas.ts";
import { type PartitionPosition, type RecordDto, toRecordDto } from "./to-record-dto.ts";
import { loadKeyWindows } from "./windowed-keys.ts";

/** The page gets at most this many records at a time. */
const liveRecordsMax = 500;
const pauseMs = 100;
const bufferBytes = 16 * 1024 * 1024;
const fetchPartitionBytesMax = 256 * 1024;
const waitMsMax = 500;

export interface TailedRecords {
  readonly records: readonly RecordDto[];
  /** The number of offsets that were skipped because the log grows too fast. */
  readonly skipped: number;
}

/** Keeps the newest records of both. */
export function mergeTailedRecords(older: TailedRecords, newer: TailedRecords): TailedRecords {
  const all = [...older.records, ...newer.records];
  const left = Math.max(0, all.length - liveRecordsMax);
  return { records: all.slice(left), skipped: older.skipped + newer.skipped + left };
}

export interface FollowRecordsOptions extends RandomAccessReaderOptions {
  readonly from: readonly PartitionPosition[];
  readonly signal: AbortSignal;
}

export async function followRecords(
  context: ConsoleContext,
  { from, ...options }: FollowRecordsOptions,
  push: (state: TailedRecords) => void,
): Promise<void> {
  const { topic, isolation = "read_committed", signal } = options;
  // Rejects immediately if the topic does not exist.
  const bounds = await new RandomAccessReader(context, options).bounds(from.map(({ partition }) => partition));
  let arrived = Promise.withResolvers<void>();
  const failures: unknown[] = [];
  const lost = new Set<ConsumedPartitionState>();
  const notice = (): void => arrived.resolve();
  const reader = context.kafka.partitionReader(
    { isolation, bufferBytes, fetchPartitionBytesMax, fetchWaitMsMax: waitMsMax },
    {
      arrived: notice,
      outOfRange: (partition) => {
        lost.add(partition);
        notice();
      },
      failed: (error) => {
        failures.push(error);
        notice();
      },
    },
  );
  signal.addEventListener("abort", notice);
  try {
    const states = from.map(({ partition, offset }) =>
      reader.add({ topic, partition, offset: Math.max(offset, bounds.get(partition)?.start ?? 0) }),
    );
    while (!signal.aborted) {
      await arrived.promise;
      arrived = Promise.withResolvers();
      if (failures.length > 0) throw failures[0];
      await findAgain(context, options, lost);
      const newest = takeNewest(states, isolation === "read_committed");
      await prefetchRecordSchemas(
        context,
        newest.records.map(({ record }) => record),
      );
      const windowOf = await loadKeyWindows(context, topic, newest.records);
      const records = newest.records.map(({ partition, record }) =>
        toRecordDto(partition, record, context.schemas, windowOf),
      );
      const taken = { records, skipped: newest.skipped };
      if (taken.records.length > 0 || taken.skipped > 0) push(taken);
      reader.wake();
      await sleep(context.clock, pauseMs);
    }
  } finally {
    signal.removeEventListener("abort", notice);
    reader.close();
  }
}

/** The records at these positions were deleted, or the topic was created again. */
async function findAgain(
  context: ConsoleContext,
  options: RandomAccessReaderOptions,
  lost: Set<ConsumedPartitionState>,
): Promise<void> {
  if (lost.size === 0) return;
  const partitions = [...lost];
  lost.clear();
  const bounds = await new RandomAccessReader(context, options).bounds(partitions.map(({ partition }) => partition));
  for (const state of partitions) state.seek(bounds.get(state.partition)?.start ?? 0);
}

interface TakenRecord {
  readonly partition: number;
  readonly record: RawRecord;
  /** The latest timestamp in the partition so far, which preserves the order if timestamps decrease. */
  readonly timeMs: number;
}

function takeNewest(states: readonly ConsumedPartitionState[], isReadCommitted: boolean) {
  const taken: TakenRecord[] = [];
  let skipped = 0;
  for (const state of states) {
    const { partition } = state;
    let timeMs = Number.NEGATIVE_INFINITY;
    while (state.hasReady) {
      const record = state.take();
      if (record === undefined) continue;
      timeMs = Math.max(timeMs, record.timestamp);
      taken.push({ partition, record, timeMs });
    }
    const { fetchOffset = 0, lastStableOffset, highWatermark } = state;
    const end = isReadCommitted ? lastStableOffset : highWatermark;
    const tooFar = end - liveRecordsMax - fetchOffset;
    if (tooFar <= 0) continue;
    state.seek(fetchOffset + tooFar);
    skipped += tooFar;
  }
  taken.sort((a, b) => a.timeMs - b.timeMs);
  const newest = taken.slice(-liveRecordsMax);
  return { records: newest, skipped: skipped + taken.length - newest.length };
}
