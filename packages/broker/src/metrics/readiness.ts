/** Whether clients can work with a node, and if not, why. */
import type { NodeServices } from "../handlers/node-services.ts";

/** Returns one sentence for each reason; empty if the node is ready. */
export function notReadyReasons({ config, partitions, raft }: NodeServices): string[] {
  const reasons: string[] = [];
  const { cluster, provenance } = partitions.visible;
  if (raft.leader.leaderId < 0) reasons.push("This node knows of no active controller.");
  const behind = (raft.quorumHighWatermark ?? 0) - provenance.lastContainedOffset - 1;
  if (behind > 0) reasons.push(`This node is ${behind} records behind in the cluster's metadata.`);
  if (!config.roles.includes("broker")) return reasons;
  const broker = cluster.broker(config.nodeId);
  if (broker === undefined) reasons.push("The broker is not registered with the controller.");
  else if (broker.fenced) reasons.push("The controller has fenced the broker, because it receives no heartbeats.");
  else if (broker.inControlledShutdown) reasons.push("The broker is shutting down.");
  return reasons;
}

/**
 * Why the node's replicas are not in sync; empty if they are. Replicas that a reassignment adds do not count, nor do
 * partitions without a leader, from which nothing can be copied.
 */
export function replicasOutOfSyncReasons({ config: { nodeId }, partitions }: NodeServices): string[] {
  let behind = 0;
  for (const topic of partitions.visible.topics.byName.values())
    for (const { replicas, isr, leader, addingReplicas } of topic.partitions.values())
      if (leader >= 0 && replicas.includes(nodeId) && !isr.includes(nodeId) && !addingReplicas.includes(nodeId))
        behind++;
  return behind === 0 ? [] : [`${behind} of this node's replicas are not in sync yet.`];
}
