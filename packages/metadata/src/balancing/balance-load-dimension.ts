/**
 * Evens out one kind of load, such as bytes or leaders, between the brokers.
 *
 * Invariant: each move reduces the sum of the squared loads, so the moves end.
 */
import type { BrokerLoad } from "./cluster-load.ts";
import type { BalancePlanClusterModel, PlannedPartition } from "./planned-cluster.ts";

export interface LoadDimension {
  readonly partitions: readonly PlannedPartition[];
  /** Must be positive. */
  weightOf(partition: PlannedPartition): number;
  /** The brokers that carry the partition's weight. */
  brokersOf(partition: PlannedPartition): readonly number[];
  mayMove(partition: PlannedPartition, from: number, to: BrokerLoad): boolean;
  move(partition: PlannedPartition, from: number, to: BrokerLoad): void;
  /** Differences between two brokers up to this share of the mean load are left alone. */
  readonly tolerance: number;
}

/** A move must at least halve the difference if it reverses it. */
const differenceByWeightMin = 1.5;

class Carrier {
  readonly broker: BrokerLoad;
  readonly movable = new Set<PlannedPartition>();
  readonly countByTopic = new Map<string, number>();
  load = 0;

  constructor(broker: BrokerLoad) {
    this.broker = broker;
  }

  count({ topic }: PlannedPartition, weight: number): void {
    this.load += weight;
    this.countByTopic.set(topic, (this.countByTopic.get(topic) ?? 0) + Math.sign(weight));
  }
}

export function balanceLoadDimension(cluster: BalancePlanClusterModel, kind: LoadDimension): void {
  if (cluster.isFull) return;
  const byId = new Map(cluster.targets.map((broker) => [broker.id, new Carrier(broker)]));
  for (const partition of kind.partitions)
    for (const id of kind.brokersOf(partition)) {
      byId.get(id)?.count(partition, kind.weightOf(partition));
      if (cluster.isMovable(partition)) byId.get(id)?.movable.add(partition);
    }
  const carriers = [...byId.values()];
  const tolerated = (kind.tolerance * carriers.reduce((sum, { load }) => sum + load, 0)) / carriers.length;
  while (!cluster.isFull) {
    const next = nextMove(carriers, kind, tolerated);
    if (next === undefined) return;
    const { partition, from, to } = next;
    kind.move(partition, from.broker.id, to.broker);
    from.count(partition, -kind.weightOf(partition));
    to.count(partition, kind.weightOf(partition));
    from.movable.delete(partition);
    to.movable.add(partition);
  }
}

function nextMove(carriers: readonly Carrier[], kind: LoadDimension, tolerated: number) {
  const ascending = carriers.toSorted((a, b) => a.load - b.load);
  for (const from of ascending.toReversed())
    for (const to of ascending) {
      if (from.load - to.load <= tolerated) break;
      const partition = bestPartition(from, to, kind);
      if (partition !== undefined) return { partition, from, to };
    }
  return undefined;
}

/** Prefers the weight that is closest to half the difference, and then the topic that is spread most unevenly. */
function bestPartition(from: Carrier, to: Carrier, kind: LoadDimension): PlannedPartition | undefined {
  const difference = from.load - to.load;
  let best: { partition: PlannedPartition; distance: number; surplus: number } | undefined;
  for (const partition of from.movable) {
    const weight = kind.weightOf(partition);
    if (weight * differenceByWeightMin > difference) continue;
    const distance = Math.abs(difference / 2 - weight);
    const surplus = (from.countByTopic.get(partition.topic) ?? 0) - (to.countByTopic.get(partition.topic) ?? 0);
    const isBetter =
      best === undefined || (distance === best.distance ? surplus > best.surplus : distance < best.distance);
    if (isBetter && kind.mayMove(partition, from.broker.id, to.broker)) best = { partition, distance, surplus };
  }
  return best?.partition;
}
