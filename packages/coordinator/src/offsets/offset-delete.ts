/** OffsetDelete: deletes committed offsets of a group, except for topics that its members subscribe to. */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { offsetTombstone } from "./offset-tombstones.ts";
import type { OffsetCommitTopicResponse } from "./topics-to-commit.ts";

export interface OffsetsToDelete {
  readonly groupId: string;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[];
}

export interface DeletedOffsets {
  readonly errorCode: number;
  readonly topics: readonly OffsetCommitTopicResponse[];
}

export const offsetDelete: CoordinatorOperation<GroupCoordinatorState, GroupRecord, OffsetsToDelete, DeletedOffsets> = {
  handle({ groups, offsets }, { groupId, topics }) {
    const group = groups.get(groupId);
    const error = group?.checkOffsetDelete() ?? errorCode.GROUP_ID_NOT_FOUND;
    if (group === undefined || error !== errorCode.NONE) return { records: [], response: refused(error) };
    const records: GroupRecord[] = [];
    const responded = topics.map(({ name, topicId, partitions }) => {
      const isInUse = group.isSubscribedTo(name);
      const partitionError = isInUse ? errorCode.GROUP_SUBSCRIBED_TO_TOPIC : errorCode.NONE;
      return {
        name,
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          if (!isInUse && offsets.has(groupId, name, partitionIndex)) {
            records.push(offsetTombstone(groupId, name, partitionIndex));
          }
          return { partitionIndex, errorCode: partitionError };
        }),
      };
    });
    return { records, response: { errorCode: errorCode.NONE, topics: responded }, isDivisible: true };
  },
  refuse: (_request, error) => refused(error),
};

function refused(error: number): DeletedOffsets {
  return { errorCode: error, topics: [] };
}
