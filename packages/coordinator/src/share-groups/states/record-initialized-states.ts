/**
 * Records the results of initializing a share group's state. Members can only get partitions that have been
 * initialized.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import type { CoordinatorOperation } from "../../runtime/coordinator-operation.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import { ShareGroup } from "../share-group.ts";
import {
  mergePartitionSets,
  selectPartitionsByKeys,
  statePartitionMetadataRecord,
  subtractPartitionSets,
} from "./state-topics.ts";

export interface StateInitializationResult {
  readonly groupId: string;
  readonly made: readonly SharePartitionKey[];
  /** These are retried with the next heartbeat. */
  readonly failed: readonly SharePartitionKey[];
}

/**
 * The response is an error code. Partitions that are no longer being initialized, because the group or topic is gone,
 * are ignored.
 */
export const recordInitializedShareStates: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  StateInitializationResult,
  number
> = {
  handle({ groups, services }, { groupId, made, failed }) {
    const group = groups.get(groupId);
    const states = group instanceof ShareGroup ? group.states : undefined;
    const over = selectPartitionsByKeys(states?.initializing ?? new Map(), [...made, ...failed]);
    if (states === undefined || over.size === 0) return { records: [], response: errorCode.NONE };
    const initialized = mergePartitionSets(states.initialized, selectPartitionsByKeys(states.initializing, made));
    const next = { ...states, initialized, initializing: subtractPartitionSets(states.initializing, over) };
    return { records: [statePartitionMetadataRecord(groupId, next, services.image())], response: errorCode.NONE };
  },
  refuse: (_outcome, error) => error,
};
