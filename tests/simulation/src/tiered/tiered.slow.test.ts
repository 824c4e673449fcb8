/**
 * Tiered topics while the object store has faults with single objects, and replicas that lack records are elected:
 * nothing that a leader has acknowledged and still has is lost, and faults with one object delay no other partition.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { highFaultRates, lowFaultRates, TieredCluster } from "./tiered-cluster.ts";

const seeds = seedsOf(2);
const eventsMax = 1_500_000;
const rounds = 3;

/**
 * In each round the two replicas of the wild topic lead in turn, and the second one lacks records. It writes at least one
 * record, whose offset shows what was lost.
 */
async function play(simulation: Simulation): Promise<void> {
  const t = new TieredCluster(simulation);
  const { random } = simulation.world("director");
  await t.start();
  t.disturb(5);
  for (let round = 0; round < rounds; round++) {
    await Promise.all([
      t.write(lowFaultRates, 20 + random.integer(30)),
      t.write(highFaultRates, 20 + random.integer(60)),
    ]);
    const first = t.leaderOf(highFaultRates);
    const second = 5 - first;
    if (random.integer(2) === 0) await t.cluster.stop(second);
    else t.cluster.kill(second);
    await t.until("the other replica leads alone", () => t.leaderOf(highFaultRates) === first);
    await t.write(highFaultRates, 20 + random.integer(60));
    await t.sleep(random.integer(5000));
    t.cluster.kill(first);
    await t.cluster.start([second]);
    await t.until("a replica that lacks records leads", () => t.leaderOf(highFaultRates) === second);
    await Promise.all([t.write(lowFaultRates, random.integer(30)), t.write(highFaultRates, 1 + random.integer(60))]);
    await t.cluster.start([first]);
    await t.until("all replicas are in sync", () => t.cluster.isWhole);
    if (random.integer(2) === 0) await t.check(lowFaultRates);
  }
  t.stopFaults();
  for (let partition = 0; partition < lowFaultRates.partitions; partition++) {
    const { length } = t.ledgerOf(lowFaultRates.topic, partition);
    const copied = async () => (await t.tieredEnd(lowFaultRates.topic, partition)) > length - 40;
    await t.until(`${lowFaultRates.topic}-${partition} is copied`, copied);
  }
  await t.check(lowFaultRates);
  await t.check(highFaultRates);
  const [leader, other] = [t.leaderOf(highFaultRates), 5 - t.leaderOf(highFaultRates)];
  t.cluster.kill(leader);
  await t.until("the other replica leads", () => t.leaderOf(highFaultRates) === other);
  await t.check(lowFaultRates);
  await t.check(highFaultRates);
  await t.until("what was cut short is removed", () => isWhole(t));
  await t.stop();
}

/** Whether each segment of the calm topic has its three objects, and each offset is in one segment. */
function isWhole({ bucket }: TieredCluster): boolean {
  const starts = [...bucket.objects.keys()].flatMap((key) => /^calm-.*\/\d{20}(?=-)/.exec(key)?.[0] ?? []);
  return starts.length === 3 * new Set(starts).size;
}

for (const seed of seeds) {
  test(`tiered storage loses no acknowledged record when requests for individual objects fail (seed ${seed})`, () => {
    const simulation = createSimulation({ seed });
    return simulation.settle(play(simulation), { eventsMax });
  });
}

test("an object that the store rejects delays only its own partition, whose consumers wait without errors", () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async (): Promise<void> => {
    const t = new TieredCluster(simulation);
    await t.start();
    const [stuck, ...others] = Array.from({ length: lowFaultRates.partitions }, (_, partition) => partition);
    assert(stuck !== undefined);
    const isOfStuck = (key: string): boolean => key.includes(`/${stuck}/`);
    t.bucket.faultOf = ({ kind, key }) => (kind === "put" && isOfStuck(key) ? "refused" : undefined);
    await t.write(lowFaultRates, 60);
    for (const partition of others)
      await t.until("the others are copied", async () => (await t.tieredEnd(lowFaultRates.topic, partition)) > 30);
    assert.equal(await t.tieredEnd(lowFaultRates.topic, stuck), -1);
    await t.check(lowFaultRates);
    t.stopFaults();
    await t.until("it is copied later", async () => (await t.tieredEnd(lowFaultRates.topic, stuck)) > 30);
    await t.sleep(5000);
    t.bucket.faultOf = ({ kind, key }) => (kind === "get" && isOfStuck(key) ? "unavailable" : undefined);
    let isRead = false;
    const waiting = t.checkOne(lowFaultRates.topic, stuck).then(() => {
      isRead = true;
    });
    for (const partition of others) await t.checkOne(lowFaultRates.topic, partition);
    await t.sleep(20_000);
    assert(!isRead);
    t.stopFaults();
    await waiting;
    await t.stop();
  };
  return simulation.settle(whole(), { eventsMax });
});
