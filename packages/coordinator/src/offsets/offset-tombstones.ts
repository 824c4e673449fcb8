/** Creates the tombstones of offsets. */
import type { GroupRecord } from "../groups/group-record.ts";
import type { CommittedOffsets } from "./committed-offsets.ts";

export function offsetTombstone(group: string, topic: string, partition: number): GroupRecord {
  return { type: "OffsetCommit", key: { group, topic, partition }, value: null };
}

/** Returns tombstones for all offsets of a group, including those of open transactions. */
export function groupOffsetTombstones(offsets: CommittedOffsets, groupId: string): GroupRecord[] {
  const records: GroupRecord[] = [];
  for (const table of [offsets.stable, ...offsets.pendingOf(groupId)]) {
    for (const [topic, partitions] of table.ofGroup(groupId)) {
      for (const index of partitions.keys()) records.push(offsetTombstone(groupId, topic, index));
    }
  }
  return records;
}
