/**
 * The balancer's planner, a pure function. By priority it replaces the replicas of lost brokers, adds the replicas that
 * a grown cluster allows, spreads replicas over nodes, racks and machines, relieves disks that are nearly full, evens
 * out the replicas, and then the leaders.
 *
 * Invariants: the number of replicas never falls; only a lost or missing replica may put more replicas of a partition
 * into one rack or onto one machine; only a lost one may put a table's replica on a broker without tables; no move uses
 * the reserve of a disk.
 */

import { brokersByNode, nodeOfBroker } from "../image/node-brokers.ts";
import { balanceLoadDimension } from "./balance-load-dimension.ts";
import type { BrokerLoad, ClusterLoad } from "./cluster-load.ts";
import { BalancePlanClusterModel, type PartitionMove, type PlannedPartition } from "./planned-cluster.ts";

export interface BalanceOptions {
  /** The brokers whose replicas are replaced. */
  readonly lostBrokers?: readonly number[];
  /** Only replaces the replicas of `lostBrokers`, and adds missing ones. */
  readonly isHealingOnly?: boolean;
  /** Also evens out small differences in the numbers of replicas and leaders. */
  readonly isExact?: boolean;
  /** The most partitions to change. */
  readonly movesMax?: number;
}

/** A replica of a lost broker that cannot be replaced. */
export interface BlockedMove {
  readonly topic: string;
  readonly partition: number;
  readonly broker: number;
  readonly bytes: number;
  /** `broker`: each online node has a replica already, is cordoned, or lacks the remote storage of the topic. */
  readonly missing: "leader" | "broker" | "space";
}

export interface BalancePlan {
  readonly moves: readonly PartitionMove[];
  /** Incomplete if `movesMax` is reached. */
  readonly blocked: readonly BlockedMove[];
}

const tolerance = 0.1;
/** Replicas leave a disk with a smaller free share. Targets must keep a larger one, so that no replica comes back. */
const lowSpaceShare = 0.15;
/** The leaders of partitions with less traffic are balanced by their number. */
const busyBytesPerSecondMin = 1024;

export function planBalance(load: ClusterLoad, options: BalanceOptions = {}): BalancePlan {
  const { lostBrokers = [], movesMax = Number.POSITIVE_INFINITY } = options;
  const brokers = load.brokers.map((each) => (lostBrokers.includes(each.id) ? { ...each, isOnline: false } : each));
  const cluster = new BalancePlanClusterModel({ ...load, brokers }, movesMax);
  const chooser = new TargetChooser(cluster);
  const blocked = replaceLostReplicas(cluster, chooser, lostBrokers);
  addMissingReplicas(cluster, chooser);
  if (options.isHealingOnly !== true) {
    spreadReplicas(cluster, chooser);
    for (const ofNode of brokersByNode(brokers).values()) relieveDisk(cluster, chooser, ofNode);
    const countTolerance = options.isExact === true ? 0 : tolerance;
    levelReplicas(cluster, countTolerance);
    levelLeaders(cluster, countTolerance);
  }
  return { moves: cluster.moves, blocked };
}

class Loads {
  readonly #byBroker = new Map<number, number>();
  readonly #byNode = new Map<number, number>();

  add(id: number, weight: number): void {
    this.#byBroker.set(id, this.ofBroker(id) + weight);
    this.#byNode.set(nodeOfBroker(id), this.ofItsNode(id) + weight);
  }

  ofBroker(id: number): number {
    return this.#byBroker.get(id) ?? 0;
  }

  ofItsNode(id: number): number {
    return this.#byNode.get(nodeOfBroker(id)) ?? 0;
  }
}

/** Chooses the target for a new replica, or for one that must leave its broker. */
class TargetChooser {
  readonly #cluster: BalancePlanClusterModel;
  /** The bytes of the large replicas, and the number of the small ones. */
  readonly #bytes = new Loads();
  readonly #counts = new Loads();

