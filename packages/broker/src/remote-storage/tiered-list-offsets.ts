/** ListOffsets for both parts of a tiered log. */
import type { OffsetForTimestampResult, PartitionLog, SpecialTimestamp } from "@samsa/log";
import { decodeOffsetFromTimestamp, errorCode, type Int64 } from "@samsa/protocol";
import type { RemotePartition, RemoteReader } from "@samsa/tiered";

export function findLocalOffsetByTimestamp(
  log: PartitionLog,
  timestamp: Int64 | SpecialTimestamp,
): Promise<OffsetForTimestampResult> {
  return new Promise((resolve) => log.offsetForTimestamp(timestamp, resolve));
}

/** Rejects like the searches of `RemoteReader`. */
export async function findOffsetByTimestamp(
  reader: RemoteReader,
  partition: RemotePartition,
  timestamp: Int64 | "maxTimestamp",
): Promise<OffsetForTimestampResult> {
  // The files come first: a segment that leaves them in between is then found in the store.
  const local = await findLocalOffsetByTimestamp(partition.log, timestamp);
  if (local.error !== errorCode.NONE) return local;
  // The client fetches a record that is only in the store.
  if (timestamp !== "maxTimestamp" && decodeOffsetFromTimestamp(timestamp) !== undefined) return local;
  const remote =
    timestamp === "maxTimestamp"
      ? await reader.findMaxTimestamp(partition, local.timestamp < 0 ? 0 : local.timestamp)
      : await reader.findByTimestamp(partition, timestamp);
  return remote === undefined ? local : { error: errorCode.NONE, ...remote };
}

export function findTieredOffset(
  { log, remote }: RemotePartition,
  which: "latestTiered" | "earliestPendingUpload",
): OffsetForTimestampResult {
  const last = remote.readable(log).at(-1)?.endOffset ?? -1;
  // Without a copy, everything is still to be copied, unless older records are gone.
  const isUncopied = last < 0 && log.localStartOffset === log.logStartOffset;
  const pending = last < 0 ? (isUncopied ? log.logStartOffset : -1) : last + 1;
  const offset = which === "latestTiered" ? last : pending;
  const leaderEpoch = offset < 0 ? -1 : log.epochOfOffset(offset);
  return { error: errorCode.NONE, offset, timestamp: -1, leaderEpoch };
}
