/** The requests of elections without a clean candidate. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { connect } from "../cluster/clients.ts";

const controllerId = 4;
const nodes = { 1: ["broker"], 2: ["broker"], 3: ["broker"], [controllerId]: ["controller"] } as const;
const partitions = 100;

async function metricOf(cluster: SimulatedCluster, name: RegExp): Promise<number> {
  const process = { idleShare: 1, cpuSeconds: 0, residentBytes: 0, openFiles: undefined };
  let page = "";
  for await (const chunk of cluster.nodeOf(controllerId).metrics(process) ?? []) page += chunk;
  return Number(new RegExp(`^\\w*${name.source}.* (\\d+)$`, "m").exec(page)?.[1] ?? 0);
}

async function play(cluster: SimulatedCluster): Promise<void> {
  const world = cluster.simulation.world("client");
  const reports = () => metricOf(cluster, /requests_total\{request="ReportReplicaLogs"/);
  const hasLeaders = (): boolean => {
    const topic = cluster.inspect(controllerId)?.image.topics.topic("orders");
    return topic !== undefined && [...topic.partitions.values()].every(({ leader }) => leader >= 0);
  };
  await cluster.start();
  const kafka = connect(world, cluster.bootstrapServers);
  const [created] = await kafka.admin().topics.create([{ name: "orders", partitions, replicationFactor: 2 }]);
  assert.equal(created?.error, undefined);
  await kafka.close();
  cluster.losePower(1);
  await cluster.start();
  assert.equal(await reports(), 0, "an ordinary failover needs no report");
  for (const id of cluster.ids) cluster.losePower(id);
  await cluster.start();
  while (!hasLeaders()) await sleep(world.clock, 100);
  assert.equal(await metricOf(cluster, /uncleanleaderelections_total/), partitions);
  const requests = await reports();
  assert(requests > 0 && requests <= 3 * cluster.brokerIds.length, `${requests} requests`);
}

test("brokers report no logs in an ordinary failover, and all of them in a few requests after a power failure", () => {
  const cluster = new SimulatedCluster(createSimulation({ seed: testSeed }), { nodes });
  return cluster.simulation.settle(play(cluster), { eventsMax: 2_000_000 });
});
