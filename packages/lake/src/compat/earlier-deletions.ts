/** What tables of 0.4 lack for the search for late records. */
import { keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";
import type { AppliedDeletions } from "../topics/applied-deletions.ts";
import type { SourceTopicReader } from "../topics/source-topic-reader.ts";

/** That release dated its commits back by this time. */
const earlierReleaseDatedBackMs = 10_000;

/**
 * An earlier release stores neither deletions nor leader epochs, so any record that it has applied may be a deletion.
 * Returns the deletions that the next commit stores, also one without records. Rejects like `SourceTopicReader.ranges`.
 */
export async function earlierReleaseDeletions(
  metadata: TableMetadata,
  positions: ReadonlyMap<number, { readonly offset: number; readonly leaderEpoch: number }>,
  { latestMs, disorderMs }: AppliedDeletions,
  reader: Pick<SourceTopicReader, "offsetsAt" | "maxTimestamps">,
  nowMs: number,
): Promise<AppliedDeletions | undefined> {
  const applied = [...positions].filter(([, each]) => each.leaderEpoch < 0 && each.offset > 0);
  if (applied.length === 0 || !keepsOnlyLatestRows(metadata)) return undefined;
  // The commits of other engines and catalogs have their true time.
  const commitMs = Math.min(nowMs, metadata["last-updated-ms"] + earlierReleaseDatedBackMs);
  const [laterOffsets, maxTimestamps] = [await reader.offsetsAt(commitMs + 1), await reader.maxTimestamps()];
  const raised = applied.map(([partition, { offset }]) => {
    const hasFutureTimestamp = (laterOffsets.get(partition) ?? offset) < offset;
    const futureMs = hasFutureTimestamp ? maxTimestamps.get(partition) : undefined;
    return [partition, Math.max(futureMs ?? commitMs, latestMs[partition] ?? -1)];
  });
  return { latestMs: { ...latestMs, ...Object.fromEntries(raised) }, disorderMs };
}
