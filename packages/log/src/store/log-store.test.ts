/** A node's log directories: locks, ids, creation, deletion, clean and unclean starts, and a failed directory. */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { errorCode, zeroUuid } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { defaultCleanerConfig } from "../compaction/log-cleaner.ts";
import { LogDirectoryError, readMetaProperties, writeMetaProperties } from "../files/meta-properties.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { OffsetForTimestampResult, ReadResult } from "../partition-log-api.ts";
import { buildTestBatch, smallTestLogConfig } from "../test-log.ts";
import { clusterId, TestStore, topicId } from "./test-store.ts";

test("a clean shutdown writes the same marker and checkpoint files as Kafka, and the next start skips recovery", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (let index = 0; index < 7; index++) await t.append(log, "x".repeat(900));
  log.updateHighWatermark(6);
  await t.settle(t.store.close({ brokerEpoch: 42 }));
  assert.strictEqual(await t.text("/data/.kafka_cleanshutdown"), '{"version":0,"brokerEpoch":42}');
  assert.strictEqual(await t.text("/data/recovery-point-offset-checkpoint"), "0\n1\na 0 7\n");
  assert.strictEqual(await t.text("/data/replication-offset-checkpoint"), "0\n1\na 0 6\n");
  assert.strictEqual(await t.text("/data/log-start-offset-checkpoint"), "0\n0\n");
  assert.strictEqual(await t.text("/data/a-0/partition.metadata"), `version: 0\ntopic_id: ${topicId}`);
  assert((await t.list("/data/a-0")).includes("00000000000000000007.snapshot"));

  const store = await t.open();
  assert.strictEqual(store.previousBrokerEpoch, 42);
  const again = store.get("a", 0);
  assert.deepStrictEqual([again?.logEndOffset, again?.highWatermark, again?.topicId], [7, 6, topicId]);
  assert.strictEqual((await t.list("/data")).includes(".kafka_cleanshutdown"), false);
});

test("a clean start that truncates at a corrupt header does not modify bytes that were sent with sendfile", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (const value of ["a", "b"]) await t.append(log, value);
  const { sizeInBytes } = log;
  await t.settle(t.store.close());
  const path = `/data/a-0/${"0".repeat(20)}.log`;
  const sent = t.world.files.openNow(path, "write");
  sent.writeNow([Buffer.of(0xff)], sizeInBytes / 2 + 8);
  sent.range(0, sizeInBytes, assert.ifError);
  assert.strictEqual((await t.open()).get("a", 0)?.logEndOffset, 1);
  assert.deepStrictEqual([sent.sizeNow(), (await t.text(path)).length < sizeInBytes], [sizeInBytes, true]);
});

test("the log store reports no data loss after a process kill, but possible loss after a power failure or on a copied disk", async () => {
  const t = new TestStore(["/one", "/two"]);
  const files = () => t.simulation.files("disk");
  const epochAfter = async (end: (name: string) => void, meanwhile = () => {}): Promise<number> => {
    const log = t.store.get("a", 0) ?? (await t.create("a", 0));
    await t.append(log, "a");
    await t.settle(t.store.registered(42));
    end("disk");
    meanwhile();
    t.world = t.simulation.restart("disk");
    return (await t.open()).intactSinceEpoch;
  };
  const kill = (name: string) => t.simulation.kill(name);
  await t.open();
  assert.strictEqual(await epochAfter(kill), 42);
  assert.strictEqual(await epochAfter(kill, files().copy()), -1, "a copy");
  assert.strictEqual(await epochAfter((name) => t.simulation.crash(name, { unsynced: "kept" })), -1, "a power cut");
  const path = ["/one", "/two"].map((at) => `${at}/a-0/${"0".repeat(20)}.log`).find((each) => files().content(each));
  assert.strictEqual(await epochAfter(kill, () => files().flipBit(path ?? "", 70)), -1, "a damaged batch");
  assert.strictEqual(await epochAfter(kill), 42);
  await t.create("b", 0);
  assert.strictEqual(t.store.intactSinceEpoch, -1, "a partition that was not there");
  await t.settle(t.store.close({ brokerEpoch: 43 }));
  const after = await t.open();
  assert.deepStrictEqual([after.intactSinceEpoch, after.previousBrokerEpoch], [-1, 43], "a clean stop");
});

test("a shutdown does not count as clean if a log with committed records is shorter or gone at the next start", async () => {
  const epochAfter = async (change: (t: TestStore) => Promise<unknown>): Promise<number> => {
    const t = new TestStore(["/data"]);
    await t.open();
    await t.create("empty", 0);
    for (const log of [await t.create("a", 0), await t.create("deleted", 0)]) {
      await t.append(log, "a");
      log.updateHighWatermark(1);
    }
    await t.settle(t.store.delete([{ topic: "deleted", partition: 0 }], (_, error) => assert.ifError(error)));
    await t.settle(t.store.close({ brokerEpoch: 42 }));
    await t.settle(change(t));
    await t.open();
    await t.create("new", 0);
    return t.store.previousBrokerEpoch;
  };
  assert.strictEqual(await epochAfter((t) => t.world.files.removeTree("/data/empty-0")), 42);
  assert.strictEqual(await epochAfter((t) => t.world.files.removeTree("/data/a-0")), -1);
  assert.strictEqual(await epochAfter((t) => t.world.files.replace(`/data/a-0/${"0".repeat(20)}.log`, "")), -1);
});

