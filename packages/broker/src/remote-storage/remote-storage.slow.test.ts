/** A node whose topics are copied to a folder: reading both parts, restarts, and a directory of Apache Kafka. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { type Logger, type ObjectContent, ObjectStoreError, sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { FolderStore } from "@samsa/stores";
import { writeTieredFixtureFiles } from "@samsa/tiered/testing";
import type { NodeConfig } from "../configuration/node-config.ts";
import { createNode, type KafkaNode } from "../node/node.ts";
import { testNodeConfig, testNodeHost } from "../node/test-node.ts";
import { formatSimulatedNode, simulatedClientPort } from "../simulated/index.ts";

const config: NodeConfig = {
  ...testNodeConfig,
  logs: { ...testNodeConfig.logs, retentionCheckIntervalMs: 500 },
  remoteStorage: {
    open: (world) => new PassingStore(world.files, "/bucket"),
    prefix: "",
    topic: { partitions: 50, replicationFactor: 1 },
  },
  properties: new Map([
    ...testNodeConfig.properties,
    ["remote.log.storage.system.enable", "true"],
    ["remote.log.manager.task.interval.ms", "200"],
  ]),
};

const logLines: string[] = [];
const note = (message: string): void => void logLines.push(message);
const logger: Logger = { debug() {}, info: note, warn: note, error: note, child: () => logger };

/** While it is true, every request to the store fails. */
let isAway = false;

/** A folder that can be away. */
class PassingStore extends FolderStore {
  override put(key: string, content: ObjectContent): Promise<void> {
    return isAway ? Promise.reject(new ObjectStoreError("unavailable", "away")) : super.put(key, content);
  }

  override get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer> {
    return isAway ? Promise.reject(new ObjectStoreError("unavailable", "away")) : super.get(key, range);
  }
}

async function withStorage(
  simulation: Simulation,
  body: (kafka: Kafka, node: KafkaNode) => Promise<void>,
): Promise<void> {
  const node = await createNode(simulation.world(testNodeHost), config);
  await node.start();
  const kafka = new Kafka({ brokers: `${testNodeHost}:${simulatedClientPort}`, world: simulation.world("client") });
  await body(kafka, node);
  await kafka.close();
  await node.stop();
}

async function readAll(kafka: Kafka, topic: string, count: number): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    values.push(value ?? "");
    if (values.length === count) break;
  }
  return values;
}

async function until(simulation: Simulation, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  const { clock } = simulation.world("client");
  while (!(await isTrue())) await sleep(clock, 100);
}

const values = Array.from({ length: 400 }, (_, index) => `${index} ${"v".repeat(100)}`);
const configs = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "4096",
  "retention.ms": "-1",
  "local.retention.bytes": "1000",
};
const orders = [{ topic: "orders", partition: 0 }];

/** Runs `body` when most records are in the folder alone. */
async function withOldRecords(
  body: (kafka: Kafka, simulation: Simulation, node: KafkaNode) => Promise<void>,
  settings: Partial<Record<string, string>> = {},
): Promise<void> {
  logLines.length = 0;
  const simulation = createSimulation({ seed: 1, logger: () => logger });
  const whole = async () => {
    await formatSimulatedNode(simulation.world(testNodeHost), config, { clusterId: "testclustertestcluster" });
    await withStorage(simulation, async (kafka, node) => {
      await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs: { ...configs, ...settings } }]);
      const producer = kafka.producer();
      for (const [index, value] of values.entries()) {
        await producer.send("orders", { value, timestamp: 1_700_000_000_000 + index });
      }
      await until(simulation, async () => (await offset(kafka, "earliest-local")) > 300);
      await body(kafka, simulation, node);
    });
  };
  await simulation.settle(whole(), { eventsMax: 5_000_000 });
}

async function offset(
  kafka: Kafka,
  at: Parameters<ReturnType<Kafka["admin"]>["records"]["offsets"]>[1],
): Promise<number> {
  const [found] = await kafka.admin().records.offsets(orders, at);
  assert(found?.offset !== undefined, String(found?.error));
  return found.offset;
}

const objects = (simulation: Simulation): string[] =>
  simulation
    .files(testNodeHost)
    .list("/bucket")
    .flatMap((topic) =>
      simulation
        .files(testNodeHost)
        .list(`/bucket/${topic}/0`)
        .map((name) => `${topic}/0/${name}`),
    );

