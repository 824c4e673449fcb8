/** Counts the partitions of each broker by topic, as replicas or as leaders. */
import type { PartitionAssignment } from "./placement.ts";

export class PartitionsByBroker {
  readonly #counts = new Map<number, number>();
  readonly #topics = new Map<number, Map<string, Set<PartitionAssignment>>>();

  countOf(broker: number): number {
    return this.#counts.get(broker) ?? 0;
  }

  countOfTopic(broker: number, topic: string): number {
    return this.#topics.get(broker)?.get(topic)?.size ?? 0;
  }

  add(broker: number, partition: PartitionAssignment): void {
    const { topic } = partition.before;
    const topics = this.#topics.getOrInsertComputed(broker, () => new Map<string, Set<PartitionAssignment>>());
    const ofTopic = topics.get(topic);
    if (ofTopic === undefined) topics.set(topic, new Set([partition]));
    else ofTopic.add(partition);
    this.#counts.set(broker, this.countOf(broker) + 1);
  }

  remove(broker: number, partition: PartitionAssignment): void {
    if (this.#topics.get(broker)?.get(partition.before.topic)?.delete(partition) === true)
      this.#counts.set(broker, this.countOf(broker) - 1);
  }

  /**
   * Returns a partition that can be moved between the brokers, of the topic whose surplus at `from` is largest, so that
   * topics are spread evenly.
   */
  oneToGive(
    from: number,
    to: number,
    may: (partition: PartitionAssignment) => boolean,
  ): PartitionAssignment | undefined {
    let found: PartitionAssignment | undefined;
    let most = Number.NEGATIVE_INFINITY;
    for (const [topic, partitions] of this.#topics.get(from) ?? []) {
      const surplus = partitions.size - this.countOfTopic(to, topic);
      if (surplus <= most) continue;
      for (const partition of partitions) {
        if (!may(partition)) continue;
        [found, most] = [partition, surplus];
        break;
      }
    }
    return found;
  }
}
