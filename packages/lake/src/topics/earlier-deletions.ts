/** What tables of 0.4 lack for the search for late records. */
import { keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";
import { type AppliedDeletions, appliedDeletionsOf, deletionsProperty } from "./applied-deletions.ts";
import { partitionPositionsOf } from "./positions.ts";
import type { TopicReader } from "./topic-reader.ts";

/** That release dated its commits back by this time. */
const earlierReleaseDatedBackMs = 10_000;

/**
 * An earlier release stores neither deletions nor leader epochs, so any record that it has applied may be a deletion.
 * Returns the properties that the next commit sets, also one without records. Rejects like `TopicReader.ranges`.
 */
export async function earlierReleaseDeletionProperties(
  metadata: TableMetadata,
  reader: Pick<TopicReader, "offsetsAt" | "maxTimestamps">,
  nowMs: number,
): Promise<Record<string, string>> {
  const applied = [...partitionPositionsOf(metadata)].filter(([, each]) => each.leaderEpoch < 0 && each.offset > 0);
  if (applied.length === 0 || !keepsOnlyLatestRows(metadata)) return {};
  const { latestMs, disorderMs } = appliedDeletionsOf(metadata);
  // The commits of other engines and catalogs have their true time.
  const commitMs = Math.min(nowMs, metadata["last-updated-ms"] + earlierReleaseDatedBackMs);
  const [laterOffsets, maxTimestamps] = [await reader.offsetsAt(commitMs + 1), await reader.maxTimestamps()];
  const raised = applied.map(([partition, { offset }]) => {
    const hasFutureTimestamp = (laterOffsets.get(partition) ?? offset) < offset;
    const futureMs = hasFutureTimestamp ? maxTimestamps.get(partition) : undefined;
    return [partition, Math.max(futureMs ?? commitMs, latestMs[partition] ?? -1)];
  });
  const deletions: AppliedDeletions = { latestMs: { ...latestMs, ...Object.fromEntries(raised) }, disorderMs };
  return { [deletionsProperty]: JSON.stringify(deletions) };
}
