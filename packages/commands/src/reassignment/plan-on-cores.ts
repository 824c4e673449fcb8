/** Plans a reassignment for nodes, and then chooses one core on each node. So no node gets two replicas of a partition. */
import { brokersByNode, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { BrokerWithRack, PartitionReplicas } from "./placement.ts";
import { planReassignment, type ReassignmentPlanOptions } from "./plan.ts";
import { formatPartitionName } from "./sizes.ts";

interface PlanOnCoresOptions extends ReassignmentPlanOptions {
  readonly replicationFactor: (partition: PartitionReplicas) => number;
}

/** Returns the changed partitions only. There must be at least as many nodes as replicas of a partition. */
export function planReassignmentOnCores(
  partitions: readonly PartitionReplicas[],
  { brokers, replicationFactor, isBalancing }: PlanOnCoresOptions,
): PartitionReplicas[] {
  const counts = new Map(partitions.map((each) => [formatPartitionName(each), replicationFactor(each)]));
  const onNodes = partitions.map((each) => ({ ...each, replicas: [...new Set(each.replicas.map(nodeOfBroker))] }));
  const planned = applyPlan(onNodes, {
    brokers: nodesOf(brokers),
    replicationFactor: (partition) => counts.get(formatPartitionName(partition)) ?? 0,
    isBalancing,
  });
  const chosenCores = new Map<number, ReadonlyMap<string, readonly number[]>>();
  for (const [nodeId, cores] of brokersByNode(brokers)) {
    const onNode = partitions
      .filter((each) => planned.get(formatPartitionName(each))?.includes(nodeId))
      .map((each) => ({ ...each, replicas: each.replicas.filter((id) => nodeOfBroker(id) === nodeId) }));
    // A cordoned node keeps its replicas, also those of a core that is emptied.
    const targets = cores.every(({ isCordoned }) => isCordoned) ? cores.map(({ id, rack }) => ({ id, rack })) : cores;
    chosenCores.set(nodeId, applyPlan(onNode, { brokers: targets, replicationFactor: 1, isBalancing }));
  }
  return partitions.flatMap((before) => {
    const name = formatPartitionName(before);
    const replicas = (planned.get(name) ?? []).flatMap((nodeId) => chosenCores.get(nodeId)?.get(name) ?? []);
    return replicas.join() === before.replicas.join() ? [] : [{ ...before, replicas }];
  });
}

/** One entry for each node, in the order of the brokers. */
export function nodesOf(brokers: readonly BrokerWithRack[]): BrokerWithRack[] {
  return Array.from(brokersByNode(brokers), ([id, cores]) => ({
    id,
    rack: cores[0]?.rack ?? null,
    isCordoned: cores.every(({ isCordoned }) => isCordoned === true),
  }));
}

/** Returns the planned replicas of all partitions, by their names. */
function applyPlan(
  partitions: readonly PartitionReplicas[],
  options: ReassignmentPlanOptions,
): Map<string, readonly number[]> {
  const all = [...partitions, ...planReassignment(partitions, options)];
  return new Map(all.map((each) => [formatPartitionName(each), each.replicas]));
}
