/**
 * Moves committed offsets back to the end of a log that has lost its tail in a power failure. New records get the lost
 * offsets again, and the group would skip them.
 */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { RecoveredEndOffsets } from "../runtime/coordinator-log.ts";

export function correctCommittedOffsets(state: GroupCoordinatorState, endOffsetOf: RecoveredEndOffsets): void {
  const { stable } = state.offsets;
  const records: GroupRecord[] = [];
  for (const group of stable.groupIds)
    for (const [topic, partitions] of stable.ofGroup(group))
      for (const [partition, committed] of partitions) {
        const offset = endOffsetOf(topic, partition);
        if (offset === undefined || committed.offset <= offset) continue;
        state.services.logger.warn(
          "A committed offset was beyond the end of its log after a power failure, and is moved back to that end",
          { group, topic, partition, committed: Number(committed.offset), offset },
        );
        const { metadata, topicId, commitTimestampMs: commitTimestamp, expireTimestampMs: expireTimestamp } = committed;
        records.push({
          type: "OffsetCommit",
          key: { group, topic, partition },
          value: { offset, leaderEpoch: -1, metadata, commitTimestamp, expireTimestamp, topicId },
        });
      }
  if (records.length > 0) state.services.perform(() => ({ records, response: undefined, isDivisible: true }));
}
