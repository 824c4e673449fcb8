/**
 * The first part of deleting a share group: records that its state is being deleted, before the group itself is. So an
 * interrupted deletion can be repeated.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import type { CoordinatorOperation } from "../../runtime/coordinator-operation.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import { ShareGroup } from "../share-group.ts";
import {
  emptyStatePartitionMetadata,
  listSharePartitionKeys,
  mergePartitionSets,
  type PartitionsWithShareState,
  statePartitionMetadataRecord,
  type TopicWithShareState,
} from "./state-topics.ts";

export interface ShareStatesToDelete {
  readonly errorCode: number;
  readonly states: readonly SharePartitionKey[];
}

/** A missing group or one of another type has no state. Other errors are reported when the group itself is deleted. */
export const beginShareGroupDeletion: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  string,
  ShareStatesToDelete
> = {
  handle(state, groupId) {
    const group = state.groups.get(groupId);
    if (!(group instanceof ShareGroup)) return { records: [], response: { errorCode: errorCode.NONE, states: [] } };
    const error = group.checkDelete();
    if (error !== errorCode.NONE || group.states === undefined) {
      return { records: [], response: { errorCode: error, states: [] } };
    }
    const { initialized, initializing, deleting } = group.states;
    const topics = mergePartitionSets(
      mergePartitionSets(initialized, initializing),
      listAllPartitionsOfTopics(state, deleting),
    );
    const record = statePartitionMetadataRecord(
      groupId,
      { ...emptyStatePartitionMetadata, deleting: new Set(topics.keys()) },
      state.services.image(),
    );
    return {
      records: [record],
      response: { errorCode: errorCode.NONE, states: listSharePartitionKeys(groupId, topics) },
    };
  },
  refuse: (_groupId, error) => ({ errorCode: error, states: [] }),
};

/** Returns all partitions, because it is unknown which of them an earlier deletion has missed. */
export function listAllPartitionsOfTopics(
  { services }: GroupCoordinatorState,
  topicIds: Iterable<string>,
): PartitionsWithShareState {
  const { topics } = services.image();
  const whole = new Map<string, TopicWithShareState>();
  for (const topicId of topicIds) {
    const topic = topics.topicById(topicId);
    if (topic !== undefined) whole.set(topicId, { name: topic.name, partitions: new Set(topic.partitions.keys()) });
  }
  return whole;
}
