/** The initialized partitions of a share group, for requests for all its offsets. */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import type { CoordinatorOperation } from "../../runtime/coordinator-operation.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import { ShareGroup } from "../share-group.ts";
import { listSharePartitionKeys } from "./state-topics.ts";

export interface InitializedPartitions {
  readonly errorCode: number;
  readonly partitions: readonly SharePartitionKey[];
}

/** A group that does not exist has none. */
export const listInitializedSharePartitions: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  string,
  InitializedPartitions
> = {
  handle({ groups }, groupId) {
    const group = groups.get(groupId);
    const initialized = group instanceof ShareGroup ? group.states?.initialized : undefined;
    const partitions = listSharePartitionKeys(groupId, initialized ?? new Map());
    return { records: [], response: { errorCode: errorCode.NONE, partitions } };
  },
  refuse: (_groupId, error) => ({ errorCode: error, partitions: [] }),
};