  constructor(cluster: BalancePlanClusterModel) {
    this.#cluster = cluster;
    for (const partition of cluster.partitions) for (const id of partition.planned) this.#count(partition, id, 1);
  }

  /** Moves the replica to the least crowded of the accepted brokers, then the least loaded. False if there is none. */
  move(
    partition: PlannedPartition,
    from: number | undefined,
    reason: PartitionMove["reason"],
    accepts: (target: BrokerLoad) => boolean,
  ): boolean {
    const cluster = this.#cluster;
    const loads = cluster.isLarge(partition) ? this.#bytes : this.#counts;
    const crowding = ({ id }: BrokerLoad) => cluster.crowding(id, partition, from);
    const lack = (target: BrokerLoad) => Number(cluster.lacksTables(target, partition));
    const [to] = cluster.targets
      .filter((target) => cluster.canHost(target, partition, from) && accepts(target))
      .sort(
        (a, b) =>
          lack(a) - lack(b) ||
          crowding(a) - crowding(b) ||
          loads.ofItsNode(a.id) - loads.ofItsNode(b.id) ||
          cluster.alignment(b.id, partition) - cluster.alignment(a.id, partition) ||
          loads.ofBroker(a.id) - loads.ofBroker(b.id),
      );
    if (to === undefined) return false;
    cluster.moveReplica(partition, from, to, reason);
    if (from !== undefined) this.#count(partition, from, -1);
    this.#count(partition, to.id, 1);
    return true;
  }

  #count(partition: PlannedPartition, id: number, sign: number): void {
    const [loads, weight] = this.#cluster.isLarge(partition) ? [this.#bytes, partition.peakBytes] : [this.#counts, 1];
    loads.add(id, sign * weight);
  }
}

/** Begins with the partitions that have the fewest in-sync replicas, and the largest of those. */
function replaceLostReplicas(
  cluster: BalancePlanClusterModel,
  chooser: TargetChooser,
  lost: readonly number[],
): BlockedMove[] {
  const blocked: BlockedMove[] = [];
  const affected = cluster.partitions
    .filter(({ mobility, replicas }) => mobility !== "fixed" && replicas.some((id) => lost.includes(id)))
    .sort((a, b) => a.inSyncReplicas.length - b.inSyncReplicas.length || b.bytes - a.bytes);
  for (const each of affected) {
    if (cluster.isFull) break;
    const { topic, partition, bytes, hasLeader } = each;
    for (const broker of each.replicas.filter((id) => lost.includes(id))) {
      if (hasLeader && chooser.move(each, broker, "lost-broker", (to) => cluster.hasRoom(to, each, true))) continue;
      const lacking = cluster.targets.some((target) => cluster.canHost(target, each, broker)) ? "space" : "broker";
      blocked.push({ topic, partition, broker, bytes, missing: hasLeader ? lacking : "leader" });
    }
  }
  return blocked;
}

/**
 * Begins with the partitions that have the fewest replicas. Each gets one replica in a plan, because a leader does not
 * count a single new replica towards `min.insync.replicas`, and so accepts records during the copy.
 */
function addMissingReplicas(cluster: BalancePlanClusterModel, chooser: TargetChooser): void {
  const lacking = cluster.partitions
    .filter(({ replicas, replicasWanted = 0 }) => replicas.length < replicasWanted)
    .filter((each) => (each.mobility === "movable" || each.mobility === "new") && cluster.isHealthy(each))
    .sort((a, b) => a.replicas.length - b.replicas.length);
  for (const partition of lacking) {
    if (cluster.isFull) return;
    const accepts = (to: BrokerLoad): boolean =>
      !cluster.lacksTables(to, partition) && cluster.hasRoom(to, partition, false);
    chooser.move(partition, undefined, "too-few-replicas", accepts);
  }
}

