/** Recognizes the commits of other engines that merge or append files, and so need no permission to delete records. */
import { ObjectStoreError } from "@samsa/env";
import { printJson } from "@samsa/values";
import { readManifestList } from "../files/manifest.ts";
import { fileCreationMs } from "../table/file-names.ts";
import type { Snapshot, TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";

const keepingRows: readonly unknown[] = ["replace", "append"];

/**
 * Returns `after` without its new snapshot if that keeps all rows. The operation that a snapshot names is trusted only
 * if a manifest was written for it: a user who can write the table's files could destroy them anyway. Rejects with
 * `ObjectStoreError` if the store is unavailable.
 */
export async function withoutMergeSnapshot(
  warehouse: Pick<Warehouse, "read">,
  before: TableMetadata,
  after: TableMetadata,
): Promise<TableMetadata> {
  const added = after.snapshots[before.snapshots.length];
  if (added === undefined || !keepingRows.includes(added.summary?.operation)) return after;
  const id = printJson(added["snapshot-id"]);
  const isNext =
    printJson(added["parent-snapshot-id"] ?? null) === printJson(before["current-snapshot-id"] ?? null) &&
    printJson(after["current-snapshot-id"] ?? null) === id &&
    printJson(after.refs.main?.["snapshot-id"] ?? null) === id;
  if (!isNext || !(await hasOwnManifest(warehouse, before, added))) return after;
  const snapshots = after.snapshots.filter((snapshot) => snapshot !== added);
  const hasOtherReferences = printJson({ ...after.refs, main: 0 }) !== printJson({ ...before.refs, main: 0 });
  return hasOtherReferences
    ? after
    : { ...before, schemas: after.schemas, "current-schema-id": after["current-schema-id"], snapshots };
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
