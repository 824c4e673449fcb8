/** WriteShareGroupState: a partition's leader stores what its group has consumed. */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { combinedBatches } from "./combined-batches.ts";
import { maxStartOffset, type SharePartitionState, snapshotOf } from "./share-partition-state.ts";
import type { ShareState } from "./share-state.ts";
import { fromShareStateBatches, type ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey, ShareStateUpdate } from "./share-state-store.ts";

export interface ShareStateWrite extends SharePartitionKey, ShareStateUpdate {}

/** The response is an error code. */
export const writeShareState: CoordinatorOperation<ShareState, ShareStateRecord, ShareStateWrite, number> = {
  handle(state, request) {
    const before = state.get(request);
    const error = leaderEpochError(state, request, request.stateEpoch);
    if (error !== errorCode.NONE || before === undefined) return { records: [], response: error };
    // The leader epoch only changes when a leader reads the state.
    const { leaderEpoch } = before;
    return { records: [stateChangeRecord(state, before, { ...request, leaderEpoch })], response: errorCode.NONE };
  },
  refuse: (_request, error) => error,
};

/** Returns the error code for a fenced leader or an invalid request. An epoch of -1 is not checked. */
export function leaderEpochError(
  state: ShareState,
  request: SharePartitionKey & { readonly leaderEpoch: number },
  stateEpoch = -1,
): number {
  const { leaderEpoch } = request;
  const before = state.get(request);
  if (request.partition < 0 || before === undefined) return errorCode.INVALID_REQUEST;
  if (leaderEpoch !== -1 && before.highestLeaderEpoch > leaderEpoch) return errorCode.FENCED_LEADER_EPOCH;
  if (stateEpoch !== -1 && before.stateEpoch > stateEpoch) return errorCode.FENCED_STATE_EPOCH;
  return state.isKnown(request) ? errorCode.NONE : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Returns an update, or a snapshot if there have been enough updates. */
export function stateChangeRecord(
  { services, outside }: ShareState,
  before: SharePartitionState,
  { startOffset, finishedCount, leaderEpoch, batches }: Omit<ShareStateUpdate, "stateEpoch">,
): ShareStateRecord {
  if (before.updates >= outside.settings().updatesPerSnapshot) {
    const start = maxStartOffset(before, startOffset);
    const nowMs = services.nowMs();
    return snapshotOf({
      ...before,
      ...{ leaderEpoch, finishedCount, startOffset: start, createdMs: nowMs, writtenMs: nowMs },
      batches: combinedBatches(before.batches, batches, start),
    });
  }
  const { groupId, topicId, partition } = before.key;
  return {
    type: "ShareUpdate",
    key: { groupId, topicId, partition },
    value: {
      snapshotEpoch: before.snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount: finishedCount,
      stateBatches: fromShareStateBatches(combinedBatches([], batches, startOffset)),
    },
  };
}
