/**
 * Makes records durable that something else will rely on, such as a position or a transaction's marker
 * (docs/internals/power-failures.md). Each log loses its own tail in a power failure, so they must be synced first.
 *
 * Invariant: only records that no other replica and no store has are synced. Callers of one log share its syncs.
 */
import { isDiskFull } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import type { OffsetWaitCallback } from "./offset-waits.ts";
import type { HostedPartition } from "./partition.ts";

/** Whether a power failure of this node could lose committed records below the offset. */
export function needsSync(partition: HostedPartition, endOffset: number): boolean {
  return partition.inSyncReplicas === 1 && !partition.isDiskless && partition.log.hasUnsyncedBelow(endOffset);
}

/** For committed records. `done` gets an error code, synchronously if no sync is needed. */
export function syncOnlyCopy(partition: HostedPartition, endOffset: number, done: OffsetWaitCallback): void {
  if (!needsSync(partition, endOffset)) {
    done(errorCode.NONE);
    return;
  }
  partition.log.flush((failure) => {
    // If only a checkpoint failed on a full disk, the records themselves are durable.
    done(failure === undefined || isDiskFull(failure) ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR);
  });
}

/** Like `whenCommitted`, and then `syncOnlyCopy`. `done` may be called synchronously. */
export function whenDurable(partition: HostedPartition, endOffset: number, done: OffsetWaitCallback): void {
  if (partition.log.highWatermark >= endOffset) syncOnlyCopy(partition, endOffset, done);
  else
    partition.whenCommitted(endOffset, (error) =>
      error === errorCode.NONE ? syncOnlyCopy(partition, endOffset, done) : done(error),
    );
}
