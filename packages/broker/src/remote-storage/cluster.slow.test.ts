/** Tiered topics in a cluster: any broker leads, copies and reads them, and replicas begin behind the store. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { simulatedHostName } from "../simulated/index.ts";
import { TieredCluster, tieredConfigs } from "./test-tiered-cluster.ts";

test("each new leader reads the remote segments of earlier leaders and continues to copy segments to remote storage", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    for (let round = 0; round < 4; round++) {
      await t.send(100);
      const { length } = t.sent;
      await t.until(async () => (await t.offset("latest-tiered")) > length - 50);
      const { leader } = t;
      t.cluster.kill(leader);
      await t.until(() => t.leader !== leader && t.leader >= 0);
      await t.readAll();
      await t.cluster.start([leader]);
      await t.until(() => t.cluster.isWhole);
    }
  });
});

test("a replica that was offline for long or lost its disk starts its local log after the last remote segment", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    await t.send(50);
    const { leader } = t;
    const [away = 0, lost = 0] = t.cluster.ids.filter((id) => id !== leader);
    const restartBehind = async (id: number): Promise<void> => {
      await t.until(async () => (await t.offset("earliest-local")) > t.sent.length - 100);
      await t.cluster.start([id]);
      await t.until(() => t.cluster.isWhole);
      const replica = t.replica(id);
      assert.equal(replica?.logStartOffset, 0);
      assert((replica?.localStartOffset ?? 0) > t.sent.length - 100, String(replica?.localStartOffset));
    };
    t.cluster.kill(away);
    await t.send(200);
    await restartBehind(away);
    t.cluster.kill(lost);
    t.cluster.loseDisk(lost);
    await t.send(100);
    await restartBehind(lost);
    t.cluster.kill(leader);
    await t.until(() => t.leader !== leader && t.leader >= 0);
    await t.readAll();
  });
});

test("a segment copy that a killed leader left unfinished is removed and repeated by the next leader", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    let isStuck = false;
    t.bucket.faultOf = ({ kind, key }) => {
      if (kind !== "put" || !key.endsWith(".indexes") || isStuck) return undefined;
      isStuck = true;
      return "late";
    };
    await t.send(100);
    await t.until(() => isStuck);
    const { leader } = t;
    const begun = t.segments;
    assert.equal(begun.length, 1);
    t.cluster.kill(leader);
    await t.until(() => t.leader !== leader && t.leader >= 0);
    await t.until(async () => (await t.offset("latest-tiered")) > 50);
    await t.until(() => !t.bucket.objects.has(begun[0] ?? ""));
    assertWhole(t.segments);
    await t.readAll();
  });
});

/** Each segment has three objects, and each offset is in one segment. */
function assertWhole(segments: readonly string[]): void {
  const starts = segments.map((key) => key.replace(/^.*\/(\d+)-.*$/, "$1"));
  assert.equal(starts.length, 3 * new Set(starts).size, segments.join("\n"));
}

test("a topic's segments are copied to remote storage although the object store rejects the topic manifest", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    t.bucket.faultOf = ({ key }) => (/\d{20}-/.test(key) ? undefined : "refused");
    await t.send(200);
    await t.until(async () => (await t.offset("latest-tiered")) > 150);
  });
});

test("a cluster removes a deleted topic's remote objects, and keeps __remote_log_metadata while a tiered topic exists", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    await t.send(100);
    await t.until(() => t.segments.length >= 9);
    const { topics } = t.kafka.admin();
    const [described] = await topics.describe(["__remote_log_metadata"]);
    assert.equal(described?.partitions?.[0]?.replicas.length, 3);
    const [refused] = await topics.delete(["__remote_log_metadata"]);
    assert.match(refused?.error?.message ?? "", /orders uses remote storage/);
    let refusals = 0;
    t.bucket.faultOf = ({ kind }) => (kind === "delete" && refusals++ < 5 ? "refused" : undefined);
    await topics.delete(["orders"]);
    const left = () => [...t.bucket.objects.keys()].filter((key) => !key.startsWith("samsa-brokers/"));
    await t.until(() => left().length === 0);
  });
});

test("retention and record deletion on a tiered partition's leader raise the log start offset of all replicas", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    await t.send(200);
    await t.until(async () => (await t.offset("latest-tiered")) > 150);
    const before = t.segments.length;
    await t.kafka.admin().records.delete([{ topic: "orders", partition: 0, offset: 100 }]);
    const starts = () => t.cluster.ids.map((id) => t.replica(id)?.logStartOffset);
    await t.until(() => starts().every((start) => start === 100));
    await t.until(() => t.segments.length < before * 0.7);
    await t.kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "retention.bytes": "8000" } }]);
    await t.until(() => starts().every((start = 0) => start > 100 && start === starts()[0]));
  });
});

