/** Removes members from a group: their partitions are free at once, and the group epoch is increased. */
import type { GroupState } from "../../group-coordinator/group-state.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { cancelTimers } from "../../groups/members/member-timers.ts";
import { metadataHash } from "../../groups/metadata-hash.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import { epochRecord, memberTombstones, regexTombstone } from "../consumer-group-records.ts";
import { allUseClassicProtocol, downgradeGroup } from "../migration/downgrade-group.ts";
import { subscribedTopics } from "../subscribed-topics.ts";
import type { ConsumerMember } from "./consumer-member.ts";

export function removeMembers(
  state: GroupState,
  group: ConsumerGroup,
  members: ReadonlySet<ConsumerMember>,
  change: GroupChange,
): void {
  if (members.size === 0) return;
  const staying = [...group.members.values()].filter((member) => !members.has(member));
  if (allUseClassicProtocol(state, staying)) {
    downgradeGroup(state, group, { members: staying, needsRebalance: true }, change);
    return;
  }
  for (const { id } of members) {
    change.records.push(...memberTombstones(group.id, id));
    change.whenAppended(() => cancelTimers(state, { groupId: group.id, memberId: id }));
  }
  const regexes = new Map(group.regexes);
  for (const regex of unusedRegexes(members, staying)) {
    change.records.push(regexTombstone(group.id, regex));
    regexes.delete(regex);
  }
  const hash = metadataHash(subscribedTopics(staying, regexes), state.services.image());
  change.records.push(epochRecord(group.id, group.epoch + 1, hash));
}

function unusedRegexes(leaving: Iterable<ConsumerMember>, staying: readonly ConsumerMember[]): Set<string> {
  const unused = new Set(Array.from(leaving, ({ topicRegex }) => topicRegex));
  unused.delete("");
  for (const { topicRegex } of staying) unused.delete(topicRegex);
  return unused;
}