test("old records are read from a remote storage folder, also after a restart and by timestamp", () =>
  withOldRecords(async (kafka, simulation) => {
    assert.deepEqual(await readAll(kafka, "orders", 400), values);
    assert.equal(await offset(kafka, "earliest"), 0);
    assert.equal(await offset(kafka, 1_700_000_000_000 + 123), 123);
    assert.equal(await offset(kafka, 1_700_000_000_000 + 399), 399);
    const copied = await offset(kafka, "latest-tiered");
    assert(copied >= 300 && copied < 400);
    assert.equal(await offset(kafka, "earliest-pending-upload"), copied + 1);
    assert(objects(simulation).length > 20);
  }));

test("after DeleteRecords, remote objects below the log start offset are removed", () =>
  withOldRecords(async (kafka, simulation) => {
    const before = objects(simulation).length;
    await kafka.admin().records.delete([{ topic: "orders", partition: 0, offset: 200 }]);
    assert.equal(await offset(kafka, "earliest"), 200);
    await until(simulation, () => objects(simulation).length < before / 2 + 6);
    assert.deepEqual(await readAll(kafka, "orders", 200), values.slice(200));
  }));

test("retention.bytes counts local and remote segments together", () =>
  withOldRecords(async (kafka, simulation) => {
    await kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "retention.bytes": "30000" } }]);
    await until(simulation, async () => (await offset(kafka, "earliest")) > 0);
    const start = await offset(kafka, "earliest");
    assert(start > 100 && start < 300, String(start));
    assert.deepEqual(await readAll(kafka, "orders", 400 - start), values.slice(start));
  }));

test("retention keeps the remote segments whose records are not in the topic's Iceberg table yet", () =>
  withOldRecords(async (kafka, simulation, node) => {
    await kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "samsa.table.name": "orders" } }]);
    let topicId = "";
    node.tables.follow(([table]) => {
      topicId = table?.topicId ?? "";
    });
    await until(simulation, () => topicId !== "");
    node.tables.written(topicId, new Map([[0, 150]]));
    await kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "retention.bytes": "1000" } }]);
    await until(simulation, async () => (await offset(kafka, "earliest")) > 0);
    const start = await offset(kafka, "earliest");
    assert(start > 100 && start <= 150, String(start));
    node.tables.written(topicId, new Map([[0, 400]]));
    await until(simulation, async () => (await offset(kafka, "earliest")) > 300);
  }));

test("a tiered topic with an empty cleanup.policy keeps all records, and local retention applies", () =>
  withOldRecords(async (kafka) => assert.deepEqual(await readAll(kafka, "orders", 400), values), {
    "cleanup.policy": "",
    "retention.bytes": "2000",
  }));

test("a deleted topic's remote objects are removed, and __remote_log_metadata can only be deleted after the tiered topics", () =>
  withOldRecords(async (kafka, simulation) => {
    const { topics } = kafka.admin();
    const [refused] = await topics.delete(["__remote_log_metadata"]);
    assert.match(refused?.error?.message ?? "", /orders uses remote storage/);
    await topics.delete(["orders"]);
    await until(simulation, () => objects(simulation).length === 0);
    const [deleted] = await topics.delete(["__remote_log_metadata"]);
    assert.equal(deleted?.error, undefined);
  }));

test("producing a record that is not valid remote log metadata to __remote_log_metadata gets INVALID_RECORD", () =>
  withOldRecords(async (kafka) => {
    await assert.rejects(kafka.producer().send("__remote_log_metadata", { value: "x" }), /INVALID_RECORD/);
  }));

test("a missing remote object is an error for its consumers, and later segments are readable", () =>
  withOldRecords(async (kafka, simulation) => {
    const name = objects(simulation).find((each) => each.includes("/00000000000000000000-") && each.endsWith(".log"));
    await simulation.world(testNodeHost).files.remove(`/bucket/${name}`);
    await assert.rejects(readAll(kafka, "orders", 1));
    const later: string[] = [];
    for await (const { value } of kafka.consumer({
      partitions: [{ topic: "orders", partition: 0, offset: 100 }],
      value: text,
    })) {
      later.push(value ?? "");
      if (later.length === 300) break;
    }
    assert.deepEqual(later, values.slice(100));
  }));

test("during an object store outage, remote reads wait, new records are served, and no uncopied segment is deleted", () =>
  withOldRecords(async (kafka, simulation, node) => {
    isAway = true;
    const old = readAll(kafka, "orders", 800);
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
    const uncopied = await offset(kafka, "earliest-pending-upload");
    await until(simulation, async () => (await metricOf(node, "remotecopyerrors_total")) > 3);
    assert((await offset(kafka, "earliest-local")) <= uncopied);
    assert((await metricOf(node, "remotecopylagsegments")) > 5);
    await until(simulation, () =>
      logLines.some((line) => /stay on the local disk: the disk of \/data is full in \d+ /.test(line)),
    );
    assert.match(await pageOf(node), /^samsa_remotestorage_disk_seconds_left \d/m);
    isAway = false;
    assert.deepEqual(await old, [...values, ...values]);
    await until(simulation, async () => (await metricOf(node, "remotecopylagsegments")) === 0);
    assert((await metricOf(node, "remotelogsizebytes")) > 50_000);
    await until(simulation, () => logLines.some((line) => /are copied to .* again/.test(line)));
  }));