test("with follower.fetch.last.tiered.offset.enable, a new replica fetches only records that are not in remote storage", async () => {
  const t = new TieredCluster({ "follower.fetch.last.tiered.offset.enable": "true" });
  await t.run(async () => {
    const set = { "local.retention.bytes": "-1" };
    await t.kafka.admin().configs.alter([{ type: "topic", name: "orders", set }]);
    await t.send(200);
    await t.until(async () => (await t.offset("latest-tiered")) > 150);
    const [id = 0] = t.cluster.ids.filter((each) => each !== t.leader);
    t.cluster.kill(id);
    t.cluster.loseDisk(id);
    await t.cluster.start([id]);
    await t.until(() => t.cluster.isWhole);
    assert.equal(await t.offset("earliest-local"), 0);
    assert((t.replica(id)?.localStartOffset ?? 0) > 150);
    assert.equal(t.replica(id)?.logStartOffset, 0);
  });
});

test("all partitions are copied to remote storage in one task interval, even if they exceed the concurrency limit", async () => {
  const t = new TieredCluster({
    "remote.log.manager.copier.thread.pool.size": "2",
    "remote.log.manager.task.interval.ms": "5000",
  });
  await t.run(async () => {
    await t.kafka
      .admin()
      .topics.create([{ name: "many", partitions: 20, replicationFactor: 1, configs: tieredConfigs }]);
    const producer = t.kafka.producer();
    const partitions = Array.from({ length: 20 }, (_, partition) => partition);
    for (let index = 0; index < 60; index++)
      await Promise.all(partitions.map((partition) => producer.send("many", { value: "v".repeat(100), partition })));
    const { clock } = t.simulation.world("client");
    await t.until(() => t.segments.length > 0);
    const startMs = clock.monotonicMs();
    const copied = () => new Set(t.segments.map((key) => key.replace(/\/[^/]*$/, ""))).size;
    await t.until(() => copied() === 20);
    assert(clock.monotonicMs() - startMs < 7000, String(clock.monotonicMs() - startMs));
  });
});

test("after an unclean election, only remote segments in the new leader's epoch history are read, copied and kept", async () => {
  const t = new TieredCluster({}, { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] });
  await t.run(async () => {
    const set = { "unclean.leader.election.enable": "true", "min.insync.replicas": "1" };
    await t.kafka.admin().configs.alter([{ type: "topic", name: "orders", set }]);
    await t.send(150);
    const behind = 3;
    t.cluster.kill(behind);
    const had = t.sent.length;
    await t.send(150);
    await t.until(async () => (await t.offset("latest-tiered")) > 250);
    t.cluster.kill(1);
    t.cluster.kill(2);
    await t.until(() => t.leader !== 1 && t.leader !== 2);
    await t.cluster.start([behind]);
    await t.until(() => t.leader === behind);
    t.sent.length = had;
    await t.send(100);
    await t.readAll();
    await t.cluster.start([1, 2]);
    await t.until(() => t.cluster.isWhole);
    await t.until(async () => (await t.offset("latest-tiered")) > 200);
    t.cluster.kill(behind);
    await t.until(() => t.leader === 1 || t.leader === 2);
    await t.readAll();
  });
});

test("a topic is recovered from remote storage on new brokers after all disks are lost", async () => {
  // The broker that gets the request is not the active controller.
  const t = new TieredCluster({}, { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] });
  await t.run(async () => {
    await t.send(200);
    await t.until(async () => (await t.offset("latest-tiered")) > 150);
    const copied = await t.loseAndRecover();
    t.sent.splice(copied);
    await t.send(10);
    await t.readAll();
  });
});

test("a follower of a topic recovered from remote storage does not confuse new and old producers with the same ids", async () => {
  const t = new TieredCluster({}, { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] });
  await t.run(async () => {
    // The only batch of each producer has the sequence number 0.
    for (let count = 0; count < 30; count++) await t.send(1);
    await t.until(async () => (await t.offset("latest-tiered")) > 0);
    const copied = await t.loseAndRecover();
    await t.kafka.admin().partitions.reassign([{ topic: "orders", partition: 0, replicas: [1, 2, 3] }]);
    await t.until(() => t.cluster.isWhole && [1, 2, 3].every((id) => t.replica(id)?.localStartOffset === copied));
    const { leader } = t;
    t.cluster.kill(leader);
    await t.until(() => t.leader !== leader && t.leader >= 0);
    assert.equal((await t.kafka.producer().send("orders", { value: "next" })).offset, copied);
  });
});

