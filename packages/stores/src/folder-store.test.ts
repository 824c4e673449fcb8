/** `putNew` of the folder store, with several writers and failing disks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { objectContentFromBytes } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { FolderStore } from "./folder-store.ts";

test("when several writers create the same object in a folder store, exactly one succeeds, and the object is complete", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const simulation = createSimulation({ seed });
    const { files } = simulation.world("host");
    const contents = ["first", "second, and longer", "3"];
    const writes = contents.map((text) => new FolderStore(files, "/store").putNew("a/v1", Buffer.from(text)));
    const written = await simulation.settle(Promise.all(writes), { eventsMax: 10_000 });
    assert.equal(written.filter((isWritten) => isWritten).length, 1);
    const content = await simulation.settle(new FolderStore(files, "/store").get("a/v1"), { eventsMax: 1000 });
    assert.equal(content.toString(), contents[written.indexOf(true)]);
    assert.deepEqual(await simulation.settle(files.list("/store/a"), { eventsMax: 1000 }), ["v1"]);
  }
});

test("concurrent writers of one object in a folder store all succeed, and the object has the content of one writer", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const simulation = createSimulation({ seed });
    const { files } = simulation.world("host");
    const contents = ["first", "second, and longer", "3"];
    const writes = contents.map((text) =>
      new FolderStore(files, "/store").put("a/note", objectContentFromBytes(Buffer.from(text))),
    );
    await simulation.settle(Promise.all(writes), { eventsMax: 10_000 });
    const content = await simulation.settle(new FolderStore(files, "/store").get("a/note"), { eventsMax: 1000 });
    assert(contents.includes(content.toString()), content.toString());
    assert.deepEqual(await simulation.settle(files.list("/store/a"), { eventsMax: 1000 }), ["note"]);
  }
});

test("deleting an object in a folder store also removes the temporary files of its crashed writers", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world("host");
  const settle = <T>(work: Promise<T>) => simulation.settle(work, { eventsMax: 1000 });
  const store = new FolderStore(files, "/store");
  await settle(store.put("a/segment", objectContentFromBytes(Buffer.from("x"))));
  for (const number of [1, 2]) await settle(files.replace(`/store/a/segment.${number}.unfinished`, "half"));
  await settle(store.delete(["a/segment"]));
  assert.deepEqual(await settle(files.list("/store/a")), []);
});

test("several callers that delete the same object in a folder store all succeed", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const simulation = createSimulation({ seed });
    const settle = <T>(work: Promise<T>) => simulation.settle(work, { eventsMax: 1000 });
    const store = new FolderStore(simulation.world("host").files, "/store");
    await settle(store.put("a/segment", objectContentFromBytes(Buffer.from("x"))));
    await settle(Promise.all([1, 2, 3].map(() => store.delete(["a/segment", "b/never written"]))));
    await assert.rejects(settle(store.get("a/segment")), { problem: "missing" });
  }
});

test("a failed write to a folder store leaves no file, and can be retried", async () => {
  const simulation = createSimulation({ seed: 1 });
  const settle = <T>(work: Promise<T>) => simulation.settle(work, { eventsMax: 1000 });
  const store = new FolderStore(simulation.world("host").files, "/store");
  simulation.files("host").failNext("sync", { under: "/store" });
  await assert.rejects(settle(store.putNew("v1", Buffer.from("a"))), { problem: "unavailable" });
  await assert.rejects(settle(store.get("v1")), { problem: "missing" });
  assert.equal(await settle(store.putNew("v1", Buffer.from("b"))), true);
  assert.equal((await settle(store.get("v1"))).toString(), "b");
});

test("a folder store's listing in progress omits an object deleted meanwhile, and includes a new object with a later key", async () => {
  const simulation = createSimulation({ seed: 1 });
  const store = new FolderStore(simulation.world("host").files, "/store");
  const listed = async (): Promise<string[]> => {
    for (const key of ["a/1", "a/2"]) await store.putNew(key, Buffer.from(key));
    const keys: string[] = [];
    for await (const { key } of store.list("a/")) {
      if (keys.push(key) > 1) continue;
      await store.putNew("a/3", Buffer.from("3"));
      await store.delete(["a/2"]);
    }
    return keys;
  };
  assert.deepEqual(await simulation.settle(listed(), { eventsMax: 10_000 }), ["a/1", "a/3"]);
});
