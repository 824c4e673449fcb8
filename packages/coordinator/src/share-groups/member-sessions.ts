/** Removes members of a share group when they leave or their session expires. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import { cancelMemberTimers, memberTimerKey } from "../groups/members/member-timers.ts";
import { computeTopicMetadataHash } from "../groups/metadata-hash.ts";
import { ShareGroup } from "./share-group.ts";
import { memberTombstones, shareGroupEpochRecord } from "./share-group-records.ts";
import type { ShareMember } from "./share-member.ts";

export function setSessionTimeout(state: GroupCoordinatorState, groupId: string, memberId: string): void {
  const { services, groups, settings } = state;
  const { sessionTimeoutMs } = settings().shareGroup(groupId);
  services.schedule(memberTimerKey("session", { groupId, memberId }), sessionTimeoutMs, () => {
    const change = new PendingGroupChange();
    const group = groups.get(groupId);
    const member = group instanceof ShareGroup ? group.members.get(memberId) : undefined;
    if (group instanceof ShareGroup && member !== undefined) {
      services.logger.info("Removing a member from its share group after its session timeout", {
        groupId,
        memberId,
        sessionTimeoutMs,
      });
      removeShareMember(state, group, member, change);
    }
    return change.result(undefined);
  });
}

/** Increases the group epoch; the others get the member's partitions with their next heartbeat. */
export function removeShareMember(
  state: GroupCoordinatorState,
  group: ShareGroup,
  member: ShareMember,
  change: PendingGroupChange,
): void {
  const staying = [...group.members.values()].filter(({ id }) => id !== member.id);
  const topicNames = new Set(staying.flatMap((each) => [...each.topicNames]));
  const hash = computeTopicMetadataHash(topicNames, state.services.image());
  change.records.push(...memberTombstones(group.id, member.id), shareGroupEpochRecord(group.id, group.epoch + 1, hash));
  change.whenAppended(() => cancelMemberTimers(state, { groupId: group.id, memberId: member.id }));
}
