/** A damaged list of files must not count as an empty one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { listSnapshotManifests } from "../table/live-files.ts";
import { currentSnapshot } from "../table/table-metadata.ts";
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

test("a manifest list with fewer files than its snapshot's totals is truncated, unless another engine wrote it and it has some", async () => {
  const table = new MemoryTable();
  await table.send('{"n":1}');
  await table.send('{"n":2}');
  const own = currentSnapshot(await table.metadata()) ?? assert.fail();
  const foreign = { ...own, "manifest-list": "s3://lake/orders/metadata/snap-1.avro" };
  const manifests = await listSnapshotManifests(table.store.warehouse, own);
  const firstOf = (count: number) => ({
    read: () => writeManifestList(manifests.slice(0, count), { id: 1, parentId: undefined, sequenceNumber: 1 }),
  });
  await assert.rejects(listSnapshotManifests(firstOf(1), own), /truncated/);
  await assert.rejects(listSnapshotManifests(firstOf(0), foreign), /truncated/);
  assert.equal((await listSnapshotManifests(firstOf(1), foreign)).length, 1);
  assert.deepEqual(await listSnapshotManifests(firstOf(0), { ...foreign, summary: {} }), []);
});
