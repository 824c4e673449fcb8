/** A simulated cluster of 12 nodes with 16 cores each: 192 brokers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import { brokerIdOfCore, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { brokerAndControllerRoles, TestCluster } from "./test-cluster.ts";

const [nodeCount, coreCount] = [12, 16];
const partitionsOfEachBroker = 4;
const numbersUpTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

test("12 nodes with 16 cores have even leaders, and two nodes have connections in proportion to their cores", async () => {
  const ids = numbersUpTo(nodeCount).flatMap((node) =>
    numbersUpTo(coreCount).map((core) => brokerIdOfCore(node, core)),
  );
  const cluster = new TestCluster(
    Object.fromEntries(ids.map((id) => [id, id === 1 ? brokerAndControllerRoles : ["broker"]])),
  );
  /** Each is `from to`, with the ids of two brokers. */
  const links = new Set<string>();
  const recordingLinks =
    (id: number) =>
    (world: World): World => ({
      ...world,
      network: Object.assign(Object.create(world.network), {
        listen: world.network.listen.bind(world.network),
        addressOf: world.network.addressOf.bind(world.network),
        connect: ((target, handler) => {
          links.add(`${id} ${target.host.replace("node-", "")}`);
          return world.network.connect(target, handler);
        }) satisfies World["network"]["connect"],
      }),
    });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
  const partitionCount = ids.length * partitionsOfEachBroker;
  const work = async () => {
    await Promise.all(ids.map((id) => cluster.startIn(recordingLinks(id), id)));
    await kafka.admin().topics.create([{ name: "orders", partitions: partitionCount, replicationFactor: 3 }]);
    const records = Array.from({ length: partitionCount }, (_, partition) => ({ partition, value: "order" }));
    await kafka.producer().send("orders", records);
    await kafka.close();
  };
  await cluster.simulation.settle(work(), { eventsMax: 20_000_000 });

  const partitions = [...(cluster.imageOf(1).topics.topic("orders")?.partitions.values() ?? [])];
  const led = Map.groupBy(partitions, ({ leader }) => leader);
  assert.deepEqual(
    ids.map((id) => led.get(id)?.length),
    ids.map(() => partitionsOfEachBroker),
  );
  for (const { isr } of partitions) assert.equal(new Set(isr.map(nodeOfBroker)).size, 3);
  const byNodes = Map.groupBy(links, (link) =>
    link
      .split(" ")
      .map((id) => nodeOfBroker(Number(id)))
      .join(" "),
  );
  assert(byNodes.size > nodeCount, "the replicas have fetched");
  // All brokers also connect to the controller, which is on node 1.
  for (const [nodes, { length }] of byNodes)
    assert(length <= (nodes.endsWith(" 1") ? 2 : 1) * coreCount, `${nodes}: ${length}`);
  assert.deepEqual(cluster.errors, []);
});
