/**
 * Chooses the partition of records without a key. They go to one partition until it has 16 KiB, then to another, so
 * that batches fill up and all partitions get their share (KIP-794). Partitions without a leader, and those that have
 * no room now, are used only when there are no others. With a rack, so are those whose leader is in another one
 * (KIP-1123).
 */
import type { Cluster } from "../../cluster/cluster.ts";
import type { TopicInfo } from "../../cluster/cluster-metadata.ts";

/** The default of `batch.size` in Java's producer. */
const bytesInTurn = 16_384;
/** After this many random tries the partitions are checked one by one. */
const triesMax = 10;

/** The waiting records of a partition. */
export interface PartitionBacklog {
  /** The bytes of its records that are not acknowledged. */
  readonly bytes: number;
  /** Records that wait for memory. While there are any, the partition takes no others. */
  readonly line: { readonly length: number };
}

interface Turn {
  partition: number;
  bytes: number;
}

export class StickyPartitioner {
  readonly #cluster: Pick<Cluster, "metadata" | "world">;
  readonly #rack: string | undefined;
  readonly #turns = new Map<string, Turn>();

  constructor(cluster: Pick<Cluster, "metadata" | "world">, rack: string | undefined) {
    this.#cluster = cluster;
    this.#rack = rack;
  }

  /** `loads` has an entry for each partition of the topic, and `bytes` is the size of the record. */
  partitionOf(topic: TopicInfo, loads: readonly PartitionBacklog[], bytes: number): number {
    let turn = this.#turns.get(topic.name);
    if (turn === undefined) {
      turn = { partition: this.#choose(topic, loads, -1), bytes: 0 };
      this.#turns.set(topic.name, turn);
    } else if (turn.bytes >= bytesInTurn || !isFit(topic, loads, turn.partition)) {
      turn.partition = this.#choose(topic, loads, turn.partition);
      turn.bytes = 0;
    }
    turn.bytes += bytes;
    return turn.partition;
  }

  #choose(topic: TopicInfo, loads: readonly PartitionBacklog[], last: number): number {
    const isAvailable = (partition: number): boolean => isFit(topic, loads, partition);
    const isInRack = (partition: number): boolean =>
      isAvailable(partition) &&
      this.#cluster.metadata.brokers.get(topic.partitions[partition]?.leader ?? -1)?.rack === this.#rack;
    return (
      (this.#rack === undefined ? undefined : this.#chooseAmong(topic, loads, last, isInRack)) ??
      this.#chooseAmong(topic, loads, last, isAvailable) ??
      this.#draw(topic, (partition) => isLed(topic, partition)) ??
      this.#draw(topic, () => true) ??
      0
    );
  }

  /**
   * Draws two partitions and takes the one with fewer waiting bytes, so that a slow broker gets less than a fast one.
   */
  #chooseAmong(
    topic: TopicInfo,
    loads: readonly PartitionBacklog[],
    last: number,
    isGood: (partition: number) => boolean,
  ): number | undefined {
    const isOther = (partition: number): boolean => partition !== last && isGood(partition);
    const [first, second] = [this.#draw(topic, isOther), this.#draw(topic, isOther)];
    if (first !== undefined && second !== undefined)
      return (loads[second]?.bytes ?? 0) < (loads[first]?.bytes ?? 0) ? second : first;
    return last >= 0 && isGood(last) ? last : undefined;
  }

  #draw({ partitions }: TopicInfo, isGood: (partition: number) => boolean): number | undefined {
    for (let tries = 0; tries < triesMax && partitions.length > 0; tries++) {
      const drawn = this.#cluster.world.random.integer(partitions.length);
      if (isGood(drawn)) return drawn;
    }
    return partitions.find(({ partition }) => isGood(partition))?.partition;
  }
}

function isLed({ partitions }: TopicInfo, partition: number): boolean {
  return (partitions[partition]?.leader ?? -1) >= 0;
}

function isFit(topic: TopicInfo, loads: readonly PartitionBacklog[], partition: number): boolean {
  return isLed(topic, partition) && loads[partition]?.line.length === 0;
}
