/**
 * What this node has read of `__remote_log_metadata`, by partition.
 *
 * Invariant: `replay` is the only writer.
 */
import { RemoteLog, type RemoteLogRecord, type TieredPartition } from "@samsa/tiered";
import type { HostedPartition } from "../partitions/partition.ts";

export interface RemoteLogMetadataEntry extends TieredPartition {
  readonly remote: RemoteLog;
}

export class RemoteLogMetadataCache {
  readonly #known = new Map<string, RemoteLogMetadataEntry>();

  [Symbol.iterator](): IterableIterator<RemoteLogMetadataEntry> {
    return this.#known.values();
  }

  of(partition: TieredPartition): RemoteLogMetadataEntry {
    const key = tieredPartitionKey(partition);
    let known = this.#known.get(key);
    if (known === undefined) {
      known = { ...partition, remote: new RemoteLog() };
      this.#known.set(key, known);
    }
    return known;
  }

  /** Returns the partition that the record is about. Whole partitions are never deleted by a record. */
  replay(record: RemoteLogRecord): TieredPartition | undefined {
    if (record.type === "partition") return undefined;
    const { name, id, partition } = record.message.remoteLogSegmentId.topicIdPartition;
    const known = this.of({ topic: name, topicId: id, partition });
    known.remote.replay(record);
    return known;
  }

  forget(partition: TieredPartition): void {
    this.#known.delete(tieredPartitionKey(partition));
  }
}

export function toTieredPartition({ topic, topicId, index }: HostedPartition): TieredPartition {
  return { topic, topicId, partition: index };
}

export function tieredPartitionKey({ topicId, partition }: TieredPartition): string {
  return `${topicId}/${partition}`;
}
