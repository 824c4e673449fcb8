/**
 * An earlier release has stored nothing about its deletions, not even how far timestamps went back after them. If the
 * topic no longer has such a tombstone, only the broker's settings limit its timestamp: it was appended before the
 * release's last commit, and before each snapshot that has a later row of its partition.
 */
import { ObjectStoreError } from "@samsa/env";
import { kafkaMetadataColumns } from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { timestampCell } from "../columns/table-rows.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import type { LatestRowsTable } from "../latest/unchanged-values.ts";
import { fileCreationMs } from "../table/file-names.ts";
import { isDeleteManifest, readCurrentManifests } from "../table/live-files.ts";
import { isSameSnapshotId, type TableMetadata } from "../table/table-metadata.ts";
import type { PartitionPosition, TableProgress } from "./positions.ts";
import type { TopicReader, TopicReadOptions } from "./topic-reader.ts";

const earlierReleaseProperty = "samsa.earlier.release";
const appendedProperty = "samsa.appended.offsets";
const forgottenProperty = "samsa.deletions.forgotten";
/** An earlier release dated its commits and snapshots back by this time. */
export const earlierReleaseDatedBackMs = 10_000;

interface EarlierRelease {
  /** Those of which it has applied records. */
  readonly partitions: readonly number[];
  readonly lastCommitMs: number;
  /** How far a timestamp could be ahead of the broker's clock. */
  readonly aheadMs: number;
}

/** The records below these offsets were in the topic at that time. */
interface AppendedOffsets {
  readonly atMs: number;
  readonly ends: Readonly<Record<number, number>>;
}

/** The row with the highest offset of each partition in a snapshot of that time. */
interface LastRows {
  readonly atMs: number;
  readonly rows: ReadonlyMap<number, { readonly offset: number; readonly timestamp: unknown }>;
}

interface TopicAccess extends Pick<TopicReadOptions, "decoder"> {
  readonly reader: Pick<TopicReader, "startOffsets" | "read" | "config">;
  readonly progress: TableProgress;
}

function earlierReleaseOf({ properties }: TableMetadata): EarlierRelease | undefined {
  return JSON.parse(properties[earlierReleaseProperty] ?? "null") ?? undefined;
}

/** The properties that the first commit after those of an earlier release sets. */
export function earlierReleaseProperties(metadata: TableMetadata, release: EarlierRelease): Record<string, string> {
  const partitions = [...new Set([...(earlierReleaseOf(metadata)?.partitions ?? []), ...release.partitions])];
  return { [earlierReleaseProperty]: JSON.stringify({ ...release, partitions }) };
}

/** The properties that a commit of these records sets. Rejects like `TopicReader.ranges`, or with `ObjectStoreError`. */
export async function forgottenDeletionProperties(
  table: LatestRowsTable,
  records: readonly DecodedRecord[],
  topic: TopicAccess,
  nowMs: number,
): Promise<Record<string, string>> {
  const { metadata, index } = table;
  const { reader } = topic;
  const release = earlierReleaseOf(metadata);
  if (release === undefined || metadata.properties[forgottenProperty] !== undefined) return {};
  const { partitions, lastCommitMs, aheadMs } = release;
  const inserted = records.filter(
    ({ key, partition, timestampMs, isTombstone }) =>
      timestampMs < lastCommitMs + aheadMs &&
      key !== null &&
      isTombstone !== true &&
      partitions.some((other) => other !== partition) &&
      index.find(key) === undefined,
  );
  // The broker's timestamps do not go back, so the search for late records finds out whether it is complete.
  if (inserted.length === 0 || (await reader.config("message.timestamp.type")) === "LogAppendTime") return {};
  const starts = await reader.startOffsets();
  const shortened = partitions.filter((partition) => (starts.get(partition) ?? 0) > 0);
  const isCompacted = (await reader.config("cleanup.policy")).includes("compact");
  const compactedMs = isCompacted ? nowMs - Number(await reader.config("delete.retention.ms")) + aheadMs : -Infinity;
  const earliestMs = inserted.reduce((min, { timestampMs }) => Math.min(min, timestampMs), Infinity);
  if (earliestMs < compactedMs) return { [forgottenProperty]: "true" };
  const others = shortened.filter((other) => inserted.some(({ partition }) => partition !== other));
  const rulesOutDeletions = ({ atMs, ends }: AppendedOffsets) =>
    others.every((other) => atMs + aheadMs <= earliestMs && (starts.get(other) ?? 0) <= (ends[other] ?? 0));
  if (rulesOutDeletions(JSON.parse(metadata.properties[appendedProperty] ?? '{"atMs":0,"ends":{}}'))) return {};
  const appended = await confirmedByTopic(await readLastRows(table, earliestMs - aheadMs), starts, topic);
  return rulesOutDeletions(appended)
    ? { [appendedProperty]: JSON.stringify(appended) }
    : { [forgottenProperty]: "true" };
}

