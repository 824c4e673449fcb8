/** A directory in which Apache Kafka had a topic with tiered storage: it is refused by name and left unchanged. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka, KafkaError } from "@samsa/client";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { defaultBootstrapRecords, type MetadataRecord, metadataRecordSerde } from "@samsa/metadata";
import { configResourceType } from "@samsa/protocol";
import { formatMetadataDirectory } from "@samsa/raft";
import { createNode } from "../node/node.ts";
import { buildTestBatch, testNodeConfig, testNodeHost } from "../node/test-node.ts";
import { formatSimulatedNode, simulatedClientPort } from "../simulated/index.ts";

const topicId = "k6EFdqF1SeSUB4lpgtoMyw";
const checkpointNames = ["log-start-offset", "recovery-point-offset", "replication-offset"];

const topicRecords: readonly MetadataRecord[] = [
  { type: "TopicRecord", version: 0, message: { name: "orders", topicId, hasDefaultReplicas: false } },
  {
    type: "PartitionRecord",
    version: 2,
    message: {
      partitionId: 0,
      topicId,
      replicas: [1],
      isr: [1],
      removingReplicas: [],
      addingReplicas: [],
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 6,
      partitionEpoch: 6,
      directories: ["AAAAAAAAAAAAAAAAAAAAAA"],
      eligibleLeaderReplicas: null,
      lastKnownElr: null,
    },
  },
  {
    type: "ConfigRecord",
    version: 0,
    message: {
      resourceType: configResourceType.topic,
      resourceName: "orders",
      name: "remote.storage.enable",
      value: "true",
    },
  },
];

/** Of 250 records in the object store, 462 to 464 are still on the disk. */
async function writeDirectory(simulation: Simulation): Promise<void> {
  const world = simulation.world(testNodeHost);
  const { files } = world;
  await formatSimulatedNode(world, testNodeConfig, { clusterId: "testclustertestcluster" });
  await formatMetadataDirectory(world, {
    metadataDirectory: "/data",
    bootstrapRecords: [...defaultBootstrapRecords(), ...topicRecords],
    serde: metadataRecordSerde,
    standalone: undefined,
  });
  // The metadata log has its records after the first start.
  const node = await createNode(world, testNodeConfig);
  await node.start();
  await node.stop();
  await files.makeDirectory("/data/remote-log-index-cache");
  await files.makeDirectory("/data/orders-0");
  const batch = buildTestBatch("a", "b", "c");
  batch.writeBigInt64BE(462n, 0);
  await files.replace("/data/orders-0/00000000000000000462.log", batch);
  await files.replace("/data/orders-0/leader-epoch-checkpoint", "0\n3\n0 250\n2 400\n6 462\n");
  await files.replace("/data/orders-0/partition.metadata", `version: 0\ntopic_id: ${topicId}`);
  for (const name of checkpointNames) await files.replace(`/data/${name}-checkpoint`, "0\n1\norders 0 300\n");
}

function contents(simulation: Simulation): Map<string, string | undefined> {
  const files = simulation.files(testNodeHost);
  const read = (name: string) => [name, files.content(`/data/orders-0/${name}`)?.toString("latin1")] as const;
  return new Map(files.list("/data/orders-0").map(read));
}

test("without remote storage, a topic with remote.storage.enable=true is unavailable and its files are unchanged", async () => {
  const lines: string[] = [];
  const line = (message: string) => void lines.push(message);
  const logger = { debug() {}, info() {}, warn: line, error: line, child: () => logger };
  const simulation = createSimulation({ seed: 1, logger: () => logger });
  const whole = async () => {
    await writeDirectory(simulation);
    const before = contents(simulation);
    const node = await createNode(simulation.world(testNodeHost), testNodeConfig);
    await node.start();
    const kafka = new Kafka({
      brokers: `${testNodeHost}:${simulatedClientPort}`,
      world: simulation.world("client"),
      timeoutMs: 10_000,
    });
    const producer = kafka.producer();
    await assert.rejects(producer.send("orders", { value: "d" }), (error) => {
      assert(KafkaError.is(error));
      assert.match(error.message, /INVALID_CONFIG/);
      return true;
    });
    await kafka.admin().topics.create([{ name: "others" }]);
    assert.strictEqual((await producer.send("others", { value: "a" })).offset, 0);
    await kafka.close();
    await node.stop();
    assert.deepStrictEqual(contents(simulation), before);
    const { files } = simulation.world(testNodeHost);
    for (const name of checkpointNames) {
      const checkpoint = (await files.readWhole(`/data/${name}-checkpoint`)).toString();
      assert.match(checkpoint, /^orders 0 300$/m);
    }
    assert.match(lines.join("\n"), /Topic orders is unavailable.*remote\.storage\.enable=true.*has no remote storage/);
  };
  await simulation.settle(whole(), { eventsMax: 1_000_000 });
});

test("a topic that reuses the name of an unavailable tiered topic does not reuse that topic's log", async () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async () => {
    await writeDirectory(simulation);
    const node = await createNode(simulation.world(testNodeHost), testNodeConfig);
    await node.start();
    const kafka = new Kafka({ brokers: `${testNodeHost}:${simulatedClientPort}`, world: simulation.world("client") });
    await kafka.admin().topics.delete(["orders"]);
    await kafka.admin().topics.create([{ name: "orders" }]);
    assert.strictEqual((await kafka.producer().send("orders", { value: "a" })).offset, 0);
    await kafka.close();
    await node.stop();
    assert(
      simulation
        .files(testNodeHost)
        .list("/data")
        .some((name) => /^orders-0\..*-stray$/.test(name)),
    );
  };
  await simulation.settle(whole(), { eventsMax: 1_000_000 });
});
