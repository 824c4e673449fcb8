/**
 * Periodic elections: partitions go back to their preferred leaders (`auto.leader.rebalance.enable`). The number of
 * elections per round is limited, so that requests are not delayed.
 */
import type { ControllerState } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { PartitionLeaderElector } from "./partition-elections.ts";

/** The limit of one round. If a round reaches it, there may be more to do. */
export const electionsPerRoundMax = 1000;

export function preferredElectionRecords(state: ControllerState): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const elections = new PartitionLeaderElector(state);
  for (const topic of state.image.topics.byName.values()) {
    for (const [partitionIndex, partition] of topic.partitions) {
      if (records.length >= electionsPerRoundMax) return records;
      if (partition.leader === partition.replicas[0]) continue;
      const message = elections.change({ topic, partitionIndex, partition }, { target: {}, election: "preferred" });
      if (message !== undefined) records.push({ type: "PartitionChangeRecord", version: 2, message });
    }
  }
  return records;
}