function spreadReplicas(cluster: BalancePlanClusterModel, chooser: TargetChooser): void {
  for (const partition of cluster.partitions) {
    if (cluster.isFull) return;
    if (!cluster.isMovable(partition)) continue;
    // The preferred leader moves last.
    for (const from of partition.planned.toReversed()) {
      const crowding = cluster.crowding(from, partition, from);
      if (crowding === 0) continue;
      const isBetter = (to: BrokerLoad) =>
        cluster.crowding(to.id, partition, from) < crowding && mayCopy(cluster, partition, from, to);
      chooser.move(partition, from, "spread", isBetter);
    }
  }
}

/** The brokers of a node share its disks. */
function relieveDisk(cluster: BalancePlanClusterModel, chooser: TargetChooser, ofNode: readonly BrokerLoad[]): void {
  const space = ofNode.find((broker) => broker.space !== undefined)?.space;
  let missingBytes = space === undefined ? 0 : space.totalBytes * lowSpaceShare - space.usableBytes;
  if (missingBytes <= 0) return;
  const large = cluster.partitions
    .filter((each) => cluster.isLarge(each) && cluster.isMovable(each))
    .sort((a, b) => b.bytes - a.bytes);
  for (const partition of large) {
    if (cluster.isFull || missingBytes <= 0) return;
    const from = ofNode.find(({ id }) => partition.planned.includes(id))?.id;
    if (from === undefined) continue;
    const accepts = (to: BrokerLoad) => !ofNode.includes(to) && mayCopy(cluster, partition, from, to);
    if (chooser.move(partition, from, "disk-space", accepts)) missingBytes -= partition.bytes;
  }
}

function mayCopy(cluster: BalancePlanClusterModel, partition: PlannedPartition, from: number, to: BrokerLoad): boolean {
  return (
    cluster.canHost(to, partition, from) &&
    !cluster.lacksTables(to, partition) &&
    cluster.hasRoom(to, partition, false) &&
    cluster.crowding(to.id, partition, from) <= cluster.crowding(from, partition, from)
  );
}

/**
 * Nodes get the same load whatever their number of cores, because replicas need disks. The cores of each node follow.
 * Large and small partitions are separate loads. Otherwise one large partition would displace all empty ones.
 */
function levelReplicas(cluster: BalancePlanClusterModel, countTolerance: number): void {
  const nodes = [...cluster.targetNodes.values()];
  const coresOfEachNode = nodes.map((ofNode) => ofNode.map((broker) => [broker]));
  for (const isLarge of [true, false]) {
    const partitions = cluster.partitions.filter((each) => cluster.isLarge(each) === isLarge);
    for (const carriers of [nodes, ...coresOfEachNode])
      balanceLoadDimension(cluster, {
        carriers,
        partitions,
        weightOf: ({ peakBytes }) => (isLarge ? peakBytes : 1),
        brokersOf: ({ planned }) => planned,
        mayMove: (partition, from, to) => mayCopy(cluster, partition, from, to),
        preferenceOf: (partition, from, to) => cluster.alignment(to.id, partition) - cluster.alignment(from, partition),
        move: (partition, from, to) => cluster.moveReplica(partition, from, to, "replica-balance"),
        tolerance: isLarge ? tolerance : countTolerance,
      });
  }
}

function levelLeaders(cluster: BalancePlanClusterModel, countTolerance: number): void {
  for (const isBusy of [true, false])
    balanceLoadDimension(cluster, {
      carriers: cluster.targets.map((broker) => [broker]),
      partitions: cluster.partitions.filter(({ bytesPerSecond }) => bytesPerSecond >= busyBytesPerSecondMin === isBusy),
      weightOf: ({ bytesPerSecond }) => (isBusy ? bytesPerSecond : 1),
      brokersOf: ({ planned }) => planned.slice(0, 1),
      mayMove: (partition, _, to) => partition.planned.includes(to.id) && !cluster.lacksTables(to, partition),
      move: (partition, _, to) => cluster.moveLeader(partition, to.id),
      tolerance: isBusy ? tolerance : countTolerance,
    });
}
