/** Removes a member from its group: its tasks are free at once, and the group epoch is increased. */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../../groups/group-change.ts";
import { cancelMemberTimers } from "../../groups/members/member-timers.ts";
import { StreamsGroup } from "../streams-group.ts";
import { memberTombstones, streamsGroupEpochRecord } from "../streams-group-records.ts";
import type { StreamsMember } from "./streams-member.ts";

export function removeStreamsMember(
  state: GroupCoordinatorState,
  group: StreamsGroup,
  member: StreamsMember,
  change: PendingGroupChange,
): void {
  const { metadataHash, validatedTopologyEpoch, assignmentConfigs } = group;
  const groupEpoch = { epoch: group.epoch + 1, metadataHash, validatedTopologyEpoch, assignmentConfigs };
  change.records.push(...memberTombstones(group.id, member.id), streamsGroupEpochRecord(group.id, groupEpoch));
  change.whenAppended(() => cancelMemberTimers(state, { groupId: group.id, memberId: member.id }));
}

/**
 * An instance that has outlived a power failure of the node may have processed records that were lost. Without its
 * membership it cannot commit them, and restarts its tasks from their last commit.
 */
export function removeAllStreamsMembers(state: GroupCoordinatorState): void {
  for (const group of state.groups.values()) {
    if (!(group instanceof StreamsGroup)) continue;
    for (const member of [...group.members.values()])
      state.services.perform(() => {
        const change = new PendingGroupChange();
        if (group.members.get(member.id) === member) removeStreamsMember(state, group, member, change);
        return change.result(undefined);
      });
  }
}
