/**
 * Timeouts of members that send heartbeats: until when a member must send one or complete a step. Otherwise it is
 * removed from its group.
 */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../group-change.ts";
import type { ModernGroup, ModernGroupMember } from "../modern-group.ts";
import { type GroupMemberKey, type MemberTimerKind, memberTimerKey } from "./member-timers.ts";

export interface MemberDeadlines<Member> {
  /**
   * Replaces the member's deadline of that kind. When it has passed, `isMissed` decides whether the member is removed,
   * since it may have completed the step without the deadline being cancelled.
   */
  setDeadline(
    state: GroupCoordinatorState,
    kind: MemberTimerKind,
    name: GroupMemberKey,
    delayMs: number,
    isMissed?: (member: Member) => boolean,
  ): void;
  /** Keeps an existing deadline: a repeated request for a step gives the member no more time. */
  setFirstDeadline(state: GroupCoordinatorState, kind: MemberTimerKind, name: GroupMemberKey, delayMs: number): void;
  /** The deadline for releasing revoked partitions or tasks. */
  setRevocationDeadline(state: GroupCoordinatorState, groupId: string, member: Member): void;
  cancelDeadline(state: GroupCoordinatorState, kind: MemberTimerKind, name: GroupMemberKey): void;
}

/** Returns the deadline functions of one type of group; `remove` removes a member from it. */
export function createMemberDeadlines<Member extends ModernGroupMember, Kind extends ModernGroup<Member>>(
  kindOfGroup: abstract new (id: string) => Kind,
  remove: (state: GroupCoordinatorState, group: Kind, member: Member, change: PendingGroupChange) => void,
): MemberDeadlines<Member> {
  const setDeadline: MemberDeadlines<Member>["setDeadline"] = (state, kind, name, delayMs, isMissed = () => true) => {
    const { services, groups } = state;
    services.schedule(memberTimerKey(kind, name), delayMs, () => {
      const change = new PendingGroupChange();
      const group = groups.get(name.groupId);
      const member = group instanceof kindOfGroup ? group.members.get(name.memberId) : undefined;
      if (group instanceof kindOfGroup && member !== undefined && isMissed(member)) {
        const fields = { ...name, delayMs };
        services.logger.info(`Removing a member from its ${group.type} group after its ${kind} timeout`, fields);
        remove(state, group, member, change);
      }
      return change.result(undefined);
    });
  };
  return {
    setDeadline,
    setFirstDeadline(state, kind, name, delayMs) {
      if (!state.services.isScheduled(memberTimerKey(kind, name))) setDeadline(state, kind, name, delayMs);
    },
    setRevocationDeadline(state, groupId, member) {
      const name = { groupId, memberId: member.id };
      setDeadline(state, "rebalance", name, member.rebalanceTimeoutMs, ({ epoch }) => epoch === member.epoch);
    },
    cancelDeadline({ services }, kind, name) {
      services.cancel(memberTimerKey(kind, name));
    },
  };
}
