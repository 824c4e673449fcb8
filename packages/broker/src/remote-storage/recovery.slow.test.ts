/** Topics that come back from their bucket when all files of their cluster are lost, and partitions that lost theirs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { objectContentFromBytes } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { recoverTopicsRequest } from "@samsa/protocol/messages/recover-topics-request";
import { type RecoverTopicsResponse, recoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import { FolderStore } from "@samsa/stores";
import { writeTieredFixtureFiles } from "@samsa/tiered/testing";
import type { NodeConfig } from "../configuration/node-config.ts";
import { createNode } from "../node/node.ts";
import { testNodeConfig } from "../node/test-node.ts";
import {
  formatSimulatedNode,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedNodeConfig,
} from "../simulated/index.ts";

const bucketHost = "bucket";
const api = { request: recoverTopicsRequest, response: recoverTopicsResponse };
const values = Array.from({ length: 400 }, (_, index) => `${index} ${"v".repeat(100)}`);
const settings = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "4096",
  "retention.ms": "-1",
  "local.retention.bytes": "1000",
};

function configOf(simulation: Simulation, host: string): NodeConfig {
  const voters = [{ nodeId: 1, host, port: simulatedControllerPort }];
  const { listeners, ...own } = simulatedNodeConfig({ nodeId: 1, host, voters });
  return {
    ...{ ...testNodeConfig, ...own, metadataLog: testNodeConfig.metadataLog, listeners },
    logs: { ...testNodeConfig.logs, retentionCheckIntervalMs: 500 },
    remoteStorage: {
      open: () => new FolderStore(simulation.world(bucketHost).files, "/bucket"),
      prefix: "shop/",
      topic: { partitions: 50, replicationFactor: 1 },
    },
    properties: new Map([
      ...testNodeConfig.properties,
      ["remote.log.storage.system.enable", "true"],
      ["remote.log.manager.task.interval.ms", "200"],
    ]),
  };
}

interface Cluster {
  readonly kafka: Kafka;
  readonly kill: () => void;
}

/** Runs `body` with a node on the host, whose directory is formatted if it is new. */
async function withCluster(
  simulation: Simulation,
  host: string,
  body: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const world = simulation.world(host);
  if ((await world.files.status("/data")) === undefined)
    await formatSimulatedNode(world, configOf(simulation, host), { clusterId: host.padEnd(22, "A") });
  const node = await createNode(world, configOf(simulation, host));
  await node.start();
  const kafka = new Kafka({ brokers: `${host}:${simulatedClientPort}`, world: simulation.world("client") });
  let isKilled = false;
  const kill = () => {
    isKilled = true;
    simulation.kill(host);
    simulation.restart(host);
  };
  await body({ kafka, kill });
  await kafka.close();
  if (!isKilled) await node.stop();
}

function run(body: (simulation: Simulation) => Promise<void>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  return simulation.settle(body(simulation), { eventsMax: 10_000_000 });
}

const passed = (simulation: Simulation, ms: number): Promise<void> =>
  new Promise((resolve) => simulation.world("client").clock.setTimer(ms, () => resolve()));

async function recover(kafka: Kafka, topics: string[] | null, validateOnly = false): Promise<RecoverTopicsResponse> {
  for (;;) {
    const deadline = new Deadline(kafka.cluster.world.clock, 30_000);
    const response = await kafka.cluster.send({ broker: 1 }, api, () => ({ topics, validateOnly }), { deadline });
    if (!response.isReading && !response.topics.some(({ state }) => state === 1 || state === 2)) return response;
  }
}

async function readAll(kafka: Kafka, topic: string, count: number): Promise<[number, string][]> {
  const read: [number, string][] = [];
  for await (const { value, offset } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    read.push([offset, value ?? ""]);
    if (read.length === count) break;
  }
  return read;
}

