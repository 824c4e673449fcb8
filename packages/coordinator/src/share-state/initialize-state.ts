/**
 * InitializeShareGroupState: creates or resets the state of a share partition, when a group subscribes to the topic or
 * its offsets are altered.
 */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { nextShareSnapshotRecord } from "./share-partition-state.ts";
import type { ShareCoordinatorState } from "./share-state.ts";
import type { ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey } from "./share-state-store.ts";

export interface ShareStateInitialization extends SharePartitionKey {
  readonly stateEpoch: number;
  /** -1: determined by the group's first fetch. */
  readonly startOffset: number;
}

type Operation = CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, ShareStateInitialization, number>;

/** The response is an error code. */
export const initializeShareState: Operation = {
  handle(state, request) {
    const { stateEpoch, startOffset } = request;
    const before = state.get(request);
    if (request.partition < 0) return { records: [], response: errorCode.INVALID_REQUEST };
    if (stateEpoch !== -1 && before !== undefined && before.stateEpoch > stateEpoch)
      return { records: [], response: errorCode.FENCED_STATE_EPOCH };
    if (!state.isKnown(request)) return { records: [], response: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
    const nowMs = state.services.nowMs();
    const record = nextShareSnapshotRecord({
      key: request,
      snapshotEpoch: before?.snapshotEpoch ?? -1,
      stateEpoch,
      leaderEpoch: 0,
      startOffset,
      // From a given offset on, no record is finished. If the start offset is not known yet, neither is the count.
      finishedCount: startOffset === -1 ? -1 : 0,
      batches: [],
      createdMs: nowMs,
      writtenMs: nowMs,
    });
    return { records: [record], response: errorCode.NONE };
  },
  refuse: (_request, error) => error,
};
