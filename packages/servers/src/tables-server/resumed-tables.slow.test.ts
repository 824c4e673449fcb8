/** A table that continues after its topic was no table for a while, so that compaction and retention did not wait. */
import assert from "node:assert/strict";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, mock, test } from "node:test";
import { Kafka } from "@samsa/client";
import { Deadline, fetchOnce } from "@samsa/client/internals";
import { createRealWorld, silentLogger, sleep } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, type TableMetadataStore, TableService, Warehouse } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { FolderStore } from "@samsa/stores";
import { startNode } from "samsa";

const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
const remoteFolder = join(folder, "remote-storage");
const properties = {
  "log.cleaner.backoff.ms": "10",
  "log.initial.task.delay.ms": "0",
  "log.retention.check.interval.ms": "100",
  "log.retention.ms": "-1",
  "remote.log.manager.task.interval.ms": "50",
  "remote.log.storage.system.enable": "true",
  "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
  "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
  "rsm.config.storage.root": remoteFolder,
};
const node = await startNode({ logger: silentLogger, properties });
const world = createRealWorld({ logger: silentLogger });
const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
const warehouse = new Warehouse({ store: new FolderStore(world.files, folder), url: `file://${folder}`, prefix: "" });
const [admin, producer] = [kafka.admin(), kafka.producer()];

after(async () => {
  await kafka.close();
  await node.stop();
  rmSync(folder, { recursive: true, force: true });
});

const compacted = {
  "cleanup.policy": "compact",
  "segment.ms": "1",
  "min.cleanable.dirty.ratio": "0",
};
const pollIntervalMs = 50;
const compactionWarning = /Compaction has removed records.* deleted keys.*samsa tables rebuild/;

/** Writes the table of the latest rows until it has all records or its writer fails, and returns its state. */
async function writeTable(
  topic: string,
  {
    rebuild = false,
    versions = new FileMetadataStore(warehouse, topic) as TableMetadataStore,
    values = jsonOnlyValueReader,
  } = {},
) {
  const options = { world, kafka, values, commitIntervalMs: 1_000_000 };
  const tables = new TableService({ ...options, versionsOf: () => versions, committed: () => {} });
  const [found] = await admin.topics.describe([topic]);
  tables.setTopics([{ topic, topicId: found?.id ?? "", name: topic, isLed: false, isLatest: true }]);
  try {
    if (rebuild) await tables.rebuild(topic);
    await tables.loadForReader(topic);
    return (await tables.state(topic)) ?? assert.fail("the topic has no table");
  } finally {
    await tables.close();
  }
}

async function hasKey(table: string, key: string): Promise<boolean> {
  return (await readTableRows(warehouse, table)).some(({ kafka_key }) => kafka_key === key);
}

/** Resolves when compaction has removed the record at this offset. */
async function compact(topic: string, offset: number): Promise<void> {
  const set = { ...compacted, "delete.retention.ms": "0" };
  await admin.configs.alter([{ type: "topic", name: topic, set }]);
  for (let round = 0; ; round++) {
    // New records close the segment and start the next cleaning. None of them replaces another one.
    await producer.send(topic, { partition: 0, key: `filler ${round}`, value: "{}" });
    const options = { deadline: new Deadline(world.clock, 30_000), isReadCommitted: true, bytesMax: 1 << 20 };
    const { records } = await fetchOnce(kafka.cluster, { topic, partition: 0, offset }, options);
    if ((records.take()[0]?.offset ?? offset) > offset) return;
    await sleep(world.clock, pollIntervalMs);
  }
}

