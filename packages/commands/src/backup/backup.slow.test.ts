/** `samsa backup` and `samsa restore` with real nodes: the restored cluster is compared with the original. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { Deadline, fetchOnce } from "@samsa/client/internals";
import { buildRecordBatch, iterateStoredBatches, readRecords, recordBatch } from "@samsa/protocol/records";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";
import { BackupClient } from "./backup-client.ts";
import { BackupLocation } from "./backup-location.ts";
import type { BackupManifest } from "./manifest.ts";
import { BackupRetentionHolds } from "./retention-holds.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-backup-"));
after(() => rmSync(directory, { recursive: true }));
const newLocation = () => mkdtempSync(join(directory, "location-"));
const smallNode = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
};
const authorizer = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const withAcls = { ...authorizer, "super.users": "User:ANONYMOUS" };

async function startCluster(
  properties: Record<string, string> = {},
  topics: Record<string, number> = {},
  options: { directory?: string } = {},
) {
  const node = await startNode({ properties: { ...smallNode, ...properties }, topics, ...options });
  const kafka = new Kafka({ brokers: node.bootstrapServers, allowAutoTopicCreation: false });
  const admin = kafka.admin();
  const producer = kafka.producer<string | null, string | null>();
  const samsa = (...args: string[]) => callCommand({ brokers: node.bootstrapServers }, args);
  /** The batches as they are stored, and the committed records. */
  async function read(topic: string, partition = 0) {
    const offsetAt = async (at: "earliest" | "latest") =>
      (await admin.records.offsets([{ topic, partition }], at))[0]?.offset ?? -1;
    const [start, end] = [await offsetAt("earliest"), await offsetAt("latest")];
    const options = {
      deadline: new Deadline(kafka.cluster.world.clock, 5000),
      isReadCommitted: true,
      bytesMax: 1 << 24,
    };
    const { bytes, aborted } = await fetchOnce(kafka.cluster, { topic, partition, offset: start }, options);
    const batches = [...iterateStoredBatches(bytes)].map((batch) => batch.bytes);
    const isAborted = (batch: Buffer) =>
      aborted.some(
        ({ producerId, firstOffset }) =>
          producerId === recordBatch.producerId(batch, 0) && firstOffset === recordBatch.baseOffset(batch, 0),
      );
    const records = batches
      .filter((batch) => !recordBatch.isControl(batch, 0) && !isAborted(batch))
      .flatMap((batch) => readRecords(batch, 0, { decompressedBytesMax: 1 << 24 }))
      .map(({ offset, key, value }) => `${offset} ${key ?? ""}=${value?.subarray(0, 40)}`);
    return { start, end, batches, records };
  }
  return {
    ...{ node, kafka, admin, producer, samsa, read },
    client: new BackupClient(kafka, { bootstrapServer: "", timeout: 5000 }),
    send: (topic: string, value: string | null, key: string | null = null) =>
      producer.send(topic, { partition: 0, key, value }),
    async json(...args: string[]) {
      const { code, output, stderr } = await samsa(...args, "--json");
      assert.equal(code, 0, stderr);
      return JSON.parse(output.toString());
    },
    async refusal(...args: string[]) {
      const { code, stderr } = await samsa(...args);
      assert.equal(code, 1, stderr);
      return stderr;
    },
    async [Symbol.asyncDispose]() {
      await kafka.close();
      await node.stop();
    },
  };
}

/** A broker that is added to the cluster. */
async function startSecondBroker({ node, admin }: Awaited<ReturnType<typeof startCluster>>) {
  const data = newLocation();
  const ids = `cluster.id=${(await admin.cluster.describe()).clusterId}\nnode.id=2\ndirectory.id=IV1MIkxgTTGZqEoyYw3rmQ`;
  writeFileSync(join(data, "meta.properties"), `version=1\n${ids}\n`);
  const properties = {
    "node.id": "2",
    "process.roles": "broker",
    listeners: "PLAINTEXT://127.0.0.1:0",
    "controller.quorum.voters": `1@127.0.0.1:${node.controllerPort}`,
  };
  return startNode({ directory: data, properties: { ...smallNode, ...properties } });
}

