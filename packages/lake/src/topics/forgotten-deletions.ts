/**
 * An earlier release has stored nothing about its deletions, not even how far timestamps went back after them. If the
 * topic no longer has such a tombstone, only the broker's settings limit its timestamp.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import type { LatestRowsTable } from "../latest/unchanged-values.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import type { TopicReader } from "./topic-reader.ts";

const earlierReleaseProperty = "samsa.earlier.release";
const forgottenProperty = "samsa.deletions.forgotten";

interface EarlierRelease {
  /** Those of which it has applied records. */
  readonly partitions: readonly number[];
  readonly lastCommitMs: number;
  /** How far a timestamp could be ahead of the broker's clock. */
  readonly aheadMs: number;
}

function earlierReleaseOf({ properties }: TableMetadata): EarlierRelease | undefined {
  return JSON.parse(properties[earlierReleaseProperty] ?? "null") ?? undefined;
}

/** The properties that the first commit after those of an earlier release sets. */
export function earlierReleaseProperties(metadata: TableMetadata, release: EarlierRelease): Record<string, string> {
  const partitions = [...new Set([...(earlierReleaseOf(metadata)?.partitions ?? []), ...release.partitions])];
  return { [earlierReleaseProperty]: JSON.stringify({ ...release, partitions }) };
}

/** The properties that a commit of these records sets. Rejects like `TopicReader.ranges`. */
export async function forgottenDeletionProperties(
  { metadata, index }: LatestRowsTable,
  records: readonly DecodedRecord[],
  { reader, nowMs }: { readonly reader: Pick<TopicReader, "startOffsets" | "config">; readonly nowMs: number },
): Promise<Record<string, string>> {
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
  const mayBeDeleted = ({ partition, timestampMs }: DecodedRecord) =>
    timestampMs < compactedMs || shortened.some((other) => other !== partition);
  return inserted.some(mayBeDeleted) ? { [forgottenProperty]: "true" } : {};
}

export function forgottenDeletionWarning({ properties }: TableMetadata): string | undefined {
  if (properties[forgottenProperty] === undefined) return undefined;
  return "An earlier release has written this table, and the topic may no longer have the tombstones that it applied. If keys have records in several partitions, the table may have deleted keys. Otherwise its rows are correct. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
