/** `npm run bench -- steady`: the latency of a fixed load while other work keeps the broker and its disk busy. */
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { cpuSecondsOf } from "../cpu.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import type { Rounds } from "../report.ts";
import { warmUp } from "../warm-up.ts";
import { drawLatencyChart, type LatencySeries } from "./chart.ts";
import { driftFigures, latencyFigures, rowsOfPhase } from "./figures.ts";
import { type MeasuredSecond, percentileMs } from "./latency.ts";
import { buildClients, LoadedBroker } from "./loaded-broker.ts";
import { parseSteadyOptions, type SteadyOptions, steadyUsage } from "./options.ts";
import { type Phase, type PhaseContext, phases } from "./phases.ts";

/** Reached within the first sixth of a soak. */
const measuredRetention = { "segment.bytes": String(2 ** 23), "retention.bytes": String(2 ** 23) };

interface PhaseResult {
  readonly figures: Record<string, number>;
  readonly seconds: readonly MeasuredSecond[];
}

export async function runSteadyBench(words: readonly string[]): Promise<void> {
  const options = parseSteadyOptions(words);
  if (options === undefined) {
    console.error(steadyUsage);
    process.exit(2);
  }
  install(["kafka", "franz"]);
  await buildClients();
  bundleSamsa();
  using ballast = new PageCacheBallast(tmpdir());
  const series: LatencySeries[] = [];
  const runs = Array.from({ length: options.runs }, () => new Map<BrokerKind, Measurements>());
  for (const [index, byKind] of runs.entries())
    for (const kind of index % 2 === 0 ? options.kinds : options.kinds.toReversed())
      byKind.set(kind, await measureBroker(kind, options, series, ballast));
  report(options, runs, series);
}

async function measureBroker(
  kind: BrokerKind,
  options: SteadyOptions,
  series: LatencySeries[],
  ballast: PageCacheBallast,
): Promise<Measurements> {
  const measurements: Measurements = new Map();
  const names = options.phaseNames.filter((name) => kind === "samsa" || !phases[name]!.isSamsaOnly);
  if (names.length === 0) return measurements;
  await using node = await LoadedBroker.start(kind, options.settings);
  const { bulkMegabytesPerSecond, warmUpSeconds } = options;
  // The full load can saturate the cores, which would hide a fall.
  const warming = { node, ballast, seconds: warmUpSeconds, bulkMegabytesPerSecond: bulkMegabytesPerSecond / 3 };
  const warmed = new Set<string>();
  for (const name of names) {
    const phase = phases[name]!;
    const { warmedBy = name } = phase;
    if (warmUpSeconds > 0 && !warmed.has(warmedBy))
      await warmUp(`${kind}: ${warmedBy}`, async () => (await runPhase(phases[warmedBy]!, warming)).figures.cores!);
    warmed.add(warmedBy);
    const context = { node, ballast, seconds: options.seconds ?? phase.seconds, bulkMegabytesPerSecond };
    const { figures, seconds } = await runPhase(phase, context);
    const all = Object.entries({ ...figures, ...(name === "soak" && driftFigures(seconds)) });
    for (const [figure, value] of all) measurements.set(`${name}: ${figure}`, value);
    console.log(`${kind}: ${name}: ${all.map(([figure, value]) => `${figure} ${value.toFixed(2)}`).join(", ")}`);
    if (seconds.length > 0) series.push({ phase: name, kind, p99Ms: seconds.map((one) => percentileMs([one], 0.99)) });
  }
  return measurements;
}

export async function runPhase(phase: Phase, context: PhaseContext): Promise<PhaseResult> {
  const result = await (phase.load === "none" ? measureThroughput : measureLatency)(phase, context);
  await context.node.removeTopics();
  return result;
}

async function measureLatency(phase: Phase, context: PhaseContext): Promise<PhaseResult> {
  const { node } = context;
  const work = await phase.prepare(context);
  const topic = await node.createTopic(48, measuredRetention);
  const load = phase.load === "tls" ? { ...node.tlsFlags, clients: 500, rate: 6000 } : { clients: 20, rate: 3000 };
  if (phase.isBulk) context.ballast.fill();
  const started = Promise.withResolvers<void>();
  const measured = node.measureLatency({ ...load, topic, seconds: context.seconds }, started.resolve);
  await Promise.race([started.promise, measured]);
  const [cores, seconds, own] = await Promise.all([coresDuring(node, measured), measured, work()]);
  const residentMb = seconds.at(-1)?.residentMb ?? Number.NaN;
  return { seconds, figures: { ...latencyFigures(seconds), ...cores, ...own, residentMb } };
}

async function measureThroughput(phase: Phase, context: PhaseContext): Promise<PhaseResult> {
  const diskMegabytesPerSecond = await measureDisk(context.seconds / 6);
  context.ballast.fill();
  const working = (await phase.prepare(context))();
  const [cores, { megabytesPerSecond = 0 }] = await Promise.all([coresDuring(context.node, working), working]);
  const cpuPerGb = (1000 * cores.cores) / megabytesPerSecond;
  return { seconds: [], figures: { ...cores, megabytesPerSecond, diskMegabytesPerSecond, cpuPerGb } };
}

async function coresDuring({ broker }: LoadedBroker, work: Promise<unknown>): Promise<{ cores: number }> {
  const loopSeconds = (): number => cpuSecondsOf(broker.pid, broker.pid);
  const [startMs, loopBefore] = [performance.now(), loopSeconds()];
  const [, cpuSeconds] = await broker.cpuOf(() => work);
  const seconds = (performance.now() - startMs) / 1000;
  const loopCores = (loopSeconds() - loopBefore) / seconds;
  return { cores: cpuSeconds / seconds, ...(broker.kind === "samsa" && { loopCores }) };
}

/** Returns the MB/s of one sequential writer. Each piece is written while the one before it is synced. */
async function measureDisk(seconds: number): Promise<number> {
  const [path, piece] = [join(tmpdir(), "disk-speed"), randomBytes(2 ** 26)];
  const file = await open(path, "w");
  const startMs = performance.now();
  let bytes = 0;
  while (performance.now() - startMs < seconds * 1000)
    bytes += (await Promise.all([file.write(piece), file.datasync()]))[0].bytesWritten;
  await file.datasync();
  const megabytesPerSecond = bytes / 1000 / (performance.now() - startMs);
  await file.close();
  rmSync(path);
  await run("sync", ["--file-system", tmpdir()]);
  return megabytesPerSecond;
}

/** The exit code is 1 if a limit is missed. */
function report({ phaseNames, kinds, out }: SteadyOptions, runs: Rounds, series: readonly LatencySeries[]): void {
  const rows = phaseNames.flatMap((name) => rowsOfPhase(name, kinds.length > 1 && !phases[name]!.isSamsaOnly));
  const { markdown, caption } = printComparison("steady", runs, Object.fromEntries(rows));
  if (out === undefined) return;
  writeFileSync(`${out}.md`, markdown);
  writeFileSync(`${out}.svg`, drawLatencyChart(series, caption));
  console.log(`Wrote ${out}.md and ${out}.svg`);
}
