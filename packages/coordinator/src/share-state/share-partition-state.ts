/** The state of one share partition, and its conversion from and to records. */
import type { ShareSnapshotValue } from "@samsa/protocol/messages/share-snapshot-value";
import type { ShareUpdateValue } from "@samsa/protocol/messages/share-update-value";
import { mergeShareStateBatches } from "./combined-batches.ts";
import {
  fromShareStateBatches,
  int64ToOffset,
  type ShareStateRecord,
  toShareStateBatches,
} from "./share-state-record.ts";
import type { SharePartitionKey, ShareStateBatch } from "./share-state-store.ts";

export interface SharePartitionState {
  readonly key: SharePartitionKey;
  /** Increases with each snapshot. */
  readonly snapshotEpoch: number;
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** The highest epoch of any leader so far. A reset state has no leader epoch, but older leaders stay fenced. */
  readonly highestLeaderEpoch: number;
  /** -1: the group has not fetched yet. */
  readonly startOffset: number;
  /** -1: unknown. */
  readonly finishedCount: number;
  readonly batches: readonly ShareStateBatch[];
  /**
   * The time of the latest snapshot that a change has caused; `writtenMs` is that of the latest snapshot of any kind.
   */
  readonly createdMs: number;
  readonly writtenMs: number;
  /** The offset of the newest snapshot, and the number of updates after it. */
  readonly snapshotOffset: number;
  readonly updates: number;
}

/** The state as a partition leader or the group's coordinator sends it. */
type WrittenState = Omit<SharePartitionState, "highestLeaderEpoch" | "snapshotOffset" | "updates">;

export function applyShareSnapshot(
  before: SharePartitionState | undefined,
  {
    key,
    value,
    offset,
  }: { readonly key: SharePartitionKey; readonly value: ShareSnapshotValue; readonly offset: number },
): SharePartitionState {
  return {
    key,
    snapshotEpoch: value.snapshotEpoch,
    stateEpoch: value.stateEpoch,
    leaderEpoch: value.leaderEpoch,
    highestLeaderEpoch: Math.max(value.leaderEpoch, before?.highestLeaderEpoch ?? value.leaderEpoch),
    startOffset: int64ToOffset(value.startOffset),
    finishedCount: value.deliveryCompleteCount,
    batches: toShareStateBatches(value.stateBatches),
    createdMs: Number(value.createTimestamp),
    writtenMs: Number(value.writeTimestamp),
    snapshotOffset: offset,
    updates: 0,
  };
}

export function applyShareUpdate(before: SharePartitionState, value: ShareUpdateValue): SharePartitionState {
  const startOffset = startOffsetAfterUpdate(before, int64ToOffset(value.startOffset));
  const leaderEpoch = value.leaderEpoch === unchanged ? before.leaderEpoch : value.leaderEpoch;
  return {
    ...before,
    leaderEpoch,
    highestLeaderEpoch: Math.max(leaderEpoch, before.highestLeaderEpoch),
    startOffset,
    finishedCount: value.deliveryCompleteCount,
    batches: mergeShareStateBatches(before.batches, toShareStateBatches(value.stateBatches), startOffset),
    updates: before.updates + 1,
  };
}

/** The stored states `acknowledged` and `archived`. */
const finishedStates: ReadonlySet<number> = new Set([2, 4]);

/** Returns the state without the records from `endOffset` on; undefined if it has none. */
export function truncateShareState(state: SharePartitionState, endOffset: number): SharePartitionState | undefined {
  if (state.startOffset <= endOffset && state.batches.every(({ last }) => last < endOffset)) return undefined;
  const batches = state.batches
    .filter(({ first }) => first < endOffset)
    .map((batch) => ({ ...batch, last: Math.min(batch.last, endOffset - 1) }));
  const finishedCount = batches
    .filter((batch) => finishedStates.has(batch.state))
    .reduce((sum, { first, last }) => sum + last - first + 1, 0);
  return { ...state, startOffset: Math.min(state.startOffset, endOffset), batches, finishedCount };
}

const unchanged = -1;

export function startOffsetAfterUpdate(before: SharePartitionState, startOffset: number): number {
  return startOffset === unchanged ? before.startOffset : startOffset;
}

/** Returns the snapshot that follows `state.snapshotEpoch`. */
export function nextShareSnapshotRecord(state: WrittenState): ShareStateRecord {
  const { groupId, topicId, partition } = state.key;
  return {
    type: "ShareSnapshot",
    key: { groupId, topicId, partition },
    value: {
      snapshotEpoch: state.snapshotEpoch + 1,
      stateEpoch: state.stateEpoch,
      leaderEpoch: state.leaderEpoch,
      startOffset: state.startOffset,
      deliveryCompleteCount: state.finishedCount,
      createTimestamp: state.createdMs,
      writeTimestamp: state.writtenMs,
      stateBatches: fromShareStateBatches(state.batches),
    },
  };
}
