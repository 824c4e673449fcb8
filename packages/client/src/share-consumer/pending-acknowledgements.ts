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

  /** Whether all acknowledgements belong to these partitions. */
  isOnlyOf(partitions: readonly PartitionWithTopicId[]): boolean {
    const keys = new Set(partitions.map(topicIdPartitionKey));
    return [...this.#byPartition.keys()].every((key) => keys.has(key));
  }

  take(): PartitionAcknowledgements[] {
    const all = Array.from(this.#byPartition.values(), ({ partition, acknowledgements }) => ({
      partition,
      ranges: acknowledgements.ranges,
    }));
    this.#byPartition = new Map();
    return all;
  }
}
