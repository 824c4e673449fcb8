/**
 * Searches by time in the part of a partition that is only in the object store. The functions reject with
 * `ObjectStoreError`, `UnreadableObjectError` or `ProtocolError`.
 */
import type { Int64 } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { lookUpOffsetBeforeTimestamp } from "../layout/segment-indexes.ts";
import type { RemoteSegment } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { findStartPosition, readBatchHeader, retryUntilCacheLoaded } from "./segment-batches.ts";
import { RemoteSegmentReader, type SegmentStoreOptions } from "./stored-segment.ts";

export interface TimestampedOffset {
  readonly offset: number;
  readonly timestamp: Int64;
  readonly leaderEpoch: number;
}

/** Finds the first record with at least this timestamp. */
export async function findRemoteOffsetByTimestamp(
  options: SegmentStoreOptions,
  partition: RemotePartition,
  timestamp: Int64,
): Promise<TimestampedOffset | undefined> {
  for (const segment of onlyRemote(partition)) {
    if (segment.maxTimestamp < timestamp) continue;
    const found = await firstIn(new RemoteSegmentReader(options, partition, segment), partition, {
      timestamp,
      offset: 0,
    });
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Finds the first record with the largest timestamp, if that is at least `timestampMin`. */
export async function findRemoteOffsetOfMaxTimestamp(
  options: SegmentStoreOptions,
  partition: RemotePartition,
  timestampMin: Int64,
): Promise<TimestampedOffset | undefined> {
  const newestFirst = onlyRemote(partition).sort((one, other) => Number(other.maxTimestamp) - Number(one.maxTimestamp));
  let best: TimestampedOffset | undefined;
  for (const segment of newestFirst) {
    const timestamp =
      best === undefined ? timestampMin : segment.startOffset < best.offset ? best.timestamp : after(best.timestamp);
    if (segment.maxTimestamp < timestamp) continue;
    best = (await newestIn(new RemoteSegmentReader(options, partition, segment), partition, timestamp)) ?? best;
  }
  return best;
}

async function newestIn(
  stored: RemoteSegmentReader,
  partition: RemotePartition,
  timestampMin: Int64,
): Promise<TimestampedOffset | undefined> {
  let newest = await firstIn(stored, partition, { timestamp: stored.segment.maxTimestamp, offset: 0 });
  if (newest !== undefined) return newest;
  // The log does not have the segment's newest record: it is below the start, or an unclean election has dropped it.
  for (;;) {
    const timestamp = newest === undefined ? timestampMin : after(newest.timestamp);
    const newer = await firstIn(stored, partition, { timestamp, offset: newest?.offset ?? 0 });
    if (newer === undefined) return newest;
    newest = newer;
  }
}

function after(timestamp: Int64): Int64 {
  return typeof timestamp === "number" ? timestamp + 1 : timestamp + 1n;
}

function onlyRemote({ log, remote }: RemotePartition): RemoteSegment[] {
  const { logStartOffset, localStartOffset } = log;
  return remote
    .readable(log)
    .filter(({ startOffset, endOffset }) => startOffset < localStartOffset && endOffset >= logStartOffset);
}

/** All records below `offset` are older than `timestamp`. */
async function firstIn(
  stored: RemoteSegmentReader,
  { log }: RemotePartition,
  { timestamp, offset }: { readonly timestamp: Int64; readonly offset: number },
): Promise<TimestampedOffset | undefined> {
  const { segment } = stored;
  const head = await retryUntilCacheLoaded(() => stored.head());
  const fromOffset = Math.max(offset, log.logStartOffset, lookUpOffsetBeforeTimestamp(head.indexes, timestamp));
  let position = await retryUntilCacheLoaded(() => findStartPosition(stored, head, fromOffset));
  while (position < segment.sizeInBytes) {
    const from = position;
    const header = await retryUntilCacheLoaded(() => readBatchHeader(stored, head, from));
    if (recordBatch.baseOffset(header, 0) > segment.endOffset) break;
    position += recordBatch.sizeInBytes(header, 0);
    const isNewEnough = recordBatch.magic(header, 0) !== 2 || recordBatch.maxTimestamp(header, 0) >= timestamp;
    if (!isNewEnough) continue;
    const end = position;
    const found = await log.findInRemoteBatch(
      await retryUntilCacheLoaded(() => stored.bytes(head, from, end)),
      timestamp,
    );
    if (found !== undefined) return found;
  }
  return undefined;
}