test("a segment upload waits for a backup of _schemas, and for two minutes if that backup keeps failing", async () => {
  const t = new TieredCluster(
    { "remote.log.manager.task.interval.ms": "2000" },
    { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] },
  );
  await t.run(async () => {
    await t.until(() => t.leader >= 0);
    const other = (t.leader % 3) + 1;
    const assignments = [[other]];
    await t.kafka.admin().topics.create([{ name: "_schemas", assignments, configs: { "cleanup.policy": "compact" } }]);
    const producer = t.kafka.producer();
    for (const [key, value] of [
      ["a", "1"],
      ["b", "2"],
      ["c", "3"],
      ["a", "4"],
      ["b", null],
    ] as const)
      await producer.send("_schemas", { key, value });
    const saved = () => [...t.bucket.objects].filter(([key]) => key.startsWith("samsa-schemas/"));
    let failures = 3;
    t.bucket.faultOf = ({ kind, key }) => {
      if (key.startsWith("samsa-schemas/")) return failures-- > 0 ? "refused" : undefined;
      if (kind === "put" && key.endsWith(".log")) assert.equal(saved().length, 1);
      return undefined;
    };
    await t.send(30);
    await t.until(async () => (await t.offset("latest-tiered")) > 0);
    const records = [
      { key: "c", value: "3" },
      { key: "a", value: "4" },
    ];
    assert.deepEqual(JSON.parse(String(saved()[0]?.[1])).records, records);

    t.cluster.kill(other);
    const { clock } = t.simulation.world("client");
    const killedMs = clock.monotonicMs();
    await t.send(30);
    await t.until(() => t.segments.length > 3);
    assert(clock.monotonicMs() - killedMs >= 120_000);
  });
});

test("no record is lost when tiered storage is enabled again while its remote segments are being deleted", async () => {
  const t = new TieredCluster();
  await t.run(async () => {
    const alter = (set: Record<string, string>) =>
      t.kafka.admin().configs.alter([{ type: "topic", name: "orders", set }]);
    await alter({ "local.retention.bytes": "-1" });
    await t.send(100);
    await t.until(() => t.segments.length >= 9);
    await alter({ "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" });
    await t.until(() => t.segments.length < 9);
    await alter({ "remote.storage.enable": "true", "local.retention.bytes": "1" });
    await t.until(() => t.cluster.ids.every((id) => (t.replica(id)?.localStartOffset ?? 0) > 50));
    await t.readAll();
    const fences = new Set<string>();
    for await (const { headers } of t.kafka.consumer({ topics: "__remote_log_metadata", from: "earliest" })) {
      if (headers["samsa.fence"]?.length) fences.add(String(headers["samsa.fence"]));
      if (fences.size === 3) break;
    }
  });
});

test("a new leader with outdated remote log metadata does not report a deleted remote segment as corrupt", async () => {
  const nodes = { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] } as const;
  const t = new TieredCluster({}, nodes, { partitions: 1, replicationFactor: 1 });
  await t.run(async () => {
    const admin = t.kafka.admin();
    await t.send(100);
    await t.until(() => t.cluster.ids.slice(0, 3).every((id) => (t.replica(id)?.localStartOffset ?? 0) > 50));
    const ofMetadata = t.cluster.inspect(4)?.image.topics.topic("__remote_log_metadata")?.partitions.get(0)?.leader;
    const replicas = [1, 2, 3].filter((id) => id !== ofMetadata);
    await admin.partitions.reassign([{ topic: "orders", partition: 0, replicas }]);
    await t.until(() => t.replica(ofMetadata ?? 0) === undefined && replicas.includes(t.leader));
    const { leader } = t;
    const next = replicas.find((id) => id !== leader) ?? 0;
    const { network } = t.simulation;
    for (const other of [leader, ofMetadata ?? 0]) network.partition(simulatedHostName(next), simulatedHostName(other));
    const [first = ""] = t.segments;
    await admin.configs.alter([{ type: "topic", name: "orders", set: { "retention.bytes": "8000" } }]);
    await t.until(() => !t.bucket.objects.has(first));
    await admin.configs.alter([{ type: "topic", name: "orders", set: { "retention.bytes": "-1" } }]);
    t.cluster.kill(leader);
    await t.until(() => t.replica(next)?.isLeader === true);
    assert.equal(t.replica(next)?.logStartOffset, 0);
    t.simulation.world("client").clock.setTimer(3000, () => network.healAll());
    const consumer = t.kafka.consumer({ partitions: [{ topic: "orders", partition: 0, offset: 0 }], from: "earliest" });
    const { value } = await consumer[Symbol.asyncIterator]().next();
    assert((value?.offset ?? 0) > 0);
  });
});

