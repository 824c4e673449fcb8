/** Collects acknowledgements by partition until they are sent. */

import { type PartitionWithTopicId, topicIdPartitionKey } from "../consumer/group/epochs/partitions-by-id.ts";
import { type AcknowledgedRange, Acknowledgements } from "./acknowledgements.ts";
import type { PartitionAcknowledgements } from "./share-session.ts";

export class PendingAcknowledgements {
  #byPartition = new Map<
    string,
    { readonly partition: PartitionWithTopicId; readonly acknowledgements: Acknowledgements }
  >();

  get isEmpty(): boolean {
    return this.#byPartition.size === 0;
  }

  add(partition: PartitionWithTopicId, range: AcknowledgedRange): void {
    const key = topicIdPartitionKey(partition);
    let pending = this.#byPartition.get(key);
    if (pending === undefined) {
      pending = { partition, acknowledgements: new Acknowledgements() };
      this.#byPartition.set(key, pending);
    }
    pending.acknowledgements.add(range);
  }

  /** Whether all acknowledgements belong to these partitions, which must be distinct. */
  isOnlyOf(partitions: readonly PartitionWithTopicId[]): boolean {
    return (
      partitions.filter((each) => this.#byPartition.has(topicIdPartitionKey(each))).length === this.#byPartition.size
    );
  }

  take(): PartitionAcknowledgements[] {
    const all = [...this.#byPartition.values()].map(({ partition, acknowledgements }) => ({
      partition,
      ranges: acknowledgements.ranges,
    }));
    this.#byPartition = new Map();
    return all;
  }
}
