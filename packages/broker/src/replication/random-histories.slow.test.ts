/**
 * One partition with producers and transactions, while brokers lose power, the network is partitioned, replicas are
 * added and removed, and its log is cleaned in one of several ways. `SAMSA_SEEDS=100` runs that many of each,
 * `SAMSA_SEED=7` only that one.
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import type { PartitionLog } from "@samsa/log";
import { readRecords, recordBatch } from "@samsa/protocol/records";
import { ReplicationTestCluster, readLogBytes, type TestLogSettings } from "./test-cluster.ts";
import { TestProducers } from "./test-writers.ts";

const seeds = seedsOf(1);
const rounds = isOneSeed || seeds.length > 1 ? 6 : 2;
const ids = [1, 2, 3, 4];
const stepsPerRound = 30;

const small = { segmentBytes: 700, indexIntervalBytes: 100 };
const cleaner = {
  ...{ isEnabled: true, backoffMs: 300, dedupeBufferBytes: 1 << 20, loadFactor: 0.9 },
  ioBytesPerSecondMax: Number.MAX_VALUE,
};
/** Shorter than the time for which replicas are away. */
const deleteRetentionMs = 100;
const compacted = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0.01, deleteRetentionMs };
const histories: Readonly<Record<string, TestLogSettings>> = {
  "records are deleted": { config: small },
  "retention deletes segments": {
    config: { ...small, retentionBytes: 2000 },
    limits: { retentionCheckIntervalMs: 1000 },
  },
  "the log is compacted": { config: { ...small, ...compacted }, limits: { cleaner } },
  "the topic is recreated": { config: small },
};

for (const [history, logs] of Object.entries(histories)) {
  for (const seed of seeds) {
    test(`all replicas have the committed records and no aborted ones, while ${history} (seed ${seed})`, async () => {
      const limits = { ...logs.limits, replayBytesMax: 500 };
      const cluster = new ReplicationTestCluster(seed, { "replica.lag.time.max.ms": "2000" }, { ...logs, limits });
      for (const id of ids) await cluster.start(id);
      cluster.createTopic([1, 2, 3]);
      const writers = new TestProducers(cluster, history === "the log is compacted" ? 12 : 1000);
      for (let round = 0; round < rounds; round++) await liveThrough(cluster, history);
      await inSync(cluster);
      await cluster.settle(writers.end());
      const replicas = () => cluster.partition().replicas.map((id) => cluster.brokers.get(id)?.log() ?? assert.fail());
      const end = Math.max(...replicas().map((log) => log.logEndOffset));
      await cluster.until(() => replicas().every((log) => log.lastStableOffset === end));
      const start = Math.max(...replicas().map((log) => log.logStartOffset));
      const [first = Buffer.alloc(0), ...others] = await cluster.settle(
        Promise.all(replicas().map((log) => readLogBytes(log, end))),
      );
      for (const content of history === "the log is compacted" ? [] : others)
        assert(areSame(content, first), "all bytes");
      const sent = writers.sent.filter((record) => record.topicId === cluster.topicId && record.offset >= start);
      for (const log of replicas()) {
        const values = await cluster.settle(committedValues(log, end));
        const kept = sent.filter(({ isAborted }) => !isAborted);
        const latest = new Map(kept.toSorted((a, b) => a.offset - b.offset).map((record) => [record.key, record]));
        const expected = history === "the log is compacted" ? [...latest.values()] : kept;
        for (const { offset, value } of expected) assert.strictEqual(values.get(offset), value);
        for (const { offset, isAborted } of sent) assert(!isAborted || !values.has(offset), `${offset} was aborted`);
        assert.strictEqual(new Set(values.values()).size, values.size, "no record is there twice");
      }
      await cluster.stop();
    });
  }
}

function inSync(cluster: ReplicationTestCluster): Promise<void> {
  return cluster.until(() => cluster.partition().isr.length === cluster.partition().replicas.length);
}

/**
 * A broker loses power and restarts, the link between two brokers is cut and repaired, and a replica may be added and
 * another removed.
 */
async function liveThrough(cluster: ReplicationTestCluster, history: string): Promise<void> {
  const { random } = cluster.simulation.world("chance");
  await inSync(cluster);
  const [victim, other] = [1 + random.integer(4), 1 + random.integer(4)];
  for (let step = 0; step < stepsPerRound; step++) {
    const log = cluster.brokers.get(cluster.partition().leader)?.get()?.log;
    if (history === "records are deleted" && log !== undefined && random.integer(6) === 0)
      void log.incrementLogStartOffset(log.logStartOffset + random.integer(log.highWatermark - log.logStartOffset + 1));
    if (history === "the topic is recreated" && random.integer(25) === 0)
      cluster.recreateTopic(random.bytes(16).toString("base64url"));
    if (step === 5 && random.integer(2) === 0) addReplica(cluster);
    if (step === 8 && victim !== other) cluster.simulation.network.partition(`broker${victim}`, `broker${other}`);
    if (step === 15) cluster.crash(victim);
    await cluster.simulation.run({ eventsMax: 500_000, forMs: random.integer(150) });
  }
  cluster.simulation.network.healAll();
  await cluster.restart(victim);
  if (cluster.partition().replicas.length === ids.length) await removeReplica(cluster, random.integer(3));
}

function addReplica(cluster: ReplicationTestCluster): void {
  const { replicas } = cluster.partition();
  cluster.change(0, { replicas: [...replicas, ...ids.filter((id) => !replicas.includes(id))] });
}

async function removeReplica(cluster: ReplicationTestCluster, which: number): Promise<void> {
  await inSync(cluster);
  const { replicas, isr, leader } = cluster.partition();
  const gone = replicas.filter((id) => id !== leader)[which];
  cluster.change(0, { replicas: replicas.filter((id) => id !== gone), isr: isr.filter((id) => id !== gone) });
}

/** One of the two may start at a later offset. */
function areSame(left: Buffer, right: Buffer): boolean {
  const length = Math.min(left.length, right.length);
  return left.subarray(left.length - length).equals(right.subarray(right.length - length));
}

/**
 * The values by offset, as a consumer of committed records sees them: those of a transaction count if its marker
 * commits it.
 */
async function committedValues(log: PartitionLog, end: number): Promise<Map<number, string>> {
  const batches = await readLogBytes(log, end);
  const values = new Map<number, string>();
  const open = new Map<string, Map<number, string>>();
  for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
    const transaction = `${recordBatch.producerId(batches, at)} ${recordBatch.producerEpoch(batches, at)}`;
    const records = readRecords(batches, at, { decompressedBytesMax: 1 << 20 });
    if (recordBatch.isControl(batches, at)) {
      const isCommit = records[0]?.key?.readInt16BE(2) === 1;
      if (isCommit) for (const [offset, value] of open.get(transaction) ?? []) values.set(offset, value);
      open.delete(transaction);
      continue;
    }
    const pending = recordBatch.isTransactional(batches, at) ? (open.get(transaction) ?? new Map()) : values;
    if (pending !== values) open.set(transaction, pending);
    for (const { offset, value } of records) {
      if (Number(offset) >= log.logStartOffset) pending.set(Number(offset), String(value));
    }
  }
  // Compaction has removed their markers, which it does only when no aborted records are left.
  for (const committed of open.values()) for (const [offset, value] of committed) values.set(offset, value);
  return values;
}