async function metricOf(node: KafkaNode, name: string): Promise<number> {
  const line = new RegExp(`^kafka_server_brokertopicmetrics_${name}\\{topic="orders"\\} (.*)$`, "m");
  return Number(line.exec(await pageOf(node))?.[1]);
}

async function pageOf(node: KafkaNode): Promise<string> {
  let page = "";
  const metrics = { idleShare: 1, cpuSeconds: 0, residentBytes: 0, openFiles: undefined };
  for await (const part of node.metrics(metrics) ?? []) page += part;
  return page;
}

test("a segment is uploaded once it is older than remote.copy.lag.ms or remote.copy.lag.bytes behind the log end", () =>
  withOldRecords(async (kafka, simulation) => {
    const alter = (set: Record<string, string>) =>
      kafka.admin().configs.alter([{ type: "topic", name: "orders", set }]);
    const [refused] = await alter({ "remote.copy.lag.bytes": "2000" });
    assert.match(refused?.error?.message ?? "", /must not exceed local.retention.bytes \(effective value: 1000\)/);
    await alter({ "local.retention.bytes": "-1", "remote.copy.lag.ms": "600000", "remote.copy.lag.bytes": "20000" });
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
    await until(simulation, async () => (await offset(kafka, "latest-tiered")) > 600);
    assert((await offset(kafka, "latest-tiered")) < 700);
    await alter({ "remote.copy.lag.ms": "5000" });
    await until(simulation, async () => (await offset(kafka, "latest-tiered")) > 750);
  }));

test("remote storage quotas throttle copies and reads without stopping them", () =>
  withOldRecords(async (kafka, simulation) => {
    const { clock } = simulation.world("client");
    const timeOf = async (work: () => Promise<unknown>): Promise<number> => {
      const startMs = clock.monotonicMs();
      await work();
      return clock.monotonicMs() - startMs;
    };
    const set = {
      "remote.log.manager.copy.max.bytes.per.second": "10000",
      "remote.log.manager.fetch.max.bytes.per.second": "10000",
    };
    await kafka.admin().configs.alter([{ type: "broker", name: "", set }]);
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
    const copied = async () => (await offset(kafka, "latest-tiered")) > 700;
    const copyingMs = await timeOf(() => until(simulation, copied));
    assert(copyingMs > 4000 && copyingMs < 12_000, String(copyingMs));
    const readingMs = await timeOf(() => readAll(kafka, "orders", 800));
    assert(readingMs > 5000 && readingMs < 20_000, String(readingMs));
  }));

test("copying to remote storage can be paused, and a topic that disables remote storage keeps its local segments", () =>
  withOldRecords(async (kafka, simulation) => {
    const { configs: settings } = kafka.admin();
    const alter = (set: Record<string, string>) => settings.alter([{ type: "topic", name: "orders", set }]);
    await alter({ "remote.log.copy.disable": "true" });
    const copied = await offset(kafka, "latest-tiered");
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
    assert.deepEqual(await readAll(kafka, "orders", 800), [...values, ...values]);
    assert.equal(await offset(kafka, "latest-tiered"), copied);
    const [refused] = await alter({ "remote.storage.enable": "false" });
    assert.match(refused?.error?.message ?? "", /without deleting remote data/);
    const start = await offset(kafka, "earliest-local");
    await alter({ "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" });
    assert.equal(await offset(kafka, "earliest"), start);
    await until(simulation, () => objects(simulation).length === 0);
    assert.deepEqual(await readAll(kafka, "orders", 800 - start), [...values, ...values].slice(start));
  }));

test("a share group reads records from remote storage", () =>
  withOldRecords(async (kafka) => {
    const set = { "share.auto.offset.reset": "earliest" };
    await kafka.admin().configs.alter([{ type: "group", name: "g", set }]);
    const read = new Set<string>();
    for await (const { value } of kafka.shareConsumer({ group: "g", topics: "orders", value: text })) {
      read.add(value ?? "");
      if (read.size === 400) break;
    }
    assert.deepEqual([...read], values);
  }));