test("the log store reports possible loss if older copies overwrite a killed broker's files in place", async () => {
  const t = new TestStore(["/data"]);
  const path = "/data/.samsa_running";
  await t.open();
  for (const isOverwritten of [false, true]) {
    await t.settle(t.store.registered(42));
    const older = Buffer.from(await t.text(path));
    await t.simulation.run({ eventsMax: 10_000, forMs: 6000 });
    t.simulation.kill("disk");
    t.world = t.simulation.restart("disk");
    if (isOverwritten) (await t.settle(t.world.files.open(path, "write"))).writeNow([older], 0);
    assert.strictEqual((await t.open()).intactSinceEpoch, isOverwritten ? -1 : 42);
  }
});

test("the log store writes its checkpoint files periodically, not only at shutdown", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  await t.append(log, "a");
  log.updateHighWatermark(1);
  await t.simulation.run({ eventsMax: 10_000, forMs: 6000 });
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  const store = await t.open();
  assert.strictEqual(store.previousBrokerEpoch, -1);
  assert.deepStrictEqual([store.get("a", 0)?.logEndOffset, store.get("a", 0)?.highWatermark], [1, 1]);
});

for (const unsynced of ["lost", "torn"] as const) {
  test(`a producer's batch is not duplicated by a power failure after a clean shutdown (unsynced data is ${unsynced})`, async () => {
    const t = new TestStore(["/data"]);
    await t.settle(t.world.files.makeDirectory("/data"));
    await t.settle(t.world.files.syncDirectory("/"));
    await t.open();
    const log = await t.create("a", 0);
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, timestamp: t.world.clock.nowMs() };
    assert.strictEqual((await t.append(log, "a", producer)).baseOffset, 0);
    await t.settle(new Promise((resolve) => log.flush(resolve)));
    await t.settle(t.store.close());
    t.simulation.crash("disk", { unsynced: "lost" });
    t.world = t.simulation.restart("disk");
    if (unsynced === "torn") {
      const file = await t.settle(t.world.files.open("/data/a-0/00000000000000000001.snapshot", "write"));
      await t.settle(file.truncate(5));
      await t.settle(file.close());
    }
    const again = (await t.open()).get("a", 0);
    assert(again !== undefined && again.logEndOffset === 1);
    assert.strictEqual((await t.append(again, "a", producer)).baseOffset, 0);
    assert.strictEqual(again.logEndOffset, 1);
    const wasCorrupt = t.lines.some(({ message }) => message === "corrupt producer snapshot removed");
    assert.strictEqual(wasCorrupt, unsynced === "torn");
  });
}

test("records flushed in newly created log directories survive a power failure", async () => {
  const t = new TestStore(["/srv/kafka/one", "/srv/two"]);
  await t.open();
  for (const [index, directory] of ["/srv/kafka/one", "/srv/two"].entries()) {
    const log = await t.create("a", index);
    assert.strictEqual(log.directory, `${directory}/a-${index}`);
    await t.append(log, "a");
    await t.settle(new Promise((resolve) => log.flush(resolve)));
  }
  t.simulation.crash("disk", { unsynced: "lost" });
  t.world = t.simulation.restart("disk");
  const store = await t.open();
  assert.deepStrictEqual([store.get("a", 0)?.logEndOffset, store.get("a", 1)?.logEndOffset], [1, 1]);
});

test("a log start offset inside a segment survives a restart", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (const value of ["a", "b", "c"]) await t.append(log, value);
  log.updateHighWatermark(3);
  await t.settle(log.incrementLogStartOffset(2));
  await t.settle(t.store.close());
  const store = await t.open();
  assert.strictEqual(store.get("a", 0)?.logStartOffset, 2);
});

test("a log directory that is locked or belongs to another cluster or node is rejected with its path", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  await assert.rejects(
    t.open(),
    (error) => error instanceof LogDirectoryError && /\/data\/\.lock is locked/.test(error.message),
  );
  await t.settle(t.store.close());
  await assert.rejects(t.open({ nodeId: 2 }), /Invalid node\.id in: \/data\/meta\.properties\. Expected 2, but read 1/);
  await assert.rejects(t.open({ clusterId: "other" }), /Invalid cluster\.id in: \/data\/meta\.properties/);
  await t.open();
});

