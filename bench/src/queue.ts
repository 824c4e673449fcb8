/**
 * `npm run bench -- queue`: the CPU of server and client for each job, beside BullMQ on Redis with AOF, and a worker's
 * memory and lateness beside many delayed jobs. With `idle`: the CPU for queues without jobs.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { run, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";
import { measureOnOneBroker } from "./broker-turn.ts";
import { median } from "./report.ts";

const sizes = {
  full: { rounds: 3, jobs: 50_000, delayedCounts: [1000, 1_000_000] },
  quick: { rounds: 1, jobs: 20_000, delayedCounts: [1000] },
} as const;
const neededShare = 0.6;
const idle = { queues: 20, neededShare: 2 };

/** The address and the process id of each server. */
type Servers = Readonly<Record<"samsa" | "bullmq", readonly [string | number, number]>>;

/** Returns the figures that `queue-work.ts` prints. */
async function work(...args: readonly (string | number)[]): Promise<Readonly<Record<string, number>>> {
  const program = ["--expose-gc", join(import.meta.dirname, "queue-work.ts"), ...args.map(String)];
  return JSON.parse((await run(process.execPath, program, { timeoutMs: 600_000 })).stdout.toString());
}

async function withServers(measure: (servers: Servers) => Promise<void>): Promise<void> {
  install(["redis", "bullmq"]);
  execFileSync(process.execPath, [join(import.meta.dirname, "../../packages/samsa/tools/bundle.ts")], {
    stdio: "inherit",
  });
  await measureOnOneBroker("samsa", async ({ pid, setup: { bootstrap, directory } }) => {
    const [port = 0] = await freePorts(1);
    const settings = ["--port", `${port}`, "--bind", "127.0.0.1", "--dir", directory, "--save", ""];
    const redis = startDaemon("redis-server", [...settings, "--appendonly", "yes"]);
    await redis.printed(/Ready to accept connections/);
    await measure({ samsa: [bootstrap, pid], bullmq: [port, redis.process.pid ?? 0] }).finally(() =>
      redis.end("SIGTERM"),
    );
  });
}

export function runIdleQueueBench(): Promise<void> {
  return withServers(async (servers) => {
    console.log(`| % of a core for ${idle.queues} idle queues | server | client | total |\n|---|--:|--:|--:|`);
    const totals = (["samsa", "bullmq"] as const).map(async (kind) => {
      const [server = 0, client = 0] = Object.values(await work(kind, "idle", idle.queues, ...servers[kind]));
      console.log(`| ${kind} | ${[server, client, server + client].map((each) => each.toFixed(2)).join(" | ")} |`);
      return server + client;
    });
    const [samsa = 0, bullmq = 0] = await Promise.all(totals);
    if (samsa > idle.neededShare * bullmq) process.exitCode = 1;
    console.log(`\n${(samsa / bullmq).toFixed(2)} × BullMQ's CPU (needed ${idle.neededShare})`);
  });
}

export async function runQueueBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, jobs, delayedCounts } = sizes[name];
  await withServers(async (servers) => {
    const [bootstrap] = servers.samsa;
    const totals = { samsa: [] as number[], bullmq: [] as number[] };
    console.log(
      "| CPU-µs a job | add: server | add: client | run: server | run: client | total |\n|---|--:|--:|--:|--:|--:|",
    );
    for (let round = 1; round <= rounds; round++)
      for (const kind of ["samsa", "bullmq"] as const) {
        const figures = Object.values(await work(kind, `jobs-${round}`, jobs, ...servers[kind]));
        const total = figures.reduce((sum, each) => sum + each, 0);
        totals[kind].push(total);
        console.log(`| ${kind} | ${[...figures, total].map((each) => each.toFixed(0)).join(" | ")} |`);
      }
    const share = median(totals.samsa) / median(totals.bullmq);
    if (share > neededShare) process.exitCode = 1;
    console.log(`\n${share.toFixed(2)} × BullMQ's CPU (needed ${neededShare})\n`);
    for (const count of delayedCounts) {
      await work("fill", `delayed-${count}`, count, bootstrap);
      const { memoryMb, latenessMs } = await work("wait", `delayed-${count}`, count, bootstrap);
      console.log(`${count} delayed jobs: ${memoryMb} MB of heap and buffers, median lateness ${latenessMs} ms`);
    }
  });
}
