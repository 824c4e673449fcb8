/** A diskless directory on a simulated host: its journal and checkpoints, and what it refuses. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { crc32 } from "node:zlib";
import { disklessCacheMarkerFile, type File, FileSystemError, objectContentFromBytes, sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { checkpointPackBytesMax } from "./checkpoint.ts";
import type { DisklessDirectory } from "./diskless-directory.ts";
import { JournalStore } from "./journal-store.ts";
import { deleteOldProbeObjects } from "./store-probe.ts";
import { fenceObjectContent } from "./stored-format.ts";
import {
  appendTextToFile,
  readDirectoryContents,
  TestBucket,
  testDirectoryPath,
  waitUntilJournalStored,
} from "./test-directory.ts";

const seeds = seedsOf(3);

function simulated(title: string, body: (cluster: TestBucket) => Promise<void>): void {
  test(title, async () => {
    const cluster = new TestBucket();
    await cluster.settle(body(cluster));
  });
}

/** Makes one change of any kind. Files stay open while they are renamed and removed. */
async function changeAtRandom({ world }: DisklessDirectory, open: File[]): Promise<void> {
  const { files, random } = world;
  const folder = () => `${testDirectoryPath}/d${random.integer(3)}`;
  const path = () => `${folder()}/f${random.integer(4)}`;
  const file = open[random.integer(Math.max(1, open.length))];
  const bytes = random.bytes(1 + random.integer(3000));
  const changes = [
    () => files.makeDirectory(folder()),
    () => files.makeDirectory(folder()),
    async () => void open.push(await files.open(path(), "write")),
    () => void open.push(files.openNow(path(), "create")),
    ...Array.from({ length: 6 }, () => () => file?.writeNow([bytes], file.sizeNow())),
    () => new Promise((resolve) => (file ? file.write([bytes, bytes], random.integer(9000), resolve) : resolve(0))),
    () => file?.truncate(random.integer(9000)),
    () => files.replace(path(), bytes),
    () => files.rename(path(), path()),
    () => files.renameToNew(path(), path()),
    () => files.remove(path()),
    () => (random.integer(4) === 0 ? files.removeTree(folder()) : undefined),
    () => (random.integer(2) === 0 ? files.renameToNew(folder(), folder()) : undefined),
  ];
  try {
    await changes[random.integer(changes.length)]?.();
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
  }
  if (open.length > 6) await open.shift()?.close();
}

test("a diskless node's directory is restored byte for byte from the object store after random changes", async () => {
  for (const seed of seeds) {
    const cluster = new TestBucket(seed);
    const run = async () => {
      let expected = new Map<string, string>();
      for (const host of ["a", "b", "c"]) {
        const directory = await cluster.open(host);
        const { files, random, clock } = directory.world;
        assert.deepEqual(readDirectoryContents(files), expected, `seed ${seed}`);
        const open: File[] = [];
        for (let step = 0; step < 300; step++) {
          await changeAtRandom(directory, open);
          // Checkpoints read the files meanwhile.
          if (random.integer(3) === 0) directory.world.journal.whenStored(() => {});
          await sleep(clock, random.integer(4));
          if (random.integer(40) > 0 && step < 299) continue;
          await files.makeDirectory(`${testDirectoryPath}/d0`);
          await waitUntilJournalStored(directory);
          expected = readDirectoryContents(files);
          assert.deepEqual(await cluster.restore(), expected, `seed ${seed}, step ${step}`);
        }
        cluster.simulation.kill(host);
      }
    };
    await cluster.settle(run());
    assert(cluster.keys("packs/").length > 0);
  }
});

simulated("the diskless journal records the written part of a file write that fails halfway", async (cluster) => {
  const directory = await cluster.open("a");
  cluster.simulation.files("a").capacityBytes = 64 * 1024;
  assert.throws(() => appendTextToFile(directory, "log", "x".repeat(100_000)), { code: "ENOSPC" });
  await waitUntilJournalStored(directory);
  assert.deepEqual(await cluster.restore(), readDirectoryContents(directory.world.files));
});

