/**
 * The copier, remote reads, searches and remote retention each handle records by themselves. Each runs over the same set
 * of logs, and must give the results that the log gave while it was in the broker's files.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { CommittedLog } from "./committed-log.ts";

const topic = "orders";
const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "200",
  "log.cleaner.backoff.ms": "200",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
};
const segmentBytes = 2048;

type Fill = (log: CommittedLog) => Promise<void>;

/** Batches of five records, whose timestamps are out of order. */
function compressed(compression: "gzip" | "snappy" | "lz4" | "zstd"): Fill {
  return async (log) => {
    const producer = log.kafka.producer({ compression });
    for (let batch = 0; batch < 30; batch++) {
      const records = [3, 0, 4, 1, 2].map((ms) => {
        const record = log.nextRecord();
        return { ...record, timestamp: record.timestamp + ms + (batch === 7 ? 60_000 : 0) };
      });
      const sent = await Promise.all(records.map((record) => producer.send(topic, record)));
      log.records.push(...records.map((record, index) => ({ ...record, offset: sent[index]?.offset ?? -1 })));
    }
    await producer.close();
  };
}

/** Batches that cross the ranges in which objects are read. */
const large: Fill = async (log) => {
  await log.alter({ "internal.segment.bytes": "2500000" });
  const producer = log.kafka.producer();
  for (let number = 0; number < 7; number++) {
    const record = { ...log.nextRecord(), value: String(number).repeat(700_000) };
    log.records.push({ ...record, offset: (await producer.send(topic, record)).offset });
  }
  await producer.close();
  await log.alter({ "internal.segment.bytes": String(segmentBytes) });
};

/** Compaction removes the records for which `isReplaced` holds; there are about seven in a segment. */
function onceCompacted(isReplaced: (number: number) => boolean): Fill {
  return async (log) => {
    const producer = log.kafka.producer();
    for (let number = 0; number < 60; number++) {
      if (isReplaced(number)) await producer.send(topic, { ...log.nextRecord(), key: "replaced" });
      else await log.write(1);
    }
    const last = { ...log.nextRecord(), key: "replaced" };
    log.records.push({ ...last, offset: (await producer.send(topic, last)).offset });
    await log.write(10);
    await producer.close();
    await log.alter({ "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01" });
    await log.until("it is compacted", async () => (await log.read(0)).length === log.records.length);
    await log.alter({ "cleanup.policy": "delete" });
  };
}

/** Markers are in the same segment as their records, in later remote ones, and in the broker's files. */
const transactional: Fill = async (log) => {
  for (const count of [1, 20, 2, 12]) await log.writeWithAborted(count);
};

const logs: Readonly<Record<string, Fill>> = {
  gzip: compressed("gzip"),
  snappy: compressed("snappy"),
  lz4: compressed("lz4"),
  zstd: compressed("zstd"),
  "large batches": large,
  "compacted at the ends of segments": onceCompacted((number) => number % 7 > 1),
  "compacted to empty segments": onceCompacted((number) => number < 20 || number > 30),
  "aborted transactions": transactional,
};

/** What searches by time return. */
async function searches(log: CommittedLog): Promise<number[]> {
  const times = log.records.filter((_, index) => index % 5 === 0).map(({ timestamp }) => timestamp);
  const found = [await log.offset("max-timestamp")];
  for (const timestamp of times) found.push(await log.offset(timestamp));
  return found;
}

async function moveToStore(log: CommittedLog, policy: string): Promise<void> {
  await log.alter({ "remote.storage.enable": "true", "cleanup.policy": policy, "local.retention.ms": "1" });
  const end = await log.offset("latest");
  await log.until("all records are only in the store", async () => (await log.offset("earliest-local")) === end);
}

async function verifyReads(log: CommittedLog): Promise<void> {
  assert.equal(await log.verify(), 0);
  const step = Math.ceil(log.endOffset / 12);
  for (let offset = 1; offset < log.endOffset; offset += step) log.assertFrom(offset, await log.read(offset));
}

async function verifyRetention(log: CommittedLog, policy: string): Promise<void> {
  await log.alter({ "retention.bytes": "1000" });
  if (policy === "delete") await log.until("old segments expire", async () => (await log.offset("earliest")) > 0);
  await log.sleep(2000);
  const start = await log.verify();
  assert(policy === "delete" ? start < log.endOffset : start === 0, `the log starts at ${start}`);
}

function withLog(body: (log: CommittedLog) => Promise<void>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const bucket = new SimulatedBucket();
  const cluster = new SimulatedCluster(simulation, {
    ...{ nodes: 1, settings },
    remoteStorage: { open: ({ clock }) => bucket.from(clock), prefix: "", topic: { partitions: 1 } },
  });
  const run = async (): Promise<void> => {
    await cluster.start();
    const world = simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
    const configs = { "internal.segment.bytes": String(segmentBytes), "retention.ms": "-1" };
    await kafka.admin().topics.create([{ name: topic, configs }]);
    await body(new CommittedLog(kafka, topic));
    await kafka.close();
    await cluster.stopAll();
  };
  return simulation.settle(run(), { eventsMax: 2_000_000 });
}

for (const [name, fill] of Object.entries(logs)) {
  for (const policy of ["delete", ""]) {
    test(`${name}, cleanup.policy=${policy}: reads, searches and retention give the same results in remote storage as on local disk`, () =>
      withLog(async (log) => {
        await fill(log);
        await log.write(1);
        const local = await searches(log);
        await moveToStore(log, policy);
        await verifyReads(log);
        assert.deepEqual(await searches(log), local);
        await log.write(1);
        await verifyReads(log);
        await verifyRetention(log, policy);
      }));
  }
}

test("ListOffsets for the largest timestamp ignores records before the log start offset, also within a remote segment", () =>
  withLog(async (log) => {
    const producer = log.kafka.producer();
    const { timestamp } = log.nextRecord();
    for (const ageMs of [1, 9, 3, 2, 2, 8]) await producer.send(topic, { value: "v", timestamp: timestamp - ageMs });
    await moveToStore(log, "delete");
    assert.equal(await log.offset("max-timestamp"), 0);
    await log.kafka.admin().records.delete([{ topic, partition: 0, offset: 1 }]);
    assert.equal(await log.offset("max-timestamp"), 3);
  }));
