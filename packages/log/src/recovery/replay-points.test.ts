/** What a start after a crash costs, and when it does not trust a replay point. */
import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { assertGrowth, type Costs } from "@samsa/env/simulated";
import type { PartitionLog } from "../partition-log.ts";
import { TestStore, topicId } from "../store/test-store.ts";
import { smallTestLogConfig } from "../test-log.ts";

const config = { ...smallTestLogConfig, segmentBytes: 1 << 30 };
const value = "v".repeat(10_000);
const replayBytesMax = 100_000;
const pointsPath = "/data/.samsa_replay_points";
const firstSegment = "/data/t-0/00000000000000000000";

async function open(t: TestStore, bytesMax: number | "none" = replayBytesMax): Promise<PartitionLog> {
  const limits = { replayBytesMax: bytesMax === "none" ? undefined : bytesMax };
  return (await t.open({ limits, configFor: () => config })).get("t", 0) ?? (await create(t, 0));
}

function create(t: TestStore, partition: number): Promise<PartitionLog> {
  return t.settle(t.store.create({ topic: "t", topicId, partition, config }));
}

const pause = (t: TestStore): Promise<void> => t.settle(sleep(t.world.clock, 50));

/** Returns the costs of the start that follows. */
async function restart(t: TestStore, end: "kill" | "crash", bytesMax?: number): Promise<Costs> {
  t.simulation[end]("disk");
  t.world = t.simulation.restart("disk");
  t.simulation.startCounting();
  await open(t, bytesMax);
  return t.simulation.costs("disk");
}

async function fill(t: TestStore, batches: number): Promise<void> {
  for (let index = 0; index < batches; index++)
    for (const log of t.store.partitions) {
      await t.append(log, value);
      await pause(t);
    }
}

for (const end of ["kill", "crash"] as const) {
  test(`the start after a ${end} reads no more than the budget, however large the segments are`, async () => {
    for (const batches of [7, 20, 33]) {
      const t = new TestStore(["/data"]);
      await open(t);
      for (const partition of [1, 2]) await create(t, partition);
      await fill(t, batches);
      const { fileBytesRead } = await restart(t, end);
      assert(fileBytesRead <= replayBytesMax, `${fileBytesRead} bytes after ${batches} batches`);
      if (end === "kill") for (const log of t.store.partitions) assert.strictEqual(log.logEndOffset, batches);
    }
  });
}

async function cleanlyRestarted(batches: number, firstBudget: number | "none" = "none"): Promise<TestStore> {
  const t = new TestStore(["/data"]);
  await open(t, firstBudget);
  await fill(t, batches);
  await t.settle(t.store.close());
  await open(t);
  return t;
}

test("after a clean start on the files of an earlier release, a crash reads no batch of an idle log", async () => {
  const { large } = await assertGrowth(3, async (batches) => restart(await cleanlyRestarted(batches), "crash"), {
    fileBytesRead: "constant",
    fileCalls: "constant",
  });
  assert(large.fileBytesRead < 1000, `${large.fileBytesRead} bytes`);
});

test("a clean shutdown takes replay points, so that a crash during the next start reads no batch", async () => {
  const t = new TestStore(["/data"]);
  await open(t);
  await fill(t, 3);
  await t.settle(t.store.close());
  await t.settle(t.world.files.remove("/data/.kafka_cleanshutdown"));
  assert((await restart(t, "kill")).fileBytesRead < 1000);
});

test("a second kill does not repeat the scan of a large log", async () => {
  const t = new TestStore(["/data"]);
  await open(t, 1e9);
  await fill(t, 60);
  assert((await restart(t, "kill", 1e9)).fileBytesRead > 600_000);
  await pause(t);
  assert((await restart(t, "kill", 1e9)).fileBytesRead < 1000);
});

test("a start does not scan the segment before an empty one", async () => {
  const t = new TestStore(["/data"]);
  const log = await open(t);
  await fill(t, 3);
  await t.settle(log.advanceEndTo(5));
  await t.settle(t.store.close());
  await open(t);
  for (const _ of [1, 2]) assert((await restart(t, "kill")).fileBytesRead < 1000);
  assert.strictEqual(t.store.get("t", 0)?.logEndOffset, 5);
});

