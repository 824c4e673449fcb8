/**
 * Which snapshots a table keeps for queries of earlier states: the last hundred, one for each minute of the last hour, and
 * one for each hour of five days. A reader can cause a commit each second, and each commit writes the list of all
 * snapshots, so it must stay short.
 */
import type { Snapshot, TableMetadata } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const keptMs = 120 * hourMs;
const newestKept = 100;
/** Fewer are not worth a commit. */
const expiredMin = 50;

/** Returns no update if there is little to do. */
export function expiredSnapshots(metadata: TableMetadata, nowMs: number): readonly MetadataUpdate[] {
  const named = new Set(Object.values(metadata.refs).map((reference) => String(reference["snapshot-id"])));
  const periods = new Set<string>();
  const isKept = ({ "snapshot-id": id, "timestamp-ms": ms }: Snapshot, index: number) => {
    const periodMs = ms > nowMs - hourMs ? minuteMs : hourMs;
    const period = `${periodMs} ${Math.floor(ms / periodMs)}`;
    const isFirst = ms > nowMs - keptMs && !periods.has(period);
    periods.add(period);
    return isFirst || index < newestKept || named.has(String(id));
  };
  // Beginning with the newest, so that the last state of each period stays.
  const expired = metadata.snapshots.toReversed().filter((snapshot, index) => !isKept(snapshot, index));
  if (expired.length < expiredMin) return [];
  return [{ action: "remove-snapshots", "snapshot-ids": expired.map((snapshot) => snapshot["snapshot-id"]) }];
}
