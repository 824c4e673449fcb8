/** The reassignments in progress that the balancer has started, with its reasons. */
import type { TopicPartition } from "@samsa/client";
import type { ClusterState } from "@samsa/health";
import {
  balancerBatchKey,
  isMoveInProgress,
  type PartitionMove,
  parseBalancerMoveBatch,
} from "@samsa/metadata/balancing";

/** `visible`: the partitions that the user may see. */
export function balancerMoves(
  { reassignments = [], clusterConfigs }: Pick<ClusterState, "reassignments" | "clusterConfigs">,
  visible: readonly TopicPartition[],
): PartitionMove[] {
  return parseBalancerMoveBatch(clusterConfigs.get(balancerBatchKey)).moves.filter((move) => {
    const isSame = ({ topic, partition }: TopicPartition) => topic === move.topic && partition === move.partition;
    const running = reassignments.find(isSame);
    return running !== undefined && visible.some(isSame) && isMoveInProgress(move, running.replicas, running.removing);
  });
}
