/** What the event loop, the writeback and removals do while a directory is busy. */
import assert from "node:assert";
import { mock, test } from "node:test";
import { type File, sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { defaultLogConfig } from "../log-config.ts";
import type { PartitionLog } from "../partition-log.ts";
import { TestStore } from "../store/test-store.ts";
import { buildTestBatch, createFrozenClock, smallTestLogConfig } from "../test-log.ts";
import { SteadyWriteback } from "./writeback.ts";

const mebibyte = 1024 * 1024;
const large = "x".repeat(600_000);

async function openLog(unsyncedBytesMax?: number, seed = 1) {
  const t = new TestStore(["/data"], seed);
  const { context } = (await t.open({ limits: { unsyncedBytesMax } })).directories[0]!;
  const log = await t.create("a", 0);
  log.updateConfig(defaultLogConfig);
  return { t, log, context, pass: (ms: number) => t.settle(sleep(t.world.clock, ms)) };
}

/** Collects the synchronous calls that create, change or read a file. */
function recordLoopCalls({ world: { files } }: TestStore): string[] {
  const calls: string[] = [];
  const open = files.openNow.bind(files);
  files.openNow = (path, mode): File => {
    if (files.statusNow(path) === undefined) calls.push("create");
    const file = open(path, mode);
    for (const name of ["writeNow", "readNow", "readCached", "truncateNow", "range"] as const) {
      const call = file[name];
      const recorded = (...args: unknown[]): unknown => calls.push(name) && Reflect.apply(call, file, args);
      Object.assign(file, { [name]: recorded });
    }
    return file;
  };
  return calls;
}

for (const [state, loopCalls] of [
  ["idle", ["create", "truncateNow", "writeNow"]],
  ["busy", ["writeNow"]],
  ["delayed", []],
] as const) {
  test(`creations, appends, indexes and rolls on a disk that is ${state} make the loop call: ${loopCalls.join() || "nothing"}`, async () => {
    const { t, context } = await openLog();
    const calls = recordLoopCalls(t);
    if (state !== "idle") context.disk[`${state}For`](60_000);
    const log = await t.create("b", 0);
    log.updateConfig({ ...smallTestLogConfig, segmentBytes: 12_000, indexIntervalBytes: 1 });
    for (let timestamp = 0; timestamp < 400; timestamp++) await t.append(log, "x", { timestamp });
    assert.deepStrictEqual([...new Set(calls)], loopCalls);
    const sizeOf = (name: string) => t.world.files.statusNow(`/data/b-0/00000000000000000${name}`)?.size;
    assert.deepStrictEqual(["000.index", "173.timeindex", "346.snapshot"].map(sizeOf), [172 * 8, 172 * 12, 10]);
  });
}

test("a log over its share is flushed after the acknowledgement, and its directory is busy meanwhile", async () => {
  const { t, log, context, pass } = await openLog(16 * mebibyte);
  t.simulation.files("disk").conditions.latencyUs = { min: 50_000, max: 50_000 };
  for (const value of [large, large]) await t.append(log, value);
  await pass(1);
  assert.deepStrictEqual([log.recoveryPoint, context.disk.isQuick(0)], [0, false]);
  await pass(2000);
  assert.deepStrictEqual([log.recoveryPoint, context.disk.isQuick(0)], [2, true]);
});

for (const state of ["idle", "delayed"]) {
  test(`a small append passes the large appends of other partitions on a disk that is ${state}`, async () => {
    const { t, log, context } = await openLog();
    const bulkLogs: PartitionLog[] = [];
    for (let partition = 0; partition < 20; partition++) bulkLogs.push(await t.create("bulk", partition));
    for (const each of bulkLogs) each.updateConfig(defaultLogConfig);
    if (state === "delayed") context.disk.delayedFor(60_000);
    t.simulation.files("disk").conditions.latencyUs = { min: 1000, max: 1000 };
    const completed: PartitionLog[] = [];
    const appends = [...bulkLogs, log].map(async (each) => {
      const records = buildTestBatch({ values: [each === log ? "x" : large] });
      await new Promise((done) => each.append({ records, owner: undefined, leaderEpoch: 0, origin: "client" }, done));
      completed.push(each);
    });
    await t.settle(Promise.all(appends));
    assert(completed.indexOf(log) < 10, `${completed.indexOf(log)} appends were earlier`);
    assert(completed.every((each) => each.logEndOffset === 1));
  });
}

for (const [bytesMax, isCached] of [
  [mebibyte, true],
  [1, false],
] as const) {
  test(`after a file read ${isCached ? "up to the end, new batches are" : "that stops early, new batches are not"} cached`, async () => {
    const { t, log, context } = await openLog();
    context.disk.busyFor(60_000);
    const request = { bytesMax, minOneBatch: true, upTo: Number.POSITIVE_INFINITY };
    for (const value of ["a", "b"]) await t.append(log, value);
    await t.settle(new Promise((done) => log.read({ ...request, offset: 0 }, done)));
    await t.append(log, "c");
    const done = mock.fn();
    log.read({ ...request, offset: 2 }, done);
    assert.strictEqual(done.mock.callCount(), isCached ? 1 : 0, "only a cached read is synchronous");
  });
}

test("without a budget no active segment is flushed", async () => {
  const { t, log, pass } = await openLog();
  for (const value of [large, large]) await t.append(log, value);
  await pass(2000);
  assert.strictEqual(log.recoveryPoint, 0);
});

test("one failed background sync takes the directory offline", async () => {
  const { t, log, pass } = await openLog(mebibyte);
  t.simulation.files("disk").fail({ operations: ["sync"], times: 1 });
  await t.append(log, large);
  await pass(100);
  assert.deepStrictEqual([t.failed, log.recoveryPoint], [["/data: EIO"], 0]);
  assert.strictEqual((await t.append(log, "x")).error, errorCode.KAFKA_STORAGE_ERROR);
});

test("a kill or a power failure at any step of a roll in the pool loses no record that it must keep", async () => {
  for (let step = 0; step < 48; step++) {
    const { t, log, context, pass } = await openLog(undefined, step);
    log.updateConfig(smallTestLogConfig);
    context.disk.delayedFor(60_000);
    const value = "x".repeat(3000);
    const producer = { producerId: 7, producerEpoch: 0 };
    await t.append(log, value, { ...producer, baseSequence: 0 });
    await t.settle(new Promise((resolve) => log.flush(resolve)));
    t.simulation.files("disk").conditions.latencyUs = { min: 1000, max: 1000 };
    const records = buildTestBatch({ values: [value], ...producer, baseSequence: 1 });
    log.append({ records, owner: undefined, leaderEpoch: 0, origin: "client" }, () => {});
    await pass(step >> 1);
    const isKill = step % 2 === 0;
    const kept = isKill ? log.logEndOffset : log.recoveryPoint;
    t.simulation[isKill ? "kill" : "crash"]("disk");
    t.world = t.simulation.restart("disk");
    const again: PartitionLog = (await t.open()).get("a", 0)!;
    assert(again.logEndOffset >= kept, `step ${step}`);
    for (const baseSequence of [0, 1]) await t.append(again, value, { ...producer, baseSequence });
    assert.strictEqual(again.logEndOffset, 2, `step ${step}`);
  }
});

/** Writes evenly to the logs for 100 seconds, on a disk whose syncs take no time. */
function writeEvenly(logCount: number, mebibytesPerSecond: number) {
  let nowMs = 0;
  const clock = { ...createFrozenClock().clock, monotonicMs: () => nowMs };
  const writeback = new SteadyWriteback(clock, 256 * mebibyte);
  const running: (() => void)[] = [];
  const logs = Array.from({ length: logCount }, () => ({
    flush(done: () => void): void {
      writeback.forget(this);
      running.push(done);
    },
  }));
  const result = { syncs: 0, peakMebibytes: 0 };
  for (let write = 0; nowMs < 100_000; nowMs += 5) {
    writeback.wrote(logs[write++ % logCount]!, Math.round((mebibytesPerSecond * mebibyte) / 200));
    for (; running.length > 0; result.syncs++) running.pop()?.();
    result.peakMebibytes = Math.max(result.peakMebibytes, writeback.unsyncedBytes / mebibyte);
  }
  return result;
}

test("a bulk load on 100 logs stays within the budget with syncs of over 4 MiB", () => {
  const { syncs, peakMebibytes } = writeEvenly(100, 150);
  assert(peakMebibytes <= 256 && syncs < 15_000 / 4, `${peakMebibytes} MiB, ${syncs} syncs`);
});

test("a light load and thousands of slow logs are left to the kernel", () => {
  assert.deepStrictEqual([writeEvenly(48, 3).syncs, writeEvenly(5000, 10).syncs], [0, 0]);
});

test("large files are removed with pauses, unless the disk is nearly full or somebody waits", async () => {
  const { t, context } = await openLog();
  const { files, clock } = t.world;
  mock.method(files, "status", async () => ({ size: 1024 * mebibyte }));
  const secondsForThree = async (isUrgent: boolean): Promise<string> => {
    const paths = ["/x", "/y", "/z"];
    for (const path of paths) files.openNow(path, "create").closeNow();
    const startMs = clock.monotonicMs();
    await t.settle(Promise.all(paths.map((path) => context.remover.remove(path, () => isUrgent))));
    assert.deepStrictEqual([files.listNow("/"), context.disk.isQuick(0)], [["data"], false]);
    return ((clock.monotonicMs() - startMs) / 1000).toFixed(1);
  };
  assert.deepStrictEqual([await secondsForThree(false), await secondsForThree(true)], ["1.0", "0.0"]);
  context.reserve.measured(mebibyte, mebibyte);
  assert.strictEqual(await secondsForThree(false), "0.0");
});
