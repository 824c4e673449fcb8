/**
 * Evens out one kind of load, such as bytes or leaders, between carriers. A carrier is a broker or a whole node.
 *
 * Invariant: each move reduces the sum of the squared loads, so the moves end.
 */
import type { BrokerLoad } from "./cluster-load.ts";
import type { BalancePlanClusterModel, PlannedPartition } from "./planned-cluster.ts";

export interface LoadDimension {
  /** The brokers of each carrier. */
  readonly carriers: readonly (readonly BrokerLoad[])[];
  readonly partitions: readonly PlannedPartition[];
  /** Must be positive. */
  weightOf(partition: PlannedPartition): number;
  /** The brokers that carry the partition's weight. */
  brokersOf(partition: PlannedPartition): readonly number[];
  mayMove(partition: PlannedPartition, from: number, to: BrokerLoad): boolean;
  /** A move with a higher preference is chosen even if another move would even out more load. */
  preferenceOf?(partition: PlannedPartition, from: number, to: BrokerLoad): number;
  move(partition: PlannedPartition, from: number, to: BrokerLoad): void;
  /** Differences between two carriers up to this share of the mean load are left alone. */
  readonly tolerance: number;
}

/** A move must at least halve the difference if it reverses it. */
const differenceByWeightMin = 1.5;

class Carrier {
  readonly brokers: readonly BrokerLoad[];
  /** Each partition with the id of the broker that has it. */
  readonly movable = new Map<PlannedPartition, number>();
  readonly countByTopic = new Map<string, number>();
  readonly loadByBroker = new Map<number, number>();
  load = 0;

  constructor(brokers: readonly BrokerLoad[]) {
    this.brokers = brokers;
  }

  count({ topic }: PlannedPartition, brokerId: number, weight: number): void {
    this.load += weight;
    this.loadByBroker.set(brokerId, (this.loadByBroker.get(brokerId) ?? 0) + weight);
    this.countByTopic.set(topic, (this.countByTopic.get(topic) ?? 0) + Math.sign(weight));
  }
}

interface Move {
  readonly partition: PlannedPartition;
  readonly fromId: number;
  readonly target: BrokerLoad;
}

export function balanceLoadDimension(cluster: BalancePlanClusterModel, kind: LoadDimension): void {
  if (cluster.isFull || kind.carriers.length < 2) return;
  const carriers = kind.carriers.map((brokers) => new Carrier(brokers));
  const byId = new Map(carriers.flatMap((carrier) => carrier.brokers.map(({ id }) => [id, carrier] as const)));
  for (const partition of kind.partitions)
    for (const id of kind.brokersOf(partition)) {
      byId.get(id)?.count(partition, id, kind.weightOf(partition));
      if (byId.has(id) && cluster.isMovable(partition)) byId.get(id)?.movable.set(partition, id);
    }
  const tolerated = (kind.tolerance * carriers.reduce((sum, { load }) => sum + load, 0)) / carriers.length;
  while (!cluster.isFull) {
    const next = nextMove(carriers, kind, tolerated);
    if (next === undefined) return;
    const { partition, fromId, target, from, to } = next;
    kind.move(partition, fromId, target);
    from.count(partition, fromId, -kind.weightOf(partition));
    to.count(partition, target.id, kind.weightOf(partition));
    from.movable.delete(partition);
    to.movable.set(partition, target.id);
  }
}

function nextMove(carriers: readonly Carrier[], kind: LoadDimension, tolerated: number) {
  const ascending = carriers.toSorted((a, b) => a.load - b.load);
  for (const from of ascending.toReversed())
    for (const to of ascending) {
      if (from.load - to.load <= tolerated) break;
      const move = bestMove(from, to, kind);
      if (move !== undefined) return { ...move, from, to };
    }
  return undefined;
}

/**
 * Among the moves with the highest preference, chooses the weight that is closest to half the difference, then the
 * topic that is spread most unevenly, and then the least loaded broker.
 */
function bestMove(from: Carrier, to: Carrier, kind: LoadDimension): Move | undefined {
  const difference = from.load - to.load;
  const loadOf = ({ id }: BrokerLoad) => to.loadByBroker.get(id) ?? 0;
  let best: (Move & { preference: number; distance: number; surplus: number }) | undefined;
  for (const target of to.brokers.toSorted((a, b) => loadOf(a) - loadOf(b)))
    for (const [partition, fromId] of from.movable) {
      const weight = kind.weightOf(partition);
      if (weight * differenceByWeightMin > difference) continue;
      const preference = kind.preferenceOf?.(partition, fromId, target) ?? 0;
      const distance = Math.abs(difference / 2 - weight);
      const surplus = (from.countByTopic.get(partition.topic) ?? 0) - (to.countByTopic.get(partition.topic) ?? 0);
      const isBetter =
        best === undefined || (preference - best.preference || best.distance - distance || surplus - best.surplus) > 0;
      if (isBetter && kind.mayMove(partition, fromId, target))
        best = { partition, fromId, target, preference, distance, surplus };
    }
  return best;
}
