/** Lets a sink read later records of a partition before they are delivered, and what other tasks have done. */

import type { PartitionOffset, SinkRecord } from "./index.ts";
import type { IdentifiedTopic } from "./topics/deleted-topics.ts";

/** A part of the context of sinks that is not public. */
export interface ReadAheadContext {
  /** The connector's stored configuration lacks `samsa.version`, as when Kafka Connect has created the connector. */
  readonly isUpgraded?: boolean | undefined;
  /** `tasks.max` is 1. */
  readonly isOnlyTask?: boolean;
  /** Returns the records that the sink will get at these offsets of the record's partition. */
  readAhead(record: SinkRecord, offsets: readonly number[]): Promise<SinkRecord[]>;
  /** Whether the topic's table has a definition, so that it waits alone if the target refuses it. */
  failsAlone(topic: string): boolean;
  /** Rejects if the task belongs to another worker by now. */
  confirmOwnership(): Promise<void>;
  /** Throws if the partition of the current batch was revoked since it was fetched, even if it is assigned again. */
  requireCurrentBatch(): void;
  /** Returns the group's offsets of the newly assigned partitions, with the `metadata` that `commitOffsets` got. */
  committedOffsets(): Promise<readonly (PartitionOffset & { readonly metadata: string })[]>;
  /** Returns the items whose topic is deleted, also if it was created again. */
  ofDeletedTopics<Item extends IdentifiedTopic>(items: readonly Item[], timeoutMs: number): Promise<Item[]>;
  /** The partitions whose offsets the target has had. The worker stores them until their offsets are changed or reset. */
  readonly writtenPartitions: {
    readonly has: (partition: Omit<PartitionOffset, "offset">) => boolean;
    readonly add: (partition: Omit<PartitionOffset, "offset">) => void;
  };
}