test("after crashes during segment uploads, every record exists once and no remote object is orphaned", async () => {
  const simulation = createSimulation({ seed: 2 });
  const { clock } = simulation.world("client");
  const whole = async () => {
    await formatSimulatedNode(simulation.world(testNodeHost), config, { clusterId: "testclustertestcluster" });
    const sent: string[] = [];
    for (let round = 0; round < 6; round++) {
      const node = await createNode(simulation.world(testNodeHost), config);
      await node.start();
      const kafka = new Kafka({ brokers: `${testNodeHost}:${simulatedClientPort}`, world: simulation.world("client") });
      if (round === 0) await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs }]);
      const producer = kafka.producer();
      for (let index = 0; index < 100; index++) {
        const value = `${round} ${index} ${"v".repeat(100)}`;
        await producer.send("orders", { value });
        sent.push(value);
      }
      await sleep(clock, 37 * round);
      await kafka.close();
      simulation.kill(testNodeHost);
      simulation.restart(testNodeHost);
    }
    await withStorage(simulation, async (kafka) => {
      assert.deepEqual(await readAll(kafka, "orders", 600), sent);
      const copied = async () => (await offset(kafka, "latest-tiered")) > 550;
      await until(simulation, copied);
      // Each segment has three objects, and each offset is in one segment.
      const starts = () => objects(simulation).map((name) => name.replace(/^.*\/(\d+)-.*$/, "$1"));
      await until(simulation, () => starts().length === 3 * new Set(starts()).size);
    });
  };
  await simulation.settle(whole(), { eventsMax: 5_000_000 });
});

test("a log directory and a bucket written by Apache Kafka are readable, also after a restart", async () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async () => {
    const { files } = simulation.world(testNodeHost);
    await writeTieredFixtureFiles(files, "data/", "/data");
    await writeTieredFixtureFiles(files, "bucket/", "/bucket");
    const read = async (kafka: Kafka) => {
      assert.equal((await readAll(kafka, "packed", 1200)).length, 1200);
      const positions = new Set<string>();
      const ends = [0, 0];
      for await (const { partition, offset: at } of kafka.consumer({ topics: "orders", from: "earliest" })) {
        positions.add(`${partition} ${at}`);
        ends[partition] = at;
        if (positions.size === 790) break;
      }
      // Readers would not come as far if they got records of aborted transactions.
      assert.deepEqual(ends, [599, 603]);
      await assert.rejects(readAll(kafka, "sealed", 450));
    };
    await withStorage(simulation, read);
    assert.match((await files.readWhole("/data/orders-0/leader-epoch-checkpoint")).toString(), /^0\n\d\n0 250\n/);
    await withStorage(simulation, read);
  };
  await simulation.settle(whole(), { eventsMax: 5_000_000 });
});

for (const failure of ["kill", "crash"] as const) {
  test(`the records of an idle topic are read from remote storage after a ${failure} that follows local retention`, async () => {
    const simulation = createSimulation({ seed: 1 });
    const kafka = new Kafka({ brokers: `${testNodeHost}:${simulatedClientPort}`, world: simulation.world("client") });
    const start = async () => (await createNode(simulation.world(testNodeHost), config)).start();
    const whole = async () => {
      await formatSimulatedNode(simulation.world(testNodeHost), config, { clusterId: "testclustertestcluster" });
      await start();
      await kafka.admin().topics.create([{ name: "orders", configs: { ...configs, "local.retention.ms": "1000" } }]);
      // Each record has its own leader epoch.
      for (let count = 1; count <= 3; count++) {
        await kafka.producer().send("orders", { value: values[count - 1] ?? "" });
        await until(simulation, async () => (await offset(kafka, "earliest-local")) === count);
        simulation[failure](testNodeHost);
        simulation.restart(testNodeHost);
        await start();
        assert.deepEqual(await readAll(kafka, "orders", count), values.slice(0, count));
      }
    };
    await simulation.settle(whole(), { eventsMax: 5_000_000 });
  });
}

test("a leader whose checkpoint has lost the leader epochs of remote segments restores them", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world(testNodeHost);
  const checkpoint = "/data/orders-0/leader-epoch-checkpoint";
  const whole = async () => {
    await formatSimulatedNode(simulation.world(testNodeHost), config, { clusterId: "testclustertestcluster" });
    await withStorage(simulation, async (kafka) => {
      await kafka.admin().topics.create([{ name: "orders", configs: { ...configs, "local.retention.ms": "1000" } }]);
      await kafka.producer().send("orders", { value: "old" });
      await until(simulation, async () => (await offset(kafka, "earliest-local")) === 1);
    });
    await files.remove(checkpoint);
    await withStorage(simulation, async (kafka) => assert.deepEqual(await readAll(kafka, "orders", 1), ["old"]));
    assert.match((await files.readWhole(checkpoint)).toString(), /^0\n\d\n0 0\n/);
  };
  await simulation.settle(whole(), { eventsMax: 5_000_000 });
});
