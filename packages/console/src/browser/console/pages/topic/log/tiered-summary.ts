/** Shows where the records of a tiered topic are, with sizes and times if they are known. */
import type { PartitionLog } from "../../../../../server/live/topic-log.ts";
import { formatBytes, formatDuration, formatRecordCount } from "../../../../look/format.ts";

interface TieredSummary {
  readonly local: string;
  readonly stored: string;
  readonly lag: string;
}

/** Returns undefined unless the topic uses remote storage. Sizes and times are left out if they are not known. */
export function summarizeTieredStorage(
  partitions: readonly PartitionLog[],
  nowMs = Date.now(),
): TieredSummary | undefined {
  const tiered = partitions.flatMap(({ stored, ...log }) => (stored === undefined ? [] : [{ ...log, stored }]));
  if (tiered.length === 0) return undefined;
  const sum = (of: (log: (typeof tiered)[number]) => number): number =>
    tiered.reduce((total, log) => total + Math.max(0, of(log)), 0);
  const localBytes = tiered.every(({ segments }) => segments !== undefined)
    ? sum(({ segments = [] }) => segments.reduce((total, { sizeInBytes }) => total + sizeInBytes, 0))
    : undefined;
  const storedBytes = tiered.every(({ stored }) => stored.sizeInBytes !== undefined)
    ? sum(({ stored }) => stored.sizeInBytes ?? 0)
    : undefined;
  const newest = Math.max(...tiered.map(({ stored }) => stored.largestTimestamp ?? -1));
  const uncopied = sum(({ start, highWatermark, stored }) => highWatermark - Math.max(start, stored.end));
  const upTo = newest < 0 ? [] : [`up to ${new Date(newest).toLocaleString()}`];
  return {
    local: listed(formatRecordCount(sum(({ highWatermark, stored }) => highWatermark - stored.localStart)), localBytes),
    stored: [listed(formatRecordCount(sum(({ start, stored }) => stored.end - start)), storedBytes), ...upTo].join(
      ", ",
    ),
    lag:
      uncopied === 0 ? "Everything is copied" : `Not copied yet: ${formatRecordCount(uncopied)}${since(newest, nowMs)}`,
  };
}

function listed(records: string, bytes: number | undefined): string {
  return bytes === undefined ? records : `${records}, ${formatBytes(bytes)}`;
}

function since(newest: number, nowMs: number): string {
  return newest < 0 ? "" : `, from the last ${formatDuration(Math.max(0, nowMs - newest))}`;
}