function recordsFiles(location: string): string[] {
  return readdirSync(location, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".log"))
    .map((name) => join(location, name));
}

/** Like a backup, but with changes that a test cannot cause in a cluster quickly. */
async function rewrite(
  kafka: Kafka,
  url: string,
  change: (manifest: BackupManifest, location: BackupLocation) => Promise<Partial<BackupManifest>>,
) {
  const location = new BackupLocation(kafka.cluster.world, url);
  const manifest = (await location.readManifest((await location.numbers()).at(-1) ?? 0)) ?? assert.fail();
  await location.writeManifest({ ...manifest, ...(await change(manifest, location)), number: manifest.number + 1 });
}

test("a restore into a new cluster brings back batches, groups, settings, users, ACLs and quotas, and pauses connectors", async () => {
  const location = newLocation();
  await using old = await startCluster({ ...withAcls, "log.retention.hours": "-1" }, { orders: 2, emptied: 1 });
  const compact = { "cleanup.policy": "compact" };
  await old.admin.topics.create([
    { name: "my-connectors", configs: compact },
    { name: "expiring", configs: { "retention.ms": "60000" } },
  ]);
  for (const value of ["a", "b", "c"]) await Promise.all([old.send("orders", value), old.send("emptied", value)]);
  await old.producer.send("expiring", { value: "old", timestamp: Date.now() - 50_000 });
  await old.admin.records.delete([
    { topic: "orders", partition: 0, offset: 1 },
    { topic: "emptied", partition: 0, offset: 3 },
  ]);
  for (const name of ["running", "stopped"])
    await old.send("my-connectors", '{"properties":{"connector.class":"x"}}', `connector-${name}`);
  await old.send("my-connectors", '{"state":"PAUSED","state.v2":"STOPPED"}', "target-state-stopped");
  await old.admin.groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 2, metadata: "kept" }]);
  await old.admin.shareGroups.alterOffsets("workers", [{ topic: "orders", partition: 0, offset: 2 }]);
  await old.admin.configs.alter([
    { type: "broker", name: "", set: { "plugin.secret": "s3cret" } },
    { type: "group", name: "workers", set: { "share.auto.offset.reset": "earliest" } },
  ]);
  await old.admin.acls.create([
    { principal: "User:mia", resourceType: "TOPIC", resourceName: "orders", operation: "READ" },
  ]);
  await old.admin.quotas.alter([{ entity: { user: "mia", clientId: null }, set: { producer_byte_rate: 1000 } }]);
  await old.json("configs", "alter", "user", "mia", "SCRAM-SHA-256=[password=secret]");
  const { timestamp } = await old.json("backup", location);
  const [described] = await old.admin.configs.describe([{ type: "broker", name: "" }]);
  assert.equal(
    described?.configs?.find(({ name }) => name === "samsa.backup.last.timestamp")?.value,
    String(Math.floor(timestamp)),
  );

  await using restored = await startCluster(withAcls);
  const result = await restored.json("restore", location);
  assert.deepEqual([result.pausedConnectors, result.pausedRetention, result.warnings], [["running"], ["expiring"], []]);
  for (const [topic, partition] of [
    ["orders", 0],
    ["orders", 1],
    ["emptied", 0],
    ["expiring", 0],
  ] as const)
    assert.deepEqual(await restored.read(topic, partition), await old.read(topic, partition), topic);
  assert.match((await restored.read("my-connectors")).records.at(-1) ?? "", /^3 target-state-running=.*PAUSED/);
  assert.deepEqual(await restored.admin.groups.offsets("billing"), await old.admin.groups.offsets("billing"));
  assert.equal((await restored.admin.shareGroups.offsets("workers"))[0]?.startOffset, 2);
  assert.deepEqual(await restored.admin.acls.list(), await old.admin.acls.list());
  assert.deepEqual(await restored.admin.quotas.describe(), await old.admin.quotas.describe());
  const [before, now] = [await old.client.exportMetadata(1), await restored.client.exportMetadata(1)];
  assert.deepEqual([now.credentials.length, now.credentials, now.settings], [1, before.credentials, before.settings]);
  assert.deepEqual(
    now.topics.find(({ name }) => name === "orders")?.configs,
    { "retention.ms": "-1" },
    "the old default",
  );
  // With the old producer's id and sequence number, this record would count as a duplicate.
  await restored.send("expiring", "new");
  assert.deepEqual((await restored.read("expiring")).records, ["0 =old", "1 =new"]);
  assert.match(
    await restored.refusal("restore", location),
    /these topics already exist: emptied, expiring, my-connectors, orders/,
  );
  assert.match(await restored.refusal("backup", location, "--keep", "1"), /has the backups of cluster/);
});

