/**
 * A record can become readable after newer ones of other partitions were applied, as behind an open transaction. If its
 * key has moved to another partition and was deleted there, it would bring the row back. The table has no trace of the
 * deletion, so the topic is read again from the record's timestamp on.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { committedOffsetsOf, type TableMetadata } from "../table/table-metadata.ts";
import { partitionPositionsOf, type TableProgress } from "../topics/positions.ts";
import type { TopicReader, TopicReadOptions } from "../topics/topic-reader.ts";
import { keyToText } from "../values/json-values.ts";
import { disambiguateBinaryKeys, withoutEncodingPrefix } from "./key-encodings.ts";
import { isRecordNewerThan } from "./latest-records.ts";
import { type LatestRowsTable, placeholderFieldNames } from "./unchanged-values.ts";

/** The latest timestamps of the applied deletions, and of the applied records with unchanged values. */
const deletionProperty = "samsa.deletion.ms";
const unchangedProperty = "samsa.unchanged.ms";
const addedPartitionsProperty = "samsa.partitions.added";
const misorderedProperty = "samsa.misordered";

interface TopicAccess extends Pick<TopicReadOptions, "decoder"> {
  readonly reader: Pick<TopicReader, "read" | "offsetsAt">;
  readonly progress: TableProgress;
}

/**
 * Returns the records without those whose key was deleted later, and the properties that their commit sets. Rejects like
 * `TopicReader.read`.
 */
export async function withoutLateRecordsOfDeletedKeys(
  { metadata, index }: LatestRowsTable,
  records: readonly DecodedRecord[],
  topic: TopicAccess,
): Promise<{ readonly records: readonly DecodedRecord[]; readonly properties: Readonly<Record<string, string>> }> {
  const stored = metadata.properties;
  const [deletionMs, unchangedMs] = [Number(stored[deletionProperty] ?? -1), Number(stored[unchangedProperty] ?? -1)];
  const properties: Record<string, string> = {};
  const late: DecodedRecord[] = [];
  let [lastDeletionMs, lastUnchangedMs, isMisordered] = [deletionMs, unchangedMs, false];
  for (const record of records) {
    const { key, timestampMs, isTombstone } = record;
    if (key === null) continue;
    if (isTombstone === true) lastDeletionMs = Math.max(lastDeletionMs, timestampMs);
    else if (placeholderFieldNames(record).length > 0) lastUnchangedMs = Math.max(lastUnchangedMs, timestampMs);
    if (isTombstone === true || timestampMs >= Math.max(deletionMs, unchangedMs)) continue;
    const row = index.find(key);
    if (row !== undefined) isMisordered ||= timestampMs < unchangedMs && !isRecordNewerThan(record, row);
    else if (timestampMs < deletionMs) late.push(record);
  }
  const { deleted, isComplete } = await findDeleted(metadata, late, topic);
  // Without new partitions, old timestamps are usual and no sign of a key that has moved.
  isMisordered ||= !isComplete && addedPartitionsProperty in stored;
  if (isMisordered) properties[misorderedProperty] = "true";
  if (lastDeletionMs > deletionMs) properties[deletionProperty] = String(lastDeletionMs);
  if (lastUnchangedMs > unchangedMs) properties[unchangedProperty] = String(lastUnchangedMs);
  return { records: records.filter((record) => !deleted.has(record)), properties };
}

/**
 * `late`: records whose keys have no row. A key was deleted if the table has applied a newer record of it. The search
 * has the limits of one commit.
 */
async function findDeleted(
  metadata: TableMetadata,
  late: readonly DecodedRecord[],
  { reader, decoder, progress }: TopicAccess,
): Promise<{ readonly deleted: ReadonlySet<DecodedRecord>; readonly isComplete: boolean }> {
  const positions = new Map([...partitionPositionsOf(metadata), ...progress.moved]);
  const endOf = (partition: number) => positions.get(partition)?.offset ?? 0;
  const others = [...positions].filter(([partition]) => late.some((record) => record.partition !== partition));
  if (others.length === 0) return { deleted: new Set(), isComplete: true };
  const starts = await reader.offsetsAt(late.reduce((min, { timestampMs }) => Math.min(min, timestampMs), Infinity));
  const from = new Map(
    others.flatMap(([partition, { offset: end, leaderEpoch }]) => {
      const offset = starts.get(partition) ?? end;
      return offset < end ? [[partition, { offset, leaderEpoch }] as const] : [];
    }),
  );
  const keys = new Set(late.flatMap(({ key }) => [key, key && withoutEncodingPrefix(key)]));
  const { records, offsets, gapEnds } = await reader.read(from, {
    decoder,
    scan: (partition, { offset, key }) => offset >= endOf(partition) || !keys.has(keyToText(key)),
    rows: from.size * Math.max(...Array.from(from, ([partition, { offset }]) => endOf(partition) - offset)),
  });
  const byKey = Map.groupBy(disambiguateBinaryKeys(metadata, records).records, ({ key }) => key);
  const deleted = late.filter((record) => {
    const lastOfPartitions = new Map(byKey.get(record.key)?.map((each) => [each.partition, each]));
    return [...lastOfPartitions.values()].some((each) => !isRecordNewerThan(record, each));
  });
  const isComplete = gapEnds.size === 0 && [...offsets].every(([partition, offset]) => offset >= endOf(partition));
  return { deleted: new Set(deleted), isComplete };
}

/** The properties that a commit sets, also one without records. */
export function addedPartitionsProperties(metadata: TableMetadata, { ends }: TableProgress): Record<string, string> {
  const before = committedOffsetsOf(metadata).size;
  return before > 0 && before < ends.size ? { [addedPartitionsProperty]: "true" } : {};
}

export function misorderedRecordsWarning({ properties }: TableMetadata): string | undefined {
  if (properties[misorderedProperty] === undefined) return undefined;
  return "Records became readable after newer ones of other partitions. If their keys have moved between partitions, the table may have deleted keys or outdated large values. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
