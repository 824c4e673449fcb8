/**
 * `npm run bench -- cluster`: three nodes of Samsa and three of Apache Kafka. All nodes have each record, and all
 * in-sync replicas acknowledge it. Measures the CPU and memory of all nodes together, and how long a partition is
 * unavailable after its leader was killed. Both clusters keep running, so that they stay warm, and take turns.
 */
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { install } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { parseCount, parseOrExit } from "./arguments.ts";
import { bundleSamsa, inTurns, printComparison } from "./beside-kafka.ts";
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
  clusterDiskRate: { work: "the same, until all replicas are on the disk", unit: "MB/s", higherIsBetter: true },
  clusterCpu: { work: "the same, and read once", unit: "CPU-s/GB", ratio: { needed: 0.7, aim: 0.5 } },
  clusterMemory: { work: "resident memory after it", unit: "MB" },
  failover: {
    work: "kill of a partition's leader to the next acknowledged record, default settings",
    unit: "s",
    ratio: { needed: 0.3, aim: 0.1 },
  },
  failoverOfController: { work: "the same, when it leads the quorum too", unit: "s", ratio: { needed: 0.3, aim: 0.1 } },
};

interface ClusterOptions {
  /** It only prints, and does not fill the page cache. */
  readonly isShort: boolean;
  readonly rounds: number;
  /** Of the values in a round. The disk gets three times as many. */
  readonly bytes: number;
  /** The number of kills of each kind of node, in all rounds together. */
  readonly kills: number;
}

const usage = "cluster takes: --short, --rounds N, --megabytes N, --kills N";
const warmUpStepBytesMax = 1e9;

function parseOptions(args: readonly string[]): ClusterOptions {
  const text = { type: "string" } as const;
  const options = { short: { type: "boolean" }, rounds: text, megabytes: text, kills: text } as const;
  const { short = false, rounds = "3", megabytes, kills } = parseArgs({ args: [...args], options }).values;
  return {
    isShort: short,
    rounds: parseCount("rounds", rounds, 1),
    bytes: 1e6 * parseCount("megabytes", megabytes ?? (short ? "600" : "5000"), 1),
    kills: parseCount("kills", kills ?? (short ? "3" : "15"), 0),
  };
}

export async function runClusterBench(words: readonly string[]): Promise<void> {
  const { isShort, rounds, bytes, kills } = parseOrExit(() => parseOptions(words), usage);
  install(["kafka", "python"]);
  bundleSamsa();
  using ballast = isShort ? undefined : new PageCacheBallast();
  await using samsa = await NodeCluster.start("samsa");
  await using kafka = await NodeCluster.start("apache-kafka");
  for (const cluster of [samsa, kafka])
    await warmUp(cluster.kind, async (step) => {
      const figures = await measureLoad(cluster, `warm${step}`, Math.min(bytes / 2, warmUpStepBytesMax), ballast);
      return figures.get("clusterCpu")!;
    });
  const results = Array.from({ length: rounds }, () => new Map<BrokerKind, Measurements>());
  const record = (round: number, { kind }: NodeCluster, figures: Measurements): void => {
    results[round]!.set(kind, new Map([...(results[round]!.get(kind) ?? []), ...figures]));
    const summary = Array.from(figures, ([figure, value]) => `${figure} ${value.toFixed(2)}`);
    console.log(`round ${round + 1}: ${kind}: ${summary.join(", ")}`);
  };
  for (const [round, cluster] of inTurns([samsa, kafka], rounds))
    record(round, cluster, await measureLoad(cluster, `measured${round}`, bytes, ballast));
  // The kills come last, because a node that starts again is cold.
  for (const [round, cluster] of inTurns([samsa, kafka], Math.min(rounds, kills)))
    record(round, cluster, await measureFailover(cluster, round, Math.ceil((kills - round) / rounds)));
  const { markdown } = printComparison(isShort ? "short" : "full", results, clusterRows);
  if (!isShort) writeResults(["cluster", ...words].join(" "), "Three nodes with replication", markdown);
}

/** Alternates between a node that does not lead the quorum and the one that does. */
async function measureFailover(cluster: NodeCluster, round: number, kills: number): Promise<Measurements> {
  const seconds: Record<"failover" | "failoverOfController", number[]> = { failover: [], failoverOfController: [] };
  for (let kill = 0; kill < 2 * kills; kill++) {
    const leadsQuorum = kill % 2 === 1;
    const [id, topic] = [await cluster.nodeThat(leadsQuorum), `killed-${round}-${kill}`];
    await cluster.createTopic(topic, id);
    seconds[leadsQuorum ? "failoverOfController" : "failover"].push(await cluster.killLeader(topic, id));
    await cluster.startAgain(id, topic);
  }
  return new Map(Object.entries(seconds).map(([figure, each]) => [figure, median(each)]));
}

/** Each node leads one topic and follows the other two. The topics are then removed. */
async function measureLoad(
  cluster: NodeCluster,
  name: string,
  bytes: number,
  ballast: PageCacheBallast | undefined,
): Promise<Measurements> {
  const { bootstrap } = cluster;
  const topics = nodeIds.map((id) => `${name}-${id}`);
  for (const [at, topic] of topics.entries()) await cluster.createTopic(topic, nodeIds[at]!);
  ballast?.fill();
  const before = cluster.cpuSeconds();
  const produced = await Promise.all(
    topics.map((topic) =>
      runLoad<TransferResult>("produce", bootstrap, topic, Math.floor(bytes / topics.length), recordBytes),
    ),
  );
  const syncStartMs = performance.now();
  await run("sync", ["--file-system", tmpdir()]);
  const [syncSeconds, between] = [(performance.now() - syncStartMs) / 1000, cluster.cpuSeconds()];
  await Promise.all(topics.map((topic, at) => runLoad("consume", bootstrap, topic, produced[at]!.records)));
  const gigabytes = sumOf(produced, (each) => each.bytes) / 1e9;
  const seconds = Math.max(...produced.map((each) => each.seconds));
  const figures = {
    clusterProduceCpu: (between - before) / gigabytes,
    clusterRate: (1000 * gigabytes) / seconds,
    clusterDiskRate: (1000 * gigabytes) / (seconds + syncSeconds),
    clusterCpu: (cluster.cpuSeconds() - before) / gigabytes,
    clusterMemory: cluster.residentMb(),
  };
  const removed = cluster.removeTopics(topics);
  await (ballast?.fillDuring(removed) ?? removed);
  return new Map(Object.entries(figures));
}
