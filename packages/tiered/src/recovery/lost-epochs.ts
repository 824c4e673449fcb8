/**
 * Finds the leader epochs that a log's checkpoint has lost. Without them, its remote segments are unreadable.
 *
 * A log's files are deleted only after they were copied. So if all copies of those offsets agree, they are the log's own.
 */
import type { PartitionLog } from "@samsa/log";
import { type RemoteLog, sharedPart } from "../metadata/remote-log.ts";
import { remoteSegmentState, type SegmentEpoch } from "../metadata/remote-segment.ts";
import { historyOf } from "./lost-log.ts";

type LocalLog = Pick<PartitionLog, "logStartOffset" | "localStartOffset" | "leaderEpochs">;

/**
 * Returns all epochs of the log, with those below its files taken from the copies. Returns undefined if none is missing,
 * or if the copies have a gap, contradict each other or contradict the log.
 */
export function restoredLeaderEpochs(remote: RemoteLog, log: LocalLog): SegmentEpoch[] | undefined {
  const { logStartOffset, localStartOffset: to } = log;
  if (remote.startBefore(to, log) <= logStartOffset) return undefined;
  const copies = [...remote.all].filter(
    ({ state, startOffset, endOffset }) =>
      state === remoteSegmentState.copied && endOffset >= logStartOffset && startOffset < to,
  );
  // The log may have missed a deletion. Deleted segments may also have been copied again, and then they count.
  const firstKept = copies.reduce((first, { startOffset }) => Math.min(first, startOffset), remote.deletedUpTo);
  const from = Math.max(logStartOffset, firstKept);
  if (remote.startBefore(to, log) <= from) return undefined;
  const copied = epochsFrom(historyOf(copies), from).filter(({ startOffset }) => startOffset < to);
  const lastEpoch = epochAt(copied, to);
  // A lost entry makes the previous epoch seem longer. A higher epoch than the copies' means other records.
  const isNewer = epochsFrom(log.leaderEpochs, from).some(
    ({ epoch, startOffset }) => startOffset < to && epoch > epochAt(copied, startOffset),
  );
  const local = epochsFrom(log.leaderEpochs, to);
  if (isNewer || local.some(({ epoch }) => epoch < lastEpoch)) return undefined;
  const leaderEpochs = [...copied, ...local.filter(({ epoch }) => epoch > lastEpoch)];
  // If the log's own copies may all be deleted, none is left to contradict one of dropped records.
  const lastCompared = remote.deletedUpTo >= to ? Number.POSITIVE_INFINITY : to - 1;
  const agree = copies.every(
    (copy) => (sharedPart(copy, leaderEpochs)?.endOffset ?? -1) >= Math.min(copy.endOffset, lastCompared),
  );
  return agree && remote.startBefore(to, { leaderEpochs }) <= from ? leaderEpochs : undefined;
}

/** Returns -1 if no epoch has begun at the offset. */
function epochAt(epochs: readonly SegmentEpoch[], offset: number): number {
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1;
}

function epochsFrom(epochs: readonly SegmentEpoch[], offset: number): SegmentEpoch[] {
  const first = epochAt(epochs, offset);
  return epochs
    .filter(({ epoch }) => epoch >= first)
    .map(({ epoch, startOffset }) => ({ epoch, startOffset: Math.max(startOffset, offset) }));
}