simulated("an idle diskless node uploads nothing, even if files are rewritten unchanged", async (cluster) => {
  const { world } = await cluster.open("a");
  await world.files.replace(`${testDirectoryPath}/checkpoint`, "1");
  await sleep(world.clock, 11_000);
  assert.equal((await cluster.restore()).get("checkpoint"), "1", "a change that nobody waits for is stored later");
  const before = world.journal.status();
  for (let round = 0; round < 12; round++) {
    await world.files.replace(`${testDirectoryPath}/checkpoint`, "1");
    await sleep(world.clock, 5000);
  }
  assert.equal(world.journal.status().writeRequests, before.writeRequests);
});

simulated(
  "diskless journal objects are uploaded at most once per interval, and the first object after an idle period at once",
  async (cluster) => {
    const directory = await cluster.open("a", { intervalMs: 250, checkpointObjects: 1000 });
    const startedMs = cluster.simulation.nowMs;
    await appendTextToFile(directory, "log", "a");
    assert(cluster.simulation.nowMs - startedMs < 10);
    await Promise.all(["b", "c", "d"].map((text) => appendTextToFile(directory, "log", text)));
    assert(cluster.simulation.nowMs - startedMs >= 250);
    assert.equal(cluster.keys("journal/").length, 3, "the fence and two objects");
  },
);

simulated(
  "diskless checkpoint packs stay within twice the directory's size as large files are deleted",
  async (cluster) => {
    const directory = await cluster.open("a", { checkpointObjects: 2 });
    const { files, clock, journal } = directory.world;
    for (let round = 0; round < 30; round++) {
      await appendTextToFile(directory, `small-${round}`, "s".repeat(100));
      await appendTextToFile(directory, `large-${round}`, "l".repeat(20_000));
      if (round > 1) await files.remove(`${testDirectoryPath}/large-${round - 2}`);
      await sleep(clock, 200);
    }
    const packBytes = cluster.keys("packs/").map((key) => cluster.bucket.objects.get(key)?.length ?? 0);
    assert(packBytes.reduce((sum, each) => sum + each) <= 2 * journal.status().directoryBytes + 20_000, `${packBytes}`);
    assert(cluster.keys("journal/").length < 6);
    await waitUntilJournalStored(directory);
    assert.deepEqual(await cluster.restore(), readDirectoryContents(files));
  },
);

simulated("an idle diskless node detects a takeover, and can no longer change remote segments", async (cluster) => {
  const old = await cluster.open("a");
  await appendTextToFile(old, "log", "a");
  await old.store.put("shop/lease", objectContentFromBytes(Buffer.from("a")));
  cluster.bucket.faultOf = ({ key }) => (key.endsWith(".log") ? "late" : undefined);
  const copy = old.store.put("shop/orders/0.log", objectContentFromBytes(Buffer.from("segment")));
  await cluster.open("b");
  assert.match((await old.world.journal.ended).message, /Another node has taken over/);
  assert(old.isFenced);
  await assert.rejects(appendTextToFile(old, "log", "b"), /taken over/);
  await assert.rejects(old.store.delete(["shop/lease"]), /taken over/);
  await assert.rejects(copy, /taken over/);
  assert.deepEqual(
    [...cluster.bucket.objects.keys()].filter((key) => !key.includes("/diskless/")),
    ["shop/lease"],
  );
});

simulated(
  "a running diskless node is fenced neither by a restore nor by another node's failed start",
  async (cluster) => {
    const directory = await cluster.open("a");
    await appendTextToFile(directory, "log", "a");
    await cluster.restore();
    await assert.rejects(cluster.open("b", { beforeFence: () => Promise.reject(new Error("port in use")) }), /port/);
    cluster.simulation.files("c").capacityBytes = 0;
    await assert.rejects(cluster.open("c"));
    await appendTextToFile(directory, "log", "b");
  },
);

simulated(
  "a diskless start shows its pre-fence check no partial download when another node's checkpoints interrupt the download",
  async (cluster) => {
    const busy = await cluster.open("a");
    const { files, clock, random } = busy.world;
    const rewrite = async (): Promise<void> => {
      await files.replace(`${testDirectoryPath}/log`, random.bytes(1000));
      await waitUntilJournalStored(busy);
      await sleep(clock, 1000);
    };
    await appendTextToFile(busy, "meta.properties", "version=1");
    while (cluster.keys("packs/").length === 0) await rewrite();
    let checked: Map<string, string> | undefined;
    cluster.wrap = (store) => ({
      ...store,
      async get(key, range) {
        while (checked === undefined && cluster.bucket.objects.get(key)?.includes('"kind":"pack"')) await rewrite();
        return store.get(key, range);
      },
    });
    const beforeFence = async (): Promise<void> => {
      checked = readDirectoryContents(cluster.simulation.world("b").files);
    };
    const successor = await cluster.open("b", { beforeFence });
    assert.deepEqual(checked, new Map());
    assert.equal(readDirectoryContents(successor.world.files).get("meta.properties"), "version=1");
  },
);

