/** The epoch of a group, which increases when the members' subscriptions or the subscribed topics change. */
import type { TopicsImage } from "@samsa/metadata/image";
import type { Int64 } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { PendingGroupChange } from "./group-change.ts";
import type { GroupRecord } from "./group-record.ts";
import { computeTopicMetadataHash } from "./metadata-hash.ts";

interface GroupWithTopics {
  readonly id: string;
  readonly epoch: number;
  readonly metadataHash: Int64;
  /** Not in the log: the topics for which the hash was last computed. */
  checkedTopics: TopicsImage | undefined;
}

export interface GroupSubscriptionState {
  /** Whether the members' subscriptions have changed. */
  readonly hasChanged: boolean;
  /** All topics that members subscribe to. */
  readonly topicNames: () => Iterable<string>;
}

/** Returns the current epoch of the group, which may have just increased. */
export function updateGroupEpoch(
  state: GroupCoordinatorState,
  group: GroupWithTopics,
  { hasChanged, topicNames }: GroupSubscriptionState,
  epochRecord: (groupId: string, epoch: number, metadataHash: Int64) => GroupRecord,
  change: PendingGroupChange,
): number {
  const image = state.services.image();
  if (!hasChanged && group.checkedTopics === image.topics) return group.epoch;
  const hash = computeTopicMetadataHash(topicNames(), image);
  const isRaised = hasChanged || hash !== group.metadataHash;
  const epoch = isRaised ? group.epoch + 1 : group.epoch;
  if (isRaised) change.records.push(epochRecord(group.id, epoch, hash));
  change.whenAppended(() => {
    group.checkedTopics = image.topics;
  });
  return epoch;
}
