/**
 * The replicas and the free space of a cluster while a plan changes them.
 *
 * Invariants: no move gives a node a second replica of a partition; space that a move frees is never used by the same plan,
 * because the old replica is deleted only after the copy.
 */
import { brokersByNode, coreOfBroker, nodeOfBroker } from "../image/node-brokers.ts";
import type { BrokerLoad, ClusterLoad, PartitionLoad } from "./cluster-load.ts";

/** Why a partition is changed, by priority. */
export type MoveReason =
  "lost-broker" | "too-few-replicas" | "spread" | "disk-space" | "replica-balance" | "leader-balance";

export interface PartitionMove {
  readonly topic: string;
  readonly partition: number;
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly reason: MoveReason;
}

export interface PlannedPartition extends PartitionLoad {
  readonly planned: number[];
}

/** Every move leaves this much free on its target: a tenth of the disk, up to the limit in bytes. */
const reserve = { share: 0.1, bytesMax: 10 * 2 ** 30 };
/** A large replica is moved only to balance if this share of the target's disk stays free. */
const comfortableShare = 0.2;
/** Smaller partitions are balanced by their number: a thousandth of the smallest disk, up to the limit in bytes. */
const large = { share: 0.001, bytesMax: 16 * 2 ** 20 };

export class BalancePlanClusterModel {
  readonly partitions: readonly PlannedPartition[];
  /** The brokers that may get replicas. */
  readonly targets: readonly BrokerLoad[];
  /** The same brokers by the id of their node. */
  readonly targetNodes: ReadonlyMap<number, readonly BrokerLoad[]>;
  readonly #brokers: ReadonlyMap<number, BrokerLoad>;
  readonly #isRackAware: boolean;
  readonly #largeBytesMin: number;
  readonly #movesMax: number;
  readonly #copiedBytes = new Map<number, number>();
  readonly #reasons = new Map<PlannedPartition, MoveReason>();

  constructor({ brokers, partitions }: ClusterLoad, movesMax: number) {
    this.partitions = partitions.map((each) => ({ ...each, planned: [...each.replicas] }));
    this.targets = brokers.filter(({ isOnline, isCordoned }) => isOnline && !isCordoned);
    this.targetNodes = brokersByNode(this.targets);
    this.#brokers = new Map(brokers.map((broker) => [broker.id, broker]));
    this.#isRackAware = brokers.every(({ rack }) => rack !== null);
    const disks = brokers.flatMap(({ space }) => (space === undefined ? [] : [space.totalBytes * large.share]));
    this.#largeBytesMin = Math.min(large.bytesMax, ...disks);
    this.#movesMax = movesMax;
  }

  get isFull(): boolean {
    return this.#reasons.size >= this.#movesMax;
  }

  get moves(): PartitionMove[] {
    return Array.from(this.#reasons, ([{ topic, partition, replicas, planned }, reason]) => {
      return { topic, partition, before: replicas, after: planned, reason };
    }).filter(({ before, after }) => before.join() !== after.join());
  }

  isLarge({ peakBytes }: PartitionLoad): boolean {
    return peakBytes >= this.#largeBytesMin;
  }

  /** Whether the partition may be changed although it has lost no replica. */
  isMovable(partition: PlannedPartition): boolean {
    const isGrowing = partition.planned.length > partition.replicas.length;
    return partition.mobility === "movable" && !isGrowing && this.isHealthy(partition);
  }

  isHealthy({ hasLeader, replicas, inSyncReplicas }: PartitionLoad): boolean {
    return hasLeader && replicas.every((id) => inSyncReplicas.includes(id) && this.#brokers.get(id)?.isOnline === true);
  }

  /** Whether the broker can take the replica on `from`, or a further one. Ignores the free space. */
  canHost({ id, hasRemoteStorage }: BrokerLoad, { planned, isTiered }: PlannedPartition, from?: number): boolean {
    const isOnItsNode = (other: number) => other !== from && nodeOfBroker(other) === nodeOfBroker(id);
    return id !== from && !planned.some(isOnItsNode) && (hasRemoteStorage || !isTiered);
  }

  /**
   * Counts the replicas on other nodes that have the same core as the broker. Such replicas share their connections with
   * other partitions (`core-placement.ts`). Nodes with another number of cores do not count, because following them
   * would leave cores empty.
   */
  alignment(id: number, { planned }: PlannedPartition): number {
    const coreCountOf = (broker: number) => this.targetNodes.get(nodeOfBroker(broker))?.length ?? 0;
    if (coreCountOf(id) <= 1) return 0;
    const elsewhere = planned.filter((other) => nodeOfBroker(other) !== nodeOfBroker(id));
    return elsewhere.filter(
      (other) => coreOfBroker(other) === coreOfBroker(id) && coreCountOf(other) === coreCountOf(id),
    ).length;
  }

  /** Such a broker does not write the table while it leads, and retention deletes nothing of its replica. */
  lacksTables({ writesTables }: BrokerLoad, { isTable }: PartitionLoad): boolean {
    return isTable === true && writesTables !== true;
  }

  /** `isUrgent`: the move restores the partition's fault tolerance. */
  hasRoom({ id, space }: BrokerLoad, partition: PartitionLoad, isUrgent: boolean): boolean {
    if (space === undefined) return true;
    const leftBytes = space.usableBytes - (this.#copiedBytes.get(id) ?? 0) - partition.bytes;
    if (!isUrgent && this.isLarge(partition)) return leftBytes >= space.totalBytes * comfortableShare;
    return leftBytes >= Math.min(reserve.bytesMax, space.totalBytes * reserve.share);
  }

  /**
   * Counts the replicas, except that on `without`, that would fail together with the broker. One on the same node
   * outweighs all in the same rack, and one in the same rack outweighs all on the same machine.
   */
  crowding(id: number, { planned }: PlannedPartition, without: number | undefined): number {
    const broker = this.#brokers.get(id);
    let count = 0;
    for (const otherId of planned) {
      const other = this.#brokers.get(otherId);
      if (otherId === without || other === undefined) continue;
      if (nodeOfBroker(otherId) === nodeOfBroker(id)) count += (planned.length + 1) ** 2;
      if (this.#isRackAware && other.rack === broker?.rack) count += planned.length;
      if (other.machine === broker?.machine) count++;
    }
    return count;
  }

  /** Adds a replica if `from` is undefined. */
  moveReplica(partition: PlannedPartition, from: number | undefined, to: BrokerLoad, reason: MoveReason): void {
    const { planned } = partition;
    if (from !== undefined)
      planned.splice(planned.indexOf(from), 1, ...(this.lacksTables(to, partition) ? [] : [to.id]));
    // Last, so that it is not the preferred leader.
    if (!planned.includes(to.id)) planned.push(to.id);
    this.#changed(partition, reason);
    // Brokers on one machine with disks of the same size probably share the disk.
    for (const { id, machine, space } of this.targets)
      if (machine === to.machine && space?.totalBytes === to.space?.totalBytes)
        this.#copiedBytes.set(id, (this.#copiedBytes.get(id) ?? 0) + partition.bytes);
  }

  moveLeader(partition: PlannedPartition, to: number): void {
    partition.planned.unshift(...partition.planned.splice(partition.planned.indexOf(to), 1));
    this.#changed(partition, "leader-balance");
  }

  #changed(partition: PlannedPartition, reason: MoveReason): void {
    if (!this.#reasons.has(partition)) this.#reasons.set(partition, reason);
  }
}