/** Writes the values to `orders`, and returns how many of them are copied. */
async function writeOrders(simulation: Simulation, kafka: Kafka): Promise<number> {
  await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs: settings }]);
  const producer = kafka.producer();
  for (const [index, value] of values.entries())
    await producer.send("orders", { value, timestamp: 1_700_000_000_000 + index });
  const copied = async (): Promise<number> => {
    const [found] = await kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], "latest-tiered");
    return (found?.offset ?? -1) + 1;
  };
  while ((await copied()) < 350) await passed(simulation, 100);
  // The last closed segment is copied, too.
  await passed(simulation, 1000);
  return copied();
}

test("a topic is recovered from its bucket with its id, offsets and settings, and accepts new records", () =>
  run(async (simulation) => {
    let copied = 0;
    let id = "";
    await withCluster(simulation, "first", async ({ kafka }) => {
      copied = await writeOrders(simulation, kafka);
      id = (await kafka.admin().topics.describe(["orders"]))[0]?.id ?? "";
    });
    await withCluster(simulation, "second", async ({ kafka }) => {
      const [listed] = (await recover(kafka, null, true)).topics;
      assert.deepEqual([listed?.name, listed?.state, listed?.hasSettings], ["orders", 0, true]);
      const [recovered] = (await recover(kafka, ["orders"])).topics;
      assert.equal(recovered?.errorMessage, null);
      assert.equal(recovered?.state, 3);
      assert.equal(recovered?.partitions[0]?.endOffset, copied);
      assert.equal(recovered?.partitions[0]?.maxTimestamp, 1_700_000_000_000 + copied - 1);
      const expected = values.slice(0, copied).map((value, offset) => [offset, value]);
      assert.deepEqual(await readAll(kafka, "orders", copied), expected);
      const [topic] = await kafka.admin().topics.describe(["orders"]);
      assert.equal(topic?.id, id);
      const [configs] = await kafka
        .admin()
        .configs.describe([{ type: "topic", name: "orders" }], { keys: ["local.retention.bytes"] });
      assert.equal(configs?.configs?.[0]?.value, "1000");
      const { offset } = await kafka.producer().send("orders", { value: "next" });
      assert.equal(offset, copied);
      const [again] = (await recover(kafka, ["orders"])).topics;
      assert.equal(again?.state, 5);
    });
    // After a restart everything is still there.
    await withCluster(simulation, "second", async ({ kafka }) => {
      assert.deepEqual((await readAll(kafka, "orders", copied + 1)).at(-1), [copied, "next"]);
    });
  }));

test("a topic is not recovered from remote storage while its old cluster runs, nor before the old brokers' leases expire", () =>
  run(async (simulation) => {
    await withCluster(simulation, "first", async ({ kafka, kill }) => {
      await writeOrders(simulation, kafka);
      await withCluster(simulation, "second", async (second) => {
        const [refused] = (await recover(second.kafka, ["orders"])).topics;
        assert.match(refused?.errorMessage ?? "", /Cluster firstA+ still uses it/);
        kill();
        await passed(simulation, 200_000);
        const [recovered] = (await recover(second.kafka, ["orders"])).topics;
        assert.equal(recovered?.errorMessage, null);
      });
    });
    // The old cluster comes back: it leaves the topic's objects alone.
    await withCluster(simulation, "first", async ({ kafka }) => {
      await kafka.admin().topics.delete(["orders"]);
      await passed(simulation, 60_000);
    });
    await withCluster(simulation, "second", async ({ kafka }) => {
      assert.equal((await readAll(kafka, "orders", 350)).length, 350);
    });
  }));

for (const end of ["stopped", "killed"])
  test(`a partition whose directory is lost while the node is ${end} continues after its remote segments`, () =>
    run(async (simulation) => {
      let copied = 0;
      await withCluster(simulation, "first", async ({ kafka, kill }) => {
        copied = await writeOrders(simulation, kafka);
        // A killed node comes back with the leader epochs that it had.
        if (end === "killed") kill();
      });
      await simulation.world("first").files.removeTree("/data/orders-0");
      await withCluster(simulation, "first", async ({ kafka }) => {
        const { offset } = await kafka.producer().send("orders", { value: "next" });
        assert.equal(offset, copied);
        const read = await readAll(kafka, "orders", copied + 1);
        assert.deepEqual(
          read,
          [...values.slice(0, copied), "next"].map((value, at) => [at, value]),
        );
      });
    }));