function overwrite(t: TestStore, path: string, fromEnd: number): void {
  const file = t.world.files.openNow(path, "write");
  file.writeNow([Buffer.from([0x55])], file.sizeNow() - fromEnd);
}

const changes: Record<string, (t: TestStore) => Promise<void> | void> = {
  "the end of the offset index differs": (t) => overwrite(t, `${firstSegment}.index`, 1),
  "the time index is missing": (t) => t.world.files.remove(`${firstSegment}.timeindex`),
  "the snapshot was written again": (t) => overwrite(t, "/data/t-0/00000000000000000003.snapshot", 10),
  "the snapshot is missing": (t) => t.world.files.remove("/data/t-0/00000000000000000003.snapshot"),
  "the leader epochs are missing": (t) => t.world.files.remove("/data/t-0/leader-epoch-checkpoint"),
  "the recovery point is missing": (t) => t.world.files.remove("/data/recovery-point-offset-checkpoint"),
  "the point is malformed": (t) => overwrite(t, pointsPath, 2),
  "a number of the point differs": async (t) => {
    const text = t.world.files.readWholeNow(pointsPath).toString();
    await t.world.files.replace(
      pointsPath,
      text.replace(/ (\d{5}) /, (_, size) => ` ${size - 1} `),
    );
  },
};

for (const [name, change] of Object.entries(changes)) {
  test(`a start scans the whole segment if ${name}`, async () => {
    const t = await cleanlyRestarted(3);
    await pause(t);
    await t.settle(Promise.resolve(change(t)));
    assert((await restart(t, "kill")).fileBytesRead > 30_000);
    assert.strictEqual(t.store.get("t", 0)?.logEndOffset, 3);
  });
}

test("a start truncates a torn batch below the replay point", async () => {
  const t = await cleanlyRestarted(3);
  overwrite(t, `${firstSegment}.log`, 5);
  await restart(t, "kill");
  assert.strictEqual(t.store.get("t", 0)?.logEndOffset, 2);
});

test("retries of five batches below the replay point are duplicates, also if their timestamps are old", async () => {
  const t = new TestStore(["/data"]);
  const log = await open(t);
  const send = (to: PartitionLog | undefined, baseSequence: number) =>
    t.append(to ?? assert.fail(), value.repeat(5), { producerId: 7, producerEpoch: 0, baseSequence, timestamp: 1 });
  for (const sequence of [0, 1, 2, 3, 4, 5]) await send(log, sequence);
  await pause(t);
  assert((await restart(t, "crash")).fileBytesRead < 2000);
  for (const sequence of [1, 2, 3, 4, 5])
    assert.strictEqual((await send(t.store.get("t", 0), sequence)).baseOffset, sequence);
  assert.strictEqual(t.store.get("t", 0)?.logEndOffset, 6);
});

test("a directory below its budget is not synced, and old snapshots do not pile up above it", async () => {
  const t = new TestStore(["/data"]);
  await open(t);
  t.simulation.startCounting();
  await fill(t, 7);
  assert.strictEqual(t.simulation.costs("disk").fileSyncs, 0);
  await fill(t, 40);
  assert.strictEqual((await t.list("/data/t-0")).filter((name) => name.endsWith(".snapshot")).length, 2);
});

test("a log on a full disk stays online without a point, and the other logs get theirs", async () => {
  const t = new TestStore(["/data"]);
  const full = await open(t);
  const other = await create(t, 1);
  await fill(t, 3);
  const fault = t.simulation.files("disk").fail({ operations: ["open"], under: "/data/t-0/", code: "ENOSPC" });
  await fill(t, 4);
  assert.deepStrictEqual([t.failed, full.replayPoint, other.replayPoint !== undefined], [[], undefined, true]);
  fault.remove();
  await fill(t, 2);
  assert(full.replayPoint !== undefined);
});