test("the log store reads a meta.properties file that Kafka wrote", async () => {
  const t = new TestStore(["/data"]);
  const text =
    "#\n#Mon Nov 23 19:15:30 UTC 2026\nnode.id=1\ndirectory.id=Rg6hJgZM4uyiaYIwceaFBA\nversion=1\ncluster.id=vQ2leTyNSiq5v2Bf6-Ir4Q\n";
  await t.settle(t.world.files.makeDirectory("/data"));
  await t.settle(t.world.files.replace("/data/meta.properties", text));
  const expected = { clusterId, nodeId: 1, directoryId: "Rg6hJgZM4uyiaYIwceaFBA" };
  assert.deepStrictEqual(await t.settle(readMetaProperties(t.world, "/data")), expected);
  await t.settle(writeMetaProperties(t.world, "/data", expected));
  assert.deepStrictEqual(await t.settle(readMetaProperties(t.world, "/data")), expected);
  const store = await t.open();
  assert.strictEqual(store.directories[0]?.id, "Rg6hJgZM4uyiaYIwceaFBA");
});

test("a meta.properties file without a node id or cluster id is rejected, and the error shows its content", async () => {
  const t = new TestStore(["/data"]);
  await t.settle(t.world.files.makeDirectory("/data"));
  const cases = [
    ["node.id=\ncluster.id=x", "node.id is missing"],
    ["node.id=0x1\ncluster.id=x", "node.id is 0x1, not a number from 0 to 2147483647"],
    ["node.id=2147483648\ncluster.id=x", "node.id is 2147483648, not a number from 0 to 2147483647"],
    ["node.id=1\ncluster.id=", "cluster.id is missing"],
  ];
  for (const [text, problem] of cases) {
    await t.settle(t.world.files.replace("/data/meta.properties", `version=1\n${text}\n`));
    await assert.rejects(t.settle(readMetaProperties(t.world, "/data")), {
      name: "LogDirectoryError",
      message: `/data/meta.properties: ${problem}`,
    });
  }
});

test("a deleted partition is renamed immediately and removed after the file deletion delay, and its name can be reused", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  await t.append(await t.create("a", 0), "old");
  await t.settle(t.store.delete([{ topic: "a", partition: 0 }], () => assert.fail()));
  assert.strictEqual(t.store.get("a", 0), undefined);
  const names = await t.list("/data");
  assert(names.some((name) => /^a-0\.[0-9a-f]{32}-delete$/.test(name)));
  const log = await t.create("a", 0);
  assert.strictEqual(log.logEndOffset, 0);
  await t.simulation.run({ eventsMax: 1000, forMs: 2000 });
  assert.strictEqual(
    (await t.list("/data")).some((name) => name.endsWith("-delete")),
    false,
  );
});

test("a partition deletion that a shutdown interrupted is completed at the next start", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  await t.create("a", 0);
  await t.settle(t.store.delete([{ topic: "a", partition: 0 }], () => assert.fail()));
  await t.settle(t.store.close());
  const store = await t.open();
  assert.deepStrictEqual(store.partitions, []);
  assert.strictEqual(
    (await t.list("/data")).some((name) => name.endsWith("-delete")),
    false,
  );
});

test("partitions are spread over the log directories, and only a failing directory goes offline", async () => {
  const t = new TestStore(["/one", "/two"]);
  await t.open();
  const logs = [await t.create("a", 0), await t.create("a", 1)];
  assert.deepStrictEqual(
    logs.map((log) => log.directory),
    ["/one/a-0", "/two/a-1"],
  );
  t.simulation.files("disk").fail({ operations: ["write"], under: "/one" });
  const [first, second] = logs;
  assert(first !== undefined && second !== undefined);
  assert.strictEqual((await t.append(first, "a")).error, errorCode.KAFKA_STORAGE_ERROR);
  assert.strictEqual((await t.append(second, "a")).error, 0);
  assert.deepStrictEqual(t.failed, ["/one: EIO"]);
  assert.deepStrictEqual(
    t.store.directories.map((directory) => directory.state),
    ["offline", "online"],
  );
  assert.strictEqual((await t.create("b", 0)).directory, "/two/b-0");
  await t.settle(t.store.close());
  assert.strictEqual(
    (await t.list("/one")).includes(".kafka_cleanshutdown"),
    false,
    "not clean where something failed",
  );
  assert((await t.list("/two")).includes(".kafka_cleanshutdown"));
});

test("partitions that are created concurrently are spread over the log directories", async () => {
  const t = new TestStore(["/one", "/two"]);
  const store = await t.open();
  const options = { topic: "a", topicId, config: smallTestLogConfig };
  const logs = await t.settle(Promise.all([0, 1, 2, 3].map((partition) => store.create({ ...options, partition }))));
  assert.deepStrictEqual(
    logs.map((log) => log.directory),
    ["/one/a-0", "/two/a-1", "/one/a-2", "/two/a-3"],
  );
  await t.settle(store.close());
});

