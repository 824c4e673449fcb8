/**
 * The segments of one partition that are in the object store.
 *
 * Invariants: only `replay` changes them. A segment is readable when it was copied, as far as its epochs are part of the
 * log's own history; after an unclean election, the copies of the lost records are not.
 */
import assert from "node:assert";
import { countLeadingMatches } from "../layout/segment-indexes.ts";
import type { RemoteLogRecord } from "./remote-log-record.ts";
import { type RemoteSegment, remoteSegmentState, type SegmentEpoch } from "./remote-segment.ts";

/** The log whose segments these are. */
export interface LeaderEpochHistory {
  /** From the log start offset on, oldest first. A new array after each change. */
  readonly leaderEpochs: readonly SegmentEpoch[];
}

/** The states that may follow each state. A repeated state is ignored. */
const nextStates: readonly (readonly number[])[] = [
  [remoteSegmentState.copied, remoteSegmentState.deleting],
  [remoteSegmentState.deleting],
  [remoteSegmentState.deleted],
  [],
];

/** The readable segments for one history. Their start offsets and their end offsets both increase. */
interface Readable {
  readonly epochs: readonly SegmentEpoch[];
  readonly segments: readonly RemoteSegment[];
}

export class RemoteLog {
  readonly #segments = new Map<string, RemoteSegment>();
  #readable: Readable | undefined;
  #deletedUpTo = 0;
  readonly #copiedAgain = new Set<RemoteSegment>();
  #fence = "";

  /**
   * The id of the latest fence. A replica writes one when remote storage is enabled again, so that deletions which were
   * decided before that have no effect if their records arrive later.
   */
  get fence(): string {
    return this.#fence;
  }

  /** The highest end (exclusive) of a complete copy whose deletion has begun. */
  get deletedUpTo(): number {
    return this.#deletedUpTo;
  }

  /** The complete copies of offsets that were deleted from the store before, when remote storage was disabled. */
  get copiedAgain(): ReadonlySet<RemoteSegment> {
    return this.#copiedAgain;
  }

  /** Segments in any state but deleted, in the order in which their copies began. */
  get all(): IterableIterator<RemoteSegment> {
    return this.#segments.values();
  }

  get isEmpty(): boolean {
    return this.#segments.size === 0;
  }

  get(id: string): RemoteSegment | undefined {
    return this.#segments.get(id);
  }

  /** Returns the last copy that has the record at `offset` in that leader epoch, whatever the history of any log. */
  copyWith(offset: number, epoch: number): RemoteSegment | undefined {
    return [...this.#segments.values()].findLast(
      ({ state, startOffset, endOffset, epochs }) =>
        state === remoteSegmentState.copied &&
        startOffset <= offset &&
        endOffset >= offset &&
        epochs.findLast((each) => each.startOffset <= offset)?.epoch === epoch,
    );
  }

