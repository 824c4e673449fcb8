/** A damaged list of files must not count as an empty one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable } from "../testing/memory-table.ts";

for (const [kind, suffix] of [
  ["manifest list", "-snap.avro"],
  ["manifest", "-m0.avro"],
] as const)
  test(`a table with a truncated ${kind} reports the file and commits nothing until it is restored`, async () => {
    const table = new MemoryTable();
    await table.send('{"n":1}');
    const { objects } = table.store;
    const [key, bytes] = [...objects].find(([name]) => name.endsWith(suffix)) ?? assert.fail();
    for (const length of [0, 3, 100, bytes.length - 17, bytes.length - 1]) {
      objects.set(key, bytes.subarray(0, length));
      // The fraction replaces the column, for which the manifests are read, too.
      await assert.rejects(table.send('{"n":0.5}'), { message: `s3://lake/${key} cannot be read: it is truncated` });
    }
    objects.set(key, bytes);
    await table.send();
    assert.deepEqual(
      (await table.rows()).map(({ n }) => n),
      [1, 0.5, 0.5, 0.5, 0.5, 0.5],
    );
  });
