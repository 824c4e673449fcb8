/**
 * A record can become readable after newer ones of other partitions were applied, as behind an open transaction. If its
 * key has moved to another partition and was deleted there, it would bring the row back. The table has no trace of the
 * deletion, so the topic is read again from the record's timestamp on.
 *
 * Invariant: a record becomes a row only if a later deletion of its key is ruled out, or the table warns.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { disambiguateBinaryKeys, withoutEncodingPrefix } from "../latest/key-encodings.ts";
import { isRecordNewerThan } from "../latest/latest-records.ts";
import { type LatestRowsTable, placeholderFieldNames } from "../latest/unchanged-values.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import { keyToText } from "../values/json-values.ts";
import {
  type AppliedDeletions,
  appliedDeletionProperties,
  appliedDeletionsOf,
  findDeletingPartitions,
} from "./applied-deletions.ts";
import { type PartitionPosition, partitionPositionsOf, type TableProgress } from "./positions.ts";
import type { SourceTopicReader, TopicReadOptions } from "./source-topic-reader.ts";

/** The latest timestamp of the applied records with unchanged values. */
const unchangedProperty = "samsa.unchanged.ms";
const misorderedProperty = "samsa.misordered";
/** The search needs an older record, and the offsets before its start can be markers or aborted records. */
const lookBackOffsets = 8;

interface TopicAccess extends Pick<TopicReadOptions, "decoder"> {
  readonly reader: Pick<SourceTopicReader, "read" | "offsetsAt" | "startOffsets">;
  readonly progress: TableProgress;
}

/**
 * Returns the records without those whose key was deleted later, and the properties that their commit sets. The metadata
 * must have the `earlierReleaseDeletions`. Rejects like `SourceTopicReader.read`.
 */
export async function withoutLateRecordsOfDeletedKeys(
  { metadata, index }: LatestRowsTable,
  records: readonly DecodedRecord[],
  topic: TopicAccess,
): Promise<{ readonly records: readonly DecodedRecord[]; readonly properties: Readonly<Record<string, string>> }> {
  const deletions = appliedDeletionsOf(metadata);
  const deletionMs = Math.max(-1, ...Object.values(deletions.latestMs));
  const unchangedMs = Number(metadata.properties[unchangedProperty] ?? -1);
  const late: DecodedRecord[] = [];
  let [lastUnchangedMs, isMisordered] = [unchangedMs, false];
  for (const record of records) {
    const { key, timestampMs, isTombstone } = record;
    if (key === null || isTombstone === true) continue;
    if (placeholderFieldNames(record).length > 0) lastUnchangedMs = Math.max(lastUnchangedMs, timestampMs);
    if (timestampMs >= Math.max(deletionMs, unchangedMs)) continue;
    const row = index.find(key);
    if (row !== undefined) isMisordered ||= timestampMs < unchangedMs && !isRecordNewerThan(record, row);
    else if (findDeletingPartitions(deletions, record).length > 0) late.push(record);
  }
  const { deleted, isComplete } = await findDeleted({ metadata, deletions }, late, topic);
  // The deletion can be a change of the key, whose new row has kept the values from before this record.
  isMisordered ||= !isComplete || [...deleted].some(({ timestampMs }) => timestampMs < unchangedMs);
  const properties = appliedDeletionProperties(deletions, records, topic.progress.ends.size);
  if (isMisordered) properties[misorderedProperty] = "true";
  if (lastUnchangedMs > unchangedMs) properties[unchangedProperty] = String(lastUnchangedMs);
  return { records: deleted.size === 0 ? records : withoutDeleted(records, deleted), properties };
}

/** A record is later than the deletion, despite its timestamp, if it follows such a record of its key and partition. */
function withoutDeleted(records: readonly DecodedRecord[], deleted: ReadonlySet<DecodedRecord>): DecodedRecord[] {
  const written = new Set<string>();
  return records.filter((record) => {
    const id = JSON.stringify([record.partition, record.key]);
    if (deleted.has(record)) return written.has(id);
    if (record.isTombstone !== true) written.add(id);
    return true;
  });
}

/**
 * `late`: records whose keys have no row. A key was deleted if the table has applied a newer deletion of it. The search
 * has the limits of one commit. It is incomplete if a deletion may be beyond them, or no longer in the topic.
 */
async function findDeleted(
  { metadata, deletions }: { readonly metadata: TableMetadata; readonly deletions: AppliedDeletions },
  late: readonly DecodedRecord[],
  { reader, decoder, progress }: TopicAccess,
): Promise<{ readonly deleted: ReadonlySet<DecodedRecord>; readonly isComplete: boolean }> {
  if (late.length === 0) return { deleted: new Set(), isComplete: true };
  const positions = new Map([...partitionPositionsOf(metadata), ...progress.moved]);
  const endOf = (partition: number) => positions.get(partition)?.offset ?? 0;
  const searched = new Set<number>();
  for (const record of late) for (const partition of findDeletingPartitions(deletions, record)) searched.add(partition);
  const startMs = late.reduce((min, { timestampMs }) => Math.min(min, timestampMs), Infinity);
  const searchMs = startMs - deletions.disorderMs;
  const [starts, logStarts] = [await reader.offsetsAt(searchMs), await reader.startOffsets()];
  const from = new Map<number, PartitionPosition>();
  // By partition, an offset below which no deletion is newer than the records. Removed offsets can hide one.
  const provenOffsets = new Map<number, number>();
  for (const [partition, { offset: end, leaderEpoch }] of positions) {
    const start = Math.min(starts.get(partition) ?? end, end);
    const offset = Math.max(start - lookBackOffsets, logStarts.get(partition) ?? 0);
    if (searched.has(partition) && offset < end) from.set(partition, { offset, leaderEpoch });
    if (offset === 0) provenOffsets.set(partition, 0);
  }
  const keys = new Set(late.flatMap(({ key }) => [key, key && withoutEncodingPrefix(key)]));
  const { records, offsets, gapEnds } = await reader.read(from, {
    decoder,
    appliedOffsets: progress.offsets,
    scan(partition, { offset, key, timestamp }) {
      if (offset >= endOf(partition)) return true;
      if (timestamp < searchMs) provenOffsets.set(partition, offset);
      return !keys.has(keyToText(key));
    },
    rows: from.size * Math.max(...Array.from(from, ([partition, { offset }]) => endOf(partition) - offset)),
  });
  const byKey = Map.groupBy(disambiguateBinaryKeys(metadata, records).records, ({ key }) => key);
  const deleted = new Set(
    late.filter((record) => {
      const lastOfPartitions = new Map(byKey.get(record.key)?.map((each) => [each.partition, each]));
      return [...lastOfPartitions.values()].some(
        (each) => each.isTombstone === true && !isRecordNewerThan(record, each),
      );
    }),
  );
  const isSearched = (partition: number) =>
    (offsets.get(partition) ?? -1) >= endOf(partition) &&
    (gapEnds.get(partition) ?? 0) <= (provenOffsets.get(partition) ?? -1);
  const isDecided = (record: DecodedRecord) =>
    deleted.has(record) || findDeletingPartitions(deletions, record).every(isSearched);
  return { deleted, isComplete: late.every(isDecided) };
}

export function misorderedRecordsWarning({ properties }: TableMetadata): string | undefined {
  if (properties[misorderedProperty] === undefined) return undefined;
  return "Records became readable after newer ones of other partitions. If their keys have moved between partitions, the table may have deleted keys or outdated large values. Otherwise its rows are correct. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
