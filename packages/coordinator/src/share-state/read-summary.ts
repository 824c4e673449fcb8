/** ReadShareGroupStateSummary: a group's progress in a partition, for its offsets and lag. */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { ShareCoordinatorState } from "./share-state.ts";
import type { ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey, ShareStateSummary } from "./share-state-store.ts";

type Operation = CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, SharePartitionKey, ShareStateSummary>;

/** A partition without state is one that the group has not started to consume. */
export const readShareStateSummary: Operation = {
  handle(state, request) {
    if (request.partition < 0) return { records: [], response: noShareStateSummary(errorCode.INVALID_REQUEST) };
    if (!state.isKnown(request))
      return { records: [], response: noShareStateSummary(errorCode.UNKNOWN_TOPIC_OR_PARTITION) };
    const found = state.get(request);
    if (found === undefined)
      return { records: [], response: { ...noShareStateSummary(errorCode.NONE), startOffset: -1 } };
    const { stateEpoch, leaderEpoch, startOffset, finishedCount } = found;
    return {
      records: [],
      response: { errorCode: errorCode.NONE, stateEpoch, leaderEpoch, startOffset, finishedCount },
    };
  },
  refuse: (_request, error) => noShareStateSummary(error),
};

function noShareStateSummary(error: number): ShareStateSummary {
  return { errorCode: error, stateEpoch: 0, leaderEpoch: 0, startOffset: 0, finishedCount: -1 };
}
