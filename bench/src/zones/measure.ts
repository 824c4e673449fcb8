/**
 * One broker at one distance: `measure.ts KIND ROUND_TRIP_MS` prints its figures as JSON. `zones.ts` runs it in its own
 * namespaces.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger, text } from "@samsa/client";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { runLoad, type TransferResult } from "../broker-turn.ts";
import { NodeCluster, nodeIds } from "../node-cluster.ts";
import { median } from "../report.ts";
import type { ZoneFigures } from "./figures.ts";
import { ZoneNetwork } from "./zone-network.ts";

const recordBytes = 1024;
const latencyRecords = { warmUp: 5, measured: 15 };
/** Longer than `replica.fetch.wait.max.ms`, because the next record would bring the high watermark. */
const latencyIntervalMs = 600;
const writeIntervalMs = 20;
/** Longer than a broker's session, whose expiry would cause a later pause. */
const afterForgettingMs = 12_000;
const cutMs = 20_000;

const properties = {
  "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
  // The default of a new Samsa cluster.
  "samsa.balancer.enable": "true",
  // Apache Kafka's own sizes limit a connection to 3 MB/s at 30 ms. Samsa always uses the kernel's.
  "socket.send.buffer.bytes": "-1",
  "socket.receive.buffer.bytes": "-1",
  "replica.socket.receive.buffer.bytes": "-1",
};

async function measureThroughput(cluster: NodeCluster, roundTripMs: number): Promise<number> {
  await cluster.createSpreadTopic("bulk", 1);
  const bytes = roundTripMs < 10 ? 600e6 : 240e6;
  const produce = (total: number) => runLoad<TransferResult>("produce", cluster.bootstrap, "bulk", total, recordBytes);
  await produce(bytes / 2);
  const result = await produce(bytes);
  await cluster.removeTopic("bulk");
  return result.bytes / 1e6 / result.seconds;
}

/** Node 1 leads, and the consumer is in the zone of node 2. */
async function measureLatencies(cluster: NodeCluster, kafka: Kafka) {
  await cluster.createSpreadTopic("single", 1);
  const producer = kafka.producer({ lingerMs: 0 });
  await using consumer = kafka.consumer({ topics: "single", from: "earliest", rack: "zone-2" });
  const records = consumer[Symbol.asyncIterator]();
  // The topic is created with one record.
  await records.next();
  const times: { acknowledgedMs: number; consumedMs: number }[] = [];
  while (times.length < latencyRecords.warmUp + latencyRecords.measured) {
    const startMs = performance.now();
    const elapsedMs = () => performance.now() - startMs;
    const [acknowledgedMs, consumedMs] = await Promise.all([
      producer.send("single", { value: "v" }).then(elapsedMs),
      records.next().then(elapsedMs),
    ]);
    times.push({ acknowledgedMs, consumedMs });
    await sleep(Math.max(0, latencyIntervalMs - elapsedMs()));
  }
  const measured = times.slice(latencyRecords.warmUp);
  return {
    acknowledgement: median(measured.map(({ acknowledgedMs }) => acknowledgedMs)),
    followerConsumer: median(measured.map(({ consumedMs }) => consumedMs)),
  };
}

/**
 * Writes to one partition of each node during the fault, and returns the seconds of the slowest acknowledgement. Fails
 * if a record is lost or doubled.
 */
async function measurePause(cluster: NodeCluster, kafka: Kafka, topic: string, fault: () => Promise<void>) {
  await cluster.createSpreadTopic(topic, nodeIds.length);
  let isWriting = true;
  let pauseMs = 0;
  const writing = nodeIds.map(async (_, partition) => {
    await using producer = kafka.producer();
    const keys: string[] = [];
    for (; isWriting; await sleep(writeIntervalMs)) {
      const startMs = performance.now();
      const key = String(keys.length);
      await producer.send(topic, { partition, key, value: "v" });
      if (keys.push(key) > 1) pauseMs = Math.max(pauseMs, performance.now() - startMs);
    }
    return keys;
  });
  await sleep(3000);
  await fault();
  isWriting = false;
  const written = await Promise.all(writing);
  const read = nodeIds.map((): string[] => []);
  for await (const { partition, key } of kafka.consumer({ topics: topic, from: "earliest", until: "end", key: text }))
    if (key !== null) read[partition]?.push(key);
  assert.deepEqual(read, written);
  return pauseMs / 1000;
}

async function measure(kind: BrokerKind, roundTripMs: number): Promise<ZoneFigures> {
  const network = await ZoneNetwork.create(roundTripMs);
  const placements = network.machines.map((machine, at) => ({
    ...machine,
    properties: { ...properties, "broker.rack": `zone-${nodeIds[at]}` },
  }));
  await using cluster = await NodeCluster.start(kind, nodeIds.length, placements);
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const throughput = await measureThroughput(cluster, roundTripMs);
  const latencies = await measureLatencies(cluster, kafka);
  const forgottenPause = await measurePause(cluster, kafka, "forgotten", async () => {
    network.forgetConnections();
    await sleep(afterForgettingMs);
  });
  const cutOffPause = await measurePause(cluster, kafka, "cut-off", async () => {
    network.block(cluster.bootstrap.split(",")[0] ?? "");
    await sleep(cutMs);
    network.unblock();
  });
  return { throughput, ...latencies, forgottenPause, cutOffPause };
}

const [kind, roundTripMs] = process.argv.slice(2);
console.log(JSON.stringify(await measure(kind as BrokerKind, Number(roundTripMs))));
// The machines and the router would keep this process alive.
process.exit(0);
