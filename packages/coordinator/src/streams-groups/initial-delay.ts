/**
 * Delays the first assignment of an empty group: the threads of an application start one after the other, and tasks
 * would move with each of them.
 */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import { StreamsGroup } from "./streams-group.ts";
import { assignTasks } from "./target-assignment.ts";

export function isInitialRebalanceDelayed({ services }: GroupCoordinatorState, groupId: string): boolean {
  return services.isScheduled(timerKey(groupId));
}

export function cancelInitialRebalanceDelay({ services }: GroupCoordinatorState, groupId: string): void {
  services.cancel(timerKey(groupId));
}

export function startInitialRebalanceDelay(state: GroupCoordinatorState, groupId: string, delayMs: number): void {
  state.services.schedule(timerKey(groupId), delayMs, () => {
    const change = new PendingGroupChange();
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
