/** `npm run bench -- aged`: the starts, a failover and the memory of an old, large node. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { install } from "@samsa/interop-tests/install";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import type { Broker } from "../brokers.ts";
import { countRecords, produceSpread } from "../raw-load.ts";
import type { BenchmarkRow } from "../rows.ts";
import { AgedCluster, indexesBelow } from "./aged-cluster.ts";
import { type AgedPartitions, assertUnchanged, writeAgedLog } from "./aged-log.ts";
import { idempotentBatches, transactionBatches } from "./batches.ts";
import { countProducers, liveTopic, measureLongestWaitMs } from "./probes.ts";

const validWord = /^(broker=(samsa|apache-kafka)|gb=[1-9]\d*)$/;
const partitionBytes = 500e6;
const producerEntries = 1_000_000;
/** Each producer needs a batch. */
const producersPerPartitionMax = 100_000;
const partitionsPerTransactionalOne = 200;
/** Apache Kafka reads all active segments after a kill, which takes too long on a larger node. */
const kafkaGigabytesMax = 200;
/** 1 GB in batches of 16 KB, which is about the most that a start may have to read. */
const trafficBeforeKill = { requests: 60_000, recordsPerBatch: 150 };
/** Work that a broker has deferred counts for the longest wait and for the memory. */
const afterServingMs = 1000;

const memory = { unit: "MB", own: { needed: 500, aim: 300 } };
const wait = { unit: "ms", own: { needed: 200, aim: 200 } };
const rows = {
  cleanSeconds: { work: "a clean start", unit: "s" },
  killSeconds: { work: "a start after a kill", unit: "s", own: { needed: 10, aim: 3 } },
  failoverSeconds: { work: "a failover", unit: "s" },
  cleanMemory: { work: "peak memory: a clean start", ...memory },
  killMemory: { work: "peak memory: a start after a kill", ...memory },
  failoverMemory: { work: "peak memory: a follower that takes over", ...memory },
  cleanWait: { work: "longest wait of a request: a clean start", ...wait },
  killWait: { work: "longest wait of a request: a start after a kill", ...wait },
  failoverWait: { work: "longest wait of a request: a failover", ...wait },
} satisfies Readonly<Record<string, BenchmarkRow>>;
const rowsBesideKafka = {
  ...rows,
  killSeconds: { work: rows.killSeconds.work, unit: "s", ratio: { needed: 0.1, aim: 0.1 } },
} satisfies Readonly<Record<string, BenchmarkRow>>;

interface AgedNode {
  readonly orders: AgedPartitions;
  readonly payments: AgedPartitions;
  readonly producersPerPartition: number;
}

export async function runAgedBench(words: readonly string[]): Promise<void> {
  if (!words.every((word) => validWord.test(word))) {
    console.error("aged takes: broker=samsa|apache-kafka gb=1000");
    process.exit(2);
  }
  const { broker, gb = "1000" }: Record<string, string> = Object.fromEntries(words.map((word) => word.split("=")));
  const only = broker ?? (Number(gb) > kafkaGigabytesMax ? "samsa" : undefined);
  const kinds = (["samsa", "apache-kafka"] as const).filter((kind) => kind === (only ?? kind));
  if (only !== "samsa") install(["kafka"]);
  if (only !== "apache-kafka") bundleSamsa();
  const node = await writeAgedNode(Number(gb) * 1e9);
  const round = new Map<BrokerKind, Measurements>();
  for (const kind of kinds) round.set(kind, await measureBroker(kind, node));
  printComparison(`aged (${gb} GB)`, [round], only === undefined ? rowsBesideKafka : rows);
}

async function writeAgedNode(bytes: number): Promise<AgedNode> {
  const count = bytes / partitionBytes;
  const producersPerPartition = Math.min(Math.ceil(producerEntries / count), producersPerPartitionMax);
  const orders = await writeAgedLog(idempotentBatches(partitionBytes, producersPerPartition));
  const payments = await writeAgedLog(transactionBatches());
  const transactionalCount = Math.ceil(count / partitionsPerTransactionalOne);
  console.log(
    `${count} partitions with ${count * producersPerPartition} producer entries, and ${transactionalCount} with transactions`,
  );
  return {
    orders: { topic: "orders", partitions: indexesBelow(count), log: orders },
    payments: { topic: "payments", partitions: indexesBelow(transactionalCount), log: payments },
    producersPerPartition,
  };
}

async function measureBroker(kind: BrokerKind, node: AgedNode): Promise<Measurements> {
  const measurements: Measurements = new Map();
  await using cluster = await AgedCluster.create(kind, [node.orders, node.payments]);

  /** Measures from now until the broker serves. */
  async function measure(name: "clean" | "kill" | "failover", broker: Broker): Promise<Broker> {
    const { bootstrap } = broker.setup;
    const startedMs = performance.now();
    const pings = new AbortController();
    const serve = async (): Promise<number> => {
      await cluster.untilServing(broker);
      return sleep(afterServingMs, (performance.now() - startedMs) / 1000);
    };
    const [seconds, waitMs] = await Promise.all([
      serve().finally(() => pings.abort()),
      measureLongestWaitMs(bootstrap, pings.signal),
    ]);
    const peakMb = broker.memoryMb("VmHWM");
    measurements.set(`${name}Seconds`, seconds).set(`${name}Wait`, waitMs).set(`${name}Memory`, peakMb);
    console.log(`${kind}, ${name}: ${seconds.toFixed(2)} s, ${peakMb.toFixed(0)} MB, ${waitMs.toFixed(0)} ms`);
    assert.equal(await countProducers(bootstrap, node.orders.topic, 0), node.producersPerPartition, "producers");
    for (const { log } of [node.orders, node.payments]) assertUnchanged(log);
    return broker;
  }

  await cluster.age();
  if (kind === "samsa") {
    // The new files have no replay points yet, unlike those of a node that has written them itself.
    const broker = cluster.start(cluster.first);
    await cluster.untilServing(broker);
    await broker.stop();
  }
  const { bootstrap } = cluster.first;
  const killed = await measure("clean", cluster.start(cluster.first));
  const produced = await produceSpread(bootstrap, [liveTopic], trafficBeforeKill);
  await killed.kill();
  const leader = await measure("kill", cluster.start(cluster.first));
  assert((await countRecords(bootstrap, [liveTopic])) > produced, "records were lost");
  const follower = cluster.start(cluster.second);
  await cluster.untilInSync(follower);
  await Promise.all([leader.kill(), measure("failover", follower)]);
  return measurements;
}
