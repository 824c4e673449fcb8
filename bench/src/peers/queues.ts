/** `npm run bench -- queues`: `kafka.queue` on a Samsa node beside BullMQ on Redis, both with syncs and without. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, setUpNode } from "@samsa/interop-tests/targets";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import { Broker, withoutSyncs, withSyncs } from "../brokers.ts";
import { cpuSecondsOf } from "../cpu.ts";
import { writeResults } from "../results.ts";
import { ClientProcess } from "./client-process.ts";
import type { QueueLibraryName } from "./queue-libraries.ts";
import type { QueueCalls } from "./queues-work.ts";
import { asSamsa, type Cost, measureInTurns, type Participant, rowsOf } from "./turns.ts";

interface Server extends AsyncDisposable {
  readonly address: string;
  cpuSeconds(): number;
}

/** Without syncs, both servers still write each job to a file before they respond. */
const durabilities = [
  { heading: "Both with syncs", settings: withSyncs, appendfsync: "always" },
  { heading: "Both without syncs", settings: withoutSyncs, appendfsync: "no" },
] as const;
const sizes = [
  { title: "100 B", textBytes: 100, bulk: 1000, jobsMax: 40_000 },
  { title: "10 KB", textBytes: 10_000, bulk: 100, jobsMax: 8000 },
] as const;
/** The jobs that are added one by one are also worked off one by one. */
const concurrencies = [1, 100];
const roundMs = 500;

export async function runQueuesBench(isShort: boolean): Promise<void> {
  install(["redis", "queue-libraries"]);
  bundleSamsa();
  await using started = new AsyncDisposableStack();
  const participants: Participant[] = [];
  const opening: Promise<void>[] = [];
  for (const { settings, appendfsync } of durabilities) {
    const servers: Partial<Record<QueueLibraryName, Server>> = {
      samsa: started.use(await startSamsa(settings)),
      bullmq: started.use(await startRedis(appendfsync)),
    };
    for (const [library, server] of Object.entries(servers)) {
      const client = started.use(new ClientProcess<QueueCalls>("queues-work.ts", [library, server.address]));
      opening.push(...concurrencies.map((concurrency) => client.call("open", concurrency)));
      const key = `${library}, syncs: ${appendfsync}`;
      participants.push({ key, warmUpShare: 0.25, takeTurn: (share) => takeTurn(client, server, share) });
    }
  }
  await Promise.all(opening);
  const rounds = await measureInTurns(participants, isShort);
  const rows = rowsOf(rounds, { rate: "jobs/s", cpu: "CPU-µs/job of client and server" });
  const pages = durabilities.map(({ heading, appendfsync }) => {
    const title = `BullMQ 6.9.14 on Redis with \`appendfsync ${appendfsync}\``;
    const own = asSamsa(rounds, `samsa, syncs: ${appendfsync}`);
    const { markdown } = printComparison("queues", own, rows, { key: `bullmq, syncs: ${appendfsync}`, title });
    return `## ${heading}\n\n${markdown}`;
  });
  if (!isShort) writeResults("queues", "Job queues", pages.join("\n"));
}

async function takeTurn(client: ClientProcess<QueueCalls>, server: Server, share: number): Promise<Map<string, Cost>> {
  const costs = new Map<string, Cost>();
  const measure = async (work: string, call: () => Promise<Cost>): Promise<void> => {
    const before = server.cpuSeconds();
    const cost = await call();
    costs.set(work, { ...cost, cpuSeconds: cost.cpuSeconds + server.cpuSeconds() - before });
  };
  for (const { title, textBytes, bulk, jobsMax } of sizes)
    for (const concurrency of concurrencies) {
      const [work, jobsPerCall] = concurrency === 1 ? ["add one by one", 1] : ["add in bulk", bulk];
      const adding = { concurrency, textBytes, jobsPerCall, durationMs: roundMs * share, jobsMax: jobsMax * share };
      await measure(`${work}, ${title}`, () => client.call("add", adding));
      await measure(`work with a concurrency of ${concurrency}, ${title}`, () => client.call("work", undefined));
      await client.call("check", concurrency);
    }
  return costs;
}

export async function startSamsa(properties: Readonly<Record<string, string>>): Promise<Server> {
  const broker = new Broker("samsa", await setUpNode({ formatBy: "samsa", properties }));
  await broker.ready();
  return {
    address: broker.setup.bootstrap,
    cpuSeconds: () => broker.cpuSeconds(),
    [Symbol.asyncDispose]: () => broker.kill(),
  };
}

/** Redis neither takes snapshots nor rewrites its file, which would cost it CPU and disturb the other turns. */
export async function startRedis(appendfsync: string): Promise<Server> {
  const [port] = await freePorts(1);
  const dir = mkdtempSync(join(tmpdir(), "redis-"));
  const files = { dir, save: "", appendonly: "yes", appendfsync, "auto-aof-rewrite-percentage": 0 };
  const options = Object.entries({ bind: "127.0.0.1", port, ...files });
  const daemon = startDaemon(
    "redis-server",
    options.flatMap(([name, value]) => [`--${name}`, String(value)]),
  );
  await daemon.printed(/Ready to accept connections/);
  return {
    address: `127.0.0.1:${port}`,
    cpuSeconds: () => cpuSecondsOf(daemon.process.pid!),
    [Symbol.asyncDispose]: async () => void (await daemon.end("SIGKILL")),
  };
}