test("a backup taken under load restores each transaction completely or not at all", async () => {
  const location = newLocation();
  await using old = await startCluster({}, { left: 1, "right-offsets": 1, open: 1 });
  const finish = Promise.withResolvers<void>();
  const written = Promise.withResolvers<void>();
  const hanging = old.kafka.producer({ transactionalId: "hanging" }).transaction(async (transaction) => {
    await transaction.send("open", { value: "never committed" });
    written.resolve();
    await finish.promise;
  });
  await written.promise;
  await old.send("open", "behind the open transaction");
  let isRunning = true;
  const load = ["a", "b", "c"].map(async (transactionalId) => {
    const producer = old.kafka.producer({ transactionalId });
    for (let count = 0; isRunning; count++)
      await producer.transaction(async (transaction) => {
        for (const topic of ["left", "right-offsets"])
          await transaction.send(topic, { key: transactionalId, value: String(count) });
      });
  });
  // The end of this topic is read earlier than that of the other.
  await old.admin.configs.alter([{ type: "topic", name: "right-offsets", set: { "cleanup.policy": "compact" } }]);
  for (let count = 0; count < 3; count++) await old.json("backup", location);
  isRunning = false;
  finish.resolve();
  await Promise.all([hanging, ...load]);

  await using restored = await startCluster({}, { other: 1 });
  await restored.send("other", "from a producer with an id that the backup has, too");
  for (const backup of ["1", "2", "3"]) {
    await restored.admin.topics.delete(["left", "right-offsets", "open"]);
    await restored.json("restore", location, "--backup", backup);
    const values = async (topic: string) =>
      (await restored.read(topic)).records.map((text) => text.split(" ")[1]).toSorted();
    assert.deepEqual(await values("left"), await values("right-offsets"));
    if (backup === "3") assert.notDeepEqual(await values("left"), []);
  }
  const [restoredBatch = assert.fail()] = (await restored.read("open")).batches;
  assert.ok(recordBatch.producerId(restoredBatch, 0) >= 2 ** 52, "the id was in use");
  await restored.send("open", "new");
  assert.deepEqual((await restored.read("open")).records, ["1 =behind the open transaction", "3 =new"]);
});

