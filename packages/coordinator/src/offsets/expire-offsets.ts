/**
 * Periodically deletes expired offsets, and groups that have neither members nor offsets left.
 *
 * Invariant: an offset does not expire while members of its group subscribe to the topic, or while an open transaction
 * may change it, or while the state of a streams application or of a queue depends on it.
 */

import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { CoordinatedGroup } from "../groups/group.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { StreamsGroup } from "../streams-groups/streams-group.ts";
import type { CommittedOffset } from "./offset-table.ts";
import { offsetTombstone } from "./offset-tombstones.ts";
import { noExpiryTimestamp } from "./topics-to-commit.ts";

/** The share of its retention after which an offset in use is written again. */
const renewalShare = 0.1;

export function scheduleOffsetExpiry(state: GroupCoordinatorState): void {
  state.services.schedule("expire-offsets", state.settings().offsetsRetentionCheckIntervalMs, () => {
    scheduleOffsetExpiry(state);
    const records = Array.from(state.groups.values(), (group) => expiredOf(state, group)).flat();
    return { records, response: undefined, isDivisible: true };
  });
}

function expiredOf(state: GroupCoordinatorState, group: CoordinatedGroup): GroupRecord[] {
  const { offsets } = state;
  const records: GroupRecord[] = [];
  let hasOffsetsLeft = offsets.hasOpenTransaction(group.id);
  const isNeeded = hasChangelog(state, group);
  for (const [topic, partitions] of offsets.stable.ofGroup(group.id)) {
    const isInUse = group.isSubscribedTo(topic);
    for (const [partition, committed] of partitions) {
      const isPending = offsets.isPending(group.id, topic, partition);
      const isExpired =
        !isInUse && !isNeeded && !hasMovedJobs(group, topic) && !isPending && isOver(state, group, committed);
      if (isExpired) records.push(offsetTombstone(group.id, topic, partition));
      else hasOffsetsLeft = true;
      // A later record would win over the commit of the open transaction.
      if (isInUse && !isPending && group.type !== "classic")
        records.push(...renewalOf(state, { group: group.id, topic, partition }, committed));
    }
  }
  // Share groups stay, since their state is not stored as offsets.
  const isLeftAlone = !hasOffsetsLeft && group.stateName === "Empty" && group.type !== "share";
  return isLeftAlone ? [...records, ...group.deletionRecords()] : records;
}

/** Unlike in Kafka, such a group keeps its offsets. Without them it would add its input to its stores again. */
function hasChangelog({ services }: GroupCoordinatorState, group: CoordinatedGroup): boolean {
  const subtopologies = group instanceof StreamsGroup ? (group.topology?.subtopologies ?? []) : [];
  return subtopologies.some(({ stateChangelogTopics }) =>
    stateChangelogTopics.some(({ name }) => services.image().topics.topic(name) !== undefined),
  );
}

/**
 * The workers of a queue read `NAME.delayed` as a group with that name. The jobs that they have moved can stay there for
 * another group, and would run again without the offsets.
 */
const hasMovedJobs = ({ id }: CoordinatedGroup, topic: string): boolean => id === topic && topic.endsWith(".delayed");

/**
 * Only a classic group stores when its last member left. In the others retention counts from the commit, so the offset
 * of a quiet partition would expire during a short stop, as it does in Kafka.
 */
function renewalOf(
  { services, settings }: GroupCoordinatorState,
  key: { readonly group: string; readonly topic: string; readonly partition: number },
  { offset, leaderEpoch, metadata, topicId, commitTimestampMs, expireTimestampMs: expireTimestamp }: CommittedOffset,
): GroupRecord[] {
  const commitTimestamp = services.nowMs();
  if (commitTimestamp - commitTimestampMs < renewalShare * settings().offsetsRetentionMs) return [];
  return [
    { type: "OffsetCommit", key, value: { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId } },
  ];
}

function isOver(
  { services, settings }: GroupCoordinatorState,
  group: CoordinatedGroup,
  committed: CommittedOffset,
): boolean {
  const startMs = group.retentionStartMs(committed.commitTimestampMs);
  if (startMs === undefined) return false;
  if (committed.expireTimestampMs !== noExpiryTimestamp) return services.nowMs() >= committed.expireTimestampMs;
  return services.nowMs() - startMs >= settings().offsetsRetentionMs;
}
