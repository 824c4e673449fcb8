/**
 * How a log continues whose files are lost: after its remote segments, with the epochs that their records had.
 *
 * Its producers are forgotten, as after their expiration. Those of a lost cluster would block the new ones, whose ids
 * begin at 0 again, and running ones may have written more than was copied. Only their open transactions are kept, and
 * get new markers: without one, aborted records would be read as committed.
 */
import type { PartitionLog } from "@samsa/log";
import { buildControlBatch } from "@samsa/protocol/records";
import { type RemoteLog, sharedPart } from "../metadata/remote-log.ts";
import { type RemoteSegment, remoteSegmentState, type SegmentEpoch } from "../metadata/remote-segment.ts";

export interface RecoveredLogStart {
  /** The offset of the next append. */
  readonly offset: number;
  readonly logStartOffset: number;
  readonly leaderEpochs: readonly SegmentEpoch[];
}

/** The transactions that are open at the end of a segment. */
export interface TransactionsOpenAtSegmentEnd {
  readonly producerSnapshot: Buffer;
  /** The first offsets of those that are known to be committed. */
  readonly committedLater: readonly number[];
  /** The first offsets of those whose outcome is not in the store. They are aborted. */
  readonly unknown: readonly number[];
}

/** Returns undefined if nothing was copied, or if the newest copies would replace records of `log`. */
export function recoveredLogStart(
  remote: RemoteLog,
  log?: Pick<PartitionLog, "leaderEpochs" | "logEndOffset">,
): RecoveredLogStart | undefined {
  const copied = copiesOf(remote);
  const latestEpoch = ({ epochs }: RemoteSegment) => epochs.at(-1)?.epoch ?? -1;
  const [newest] = copied.toSorted(
    (one, other) => latestEpoch(other) - latestEpoch(one) || other.endOffset - one.endOffset,
  );
  // A dropped epoch between two of the newest copy would hide the end of that copy.
  const leaderEpochs = historyWithoutSkipped(copied, newest?.epochs ?? []);
  // The files of an idle log are empty too. An unclean election may have dropped a higher epoch than its own.
  const diverges =
    log !== undefined &&
    remote.readable(log).some((copy) => {
      const sharedUpTo = sharedPart(copy, leaderEpochs)?.endOffset ?? copy.startOffset - 1;
      return sharedUpTo < Math.min(copy.endOffset, log.logEndOffset - 1);
    });
  if (diverges) return undefined;
  const readable = remote.readable({ leaderEpochs });
  const [first] = readable;
  const last = readable.at(-1);
  if (first === undefined || last === undefined) return undefined;
  return { offset: last.endOffset + 1, logStartOffset: first.startOffset, leaderEpochs };
}

/**
 * After several unclean elections, a dropped epoch can lie between two of the log's own. Only `stored`, the checkpoint of
 * the last copy, shows that. A checkpoint that would leave a gap has lost entries, and is ignored.
 */
export function withoutDroppedEpochs(
  remote: RemoteLog,
  start: RecoveredLogStart,
  stored: readonly SegmentEpoch[],
): RecoveredLogStart {
  const { offset } = start;
  const leaderEpochs = historyWithoutSkipped(copiesOf(remote), stored);
  const readable = remote.readable({ leaderEpochs });
  const logStartOffset = readable[0]?.startOffset ?? offset;
  const from = remote.startBefore(offset, { leaderEpochs });
  const lastHidden = readable.findLast(
    (copy) => (sharedPart(copy, start.leaderEpochs)?.endOffset ?? -1) < copy.endOffset,
  );
  // A dropped epoch hides copies of the log's own records.
  if (lastHidden === undefined) return start;
  // Retention keeps a dropped copy that begins below the log's own and overlaps them. That is no gap.
  const hasGap = from > remote.startBefore(offset, start) && lastHidden.endOffset < from;
  return hasGap ? start : { offset, logStartOffset, leaderEpochs };
}

/** Whether the store has records of another history. The choice between the two can then be wrong. */
export function hasContradictingCopies(remote: RemoteLog, { leaderEpochs }: RecoveredLogStart): boolean {
  return copiesOf(remote).some((copy) => sharedPart(copy, leaderEpochs)?.endOffset !== copy.endOffset);
}

function copiesOf(remote: RemoteLog): RemoteSegment[] {
  return [...remote.all].filter(({ state }) => state === remoteSegmentState.copied);
}

/** Omits the epochs that `known` lacks after its first one. */
function historyWithoutSkipped(copied: readonly RemoteSegment[], known: readonly SegmentEpoch[]): SegmentEpoch[] {
  const isKept = ({ epoch }: SegmentEpoch) => (known.findLast((each) => each.epoch <= epoch)?.epoch ?? epoch) === epoch;
  return historyOf(copied.map((copy) => ({ ...copy, epochs: copy.epochs.filter(isKept) })));
}

/**
 * The epochs of the newest leader's log. An epoch of records that an unclean election has dropped does not begin below
 * the later one.
 */
export function historyOf(copied: readonly RemoteSegment[]): SegmentEpoch[] {
  const starts = new Map<number, number>();
  const epochs = copied.flatMap((segment) => segment.epochs).sort((one, other) => other.epoch - one.epoch);
  for (const { epoch, startOffset } of epochs) {
    const isDropped = [...starts].some(([later, start]) => later > epoch && start <= startOffset);
    if (!isDropped) starts.set(epoch, Math.min(startOffset, starts.get(epoch) ?? Number.POSITIVE_INFINITY));
  }
  return Array.from(starts, ([epoch, startOffset]) => ({ epoch, startOffset })).reverse();
}

export interface TransactionMarkerOptions extends Pick<TransactionsOpenAtSegmentEnd, "committedLater"> {
  readonly leaderEpoch: number;
  readonly nowMs: number;
}

/** Returns the batches that end all open transactions of the log. Their epochs are 0, so that they fence nobody. */
export function markersForOpenTransactions(
  log: PartitionLog,
  { committedLater, leaderEpoch, nowMs }: TransactionMarkerOptions,
): Buffer[] {
  return log.openTransactions.map(({ producerId, currentTxnStartOffset }, index) => {
    const type = committedLater.includes(currentTxnStartOffset) ? "COMMIT" : "ABORT";
    return buildControlBatch({
      records: [{ type, message: { coordinatorEpoch: 0 } }],
      baseOffset: log.logEndOffset + index,
      partitionLeaderEpoch: leaderEpoch,
      timestamp: nowMs,
      producerId,
      producerEpoch: 0,
      isTransactional: true,
    });
  });
}
