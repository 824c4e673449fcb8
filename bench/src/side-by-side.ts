/**
 * Compares Samsa and Apache Kafka 4.3.1 on the same machine in one run, alternating. bench/README.md
 * explains each result.
 *
 * The workloads are divided into groups with separate brokers, so that each can be measured again alone. The results of
 * full runs are stored in bench/results/results.json by group, and the page and its chart are generated from there.
 *
 * A round in which warm Kafka needs more than `noisyCpuPerGb` for a plain produce is void and repeated (`rounds.ts`).
 */
import { execFileSync } from "node:child_process";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import type { Measurements, WorkloadSizes } from "./broker-turn.ts";
import { measureClients } from "./clients-over-partitions.ts";
import { type LimitsScale, measureLimitsOfBareLoop, measureLimitsOfSamsa } from "./limits.ts";
import { cacheLineReadNs, coreTimes, stolenCpuFraction } from "./neighbours.ts";
import { PageCacheBallast } from "./page-cache-ballast.ts";
import { apacheKafka, bareLoop, formatMarkdownReport } from "./report.ts";
import { baselineOf, compareGroupWithLimits, type GroupResults, readResults, writeResults } from "./results.ts";
import { runRounds } from "./rounds.ts";
import { measureThroughput } from "./throughput.ts";
import {
  measureGrowth,
  measureLatency,
  measureLoad,
  measureLongLog,
  measurePartitions,
  measureTopics,
} from "./workloads.ts";

const root = join(import.meta.dirname, "..", "..");
const noisyCpuPerGb = 3.5;

const full: WorkloadSizes & LimitsScale = {
  warmBytes: 1_700_000_000,
  produceBytes: 2_000_000_000,
  singleRequests: 50_000,
  latencySeconds: 15,
  latencyRecordsMin: 6000,
  tailSeconds: 10,
  javaRecords: 2_000_000,
  partitions: { a: 5000, b: 10_000 },
  topics: 2000,
  connections: 1000,
  connectionSeconds: 15,
  spreadPartitions: [1, 10, 100, 1000, 10_000],
  spreadRequests: 100_000,
  clientRecords: 100_000,
  consumedPartitions: [1, 100, 1000],
  consumedSeconds: 10,
  deepLogBytes: 20_000_000_000,
  receivedBytes: 2_000_000_000,
  requests: 50_000,
};

/** For a quick look in a few minutes: one round with less load, and with Kafka only partly warmed up. */
const quick: WorkloadSizes & LimitsScale = {
  warmBytes: 300_000_000,
  produceBytes: 300_000_000,
  singleRequests: 10_000,
  latencySeconds: 2,
  latencyRecordsMin: 500,
  tailSeconds: 2,
  javaRecords: 200_000,
  partitions: { a: 250, b: 500 },
  topics: 50,
  connections: 1000,
  connectionSeconds: 3,
  spreadPartitions: [1, 10, 100],
  spreadRequests: 10_000,
  clientRecords: 10_000,
  consumedPartitions: [1, 100],
  consumedSeconds: 2,
  deepLogBytes: 200_000_000,
  receivedBytes: 500_000_000,
  requests: 10_000,
};

type Measure = (scale: WorkloadSizes & LimitsScale, ballast: PageCacheBallast) => Promise<Measurements>;

/** Both brokers with the same workload. */
function beside(
  measure: (kind: BrokerKind, ...given: Parameters<Measure>) => Promise<Measurements>,
): Record<string, Measure> {
  return {
    samsa: (...given) => measure("samsa", ...given),
    [apacheKafka.key]: (...given) => measure("apache-kafka", ...given),
  };
}

/** The groups in their order, each with the brokers that it measures. */
const groups: Readonly<Record<string, Readonly<Record<string, Measure>>>> = {
  topics: beside((kind, scale) => measureTopics(kind, scale.topics)),
  partitions: beside(async (kind, scale) => {
    const fewer = await measurePartitions(kind, "a", scale.partitions.a);
    return new Map([...fewer, ...(await measurePartitions(kind, "b", scale.partitions.b))]);
  }),
  throughput: beside(measureThroughput),
  load: beside(measureLoad),
  latency: beside(measureLatency),
  limits: { samsa: measureLimitsOfSamsa, [bareLoop.key]: measureLimitsOfBareLoop },
  depth: beside(measureLongLog),
  growth: beside(measureGrowth),
  clients: beside(measureClients),
};

export interface SideBySideOptions {
  readonly size: "quick" | "full";
  /** All groups if empty. */
  readonly groups: readonly string[];
  readonly rounds: number;
}

