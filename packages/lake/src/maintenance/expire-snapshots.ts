/**
 * Which snapshots a table keeps for queries of earlier states: the last hundred, one for each minute of the last hour, and
 * one for each hour of five days. A reader can cause a commit each second, and each commit writes the list of all
 * snapshots, so it must stay short. Those that other engines have asked to keep stay, too.
 */
import { readCurrentManifests } from "../table/live-files.ts";
import { type Snapshot, snapshotAncestorsOf, type TableMetadata } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";
import type { Warehouse } from "../table/warehouse.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const keptMs = 120 * hourMs;
const newestKept = 100;
/** Fewer are not worth a commit. */
const expiredMin = 50;

/** Resolves to no update if there is little to do. Rejects with `ObjectStoreError`. */
export async function planSnapshotExpiration(
  warehouse: Warehouse,
  metadata: TableMetadata,
  nowMs: number,
): Promise<readonly MetadataUpdate[]> {
  const thinned = expiredIds(metadata, nowMs, new Set()).length;
  const lineage = new Set(
    snapshotAncestorsOf(metadata, metadata["current-snapshot-id"]).map((each) => each["snapshot-id"]),
  );
  if (thinned < expiredMin && lineage.size === metadata.snapshots.length) return [];
  // The older snapshots have gaps between them. Iceberg's Java library before 1.10 takes those for rolled back, and
  // deletes the files that they added when it expires them. So none may stay whose files the table still has.
  const manifests = await readCurrentManifests(warehouse, metadata);
  const withLiveFiles = new Set(manifests.flatMap(({ entries }) => entries.map((entry) => String(entry.snapshot_id))));
  const ids = expiredIds(metadata, nowMs, withLiveFiles);
  const isUrgent = ids.some((id) => withLiveFiles.has(String(id)) && !lineage.has(id));
  return thinned >= expiredMin || isUrgent ? [{ action: "remove-snapshots", "snapshot-ids": ids }] : [];
}

/** `ineligible`: the ids of snapshots that cannot stand for their minute or hour. */
function expiredIds(
  metadata: TableMetadata,
  nowMs: number,
  ineligible: ReadonlySet<string>,
): Snapshot["snapshot-id"][] {
  const retained = retainedIds(metadata, nowMs);
  const periods = new Set<string>();
  const isKept = ({ "snapshot-id": id, "timestamp-ms": ms }: Snapshot, index: number) => {
    const isNeeded = index < newestKept || retained.has(String(id));
    if (!isNeeded && ineligible.has(String(id))) return false;
    const periodMs = ms > nowMs - hourMs ? minuteMs : hourMs;
    const period = `${periodMs} ${Math.floor(ms / periodMs)}`;
    const isFirst = ms > nowMs - keptMs && !periods.has(period);
    periods.add(period);
    return isFirst || isNeeded;
  };
  // Beginning with the newest, so that the last state of each period stays.
  return metadata.snapshots.toReversed().flatMap((each, index) => (isKept(each, index) ? [] : [each["snapshot-id"]]));
}

/** Tags, the history of branches by Iceberg's settings, and staged snapshots, whose rows are nowhere else. */
function retainedIds(metadata: TableMetadata, nowMs: number): ReadonlySet<string> {
  const { properties, refs, snapshots } = metadata;
  const ids = snapshots.filter(({ summary }) => summary?.["wap.id"]).map((each) => each["snapshot-id"]);
  for (const [name, reference] of Object.entries(refs)) {
    ids.push(reference["snapshot-id"]);
    if (reference.type !== "branch") continue;
    const count = reference["min-snapshots-to-keep"] ?? properties["history.expire.min-snapshots-to-keep"] ?? 1;
    const ageMs = reference["max-snapshot-age-ms"] ?? properties["history.expire.max-snapshot-age-ms"];
    const oldestMs =
      ageMs === undefined && name === "main" ? Number.POSITIVE_INFINITY : nowMs - Number(ageMs ?? keptMs);
    const history = snapshotAncestorsOf(metadata, reference["snapshot-id"]);
    for (const kept of history.filter((each, index) => index < Number(count) || each["timestamp-ms"] >= oldestMs))
      ids.push(kept["snapshot-id"]);
  }
  return new Set(ids.map(String));
}
