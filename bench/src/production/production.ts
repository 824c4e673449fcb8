/**
 * `npm run bench -- production`: compressed JSON from several producers to 100 partitions, on one node and on three.
 * Both kinds of brokers keep running, so that they stay warm, and take turns at each workload.
 */
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { NodeCluster } from "../node-cluster.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { geometricMean } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import { warmUp } from "../warm-up.ts";
import { type CodecName, prepareBatches } from "./batches.ts";
import { clientLoad, type Load, preparedLoad } from "./loads.ts";

const codecs: readonly CodecName[] = ["lz4", "snappy", "zstd", "gzip"];
const partitionCount = 100;
const measuredMs = 1500;
/** For each node, over all workloads. The JVM's compilers need longer than V8's. */
const warmUpStepMs = { samsa: 2500, "apache-kafka": 10_000 };

interface Workload {
  readonly nodes: number;
  readonly codec: CodecName;
  /** The records in each prepared batch; 1,200 are 500 KB. */
  readonly batch: number | "clients";
}

const workloads: readonly Workload[] = [
  ...codecs.flatMap((codec) => ([10, 100, 1200, "clients"] as const).map((batch) => ({ nodes: 1, codec, batch }))),
  { nodes: 1, codec: "none", batch: 100 },
  ...codecs.map((codec) => ({ nodes: 3, codec, batch: 100 })),
  { nodes: 3, codec: "lz4", batch: 1200 },
  { nodes: 3, codec: "lz4", batch: "clients" },
];

/** The word `quick` means one round. Others select workloads: `nodes=1`, `codec=zstd`, `batch=100`. */
export async function runProductionBench(words: readonly string[]): Promise<void> {
  const chosen = workloads.filter(({ nodes, codec, batch }) =>
    words.every((word) => ["quick", `nodes=${nodes}`, `codec=${codec}`, `batch=${batch}`].includes(word)),
  );
  if (chosen.length === 0) {
    console.error(`production takes: quick, nodes=1|3, codec=none|${codecs.join("|")}, batch=10|100|1200|clients`);
    process.exit(2);
  }
  install(["kafka", "python"]);
  bundleSamsa();
  using ballast = new PageCacheBallast(tmpdir());
  const rounds = Array.from({ length: words.includes("quick") ? 1 : 3 }, () => new Map<BrokerKind, Measurements>());
  for (const [nodes, group] of Map.groupBy(chosen, (workload) => workload.nodes)) {
    await using samsa = await NodeCluster.start("samsa", nodes);
    await using kafka = await NodeCluster.start("apache-kafka", nodes);
    const loads = new Map(group.map((workload) => [nameOf(workload), loadOf(workload)]));
    for (const cluster of [samsa, kafka]) await warmUpCluster(cluster, nodes, [...loads.values()], ballast);
    for (const [round, figures] of rounds.entries()) {
      for (const [name, load] of loads) {
        for (const cluster of round % 2 === 0 ? [samsa, kafka] : [kafka, samsa]) {
          const measured = Object.entries(await measure(cluster, load, measuredMs, ballast));
          const all = figures.get(cluster.kind) ?? new Map();
          for (const [figure, value] of measured) figures.set(cluster.kind, all.set(`${name}: ${figure}`, value));
          const summary = measured.map(([figure, value]) => `${figure} ${value.toFixed(2)}`).join(", ");
          console.log(`round ${round + 1}: ${name}: ${cluster.kind}: ${summary}`);
        }
      }
    }
  }
  const { markdown: figures } = printComparison("production", rounds, Object.fromEntries(chosen.flatMap(rowsOf)));
  if (words.length === 0) writeFileSync(join(import.meta.dirname, "../../results/production.md"), figures);
}

function warmUpCluster(cluster: NodeCluster, nodes: number, loads: Load[], ballast: PageCacheBallast): Promise<void> {
  const durationMs = (warmUpStepMs[cluster.kind] * nodes) / loads.length;
  return warmUp(cluster.kind, async () => {
    const costs: number[] = [];
    for (const load of loads) costs.push((await measure(cluster, load, durationMs, ballast)).cpu!);
    return geometricMean(costs);
  });
}

function loadOf({ codec, batch }: Workload): Load {
  return batch === "clients" ? clientLoad(codec) : preparedLoad(prepareBatches("orders", codec, batch));
}

let topicCount = 0;

/** Each measurement has its own topic, which is deleted before the disk becomes the limit. */
async function measure(
  cluster: NodeCluster,
  load: Load,
  durationMs: number,
  ballast: PageCacheBallast,
): Promise<Record<string, number>> {
  const topic = `orders-${topicCount++}`;
  const leaders = await cluster.createSpreadTopic(topic, partitionCount);
  ballast.fill();
  const [cpuBefore, loopBefore] = [cluster.cpuSeconds(), cluster.mainThreadCpuSeconds()];
  const { records, seconds } = await load(topic, leaders, durationMs);
  const cpuSeconds = cluster.cpuSeconds() - cpuBefore;
  const loopSeconds = cluster.mainThreadCpuSeconds() - loopBefore;
  await cluster.removeTopic(topic);
  const figures = { rate: records / seconds / 1e6, cpu: (cpuSeconds * 1e6) / records };
  return cluster.kind === "samsa" ? { ...figures, loop: (100 * loopSeconds) / cpuSeconds } : figures;
}

function nameOf({ nodes, codec, batch }: Workload): string {
  const sender = batch === "clients" ? "librdkafka's producers and group" : `batches of ${batch}`;
  return `${nodes === 1 ? "one node" : "three nodes"}, ${codec}, ${sender}`;
}

function rowsOf(workload: Workload): [string, BenchmarkRow][] {
  const work = nameOf(workload);
  // Real clients use most of the cores themselves, so their rate says little about the broker.
  const rateLimit = workload.batch === "clients" ? {} : { ratio: { needed: 1.2, aim: 2 } };
  return [
    [`${work}: rate`, { work, unit: "million records/s", higherIsBetter: true, ...rateLimit }],
    [`${work}: cpu`, { work, unit: "CPU-µs/record", ratio: { needed: 0.7, aim: 0.4 } }],
    [`${work}: loop`, { work, unit: "% of the CPU on the event loop" }],
  ];
}