/** Parses the arguments after the benchmark's name; returns undefined if one is unknown. */
export function sideBySideOptions(words: readonly string[]): SideBySideOptions | undefined {
  const size = words.includes("quick") ? "quick" : "full";
  let rounds = size === "quick" ? 1 : 3;
  const chosen: string[] = [];
  for (const word of words.filter((each) => each !== "quick")) {
    const number = /^rounds=([1-9]\d?)$/.exec(word)?.[1];
    if (number !== undefined) rounds = Number(number);
    else if (word in groups) chosen.push(word);
    else return undefined;
  }
  return { size, groups: chosen, rounds };
}

export const groupNames: readonly string[] = Object.keys(groups);

export async function runSideBySide(options: SideBySideOptions): Promise<void> {
  const { size } = options;
  install(["kafka", "python"]);
  execFileSync(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { stdio: "inherit" });
  using ballast = new PageCacheBallast(tmpdir());
  const measured: Record<string, GroupResults> = {};
  for (const name of groupNames) {
    if (options.groups.length > 0 && !options.groups.includes(name)) continue;
    measured[name] = await measureGroup(name, options, ballast);
    if (size === "full") writeResults({ ...readResults(), ...measured }, groupNames);
  }
  for (const [name, group] of Object.entries(measured)) {
    console.log(
      `\n${name}: ${group.caption}\n\n${formatMarkdownReport(compareGroupWithLimits(group), baselineOf(group))}`,
    );
  }
  const results = Object.values(measured).flatMap(compareGroupWithLimits);
  const missed = results.filter(({ verdict }) => verdict === "missed");
  for (const { work, row } of missed) console.log(`missed: ${work} (${row.unit})`);
  const isNoisy = Object.values(measured).some(({ isVoid }) => isVoid);
  if (isNoisy) console.log("nothing is judged where no round was quiet: the machine is too noisy");
  if (missed.length > 0 || isNoisy) process.exitCode = 1;
}

async function measureGroup(
  name: string,
  { size, rounds }: SideBySideOptions,
  ballast: PageCacheBallast,
): Promise<GroupResults> {
  const measures = Object.entries(groups[name] ?? {});
  const scale = size === "quick" ? quick : full;
  const startedMs = performance.now();
  const { taken, isVoid, counting } = await runRounds({
    count: rounds,
    isNoisy,
    take: async (round, quiet) => {
      const figures: Record<string, Record<string, number>> = {};
      for (const [kind, measure] of round % 2 === 1 ? measures : [...measures].reverse()) {
        ballast.fill();
        console.log(`${name}, round ${round}, ${quiet} of ${rounds} taken: ${kind}`);
        figures[kind] = Object.fromEntries(await withNeighbours(() => measure(scale, ballast)));
      }
      // If a run is interrupted, this output remains.
      console.log(JSON.stringify(figures));
      return figures;
    },
  });
  const minutes = ((performance.now() - startedMs) / 60_000).toFixed(0);
  const noise = isVoid
    ? `no quiet round of ${taken}: warm Kafka needed more than ${noisyCpuPerGb} CPU-s/GB for the plain produce in each`
    : `${taken - counting.length} of ${taken} rounds void for noise`;
  const machine = `${cpus().length} cores (${cpus()[0]?.model ?? "?"}), Node ${process.version}`;
  return {
    caption: `${size} run of ${new Date().toISOString().slice(0, 10)}, ${machine}; ${noise}; ${minutes} minutes`,
    isVoid,
    rival: bareLoop.key in (groups[name] ?? {}) ? bareLoop.key : apacheKafka.key,
    words: { a: scale.partitions.a.toLocaleString("en"), b: scale.partitions.b.toLocaleString("en") },
    rounds: counting,
  };
}

/** The results of a broker's turn, after measurements of the machine. */
async function withNeighbours(measure: () => Promise<Measurements>): Promise<Measurements> {
  const machine: [string, number][] = [
    ["lineAfter1Ms", cacheLineReadNs(1)],
    ["lineAfter10Ms", cacheLineReadNs(10)],
  ];
  const before = coreTimes();
  const figures = await measure();
  return new Map([...machine, ["stolen", stolenCpuFraction(before) * 100], ...figures]);
}

/** Groups without a plain produce cannot detect noise. */
function isNoisy(figures: Record<string, Record<string, number>>): boolean {
  const { produceCpu, plainCpu } = figures[apacheKafka.key] ?? {};
  const cpuPerGb = produceCpu ?? plainCpu;
  return cpuPerGb !== undefined && !(cpuPerGb <= noisyCpuPerGb);
}
