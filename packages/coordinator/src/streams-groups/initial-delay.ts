/**
 * Delays the first assignment of an empty group: the threads of an application start one after the other, and tasks
 * would move with each of them.
 */
import type { GroupState } from "../group-coordinator/group-state.ts";
import { GroupChange } from "../groups/group-change.ts";
import { StreamsGroup } from "./streams-group.ts";
import { assignTasks } from "./target-assignment.ts";

export function isInitialRebalanceDelayed({ services }: GroupState, groupId: string): boolean {
  return services.isScheduled(timerKey(groupId));
}

export function cancelInitialDelay({ services }: GroupState, groupId: string): void {
  services.cancel(timerKey(groupId));
}

export function beginInitialDelay(state: GroupState, groupId: string, delayMs: number): void {
  state.services.schedule(timerKey(groupId), delayMs, () => {
    const change = new GroupChange();
    const group = state.groups.get(groupId);
    // If the topology has not been configured since the load, the next heartbeat does both.
    if (group instanceof StreamsGroup && group.memberCount > 0 && group.configured !== undefined) {
      const { epoch, assignmentConfigs, configured } = group;
      assignTasks(state, group, { epoch, assignmentConfigs, configured, members: [...group.members.values()] }, change);
    }
    return change.result(undefined);
  });
}

function timerKey(groupId: string): string {
  return `streams initial-delay ${groupId}`;
}