test("an Iceberg table warns until it is rebuilt if compaction removed a tombstone before the table read it", async () => {
  await admin.topics.create([{ name: "paused", partitions: 1 }]);
  await producer.send("paused", { key: "a", value: "{}" });
  assert.deepEqual((await writeTable("paused")).warnings, []);
  await producer.send("paused", { key: "a", value: null });
  await compact("paused", 1);
  assert.match((await writeTable("paused")).warnings.join(), compactionWarning);
  assert(await hasKey("paused", "a"));
  await admin.configs.alter([{ type: "topic", name: "paused", set: { "cleanup.policy": "delete" } }]);
  assert.deepEqual((await writeTable("paused", { rebuild: true })).warnings, []);
  assert(!(await hasKey("paused", "a")));
});

test("an Iceberg table does not warn of lost records for offset gaps from earlier compaction, transaction markers or aborted records", async () => {
  await admin.topics.create([{ name: "ordinary", partitions: 1 }]);
  for (const value of ["{}", null]) await producer.send("ordinary", { key: "a", value });
  await compact("ordinary", 1);
  await admin.configs.alter([{ type: "topic", name: "ordinary", set: { "cleanup.policy": "delete" } }]);
  assert.deepEqual((await writeTable("ordinary")).warnings, []);
  const transactional = kafka.producer({ transactionalId: "shop" });
  const aborted = transactional.transaction(async (transaction) => {
    await transaction.send("ordinary", { key: "b", value: "{}" });
    throw new Error("aborted");
  });
  await assert.rejects(aborted);
  await transactional.transaction((transaction) => transaction.send("ordinary", { key: "c", value: "{}" }));
  assert.deepEqual((await writeTable("ordinary")).warnings, []);
  assert(await hasKey("ordinary", "c"));
});

/** Fails after the first commit. */
class InterruptedVersions extends FileMetadataStore {
  override commit(...[version, change]: Parameters<TableMetadataStore["commit"]>) {
    return version.number > 1 ? Promise.reject(new Error("interrupted")) : super.commit(version, change);
  }
}

for (const [deleteRetentionMs, warns] of [
  [0, true],
  [3_600_000, false],
] as const)
  test(`an Iceberg table ${warns ? "warns" : "does not warn"} of lost tombstones if its first read is interrupted for ${warns ? "more" : "less"} than delete.retention.ms`, async () => {
    const topic = `interrupted-${deleteRetentionMs}`;
    // Each partition's share of a commit is 32 MB divided by the number of partitions.
    await admin.topics.create([{ name: topic, partitions: 40 }]);
    const large = JSON.stringify({ text: "x".repeat(900_000) });
    await producer.send(topic, { partition: 0, key: "a", value: large });
    await producer.send(topic, { partition: 0, key: "a", value: null });
    for (let partition = 1; partition < 40; partition++)
      await producer.send(topic, { partition, key: "filler", value: "{}" });
    await writeTable(topic, { versions: new InterruptedVersions(warehouse, topic) });
    await compact(topic, 1);
    const set = { "delete.retention.ms": String(deleteRetentionMs), "cleanup.policy": "delete" };
    await admin.configs.alter([{ type: "topic", name: topic, set }]);
    assert.equal(compactionWarning.test((await writeTable(topic)).warnings.join()), warns);
  });

test("an Iceberg table warns of outdated large values if compaction removes their change during its first read", async () => {
  const topic = "outdated";
  await admin.topics.create([{ name: topic, partitions: 40 }]);
  const large = "x".repeat(900_000);
  for (const [key, text] of [
    ["a", large],
    ["a", "new"],
    ["a", "__debezium_unavailable_value"],
  ] as const)
    await producer.send(topic, { partition: 0, key, value: JSON.stringify({ text }) });
  const fillers = Array.from({ length: 39 }, (_, index) => ({ partition: index + 1, key: "filler", value: "{}" }));
  await Promise.all(fillers.map((filler) => producer.send(topic, filler)));
  await writeTable(topic, { versions: new InterruptedVersions(warehouse, topic) });
  await compact(topic, 1);
  const set = { "delete.retention.ms": "3600000", "cleanup.policy": "delete" };
  await admin.configs.alter([{ type: "topic", name: topic, set }]);
  const { warnings } = await writeTable(topic);
  assert((await readTableRows(warehouse, topic)).some(({ kafka_key, text }) => kafka_key === "a" && text === large));
  assert.match(warnings.join(), /outdated large values/);
  assert.doesNotMatch((await writeTable(topic, { rebuild: true })).warnings.join(), /outdated large values/);
});

