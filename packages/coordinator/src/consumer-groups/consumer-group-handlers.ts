/** Consumer groups in the state of a partition. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import { ConsumerGroup } from "./consumer-group.ts";
import type { ConsumerGroupRecord } from "./consumer-group-records.ts";
import { consumerMemberState } from "./members/consumer-member.ts";
import { setDeadline, setRevocationDeadline } from "./members/member-deadlines.ts";

/** Creates the group with its first record, of whatever type: a compacted log may have them in any order. */
function replay({ groups }: GroupCoordinatorState, record: ConsumerGroupRecord): void {
  const { groupId } = record.key;
  const present = groups.get(groupId);
  const isPresent = present instanceof ConsumerGroup;
  if (!isPresent && record.value === null) return;
  const group = isPresent ? present : new ConsumerGroup(groupId);
  group.replay(record);
  if (record.type === "ConsumerGroupMetadata" && record.value === null) groups.delete(groupId);
  else groups.set(groupId, group);
}

export const consumerGroupHandlers: GroupStateHandlers = {
  replay: {
    ConsumerGroupMetadata: replay,
    ConsumerGroupPartitionMetadata: replay,
    ConsumerGroupMemberMetadata: replay,
    ConsumerGroupTargetAssignmentMetadata: replay,
    ConsumerGroupTargetAssignmentMember: replay,
    ConsumerGroupCurrentMemberAssignment: replay,
    ConsumerGroupRegularExpression: replay,
  },
  loaded(state) {
    for (const group of state.groups.values()) if (group instanceof ConsumerGroup) setDeadlines(state, group);
  },
};

function setDeadlines(state: GroupCoordinatorState, group: ConsumerGroup): void {
  const { sessionTimeoutMs } = state.settings().consumerGroup(group.id);
  for (const member of group.members.values()) {
    setDeadline(state, "session", { groupId: group.id, memberId: member.id }, sessionTimeoutMs);
    if (member.state === consumerMemberState.unrevoked) setRevocationDeadline(state, group.id, member);
  }
}
