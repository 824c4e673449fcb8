/**
 * `npm run bench -- against COMMIT`: the hot path beside that of another commit. The brokers keep running, so that they
 * stay warm, and take turns at each load.
 */
import { install } from "@samsa/interop-tests/install";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { prepareBatches } from "../prepared/batches.ts";
import { type Load, preparedLoad } from "../prepared/loads.ts";
import { apacheKafka } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import { buildClients, LoadedBroker } from "../steady/loaded-broker.ts";
import { type PhaseContext, phases } from "../steady/phases.ts";
import { runPhase } from "../steady/run-phase.ts";
import { warmUp } from "../warm-up.ts";
import { buildCommit } from "./earlier-build.ts";

/** In shorter rounds the data is deleted before the kernel writes it, so only a broker that syncs pays for the disk. */
const defaultSeconds = 25;
/** The JVM's compilers need longer than V8's. */
const warmUpStepSeconds = { samsa: 2, "apache-kafka": 8 };

type Measure = (context: PhaseContext) => Promise<Record<string, number>>;

const fullSpeedLoads: Readonly<Record<string, Measure>> = {
  "lz4-10": atFullSpeed(preparedLoad(prepareBatches("orders", "lz4", 10))),
  "lz4-100": atFullSpeed(preparedLoad(prepareBatches("orders", "lz4", 100))),
  single: atFullSpeed(preparedLoad(prepareBatches("orders", "none", 1), { batchesPerTurn: 1 })),
};
const defaultLoads = [...Object.keys(fullSpeedLoads), "bulk-100"];
const usage = `against takes: COMMIT kafka rounds=N seconds=N loads=${defaultLoads.join()} (or phases of steady)`;

export async function runAgainstBench([commit, ...words]: readonly string[]): Promise<void> {
  const options: Record<string, string> = Object.fromEntries(words.map((word) => word.split("=")));
  const names = options.loads?.split(",") ?? defaultLoads;
  const areValid = words.every((word) => /^(kafka|(rounds|seconds)=[1-9]\d*|loads=.+)$/.test(word));
  if (commit === undefined || !areValid || !names.every((name) => name in fullSpeedLoads || name in phases)) {
    console.error(usage);
    process.exit(2);
  }
  const hasKafka = words.includes("kafka");
  install(hasKafka ? ["kafka", "franz"] : ["franz"]);
  await buildClients();
  bundleSamsa();
  const entry = buildCommit(commit);
  await using started = new AsyncDisposableStack();
  const nodes = new Map([
    ["samsa", started.use(await LoadedBroker.start("samsa", {}))],
    [commit, started.use(await LoadedBroker.start("samsa", {}, entry))],
  ]);
  if (hasKafka) nodes.set(apacheKafka.key, started.use(await LoadedBroker.start("apache-kafka", {})));
  using ballast = new PageCacheBallast();
  const rounds = Array.from({ length: Number(options.rounds ?? 3) }, () => new Map<string, Measurements>());
  for (const [key, node] of nodes)
    for (const name of names)
      await warmUp(`${name}: ${key}`, async () => {
        const seconds = warmUpStepSeconds[node.broker.kind];
        const { cpu, cores } = await measure(name, { node, ballast, seconds, bulkMegabytesPerSecond: 150 });
        return cpu ?? cores!;
      });
  const seconds = Number(options.seconds ?? defaultSeconds);
  for (const [round, figures] of rounds.entries()) {
    for (const name of names) {
      for (const [key, node] of round % 2 === 0 ? nodes : [...nodes].reverse()) {
        const measured = Object.entries(await measure(name, { node, ballast, seconds, bulkMegabytesPerSecond: 150 }));
        const all = figures.get(key) ?? new Map();
        for (const [figure, value] of measured) figures.set(key, all.set(`${name}: ${figure}`, value));
        const summary = measured.map(([figure, value]) => `${figure} ${value.toFixed(3)}`).join(", ");
        console.log(`round ${round + 1}: ${name}: ${key}: ${summary}`);
      }
    }
  }
  printComparison("against", rounds, rowsOf(names, { rate: 0.9, cpu: 1.1, p99: 1.3 }), { key: commit, title: commit });
  if (hasKafka) printComparison("against", rounds, rowsOf(names, { rate: 1.2, cpu: 0.8, p99: 1 }));
}

async function measure(name: string, context: PhaseContext): Promise<Record<string, number>> {
  return fullSpeedLoads[name]?.(context) ?? (await runPhase(phases[name]!, context)).figures;
}

function atFullSpeed(load: Load): Measure {
  return async ({ node, ballast, seconds }) => (await node.measureAtFullSpeed([load], seconds * 1000, ballast))[0]!;
}

function rowsOf(
  names: readonly string[],
  needed: Record<"rate" | "cpu" | "p99", number>,
): Record<string, BenchmarkRow> {
  const rows = names.flatMap((work): [string, BenchmarkRow][] => [
    [
      `${work}: rate`,
      { work, unit: "million records/s", higherIsBetter: true, ratio: { needed: needed.rate, aim: 2 } },
    ],
    [`${work}: cpu`, { work, unit: "CPU-µs/record", ratio: { needed: needed.cpu, aim: 0.4 } }],
    [`${work}: p99`, { work, unit: "p99 in ms", ratio: { needed: needed.p99, aim: 0.5 } }],
  ]);
  return Object.fromEntries(rows);
}