test("a later backup copies only new records, unless the topic was recreated or truncated, or is compacted", async () => {
  const location = newLocation();
  await using old = await startCluster({}, { grown: 1, recreated: 1, diverged: 1, expired: 1, deleted: 1 });
  await old.admin.topics.create([{ name: "state", configs: { "cleanup.policy": "compact" } }]);
  const large = "x".repeat(300_000);
  const topics = ["grown", "recreated", "diverged", "expired", "state"];
  for (const topic of [...topics, "deleted"]) await old.send(topic, large, "key");
  await old.json("backup", location);
  assert.equal((await old.json("backup", location)).copiedBytes, 0);
  await old.send("grown", "second");
  assert.ok((await old.json("backup", location)).copiedBytes < 200);
  await rewrite(old.kafka, location, async (manifest) => ({
    topics: manifest.topics.map((topic) =>
      topic.name === "diverged"
        ? { ...topic, partitions: topic.partitions.map((each) => ({ ...each, lastBatch: "another" })) }
        : topic,
    ),
  }));
  await old.admin.topics.delete(["recreated", "deleted"]);
  await old.admin.topics.create([{ name: "recreated" }]);
  for (const topic of topics) for (const value of ["later", null]) await old.send(topic, value, "key");
  await old.admin.records.delete([{ topic: "expired", partition: 0, offset: 2 }]);
  const { warnings, copiedBytes } = await old.json("backup", location);
  assert.deepEqual(warnings.toSorted(), [
    "diverged-0 is copied again, because its log has diverged from the last backup.",
    "expired-0: offsets 1 to 1 were deleted since the last backup, so no backup contains them.",
  ]);
  assert.equal(Math.round(copiedBytes / large.length), 2, "diverged and state");

  assert.match(await old.refusal("restore", location, "--topics", "deleted"), /Backup 5 does not have deleted/);
  await old.json("restore", location, "--topics", "deleted", "--backup", "3");
  assert.equal((await old.read("deleted")).end, 1);
  await old.admin.topics.delete(["deleted"]);
  assert.equal((await old.json("backup", location, "--keep", "1")).deletedBackups, 5);
  assert.equal(recordsFiles(location).length, 6, "two objects of grown, and one of each other topic");
  await using restored = await startCluster();
  await restored.json("restore", location);
  for (const topic of topics) assert.deepEqual(await restored.read(topic), await old.read(topic), topic);
});

test("samsa backup --full reuses no object, also if the manifest of a damaged backup was deleted", async () => {
  await using cluster = await startCluster({}, { orders: 1 });
  await cluster.send("orders", "a book");
  const location = newLocation();
  const { sizeInBytes } = await cluster.json("backup", location);
  rmSync(join(location, "manifests"), { recursive: true });
  assert.equal((await cluster.json("backup", location, "--full")).copiedBytes, sizeInBytes);
});

test("samsa restore --as leaves the groups and the open transaction of the original topic unchanged", async () => {
  await using cluster = await startCluster({}, { orders: 1 });
  const { kafka, admin } = cluster;
  const location = newLocation();
  const producer = kafka.producer({ transactionalId: "shop" });
  const commit = (offset: number) => admin.groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset }]);
  await producer.transaction((transaction) => transaction.send("orders", { value: "committed" }));
  await commit(1);
  await producer.transaction(async (transaction) => {
    await transaction.send("orders", { value: "open" });
    await cluster.json("backup", location);
    await commit(2);
    const restored = await cluster.json("restore", location, "--topics", "orders", "--as", "copy");
    assert.deepEqual([restored.abortedTransactions, restored.groups], [1, []]);
    assert.equal(restored.savedOffsets[0].offsets[0].offset, 1);
    await transaction.send("copy", { value: "later" });
  });
  await producer.transaction((transaction) => transaction.send("orders", { value: "last" }));
  const values = async (topic: string) => {
    const all: string[] = [];
    const options = { topics: topic, from: "earliest", until: "end", isolation: "read_committed" } as const;
    for await (const { value } of kafka.consumer(options)) all.push(String(value));
    return all;
  };
  assert.deepEqual(await values("copy"), ["committed", "later"]);
  assert.deepEqual((await values("orders")).slice(0, 2), ["committed", "open"]);
  const offsets = await admin.groups.offsets("billing");
  assert.deepEqual(
    offsets.map(({ topic, offset }) => [topic, offset]),
    [["orders", 2]],
  );
});