simulated("a diskless node refuses appends during an object store outage, and resumes after it", async (cluster) => {
  const directory = await cluster.open("a");
  const { journal, clock, files } = directory.world;
  cluster.bucket.faultOf = () => "unavailable";
  const stored = appendTextToFile(directory, "log", "a");
  const file = files.openNow(`${testDirectoryPath}/cleaned`, "write");
  const megabyte = Buffer.alloc(1024 * 1024);
  const written = (async () => {
    for (let count = 0; count < 34; count++) await new Promise((resolve) => file.write([megabyte], 0, resolve));
  })();
  await sleep(clock, 5000);
  assert.equal(journal.problem, undefined);
  await sleep(clock, 60_000);
  assert.match(journal.problem ?? "", /is unavailable/);
  assert(journal.status().backlogBytes < 33 * megabyte.length);
  cluster.bucket.faultOf = () => undefined;
  await Promise.all([stored, written]);
  assert.equal(journal.problem, undefined);
});

simulated("a diskless node can stop while its object store is unavailable", async (cluster) => {
  const directory = await cluster.open("a");
  cluster.bucket.faultOf = () => "unavailable";
  await Promise.all([assert.rejects(appendTextToFile(directory, "log", "a"), /is unavailable/), directory.close()]);
  assert(!directory.isFenced);
});

simulated(
  "a diskless start waits while the object store is unavailable, and fails if the object store denies access",
  async (cluster) => {
    await appendTextToFile(await cluster.open("a"), "log", "a");
    const untilMs = cluster.simulation.nowMs + 60_000;
    let requests = 0;
    cluster.bucket.faultOf = ({ kind }) =>
      cluster.simulation.nowMs < untilMs || (kind === "get" && requests++ % 2 === 0) ? "unavailable" : undefined;
    assert.equal(readDirectoryContents((await cluster.open("b")).world.files).get("log"), "a");
    cluster.bucket.faultOf = ({ kind }) => (kind === "list" ? "refused" : undefined);
    await assert.rejects(cluster.open("c"), /cannot be used: .*refused/);
  },
);

simulated("a diskless node refuses an object store that ignores conditional writes", async (cluster) => {
  cluster.wrap = (store) => ({
    ...store,
    putNew: (key, bytes) => store.put(key, objectContentFromBytes(bytes)).then(() => true),
  });
  await assert.rejects(cluster.open("a"), /has no atomic conditional writes: 8 of 8/);
  assert.deepEqual(cluster.keys(""), []);
});

/** Leaves a checkpoint with a pack, and three objects after it. */
async function fill(cluster: TestBucket): Promise<void> {
  const directory = await cluster.open("a", { checkpointObjects: 6 });
  for (let count = 0; count < 8; count++) {
    await appendTextToFile(directory, "log", `${count}`);
    await sleep(directory.world.clock, 100);
  }
  await directory.close();
}

simulated(
  "a diskless start fails with the name of a missing or damaged object, and keeps the old local cache",
  async (cluster) => {
    await fill(cluster);
    const { objects } = cluster.bucket;
    const journal = cluster.keys("journal/").slice(1);
    assert.equal(journal.length, 3);
    for (const key of [...cluster.keys("packs/"), ...journal]) {
      const bytes = objects.get(key)!;
      const flipped = (at: number) => Buffer.from(bytes.map((byte, index) => (index === at ? byte ^ 1 : byte)));
      const damaged = [flipped(7), flipped(bytes.length - 1), bytes.subarray(0, -1), Buffer.alloc(0)];
      for (const content of [...damaged, undefined, fenceObjectContent]) {
        if (content === undefined) objects.delete(key);
        else objects.set(key, content);
        await assert.rejects(cluster.open("a"), new RegExp(`${key} (is missing|is damaged|has the content)`));
      }
      objects.set(key, bytes);
    }
    assert.equal(cluster.keys("journal/").length, 4, "no fence was written");
    const disk = cluster.simulation.files("a");
    assert.equal(disk.content(`${testDirectoryPath}/.samsa_previous_cache/log`)?.toString(), "01234567");
    assert.equal(readDirectoryContents((await cluster.open("a")).world.files).get("log"), "01234567");
    assert(!disk.list(testDirectoryPath).includes(".samsa_previous_cache"));
  },
);