  /** Returns false if the record contradicts what is known, and is ignored. */
  replay(record: Exclude<RemoteLogRecord, { type: "partition" }>): boolean {
    if (record.type === "segment") {
      const segment = segmentOf(record.message);
      if (this.#segments.has(segment.id)) return false;
      this.#segments.set(segment.id, segment);
    } else {
      const { remoteLogSegmentId, remoteLogSegmentState: state } = record.message;
      const { fence = this.#fence } = record;
      if (state === remoteSegmentState.copied) this.#fence = fence;
      else if (fence !== this.#fence) return false;
      const known = this.#segments.get(remoteLogSegmentId.id);
      if (known === undefined || nextStates[known.state]?.includes(state) !== true) return known?.state === state;
      const changed = { ...known, state };
      if (state === remoteSegmentState.deleted) this.#segments.delete(known.id);
      else this.#segments.set(known.id, changed);
      if (state === remoteSegmentState.copied) this.#addReadable(changed);
      else if (known.state === remoteSegmentState.copied) this.#removeReadable(known);
    }
    return true;
  }

  /** A new copy nearly always follows the others, so they need not be sorted again. */
  #addReadable(segment: RemoteSegment): void {
    if (segment.startOffset < this.#deletedUpTo) this.#copiedAgain.add(segment);
    if (this.#readable === undefined) return;
    const { epochs, segments } = this.#readable;
    const shared = sharedPart(segment, epochs);
    if (shared === undefined) return;
    const isLast = shared.startOffset > (segments.at(-1)?.endOffset ?? -1);
    this.#readable = isLast ? { epochs, segments: [...segments, shared] } : undefined;
  }

  /** A deleted copy is nearly always below the start of the log, so it was not readable. */
  #removeReadable(segment: RemoteSegment): void {
    const { endOffset } = segment;
    this.#copiedAgain.delete(segment);
    this.#deletedUpTo = Math.max(this.#deletedUpTo, endOffset + 1);
    const first = this.#readable?.segments[0];
    if (first !== undefined && endOffset >= first.startOffset) this.#readable = undefined;
  }

  /**
   * The segments that readers of the log may use, by offset. They may overlap, and there may be gaps. The end offset of
   * each is that of its last record that the log has, too.
   */
  readable({ leaderEpochs }: LeaderEpochHistory): readonly RemoteSegment[] {
    if (this.#readable?.epochs !== leaderEpochs) {
      const copied = [...this.#segments.values()].filter(({ state }) => state === remoteSegmentState.copied);
      const shared = copied.flatMap((segment) => sharedPart(segment, leaderEpochs) ?? []);
      this.#readable = { epochs: leaderEpochs, segments: withoutReplaced(shared) };
    }
    return this.#readable.segments;
  }

  /** Returns the readable segment that contains `offset`. Without one, the first that starts above it. */
  at(offset: number, history: LeaderEpochHistory): RemoteSegment | undefined {
    const segments = this.readable(history);
    return segments[indexAt(segments, offset)];
  }

  /** The end (exclusive) of the readable segments that follow `from` without a gap; `from` if there are none. */
  endFrom(from: number, history: LeaderEpochHistory): number {
    const segments = this.readable(history);
    let end = from;
    for (const { startOffset, endOffset } of segments.slice(indexAt(segments, from))) {
      if (startOffset > end) break;
      end = endOffset + 1;
    }
    return end;
  }

  /** The start of the readable segments that reach `to` without a gap; `to` if there are none. */
  startBefore(to: number, history: LeaderEpochHistory): number {
    let start = to;
    for (const { startOffset, endOffset } of this.readable(history).toReversed()) {
      if (endOffset + 1 < start) break;
      start = Math.min(start, startOffset);
    }
    return start;
  }

  sizeInBytes(history: LeaderEpochHistory): number {
    return this.readable(history).reduce((sum, segment) => sum + segment.sizeInBytes, 0);
  }
}

/** Returns the index of the first readable segment that ends at or above `offset`. */
function indexAt(segments: readonly RemoteSegment[], offset: number): number {
  return countLeadingMatches(segments.length, (index) => (segments[index]?.endOffset ?? offset) < offset);
}

function segmentOf(message: Extract<RemoteLogRecord, { type: "segment" }>["message"]): RemoteSegment {
  return {
    id: message.remoteLogSegmentId.id,
    startOffset: Number(message.startOffset),
    endOffset: Number(message.endOffset),
    maxTimestamp: message.maxTimestampMs,
    createdMs: Number(message.eventTimestampMs),
    sizeInBytes: message.segmentSizeInBytes,
    epochs: message.segmentLeaderEpochs
      .map(({ leaderEpoch, offset }) => ({ epoch: leaderEpoch, startOffset: Number(offset) }))
      .sort((one, other) => one.epoch - other.epoch),
    brokerId: message.brokerId,
    hasAbortedTransactions: !message.txnIndexEmpty,
    state: message.remoteLogSegmentState,
  };
}

/** Returns the segment up to its last record that the log has in the same epoch; undefined if there is none. */
export function sharedPart(segment: RemoteSegment, history: readonly SegmentEpoch[]): RemoteSegment | undefined {
  // Records of old formats have no epochs, and neither has a segment that compaction has emptied at the start of a log.
  if (segment.epochs.length === 0) return segment;
  const logStart = history[0]?.startOffset ?? Number.POSITIVE_INFINITY;
  const endOffset = sharedEnd(segment, history, logStart) - 1;
  if (endOffset < logStart || endOffset < segment.startOffset) return undefined;
  return endOffset === segment.endOffset ? segment : { ...segment, endOffset };
}

/** Exclusive. What is below the start of the log does not count. */
function sharedEnd(segment: RemoteSegment, history: readonly SegmentEpoch[], logStart: number): number {
  for (const [index, { epoch, startOffset }] of segment.epochs.entries()) {
    const endOffset = segment.epochs[index + 1]?.startOffset ?? segment.endOffset + 1;
    if (endOffset <= logStart) continue;
    const at = history.findIndex((each) => each.epoch === epoch);
    const own = history[at];
    if (own === undefined || (at > 0 && startOffset < own.startOffset)) return startOffset;
    const ownEnd = history[at + 1]?.startOffset ?? Number.POSITIVE_INFINITY;
    if (endOffset > ownEnd) return ownEnd;
  }
  return segment.endOffset + 1;
}

/** Sorts the segments by offset, without those that a later copy contains. */
function withoutReplaced(copied: readonly RemoteSegment[]): RemoteSegment[] {
  const kept: RemoteSegment[] = [];
  // Later copies come first where two start at the same offset and reach as far.
  const inOrder = copied
    .map((segment, age) => ({ segment, age }))
    .sort(
      (one, other) =>
        one.segment.startOffset - other.segment.startOffset ||
        other.segment.endOffset - one.segment.endOffset ||
        other.age - one.age,
    );
  for (const { segment } of inOrder) {
    const last = kept.at(-1);
    assert(last === undefined || last.startOffset <= segment.startOffset, "segments are sorted");
    if (last === undefined || segment.endOffset > last.endOffset) kept.push(segment);
  }
  return kept;
}
