/** A killed broker is fenced at once, but not if it is only silent, or if others may have crashed with it. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep, type World } from "@samsa/env";
import { brokerIdOfCore } from "@samsa/metadata/node-brokers";
import {
  formatSimulatedNode,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedHostName,
  simulatedNodeConfig,
} from "../simulated/index.ts";
import { createNode } from "./node.ts";
import { brokerAndControllerRoles, type RolesByNodeId, TestCluster } from "./test-cluster.ts";

const combined: RolesByNodeId = {
  1: brokerAndControllerRoles,
  2: brokerAndControllerRoles,
  3: brokerAndControllerRoles,
};
const separate: RolesByNodeId = { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] };
/** A session lasts at least this long after the last possible heartbeat. */
const sessionLeftMs = 6500;

async function withCluster(
  roles: RolesByNodeId,
  body: (cluster: TestCluster, kafka: Kafka) => Promise<void>,
  start = (cluster: TestCluster) => cluster.start(),
): Promise<void> {
  const cluster = new TestCluster(roles);
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
  await cluster.settle(async () => {
    await start(cluster);
    await kafka.admin().topics.create([
      {
        name: "t",
        assignments: [
          [1, 2, 3],
          [2, 3, 1],
          [3, 1, 2],
        ],
      },
    ]);
    await body(cluster, kafka);
    await kafka.close();
    for (const id of cluster.ids) cluster.kill(id);
  });
}

const pause = ({ simulation }: TestCluster, delayMs: number) => sleep(simulation.world("client").clock, delayMs);
const fencedAt = (cluster: TestCluster, id: number) =>
  [...cluster.imageOf(id).cluster.brokers.values()].filter(({ fenced }) => fenced).map((broker) => broker.id);

for (const leadsQuorum of [false, true])
  test(`a record is acknowledged within a second after the kill of a leader${leadsQuorum ? " and controller" : ""}`, () =>
    withCluster(combined, async (cluster, kafka) => {
      const { leaderId } = await kafka.admin().cluster.quorum();
      const id = leadsQuorum ? leaderId : (leaderId % 3) + 1;
      const producer = kafka.producer();
      await producer.send("t", { value: "a", partition: id - 1 });
      const killedMs = cluster.simulation.nowMs;
      cluster.kill(id);
      await producer.send("t", { value: "b", partition: id - 1 });
      const tookMs = cluster.simulation.nowMs - killedMs;
      assert(tookMs < 1000, `it took ${tookMs} ms`);
      await cluster.start([id]);
      await cluster.until(() => cluster.isWhole);
    }));

for (const leadsQuorum of [false, true])
  test(`both brokers of a killed node${leadsQuorum ? " with the controller" : ""} are fenced within a second`, () =>
    withCluster(
      { ...combined, 9000102: ["broker"], 9000202: ["broker"], 9000302: ["broker"] },
      async (cluster, kafka) => {
        const { leaderId } = await kafka.admin().cluster.quorum();
        const id = leadsQuorum ? leaderId : (leaderId % 3) + 1;
        const killed = [id, brokerIdOfCore(id, 2)];
        for (const each of killed) cluster.kill(each);
        await pause(cluster, 1000);
        assert.deepStrictEqual(fencedAt(cluster, (id % 3) + 1), killed);
      },
    ));

test("a broker whose only bootstrap server is dead finds the new controller among the voters", async () => {
  class EarlyBrokerCluster extends TestCluster {
    protected override configOf(id: number) {
      const config = super.configOf(id);
      return id === 4 ? { ...config, quorumBootstrapServers: config.quorumVoters.slice(0, 1) } : config;
    }
  }
  const cluster = new EarlyBrokerCluster({ ...combined, 4: ["broker"] });
  await cluster.settle(async () => {
    await cluster.start();
    // Whichever voter leads, node 1 is dead when the broker has to look for the next leader.
    await cluster.stop(1);
    await cluster.until(() => ![-1, 1].includes(cluster.inspect(2)?.controllerId ?? -1));
    const leaderId = cluster.inspect(2)?.controllerId ?? assert.fail();
    await cluster.stop(leaderId);
    await cluster.start([leaderId]);
    await pause(cluster, 20_000);
    assert.deepStrictEqual(fencedAt(cluster, 2), [1]);
    for (const id of cluster.ids) cluster.kill(id);
  });
});

