/**
 * Replicas of a compacted partition are away, or copy slowly, for longer than `delete.retention.ms`, while keys are
 * deleted, transactions end, and leaders and settings change. Afterwards each replica leads in turn, and consumers must
 * find the same records. `SAMSA_SEED=7` runs one seed, `SAMSA_SEEDS=100` that many.
 */

import { test } from "node:test";
import { simulatedHostName } from "@samsa/broker/simulated";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { CompactedCluster, compactedConfigs } from "./compacted-cluster.ts";

const eventsMax = 3_000_000;
const unthrottled = 1_000_000_000;

/** Takes a broker away, and returns the function that brings it back. */
type Absence = (t: CompactedCluster, id: number) => Promise<() => Promise<void>>;

const absences: Readonly<Record<string, Absence>> = {
  async "is stopped"({ cluster }, id) {
    await cluster.stop(id);
    return () => cluster.start([id]);
  },
  async "loses power"({ cluster }, id) {
    cluster.losePower(id);
    return () => cluster.start([id]);
  },
  async "is disconnected"({ cluster }, id) {
    const { network } = cluster.simulation;
    for (const other of cluster.ids)
      if (other !== id) network.partition(simulatedHostName(id), simulatedHostName(other));
    network.partition(simulatedHostName(id), "client");
    return async () => network.healAll();
  },
  async "is added and copies slowly"(t, id) {
    const others = t.state.replicas.filter((each) => each !== id);
    await t.reassign(others);
    await t.until("the replica is removed", () => !t.state.replicas.includes(id));
    await t.throttle(id, 20);
    await t.reassign([...others, id]);
    await t.churn(2);
    return () => t.throttle(id, unthrottled);
  },
};

/** Each of them hides from a returning replica that tombstones were removed. */
const laterConfigs: readonly Readonly<Record<string, string>>[] = [
  {},
  { "delete.retention.ms": "86400000" },
  { "cleanup.policy": "delete", "retention.ms": "-1" },
];

async function play(t: CompactedCluster, absence: Absence): Promise<void> {
  const { random } = t.world;
  const replicas = [2, 3, 4];
  await t.start(replicas);
  const first = await t.insert();
  for (let count = 0; count < 12; count++) await t.insert();
  const keys = [first, await t.insert()];
  const endPayment = await t.beginTransaction("payments");
  const endOrder = await t.beginTransaction("orders");
  // The records are in a closed segment, which survives a power failure.
  await t.churn(2);
  const away = 2 + random.integer(replicas.length);
  const bringBack = await absence(t, away);
  await t.until("the replica is out of sync", () => !t.state.isr.includes(away));
  await endPayment(false);
  keys.push(await endOrder(random.integer(2) === 0));
  for (const key of keys) await t.delete(key);
  await t.churn(4 + random.integer(3));
  if (random.integer(2) === 0) await t.elect(t.state.isr.find((id) => id !== t.state.leader) ?? t.state.leader);
  await t.configure(laterConfigs[random.integer(laterConfigs.length)] ?? {});
  // A later marker of the same producer would commit what a replica still regards as open.
  await (await t.beginTransaction("payments"))(true);
  await Promise.all([bringBack(), t.churn(random.integer(3))]);
  await t.until("all replicas are in sync", () => t.cluster.isWhole);
  if (random.integer(2) === 0) {
    t.cluster.losePower(away);
    await t.cluster.start([away]);
    await t.until("all replicas are in sync again", () => t.cluster.isWhole);
  }
  await t.configure(compactedConfigs);
  await t.churn(random.integer(5));
  for (const id of replicas) {
    await t.elect(id);
    await t.checkLeader();
  }
  await t.stop();
}

for (const seed of seedsOf([2])) {
  for (const [index, [name, absence]] of Object.entries(absences).entries()) {
    test(`all replicas give consumers the same records after one replica ${name} during compaction (seed ${seed})`, () => {
      const simulation = createSimulation({ seed: seed * 10 + index });
      return simulation.settle(play(new CompactedCluster(simulation), absence), { eventsMax });
    });
  }
}
