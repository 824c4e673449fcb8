/** Which replicas and voters are available, for several checks. */
import type { PartitionState, QuorumDescription, QuorumReplica, ReplicationState } from "../state/cluster-state.ts";
import { formatPartitionSummary } from "./formatting.ts";

export function downBrokerIds({ brokers }: Pick<ReplicationState, "brokers">): number[] {
  return brokers.filter(({ status }) => status !== "up").map(({ id }) => id);
}

/** A broker that is down stays in the in-sync set until the controller fences it. */
export function liveInSyncReplicas({ inSyncReplicas }: PartitionState, down: readonly number[]): number[] {
  return inSyncReplicas.filter((id) => !down.includes(id));
}

/** How the loss of a replica affects these partitions. `sentences` begins with a space unless it is empty. */
export function describeReplicaLossImpact(
  partitions: readonly PartitionState[],
  down: readonly number[],
): { readonly severity: "critical" | "warning"; readonly sentences: string } {
  const inSync = (partition: PartitionState) => (partition.leader < 0 ? 0 : liveInSyncReplicas(partition, down).length);
  const offline = partitions.filter((each) => inSync(each) === 0);
  const below = partitions.filter((each) => inSync(each) > 0 && inSync(each) < (each.minInSyncReplicas ?? 1));
  const at = partitions.filter((each) => inSync(each) === (each.minInSyncReplicas ?? 1));
  const sentence = (title: string, affected: readonly PartitionState[]) =>
    affected.length === 0 ? "" : ` ${title}: ${formatPartitionSummary(affected)}.`;
  return {
    severity: offline.length + below.length > 0 ? "critical" : "warning",
    sentences:
      sentence("Without a leader", offline) +
      sentence("Below min.insync.replicas, so producers are refused", below) +
      sentence("At min.insync.replicas, so no other replica may fail", at),
  };
}

/** How long ago the replica had the whole metadata log, by the leader's clock. Infinite if it never had under this leader. */
export function quorumLagMs({ leaderId, voters }: QuorumDescription, replica: QuorumReplica): number {
  if (replica.id === leaderId) return 0;
  if (replica.lastCaughtUpTimestamp < 0) return Number.POSITIVE_INFINITY;
  const leaderNowMs = Math.max(
    ...voters.flatMap(({ lastFetchTimestamp, lastCaughtUpTimestamp }) => [lastFetchTimestamp, lastCaughtUpTimestamp]),
  );
  return Math.max(0, leaderNowMs - replica.lastCaughtUpTimestamp);
}