test("an Iceberg table stores the CRC of a partition's last batch if the next deletion waits for another partition", async () => {
  const topic = "waiting";
  await admin.topics.create([{ name: topic, partitions: 40 }]);
  for (const value of [JSON.stringify({ text: "x".repeat(900_000) }), "{}"])
    await producer.send(topic, { partition: 1, key: "b", value, timestamp: 1 });
  for (const value of ["{}", null]) await producer.send(topic, { partition: 0, key: "a", value });
  const fillers = Array.from({ length: 38 }, (_, index) => ({ partition: index + 2, key: "filler", value: "{}" }));
  await Promise.all(fillers.map((filler) => producer.send(topic, filler)));
  const versions = new InterruptedVersions(warehouse, topic);
  await writeTable(topic, { versions });
  assert.match((await versions.load())?.metadata.properties["samsa.leader.epoch.0"] ?? "", /^0@1@-?\d+$/);
});

test("an Iceberg table counts the records that it missed in a partition that was added while its writer was stopped", async () => {
  await admin.topics.create([{ name: "grown", partitions: 1 }]);
  await writeTable("grown");
  await admin.topics.addPartitions([{ name: "grown", partitions: 2 }]);
  const later = kafka.producer();
  for (const key of ["a", "b", "c"]) await later.send("grown", { partition: 1, key, value: "{}" });
  await admin.records.delete([{ topic: "grown", partition: 1, offset: 2 }]);
  const { rows, missedRecords, warnings } = await writeTable("grown");
  assert.deepEqual([rows, missedRecords], [1, 2]);
  assert.match(warnings.join(), /missed up to 2 records.* deleted keys/);
});

test("a deleted key stays deleted in an Iceberg table when an older transaction with that key commits after a restart", async () => {
  await admin.topics.create([{ name: "moved", partitions: 1 }]);
  await producer.send("moved", { partition: 0, key: "a", value: "{}" });
  await writeTable("moved");
  await admin.topics.addPartitions([{ name: "moved", partitions: 2 }]);
  const timestamp = Date.now();
  await kafka.producer({ transactionalId: "open" }).transaction(async (transaction) => {
    for (const key of ["a", "b"]) await transaction.send("moved", { partition: 0, key, value: "{}", timestamp });
    await kafka.producer().send("moved", { partition: 1, key: "a", value: null, timestamp: timestamp + 1 });
    assert.equal((await writeTable("moved")).rows, 0);
  });
  while (!(await hasKey("moved", "b"))) assert.deepEqual((await writeTable("moved")).warnings, []);
  assert(!(await hasKey("moved", "a")));
});

const lateWarning = /became readable after newer ones.* deleted keys/;
const tombstoneRemovals = {
  compaction: (topic: string) => compact(topic, 0),
  retention: (topic: string) => admin.records.delete([{ topic, partition: 0, offset: 1 }]),
};

