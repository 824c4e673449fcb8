/** What the node and the SQL server use during a phase. */
import { globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { cpuSecondsOf, memoryMbOf } from "../cpu.ts";
import type { Pipeline } from "./pipeline.ts";

export const figureTitles = {
  seconds: "s",
  cpuSeconds: "CPU, s",
  sqlCpuSeconds: "of it SQL",
  cores: "cores",
  sqlMb: "SQL, MB",
  nodeMb: "node, MB",
  syncs: "syncs",
  logMb: "to logs, MB",
  writtenMb: "to the disk, MB",
  storedMb: "on the disk, MB",
} as const;
export type Figures = Readonly<Record<keyof typeof figureTitles, number>>;

const sampleIntervalMs = 200;

function readCounters({ nodePid, sqlPid, syncsFile, directory }: Pipeline) {
  const writtenBy = (pid: number): number =>
    Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
  const files = globSync(join(directory, "**")).map((path) => {
    const { size = 0, blocks = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return { logBytes: path.endsWith(".log") ? size : 0, blocks };
  });
  return {
    nodeCpu: cpuSecondsOf(nodePid),
    sqlCpu: sqlPid === undefined ? 0 : cpuSecondsOf(sqlPid),
    syncs: statSync(syncsFile).size,
    writtenBytes: writtenBy(nodePid) + (sqlPid === undefined ? 0 : writtenBy(sqlPid)),
    logBytes: files.reduce((sum, { logBytes }) => sum + logBytes, 0),
    storedBytes: files.reduce((sum, { blocks }) => sum + 512 * blocks, 0),
  };
}

/** `work` may start the SQL server, but must not stop it. */
export async function measure(pipeline: Pipeline, work: () => Promise<unknown>): Promise<Figures> {
  const peaks = { sqlMb: 0, nodeMb: 0 };
  const sample = (): void => {
    const { nodePid, sqlPid } = pipeline;
    peaks.nodeMb = Math.max(peaks.nodeMb, memoryMbOf(nodePid, "RssAnon"));
    if (sqlPid !== undefined) peaks.sqlMb = Math.max(peaks.sqlMb, memoryMbOf(sqlPid, "RssAnon"));
  };
  using _sampling = setInterval(sample, sampleIntervalMs);
  const [before, startMs] = [readCounters(pipeline), performance.now()];
  await work();
  const [seconds, after] = [(performance.now() - startMs) / 1000, readCounters(pipeline)];
  const used = (name: keyof typeof after): number => after[name] - before[name];
  const cpuSeconds = used("nodeCpu") + used("sqlCpu");
  return {
    seconds,
    cpuSeconds,
    sqlCpuSeconds: used("sqlCpu"),
    cores: cpuSeconds / seconds,
    ...peaks,
    syncs: used("syncs"),
    logMb: used("logBytes") / 1e6,
    writtenMb: used("writtenBytes") / 1e6,
    storedMb: after.storedBytes / 1e6,
  };
}
