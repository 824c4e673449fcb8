/** Decides at a start whether the stored replay point of a log still describes its files. */
import type { PartitionLoadContext } from "./load-partition.ts";
import { type ReplayPoint, readReplayPoint, readSnapshotModifiedMs } from "./replay-point.ts";

/** Returns the stored point if recovery may start there. Rejects with `FileSystemError`. */
export async function checkReplayPoint(load: PartitionLoadContext): Promise<ReplayPoint | undefined> {
  const { context, options, segments, epochs } = load;
  const stored = options.replayPoint;
  // A truncation lowers the recovery point first, and an operator may remove it to have everything checked.
  if (stored === undefined || stored.offset > options.recoveryPoint) return undefined;
  const segment = segments.at(segments.floorIndex(stored.baseOffset));
  if (segment?.baseOffset !== stored.baseOffset || !load.snapshots.has(stored.offset)) return undefined;
  // A crash can bring back deleted records without their epochs, which only a scan restores.
  const hasEpoch = stored.leaderEpoch >= 0 && epochs.epochOfOffset(stored.offset - 1) === stored.leaderEpoch;
  if (!hasEpoch && stored.offset > options.logStartOffset) return undefined;
  const found = await readReplayPoint(context, segment, stored);
  const isSame = found?.checksum === stored.checksum && found.snapshotModifiedMs === stored.snapshotModifiedMs;
  return isSame ? stored : undefined;
}

/**
 * After a clean shutdown, returns the stored point if it is at the end of the log. It is checked fully only when
 * recovery needs it. Rejects with `FileSystemError`.
 */
export async function replayPointAtEnd(
  { context, options, segments }: PartitionLoadContext,
  logEndOffset: number,
): Promise<ReplayPoint | undefined> {
  const stored = options.replayPoint;
  const last = segments.at(segments.floorIndex(logEndOffset - 1));
  if (stored?.offset !== logEndOffset) return undefined;
  if (stored.baseOffset !== last?.baseOffset || stored.sizeInBytes !== last.sizeInBytes) return undefined;
  const modifiedMs = await readSnapshotModifiedMs(context, options.directory, logEndOffset);
  return modifiedMs === stored.snapshotModifiedMs ? stored : undefined;
}
