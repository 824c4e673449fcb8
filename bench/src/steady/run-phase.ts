/** Runs one phase on one broker, and measures it. */
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "@samsa/interop-tests/processes";
import { cpuSecondsOf, machineTicks } from "../cpu.ts";
import { latencyFigures } from "./figures.ts";
import type { MeasuredSecond } from "./latency.ts";
import type { LoadedBroker } from "./loaded-broker.ts";
import type { Phase, PhaseContext } from "./phases.ts";

/** Reached within the first sixth of a soak. */
const measuredRetention = { "segment.bytes": String(2 ** 23), "retention.bytes": String(2 ** 23) };

interface PhaseResult {
  readonly figures: Record<string, number>;
  readonly seconds: readonly MeasuredSecond[];
}

export async function runPhase(phase: Phase, context: PhaseContext): Promise<PhaseResult> {
  const result = await (phase.load === "none" ? measureThroughput : measureLatency)(phase, context);
  const removed = context.node.removeTopics();
  await (phase.isBulk ? context.ballast.fillDuring(removed) : removed);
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
  const [startMs, loopBefore, before] = [performance.now(), loopSeconds(), machineTicks()];
  const [, cpuSeconds] = await broker.cpuOf(() => work);
  const seconds = (performance.now() - startMs) / 1000;
  const loopCores = (loopSeconds() - loopBefore) / seconds;
  const after = machineTicks();
  const [busy, idle] = [after.busy - before.busy, after.idle - before.idle];
  const machine = { machinePercent: (100 * busy) / (busy + idle) };
  return { cores: cpuSeconds / seconds, ...machine, ...(broker.kind === "samsa" && { loopCores }) };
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