for (const [cause, removeTombstone] of Object.entries(tombstoneRemovals)) {
  for (const isOlder of [true, false])
    test(`an Iceberg table created ${isOlder ? "before" : "after"} a partition was added warns that a deleted key may be back if ${cause} removed its tombstone`, async () => {
      const topic = `late-${cause}-${isOlder}`;
      await admin.topics.create([{ name: topic, partitions: 2 }]);
      if (isOlder) await writeTable(topic);
      await admin.topics.addPartitions([{ name: topic, partitions: 3 }]);
      const timestamp = Date.now() - 1000;
      await kafka.producer({ transactionalId: topic }).transaction(async (transaction) => {
        await transaction.send(topic, { partition: 1, key: "a", value: "{}", timestamp });
        await producer.send(topic, { partition: 0, key: "a", value: null });
        assert.deepEqual((await writeTable(topic)).warnings, []);
        await removeTombstone(topic);
      });
      while (!(await hasKey(topic, "a"))) await writeTable(topic);
      assert.match((await writeTable(topic)).warnings.join(), lateWarning);
    });

  for (const isAborted of [false, true])
    test(`an Iceberg table warns that a deleted key may be back if ${cause} removed its tombstone but kept an older ${isAborted ? "aborted" : "committed"} record`, async () => {
      const [topic, timestamp] = [`followed-${cause}-${isAborted}`, Date.now() - 60_000];
      await admin.topics.create([{ name: topic, partitions: 2 }]);
      await producer.send(topic, { partition: 0, key: "a", value: null });
      // An older record that follows the tombstone does not show that the search is complete, committed or not.
      const older = { partition: 0, key: "b", value: "{}", timestamp: timestamp - 1 };
      const transaction = kafka.producer({ transactionalId: topic }).transaction(async (each) => {
        await each.send(topic, older);
        if (isAborted) throw new Error("aborted");
      });
      await (isAborted ? assert.rejects(transaction) : transaction);
      await writeTable(topic);
      await removeTombstone(topic);
      await producer.send(topic, { partition: 1, key: "a", value: "{}", timestamp });
      assert.match((await writeTable(topic)).warnings.join(), lateWarning);
    });

  test(`an Iceberg table accepts an old record without a warning after ${cause} if all keys follow the default partitioner`, async () => {
    const topic = `old-${cause}`;
    await admin.topics.create([{ name: topic, partitions: 2 }]);
    assert.equal((await producer.send(topic, { key: "a", value: null })).partition, 0);
    await writeTable(topic);
    await removeTombstone(topic);
    assert.equal((await producer.send(topic, { key: "d", value: "{}", timestamp: Date.now() - 60_000 })).partition, 1);
    assert.deepEqual((await writeTable(topic)).warnings, []);
    assert(await hasKey(topic, "d"));
  });
}

/** Makes one commit, dated back by ten seconds and without the properties about late records. */
class EarlierReleaseVersions extends FileMetadataStore {
  #hasCommitted = false;

  override create(...[metadata]: Parameters<TableMetadataStore["create"]>) {
    return super.create({ ...metadata, "last-updated-ms": metadata["last-updated-ms"] - 10_000 });
  }

