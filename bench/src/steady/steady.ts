/**
 * `npm run bench -- steady`: the latency of a fixed load while other work keeps the broker and its disk busy. The
 * brokers keep running, so that they stay warm, and take turns at each phase.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { parseOrExit } from "../arguments.ts";
import { bundleSamsa, inTurns, printComparisons } from "../beside-kafka.ts";
import { type BrokerName, titleOf } from "../broker-names.ts";
import type { Measurements } from "../broker-turn.ts";
import { root } from "../brokers.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import type { Rounds } from "../report.ts";
import { warmUp } from "../warm-up.ts";
import { drawLatencyChart, type LatencySeries } from "./chart.ts";
import { driftFigures, rowsOfPhase } from "./figures.ts";
import { percentileMs } from "./latency.ts";
import { buildClients, LoadedBroker } from "./loaded-broker.ts";
import { parseSteadyOptions, type SteadyOptions, steadyUsage } from "./options.ts";
import { type PhaseContext, phases, unlimited } from "./phases.ts";
import { runPhase } from "./run-phase.ts";

/** The JVM's compilers need longer than V8's. */
const warmUpStepSeconds = { samsa: 3, "apache-kafka": 15 };
/** A load that saturates the cores would hide a fall of the CPU. */
const warmUpMegabytesPerSecondMax = 50;
/** The page cache hides the disk for the first seconds. */
const capacitySeconds = 15;
/** A broker that takes less of the offered rate is saturated. */
const takenShareMin = 0.97;

interface Participant extends Pick<PhaseContext, "node" | "ballast"> {
  readonly name: BrokerName;
  /** The names of the phases for which it is warm. */
  readonly warmed: Set<string>;
}

export async function runSteadyBench(words: readonly string[]): Promise<void> {
  const options = parseOrExit(() => parseSteadyOptions(words), steadyUsage);
  install(options.brokers.includes("kafka") ? ["kafka", "franz"] : ["franz"]);
  await buildClients();
  if (options.isBundled) bundleSamsa();
  using ballast = new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  const participants: Participant[] = [];
  for (const name of options.brokers) {
    const node = started.use(
      name === "samsa" && !options.isBundled
        ? await LoadedBroker.start(name, options.settings, join(root, "packages/samsa/src/main.ts"))
        : await LoadedBroker.startByName(name, options.settings),
    );
    participants.push({ name, node, ballast, warmed: new Set() });
  }
  const capacities = await measureCapacities(participants, options);
  const capacity = Math.min(...capacities.values());
  const series: LatencySeries[] = [];
  const runs = Array.from({ length: options.runs }, () => new Map<BrokerName, Measurements>());
  for (const name of options.phaseNames) {
    const phase = phases[name]!;
    const present = participants.filter((each) => each.name !== "kafka" || !phase.isSamsaOnly);
    for (const participant of present) await warmUpFor(name, participant, options);
    const bulkMegabytesPerSecond = options.bulkMegabytesPerSecond ?? Math.round((phase.share ?? 0) * capacity);
    const load = { seconds: options.seconds ?? phase.seconds, bulkMegabytesPerSecond };
    for (const [round, { name: broker, node }] of inTurns(present, options.runs)) {
      const { figures, seconds } = await runPhase(phase, { node, ballast, ...load });
      const all = Object.entries({ ...figures, ...(name === "soak" && driftFigures(seconds)) });
      const measured = runs[round]!.get(broker) ?? new Map();
      for (const [figure, value] of all) runs[round]!.set(broker, measured.set(`${name}: ${figure}`, value));
      const summary = all.map(([figure, value]) => `${figure} ${value.toFixed(2)}`).join(", ");
      console.log(`round ${round + 1}: ${broker}: ${name}: ${summary}`);
      if (seconds.length > 0)
        series.push({ phase: name, broker, p99Ms: seconds.map((one) => percentileMs([one], 0.99)) });
    }
  }
  report(options, runs, series, capacities);
}

async function warmUpFor(phaseName: string, participant: Participant, options: SteadyOptions): Promise<void> {
  const { name, node, ballast, warmed } = participant;
  const { warmedBy = phaseName } = phases[phaseName]!;
  const seconds = options.warmUpSeconds ?? warmUpStepSeconds[node.broker.kind];
  if (seconds === 0 || warmed.has(warmedBy)) return;
  const phase = phases[warmedBy]!;
  const bulkMegabytesPerSecond = Math.min(warmUpMegabytesPerSecondMax, options.bulkMegabytesPerSecond ?? Infinity);
  const context = { node, ballast, seconds, bulkMegabytesPerSecond };
  await warmUp(`${name}: ${warmedBy}`, async () => (await runPhase(phase, context)).figures.cores!);
  warmed.add(warmedBy);
  // Each phase with the usual load includes the work of the quiet one.
  if (phase.load === undefined) warmed.add("quiet");
}

/** Returns the MB/s that each broker takes from a producer without a limit, or nothing if no phase depends on them. */
async function measureCapacities(
  participants: readonly Participant[],
  options: SteadyOptions,
): Promise<Map<BrokerName, number>> {
  const capacities = new Map<BrokerName, number>();
  const hasShares = options.phaseNames.some((name) => phases[name]!.share !== undefined);
  if (!hasShares || options.bulkMegabytesPerSecond !== undefined) return capacities;
  const load = { seconds: Math.min(capacitySeconds, options.seconds ?? Infinity), bulkMegabytesPerSecond: unlimited };
  for (const participant of participants) {
    await warmUpFor("bulk-100", participant, options);
    const { megabytesPerSecond, machinePercent } = (await runPhase(phases["bulk-100"]!, { ...participant, ...load }))
      .figures;
    capacities.set(participant.name, Math.round(megabytesPerSecond!));
    const summary = `${megabytesPerSecond!.toFixed(0)} MB/s, at ${machinePercent!.toFixed(0)} % of the machine's CPU`;
    console.log(`capacity: ${participant.name}: ${summary}`);
  }
  // A producer with a limit sends smaller batches, which cost more. So the slowest broker may not take its share.
  const lowest = Math.min(...capacities.values());
  const slowest = participants.find(({ name }) => capacities.get(name) === lowest)!;
  const phase = phases["near-capacity"]!;
  const offered = Math.round(phase.share! * lowest);
  const taken = (await runPhase(phase, { ...slowest, ...load, bulkMegabytesPerSecond: offered })).figures
    .megabytesPerSecond!;
  console.log(`capacity: ${slowest.name}: ${taken.toFixed(0)} of ${offered} MB/s`);
  if (taken < takenShareMin * offered) capacities.set(slowest.name, Math.round(taken));
  return capacities;
}

/** The exit code is 1 if a limit is missed. */
function report(
  { phaseNames, brokers, out }: SteadyOptions,
  runs: Rounds,
  series: readonly LatencySeries[],
  capacities: ReadonlyMap<BrokerName, number>,
): void {
  const { markdown, caption } = printComparisons("steady", runs, brokers, (peer) =>
    Object.fromEntries(phaseNames.flatMap((name) => rowsOfPhase(name, peer === "kafka" && !phases[name]!.isSamsaOnly))),
  );
  if (out === undefined) return;
  const rates = Array.from(capacities, ([name, rate]) => `${titleOf(name)} took ${rate} MB/s`).join(", ");
  const head = capacities.size === 0 ? [] : [`The bulk loads are shares of the lowest capacity: ${rates}.\n`];
  writeFileSync(`${out}.md`, [...head, markdown].join("\n"));
  writeFileSync(`${out}.svg`, drawLatencyChart(series, caption));
  console.log(`Wrote ${out}.md and ${out}.svg`);
}
