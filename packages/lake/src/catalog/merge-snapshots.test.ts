/** Which new snapshots need the permission to delete records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { writeManifestList } from "../files/manifest.ts";
import { createUniqueFileId } from "../table/file-names.ts";
import { createTableMetadata, type Snapshot, type TableMetadata } from "../table/table-metadata.ts";
import { withoutMergeSnapshot } from "./merge-snapshots.ts";
import { mayChangeRemoveRows } from "./removes-rows.ts";

const location = "s3://lake/orders";
const ownList = `${createUniqueFileId({ "table-uuid": "u" }, createSimulation({ seed: 1 }).world("writer").random, 1_800_000_000_000)}-snap.avro`;
const empty = createTableMetadata({
  uuid: "u",
  topic: "orders",
  topicId: "1",
  nowMs: 1,
  location,
  columns: [],
  lastColumnId: 0,
});

function withSnapshot(metadata: TableMetadata, id: number, changes: Partial<Snapshot> = {}): TableMetadata {
  const snapshot: Snapshot = {
    ...{ "snapshot-id": id, "sequence-number": id, "timestamp-ms": id, "manifest-list": `${location}/metadata/${id}` },
    ...(id > 1 && { "parent-snapshot-id": id - 1 }),
    summary: { operation: "replace" },
    ...changes,
  };
  return {
    ...metadata,
    ...{ "current-snapshot-id": id, "last-sequence-number": id, snapshots: [...metadata.snapshots, snapshot] },
    refs: { main: { type: "branch", "snapshot-id": id } },
  };
}

/** The list whose name is a number has one manifest, which that snapshot has added. */
async function read(url: string): Promise<Buffer> {
  const id = url.endsWith(ownList) ? 3 : Number(url.split("/").at(-1));
  const manifest = {
    ...{ manifest_path: "m", manifest_length: 1, partition_spec_id: 0, content: 0 },
    ...{ sequence_number: id, min_sequence_number: id, added_snapshot_id: id },
    ...{ added_files_count: 1, existing_files_count: 0, deleted_files_count: 0 },
    ...{ added_rows_count: 1, existing_rows_count: 0, deleted_rows_count: 0 },
  };
  return writeManifestList([manifest], { id, parentId: undefined, sequenceNumber: id });
}

test("the Iceberg catalog requires DELETE permission for snapshot changes, except for the commit of a file compaction", async () => {
  const before = withSnapshot(withSnapshot(empty, 1), 2);
  const merged = withSnapshot(before, 3);
  const needsDelete = async (after: TableMetadata) =>
    mayChangeRemoveRows(before, await withoutMergeSnapshot({ read }, before, after));
  assert.equal(await needsDelete(merged), false);
  const others = {
    "a deletion": withSnapshot(before, 3, { summary: { operation: "delete" } }),
    "an earlier list": withSnapshot(before, 3, { "manifest-list": `${location}/metadata/1` }),
    "an earlier list with its id": withSnapshot(before, 0, { "parent-snapshot-id": 2 }),
    "another table's list": withSnapshot(before, 3, { "manifest-list": `${location}/../users/3` }),
    "a list from before a rebuild": withSnapshot(before, 3, { "manifest-list": `${location}/metadata/${ownList}` }),
    "another parent": withSnapshot(before, 3, { "parent-snapshot-id": 1 }),
    "a second snapshot": { ...merged, snapshots: withSnapshot(merged, 4).snapshots },
    "a reset": { ...merged, "current-snapshot-id": 1 },
    "a deletion after a merge": withSnapshot(merged, 4, { summary: { operation: "delete" } }),
    "a second snapshot with another parent": withSnapshot(merged, 4, { "parent-snapshot-id": 1 }),
  };
  for (const [name, after] of Object.entries(others)) assert.equal(await needsDelete(after), true, name);
});

test("several appends in one commit and an append to a branch need no DELETE permission, unless another reference moves", async () => {
  const branch = (id: number) => ({ type: "branch", "snapshot-id": id }) as const;
  const before = { ...withSnapshot(withSnapshot(empty, 1), 2), refs: { main: branch(2), audit: branch(1) } };
  const needsDelete = async (metadata: TableMetadata, main: number, audit: number) => {
    const after = { ...metadata, "current-snapshot-id": main, refs: { main: branch(main), audit: branch(audit) } };
    return mayChangeRemoveRows(before, await withoutMergeSnapshot({ read }, before, after));
  };
  const append = { summary: { operation: "append" } } as const;
  const twice = withSnapshot(withSnapshot(before, 3, append), 4, append);
  const onBranch = withSnapshot(before, 3, { ...append, "parent-snapshot-id": 1 });
  assert.equal(await needsDelete(twice, 4, 1), false);
  assert.equal(await needsDelete(onBranch, 2, 3), false);
  assert.equal(await needsDelete(twice, 4, 4), true);
  assert.equal(await needsDelete(onBranch, 1, 3), true);
  assert.equal(await needsDelete(onBranch, 3, 3), true);
});

test("an append that turns its branch into a tag needs DELETE permission", async () => {
  const before = withSnapshot(empty, 1);
  const after = { ...withSnapshot(before, 2), refs: { main: { type: "tag", "snapshot-id": 2 } } } as const;
  assert.equal(mayChangeRemoveRows(before, await withoutMergeSnapshot({ read }, before, after)), true);
});

test("an append to a table without snapshots needs no DELETE permission", async () => {
  const after = withSnapshot(empty, 1, { summary: { operation: "append" } });
  assert.equal(mayChangeRemoveRows(empty, await withoutMergeSnapshot({ read }, empty, after)), false);
});
