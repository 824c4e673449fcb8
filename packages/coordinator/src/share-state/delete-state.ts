/**
 * DeleteShareGroupState: deletes the state of a share partition when its group is deleted, or the group's offsets for
 * the topic.
 */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { type ShareCoordinatorState, shareStateTombstone } from "./share-state.ts";
import type { ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey } from "./share-state-store.ts";

/** The response is an error code. Deleting a missing state succeeds. */
export const deleteShareState: CoordinatorOperation<
  ShareCoordinatorState,
  ShareStateRecord,
  SharePartitionKey,
  number
> = {
  handle(state, request) {
    if (request.partition < 0) return { records: [], response: errorCode.INVALID_REQUEST };
    if (!state.isKnown(request)) return { records: [], response: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
    const records = state.get(request) === undefined ? [] : [shareStateTombstone(request)];
    return { records, response: errorCode.NONE };
  },
  refuse: (_request, error) => error,
};
