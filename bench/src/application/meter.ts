/** What the node, its connector and the SQL server use during a phase. */
import { globSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { sumOf } from "../broker-turn.ts";
import { childrenOf, cpuSecondsOf, memoryMbOf } from "../cpu.ts";
import type { Pipeline } from "./pipeline.ts";

export const figureTitles = {
  seconds: "s",
  lagSeconds: "current after, s",
  changesPerSecond: "changes/s",
  cpuSeconds: "CPU, s",
  nodeCpuSeconds: "of it node",
  sqlCpuSeconds: "of it SQL",
  connectorCpuSeconds: "of it connector",
  cores: "cores",
  sqlMb: "SQL, MB",
  nodeMb: "node, MB",
  sockets: "sockets",
  requestsPerSecond: "requests/s",
  syncs: "syncs",
  logMb: "to logs, MB",
  writtenMb: "to the disk, MB",
  storedMb: "on the disk, MB",
  stateMb: "of it state",
} as const;
export type Figures = { readonly [Name in keyof typeof figureTitles]?: number };

const sampleIntervalMs = 200;

function readCounters({ nodePid, sqlPid, syncsFile, directory }: Pipeline) {
  const writtenBy = (pid: number): number =>
    Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
  const files = globSync(join(directory, "**")).map((path) => {
    const { size = 0, blocks = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return { logBytes: path.endsWith(".log") ? size : 0, blocks, isState: path.startsWith(join(directory, "state")) };
  });
  return {
    nodeCpu: cpuSecondsOf(nodePid),
    connectorCpu: sumOf(childrenOf(nodePid), (pid) => cpuSecondsOf(pid)),
    sqlCpu: sqlPid === undefined ? 0 : cpuSecondsOf(sqlPid),
    syncs: statSync(syncsFile).size,
    writtenBytes: writtenBy(nodePid) + (sqlPid === undefined ? 0 : writtenBy(sqlPid)),
    logBytes: files.reduce((sum, { logBytes }) => sum + logBytes, 0),
    storedBytes: files.reduce((sum, { blocks }) => sum + 512 * blocks, 0),
    stateBytes: files.reduce((sum, { blocks, isState }) => sum + (isState ? 512 * blocks : 0), 0),
  };
}

/** Leaves out the connections that the benchmark keeps for its reads, which have the listener's port. */
function countSockets({ sqlPid, sqlPort }: Pipeline): number {
  if (sqlPid === undefined) return 0;
  const port = `:${sqlPort.toString(16).toUpperCase().padStart(4, "0")}`;
  const served = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .flatMap((fields) => (fields[1]?.endsWith(port) ? Number(fields[9]) : []));
  const isCounted = (name: string): boolean => {
    const stats = statSync(`/proc/${sqlPid}/fd/${name}`, { throwIfNoEntry: false });
    return stats?.isSocket() === true && !served.includes(stats.ino);
  };
  return readdirSync(`/proc/${sqlPid}/fd`).filter(isCounted).length;
}

/** Measures `work`, and the time after it until all tables and views are current. It may start the SQL server, but not stop it. */
export async function measure(pipeline: Pipeline, work: () => Promise<unknown>): Promise<Figures> {
  const peaks = { sqlMb: 0, nodeMb: 0 };
  const sample = (): void => {
    const { nodePid, sqlPid } = pipeline;
    peaks.nodeMb = Math.max(peaks.nodeMb, memoryMbOf(nodePid, "RssAnon"));
    if (sqlPid !== undefined) peaks.sqlMb = Math.max(peaks.sqlMb, memoryMbOf(sqlPid, "RssAnon"));
  };
  using _sampling = setInterval(sample, sampleIntervalMs);
  const requestsBefore = await pipeline.countRequests();
  const [before, startMs] = [readCounters(pipeline), performance.now()];
  await work();
  const endMs = performance.now();
  const sockets = countSockets(pipeline);
  const requests = (await pipeline.countRequests()) - requestsBefore;
  await pipeline.catchUp();
  const [seconds, after] = [(performance.now() - startMs) / 1000, readCounters(pipeline)];
  const used = (name: keyof typeof after): number => after[name] - before[name];
  const cpuSeconds = used("nodeCpu") + used("connectorCpu") + used("sqlCpu");
  return {
    seconds,
    lagSeconds: seconds - (endMs - startMs) / 1000,
    cpuSeconds,
    nodeCpuSeconds: used("nodeCpu"),
    sqlCpuSeconds: used("sqlCpu"),
    connectorCpuSeconds: used("connectorCpu"),
    cores: cpuSeconds / seconds,
    ...peaks,
    sockets,
    requestsPerSecond: (1000 * requests) / (endMs - startMs),
    syncs: used("syncs"),
    logMb: used("logBytes") / 1e6,
    writtenMb: used("writtenBytes") / 1e6,
    storedMb: after.storedBytes / 1e6,
    stateMb: after.stateBytes / 1e6,
  };
}

/** PostgreSQL computes the views once, in one backend. Its size includes the tables. */
export async function measurePostgresql({ database }: Pipeline, views: ReadonlyMap<string, string>): Promise<Figures> {
  return database.begin(async (sql) => {
    await sql.unsafe("SET LOCAL max_parallel_workers_per_gather = 0; ANALYZE");
    const pid = Number((await sql.unsafe("SELECT pg_backend_pid() AS pid"))[0]?.pid);
    const [before, startMs] = [cpuSecondsOf(pid), performance.now()];
    for (const [name, query] of views) await sql.unsafe(`CREATE MATERIALIZED VIEW ${name} AS ${query}`);
    const [cpuSeconds, seconds] = [cpuSecondsOf(pid) - before, (performance.now() - startMs) / 1000];
    const [size] = await sql.unsafe("SELECT sum(pg_total_relation_size(relid)) AS bytes FROM pg_stat_user_tables");
    await sql.unsafe(`DROP MATERIALIZED VIEW ${[...views.keys()]}`);
    return { seconds, cpuSeconds, storedMb: Number(size?.bytes) / 1e6 };
  });
}
