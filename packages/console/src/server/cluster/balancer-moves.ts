/** The reassignments in progress that the balancer has started, with its reasons. */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import type { ClusterState } from "@samsa/health";
import { balancerBatchKey, isMoveInProgress, type PartitionMove, parseBalancerBatch } from "@samsa/metadata/balancing";

/** `partitions` are those that the user may see. */
export async function balancerMoves(
  admin: Admin,
  {
    reassignments = [],
    partitions,
  }: Pick<ClusterState, "reassignments"> & { readonly partitions: readonly TopicPartition[] },
): Promise<PartitionMove[]> {
  if (reassignments.length === 0) return [];
  const [cluster] = await admin.configs
    .describe([{ type: "broker", name: "" }])
    .catch((error: unknown) => (KafkaError.is(error) ? [] : Promise.reject(error)));
  const { moves } = parseBalancerBatch(cluster?.configs?.find(({ name }) => name === balancerBatchKey)?.value);
  return moves.filter((move) => {
    const isSame = ({ topic, partition }: TopicPartition) => topic === move.topic && partition === move.partition;
    const running = reassignments.find(isSame);
    return (
      running !== undefined && partitions.some(isSame) && isMoveInProgress(move, running.replicas, running.removing)
    );
  });
}