test("a log directory that cannot be opened starts offline, and startup fails if no directory is left", async () => {
  const t = new TestStore(["/one", "/two"]);
  await t.open();
  await t.append(await t.create("a", 0), "a");
  await t.append(await t.create("a", 1), "a");
  await t.settle(t.store.close());
  const mayBeOffline = (path: string): boolean => path !== "/one";
  const files = t.simulation.files("disk");
  for (const operation of ["read", "lock", "remove"] as const) {
    const fault = files.fail({ operations: [operation], under: "/two" });
    await assert.rejects(t.open(), /\/two.*EIO/);
    const store = await t.open({ mayBeOffline });
    fault.remove();
    assert.deepStrictEqual(
      store.directories.map(({ state }) => state),
      ["online", "offline"],
    );
    assert.deepStrictEqual(t.failed.splice(0), ["/two: EIO"]);
    assert.strictEqual(store.get("a", 1), undefined);
    assert.strictEqual((await t.append(await t.create("b", 0), "b")).error, 0);
    await t.settle(store.delete([{ topic: "b", partition: 0 }], () => assert.fail()));
    await t.settle(store.close());
  }
  files.failNext("lock", { under: "/one" });
  await assert.rejects(t.open({ mayBeOffline }), /\/one.*EIO/);
  const fault = files.fail({ operations: ["lock"] });
  await assert.rejects(t.open({ mayBeOffline: () => true }), /\/one.*EIO/);
  fault.remove();
  assert.strictEqual((await t.open()).get("a", 1)?.logEndOffset, 1);
});

test("a cordoned log directory gets no new partitions if another directory is available, and still serves its partitions", async () => {
  const t = new TestStore(["/one", "/two", "/three"]);
  const { directories } = await t.open();
  const cordon = (...paths: string[]) => {
    for (const directory of directories) directory.isCordoned = paths.includes(directory.path);
  };
  const before = await t.create("a", 0);
  cordon("/one", "/three");
  const inTwo = [await t.create("a", 1), await t.create("a", 2), await t.create("a", 3)];
  assert.deepStrictEqual(
    [before, ...inTwo].map((log) => log.directory),
    ["/one/a-0", "/two/a-1", "/two/a-2", "/two/a-3"],
  );
  assert.strictEqual((await t.append(before, "a")).error, 0);
  assert.strictEqual((await t.create("b", 0, directories[2]?.id)).directory, "/three/b-0", "it was asked for");
  cordon("/one", "/two", "/three");
  assert.strictEqual((await t.create("b", 1)).directory, "/one/b-1");
  cordon();
  assert.strictEqual((await t.create("b", 2)).directory, "/three/b-2");
  await t.settle(t.store.close());
});

test("the log store does not load the metadata log", async () => {
  const t = new TestStore(["/data"]);
  await t.settle(t.world.files.makeDirectory("/data/__cluster_metadata-0"));
  const store = await t.open();
  assert.deepStrictEqual(store.partitions, []);
});

test("the log store serves many partitions with few open files", async () => {
  const t = new TestStore(["/data"]);
  await t.open({ limits: { openFilesMax: 8 } });
  const logs: PartitionLog[] = [];
  for (let partition = 0; partition < 30; partition++) logs.push(await t.create("a", partition));
  for (let round = 0; round < 3; round++) {
    for (const log of logs) assert.strictEqual((await t.append(log, "v")).baseOffset, round);
  }
  await t.settle(t.store.close());
  const store = await t.open({ limits: { openFilesMax: 8 } });
  assert(store.partitions.every((log) => log.logEndOffset === 3));
});

test("the log cleaner compacts automatically, checkpoints its progress and skips unreadable logs", async () => {
  const t = new TestStore(["/data"]);
  const cleaner = { ...defaultCleanerConfig, backoffMs: 1000 };
  await t.open({ limits: { cleaner } });
  const config = { ...smallTestLogConfig, segmentBytes: 1024, cleanupCompact: true, cleanupDelete: false };
  const logs: PartitionLog[] = [];
  for (const topic of ["good", "bad"]) {
    const log = await t.settle(t.store.create({ topic, topicId, partition: 0, config }));
    for (let index = 0; index < 50; index++) {
      const records = buildTestBatch({ values: [`v${index}`.padEnd(60, ".")], keys: [`k${index % 3}`] });
      const append = { records, owner: undefined, leaderEpoch: 0, origin: "client" } as const;
      await t.settle(new Promise((resolve) => log.append(append, resolve)));
    }
    log.updateHighWatermark(log.logEndOffset);
    logs.push(log);
  }
  const [good, bad] = logs;
  assert(good !== undefined && bad !== undefined);
  const file = t.world.files.openNow("/data/bad-0/00000000000000000000.log", "write");
  file.writeNow([Buffer.alloc(100, 1)], 200);
  await t.settle(file.close());
  const sizeBefore = good.sizeInBytes;
  await t.settle(sleep(t.world.clock, 10_000));
  const { cleanedUpTo } = good;
  assert(cleanedUpTo !== undefined && cleanedUpTo > 0 && good.sizeInBytes < sizeBefore / 2);
  assert.strictEqual(await t.text("/data/cleaner-offset-checkpoint"), `0\n1\ngood 0 ${cleanedUpTo}\n`);
  assert.strictEqual(bad.cleanedUpTo, undefined);
  assert.strictEqual(t.lines.filter((line) => line.message.includes("cannot be compacted")).length, 1);
  t.store.updateCleaner({ ...cleaner, ioBytesPerSecondMax: 1000 });
  await t.settle(t.store.close());
  const store = await t.open();
  assert.strictEqual(store.get("good", 0)?.cleanedUpTo, cleanedUpTo);
  // The records that are appended after a truncation are not compacted yet, even after a crash.
  await t.settle(store.get("good", 0)?.truncateFullyAndStartAt(0) ?? assert.fail());
  assert.strictEqual(await t.text("/data/cleaner-offset-checkpoint"), "0\n1\ngood 0 0\n");
  await t.settle(store.close());
});