simulated("a diskless start refuses a journal of a later format version, and names that version", async (cluster) => {
  await fill(cluster);
  const bytes = cluster.bucket.objects.get(cluster.keys("journal/").at(-1)!)!;
  bytes.writeUInt16BE(2, 4);
  bytes.writeUInt32BE(crc32(bytes.subarray(4)), 0);
  await assert.rejects(cluster.open("b"), /has format version 2, and this release reads version 1/);
});

simulated(
  "a diskless node refuses to start as an empty cluster if the object store has lost the journal",
  async (cluster) => {
    await fill(cluster);
    for (const key of cluster.keys("journal/")) cluster.bucket.objects.delete(key);
    await assert.rejects(cluster.open("b"), /has packs but no journal/);
    cluster.bucket.objects.clear();
    await assert.rejects(cluster.open("a"), /is a cache of a journal, but .* has none/);
    await assert.rejects(cluster.restore(), /has no journal/);
  },
);

simulated(
  "a diskless start uploads an existing data directory to an empty object store, and refuses if the store has a journal",
  async (cluster) => {
    for (const host of ["a", "b"]) {
      const { files } = cluster.simulation.world(host);
      await files.makeDirectory(`${testDirectoryPath}/orders-0/empty`);
      await files.replace(`${testDirectoryPath}/orders-0/log`, `records of ${host}`);
      await files.replace(`${testDirectoryPath}/nothing`, "");
    }
    const own = (host: string) => readDirectoryContents(cluster.simulation.world(host).files);
    const [ofA, ofB] = [own("a"), own("b")];
    cluster.bucket.faultOf = ({ key }) => (key.endsWith("journal/0000000000000002") ? "unavailable" : undefined);
    void cluster.open("a");
    await sleep(cluster.simulation.world("test").clock, 1000);
    cluster.simulation.kill("a");
    cluster.simulation.restart("a");
    cluster.bucket.faultOf = () => undefined;
    await assert.rejects(cluster.open("c"), /an upload was interrupted/);
    const directory = await cluster.open("a");
    assert.deepEqual(await cluster.restore(), ofA);
    await assert.rejects(cluster.open("b"), /is not a cache, and .* already has a journal. Nothing was deleted/);
    assert.deepEqual(own("b"), ofB);
    await appendTextToFile(directory, "orders-0/log", "!");
  },
);

simulated(
  "a diskless start refuses an object store that is older than the local cache, and keeps the cache",
  async (cluster) => {
    await fill(cluster);
    const { files } = cluster.simulation.world("a");
    const newest = cluster.keys("journal/").at(-1)!;
    const bytes = cluster.bucket.objects.get(newest)!;
    cluster.bucket.objects.delete(newest);
    await assert.rejects(cluster.open("a"), new RegExp(`${newest} is missing`));
    await assert.rejects(cluster.restore("a"), new RegExp(`${newest} is missing`));
    assert.equal(readDirectoryContents(files).get("log"), "01234567");

    cluster.bucket.objects.set(newest, bytes);
    await (await cluster.open("b")).close();
    // Only fences are left, as after a first start that has failed.
    for (const key of cluster.keys(""))
      if (!cluster.bucket.objects.get(key)?.equals(fenceObjectContent)) cluster.bucket.objects.delete(key);
    for (const host of ["a", "b"]) await assert.rejects(cluster.open(host), new RegExp(`${newest} is missing`));
  },
);

simulated("a diskless node does not upload a local cache whose download has failed", async (cluster) => {
  await fill(cluster);
  cluster.bucket.objects.delete(cluster.keys("packs/")[0]!);
  // The second host has no space to keep a previous cache.
  cluster.simulation.files("b").capacityBytes = 1024 * 1024;
  for (const host of ["a", "b"]) await assert.rejects(cluster.open(host), /is missing/);
  cluster.bucket.objects.clear();
  for (const host of ["a", "b"]) {
    await cluster.simulation.world(host).files.remove(`${testDirectoryPath}/${disklessCacheMarkerFile}`);
    await assert.rejects(cluster.open(host), /has an unfinished download/);
  }
  assert.deepEqual(cluster.keys(""), []);
});

