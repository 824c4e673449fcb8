/**
 * Makes records durable before they are acknowledged, or before something else relies on them
 * (docs/internals/power-failures.md). A record that another machine has survives a power failure there.
 *
 * Invariant: only records that no other machine and no store has are synced. The logs of a directory share their syncs.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import type { OffsetWaitCallback } from "./offset-waits.ts";
import type { HostedPartition } from "./partition.ts";

/** Whether a power failure of this node could lose committed records below the offset. */
export function needsSync(partition: HostedPartition, endOffset: number): boolean {
  return partition.isOnOneMachine && !partition.isDiskless && partition.log.needsSyncBelow(endOffset);
}

/**
 * Whether consumers must wait for the sync of what they read. After a power failure, a coordinator corrects only the
 * offsets in its own broker's partitions. A group on another core or node would skip the records that get lost offsets.
 */
export function needsSyncBeforeReading(partition: HostedPartition, { cluster }: MetadataImage): boolean {
  return (
    partition.assignedReplicas === 1 && cluster.brokers.size > 1 && needsSync(partition, partition.log.highWatermark)
  );
}

/** For committed records. `done` gets an error code, synchronously if no sync is needed. */
export function syncOnlyCopy(partition: HostedPartition, endOffset: number, done: OffsetWaitCallback): void {
  if (!needsSync(partition, endOffset)) {
    done(errorCode.NONE);
    return;
  }
  partition.log.sync((failure) => done(failure === undefined ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR));
}

/** Like `whenCommitted`, and then `syncOnlyCopy`. `done` may be called synchronously. */
export function whenDurable(partition: HostedPartition, endOffset: number, done: OffsetWaitCallback): void {
  if (partition.log.highWatermark >= endOffset) syncOnlyCopy(partition, endOffset, done);
  else
    partition.whenCommitted(endOffset, (error) =>
      error === errorCode.NONE ? syncOnlyCopy(partition, endOffset, done) : done(error),
    );
}
