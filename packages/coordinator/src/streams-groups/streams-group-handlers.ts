/** Streams groups in the state of a partition. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import { cancelInitialRebalanceDelay } from "./initial-delay.ts";
import { setRevocationDeadline, setSessionTimeout } from "./members/member-deadlines.ts";
import { streamsMemberState } from "./members/streams-member.ts";
import { StreamsGroup } from "./streams-group.ts";
import type { StreamsGroupRecord } from "./streams-group-records.ts";

/** Creates the group with its first record, of whatever type: a compacted log may have them in any order. */
function replay(state: GroupCoordinatorState, record: StreamsGroupRecord): void {
  const { groupId } = record.key;
  const present = state.groups.get(groupId);
  const isPresent = present instanceof StreamsGroup;
  if (!isPresent && record.value === null) return;
  const group = isPresent ? present : new StreamsGroup(groupId);
  group.replay(record);
  if (record.type === "StreamsGroupMetadata" && record.value === null) {
    state.groups.delete(groupId);
    cancelInitialRebalanceDelay(state, groupId);
  } else state.groups.set(groupId, group);
}

export const streamsGroupHandlers: GroupStateHandlers = {
  replay: {
    StreamsGroupMetadata: replay,
    StreamsGroupTopology: replay,
    StreamsGroupMemberMetadata: replay,
    StreamsGroupTargetAssignmentMetadata: replay,
    StreamsGroupTargetAssignmentMember: replay,
    StreamsGroupCurrentMemberAssignment: replay,
  },
  loaded(state) {
    for (const group of state.groups.values()) if (group instanceof StreamsGroup) setDeadlines(state, group);
  },
};

function setDeadlines(state: GroupCoordinatorState, group: StreamsGroup): void {
  for (const member of group.members.values()) {
    setSessionTimeout(state, group.id, member);
    if (member.state === streamsMemberState.unrevoked) setRevocationDeadline(state, group.id, member);
  }
}
