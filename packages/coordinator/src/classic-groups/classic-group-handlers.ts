/** Classic groups in the state of a partition. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import { ClassicGroup } from "./classic-group.ts";
import { rebalanceInBackground, renewMemberSession } from "./rebalance.ts";

export const classicGroupHandlers: GroupStateHandlers = {
  replay: {
    GroupMetadata({ groups }, { key, value }) {
      if (value === null) {
        groups.delete(key.group);
        return;
      }
      const present = groups.get(key.group);
      const group = present instanceof ClassicGroup ? present : new ClassicGroup(key.group);
      group.replay(value);
      groups.set(key.group, group);
    },
  },
  loaded(state) {
    for (const group of state.groups.values()) if (group instanceof ClassicGroup) goOn(state, group);
  },
};

/**
 * After a load, members get a full session timeout to send a heartbeat. A group that exceeds a lowered size limit
 * rebalances, and keeps the members that join first.
 */
function goOn(state: GroupCoordinatorState, group: ClassicGroup): void {
  for (const member of group.members.values()) renewMemberSession(state, group, member);
  if (group.memberCount > state.settings().classicMembersMax) rebalanceInBackground(state, group);
}
