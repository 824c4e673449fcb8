/**
 * The assignment of partitions to brokers while a plan changes it step by step.
 *
 * Invariants: no broker has two replicas of a partition; a replica never moves to another rack that already has at
 * least as many replicas of the partition as its current one.
 */
import type { TopicPartition } from "@samsa/client";
import { PartitionsByBroker } from "./partitions-by-broker.ts";

export interface PartitionReplicas extends TopicPartition {
  /** Broker ids; the first one is the preferred leader. */
  readonly replicas: readonly number[];
}

export interface BrokerWithRack {
  readonly id: number;
  readonly rack: string | null;
  /** It keeps its replicas, but gets no new ones. */
  readonly isCordoned?: boolean;
}

export interface PartitionAssignment {
  readonly before: PartitionReplicas;
  readonly brokers: Set<number>;
  leader: number;
}

/** Moves one replica to another broker. */
export interface ReplicaMove {
  readonly partition: PartitionAssignment;
  readonly from: number;
  readonly to: number;
}

const nothing: ReadonlySet<PartitionAssignment> = new Set();

export class ReplicaPlacement {
  readonly partitions: readonly PartitionAssignment[];
  /** The brokers that may get replicas, in order of preference if nothing else decides. */
  readonly brokers: readonly number[];
  readonly #racks: ReadonlyMap<number, string>;
  readonly replicas = new PartitionsByBroker();
  /** For each broker the partitions that must be copied to it. */
  readonly #copied: ReadonlyMap<number, Set<PartitionAssignment>>;

  /** Replicas on brokers that are not in the list are dropped. */
  constructor(partitions: readonly PartitionReplicas[], brokers: readonly BrokerWithRack[]) {
    this.brokers = brokers.filter(({ isCordoned }) => isCordoned !== true).map(({ id }) => id);
    // Racks are ignored unless all brokers have one.
    const isRackAware = brokers.every(({ rack }) => rack !== null);
    this.#racks = new Map(brokers.map(({ id, rack }) => [id, isRackAware ? (rack ?? "") : ""]));
    this.#copied = new Map(brokers.map(({ id }) => [id, new Set()]));
    this.partitions = partitions.map((before) => ({ before, brokers: new Set(), leader: -1 }));
    for (const partition of this.partitions)
      for (const broker of partition.before.replicas) if (this.#copied.has(broker)) this.add(partition, broker);
  }

  /** Returns the partitions that must be copied to the broker. */
  copiedTo(broker: number): ReadonlySet<PartitionAssignment> {
    return this.#copied.get(broker) ?? nothing;
  }

  /** Returns the number of the partition's replicas in the broker's rack. */
  rackLoadOf(broker: number, { brokers }: PartitionAssignment): number {
    const rack = this.#racks.get(broker);
    let load = 0;
    for (const each of brokers) if (this.#racks.get(each) === rack) load++;
    return load;
  }

  add(partition: PartitionAssignment, broker: number): void {
    partition.brokers.add(broker);
    this.replicas.add(broker, partition);
    if (!partition.before.replicas.includes(broker)) this.#copied.get(broker)?.add(partition);
  }

  remove(partition: PartitionAssignment, broker: number): void {
    partition.brokers.delete(broker);
    this.replicas.remove(broker, partition);
    this.#copied.get(broker)?.delete(partition);
  }

  take({ partition, from, to }: ReplicaMove): void {
    this.remove(partition, from);
    this.add(partition, to);
  }

  mayTake({ partition, from, to }: ReplicaMove): boolean {
    if (partition.brokers.has(to)) return false;
    return (
      this.#racks.get(from) === this.#racks.get(to) || this.rackLoadOf(to, partition) < this.rackLoadOf(from, partition)
    );
  }
}