test("segments after an offset gap are kept, also without a cleaner checkpoint", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (let index = 0; index < 12; index++) await t.append(log, `${index}`.padEnd(900, "."));
  await t.settle(t.store.close());
  for (const name of await t.list("/data"))
    if (name.endsWith("-checkpoint") || name === ".kafka_cleanshutdown")
      await t.settle(t.world.files.remove(`/data/${name}`));
  // Compaction leaves this gap if later records have replaced all records of the second segment.
  for (const name of await t.list("/data/a-0"))
    if (name.startsWith("00000000000000000004.")) await t.settle(t.world.files.remove(`/data/a-0/${name}`));
  const again = (await t.open()).get("a", 0);
  assert(again !== undefined);
  assert.deepStrictEqual([again.logStartOffset, again.logEndOffset], [0, 12]);
  const request = { offset: 4, bytesMax: 1, minOneBatch: true, upTo: 12 };
  const read = await t.settle(new Promise<ReadResult>((resolve) => again.read(request, resolve)));
  assert.strictEqual(read.parts[0] && recordBatch.baseOffset(read.parts[0], 0), 8);
  read.release();
  assert.strictEqual((await t.append(again, "next")).baseOffset, 12);
});

/** Restarts with a log that has lost the content of some of its segments, which start at the offsets 0, 4 and 8. */
async function withEmptiedSegments(t: TestStore, baseOffsets: readonly number[]): Promise<PartitionLog> {
  await t.open();
  const log = await t.create("a", 0);
  for (const directory of t.store.directories) await t.settle(directory.checkpointAll());
  for (let index = 0; index < 12; index++) await t.append(log, "x".repeat(900), { keys: ["k"] });
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  for (const offset of baseOffsets)
    t.world.files.openNow(`/data/a-0/${`${offset}`.padStart(20, "0")}.log`, "write").truncateNow(0);
  return (await t.open()).get("a", 0) ?? assert.fail("the log is missing");
}

test("a log with only empty segments after a gap ends with its last batch, so that followers can reach its end", async () => {
  const t = new TestStore(["/data"]);
  const log = await withEmptiedSegments(t, [4, 8]);
  assert.deepStrictEqual([log.logEndOffset, log.gapOffset], [4, undefined]);
  assert.strictEqual((await t.append(log, "next")).baseOffset, 4);
});

test("a closed segment is flushed before it is opened for copying", async () => {
  const t = new TestStore(["/data"]);
  const log = await withEmptiedSegments(t, []);
  log.updateHighWatermark(12);
  assert.strictEqual(log.recoveryPoint, 0);
  const segment = await t.settle(log.openClosedSegment(0));
  assert.deepStrictEqual([segment?.endOffset, log.recoveryPoint], [4, 12]);
  segment?.release();
});

test("a flushed segment is opened for copying without a flush of later segments", async () => {
  const t = new TestStore(["/data"]);
  const log = await withEmptiedSegments(t, []);
  log.updateConfig(smallTestLogConfig);
  log.updateHighWatermark(12);
  await t.settle(new Promise((resolve) => log.flush(resolve)));
  log.flush = () => assert.fail("the copy waits for a flush");
  await t.append(log, "small");
  const { segmentCount } = log;
  await t.append(log, "x".repeat(900));
  assert.deepStrictEqual([log.recoveryPoint, log.segmentCount > segmentCount], [12, true]);
  const segment = await t.settle(log.openClosedSegment(0));
  assert.strictEqual(segment?.endOffset, 4);
  segment?.release();
});

test("compaction stops at a gap until it is repaired or accepted", async () => {
  const log = await withEmptiedSegments(new TestStore(["/data"]), [4]);
  log.updateConfig({ ...smallTestLogConfig, cleanupCompact: true });
  log.updateHighWatermark(12);
  assert.strictEqual(log.cleanableRange(0)?.firstUncleanableOffset, 4);
  log.forgetGap();
  assert.strictEqual(log.cleanableRange(0)?.firstUncleanableOffset, 8);
});