const crashes: Record<string, (cluster: TestCluster) => void> = {
  "it has lost power": (cluster) => cluster.losePower(1),
  "it is frozen": (cluster) => cluster.simulation.freeze(simulatedHostName(1)),
  "another broker is killed with it": (cluster) => [1, 2].forEach((id) => void cluster.kill(id)),
  "it is killed while another broker loses power": (cluster) => {
    cluster.kill(1);
    cluster.losePower(2);
  },
};

for (const [condition, crash] of Object.entries(crashes))
  test(`a failed broker is not fenced before its session expires if ${condition}`, () =>
    withCluster(separate, async (cluster) => {
      crash(cluster);
      await pause(cluster, sessionLeftMs);
      assert.deepStrictEqual(fencedAt(cluster, 4), []);
      await cluster.until(() => fencedAt(cluster, 4).includes(1));
    }));

test("when two brokers are killed in quick succession, the second is not fenced before its session expires", () =>
  withCluster(separate, async (cluster) => {
    cluster.kill(1);
    await cluster.until(() => fencedAt(cluster, 4).includes(1));
    cluster.kill(2);
    await pause(cluster, sessionLeftMs);
    assert.deepStrictEqual(fencedAt(cluster, 4), [1]);
  }));

test("a running broker is not fenced when its connections close, even if the controller cannot reach its advertised port", () => {
  const connections: { destroy(): void }[] = [];
  let probes = 0;
  const withConnect = (change: (port: number) => number) => (world: World) => {
    const { network } = world;
    const connect: typeof network.connect = (address, owner) => {
      const connection = network.connect({ ...address, port: change(address.port) }, owner);
      if (change === unchanged) connections.push(connection);
      return connection;
    };
    return {
      ...world,
      network: { connect, listen: network.listen.bind(network), addressOf: network.addressOf.bind(network) },
    };
  };
  const unchanged = (port: number) => port;
  const blocked = (port: number) => (port === simulatedClientPort && ++probes > 0 ? 1 : port);
  const start = async (cluster: TestCluster) => {
    await Promise.all([
      cluster.startIn(withConnect(blocked), 4),
      cluster.startIn(withConnect(unchanged), 1),
      cluster.start([2, 3]),
    ]);
  };
  return withCluster(
    separate,
    async (cluster) => {
      for (const connection of connections.splice(0)) connection.destroy();
      await pause(cluster, sessionLeftMs);
      assert.strictEqual(probes, 1);
      assert.strictEqual(cluster.imageOf(4).topics.topic("t")?.partitions.get(0)?.leaderEpoch, 0);
    },
    start,
  );
});

test("a controller with a new disk that was formatted as standalone does not start a second quorum", () =>
  withCluster(combined, async (cluster) => {
    cluster.kill(3);
    const world = cluster.simulation.world("replaced");
    const bootstrapServers = [{ host: simulatedHostName(1), port: simulatedControllerPort }];
    const config = simulatedNodeConfig({ nodeId: 3, host: "replaced", bootstrapServers });
    await formatSimulatedNode(world, config, { clusterId: cluster.clusterId, isStandalone: true });
    await assert.rejects((await createNode(world, config)).start(), /already has a controller quorum/);
  }));

test("a leader that stops while a Produce request waits for unreachable followers releases the request", () =>
  withCluster(combined, async (cluster, kafka) => {
    const producer = kafka.producer({ deliveryTimeoutMs: 40_000 });
    await producer.send("t", { value: "a", partition: 0 });
    for (const id of [2, 3]) cluster.losePower(id);
    const refused = assert.rejects(producer.send("t", { value: "b", partition: 0 }));
    // It fails if the node still holds a buffer.
    await cluster.stop(1);
    await refused;
  }));