test("samsa backup warns of a truncated log, and refuses to overwrite backups from a wiped cluster", async () => {
  const [location, data] = [newLocation(), newLocation()];
  let firstBatchBytes: number;
  {
    await using old = await startCluster({}, { orders: 1 }, { directory: data });
    for (const value of ["a", "b", "c"]) await old.send("orders", value);
    firstBatchBytes = (await old.read("orders")).batches[0]?.length ?? 0;
    await old.json("backup", location);
  }
  truncateSync(join(data, "orders-0/00000000000000000000.log"), firstBatchBytes);
  {
    await using truncated = await startCluster({}, {}, { directory: data });
    await truncated.send("orders", "d");
    assert.deepEqual((await truncated.json("backup", location)).warnings, [
      "orders-0 has lost records: it ends at offset 2, and ended at 3 in the last backup.",
    ]);
  }
  const empty = newLocation();
  renameSync(join(data, "meta.properties"), join(data, "old.properties"));
  const clusterId = /^cluster.id=(.*)$/m.exec(readFileSync(join(data, "old.properties"), "utf8"))?.[1];
  writeFileSync(join(empty, "meta.properties"), `version=1\ncluster.id=${clusterId}\nnode.id=1\n`);
  await using replaced = await startCluster({}, { orders: 1 }, { directory: empty });
  assert.equal((await replaced.admin.cluster.describe()).clusterId, clusterId);
  assert.match(await replaced.refusal("backup", location, "--keep", "1"), /has none of the topics of backup 2/);
  await replaced.admin.topics.delete(["orders"]);
  await replaced.json("restore", location);
  assert.deepEqual((await replaced.read("orders")).records, ["0 =a", "1 =d"]);
  await replaced.json("backup", location, "--force");
  await replaced.json("backup", location);
});

test("a backup fails while a partition of __consumer_offsets or __transaction_state has no leader", async () => {
  await using cluster = await startCluster({}, { orders: 1 });
  const second = await startSecondBroker(cluster);
  const names = ["__consumer_offsets", "__transaction_state"];
  await cluster.admin.topics.create(names.map((name) => ({ name, assignments: [[2]] })));
  await cluster.admin.groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }]);
  assert.equal((await cluster.json("backup", newLocation())).groups, 1);
  await second.stop();
  while ((await cluster.client.brokers()).length > 1);
  assert.match(
    await cluster.refusal("backup", newLocation(), "--timeout", "2400"),
    /__consumer_offsets-0 has no leader/,
  );
  const { coordinatorTopics } = await cluster.client.exportMetadata(1);
  assert.deepEqual(coordinatorTopics.map(({ name }) => name).toSorted(), names);
});

test("samsa restore refuses a damaged or unfinished backup before it writes anything, and names the faulty object", async () => {
  const location = newLocation();
  await using cluster = await startCluster({}, { orders: 1 });
  await cluster.send("orders", "a");
  await cluster.json("backup", location);
  const [object = ""] = recordsFiles(location);
  const manifest = join(location, "manifests/0000000001.jsonl");
  rmSync(object);
  assert.match((await cluster.json("backup", location)).warnings[0], /orders-0 is copied again, because .* is missing/);
  await cluster.admin.topics.delete(["orders"]);
  const refusal = (...args: string[]) => cluster.refusal("restore", location, ...args);
  assert.ok((await refusal("--backup", "1")).includes(`${object}, with records of orders, is missing`));
  const [second = ""] = recordsFiles(location);
  const bytes = readFileSync(second);
  writeFileSync(second, bytes.subarray(1));
  assert.ok((await refusal()).includes(`${second}, with records of orders, does not have the expected size`));
  writeFileSync(second, bytes.fill(1, 0, 1));
  assert.match(await refusal("--check"), /has a wrong checksum/);
  const text = readFileSync(manifest, "utf8");
  writeFileSync(manifest, text.replace("orders", "ordens"));
  assert.ok((await refusal("--backup", "1")).includes(`${manifest} has a wrong checksum`));
  writeFileSync(manifest, text.replace('"format":1', '"format":2'));
  assert.match(await refusal("--backup", "1"), /has backup format 2, and this Samsa reads format 1/);
  renameSync(join(location, "manifests"), join(location, "moved"));
  assert.ok((await refusal()).includes(`${manifest} is missing`));
  assert.deepEqual(await cluster.admin.topics.list(), []);
});