test("a segment that was started for a distant offset does not count as a gap after a kill", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  const records = buildTestBatch({ values: ["near", "far"] });
  recordBatch.setBaseOffset(records, 0, 2 ** 31 - 1);
  await t.settle(new Promise((resolve) => log.appendAtOffsets({ records, owner: undefined }, resolve)));
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  const again = (await t.open()).get("a", 0);
  assert.deepStrictEqual([again?.logEndOffset, again?.gapOffset], [2 ** 31 + 1, undefined]);
});

test("a shutdown does not wait for a compaction that was about to start", async () => {
  const t = new TestStore(["/data"]);
  await t.open({ limits: { cleaner: { ...defaultCleanerConfig, backoffMs: 1000 } } });
  const log = await t.create("a", 0);
  log.updateConfig({ ...smallTestLogConfig, cleanupCompact: true, cleanupDelete: false });
  for (let index = 0; index < 10; index++) await t.append(log, "x".repeat(900), { keys: ["k"] });
  log.updateHighWatermark(10);
  // The cleaner has selected the partition and makes its recovery point durable.
  const flushes = new Promise<void>((resolve) => {
    const flush = log.flush.bind(log);
    log.flush = (done) => {
      resolve();
      flush(done);
    };
  });
  await t.settle(flushes);
  await t.settle(t.store.close({ brokerEpoch: 1 }));
  assert.strictEqual(log.cleanedUpTo, undefined);
  assert(!t.lines.some(({ message }) => message === "log compacted"));
});

test("a change of the log cleaner's config ends its backoff", async () => {
  const t = new TestStore(["/data"]);
  const cleaner = { ...defaultCleanerConfig, backoffMs: 1_000_000 };
  await t.open({ limits: { cleaner } });
  const config = { ...smallTestLogConfig, segmentBytes: 1024, cleanupCompact: true, cleanupDelete: false };
  const log = await t.settle(t.store.create({ topic: "good", topicId, partition: 0, config }));
  for (let index = 0; index < 50; index++) {
    const records = buildTestBatch({ values: [`v${index}`.padEnd(60, ".")], keys: [`k${index % 3}`] });
    await t.settle(
      new Promise((resolve) => log.append({ records, owner: undefined, leaderEpoch: 0, origin: "client" }, resolve)),
    );
  }
  log.updateHighWatermark(log.logEndOffset);
  const wait = () => t.settle(sleep(t.world.clock, 1000));
  t.store.updateCleaner({ ...cleaner });
  await wait();
  assert.strictEqual(log.cleanedUpTo, undefined);
  t.store.updateCleaner({ ...cleaner, backoffMs: 900_000 });
  await wait();
  assert((log.cleanedUpTo ?? 0) > 0);
  await t.settle(t.store.close());
});

test("the log cleaner also enforces retention with cleanup.policy=compact,delete", async () => {
  const t = new TestStore(["/data"]);
  await t.open({ limits: { cleaner: { ...defaultCleanerConfig, backoffMs: 1000 } } });
  const config = { ...smallTestLogConfig, cleanupCompact: true, cleanupDelete: true, retentionMs: 1000 };
  const log = await t.settle(t.store.create({ topic: "a", topicId, partition: 0, config }));
  const records = buildTestBatch({ values: ["old"], keys: ["k"], timestamp: 1 });
  const append = { records, owner: undefined, leaderEpoch: 0, origin: "client" } as const;
  await t.settle(new Promise((resolve) => log.append(append, resolve)));
  log.updateHighWatermark(1);
  await t.settle(sleep(t.world.clock, 3000));
  assert.strictEqual(log.logStartOffset, 1);
  await t.settle(t.store.close());
});

test("a checkpoint write on a full disk keeps the old checkpoint file and keeps the log directory online", async () => {
  const t = new TestStore(["/one"]);
  const store = await t.open();
  const log = await t.create("t", 0);
  await t.append(log, "a");
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["open", "write"], code: "ENOSPC", under: "/one/replication" });
  await t.simulation.run({ eventsMax: 10_000, forMs: 6000 });
  assert(full.hits > 0);
  assert.deepStrictEqual(t.failed, []);
  full.remove();
  await t.settle(store.close());
  assert((await t.settle(t.world.files.list("/one"))).includes("replication-offset-checkpoint"));
});

test("an invalid directory.id is rejected with the file's name", async () => {
  const t = new TestStore(["/one"]);
  await t.settle(t.world.files.makeDirectory("/one"));
  await t.settle(writeMetaProperties(t.world, "/one", { clusterId, nodeId: 1, directoryId: "qfSlHtNlRiqikCd5H%bVmA" }));
  await assert.rejects(t.open(), { name: "LogDirectoryError", message: /\/one\/meta\.properties: directory\.id/ });
});

test("concurrent writes of one checkpoint file do not conflict", async () => {
  const t = new TestStore(["/one"]);
  const store = await t.open();
  await t.append(await t.create("t", 0), "a");
  const [directory] = store.directories;
  assert(directory !== undefined);
  await t.settle(Promise.all([1, 2, 3].map(() => directory.checkpointRecoveryPoints())));
  assert.deepStrictEqual(t.failed, []);
  await t.settle(store.close());
});

