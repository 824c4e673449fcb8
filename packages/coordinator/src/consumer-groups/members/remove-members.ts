/** Removes members from a group: their partitions are free at once, and the group epoch is increased. */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { cancelMemberTimers } from "../../groups/members/member-timers.ts";
import { computeTopicMetadataHash } from "../../groups/metadata-hash.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import { consumerGroupEpochRecord, memberTombstones, resolvedRegexTombstone } from "../consumer-group-records.ts";
import { allUseClassicProtocol, downgradeToClassicGroup } from "../migration/downgrade-group.ts";
import { subscribedTopicsOfMembers } from "../subscribed-topics.ts";
import type { ConsumerMember } from "./consumer-member.ts";

export function removeConsumerMembers(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  members: ReadonlySet<ConsumerMember>,
  change: PendingGroupChange,
): void {
  if (members.size === 0) return;
  const staying = [...group.members.values()].filter((member) => !members.has(member));
  if (allUseClassicProtocol(state, staying)) {
    downgradeToClassicGroup(state, group, { members: staying, needsRebalance: true }, change);
    return;
  }
  for (const { id } of members) {
    change.records.push(...memberTombstones(group.id, id));
    change.whenAppended(() => cancelMemberTimers(state, { groupId: group.id, memberId: id }));
  }
  const regexes = new Map(group.regexes);
  for (const regex of unusedRegexes(members, staying)) {
    change.records.push(resolvedRegexTombstone(group.id, regex));
    regexes.delete(regex);
  }
  const hash = computeTopicMetadataHash(subscribedTopicsOfMembers(staying, regexes), state.services.image());
  change.records.push(consumerGroupEpochRecord(group.id, group.epoch + 1, hash));
}

function unusedRegexes(leaving: Iterable<ConsumerMember>, staying: readonly ConsumerMember[]): Set<string> {
  const unused = new Set(Array.from(leaving, ({ topicRegex }) => topicRegex));
  unused.delete("");
  for (const { topicRegex } of staying) unused.delete(topicRegex);
  return unused;
}
