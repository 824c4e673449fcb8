/**
 * Nodes start on one bucket and append lines. They freeze anywhere and are killed, and single requests fail. The store
 * must always restore each acknowledged line once. `SAMSA_SEEDS=2000` runs more seeds.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { type ObjectStore, ObjectStoreError, sleep, type World } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { DisklessError, decodeStoreObject, fenceObjectContent } from "./stored-format.ts";
import { appendTextToFile, TestBucket, testDirectoryPath } from "./test-directory.ts";

const seeds = seedsOf(40);
const faults = ["refused", "unavailable", "cut short", "unanswered", "late"] as const;
const isJournal = (key: string) => key.includes("/journal/");

type Flaw = (store: ObjectStore, bucket: Map<string, Buffer>) => ObjectStore;

/** Delays fences, as if their start were frozen after its listing. Fails some of the deletions of one call, as S3 may. */
function unevenStore({ clock, random }: World, store: ObjectStore): ObjectStore {
  return {
    ...store,
    async putNew(key, content) {
      if (content === fenceObjectContent && random.integer(2) === 0) await sleep(clock, random.integer(150));
      return store.putNew(key, content);
    },
    async delete(keys) {
      const deleted = keys.filter((key) => !isJournal(key) || random.integer(5) > 0);
      await store.delete(deleted);
      if (deleted.length < keys.length) throw new ObjectStoreError("unavailable", "some objects were not deleted");
    },
  };
}

/** Resolves to the number of acknowledged lines. Rejects if one of them is lost. */
async function runSeed(seed: number, flaw: Flaw = (store) => store): Promise<number> {
  const cluster = new TestBucket(seed);
  const { simulation, bucket } = cluster;
  const world = simulation.world("test");
  const { clock, random } = world;
  cluster.wrap = (store) => flaw(unevenStore(world, store), bucket.objects);
  bucket.faultOf = () => (random.integer(60) === 0 ? faults[random.integer(faults.length)] : undefined);
  const acknowledged: string[] = [];
  const problems: unknown[] = [];
  const check = (text: string, lines: readonly string[]) => {
    const found = text.split("\n");
    for (const line of lines) assert.equal(found.filter((each) => each === line).length, 1, `line ${line}`);
  };

  async function runNode(host: string): Promise<void> {
    const directory = await cluster.open(host, { checkpointObjects: 2, intervalMs: 0 });
    const { files } = directory.world;
    for (let count = 0; count < 12; count++) {
      const before = [...acknowledged];
      await appendTextToFile(directory, "log", `${host}-${count}\n`);
      acknowledged.push(`${host}-${count}`);
      // A node that acknowledges has everything that was acknowledged before.
      check(files.readWholeNow(`${testDirectoryPath}/log`).toString(), before);
    }
  }

  async function disturb(host: string): Promise<void> {
    await sleep(clock, random.integer(400));
    runNode(host).catch((error: unknown) => {
      const isExpected = error instanceof DisklessError && /has taken over|refused/.test(error.message);
      if (!isExpected) problems.push(error);
    });
    await sleep(clock, random.integer(120));
    if (random.integer(4) === 0) return simulation.kill(host);
    simulation.freeze(host);
    await sleep(clock, random.integer(400));
    simulation.thaw(host);
  }

  await cluster.settle(Promise.all(["a", "b", "c", "d"].map(disturb)));
  await simulation.run({ eventsMax: 100_000, forMs: 35_000 });
  assert.deepEqual(problems, []);
  bucket.faultOf = () => undefined;
  if (acknowledged.length > 0) check((await cluster.settle(cluster.restore())).get("log") ?? "", acknowledged);
  return acknowledged.length;
}

test("no acknowledged write is lost while diskless nodes freeze, are killed and take over", async () => {
  let acknowledged = 0;
  for (const seed of seeds)
    acknowledged += await runSeed(seed).catch((cause: unknown) => assert.fail(new Error(`seed ${seed}`, { cause })));
  assert(acknowledged > 10 * seeds.length, `${acknowledged} lines`);
});

/** Each switches one rule off, from the store's side. */
const flaws: Readonly<Record<string, Flaw>> = {
  "conditional writes": (store, bucket) => ({
    ...store,
    async putNew(key, content) {
      if (await store.putNew(key, content)) return true;
      if (isJournal(key)) bucket.set(key, content);
      return isJournal(key);
    },
  }),
  "listing the journal again after the fence is written": (store) => {
    let fence: string | undefined;
    return {
      ...store,
      async putNew(key, content) {
        const isWritten = await store.putNew(key, content);
        if (isWritten && content === fenceObjectContent) fence = key;
        return isWritten;
      },
      async *list(prefix) {
        const last = fence;
        fence = undefined;
        for await (const object of store.list(prefix)) if (last === undefined || object.key <= last) yield object;
      },
    };
  },
  "comparing the content of an existing journal object": (store) => ({
    ...store,
    putNew: async (key, content) =>
      (await store.putNew(key, content)) || (isJournal(key) && content !== fenceObjectContent),
  }),
  "keeping journal objects until their checkpoint is referenced": (store, bucket) => ({
    ...store,
    async putNew(key, content) {
      const isWritten = await store.putNew(key, content);
      const header = decodeStoreObject(content, key)?.header;
      if (header?.kind !== "checkpoint") return isWritten;
      for (const [each, bytes] of bucket)
        if (isJournal(each) && Number(each.slice(-16)) <= header.number && !bytes.equals(fenceObjectContent))
          bucket.delete(each);
      return isWritten;
    },
  }),
  "keeping fence objects forever": (store, bucket) => ({
    ...store,
    async delete(keys) {
      const last = keys.findLast(isJournal) ?? "";
      await store.delete([...keys, ...[...bucket.keys()].filter((key) => isJournal(key) && key < last)]);
    },
  }),
};

for (const [rule, flaw] of Object.entries(flaws)) {
  test(`the diskless fencing simulation detects data loss without ${rule}`, async (context) => {
    for (let seed = 1; seed <= 400; seed++) {
      const failure = await runSeed(seed, flaw).then(
        () => undefined,
        (error: Error) => error,
      );
      if (failure === undefined) continue;
      assert.match(failure.message, /line \w-\d+|is missing/);
      return context.diagnostic(`seed ${seed}`);
    }
    assert.fail("no seed failed");
  });
}
