import type { Kafka, TopicPartition } from "@samsa/client";
import { type CommittedOffset, Deadline, fetchCommittedOffsets } from "@samsa/client/internals";

const fetchTimeoutMs = 30_000;

/** Asks only the coordinator. The admin's `groups.offsets` adds the lag, and so fails if any partition is offline. */
export async function fetchGroupOffsets(
  { cluster }: Kafka,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<CommittedOffset[]> {
  if (partitions.length === 0) return [];
  const deadline = new Deadline(cluster.world.clock, fetchTimeoutMs);
  return fetchCommittedOffsets(cluster, { groupId, memberId: null, generation: -1 }, partitions, deadline);
}
