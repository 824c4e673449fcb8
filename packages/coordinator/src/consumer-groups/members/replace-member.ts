/** A static member that rejoins with another member id: the new member takes over the assignment. */
import type { GroupState } from "../../group-coordinator/group-state.ts";
import { noAssignment } from "../../groups/assignment.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { memberEpoch } from "../../groups/members/member-epoch.ts";
import { cancelTimers } from "../../groups/members/member-timers.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import {
  currentAssignmentRecord,
  memberRecord,
  memberTombstones,
  targetAssignmentRecord,
} from "../consumer-group-records.ts";
import type { ConsumerMember } from "./consumer-member.ts";

export function replaceMember(
  state: GroupState,
  group: ConsumerGroup,
  present: ConsumerMember,
  memberId: string,
  change: GroupChange,
): ConsumerMember {
  const member = { ...present, id: memberId, epoch: memberEpoch.joining, previousEpoch: memberEpoch.joining };
  change.records.push(
    ...memberTombstones(group.id, present.id),
    memberRecord(group.id, member),
    targetAssignmentRecord(group.id, memberId, group.targets.get(present.id) ?? noAssignment),
    currentAssignmentRecord(group.id, member),
  );
  change.whenAppended(() => cancelTimers(state, { groupId: group.id, memberId: present.id }));
  return member;
}
