/** What a table with the latest rows remembers of its deletions. The keys themselves would be too many. */
import { partitionerNames, resolvePartitioner } from "@samsa/client/internals";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { withoutEncodingPrefix } from "../latest/key-encodings.ts";
import type { TableMetadata } from "../table/table-metadata.ts";

export const deletionsProperty = "samsa.deletions";

export interface AppliedDeletions {
  /** The latest timestamp of each partition's deletions. */
  readonly latestMs: Readonly<Record<number, number>>;
  /** No record's timestamp is further below that of an earlier deletion in its partition. */
  readonly disorderMs: number;
  readonly placement?: Placement;
}

/** Each deletion with a timestamp after `sinceMs` is in the partition that each of the partitioners chooses for its key. */
interface Placement {
  readonly sinceMs: number;
  readonly partitionCount: number;
  readonly partitioners: typeof partitionerNames;
}

export function appliedDeletionsOf({ properties }: TableMetadata): AppliedDeletions {
  return JSON.parse(properties[deletionsProperty] ?? '{"latestMs":{},"disorderMs":0}');
}

/** Returns the partitions that may have a later deletion of the record's key. */
export function findDeletingPartitions({ latestMs, placement }: AppliedDeletions, record: DecodedRecord): number[] {
  const { partition, timestampMs } = record;
  const isPartitioned =
    placement !== undefined &&
    timestampMs >= placement.sinceMs &&
    placement.partitioners.some((name) => isPartitionedBy(name, placement, record));
  if (isPartitioned) return [];
  return Object.entries(latestMs).flatMap(([other, ms]) =>
    Number(other) !== partition && timestampMs < ms ? Number(other) : [],
  );
}

function isPartitionedBy(
  name: Placement["partitioners"][number],
  { partitionCount }: Placement,
  { key, hasBinaryKey, partition }: DecodedRecord,
): boolean {
  const bytes = Buffer.from(withoutEncodingPrefix(key ?? ""), hasBinaryKey === true ? "base64" : "utf8");
  return resolvePartitioner(name)?.({ topic: "", key: bytes, value: null, partitionCount }) === partition;
}

/** The properties that a commit of these records sets. */
export function appliedDeletionProperties(
  before: AppliedDeletions,
  records: readonly DecodedRecord[],
  partitionCount: number,
): Record<string, string> {
  const latestMs = { ...before.latestMs };
  const restarted = (): Placement => ({
    sinceMs: Math.max(-1, ...Object.values(latestMs)),
    partitionCount,
    partitioners: partitionerNames,
  });
  let { disorderMs, placement = restarted() } = before;
  for (const record of records) {
    const { key, partition, timestampMs, isTombstone } = record;
    const deletionMs = latestMs[partition] ?? -1;
    disorderMs = Math.max(disorderMs, deletionMs - timestampMs);
    if (isTombstone !== true || key === null) continue;
    latestMs[partition] = Math.max(deletionMs, timestampMs);
    const partitioners = placement.partitioners.filter((name) => isPartitionedBy(name, placement, record));
    placement = { ...placement, partitioners };
  }
  if (placement.partitioners.length === 0) placement = restarted();
  return { [deletionsProperty]: JSON.stringify({ latestMs, disorderMs, placement } satisfies AppliedDeletions) };
}
