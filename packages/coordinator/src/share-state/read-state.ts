/** ReadShareGroupState: a new leader reads the state of a share partition. Older leaders are fenced from then on. */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { ShareCoordinatorState } from "./share-state.ts";
import type { ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey, StoredShareState } from "./share-state-store.ts";
import { leaderEpochError, shareStateChangeRecord } from "./write-state.ts";

export interface ShareStateReadRequest extends SharePartitionKey {
  readonly leaderEpoch: number;
}

type Operation = CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, ShareStateReadRequest, StoredShareState>;

export const readShareState: Operation = {
  handle(state, request) {
    const { leaderEpoch } = request;
    const error = leaderEpoch < 0 ? errorCode.INVALID_REQUEST : leaderEpochError(state, request);
    const found = state.get(request);
    if (error !== errorCode.NONE || found === undefined) return { records: [], response: unreadShareState(error) };
    const { stateEpoch, startOffset, finishedCount, batches } = found;
    const isNewLeader = leaderEpoch !== found.highestLeaderEpoch;
    const taken = { leaderEpoch, startOffset, finishedCount, batches: [] };
    return {
      records: isNewLeader ? [shareStateChangeRecord(state, found, taken)] : [],
      response: { errorCode: errorCode.NONE, stateEpoch, startOffset, batches },
    };
  },
  refuse: (_request, error) => unreadShareState(error),
};

function unreadShareState(error: number): StoredShareState {
  return { errorCode: error, stateEpoch: 0, startOffset: 0, batches: [] };
}
