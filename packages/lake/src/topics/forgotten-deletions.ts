/**
 * An earlier release has stored nothing about its deletions, not even how far timestamps went back after them. If the
 * topic no longer has such a tombstone, only the broker's settings limit its timestamp: it was appended before the
 * release's last commit, and before each snapshot that has a later row of its partition.
 */
import { ObjectStoreError } from "@samsa/env";
import { kafkaMetadataColumns } from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import type { LatestRowsTable } from "../latest/unchanged-values.ts";
import { fileCreationMs } from "../table/file-names.ts";
import { isDeleteManifest, readCurrentManifests } from "../table/live-files.ts";
import { committedOffsetsOf, isSameSnapshotId, type TableMetadata } from "../table/table-metadata.ts";
import type { TopicReader } from "./topic-reader.ts";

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
  {
    reader,
    nowMs,
  }: { readonly reader: Pick<TopicReader, "startOffsets" | "offsetsAt" | "config">; readonly nowMs: number },
): Promise<Record<string, string>> {
  const { metadata, index } = table;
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
  const appended = await confirmedByTopic(await readAppendedOffsets(table, earliestMs - aheadMs), metadata, reader);
  return rulesOutDeletions(appended)
    ? { [appendedProperty]: JSON.stringify(appended) }
    : { [forgottenProperty]: "true" };
}

/**
 * Rows can have the offsets of another topic, if an engine has copied them or the table was replaced. So an offset counts
 * only if the table has reached it, and if the topic has a record there that is dated before the snapshot.
 */
async function confirmedByTopic(
  { atMs, ends }: AppendedOffsets,
  metadata: TableMetadata,
  reader: Pick<TopicReader, "offsetsAt">,
): Promise<AppendedOffsets> {
  const laterOffsets = await reader.offsetsAt(atMs + 1);
  const confirmed = Array.from(committedOffsetsOf(metadata), ([partition, offset]) => {
    const end = ends[partition] ?? 0;
    return [partition, end > offset ? 0 : Math.min(end, (laterOffsets.get(partition) ?? Infinity) - 1)];
  });
  return { atMs, ends: Object.fromEntries(confirmed) };
}

/** Reads the rows of the last snapshot up to `latestMs`. Rejects if the store is unavailable. */
async function readAppendedOffsets(
  { warehouse, metadata }: LatestRowsTable,
  latestMs: number,
): Promise<AppendedOffsets> {
  // A tag or a branch can be from before the table was replaced.
  const { main: _, ...named } = metadata.refs;
  const snapshot = metadata.snapshots.findLast(
    ({ "snapshot-id": id, "timestamp-ms": ms }) =>
      ms + earlierReleaseDatedBackMs <= latestMs &&
      !Object.values(named).some((each) => isSameSnapshotId(each["snapshot-id"], id)),
  );
  if (snapshot === undefined) return { atMs: 0, ends: {} };
  const ends: Record<number, number> = {};
  try {
    const manifests = await readCurrentManifests(warehouse, {
      ...metadata,
      "current-snapshot-id": snapshot["snapshot-id"],
    });
    for (const { data_file: file } of manifests.flatMap((each) => (isDeleteManifest(each) ? [] : each.entries))) {
      if (fileCreationMs(file.file_path) === undefined) continue;
      const bytes = await warehouse.read(file.file_path);
      for (const [partitions = [], offsets = []] of readParquetInRowChunks(bytes, kafkaMetadataColumns.slice(0, 2)))
        for (const [row, partition] of partitions.entries())
          if (typeof partition === "number")
            ends[partition] = Math.max(ends[partition] ?? 0, Number(offsets[row] ?? -1) + 1);
    }
  } catch (error) {
    // The table does not need the files of old snapshots, so they may be missing.
    if (error instanceof ObjectStoreError && error.problem === "unavailable") throw error;
  }
  return { atMs: snapshot["timestamp-ms"] + earlierReleaseDatedBackMs, ends };
}

export function forgottenDeletionWarning({ properties }: TableMetadata): string | undefined {
  if (properties[forgottenProperty] === undefined) return undefined;
  return "An earlier release has written this table, and the topic may no longer have the tombstones that it applied. If keys have records in several partitions, the table may have deleted keys. Otherwise its rows are correct. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
