/**
 * Finds out whether compaction has removed records before the table read them. It waits for a table only while the topic
 * has that table, and only on Samsa's brokers. Each offset has a record or a marker until compaction removes it, so a gap
 * shows that. Gaps are normal only among the records from before the table.
 */
import { committedOffsetsOf, type TableMetadata } from "../table/table-metadata.ts";

/** When the read for the table's first commit began, and the end offset that each partition had then. */
interface FirstRead {
  readonly startMs: number;
  readonly ends: Readonly<Record<number, number>>;
}

const firstReadProperty = "samsa.first.read";
const compactedProperty = "samsa.missed.compacted";

export interface CompactionLossCheckInput {
  /** The end offsets in the topic. */
  readonly ends: ReadonlyMap<number, number>;
  /** See `TopicReadResult`. */
  readonly gapEnds: ReadonlyMap<number, number>;
  /** Since then, the topic has had the table without interruption. */
  readonly writerStartMs: number;
  /** When the read for this commit began. */
  readonly readStartMs: number;
  readonly nowMs: number;
  readonly deleteRetentionMs: () => Promise<number>;
  readonly brokerCount: () => Promise<number>;
}

/** The properties that a commit sets. Rejects with `KafkaError`. */
export async function compactionLossProperties(
  metadata: TableMetadata,
  check: CompactionLossCheckInput,
): Promise<Record<string, string>> {
  const { [firstReadProperty]: stored, [compactedProperty]: compacted } = metadata.properties;
  if (compacted !== undefined) return {};
  // A table of an earlier release counts from its offsets on.
  const firstRead: FirstRead =
    stored === undefined
      ? { startMs: check.readStartMs, ends: Object.fromEntries([...check.ends, ...committedOffsetsOf(metadata)]) }
      : JSON.parse(stored);
  return {
    ...(stored === undefined && { [firstReadProperty]: JSON.stringify(firstRead) }),
    ...((await hasMissedRecords(firstRead, check)) && { [compactedProperty]: "true" }),
  };
}

async function hasMissedRecords({ startMs, ends }: FirstRead, check: CompactionLossCheckInput): Promise<boolean> {
  const { gapEnds, writerStartMs, nowMs } = check;
  if (Array.from(gapEnds).some(([partition, end]) => end > (ends[partition] ?? 0))) return true;
  if (gapEnds.size === 0 || nowMs - startMs < (await check.deleteRetentionMs())) return false;
  // The first read has outlasted the tombstones, so a gap may have been one unless compaction has waited all the time.
  // Other brokers hear of a rebuilt or new table only later, and wait for the old one until then.
  return writerStartMs > startMs || (await check.brokerCount()) > 1;
}

export function compactionLossWarning({ properties }: TableMetadata): string | undefined {
  if (properties[compactedProperty] === undefined) return undefined;
  return "Compaction has removed records before the table read them, for example after --no-table, or because its first read took longer than the topic's delete.retention.ms. The table may lack records and keep deleted keys. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
