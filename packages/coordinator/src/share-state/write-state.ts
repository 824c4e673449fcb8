/** WriteShareGroupState: a partition's leader stores what its group has consumed. */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { mergeShareStateBatches } from "./combined-batches.ts";
import { nextShareSnapshotRecord, type SharePartitionState, startOffsetAfterUpdate } from "./share-partition-state.ts";
import type { ShareCoordinatorState } from "./share-state.ts";
import { fromShareStateBatches, type ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey, ShareStateUpdate } from "./share-state-store.ts";

export interface ShareStateWriteRequest extends SharePartitionKey, ShareStateUpdate {}

/** The response is an error code. */
export const writeShareState: CoordinatorOperation<
  ShareCoordinatorState,
  ShareStateRecord,
  ShareStateWriteRequest,
  number
> = {
  handle(state, request) {
    const before = state.get(request);
    const error = leaderEpochError(state, request, request.stateEpoch);
    if (error !== errorCode.NONE || before === undefined) return { records: [], response: error };
    // The leader epoch only changes when a leader reads the state.
    const { leaderEpoch } = before;
    return { records: [shareStateChangeRecord(state, before, { ...request, leaderEpoch })], response: errorCode.NONE };
  },
  refuse: (_request, error) => error,
};

/** Returns the error code for a fenced leader or an invalid request. An epoch of -1 is not checked. */
export function leaderEpochError(
  state: ShareCoordinatorState,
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
export function shareStateChangeRecord(
  { services, outside }: ShareCoordinatorState,
  before: SharePartitionState,
  { startOffset, finishedCount, leaderEpoch, batches }: Omit<ShareStateUpdate, "stateEpoch">,
): ShareStateRecord {
  if (before.updates >= outside.settings().updatesPerSnapshot) {
    const start = startOffsetAfterUpdate(before, startOffset);
    const nowMs = services.nowMs();
    return nextShareSnapshotRecord({
      ...before,
      leaderEpoch,
      finishedCount,
      startOffset: start,
      createdMs: nowMs,
      writtenMs: nowMs,
      batches: mergeShareStateBatches(before.batches, batches, start),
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
      stateBatches: fromShareStateBatches(mergeShareStateBatches([], batches, startOffset)),
    },
  };
}