/**
 * Rows can have the offsets of another topic, if an engine has copied them or the table was replaced. So an offset counts
 * only if the topic still has the row's record.
 */
async function confirmedByTopic(
  { atMs, rows }: LastRows,
  starts: ReadonlyMap<number, number>,
  { reader, decoder, progress }: TopicAccess,
): Promise<AppendedOffsets> {
  const from = new Map<number, PartitionPosition>();
  for (const [partition, { offset }] of rows)
    if (offset >= (starts.get(partition) ?? 0) && offset < (progress.offsets.get(partition) ?? 0))
      from.set(partition, { offset, leaderEpoch: -1 });
  const { records } = await reader.read(from, { decoder, rows: from.size, appliedOffsets: progress.offsets });
  const ends: Record<number, number> = {};
  for (const { partition, offset, timestampMs } of records) {
    const row = rows.get(partition);
    if (row?.offset === offset && row.timestamp === timestampCell(timestampMs)) ends[partition] = offset + 1;
  }
  return { atMs, ends };
}

/** Reads the rows of the last snapshot up to `latestMs`. Rejects if the store is unavailable. */
async function readLastRows({ warehouse, metadata }: LatestRowsTable, latestMs: number): Promise<LastRows> {
  // A tag or a branch can be from before the table was replaced.
  const { main: _, ...named } = metadata.refs;
  const snapshot = metadata.snapshots.findLast(
    ({ "snapshot-id": id, "timestamp-ms": ms }) =>
      ms + earlierReleaseDatedBackMs <= latestMs &&
      !Object.values(named).some((each) => isSameSnapshotId(each["snapshot-id"], id)),
  );
  const rows = new Map<number, { readonly offset: number; readonly timestamp: unknown }>();
  if (snapshot === undefined) return { atMs: 0, rows };
  try {
    const manifests = await readCurrentManifests(warehouse, {
      ...metadata,
      "current-snapshot-id": snapshot["snapshot-id"],
    });
    for (const { data_file: file } of manifests.flatMap((each) => (isDeleteManifest(each) ? [] : each.entries))) {
      if (fileCreationMs(file.file_path) === undefined) continue;
      const bytes = await warehouse.read(file.file_path);
      const chunks = readParquetInRowChunks(bytes, kafkaMetadataColumns.slice(0, 3));
      for (const [partitions = [], offsets = [], timestamps = []] of chunks)
        for (const [row, partition] of partitions.entries()) {
          const offset = Number(offsets[row] ?? -1);
          if (typeof partition === "number" && offset > (rows.get(partition)?.offset ?? -1))
            rows.set(partition, { offset, timestamp: timestamps[row] });
        }
    }
  } catch (error) {
    // The table does not need the files of old snapshots, so they may be missing.
    if (error instanceof ObjectStoreError && error.problem === "unavailable") throw error;
  }
  return { atMs: snapshot["timestamp-ms"] + earlierReleaseDatedBackMs, rows };
}

export function forgottenDeletionWarning({ properties }: TableMetadata): string | undefined {
  if (properties[forgottenProperty] === undefined) return undefined;
  return "An earlier release has written this table, and the topic may no longer have the tombstones that it applied. If keys have records in several partitions, the table may have deleted keys. Otherwise its rows are correct. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