test("topics of an interrupted restore stay unavailable until the restore is repeated", async () => {
  const location = newLocation();
  await using cluster = await startCluster({}, { far: 1 });
  await cluster.json("backup", location);
  await cluster.admin.topics.delete(["far"]);
  const far = 5_000_000_000;
  await rewrite(cluster.kafka, location, async (manifest, store) => {
    const [topic = assert.fail()] = manifest.topics;
    const batch = buildRecordBatch({
      baseOffset: far,
      records: [{ timestamp: Date.now(), key: null, value: Buffer.from("a") }],
    });
    const objects = [
      await store.writeRecords(manifest, { topicId: topic.id, partition: 0, endOffset: far + 1 }, batch),
    ];
    const topics = [{ ...topic, partitions: [{ startOffset: far - 5, endOffset: far + 9, lastBatch: "", objects }] }];
    return { topics, quotas: [{ entity: { user: "mia" }, values: { "refused.at.the.end": 1 } }] };
  });
  assert.match(await cluster.refusal("restore", location), /The restore is not finished/);
  const [closed] = await cluster.kafka
    .admin({ brokerTimeoutMs: 50 })
    .records.offsets([{ topic: "far", partition: 0 }], "latest");
  assert.equal(closed?.error?.code, "REPLICA_NOT_AVAILABLE");
  assert.match((await cluster.json("backup", newLocation())).warnings[0], /far is left out/);
  await cluster.json("restore", location, "--topics", "far");
  await cluster.send("far", "b");
  const { start, records } = await cluster.read("far");
  assert.deepEqual([start, records], [far - 5, [`${far} =a`, `${far + 9} =b`]]);
});

