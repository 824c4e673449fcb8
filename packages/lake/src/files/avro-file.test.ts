/** A damaged list of files must not count as an empty one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { listSnapshotManifests } from "../table/live-files.ts";
import { currentSnapshot, type TableMetadata } from "../table/table-metadata.ts";
import { MemoryTable } from "../testing/memory-table.ts";
import { writeManifestList } from "./manifest.ts";

for (const [kind, suffix] of [
  ["manifest list", "-snap.avro"],
  ["manifest", "-m0.avro"],
] as const)
  test(`a table with a truncated ${kind} reports the file and commits nothing until it is restored`, async () => {
    const table = new MemoryTable();
    await table.send('{"n":1}');
    const { objects } = table.store;
    const [key, bytes] = [...objects].find(([name]) => name.endsWith(suffix)) ?? assert.fail();
    const headerLength = bytes.indexOf(bytes.subarray(-16)) + 16;
    for (const length of [0, 3, 100, headerLength, bytes.length - 17, bytes.length - 1]) {
      objects.set(key, bytes.subarray(0, length));
      // The fraction replaces the column, for which the manifests are read, too.
      await assert.rejects(table.send('{"n":0.5}'), { message: `s3://lake/${key} cannot be read: it is truncated` });
    }
    objects.set(key, bytes);
    await table.send();
    assert.deepEqual(
      (await table.rows()).map(({ n }) => n),
      [1, 0.5, 0.5, 0.5, 0.5, 0.5, 0.5],
    );
  });

/** Returns a function that reads the table's third manifest list as another engine's, cut after `count` manifests. */
async function otherEngineList() {
  const table = new MemoryTable();
  for (const n of [1, 2, 3]) await table.send(`{"n":${n}}`);
  const [{ warehouse }, metadata] = [table.store, await table.metadata()];
  const own = currentSnapshot(metadata) ?? assert.fail();
  const manifests = await listSnapshotManifests(warehouse, metadata, own);
  return async (count: number, summary = {}, changes: Partial<TableMetadata> = {}, name = "snap-1.avro") => {
    const url = `s3://lake/orders/metadata/${name}`;
    const identity = { id: 1, parentId: undefined, sequenceNumber: 1 };
    const cut = await writeManifestList(manifests.slice(0, count), identity);
    const files = { read: async (each: string) => (each === url ? cut : warehouse.read(each)) };
    const snapshot = { ...own, "manifest-list": url, summary: { ...own.summary, ...summary } };
    return (await listSnapshotManifests(files, { ...metadata, ...changes }, snapshot)).length;
  };
}

test("another engine's manifest list is truncated if it lacks files that its snapshot and the parent have", async () => {
  const read = await otherEngineList();
  for (const count of [0, 1, 2]) await assert.rejects(read(count), /snap-1.avro cannot be read: it is truncated/);
  await assert.rejects(read(2, {}, { snapshots: [] }), /truncated/, "the parent has expired");
});

test("a manifest list is complete if only the totals of another engine are too high", async () => {
  const read = await otherEngineList();
  const tooHigh = { "total-data-files": "9" };
  assert.equal(await read(3, tooHigh), 3);
  assert.equal(await read(2, { ...tooHigh, "deleted-data-files": "1" }), 2);
  assert.equal(await read(3, tooHigh, { snapshots: [], "current-snapshot-id": 1 }), 3);
  await assert.rejects(read(3, tooHigh, {}, `${"0".repeat(12)}-${"0".repeat(20)}-snap.avro`), /truncated/);
});