test("a failed partition creation leaves no files, and a retry may use another log directory", async () => {
  const t = new TestStore(["/one", "/two"]);
  await t.open();
  t.simulation.files("disk").failNext("write", { code: "ENOSPC", under: "/one/a-0/partition.metadata" });
  await assert.rejects(t.create("a", 0), /ENOSPC/);
  assert.deepStrictEqual(
    (await t.list("/one")).filter((name) => name.startsWith("a-")),
    [],
  );
  const log = await t.create("a", 0, t.store.directories[1]?.id);
  assert.strictEqual(log.directory, "/two/a-0");
});

test("for a partition in two log directories, an incomplete copy is deleted, and two complete copies fail startup", async () => {
  const t = new TestStore(["/one", "/two"]);
  await t.open();
  const log = await t.create("a", 0, t.store.directories[1]?.id);
  await t.append(log, "kept");
  await t.settle(t.store.close());
  await t.settle(t.world.files.makeDirectory("/one/a-0"));
  const store = await t.open();
  assert.strictEqual(store.get("a", 0)?.directory, "/two/a-0");
  assert.strictEqual(store.get("a", 0)?.logEndOffset, 1);
  assert(!(await t.list("/one")).includes("a-0"));
  await t.settle(store.close());
  await t.settle(t.world.files.makeDirectory("/one/a-0"));
  const metadata = await t.text("/two/a-0/partition.metadata");
  await t.settle(t.world.files.replace("/one/a-0/partition.metadata", metadata));
  await assert.rejects(t.open(), /a-0 is in \/one and in \/two/);
});

test("a topic id can be assigned to a log only once, and survives a restart", async () => {
  const t = new TestStore(["/data"]);
  await t.settle(t.world.files.makeDirectory("/data/a-0"));
  const log = (await t.open()).get("a", 0);
  assert(log !== undefined && log.topicId === zeroUuid);
  await t.settle(log.assignTopicId(topicId));
  await assert.rejects(t.settle(log.assignTopicId(topicId)), assert.AssertionError);
  await t.settle(t.store.close());
  assert.strictEqual((await t.open()).get("a", 0)?.topicId, topicId);
});

for (const isSlow of [false, true]) {
  test(`reads and timestamp searches complete while their partition is deleted${isSlow ? " (slow disk)" : ""}`, async () => {
    const t = new TestStore(["/data"]);
    const config = { ...smallTestLogConfig, segmentBytes: 1 << 24, indexIntervalBytes: 1 << 24 };
    // Nothing is cached in memory, so that reads use the disk.
    await t.open({ configFor: () => config, limits: { tailCacheBytesMax: 0 } });
    const log = await t.settle(t.store.create({ topic: "a", topicId, partition: 0, config }));
    for (const timestamp of [1000, 1000, 1000, 5000]) await t.append(log, "x".repeat(900_000), { timestamp });
    const disk = t.simulation.files("disk");
    if (isSlow) Object.assign(disk.conditions, { slowProbability: 1, slowMs: { min: 1000, max: 1000 } });
    const search = new Promise<OffsetForTimestampResult>((resolve) => log.offsetForTimestamp(5000, resolve));
    const late = new Promise<OffsetForTimestampResult>((resolve) => log.offsetForTimestamp("maxTimestamp", resolve));
    const read = new Promise<ReadResult>((resolve) =>
      log.read({ offset: 3, bytesMax: 1 << 20, minOneBatch: true, upTo: 4 }, resolve),
    );
    await t.settle(t.store.delete([{ topic: "a", partition: 0 }], () => assert.fail()));
    assert.strictEqual((await t.settle(search)).error, errorCode.KAFKA_STORAGE_ERROR);
    assert.strictEqual((await t.settle(late)).error, errorCode.KAFKA_STORAGE_ERROR);
    (await t.settle(read)).release();
    assert.match(String(await t.settle(new Promise((resolve) => log.flush(resolve)))), /ECLOSED/);
    await assert.rejects(t.settle(log.truncateTo(0)), /ECLOSED/);
    assert.deepStrictEqual([t.failed, (await t.list("/data")).includes("a-0")], [[], false]);
    await t.create("a", 0);
  });
}

test("an error is logged if a log ends below its recovery point after a clean shutdown", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (let index = 0; index < 3; index++) await t.append(log, "x".repeat(900));
  await t.settle(t.store.close());
  t.lines.length = 0;
  await t.open();
  const errors = () => t.lines.filter((line) => line.level === "error");
  assert.deepStrictEqual(errors(), []);
  await t.settle(t.store.close());
  const file = t.world.files.openNow("/data/a-0/00000000000000000000.log", "write");
  file.truncateNow(file.sizeNow() - 1);
  await t.settle(file.close());
  const store = await t.open();
  assert.strictEqual(store.get("a", 0)?.logEndOffset, 2);
  assert.deepStrictEqual(
    errors().map(({ message, fields }) => `${message}: ${fields.logEndOffset} of ${fields.recoveryPoint}`),
    ["log ends below its recovery point: durable batches were lost: 2 of 3"],
  );
});

