/**
 * A record can become readable after newer ones of other partitions were applied, as behind an open transaction. If its
 * key has moved to another partition and was deleted there, it would bring the row back. The table has no trace of the
 * deletion, so the topic is read again from the record's timestamp on.
 *
 * Old timestamps are usual, so an incomplete search is reported only if keys may have moved: the table has seen new
 * partitions or a key in two partitions, or the record may be from before partitions that are older than the table.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { disambiguateBinaryKeys, withoutEncodingPrefix } from "../latest/key-encodings.ts";
import { isRecordNewerThan } from "../latest/latest-records.ts";
import { type LatestRowsTable, placeholderFieldNames } from "../latest/unchanged-values.ts";
import { committedOffsetsOf, keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";
import { keyToText } from "../values/json-values.ts";
import { type PartitionPosition, partitionPositionsOf, type TableProgress } from "./positions.ts";
import type { TopicReader, TopicReadOptions } from "./topic-reader.ts";

/** JSON with the latest timestamp of each partition's applied deletions. */
const deletionsProperty = "samsa.deletions.ms";
/** The latest timestamp of the applied records with unchanged values. */
const unchangedProperty = "samsa.unchanged.ms";
const movedKeysProperty = "samsa.keys.moved";
const firstCommitProperty = "samsa.first.commit";
const misorderedProperty = "samsa.misordered";

/** Producers can miss new partitions for so long, by the default of `metadata.max.age.ms`. */
const staleMetadataMs = 300_000;

interface FirstCommit {
  readonly timeMs: number;
  /** The start and end offset of each partition's records that may have been behind an open transaction. */
  readonly waiting: Readonly<Record<number, readonly [number, number]>>;
}

interface TopicAccess extends Pick<TopicReadOptions, "decoder"> {
  readonly reader: Pick<TopicReader, "read" | "offsetsAt" | "offsetLimits" | "deleteRetentionMs">;
  readonly nowMs: number;
  readonly progress: TableProgress;
}

/**
 * Returns the records without those whose key was deleted later, and the properties that their commit sets. The metadata
 * must have the `partitionHistoryProperties`. Rejects like `TopicReader.read`.
 */
export async function withoutLateRecordsOfDeletedKeys(
  table: LatestRowsTable,
  records: readonly DecodedRecord[],
  topic: TopicAccess,
): Promise<{ readonly records: readonly DecodedRecord[]; readonly properties: Readonly<Record<string, string>> }> {
  const { metadata, index } = table;
  const stored = metadata.properties;
  const deletionsMs = deletionTimesOf(metadata);
  const [deletionMs, unchangedMs] = [
    Math.max(-1, ...Object.values(deletionsMs)),
    Number(stored[unchangedProperty] ?? -1),
  ];
  const properties: Record<string, string> = {};
  const late: DecodedRecord[] = [];
  let [lastUnchangedMs, isMisordered] = [unchangedMs, false];
  for (const record of records) {
    const { key, partition, timestampMs, isTombstone } = record;
    if (key === null) continue;
    if (isTombstone === true) deletionsMs[partition] = Math.max(deletionsMs[partition] ?? -1, timestampMs);
    else if (placeholderFieldNames(record).length > 0) lastUnchangedMs = Math.max(lastUnchangedMs, timestampMs);
    if (isTombstone === true || timestampMs >= Math.max(deletionMs, unchangedMs)) continue;
    const row = index.find(key);
    if (row !== undefined) isMisordered ||= timestampMs < unchangedMs && !isRecordNewerThan(record, row);
    else if (timestampMs < deletionMs) late.push(record);
  }
  const { deleted, undecided } = await findDeleted(metadata, late, topic);
  // The deletion can be a change of the key, whose new row has kept the values from before this record.
  isMisordered ||= [...deleted].some(({ timestampMs }) => timestampMs < unchangedMs);
  const haveKeysMoved = movedKeysProperty in stored || (topic.progress.ends.size > 1 && hasMovedKey(table, records));
  isMisordered ||= haveKeysMoved ? undecided.length > 0 : mayPrecedePartitions(metadata, undecided);
  if (haveKeysMoved) properties[movedKeysProperty] = "true";
  if (isMisordered) properties[misorderedProperty] = "true";
  properties[deletionsProperty] = JSON.stringify(deletionsMs);
  if (lastUnchangedMs > unchangedMs) properties[unchangedProperty] = String(lastUnchangedMs);
  return { records: records.filter((record) => !deleted.has(record)), properties };
}

function deletionTimesOf({ properties }: TableMetadata): Record<number, number> {
  return JSON.parse(properties[deletionsProperty] ?? "{}");
}

/** Whether a record's producer may not have known all partitions that the topic had at the table's first commit. */
function mayPrecedePartitions({ properties }: TableMetadata, records: readonly DecodedRecord[]): boolean {
  const { timeMs, waiting }: FirstCommit = JSON.parse(properties[firstCommitProperty] as string);
  return records.some(({ partition, offset, timestampMs }) => {
    const [start, end] = waiting[partition] ?? [0, 0];
    return (offset >= start && offset < end) || (timestampMs >= timeMs && timestampMs < timeMs + staleMetadataMs);
  });
}

