/**
 * `npm run bench -- cluster`: three nodes of Samsa and three of Apache Kafka. All nodes have each record, and all
 * in-sync replicas acknowledge it. Measures the CPU and memory of all nodes together, and how long a partition is
 * unavailable after its leader was killed.
 */
import { install } from "@samsa/interop-tests/install";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { compareWithKafka } from "./beside-kafka.ts";
import { type Measurements, runLoad, sumOf, type TransferResult } from "./broker-turn.ts";
import { NodeCluster, nodeIds } from "./node-cluster.ts";
import { PageCacheBallast } from "./page-cache-ballast.ts";
import { median } from "./report.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";
import { warmUp } from "./warm-up.ts";

const recordBytes = 1024;

const clusterRows: Readonly<Record<string, BenchmarkRow>> = {
  clusterProduceCpu: { work: "three nodes: 1 KB records, large batches, acks=all", unit: "CPU-s/GB" },
  clusterRate: { work: "the same", unit: "MB/s", higherIsBetter: true },
  clusterCpu: { work: "the same, and read once", unit: "CPU-s/GB", ratio: { needed: 0.7, aim: 0.5 } },
  clusterMemory: { work: "resident memory after it", unit: "MB" },
  failover: {
    work: "kill of a partition's leader to the next acknowledged record, default settings",
    unit: "s",
    ratio: { needed: 0.3, aim: 0.1 },
  },
  failoverOfController: { work: "the same, when it leads the quorum too", unit: "s", ratio: { needed: 0.3, aim: 0.1 } },
};

interface Size {
  readonly rounds: number;
  /** One step of the warm-up. */
  readonly warmBytes: number;
  readonly bytes: number;
  /** The number of kills of each kind of node. */
  readonly kills: number;
  /**
   * Whether free memory is filled first (`page-cache-ballast.ts`), which takes a minute. Otherwise both brokers use
   * more CPU by the same amount, and the ratio is closer to 1.
   */
  readonly fillsMemory: boolean;
}

const full: Size = { rounds: 3, warmBytes: 1.7e9, bytes: 3e9, kills: 5, fillsMemory: true };
const short: Size = { rounds: 3, warmBytes: 300e6, bytes: 600e6, kills: 1, fillsMemory: false };

export async function runClusterBench(isShort: boolean): Promise<void> {
  const [name, size] = isShort ? ["short", short] : ["full", full];
  install(["kafka", "python"]);
  using ballast = new PageCacheBallast();
  const table = await compareWithKafka({ name, rounds: size.rounds, rows: clusterRows }, (kind) => {
    if (size.fillsMemory) ballast.fill();
    return measure(kind, size);
  });
  writeResults(isShort ? "cluster --short" : "cluster", "Three nodes with replication", table);
}

async function measure(kind: BrokerKind, size: Size): Promise<Measurements> {
  await using cluster = await NodeCluster.start(kind);
  const figures: Measurements = new Map();
  await measureLoad(cluster, size, figures);
  await measureFailover(cluster, size.kills, figures);
  return figures;
}

/** Alternates between a node that does not lead the quorum and the one that does. */
async function measureFailover(cluster: NodeCluster, kills: number, figures: Measurements): Promise<void> {
  const seconds: Record<"failover" | "failoverOfController", number[]> = { failover: [], failoverOfController: [] };
  let killed: { readonly id: number; readonly topic: string } | undefined;
  for (let kill = 0; kill < 2 * kills; kill++) {
    if (killed !== undefined) await cluster.startAgain(killed.id, killed.topic);
    const leadsQuorum = kill % 2 === 1;
    killed = { id: await cluster.nodeThat(leadsQuorum), topic: `killed-${kill}` };
    await cluster.createTopic(killed.topic, killed.id);
    seconds[leadsQuorum ? "failoverOfController" : "failover"].push(await cluster.killLeader(killed.topic, killed.id));
  }
  for (const [figure, each] of Object.entries(seconds)) figures.set(figure, median(each));
}

/** Each node leads one topic and follows the other two. */
async function measureLoad(cluster: NodeCluster, size: Size, figures: Measurements): Promise<void> {
  const topicsLed = async (name: string): Promise<string[]> => {
    const topics = nodeIds.map((id) => `${name}-${id}`);
    for (const [at, topic] of topics.entries()) await cluster.createTopic(topic, nodeIds[at] ?? 0);
    return topics;
  };
  const produce = (topics: readonly string[], total: number) =>
    Promise.all(
      topics.map((topic) =>
        runLoad<TransferResult>("produce", cluster.bootstrap, topic, Math.floor(total / topics.length), recordBytes),
      ),
    );
  const consume = (topics: readonly string[], produced: readonly TransferResult[]) =>
    Promise.all(topics.map((topic, at) => runLoad("consume", cluster.bootstrap, topic, produced[at]?.records ?? 0)));

  await warmUp(cluster.kind, async (step) => {
    const warm = await topicsLed(`warm${step}`);
    const before = cluster.cpuSeconds();
    await consume(warm, await produce(warm, size.warmBytes));
    const cpuSeconds = cluster.cpuSeconds() - before;
    for (const topic of warm) await cluster.removeTopic(topic);
    return cpuSeconds;
  });
  const topics = await topicsLed("measured");
  const before = cluster.cpuSeconds();
  const produced = await produce(topics, size.bytes);
  const between = cluster.cpuSeconds();
  await consume(topics, produced);
  const gigabytes = sumOf(produced, ({ bytes }) => bytes) / 1e9;
  figures.set("clusterProduceCpu", (between - before) / gigabytes);
  figures.set("clusterRate", (1000 * gigabytes) / Math.max(...produced.map(({ seconds }) => seconds)));
  figures.set("clusterCpu", (cluster.cpuSeconds() - before) / gigabytes);
  figures.set("clusterMemory", cluster.residentMb());
  // A killed node reads its logs again.
  await cluster.deleteTopics(topics);
}
