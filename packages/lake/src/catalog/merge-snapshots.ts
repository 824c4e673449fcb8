/** Recognizes the commits of other engines that merge or append files, and so need no permission to delete records. */
import { ObjectStoreError } from "@samsa/env";
import { printJson } from "@samsa/values";
import { readManifestList } from "../files/manifest.ts";
import { fileCreationMs } from "../table/file-names.ts";
import type { Snapshot, TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";

const keepingRows: readonly unknown[] = ["replace", "append"];

/**
 * Returns `after` without its new snapshots if they keep all rows. The operation that a snapshot names is trusted only
 * if a manifest was written for it: a user who can write the table's files could destroy them anyway. Rejects with
 * `ObjectStoreError` if the store is unavailable.
 */
export async function withoutMergeSnapshot(
  warehouse: Pick<Warehouse, "read">,
  before: TableMetadata,
  after: TableMetadata,
): Promise<TableMetadata> {
  const added = after.snapshots.slice(before.snapshots.length);
  // A table without snapshots has the current id -1, and its first snapshot has no parent.
  const isSame = (one: unknown, other: unknown) => printJson(one ?? -1) === printJson(other ?? -1);
  const lastId = added.at(-1)?.["snapshot-id"];
  const branch = ["main", ...Object.keys(after.refs)].find(
    (name) => after.refs[name]?.type !== "tag" && isSame(after.refs[name]?.["snapshot-id"], lastId),
  );
  if (lastId === undefined || branch === undefined) return after;
  const [earlier, currentId] = [before.refs[branch], before["current-snapshot-id"]];
  if (earlier?.type === "tag" || !isSame(after["current-snapshot-id"], branch === "main" ? lastId : currentId))
    return after;
  let parentId = earlier?.["snapshot-id"] ?? currentId;
  for (const snapshot of added) {
    const isNext =
      keepingRows.includes(snapshot.summary?.operation) && isSame(snapshot["parent-snapshot-id"], parentId);
    if (!isNext || !(await hasOwnManifest(warehouse, before, snapshot))) return after;
    parentId = snapshot["snapshot-id"];
  }
  return {
    ...before,
    schemas: after.schemas,
    "current-schema-id": after["current-schema-id"],
    snapshots: after.snapshots.slice(0, before.snapshots.length),
    refs: earlier === undefined ? after.refs : { ...after.refs, [branch]: earlier },
  };
}

/** The sequence number rules out the files of earlier snapshots, and the name those that Samsa wrote before a rebuild. */
async function hasOwnManifest(
  warehouse: Pick<Warehouse, "read">,
  before: TableMetadata,
  added: Snapshot,
): Promise<boolean> {
  const url = String(added["manifest-list"]);
  if (fileCreationMs(url) !== undefined) return false;
  // Hadoop writes `file:/path`.
  const pathOf = (text: string): string => text.replace(/^[a-z0-9]+:\/*/i, "");
  if (!pathOf(url).startsWith(`${pathOf(before.location)}/`) || url.split("/").includes("..")) return false;
  try {
    return (await readManifestList(warehouse, url)).some(
      (manifest) =>
        printJson(manifest.added_snapshot_id) === printJson(added["snapshot-id"]) &&
        manifest.sequence_number > before["last-sequence-number"],
    );
  } catch (error) {
    if (error instanceof ObjectStoreError && error.problem === "unavailable") throw error;
    return false;
  }
}