  override commit(...[version, change]: Parameters<TableMetadataStore["commit"]>) {
    const nowMs = change.nowMs - 10_000;
    if (this.#hasCommitted) return Promise.reject(new Error("stopped"));
    this.#hasCommitted = true;
    const updates = change.updates.map((update) => {
      if (update.action === "add-snapshot")
        return { ...update, snapshot: { ...update.snapshot, "timestamp-ms": nowMs } };
      if (update.action !== "set-properties") return update;
      const kept = Object.entries(update.updates).filter(([name]) => name.startsWith("samsa.offset."));
      return { ...update, updates: Object.fromEntries(kept) };
    });
    return super.commit(version, { ...change, updates, nowMs });
  }
}

for (const [time, aheadMs] of [
  ["past", -1000],
  ["future", 600_000],
] as const)
  test(`a key that an earlier release deleted from an Iceberg table stays deleted when an older record arrives (timestamps in the ${time})`, async () => {
    const [topic, timestamp] = [`upgraded-${time}`, Date.now() + aheadMs];
    await admin.topics.create([{ name: topic, partitions: 2 }]);
    await kafka.producer({ transactionalId: topic }).transaction(async (transaction) => {
      for (const key of ["a", "b"]) await transaction.send(topic, { partition: 0, key, value: "{}", timestamp });
      await producer.send(topic, { partition: 1, key: "a", value: null, timestamp: timestamp + 1 });
      await writeTable(topic, { versions: new EarlierReleaseVersions(warehouse, topic) });
    });
    while (!(await hasKey(topic, "b"))) assert.deepEqual((await writeTable(topic)).warnings, []);
    assert(!(await hasKey(topic, "a")));
  });

for (const [cause, ageMs, lateAgeMs, isBack] of [
  ["retention", 5000, 6000, true],
  ["retention", -600_000, -300_000, true],
  ["compaction", 5000, 6000, true],
  ["nothing", 5000, 6000, false],
] as const)
  test(`an Iceberg table of an earlier release ${isBack ? "gets" : "does not get"} a deleted key back if ${cause} removed a tombstone from the ${ageMs > 0 ? "past" : "future"} before an older record`, async () => {
    const [topic, nowMs] = [`forgotten-${cause}-${ageMs}`, Date.now()];
    await admin.topics.create([{ name: topic, partitions: 2 }]);
    await producer.send(topic, { partition: 0, key: "a", value: null, timestamp: nowMs - ageMs });
    await producer.send(topic, { partition: 0, key: "b", value: "{}", timestamp: nowMs - 9000 });
    await writeTable(topic, { versions: new EarlierReleaseVersions(warehouse, topic) });
    if (cause !== "nothing") await tombstoneRemovals[cause](topic);
    await producer.send(topic, { partition: 1, key: "a", value: "{}", timestamp: nowMs - lateAgeMs });
    await writeTable(topic);
    assert.equal(await hasKey(topic, "a"), isBack);
  });

for (const [name, configs, removed] of [
  ["is not compacted", { "delete.retention.ms": "0" }, 0],
  ["has LogAppendTime", { "message.timestamp.type": "LogAppendTime" }, 1],
] as const)
  test(`an Iceberg table of an earlier release does not warn of deleted keys if its topic ${name}`, async () => {
    const topic = `remembered-${removed}`;
    await admin.topics.create([{ name: topic, partitions: 2, configs }]);
    for (const key of ["b", "c"]) await producer.send(topic, { partition: 0, key, value: "{}" });
    await writeTable(topic, { versions: new EarlierReleaseVersions(warehouse, topic) });
    await admin.records.delete([{ topic, partition: 0, offset: removed }]);
    await producer.send(topic, { partition: 1, key: "a", value: "{}" });
    assert.deepEqual((await writeTable(topic)).warnings, []);
    assert(await hasKey(topic, "a"));
  });

test("an Iceberg table accepts an old record without a warning if no removed record can have been its key's tombstone", async () => {
  await admin.topics.create([{ name: "quiet", partitions: 1 }]);
  await writeTable("quiet");
  await admin.topics.addPartitions([{ name: "quiet", partitions: 3 }]);
  const [later, timestamp] = [kafka.producer(), Date.now() - 1000];
  await later.send("quiet", { partition: 2, key: "expired", value: "{}" });
  for (const value of ["{}", null]) await later.send("quiet", { partition: 0, key: "a", value });
  await writeTable("quiet");
  await admin.records.delete([{ topic: "quiet", partition: 2, offset: 1 }]);
  await later.send("quiet", { partition: 1, key: "b", value: "{}", timestamp });
  assert.doesNotMatch((await writeTable("quiet")).warnings.join(), lateWarning);
  assert(await hasKey("quiet", "b"));
});

/** Resolves when the records that partition 0 has now are only in remote storage. */
async function moveToRemoteStorage(topic: string): Promise<void> {
  const set = { "remote.storage.enable": "true", "local.retention.ms": "1", "segment.ms": "1" };
  await admin.configs.alter([{ type: "topic", name: topic, set }]);
  const { offset } = await producer.send(topic, { partition: 0, key: "filler", value: "{}" });
  const localStart = async () => (await admin.records.offsets([{ topic, partition: 0 }], "earliest-local"))[0];
  while (Number((await localStart())?.offset) < offset) await sleep(world.clock, pollIntervalMs);
}

test("a deleted key stays deleted in an Iceberg table when an older record arrives and the tombstone is in remote storage", async () => {
  const [topic, timestamp] = ["tiered-tombstone", Date.now() - 60_000];
  await admin.topics.create([{ name: topic, partitions: 2, configs: { "segment.ms": "1" } }]);
  for (const [index, key] of [..."bca"].entries())
    await producer.send(topic, { partition: 0, key, value: null, timestamp: timestamp + 1000 * index });
  await writeTable(topic);
  await moveToRemoteStorage(topic);
  await producer.send(topic, { partition: 1, key: "a", value: "{}", timestamp });
  assert.deepEqual((await writeTable(topic)).warnings, []);
  assert(!(await hasKey(topic, "a")));
});

test("an Iceberg table accepts a late record with a warning if the batch with its key's tombstone has a wrong CRC", async () => {
  const [topic, timestamp] = ["damaged-tombstone", Date.now() - 60_000];
  await admin.topics.create([{ name: topic, partitions: 2 }]);
  for (const [index, key] of ["b", "c", "marked", "d"].entries())
    await producer.send(topic, { partition: 0, key, value: null, timestamp: timestamp + 1000 * index });
  await writeTable(topic);
  await moveToRemoteStorage(topic);
  const [path = ""] = globSync(join(remoteFolder, `${topic}-*/0/*00-*.log`));
  writeFileSync(path, readFileSync(path, "latin1").replace("marked", "MARKED"), "latin1");
  await producer.send(topic, { partition: 1, key: "marked", value: "{}", timestamp });
  const { problem, warnings } = await writeTable(topic);
  assert.equal(problem, null);
  assert.match(warnings.join(), /deleted keys/);
  assert(await hasKey(topic, "marked"));
});

for (const isDamaged of [false, true])
  test(`an Iceberg table of an earlier release continues if the record of an old snapshot's last row is ${isDamaged ? "damaged " : ""}in remote storage`, async () => {
    const topic = `tiered-snapshot-${isDamaged}`;
    await admin.topics.create([{ name: topic, partitions: 2, configs: { "segment.ms": "1" } }]);
    for (const ageMs of [4_200_000, 0]) {
      for (const key of ["b", "d"])
        await producer.send(topic, { partition: 0, key, value: "{}", timestamp: Date.now() - ageMs });
      await writeTable(topic, { versions: new EarlierReleaseVersions(warehouse, topic) });
    }
    await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
    await moveToRemoteStorage(topic);
    if (isDamaged) for (const path of globSync(join(remoteFolder, `${topic}-*/0/*0[01]-*.log`))) rmSync(path);
    await producer.send(topic, { partition: 1, key: "a", value: "{}" });
    await writeTable(topic);
    assert(await hasKey(topic, "a"));
  });

async function startBroker(nodeId: number) {
  const directory = join(folder, `broker ${nodeId}`);
  mkdirSync(directory);
  const { clusterId } = await admin.cluster.describe();
  writeFileSync(join(directory, "meta.properties"), `version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\n`);
  return startNode({
    ...{ directory, logger: silentLogger },
    properties: {
      ...{ "node.id": String(nodeId), "process.roles": "broker", listeners: "PLAINTEXT://127.0.0.1:0" },
      "controller.quorum.voters": `1@127.0.0.1:${node.controllerPort}`,
    },
  });
}

test("a rebuild of an Iceberg table succeeds if another node commits meanwhile", async () => {
  const topic = "contested";
  await admin.topics.create([{ name: topic }]);
  await producer.send(topic, { key: "a", value: "{}" });
  class OvertakenVersions extends FileMetadataStore {
    #commit: Promise<unknown> | undefined;

    override async replace(...change: Parameters<TableMetadataStore["replace"]>) {
      this.#commit ??= writeTable(topic);
      await this.#commit;
      return super.replace(...change);
    }
  }
  assert.equal((await writeTable(topic, { rebuild: true, versions: new OvertakenVersions(warehouse, topic) })).rows, 1);
});

test("a column that could not get a wider type gets it after another node has rebuilt its Iceberg table", async (context) => {
  const topic = "widened";
  const [created] = await admin.topics.create([{ name: topic, partitions: 1 }]);
  const options = { world, kafka, values: jsonOnlyValueReader, commitIntervalMs: 1_000_000, committed: () => {} };
  const tables = new TableService({ ...options, versionsOf: () => new FileMetadataStore(warehouse, topic) });
  context.after(() => tables.close());
  tables.setTopics([{ topic, topicId: created?.id ?? "", name: topic, isLed: false, isLatest: true }]);
  const typeAfter = async (price: string) => {
    await producer.send(topic, { value: `{"price":${price}}` });
    await tables.loadForReader(topic);
    return (await tables.state(topic))?.columns.find(({ name }) => name === "price")?.type;
  };
  await typeAfter("9007199254740993");
  assert.equal(await typeAfter("1.5"), "long");
  await typeAfter("1");
  await admin.records.delete([{ topic, partition: 0, offset: 2 }]);
  await writeTable(topic, { rebuild: true });
  assert.equal(await typeAfter("2.5"), "double");
});

test("an Iceberg table in a cluster warns of lost tombstones if its rebuild outlasts delete.retention.ms", async () => {
  const topic = "rebuilt";
  await admin.topics.create([{ name: topic, partitions: 40 }]);
  for (const value of [JSON.stringify({ text: "x".repeat(900_000) }), null])
    await producer.send(topic, { partition: 0, key: "a", value });
  for (let partition = 1; partition < 40; partition++)
    await producer.send(topic, { partition, key: "filler", value: "{}" });
  await using _ = await startBroker(2);
  /** The topic's broker has not heard of the rebuild, and compacts after the first commit. */
  class SlowVersions extends FileMetadataStore {
    #commits = 0;

    override async commit(...[version, change]: Parameters<TableMetadataStore["commit"]>) {
      const committed = await super.commit(version, change);
      if (++this.#commits === 1) await compact(topic, 1);
      return committed;
    }
  }
  await writeTable(topic);
  const { warnings } = await writeTable(topic, { rebuild: true, versions: new SlowVersions(warehouse, topic) });
  assert(await hasKey(topic, "a"));
  assert.match(warnings.join(), compactionWarning);
});

test("an Iceberg table in a cluster warns of lost tombstones if the read for its first commit outlasts delete.retention.ms", async () => {
  const topic = "slow";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  await producer.send(topic, { key: "a", value: Buffer.of(0, 0, 0, 0, 1, 0) });
  // The tombstone is not in the first response.
  for (const key of "bcdef") await producer.send(topic, { key, value: JSON.stringify({ text: "x".repeat(900_000) }) });
  const { offset } = await producer.send(topic, { key: "a", value: null });
  await using _ = await startBroker(3);
  // The broker compacts while the writer waits for the schema of the first record.
  await writeTable(topic, { values: { ...jsonOnlyValueReader, load: () => compact(topic, offset) } });
  while (!(await hasKey(topic, "a"))) await sleep(world.clock, pollIntervalMs);
  assert.match((await writeTable(topic)).warnings.join(), compactionWarning);
});

test("a node that has only followed an Iceberg table warns if it must create the table again", async () => {
  const topic = "followed";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  await producer.send(topic, { key: "a", value: "{}" });
  const { topicId } = await writeTable(topic);
  await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
  const tables = new TableService({
    ...{ world, kafka, values: jsonOnlyValueReader, commitIntervalMs: 1_000_000, committed: () => {} },
    versionsOf: () => new FileMetadataStore(warehouse, topic),
  });
  await using _ = { [Symbol.asyncDispose]: () => tables.close() };
  tables.setTopics([{ topic, topicId, name: topic, isLed: false }]);
  await tables.writerOf(topic).report();
  rmSync(join(folder, topic), { recursive: true });
  await tables.writerOf(topic).catchUp();
  assert.match((await tables.state(topic))?.warnings.join() ?? "", /earlier table/);
});

test("a rebuilt Iceberg table counts the records that are deleted before its first commit", async () => {
  const topic = "expired";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  for (const key of "abcd") await producer.send(topic, { key, value: "{}" });
  await writeTable(topic);
  await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
  /** The topic's broker has not heard of the rebuild, and deletes records that the old table had. */
  class ExpiringVersions extends FileMetadataStore {
    override async replace(...change: Parameters<FileMetadataStore["replace"]>) {
      const version = await super.replace(...change);
      await admin.records.delete([{ topic, partition: 0, offset: 3 }]);
      return version;
    }
  }
  const { rows, missedRecords } = await writeTable(topic, {
    rebuild: true,
    versions: new ExpiringVersions(warehouse, topic),
  });
  assert.deepEqual({ rows, missedRecords }, { rows: 1, missedRecords: 2 });
});

test("a new Iceberg table counts the records that are deleted before its first commit", async () => {
  const topic = "stalled";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  for (const key of "abcd") await producer.send(topic, { key, value: "{}" });
  await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
  const versions = Object.assign(new FileMetadataStore(warehouse, topic), {
    commit: () => Promise.reject(new Error("interrupted")),
  });
  await writeTable(topic, { versions });
  await admin.records.delete([{ topic, partition: 0, offset: 3 }]);
  const { rows, missedRecords } = await writeTable(topic);
  assert.deepEqual({ rows, missedRecords }, { rows: 1, missedRecords: 2 });
});

test("a new Iceberg table counts the records that are deleted while its store is unavailable, also if its columns change", async () => {
  const topic = "unstored";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  for (const key of "abcd") await producer.send(topic, { key, value: "{}" });
  await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
  const versions = new FileMetadataStore(warehouse, topic);
  const outage = mock.method(versions, "check", () => Promise.reject(new Error("unavailable")));
  const tables = new TableService({
    ...{ world, kafka, values: jsonOnlyValueReader, commitIntervalMs: 1_000_000, committed: () => {} },
    versionsOf: () => versions,
  });
  await using _ = { [Symbol.asyncDispose]: () => tables.close() };
  const [found] = await admin.topics.describe([topic]);
  const table = { topic, topicId: found?.id ?? "", name: topic, isLed: true };
  tables.setTopics([table]);
  await assert.rejects(tables.loadForReader(topic), /unavailable/);
  await tables.writerOf(topic).initialOffsets;
  await admin.records.delete([{ topic, partition: 0, offset: 3 }]);
  tables.setTopics([{ ...table, listedColumns: "id long" }]);
  outage.mock.restore();
  await tables.loadForReader(topic);
  const { rows, missedRecords } = (await tables.state(topic)) ?? {};
  assert.deepEqual({ rows, missedRecords }, { rows: 1, missedRecords: 2 });
});

test("a new Iceberg table counts all deleted records of a partition whose start offset it does not know", async () => {
  const topic = "unlisted";
  await admin.topics.create([{ name: topic, partitions: 1 }]);
  const versions = Object.assign(new FileMetadataStore(warehouse, topic), {
    commit: () => Promise.reject(new Error("interrupted")),
  });
  await writeTable(topic, { versions });
  await admin.topics.addPartitions([{ name: topic, partitions: 2 }]);
  const later = kafka.producer();
  for (const key of "abc") await later.send(topic, { partition: 1, key, value: "{}" });
  await admin.records.delete([{ topic, partition: 1, offset: 2 }]);
  const { rows, missedRecords } = await writeTable(topic);
  assert.deepEqual({ rows, missedRecords }, { rows: 1, missedRecords: 2 });
});
