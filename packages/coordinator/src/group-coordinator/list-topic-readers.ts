/** Lists the groups of a partition that have offsets in some topics. The cost grows with the number of groups. */
import { errorCode } from "@samsa/protocol";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { ShareGroup } from "../share-groups/share-group.ts";
import type { SharePartitionKey } from "../share-state/share-state-store.ts";
import type { GroupCoordinatorState } from "./group-state.ts";

interface CommittedPosition {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

interface TopicReaders {
  readonly errorCode: number;
  readonly committed: readonly CommittedPosition[];
  /** The share coordinator has their offsets. */
  readonly shared: readonly SharePartitionKey[];
}

export const listTopicReaders: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  readonly { readonly name: string; readonly id: string }[],
  TopicReaders
> = {
  handle({ groups, offsets }, topics) {
    const committed: CommittedPosition[] = [];
    const shared: SharePartitionKey[] = [];
    for (const { name: topic, id: topicId } of topics) {
      for (const groupId of offsets.stable.groupIds)
        for (const [partition, { offset }] of offsets.stable.ofGroup(groupId).get(topic) ?? [])
          if (offset >= 0) committed.push({ groupId, topic, partition, offset: Number(offset) });
      for (const group of groups.values())
        if (group instanceof ShareGroup)
          for (const partition of group.states?.initialized.get(topicId)?.partitions ?? [])
            shared.push({ groupId: group.id, topicId, partition });
    }
    return { records: [], response: { errorCode: errorCode.NONE, committed, shared } };
  },
  refuse: (_topics, error) => ({ errorCode: error, committed: [], shared: [] }),
};
