/** `npm run bench -- commits [--short]`: what READ COMMITTED costs a read of a stored table by its key. */
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { root } from "./brokers.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { median, percentile } from "./report.ts";
import { psql, run, type Server, startServer } from "./sql-processes.ts";

const rows = 100_000;
const commitsPerSecond = 200;
const readsPerSecond = 500;
const tables = ["idle", "busy"] as const;
const measurements = [
  "µs of CPU for a read, without commits",
  "ms for a read of another table: p50",
  "p99",
  "ms for a read of the written table: p50",
  "p99",
  "ms for a commit: p50",
  "p99",
];

export async function runCommitsBench(isShort: boolean): Promise<void> {
  const { seconds, rounds } = isShort ? { seconds: 3, rounds: 1 } : { seconds: 8, rounds: 3 };
  await using stack = new AsyncDisposableStack();
  await run(process.execPath, join(root, "packages/samsa/tools/bundle.ts"));
  const server = await startWithTables(stack);
  // The first round only warms up.
  await measure(server, seconds);
  const results: number[][] = [];
  for (let round = 0; round < rounds; round++) results.push(await measure(server, seconds));
  const cellOf = (at: number): string => median(results.map((figures) => figures[at] ?? 0)).toFixed(at === 0 ? 0 : 1);
  const report = [
    "# Reads of a stored table beside commits",
    "",
    `Written by \`npm run bench -- commits\`. ${rows} rows, medians of ${rounds} rounds, ${cpus()[0]?.model}, Node ${process.version}. The times are those of ${readsPerSecond} reads and ${commitsPerSecond} commits a second.`,
    "",
    "| | Samsa |",
    "|---|--:|",
    ...measurements.map((name, at) => `| ${name} | ${cellOf(at)} |`),
    "",
  ].join("\n");
  console.log(report);
  if (!isShort) writeFileSync(join(import.meta.dirname, "../results/commits.md"), report);
}

/** Returns the figures in the order of `measurements`. */
async function measure(server: Server, seconds: number): Promise<number[]> {
  const readOf = (table: string): string => `SELECT * FROM ${table} WHERE id = :id`;
  const before = cpuSecondsOf(server.pid);
  const { length } = await runPgbench(server, "alone", readOf("idle"), seconds, ["-c", "4"]);
  const figures = [(1e6 * (cpuSecondsOf(server.pid) - before)) / length];
  let commits: number[] = [];
  for (const table of tables) {
    const update = "UPDATE busy SET n = n + 1 WHERE id = :id";
    const [reads, written] = await Promise.all([
      runPgbench(server, "reads", readOf(table), seconds, ["-c", "50", "-R", `${readsPerSecond}`]),
      runPgbench(server, "commits", update, seconds, ["-c", "16", "-R", `${commitsPerSecond}`]),
    ]);
    figures.push(...summaryOf(reads));
    commits = written;
  }
  return [...figures, ...summaryOf(commits)];
}

/** In milliseconds. */
const summaryOf = (latencies: readonly number[]): number[] =>
  [0.5, 0.99].map((share) => percentile(latencies, share) / 1000);

/** Returns the sorted latencies in microseconds. With a rate they count from the scheduled start. */
async function runPgbench(
  { url, directory }: Server,
  name: string,
  text: string,
  seconds: number,
  options: readonly string[],
): Promise<number[]> {
  const [script, prefix] = [join(directory, `${name}.sql`), join(directory, `${name}-log`)];
  writeFileSync(script, `\\set id random(1, ${rows})\n${text};\n`);
  await run(
    "pgbench",
    "-n",
    "-M",
    "prepared",
    "-T",
    `${seconds}`,
    "-l",
    "--log-prefix",
    prefix,
    "-f",
    script,
    ...options,
    url,
  );
  const logs = globSync(`${prefix}.*`);
  const lines = logs.flatMap((log) => readFileSync(log, "utf8").trim().split("\n"));
  for (const log of logs) rmSync(log);
  return lines.map((line) => Number(line.split(" ")[2])).sort((one, other) => one - other);
}

async function startWithTables(stack: AsyncDisposableStack): Promise<Server> {
  const server = await startServer(stack, join(root, "dist/samsa.js"));
  for (const table of tables)
    await psql(
      server,
      `CREATE TABLE ${table} (id int PRIMARY KEY, n int) WITH (STORED = true)`,
      `INSERT INTO ${table} SELECT id, 0 FROM generate_series(1, ${rows}) id`,
      `SELECT count(*) FROM ${table}`,
    );
  return server;
}