for (const damage of ["removed", "emptied"]) {
  simulated(
    `a file that another program has ${damage} is not uploaded as zeros by a diskless node`,
    async (cluster) => {
      const directory = await cluster.open("a");
      const { files, clock } = cluster.simulation.world("a");
      await appendTextToFile(directory, "log", "acknowledged");
      if (damage === "removed") await files.remove(`${testDirectoryPath}/log`);
      const file = directory.world.files.openNow(`${testDirectoryPath}/log`, "write");
      if (damage === "emptied") files.openNow(`${testDirectoryPath}/log`, "write").truncateNow(0);
      assert.throws(() => file.writeNow([Buffer.from("more")], "acknowledged".length), /another program/);
      assert.throws(() => file.truncateNow(3), /another program/);
      // A transaction index that seems empty would be copied to tiered storage, and show aborted records.
      const target = Buffer.alloc(3);
      assert.throws(() => file.sizeNow(), /another program/);
      await assert.rejects(file.size(), /another program/);
      assert.throws(() => file.readNow(target, 0), /another program/);
      assert.throws(() => file.readCached(target, 0), /another program/);
      assert.match(String(await new Promise((resolve) => file.read(target, 0, resolve))), /another program/);
      for (let count = 0; count < 8; count++) {
        await appendTextToFile(directory, "other", "a");
        await sleep(clock, 100);
      }
      assert.equal((await cluster.restore()).get("log"), "acknowledged");
    },
  );
}

simulated("a failed diskless checkpoint leaves no packs in the object store", async (cluster) => {
  const directory = await cluster.open("a");
  const { files, clock } = cluster.simulation.world("a");
  await appendTextToFile(directory, "large", Buffer.alloc(checkpointPackBytesMax));
  await appendTextToFile(directory, "log", "acknowledged");
  await files.remove(`${testDirectoryPath}/log`);
  let uploads = 0;
  cluster.bucket.faultOf = ({ kind, key }) => {
    if (kind === "put" && key.includes("/packs/")) uploads++;
    return undefined;
  };
  for (let count = 0; count < 3; count++) {
    await appendTextToFile(directory, "other", "a");
    await sleep(clock, 11_000);
  }
  assert.equal(uploads, 2);
  assert.deepEqual(cluster.keys("packs/"), []);
  assert.equal((await cluster.restore()).get("log"), "acknowledged");
});

simulated(
  "a diskless restore fails instead of mixing two writers' journal objects after a deleted object's number was reused",
  async (cluster) => {
    const old = await cluster.open("a", { checkpointObjects: 100 });
    for (const text of ["a", "b", "c"]) await appendTextToFile(old, "log", text);
    for (const key of cluster.keys("journal/").slice(-2)) cluster.bucket.objects.delete(key);
    await appendTextToFile(await cluster.open("b", { checkpointObjects: 100 }), "log", "x");
    await appendTextToFile(old, "log", "d");
    await assert.rejects(cluster.restore(), /journal\/0+4 was replaced/);
  },
);

simulated("the removal of old probes keeps the objects of a location below their folder", async (cluster) => {
  const world = cluster.simulation.world("node");
  const store = new JournalStore(world, { store: cluster.bucket.from(world.clock), prefix: "shop/" });
  for (const name of ["1-ab", "2026/manifests/1.jsonl"]) await store.putNew(`probes/${name}`, Buffer.of());
  await deleteOldProbeObjects(world, store);
  assert.deepEqual(cluster.keys("probes/"), ["shop/diskless/probes/2026/manifests/1.jsonl"]);
});

simulated("journal objects do not share their threads with the store's other objects", async (cluster) => {
  const { world, store } = await cluster.open("a");
  const { shares } = world.threads;
  shares.addFolder(store.location);
  const shareOf = (key: string) => shares.of(`${store.location}/shop/diskless/${key}`);
  assert.notEqual(shareOf("journal/1"), shareOf("packs/1"));
});
