/**
 * Periodically deletes expired offsets, and groups that have neither members nor offsets left.
 *
 * Invariant: an offset does not expire while members of its group subscribe to the topic, or while an open transaction
 * may change it.
 */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { CoordinatedGroup } from "../groups/group.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CommittedOffset } from "./offset-table.ts";
import { offsetTombstone } from "./offset-tombstones.ts";
import { noExpiryTimestamp } from "./topics-to-commit.ts";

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
  for (const [topic, partitions] of offsets.stable.ofGroup(group.id)) {
    const isInUse = group.isSubscribedTo(topic);
    for (const [partition, committed] of partitions) {
      const isExpired = !isInUse && isOver(state, group, committed) && !offsets.isPending(group.id, topic, partition);
      if (isExpired) records.push(offsetTombstone(group.id, topic, partition));
      else hasOffsetsLeft = true;
    }
  }
  // Share groups stay, since their state is not stored as offsets.
  const isLeftAlone = !hasOffsetsLeft && group.stateName === "Empty" && group.type !== "share";
  return isLeftAlone ? [...records, ...group.deletionRecords()] : records;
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
