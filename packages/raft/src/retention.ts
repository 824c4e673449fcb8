/**
 * Deletes old snapshots and the log before them, as Kafka does: the oldest first, while log and snapshots together
 * exceed `metadata.max.retention.bytes`, then while the oldest is older than `metadata.max.retention.ms`. The log start
 * offset moves to the next snapshot, so the newest snapshot is always kept.
 */

import type { SnapshotId } from "./raft-client.ts";
import type { ReplicatedLog } from "./replicated-log.ts";
import type { SnapshotStore } from "./snapshot-store.ts";

export interface MetadataRetentionConfig {
  /** Negative: unlimited. */
  readonly retentionBytes: number;
  /** Negative: unlimited. */
  readonly retentionMs: number;
}

export async function cleanMetadataLog(
  log: ReplicatedLog,
  snapshots: SnapshotStore,
  retention: MetadataRetentionConfig,
  nowMs: number,
): Promise<void> {
  const { retentionBytes, retentionMs } = retention;
  if (retentionBytes >= 0) {
    let snapshotBytes = await totalBytes(snapshots);
    await cleanWhile(log, snapshots, async (oldest) => {
      if (log.sizeInBytes + snapshotBytes <= retentionBytes) return false;
      snapshotBytes -= await snapshots.sizeInBytes(oldest);
      return true;
    });
  }
  if (retentionMs >= 0) {
    await cleanWhile(
      log,
      snapshots,
      async (oldest) => nowMs - (await snapshots.lastContainedLogTimestampMs(oldest)) > retentionMs,
    );
  }
}

async function totalBytes(snapshots: SnapshotStore): Promise<number> {
  let total = 0;
  for (const id of snapshots.ids) total += await snapshots.sizeInBytes(id);
  return total;
}

async function cleanWhile(
  log: ReplicatedLog,
  snapshots: SnapshotStore,
  isOver: (oldest: SnapshotId) => Promise<boolean>,
): Promise<void> {
  for (;;) {
    const [oldest, next] = snapshots.ids;
    if (oldest === undefined || next === undefined) return;
    // A snapshot at a lower offset but of a later epoch ends before the log starts, so deleting the log up to it is
    // impossible. At the log's own start, an earlier cleaning was interrupted, or a snapshot has replaced the log.
    if (next.offset < log.startOffset || !(await isOver(oldest))) return;
    await log.deleteBefore(next.offset);
    await snapshots.forgetBefore(next);
  }
}