test("a log recreated with the name of a deleted log starts at offset 0, also after a kill", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const old = await t.create("a", 0);
  for (let index = 0; index < 3; index++) await t.append(old, "x".repeat(900));
  old.updateHighWatermark(3);
  await t.settle(old.incrementLogStartOffset(2));
  await t.settle(new Promise((resolve) => old.flush(resolve)));
  await t.simulation.run({ eventsMax: 10_000, forMs: 61_000 });
  assert.strictEqual(await t.text("/data/log-start-offset-checkpoint"), "0\n1\na 0 2\n");
  await t.settle(t.store.delete([{ topic: "a", partition: 0 }], () => assert.fail()));
  const log = await t.create("a", 0);
  await t.append(log, "kept");
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  const again = (await t.open()).get("a", 0);
  assert.deepStrictEqual([again?.logStartOffset, again?.logEndOffset, again?.recoveryPoint], [0, 1, 0]);
});

for (const size of [100, 900, 2500]) {
  test(`the log has no offset gap if a power failure brings back truncated segments (values of ${size} bytes)`, async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const t = new TestStore(["/data"], seed);
      await t.open();
      const value = "x".repeat(size);
      const log = await t.create("a", 0);
      for (let index = 0; index < 5; index++) await t.append(log, value);
      await t.settle(t.store.close());
      await t.open();
      await t.settle((t.store.get("a", 0) as PartitionLog).truncateTo(3));
      t.simulation.crash("disk");
      t.world = t.simulation.restart("disk");
      await t.open();
      const again = t.store.get("a", 0) as PartitionLog;
      const { logEndOffset } = again;
      assert(logEndOffset === 3 || logEndOffset === 4 || logEndOffset === 5, `seed ${seed}: ends at ${logEndOffset}`);
      assert.strictEqual(await recordsIn(t, again), logEndOffset, `seed ${seed}: records`);
      t.simulation.kill("disk");
    }
  });
}

/** Returns the number of readable records, from the start. */
async function recordsIn(t: TestStore, log: PartitionLog): Promise<number> {
  let count = 0;
  for (let offset = 0; offset < log.logEndOffset;) {
    const request = { offset, bytesMax: 1 << 20, minOneBatch: true, upTo: log.logEndOffset };
    const result = await t.settle(new Promise<ReadResult>((resolve) => log.read(request, resolve)));
    assert.strictEqual(result.error, errorCode.NONE);
    for (const part of result.parts) {
      for (let at = 0; at < part.length; at += recordBatch.sizeInBytes(part, at)) {
        count += recordBatch.recordCount(part, at);
        offset = recordBatch.lastOffset(part, at) + 1;
      }
    }
    result.release();
  }
  return count;
}

test("on a full disk, writeRecoveryPoints fails, but the periodic checkpoint ignores the error", async () => {
  const t = new TestStore(["/one"]);
  const [directory] = (await t.open()).directories;
  assert(directory !== undefined);
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["open", "write"], code: "ENOSPC", under: "/one/recovery-point-offset-checkpoint" });
  await assert.rejects(t.settle(directory.writeRecoveryPoints()), /ENOSPC/);
  await t.settle(directory.checkpointRecoveryPoints());
  assert.strictEqual(directory.state, "online");
  full.remove();
  await t.settle(directory.writeRecoveryPoints());
});

test("records appended after a segment roll failed on a full disk survive a restart", async () => {
  const t = new TestStore(["/one"]);
  await t.open();
  const log = await t.create("a", 0);
  const value = "v".repeat(1000);
  for (let index = 0; index < 3; index++) await t.append(log, value);
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["open"], code: "ENOSPC", under: "/one/a-0/00000000000000000003.timeindex" });
  assert.notStrictEqual((await t.append(log, value)).error, 0);
  assert.strictEqual((await t.append(log, "small enough")).baseOffset, 3);
  assert.strictEqual(full.hits, 1);
  full.remove();
  await t.settle(t.store.close());
  const again = (await t.open()).get("a", 0);
  assert.strictEqual(again?.logEndOffset, 4);
  assert.strictEqual((await t.append(again, value)).baseOffset, 4);
});

test("the first lookup by time after a start opens one file of each older segment, and closes it", async ({ mock }) => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("a", 0);
  for (let timestamp = 1; timestamp <= 100; timestamp++) await t.append(log, "x".repeat(1500), { timestamp });
  for (const target of [100, "maxTimestamp"] as const) {
    await t.settle(t.store.close());
    const store = await t.open();
    const opens = mock.method(t.world.files, "openNow").mock;
    const found = new Promise<OffsetForTimestampResult>((done) => store.get("a", 0)?.offsetForTimestamp(target, done));
    assert.strictEqual((await t.settle(found)).offset, 99);
    assert(opens.callCount() < 60, `${opens.callCount()} files of 50 segments were opened`);
    assert(store.directories[0]!.context.fileCache.openCount <= 3);
  }
});
