/** Refuses a reassignment whose copies could never complete. */
import type { ClusterLoad } from "@samsa/metadata/balancing";
import { StartError } from "../calling/start-error.ts";
import { readableSize } from "../terminal/readable.ts";
import { formatPartitionName } from "./sizes.ts";
import { addedReplicaIds, type PartitionReplicasChange } from "./throttle.ts";

/** Throws `StartError` if a target lacks the free space or the remote storage for its new replicas. */
export function checkTargetBrokers(
  { brokers, partitions }: ClusterLoad,
  changes: readonly PartitionReplicasChange[],
): void {
  const byName = new Map(partitions.map((each) => [formatPartitionName(each), each]));
  for (const { id, usableBytesSum, isOnline, hasRemoteStorage } of brokers) {
    const copies = changes
      .filter(({ before, after }) => addedReplicaIds(before, after).includes(id))
      .flatMap(({ after }) => byName.get(formatPartitionName(after)) ?? []);
    const tiered = copies.find(({ isTiered }) => isTiered);
    if (tiered !== undefined && isOnline && !hasRemoteStorage)
      throw new StartError(
        `Broker ${id} has no remote storage, so it cannot copy the tiered topic ${tiered.topic}. Restart it with the --remote-storage of the other brokers; --force starts anyway.`,
      );
    const bytes = copies.reduce((sum, each) => sum + each.bytes, 0);
    if (usableBytesSum !== undefined && bytes > Math.max(0, usableBytesSum))
      throw new StartError(
        `Broker ${id} would get ${readableSize(bytes)}, but has only ${readableSize(Math.max(0, usableBytesSum))} free; --force starts anyway.`,
      );
  }
}
