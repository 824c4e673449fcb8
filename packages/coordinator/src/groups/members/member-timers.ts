/** The keys of the timers of a group's members. */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";

/**
 * `session`: to send a heartbeat; `rebalance`: to release revoked partitions; `join` and `sync`: to send that request,
 * in the classic protocol.
 */
const kinds = ["session", "rebalance", "join", "sync"] as const;
export type MemberTimerKind = (typeof kinds)[number];

export interface GroupMemberKey {
  readonly groupId: string;
  readonly memberId: string;
}

/** The length makes the key unambiguous, since a group id may contain spaces. */
export function memberTimerKey(kind: MemberTimerKind, { groupId, memberId }: GroupMemberKey): string {
  return `member ${kind} ${groupId.length} ${groupId} ${memberId}`;
}

export function cancelMemberTimers({ services }: GroupCoordinatorState, member: GroupMemberKey): void {
  for (const kind of kinds) services.cancel(memberTimerKey(kind, member));
}
