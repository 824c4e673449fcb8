/** Where a tiered log has to start: after the segments that retention removes, and after those that are deleted. */
import type { PartitionLog, SegmentDescription } from "@samsa/log";
import { type RemoteLog, sharedPart } from "../metadata/remote-log.ts";
import { remoteSegmentState } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";

/**
 * Returns the end offset (exclusive) of the oldest segments that are over `retention.ms` or `retention.bytes`, and that
 * nobody holds. `local`: the segments in the log's files.
 */
export function endOffsetOfExpiredSegments(
  { log, remote }: RemotePartition,
  local: readonly SegmentDescription[],
  nowMs: number,
): number {
  const { config, heldFrom, logStartOffset } = log;
  if (!config.cleanupDelete) return 0;
  const segments = remote.readable(log).filter(({ endOffset }) => endOffset >= logStartOffset);
  const lastCopied = segments.at(-1)?.endOffset ?? -1;
  const all = [...segments, ...local.filter(({ baseOffset }) => baseOffset > lastCopied)];
  let excess = all.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, -config.retentionBytes);
  let expired = 0;
  for (const { endOffset, maxTimestamp, createdMs, sizeInBytes } of segments) {
    // The time of the copy is the closest to the arrival that remote storage knows.
    const newestMs = config.agesFromArrival ? Math.max(Number(maxTimestamp), createdMs) : Number(maxTimestamp);
    const isOld = nowMs >= config.retentionResumeMs && nowMs - newestMs > config.retentionMs;
    if (endOffset >= heldFrom || (!isOld && excess < sizeInBytes)) break;
    excess -= sizeInBytes;
    expired = endOffset + 1;
  }
  return expired;
}

interface LogWithCopies {
  readonly log: Pick<PartitionLog, "logStartOffset" | "localStartOffset" | "logEndOffset" | "leaderEpochs">;
  readonly remote: RemoteLog;
}

/**
 * Returns the offset below which the records were deleted. It is above the log start offset if this replica has missed
 * a deletion, because it was away or has crashed.
 *
 * Segments that are unreadable for another reason, such as a lost file of leader epochs or lost records in
 * `__remote_log_metadata`, do not count: a higher start would hide the damage, and delete their objects.
 */
export function firstRetainedRemoteOffset({ log, remote }: LogWithCopies): number {
  const readableFrom = remote.startBefore(log.localStartOffset, log);
  if (readableFrom <= log.logStartOffset) return log.logStartOffset;
  const { deletedUpTo } = remote;
  let firstKnown = log.leaderEpochs[0]?.startOffset ?? log.logEndOffset;
  for (const { state, startOffset, endOffset } of remote.all)
    if (state === remoteSegmentState.copied && endOffset >= deletedUpTo) firstKnown = Math.min(firstKnown, startOffset);
  const start = Math.min(readableFrom, Math.max(deletedUpTo, firstKnown));
  // Copies that are newer than the deletion were not deleted by it.
  const again = [...remote.copiedAgain].filter(
    ({ startOffset, endOffset }) => startOffset < start && endOffset >= log.logStartOffset,
  );
  const lacksEpochs = again.some(
    (copy) => (sharedPart(copy, log.leaderEpochs)?.endOffset ?? -1) < Math.min(copy.endOffset, start - 1),
  );
  // A deletion explains no gap above its end.
  const isDamaged = lacksEpochs || (again.length > 0 && readableFrom > start);
  return isDamaged ? log.logStartOffset : start;
}
