/** What brokers take from the controller: the defaults of automatically created topics, and the leaders of others. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createBufferPool, createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { connectFrameClient } from "@samsa/transport";
import type { NodeConfig } from "../configuration/node-config.ts";
import { buildTestBatch, TestClient } from "../node/test-node.ts";
import { SimulatedCluster, simulatedClientPort, simulatedHostName } from "../simulated/index.ts";

type TopicDefaultsByNode = Readonly<Record<number, Partial<NodeConfig["topics"]>>>;

/** Broker 2 has defaults for topics, and broker 3 has none. */
const differentDefaults: TopicDefaultsByNode = {
  1: { defaultPartitions: 4, defaultReplicationFactor: 2 },
  2: { autoCreated: { partitions: 3, replicationFactor: 1 } },
};

/** A node with `default.replication.factor=3`. */
const threeReplicas = {
  defaultReplicationFactor: 3,
  defaultReplicationFactorMax: 3,
  autoCreated: { partitions: -1, replicationFactor: 3 },
};

class Cluster extends SimulatedCluster {
  defaults: TopicDefaultsByNode = {};

  protected override configOf(id: number): NodeConfig {
    const config = super.configOf(id);
    return { ...config, topics: { ...config.topics, autoCreateEnable: true, ...this.defaults[id] } };
  }

  async connect(id: number): Promise<TestClient> {
    const limits = { pool: createBufferPool({ bytesMax: 0 }), frameBytesMax: 1 << 20, inFlightMax: 1 };
    const address = { host: simulatedHostName(id), port: simulatedClientPort };
    return new TestClient(await connectFrameClient(this.simulation.world("client"), { ...address, ...limits }));
  }

  async createAutomatically(id: number, name: string) {
    const client = await this.connect(id);
    await client.call(metadataRequest, metadataResponse, 9, { topics: [{ name }], allowAutoTopicCreation: true });
    await sleep(this.simulation.world("client").clock, 1000);
    return this.inspect(id)?.image.topics.topic(name) ?? assert.fail(`${name} was not created`);
  }
}

async function withCluster(body: (cluster: Cluster) => Promise<void>, defaults = differentDefaults): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const cluster = new Cluster(simulation, { nodes: { 1: ["controller"], 2: ["broker"], 3: ["broker"] } });
  cluster.defaults = defaults;
  const run = async () => {
    await cluster.start();
    await body(cluster);
  };
  await simulation.settle(run(), { eventsMax: 1_000_000 });
}

test("an automatically created topic has the defaults of its broker, or else those of the controller", () =>
  withCluster(async (cluster) => {
    const topics = [await cluster.createAutomatically(2, "a"), await cluster.createAutomatically(3, "b")];
    const shapes = topics.map(({ partitions }) => `${partitions.size}×${partitions.get(0)?.replicas.length}`);
    assert.deepEqual(shapes, ["3×1", "4×2"]);
  }));

test("no topic is created automatically with fewer replicas than the broker or the controller asks for", () =>
  withCluster(
    async (cluster) => {
      for (const id of [2, 3]) await assert.rejects(cluster.createAutomatically(id, "orders"), /was not created/);
    },
    { 1: threeReplicas, 2: threeReplicas },
  ));

test("a broker without a replica returns the leader and its address with NOT_LEADER_OR_FOLLOWER", () =>
  withCluster(async (cluster) => {
    const { id: topicId, partitions } = await cluster.createAutomatically(2, "orders");
    const leaderId = partitions.get(0)?.leader ?? assert.fail();
    const client = await cluster.connect(leaderId === 2 ? 3 : 2);
    const expected = [errorCode.NOT_LEADER_OR_FOLLOWER, { leaderId, leaderEpoch: 0 }, simulatedHostName(leaderId)];
    const partitionData = [{ index: 0, records: buildTestBatch("book") }];
    for (const version of [10, 13]) {
      const topicData = [version === 10 ? { name: "orders", partitionData } : { topicId, partitionData }];
      const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData };
      const { responses, nodeEndpoints } = await client.call(produceRequest, produceResponse, version, request);
      const partition = responses[0]?.partitionResponses[0];
      assert.deepEqual([partition?.errorCode, partition?.currentLeader, nodeEndpoints[0]?.host], expected);
    }
    const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
    const { responses, nodeEndpoints } = await client.call(fetchRequest, fetchResponse, 16, { topics });
    const partition = responses[0]?.partitions[0];
    assert.deepEqual([partition?.errorCode, partition?.currentLeader, nodeEndpoints[0]?.host], expected);
  }));