test("topics that Apache Kafka has copied to remote storage are recovered without their settings", () =>
  run(async (simulation) => {
    await writeTieredFixtureFiles(simulation.world(bucketHost).files, "bucket/", "/bucket/shop");
    const recordedMs = 1_797_900_000_000;
    simulation.skewClock("second", recordedMs - simulation.world("second").clock.nowMs());
    await withCluster(simulation, "second", async ({ kafka }) => {
      const { topics } = await recover(kafka, null);
      assert.deepEqual(
        topics.map(({ name, state, hasSettings, partitions }) => [name, state, hasSettings, partitions.length]),
        [
          ["orders", 3, false, 2],
          ["packed", 3, false, 1],
          ["sealed", 3, false, 1],
        ],
      );
      assert((await readAll(kafka, "packed", 1000)).length === 1000);
    });
  }));

/** Leaves two transactions open at the end of the last copy. Their markers are only in the active segment. */
async function writeTransactions(simulation: Simulation, kafka: Kafka): Promise<void> {
  await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs: settings }]);
  const abort = new Error("aborted");
  await kafka.producer({ transactionalId: "commits" }).transaction(async (committed) => {
    await committed.send("orders", { value: "committed" });
    const aborted = kafka.producer({ transactionalId: "aborts" }).transaction(async (transaction) => {
      await transaction.send("orders", { value: "aborted" });
      for (const value of ["a", "b"]) await transaction.send("orders", { value: value.repeat(2500) });
      throw abort;
    });
    await assert.rejects(aborted, abort);
  });
  const copied = () => kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], "latest-tiered");
  while ((await copied())[0]?.offset !== 2) await passed(simulation, 100);
}

for (const lost of ["cluster", "directory"])
  test(`a transaction whose marker was not yet uploaded stays committed or aborted after the loss of the ${lost}`, () =>
    run(async (simulation) => {
      await withCluster(simulation, "first", ({ kafka }) => writeTransactions(simulation, kafka));
      await simulation.world("first").files.removeTree("/data/orders-0");
      const host = lost === "cluster" ? "second" : "first";
      const expected = [
        [0, "committed"],
        [5, "next"],
        [7, "last"],
      ];
      await withCluster(simulation, host, async ({ kafka }) => {
        if (lost === "cluster") {
          const [recovered] = (await recover(kafka, ["orders"])).topics;
          assert.deepEqual([recovered?.errorMessage, recovered?.unknownTransactions], [null, []]);
        }
        // These producers have the ids of the old ones.
        const producer = kafka.producer({ transactionalId: "commits" });
        await producer.transaction((transaction) => transaction.send("orders", { value: "next" }));
        assert.deepEqual(await readAll(kafka, "orders", 2), expected.slice(0, 2));
        await kafka.producer().send("orders", { value: "last" });
      });
      await withCluster(simulation, host, async ({ kafka }) => {
        assert.deepEqual(await readAll(kafka, "orders", 3), expected);
      });
    }));

test("recovering a topic from remote storage reports transactions whose outcome is unknown", () =>
  run(async (simulation) => {
    await withCluster(simulation, "first", ({ kafka }) => writeTransactions(simulation, kafka));
    const store = new FolderStore(simulation.world(bucketHost).files, "/bucket");
    for await (const { key } of store.list("shop/")) {
      if (!key.endsWith(".rsm-manifest")) continue;
      const manifest = String(await store.get(key)).replace(/,"samsaCommittedLater":\[.*?\]/, "");
      await store.put(key, objectContentFromBytes(Buffer.from(manifest)));
    }
    await withCluster(simulation, "second", async ({ kafka }) => {
      const [recovered] = (await recover(kafka, ["orders"])).topics;
      const reported = recovered?.unknownTransactions.map(
        ({ partitionIndex, firstOffset }) => `${partitionIndex}@${firstOffset}`,
      );
      assert.deepEqual(reported?.toSorted(), ["0@0", "0@1"]);
    });
  }));
