/**
 * Finds out whether compaction has removed records before the table read them. It waits for a table only while the topic
 * has that table, and only on Samsa's brokers. Each offset has a record or a marker until compaction removes it, so a gap
 * shows that. Gaps are normal only among the records from before the table.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { placeholderFieldNames } from "../latest/unchanged-values.ts";
import { committedOffsetsOf, type TableMetadata } from "../table/table-metadata.ts";

/** When the read for the table's first commit began, and the end offset that each partition had then. */
interface FirstRead {
  readonly startMs: number;
  readonly ends: Readonly<Record<number, number>>;
}

const firstReadProperty = "samsa.first.read";
const compactedProperty = "samsa.missed.compacted";
/** By partition: records below this offset may have replaced changes that compaction removed during the first read. */
const endsAtGapsProperty = "samsa.first.read.gaps";
const outdatedProperty = "samsa.missed.values";

export interface CompactionLossCheckInput {
  /** The end offsets in the topic. */
  readonly ends: ReadonlyMap<number, number>;
  /** See `TopicReadResult`. */
  readonly gapEnds: ReadonlyMap<number, number>;
  /** The records of a table with the latest rows, before their placeholders are replaced. */
  readonly unfilled: readonly DecodedRecord[];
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
    ...(await outdatedValueProperties(metadata, firstRead, check)),
  };
}

async function hasMissedRecords({ startMs, ends }: FirstRead, check: CompactionLossCheckInput): Promise<boolean> {
  const { gapEnds, nowMs } = check;
  if (Array.from(gapEnds).some(([partition, end]) => end > (ends[partition] ?? 0))) return true;
  if (gapEnds.size === 0 || nowMs - startMs < (await check.deleteRetentionMs())) return false;
  // The first read has outlasted the tombstones, so a gap may have been one unless compaction has waited all the time.
  return mayHaveCompactedSince(startMs, check);
}

/** Other brokers hear of a rebuilt or new table only later, and wait for the old one until then. */
async function mayHaveCompactedSince(startMs: number, check: CompactionLossCheckInput): Promise<boolean> {
  return check.writerStartMs > startMs || (await check.brokerCount()) > 1;
}

/** Unlike a tombstone, the change of a large value can be removed at once. Its placeholder can be in a later commit. */
async function outdatedValueProperties(
  { properties }: TableMetadata,
  { startMs }: FirstRead,
  check: CompactionLossCheckInput,
): Promise<Record<string, string>> {
  const { gapEnds, unfilled } = check;
  if (unfilled.length === 0 || properties[outdatedProperty] !== undefined) return {};
  const ends: Record<number, number> = JSON.parse(properties[endsAtGapsProperty] ?? "{}");
  const hasNewGaps = gapEnds.size > 0 && (await mayHaveCompactedSince(startMs, check));
  if (hasNewGaps) for (const partition of gapEnds.keys()) ends[partition] = check.ends.get(partition) ?? 0;
  if (
    unfilled.some((record) => record.offset < (ends[record.partition] ?? 0) && placeholderFieldNames(record).length > 0)
  )
    return { [outdatedProperty]: "true" };
  return hasNewGaps ? { [endsAtGapsProperty]: JSON.stringify(ends) } : {};
}

const outdatedValuesWarning =
  "Compaction may have removed changes during the table's first read, and later records omit unchanged large values. The table may have outdated large values. Set REPLICA IDENTITY FULL in PostgreSQL, and request a snapshot from the connector. Once the topic is compacted again, samsa tables rebuild clears this warning.";

export function compactionLossWarning({ properties }: TableMetadata): string | undefined {
  if (properties[compactedProperty] === undefined)
    return properties[outdatedProperty] === undefined ? undefined : outdatedValuesWarning;
  return "Compaction has removed records before the table read them, for example after --no-table, or because its first read took longer than the topic's delete.retention.ms. The table may lack records and keep deleted keys. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
