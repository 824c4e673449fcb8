/** The partitions that the application has paused. A pause lasts through rebalances, until `resume`. */
import { formatTopicPartition, type TopicPartition } from "../../offsets/topic-partition.ts";
import type { ConsumedPartitionState } from "../reading/partition-state.ts";

export class PausedPartitions {
  readonly #assigned: ReadonlyMap<string, ConsumedPartitionState>;
  readonly #names = new Set<string>();
  /** True if partitions that are assigned later are paused too. */
  #isAll = false;

  constructor(assigned: ReadonlyMap<string, ConsumedPartitionState>) {
    this.#assigned = assigned;
  }

  pause(partitions: readonly TopicPartition[] | undefined): void {
    if (partitions === undefined) this.#isAll = true;
    for (const partition of partitions ?? []) this.#names.add(formatTopicPartition(partition));
    this.apply();
  }

  /** `resume(consumer.assignment)` also ends the pause of revoked partitions, which that list cannot name. */
  resume(partitions: readonly TopicPartition[] | undefined): void {
    const names = new Set(partitions?.map(formatTopicPartition));
    const isAssignment = names.size === this.#assigned.size && [...names].every((name) => this.#assigned.has(name));
    if (partitions === undefined || isAssignment) this.#names.clear();
    for (const name of names) this.#names.delete(name);
    this.#isAll = false;
    this.apply();
  }

  /** Must be called when partitions were assigned. */
  apply(): void {
    for (const state of this.#assigned.values()) {
      if (this.#isAll) this.#names.add(state.name);
      state.isPaused = this.#names.has(state.name);
    }
  }
}
