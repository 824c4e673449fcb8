/** Tiered logs after an unclean election has dropped records that were copied. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { createSimulation, SimulatedBucket, type Simulation } from "@samsa/env/simulated";
import { CommittedLog } from "./committed-log.ts";

const topic = "orders";
const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "200",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.min.isr": "1",
};
const configs = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "2048",
  "local.retention.bytes": "1",
  "unclean.leader.election.enable": "true",
  "min.insync.replicas": "1",
};

async function start(simulation: Simulation): Promise<{ cluster: SimulatedCluster; log: CommittedLog }> {
  const bucket = new SimulatedBucket();
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] },
    settings,
    remoteStorage: { open: ({ clock }) => bucket.from(clock), prefix: "", topic: { partitions: 1 } },
  });
  const world = simulation.world("client");
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
  const log = new CommittedLog(kafka, topic);
  await cluster.start();
  await kafka.admin().topics.create([{ name: topic, assignments: [[2, 3]], configs }]);
  return { cluster, log };
}

/** `shared`: how many records both replicas have after the first one of the transaction. */
async function abortAfterTruncation(simulation: Simulation, shared: number): Promise<void> {
  const { cluster, log } = await start(simulation);
  const { kafka } = log;
  const producer = kafka.producer({ transactionalId: topic });
  const abort = new Error("aborted");
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send(topic, { value: "aborted" });
    await log.write(shared);
    await cluster.stop(3);
    throw abort;
  });
  await assert.rejects(aborted, abort);
  await log.write(20);
  await log.until("the marker is only remote", async () => (await log.offset("earliest-local")) > shared + 5);
  await cluster.stop(2);
  await cluster.start([3]);
  log.records.length = shared;
  await log.write(1);
  await cluster.start([2]);
  await log.until("all replicas are in sync", () => cluster.isWhole);
  // The election has dropped the marker, so the producer's next one ends the transaction.
  await log.writeWithAborted(1);
  await log.verify();
  const producers = async () => {
    const [partition] = await kafka.admin().transactions.producers([{ topic, partition: 0 }]);
    assert(partition?.producers !== undefined);
    return new Set(partition.producers);
  };
  const expected = await producers();
  await cluster.stop(3);
  await log.verify();
  assert.deepEqual(await producers(), expected);
  await kafka.close();
  await cluster.stopAll();
}

for (const shared of [2, 6, 16]) {
  test(`a follower that truncates below its files, to offset ${shared + 1}, keeps producers and open transactions`, () => {
    const simulation = createSimulation({ seed: shared });
    return simulation.settle(abortAfterTruncation(simulation, shared), { eventsMax: 1_000_000 });
  });
}

test("an empty log that continues after its remote segments keeps the start offset from DeleteRecords", () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async (): Promise<void> => {
    const { cluster, log } = await start(simulation);
    await log.alter({ "local.retention.ms": "1000" });
    await log.write(3);
    await log.kafka.admin().records.delete([{ topic, partition: 0, offset: 2 }]);
    const follower = () => cluster.inspect(3)?.partitions.find((each) => each.topic === topic);
    await log.until("the follower's files are empty", () => follower()?.sizeInBytes === 0);
    await cluster.stop(3);
    await log.write(1);
    await log.until("all records are copied", async () => (await log.offset("earliest-local")) === 4);
    await cluster.stop(2);
    await cluster.start([3]);
    assert.equal(await log.verify(), 2);
  };
  return simulation.settle(whole(), { eventsMax: 1_000_000 });
});

const endings = ["restarts", "is replaced by a new replica", "is replaced after a copy with two epochs"] as const;

/** Broker 3 replaces the last records of broker 2, which is then elected again. */
async function restartIdleLeader(simulation: Simulation, ending: (typeof endings)[number]): Promise<void> {
  const { cluster, log } = await start(simulation);
  await log.write(2);
  await cluster.stop(3);
  await log.write(2);
  const kept = [...log.records];
  await cluster.stop(2);
  await cluster.start([3]);
  await log.write(20);
  await log.until("the other records are copied", async () => (await log.offset("earliest-local")) > 10);
  await cluster.stop(3);
  await cluster.start([2]);
  log.records = kept;
  if (ending === "is replaced after a copy with two epochs") await log.write(1);
  await log.alter({ "local.retention.ms": "1000" });
  const isEmpty = async () => (await log.offset("earliest-local")) === log.endOffset;
  await log.until("the files are empty", isEmpty);
  // The store only shows the election if the leader has copied a record of its epoch.
  if (ending === "is replaced by a new replica") await log.write(1);
  await log.until("the files are empty", isEmpty);
  await cluster.stop(2);
  if (ending !== "restarts") {
    const { partitions } = log.kafka.admin();
    await partitions.reassign([{ topic, partition: 0, replicas: [4] }]);
    await partitions.electLeaders([{ topic, partition: 0 }], { election: "unclean" });
  } else await cluster.start([2]);
  assert.equal(await log.verify(), 0);
  assert.equal(await log.offset("latest"), log.endOffset);
}

for (const ending of endings) {
  test(`dropped copies replace no records of an idle leader that ${ending}`, async () => {
    const errors: string[] = [];
    const logger: Logger = { ...silentLogger, error: (text) => void errors.push(text), child: () => logger };
    const simulation = createSimulation({ seed: 1, logger: () => logger });
    await simulation.settle(restartIdleLeader(simulation, ending), { eventsMax: 1_000_000 });
    assert.equal(errors.join().includes("contradict each other"), ending !== "restarts", "a lost log reports the risk");
  });
}
