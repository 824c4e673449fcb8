/** A static member that rejoins with another member id: the new member takes over the assignment. */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { emptyAssignment } from "../../groups/assignment.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { specialMemberEpoch } from "../../groups/members/member-epoch.ts";
import { cancelMemberTimers } from "../../groups/members/member-timers.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import {
  consumerMemberRecord,
  currentAssignmentRecord,
  memberTombstones,
  targetAssignmentRecord,
} from "../consumer-group-records.ts";
import type { ConsumerMember } from "./consumer-member.ts";

export function replaceConsumerMember(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  present: ConsumerMember,
  memberId: string,
  change: PendingGroupChange,
): ConsumerMember {
  const member = {
    ...present,
    id: memberId,
    epoch: specialMemberEpoch.joining,
    previousEpoch: specialMemberEpoch.joining,
  };
  change.records.push(
    ...memberTombstones(group.id, present.id),
    consumerMemberRecord(group.id, member),
    targetAssignmentRecord(group.id, memberId, group.targets.get(present.id) ?? emptyAssignment),
    currentAssignmentRecord(group.id, member),
  );
  change.whenAppended(() => cancelMemberTimers(state, { groupId: group.id, memberId: present.id }));
  return member;
}
