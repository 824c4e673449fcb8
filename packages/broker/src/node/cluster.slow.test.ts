/** Whole nodes that form a cluster: elections, followers, new nodes, and what clients see of it. */
import assert from "node:assert";
import { test } from "node:test";
import { sleep, type World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { simulatedHostName } from "../simulated/index.ts";
import { brokerAndControllerRoles, type RolesByNodeId, TestCluster } from "./test-cluster.ts";

/** Creates a topic through that node, which has it at once. */
async function createTopic(cluster: TestCluster, id: number, name: string, replicationFactor: number): Promise<void> {
  const client = await cluster.client(id);
  const topic = { name, numPartitions: 3, replicationFactor };
  const created = await client.call(createTopicsRequest, createTopicsResponse, 7, {
    topics: [topic],
    timeoutMs: 20_000,
  });
  assert.strictEqual(created.topics[0]?.errorCode, errorCode.NONE, `${name}: ${created.topics[0]?.errorMessage}`);
  const described = await client.call(metadataRequest, metadataResponse, 12, { topics: [{ name }] });
  assert.strictEqual(described.topics[0]?.errorCode, errorCode.NONE);
  assert.deepStrictEqual(
    described.topics[0].partitions.map(({ errorCode: error }) => error),
    [0, 0, 0],
  );
  client.frames.close();
}

function controllerOf(cluster: TestCluster, id: number): number {
  return cluster.inspect(id)?.controllerId ?? -1;
}

/** Runs `body` with a started cluster; afterwards the nodes stop, and none may have logged an error. */
async function withCluster(roles: RolesByNodeId, body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = new TestCluster(roles);
  await cluster.settle(async () => {
    await cluster.start();
    await body(cluster);
    await cluster.stopAll();
  });
  assert.deepStrictEqual(cluster.errors, []);
}

test("in a cluster of three combined nodes, a new topic is usable at once on any node, also after a controller failover", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster) => {
      for (const id of [1, 2, 3]) await createTopic(cluster, id, `by${id}`, 3);
      const killed = controllerOf(cluster, 1);
      const others = [1, 2, 3].filter((id) => id !== killed);
      cluster.kill(killed);
      for (const id of others) await createTopic(cluster, id, `then${id}`, 2);
      await cluster.start([killed]);
      await createTopic(cluster, killed, "again", 3);
    },
  ));

test("with separate controllers, brokers survive the loss of the active controller, and a new broker joins", () =>
  withCluster(
    { 1: ["controller"], 2: ["controller"], 3: ["controller"], 4: ["broker"], 5: ["broker"] },
    async (cluster) => {
      const { cluster: image } = cluster.imageOf(4);
      assert.deepStrictEqual([...image.brokers.keys()], [4, 5]);
      assert.deepStrictEqual([...image.controllers.keys()], [1, 2, 3]);
      await createTopic(cluster, 4, "first", 2);
      const killed = controllerOf(cluster, 4);
      cluster.kill(killed);
      await createTopic(cluster, 5, "second", 2);
      await cluster.join(6, ["broker"]);
      await createTopic(cluster, 6, "third", 3);
      await cluster.start([killed]);
      assert.deepStrictEqual([...cluster.imageOf(killed).cluster.brokers.keys()], [4, 5, 6]);
    },
  ));

test("a combined node takes part in the controller quorum while its partition logs are still loading", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster) => {
      await createTopic(cluster, 1, "t", 3);
      for (const id of [2, 3]) cluster.kill(id);
      let isStarted = false;
      const starting = cluster.startIn(loadingLate, 2).then(() => {
        isStarted = true;
      });
      await createTopic(cluster, 1, "meanwhile", 1);
      assert(!isStarted);
      await starting;
    },
  ));

/** Its file system takes a minute to list the partitions. */
function loadingLate(world: World): World {
  const { files, clock } = world;
  const listDirectories = async (path: string) => {
    await sleep(clock, 60_000);
    return files.listDirectories(path);
  };
  const late = new Proxy(files, {
    get(_, name) {
      if (name === "listDirectories") return listDirectories;
      const member: unknown = Reflect.get(files, name);
      return typeof member === "function" ? member.bind(files) : member;
    },
  });
  return { ...world, files: late };
}

test("a broker that is cut off from the network is fenced, and serves again when it reconnects", () =>
  withCluster({ 1: ["controller"], 2: brokerAndControllerRoles, 3: ["broker"] }, async (cluster) => {
    await createTopic(cluster, 2, "t", 2);
    const isFenced = (seenBy: number) => cluster.imageOf(seenBy).cluster.broker(3)?.fenced;
    const epoch = cluster.imageOf(2).cluster.broker(3)?.epoch;
    cluster.simulation.network.isolate(simulatedHostName(3));
    await cluster.until(() => isFenced(2) === true);
    await createTopic(cluster, 2, "meanwhile", 1);
    cluster.simulation.network.healAll();
    await cluster.until(() => isFenced(2) === false && isFenced(3) === false);
    await cluster.until(() => cluster.imageOf(3).topics.topic("t")?.partitions.get(0)?.isr.length === 2);
    await createTopic(cluster, 3, "then", 2);
    assert.strictEqual(cluster.imageOf(2).cluster.broker(3)?.epoch, epoch, "it is the same registration");
  }));

test("a controlled shutdown moves the node's leaderships to other brokers before the node stops", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster) => {
      await createTopic(cluster, 1, "t", 3);
      for (const id of [1, 2, 3]) {
        const watching = (id % 3) + 1;
        const leaders = () =>
          [...(cluster.imageOf(watching).topics.topic("t")?.partitions.values() ?? [])].map(({ leader }) => leader);
        await cluster.stop(id);
        assert(
          leaders().every((leader) => leader !== id && leader !== -1),
          `${leaders()} without ${id}`,
        );
        await cluster.start([id]);
        await cluster.until(() =>
          [...(cluster.imageOf(watching).topics.topic("t")?.partitions.values() ?? [])].every(
            ({ isr }) => isr.length === 3,
          ),
        );
      }
    },
  ));

test("a node with a duplicate node id or another cluster id is rejected without affecting the cluster", () =>
  withCluster({ 1: ["controller"], 2: brokerAndControllerRoles, 3: ["broker"] }, async (cluster) => {
    const before = cluster.imageOf(2).cluster;
    const epoch = before.broker(3)?.epoch;
    await assert.rejects(
      cluster.startElsewhere(3, ["broker"]),
      /node.id=3 is already used by a running node of this cluster at node-3:9092/,
    );
    await assert.rejects(
      cluster.startElsewhere(2, ["broker"]),
      /node.id=2 is already used by a running node of this cluster at node-2:9093/,
    );
    await assert.rejects(
      cluster.startElsewhere(4, ["broker"], "another"),
      new RegExp(
        `belongs to the cluster ${cluster.clusterId}, but this node's directories belong to the cluster another`,
      ),
    );
    assert.strictEqual(cluster.imageOf(2).cluster.broker(3)?.epoch, epoch);
    assert.strictEqual(cluster.imageOf(2).cluster, before);
  }));
