/**
 * Called after a commit, which renews the session like a heartbeat: older consumers may process records for longer than
 * the session timeout.
 */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { ClassicGroup } from "./classic-group.ts";
import { renewMemberSession } from "./rebalance.ts";

export function renewSessionAfterCommit(state: GroupCoordinatorState, groupId: string, memberId: string): void {
  const group = state.groups.get(groupId);
  const member = group instanceof ClassicGroup ? group.members.get(memberId) : undefined;
  if (group instanceof ClassicGroup && member !== undefined) renewMemberSession(state, group, member);
}
