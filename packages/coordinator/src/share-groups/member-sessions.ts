/** Removes members of a share group when they leave or their session expires. */
import type { GroupState } from "../group-coordinator/group-state.ts";
import { GroupChange } from "../groups/group-change.ts";
import { cancelTimers, timerKey } from "../groups/members/member-timers.ts";
import { metadataHash } from "../groups/metadata-hash.ts";
import { ShareGroup } from "./share-group.ts";
import { epochRecord, memberTombstones } from "./share-group-records.ts";
import type { ShareMember } from "./share-member.ts";

export function setSessionTimeout(state: GroupState, groupId: string, memberId: string): void {
  const { services, groups, settings } = state;
  const { sessionTimeoutMs } = settings().shareGroup(groupId);
  services.schedule(timerKey("session", { groupId, memberId }), sessionTimeoutMs, () => {
    const change = new GroupChange();
    const group = groups.get(groupId);
    const member = group instanceof ShareGroup ? group.members.get(memberId) : undefined;
    if (group instanceof ShareGroup && member !== undefined) {
      services.logger.info("Removing a member from its share group after its session timeout", {
        ...{ groupId, memberId, sessionTimeoutMs },
      });
      removeMember(state, group, member, change);
    }
    return change.result(undefined);
  });
}

/** Increases the group epoch; the others get the member's partitions with their next heartbeat. */
export function removeMember(state: GroupState, group: ShareGroup, member: ShareMember, change: GroupChange): void {
  const staying = [...group.members.values()].filter(({ id }) => id !== member.id);
  const topicNames = new Set(staying.flatMap((each) => [...each.topicNames]));
  const hash = metadataHash(topicNames, state.services.image());
  change.records.push(...memberTombstones(group.id, member.id), epochRecord(group.id, group.epoch + 1, hash));
  change.whenAppended(() => cancelTimers(state, { groupId: group.id, memberId: member.id }));
}
