/** Share groups in the state of a partition. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import { setSessionTimeout } from "./member-sessions.ts";
import { ShareGroup } from "./share-group.ts";
import type { ShareGroupRecord } from "./share-group-records.ts";
import { removeStatesOfDeletedTopics } from "./states/deleted-topics.ts";

/** Creates the group with its first record, of whatever type: a compacted log may have them in any order. */
function replay({ groups, services }: GroupCoordinatorState, record: ShareGroupRecord): void {
  const { groupId } = record.key;
  const present = groups.get(groupId);
  const isPresent = present instanceof ShareGroup;
  if (!isPresent && record.value === null) return;
  const group = isPresent ? present : new ShareGroup(groupId);
  group.replay(record, services.monotonicMs());
  if (record.type === "ShareGroupMetadata" && record.value === null) groups.delete(groupId);
  else groups.set(groupId, group);
}

export const shareGroupHandlers: GroupStateHandlers = {
  replay: {
    ShareGroupMetadata: replay,
    ShareGroupMemberMetadata: replay,
    ShareGroupTargetAssignmentMetadata: replay,
    ShareGroupTargetAssignmentMember: replay,
    ShareGroupCurrentMemberAssignment: replay,
    ShareGroupStatePartitionMetadata: replay,
  },
  loaded(state) {
    for (const group of state.groups.values()) {
      if (!(group instanceof ShareGroup)) continue;
      for (const memberId of group.members.keys()) setSessionTimeout(state, group.id, memberId);
    }
    removeStatesOfDeletedTopics(state);
  },
  metadataChanged(state, previous) {
    if (state.services.image().topics !== previous.topics) removeStatesOfDeletedTopics(state);
  },
};