function hasMovedKey({ index }: LatestRowsTable, records: readonly DecodedRecord[]): boolean {
  const partitions = new Map<string, number>();
  return records.some(({ key, partition }) => {
    if (key === null) return false;
    const before = partitions.get(key) ?? index.find(key)?.partition ?? partition;
    partitions.set(key, partition);
    return before !== partition;
  });
}

/**
 * `late`: records whose keys have no row. A key was deleted if the table has applied a newer record of it. The search
 * has the limits of one commit. `undecided`: the deletion may be beyond them, or no longer in the topic.
 */
async function findDeleted(
  metadata: TableMetadata,
  late: readonly DecodedRecord[],
  { reader, decoder, progress, nowMs }: TopicAccess,
): Promise<{ readonly deleted: ReadonlySet<DecodedRecord>; readonly undecided: readonly DecodedRecord[] }> {
  const positions = new Map([...partitionPositionsOf(metadata), ...progress.moved]);
  const endOf = (partition: number) => positions.get(partition)?.offset ?? 0;
  const deletionsMs = deletionTimesOf(metadata);
  const mayBeDeletedIn = (partition: number, record: DecodedRecord) =>
    record.partition !== partition && record.timestampMs < (deletionsMs[partition] ?? -1);
  const others = [...positions].filter(([partition]) => late.some((record) => mayBeDeletedIn(partition, record)));
  if (others.length === 0) return { deleted: new Set(), undecided: [] };
  const startMs = late.reduce((min, { timestampMs }) => Math.min(min, timestampMs), Infinity);
  const starts = await reader.offsetsAt(startMs);
  const logStarts = await reader.offsetLimits("earliest");
  const [from, incomplete] = [new Map<number, PartitionPosition>(), new Set<number>()];
  for (const [partition, { offset: end, leaderEpoch }] of others) {
    // Only an older record at the offset before shows that retention and compaction have removed no newer one.
    const before = Math.min(starts.get(partition) ?? end, end) - 1;
    const offset = Math.max(before, logStarts.get(partition) ?? 0);
    if (before >= 0 && before < offset) incomplete.add(partition);
    if (offset < end) from.set(partition, { offset, leaderEpoch });
  }
  const keys = new Set(late.flatMap(({ key }) => [key, key && withoutEncodingPrefix(key)]));
  const { records, offsets, gapEnds } = await reader.read(from, {
    decoder,
    scan: (partition, { offset, key }) => offset >= endOf(partition) || !keys.has(keyToText(key)),
    rows: from.size * Math.max(...Array.from(from, ([partition, { offset }]) => endOf(partition) - offset)),
  });
  const byKey = Map.groupBy(disambiguateBinaryKeys(metadata, records).records, ({ key }) => key);
  const deleted = new Set(
    late.filter((record) => {
      const lastOfPartitions = new Map(byKey.get(record.key)?.map((each) => [each.partition, each]));
      return [...lastOfPartitions.values()].some((each) => !isRecordNewerThan(record, each));
    }),
  );
  const mayLackTombstones = gapEnds.size > 0 && nowMs - startMs >= (await reader.deleteRetentionMs());
  for (const [partition, offset] of offsets)
    if (offset < endOf(partition) || (mayLackTombstones && gapEnds.has(partition))) incomplete.add(partition);
  const undecided = late.filter(
    (record) => !deleted.has(record) && [...incomplete].some((partition) => mayBeDeletedIn(partition, record)),
  );
  return { deleted, undecided };
}

/**
 * The properties that a commit sets, also one without records. They apply to its own records, too. Rejects like
 * `TopicReader.ranges`.
 */
export async function partitionHistoryProperties(
  metadata: TableMetadata,
  { reader, progress: { ends }, nowMs }: Omit<TopicAccess, "decoder">,
): Promise<Record<string, string>> {
  if (!keepsOnlyLatestRows(metadata)) return {};
  const committed = committedOffsetsOf(metadata);
  if (firstCommitProperty in metadata.properties)
    return committed.size < ends.size ? { [movedKeysProperty]: "true" } : {};
  // An earlier release may have applied deletions up to its last commit, and any unread record may have been waiting.
  const isOfEarlierRelease = committed.size > 0;
  const waiting = Array.from(await reader.offsetLimits("latest")).flatMap(([partition, end]) => {
    const start = (isOfEarlierRelease ? committed : ends).get(partition) ?? 0;
    return start < end ? [[partition, [start, end]]] : [];
  });
  const deletionsMs = Array.from(committed.keys(), (partition) => [partition, metadata["last-updated-ms"]]);
  return {
    [firstCommitProperty]: JSON.stringify({
      timeMs: nowMs,
      waiting: Object.fromEntries(waiting),
    } satisfies FirstCommit),
    [deletionsProperty]: JSON.stringify(Object.fromEntries(deletionsMs)),
  };
}

export function misorderedRecordsWarning({ properties }: TableMetadata): string | undefined {
  if (properties[misorderedProperty] === undefined) return undefined;
  return "Records became readable after newer ones of other partitions. If their keys have moved between partitions, the table may have deleted keys or outdated large values. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
