/** Whether clients can work with a node, and if not, why. */
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { NodeServices } from "../handlers/node-services.ts";

/** Returns one sentence for each reason; empty if the node is ready. */
export function notReadyReasons(services: NodeServices): string[] {
  const { config, partitions, raft } = services;
  const reasons = expiredCertificateReasons(services);
  const { cluster, provenance } = partitions.visible;
  for (const { path, isHanging } of services.health().diskLatencies)
    if (isHanging) reasons.push(`The disk of ${path} hangs.`);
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

/** Empty while one listener for clients works, because an orchestrator would take that one out of service, too. */
function expiredCertificateReasons({ config, tls, world }: NodeServices): string[] {
  const expired = tls.expiries
    .filter(({ expiresMs }) => expiresMs <= world.clock.nowMs())
    .map(({ listener }) => listener);
  const isUsable = config.listeners.some(
    ({ name }) => !config.controllerListenerNames.includes(name) && !expired.includes(name),
  );
  return isUsable ? [] : expired.map((listener) => `The certificate of ${listener} has expired.`);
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

/** Why a planned stop of this node should wait: a controller is down, or another replica of its partitions is not in sync. */
export function otherBrokersBehindReasons({ config: { nodeId }, partitions }: NodeServices): string[] {
  const { cluster, topics } = partitions.visible;
  const behind = new Set<number>();
  for (const { id, fenced, inControlledShutdown } of cluster.brokers.values())
    if ((fenced || inControlledShutdown) && cluster.controllers.has(id)) behind.add(id);
  for (const topic of topics.byName.values())
    for (const { replicas, isr, addingReplicas } of topic.partitions.values())
      if (isr.includes(nodeId))
        for (const id of replicas) if (!isr.includes(id) && !addingReplicas.includes(id)) behind.add(nodeOfBroker(id));
  behind.delete(nodeOfBroker(nodeId));
  return Array.from(behind, (id) => `Node ${id} is down, or its replicas are not in sync.`);
}
