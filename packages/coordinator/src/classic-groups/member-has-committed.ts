/**
 * Called after a commit, which renews the session like a heartbeat: older consumers may process records for longer than
 * the session timeout.
 */
import type { GroupState } from "../group-coordinator/group-state.ts";
import { ClassicGroup } from "./classic-group.ts";
import { renewSession } from "./rebalance.ts";

export function memberHasCommitted(state: GroupState, groupId: string, memberId: string): void {
  const group = state.groups.get(groupId);
  const member = group instanceof ClassicGroup ? group.members.get(memberId) : undefined;
  if (group instanceof ClassicGroup && member !== undefined) renewSession(state, group, member);
}
