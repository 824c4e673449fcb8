/** The figures of a phase, and their limits. */
import { median } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import { type MeasuredSecond, percentileMs } from "./latency.ts";

export function latencyFigures(seconds: readonly MeasuredSecond[]): Record<string, number> {
  return { p50: percentileMs(seconds, 0.5), p99: percentileMs(seconds, 0.99), p999: percentileMs(seconds, 0.999) };
}

/** Divides the last sixth of a soak by its second sixth. */
export function driftFigures(seconds: readonly MeasuredSecond[]): Record<string, number> {
  const length = Math.ceil(seconds.length / 6);
  const drift = (of: (some: readonly MeasuredSecond[]) => number): number =>
    of(seconds.slice(-length)) / of(seconds.slice(length, 2 * length));
  return {
    p99Drift: drift((some) => percentileMs(some, 0.99)),
    memoryDrift: drift((some) => median(some.map(({ residentMb }) => residentMb))),
    descriptorDrift: drift((some) => median(some.map(({ descriptors }) => descriptors))),
  };
}

/** By `<phase>: <figure>`. The ratios have limits only if Apache Kafka has run the phase too. */
export function rowsOfPhase(work: string, isCompared: boolean): [string, BenchmarkRow][] {
  const ratio = (needed: number, aim: number) => (isCompared ? { ratio: { needed, aim } } : {});
  const drift = (of: string, needed: number) => ({
    work: `${work}, ${of} in the last sixth over the second`,
    unit: "×",
    own: { needed, aim: 1 },
  });
  const rows: Record<string, BenchmarkRow> = {
    p50: { work, unit: "p50 in ms" },
    p99: { work, unit: "p99 in ms", ...ratio(1, 0.5) },
    p999: { work, unit: "p99.9 in ms", ...ratio(1, 0.5) },
    cores: { work, unit: "cores" },
    loopCores: { work, unit: "cores on the event loop" },
    machinePercent: { work, unit: "% of the machine's CPU, with the clients", isOfMachine: true },
    residentMb: { work, unit: "resident MB" },
    offeredMegabytesPerSecond: { work, unit: "MB/s offered", isOfMachine: true },
    megabytesPerSecond: { work, unit: "MB/s", higherIsBetter: true, ...(work === "sustained" && ratio(1, 1.2)) },
    diskMegabytesPerSecond: { work, unit: "MB/s of the disk alone", isOfMachine: true },
    cpuPerGb: { work, unit: "CPU-s/GB", ...ratio(0.6, 0.4) },
    p99Drift: drift("p99", 1.2),
    memoryDrift: drift("memory", 1.1),
    descriptorDrift: drift("descriptors", 1.1),
  };
  return Object.entries(rows).map(([figure, row]) => [`${work}: ${figure}`, row]);
}
