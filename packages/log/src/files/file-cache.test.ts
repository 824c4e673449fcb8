/** Files opened on demand: the effects of eviction and closing on files that are in use or pinned. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { OpenFileCache } from "./file-cache.ts";

function newCache() {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world("disk");
  const settle = <T>(promise: Promise<T>): Promise<T> => simulation.settle(promise, { eventsMax: 1000 });
  return { files, settle, cache: new OpenFileCache(files, { openFilesMax: 2 }) };
}

test("OpenFileCache reopens evicted files and does not evict pinned files", () => {
  const { cache } = newCache();
  const pinned = cache.file("", "a");
  const open = pinned.pin();
  for (const path of ["b", "c", "d"]) cache.file("", path).now();
  assert.strictEqual(pinned.now(), open);
  assert(cache.openCount <= 2);
  pinned.unpin();
  for (const path of ["e", "f", "g"]) cache.file("", path).now();
  assert.notStrictEqual(pinned.now(), open);
});

test("closing a cached file waits until the file is no longer in use, and later use throws ECLOSED", async () => {
  const { cache, files, settle } = newCache();
  const file = cache.file("", "a");
  const open = file.pin();
  let isClosed = false;
  const closing = file.close().then(() => {
    isClosed = true;
  });
  await settle(files.status("/a"));
  assert.strictEqual(isClosed, false);
  assert.strictEqual(open.sizeNow(), 0);
  assert.throws(() => file.pin(), { code: "ECLOSED" });
  file.unpin();
  await settle(closing);
  await settle(files.remove("/a"));
  assert.throws(() => file.now(), { code: "ECLOSED" });
  assert.strictEqual(await settle(files.status("/a")), undefined);
  assert.strictEqual(cache.openCount, 0);
});

test("an idle cached file is closed, and reopened on its next use", () => {
  const { cache, files } = newCache();
  const file = cache.file("", "a");
  const open = file.now();
  open.writeNow([Buffer.from("kept")], 0);
  file.closeIfIdle();
  assert.strictEqual(cache.openCount, 0);
  assert.notStrictEqual(file.now(), open);
  assert.strictEqual(file.now().sizeNow(), 4);
  file.moved("/b");
  file.closeIfIdle();
  assert.strictEqual(file.path, "/b");
  assert.throws(() => files.openNow("/b", "read"), { code: "ENOENT" });
});

test("where only closed directories can be renamed, the rename waits for pinned files and closes them", async () => {
  const { files, settle } = newCache();
  const cache = new OpenFileCache(Object.assign(files, { renamesOnlyClosedDirectories: true }), { openFilesMax: 2 });
  await settle(files.makeDirectory("/old"));
  const file = cache.file("/old", "a");
  file.pin().writeNow([Buffer.from("abc")], 0);
  const renamed = cache.renameDirectory("/old", "/new", () => file.moved("/new/a"));
  assert.strictEqual(await settle(files.status("/new")), undefined);
  file.unpin();
  await settle(renamed);
  assert.strictEqual(cache.openCount, 0);
  assert.strictEqual(file.now().sizeNow(), 3);
});