test("local retention stops at the gap of a follower, which hides aborted records after another restart", async () => {
  const t = new TieredCluster(
    // The cleaner would checkpoint the recovery points.
    { "log.cleaner.backoff.ms": "600000", "transaction.state.log.num.partitions": "1" },
    3,
    { partitions: 1 },
  );
  await t.run(async () => {
    const { cluster, kafka, simulation } = t;
    const host = simulatedHostName(1);
    const segment = "/data/paid-0/00000000000000000002.log";
    const configs = {
      "remote.storage.enable": "true",
      "internal.segment.bytes": "2048",
      "local.retention.ms": "15000",
      "min.insync.replicas": "2",
    };
    const admin = kafka.admin();
    await admin.topics.create([{ name: "paid", assignments: [[2, 1]], configs }]);
    const producer = kafka.producer();
    const aborted = kafka.producer({ transactionalId: "payer" }).transaction(async (transaction) => {
      transaction.send("paid", { value: "aborted".padEnd(900) });
      await t.until(
        () => simulation.files(host).content("/data/paid-0/00000000000000000000.log")?.includes("aborted") === true,
      );
      for (let count = 0; count < 5; count++) await producer.send("paid", { value: "kept".padEnd(900) });
      throw new Error("abort");
    });
    await assert.rejects(aborted, /abort/);
    await t.until(
      () => simulation.files(host).content("/data/replication-offset-checkpoint")?.includes("paid 0 7") === true,
    );
    await t.until(() => t.segments.length >= 6);
    for (const id of [1, 2]) cluster.kill(id);
    (await simulation.restart(host).files.open(segment, "write")).truncateNow(0);
    simulation.kill(host);
    await cluster.start([1]);
    await t.until(() => simulation.files(host).content("/data/paid-0/00000000000000000000.log") === undefined);
    await cluster.stop(1);
    assert.notEqual(simulation.files(host).content(segment), undefined);
    await cluster.start();
    await t.until(() => cluster.isWhole);
    await admin.partitions.reassign([{ topic: "paid", partition: 0, replicas: [1] }]);
    await t.until(() => cluster.inspect(2)?.image.topics.topic("paid")?.partitions.get(0)?.leader === 1);
    for await (const { offset } of kafka.consumer({ topics: "paid", from: "earliest" })) {
      assert.equal(offset, 1);
      break;
    }
  });
});

test("a new replica continues after a remote segment that has lost its records and leader epochs", async () => {
  const t = new TieredCluster({ "log.cleaner.backoff.ms": "600000" }, 3, { partitions: 1 });
  await t.run(async () => {
    const { cluster, kafka, simulation } = t;
    const host = simulatedHostName(1);
    const segment = "/data/paid-0/00000000000000000000.log";
    const admin = kafka.admin();
    await admin.topics.create([{ name: "paid", assignments: [[1]], configs: { "internal.segment.bytes": "2048" } }]);
    const producer = kafka.producer();
    for (let count = 0; count < 3; count++) await producer.send("paid", { value: "x".repeat(900) });
    cluster.kill(1);
    const { files } = simulation.restart(host);
    files.openNow(segment, "write").truncateNow(0);
    for (const name of ["paid-0/leader-epoch-checkpoint", ".samsa_journal_0"]) await files.removeTree(`/data/${name}`);
    simulation.kill(host);
    await cluster.start();
    const set = { "remote.storage.enable": "true", "local.retention.bytes": "1" };
    await admin.configs.alter([{ type: "topic", name: "paid", set }]);
    await t.until(() => simulation.files(host).content(segment) === undefined);
    await admin.partitions.reassign([{ topic: "paid", partition: 0, replicas: [2] }]);
    await t.until(() => cluster.inspect(2)?.image.topics.topic("paid")?.partitions.get(0)?.leader === 2);
    for await (const { offset } of kafka.consumer({ topics: "paid", from: "earliest" })) {
      assert.equal(offset, 2);
      break;
    }
  });
});
