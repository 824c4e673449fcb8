/**
 * Copies one closed segment into the object store: its bytes, its indexes, and last the manifest. A segment whose copy
 * was interrupted has no manifest; the records of `__remote_log_metadata` show which ones to remove.
 */
import { type ObjectStore, objectContentFromBytes } from "@samsa/env";
import type { ClosedSegment } from "@samsa/log";
import { formatSegmentManifest, type SegmentIndexName, type SegmentMetadata } from "../layout/manifest.ts";
import { segmentObjectKeys } from "../layout/object-names.ts";

export interface CopySegmentOptions {
  readonly store: ObjectStore;
  /** The prefix of all keys. */
  readonly prefix: string;
}

/** Rejects with `ObjectStoreError`, or with `FileSystemError` if the segment cannot be read. */
export async function copySegment(
  { store, prefix }: CopySegmentOptions,
  described: SegmentMetadata,
  segment: ClosedSegment,
): Promise<void> {
  const objects = segmentObjectKeys(prefix, described.partition, described);
  const indexes = new Map<SegmentIndexName, Buffer>([
    ["offset", segment.offsetIndex],
    ["timestamp", segment.timeIndex],
    ["producerSnapshot", segment.producerSnapshot],
    ["leaderEpoch", segment.epochCheckpoint],
  ]);
  if (segment.transactionIndex.length > 0) indexes.set("transaction", segment.transactionIndex);
  await store.put(objects.log, segment);
  await store.put(objects.indexes, objectContentFromBytes(Buffer.concat([...indexes.values()])));
  await store.put(
    objects.manifest,
    objectContentFromBytes(Buffer.from(formatSegmentManifest(described, indexes, segment.committedLater))),
  );
}