test("samsa restore --topics also restores schemas, and is refused if the cluster uses their ids for other schemas", async () => {
  const location = newLocation();
  await using cluster = await startCluster({}, { orders: 1 });
  const register = async (subject: string, type: string) => {
    await cluster.admin.topics.delete(["_schemas"]);
    await cluster.admin.topics.create([{ name: "_schemas", configs: { "cleanup.policy": "compact" } }]);
    const key = JSON.stringify({ keytype: "SCHEMA", subject, version: 1, magic: 1 });
    await cluster.send(
      "_schemas",
      JSON.stringify({ subject, version: 1, id: 1, schema: `"${type}"`, deleted: false }),
      key,
    );
  };
  await register("orders-value", "string");
  await cluster.json("backup", location);
  await cluster.admin.topics.delete(["orders", "_schemas"]);
  assert.deepEqual((await cluster.json("restore", location, "--topics", "orders")).topics, ["_schemas", "orders"]);
  await cluster.admin.topics.delete(["orders"]);
  await register("other-value", "long");
  assert.match(await cluster.refusal("restore", location, "--topics", "orders"), /id 1 was version 1 of orders-value/);
  await register("other-value", "string");
  await cluster.json("restore", location, "--topics", "orders");
  assert.ok((await cluster.read("_schemas")).records.some((text) => text.includes("orders-value")));
  // The subject is deleted for good together with its topic.
  await cluster.json("backup", location);
  const key = JSON.stringify({ keytype: "SCHEMA", subject: "orders-value", version: 1, magic: 1 });
  await cluster.send("_schemas", null, key);
  await cluster.admin.topics.delete(["orders"]);
  await cluster.json("restore", location, "--topics", "orders");
  const { records } = await cluster.read("_schemas");
  assert.match(records.findLast((text) => text.includes("orders-value")) ?? "", /orders-value.*=\{/);
});

test("a concurrent backup is refused", async () => {
  const location = newLocation();
  await using cluster = await startCluster({}, { orders: 1 });
  await cluster.send("orders", "a");
  await cluster.json("backup", location);
  const store = new BackupLocation(cluster.kafka.cluster.world, location);
  const manifest = (await store.readManifest(1)) ?? assert.fail();
  await assert.rejects(store.writeManifest({ ...manifest, id: "another" }), /Another backup/);
  await cluster.json("backup", location, "--keep", "1");
  await assert.rejects(store.writeManifest({ ...manifest, id: "late" }), /Another backup/);
  assert.deepEqual(await store.numbers(), [2]);
});

test("a running backup postpones the compaction of a topic until it releases its retention hold", async () => {
  await using cluster = await startCluster({ "log.cleaner.backoff.ms": "5" });
  const configs = { "cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0" };
  const holds = new BackupRetentionHolds(cluster.client, "AAAAAAAAAAAAAAAAAAAAAQ");
  holds.pendingTopics = new Set(["pending"]);
  await holds.renew();
  // A replica that moves to a broker is also created after the hold.
  await cluster.admin.topics.create(["pending", "copied"].map((name) => ({ name, configs })));
  const firstOffset = async (topic: string) => Number.parseInt((await cluster.read(topic)).records[0] ?? "0", 10);
  for (let round = 0; round < 3; round++) {
    const before = await firstOffset("copied");
    while ((await firstOffset("copied")) <= before)
      for (const topic of ["copied", "pending"]) await cluster.send(topic, "value", "key");
  }
  assert.equal(await firstOffset("pending"), 0);
  await holds.release();
  while ((await firstOffset("pending")) === 0);
});

test("a restore fails when the free disk space is below samsa.disk.reserve.bytes", async () => {
  const location = newLocation();
  await using old = await startCluster({}, { orders: 1 });
  await old.send("orders", "a");
  await old.json("backup", location);
  await using full = await startCluster({ "samsa.disk.reserve.bytes": String(2 ** 50) });
  assert.match(await full.refusal("restore", location), /disk is full.*not finished/s);
});

test("a backup fails instead of omitting a topic that the backup's user is not authorized to describe", async () => {
  await using cluster = await startCluster({ ...authorizer, "allow.everyone.if.no.acl.found": "true" }, { hidden: 1 });
  await cluster.admin.acls.create([
    { principal: "User:mia", resourceType: "TOPIC", resourceName: "hidden", operation: "ALL" },
  ]);
  assert.match(await cluster.refusal("backup", newLocation()), /hidden.*TOPIC_AUTHORIZATION_FAILED/);
});

test("followers stay in sync while a compacted partition that needs several fetches is restored", async () => {
  const url = newLocation();
  await using cluster = await startCluster();
  await using _second = await startSecondBroker(cluster);
  await cluster.admin.topics.create([
    { name: "t", assignments: [[1, 2]], configs: { "cleanup.policy": "compact", "min.insync.replicas": "2" } },
  ]);
  await cluster.json("backup", url);
  const records = [{ timestamp: Date.now(), key: Buffer.from("k"), value: Buffer.alloc(600_000) }];
  const batches = Buffer.concat([0, 10, 20].map((baseOffset) => buildRecordBatch({ records, baseOffset })));
  await rewrite(cluster.kafka, url, async (manifest, location) => {
    const topic = manifest.topics[0] ?? assert.fail();
    const object = await location.writeRecords(manifest, { topicId: topic.id, partition: 0, endOffset: 21 }, batches);
    const partitions = [{ startOffset: 0, endOffset: 21, lastBatch: "", objects: [object] }];
    return { topics: [{ ...topic, name: "compacted", partitions }] };
  });
  await cluster.json("restore", url, "--timeout", "5000");
  const restored = (await cluster.admin.topics.list()).find(({ name }) => name === "compacted");
  assert.equal(restored?.partitions[0]?.inSyncReplicas.length, 2);
  assert.equal((await cluster.read("compacted")).batches.length, 3);
});

test("a backup that cannot fill an Iceberg table again fails and deletes no older one, unless that is confirmed", async () => {
  await using source = await startCluster();
  const location = newLocation();
  await source.admin.topics.create([{ name: "orders", partitions: 1, configs: { "samsa.table.name": "orders" } }]);
  for (const value of ["old", "new"]) await source.send("orders", value);
  assert.deepEqual((await source.json("backup", location)).unsavedTables, []);
  await source.samsa("delete-records", "orders:0:1");
  assert.match(await source.refusal("backup", location, "--keep", "1"), /Backup 2 .* is incomplete.*: orders\./);
  const confirmed = await source.json("backup", location, "--keep", "1", "--without-tables");
  assert.deepEqual([confirmed.unsavedTables, confirmed.deletedBackups], [["orders"], 2]);
  await using target = await startCluster();
  const { output, stderr } = await target.samsa("restore", location);
  assert.match(`${output}${stderr}`, /lacks the older rows of the Iceberg tables.*: orders\./);
});
