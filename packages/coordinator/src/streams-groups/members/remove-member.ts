/** Removes a member from its group: its tasks are free at once, and the group epoch is increased. */
import type { GroupState } from "../../group-coordinator/group-state.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { cancelTimers } from "../../groups/members/member-timers.ts";
import type { StreamsGroup } from "../streams-group.ts";
import { epochRecord, memberTombstones } from "../streams-group-records.ts";
import type { StreamsMember } from "./streams-member.ts";

export function removeMember(state: GroupState, group: StreamsGroup, member: StreamsMember, change: GroupChange): void {
  const { metadataHash, validatedTopologyEpoch, assignmentConfigs } = group;
  const groupEpoch = { epoch: group.epoch + 1, metadataHash, validatedTopologyEpoch, assignmentConfigs };
  change.records.push(...memberTombstones(group.id, member.id), epochRecord(group.id, groupEpoch));
  change.whenAppended(() => cancelTimers(state, { groupId: group.id, memberId: member.id }));
}
