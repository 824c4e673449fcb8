/** The second part of `npm run bench -- queues`: jobs with ids and groups. All servers sync. */
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import { withSyncs } from "../brokers.ts";
import { median } from "../report.ts";
import { writeResults } from "../results.ts";
import type { BenchmarkRow } from "../rows.ts";
import { ClientProcess } from "./client-process.ts";
import type { QueueLibraryName } from "./queue-libraries.ts";
import { startRedis, startSamsa } from "./queues.ts";
import type { JobKind, ScheduledJobsCalls } from "./scheduled-jobs-work.ts";
import { asSamsa, measureInTurns, type Participant } from "./turns.ts";

const comparisons = [
  { kind: "ids", jobs: 15_000, work: "jobs with ids", title: "BullMQ 6.9.14", ratio: { needed: 1.5, aim: 3 } },
  { kind: "ordered", jobs: 4000, work: "100 groups in order", title: "pg-boss 12.45.0", ratio: { needed: 2, aim: 10 } },
] as const;
const backlogJobs = 100_000;
const waitSeconds = { needed: 0.2, aim: 0.05 };

export async function runScheduledJobsBench(isShort: boolean): Promise<void> {
  install(["redis", "queue-libraries", "postgres-server"]);
  bundleSamsa();
  await using started = new AsyncDisposableStack();
  const samsa = started.use(await startSamsa(withSyncs));
  const redis = started.use(await startRedis("always"));
  const postgres = started.adopt(await PostgresServer.start({ fsync: "on", wal_level: "replica" }), (each) =>
    each.close(),
  );
  const open = (library: QueueLibraryName, address: string, kind: JobKind) =>
    started.use(new ClientProcess<ScheduledJobsCalls>("scheduled-jobs-work.ts", [library, address, kind]));
  const peers = {
    ids: open("bullmq", redis.address, "ids"),
    ordered: open("pgBoss", postgres.url("postgres"), "ordered"),
  };
  const tenants = open("samsa", samsa.address, "tenants");
  const participants: Participant[] = [];
  // The first jobs show that the workers have started.
  const starting = [tenants.call("run", 100)];
  for (const { kind, jobs, work } of comparisons)
    for (const [side, client] of Object.entries({ samsa: open("samsa", samsa.address, kind), peer: peers[kind] })) {
      starting.push(client.call("run", 100));
      const takeTurn: Participant["takeTurn"] = async (share) => {
        const cost = await client.call("run", Math.round(jobs * share));
        await client.call("check", undefined);
        return new Map([[work, cost]]);
      };
      participants.push({ key: `${side}, ${kind}`, warmUpShare: 0.25, takeTurn });
    }
  await Promise.all(starting);
  const rounds = await measureInTurns(participants, isShort);
  const tables = comparisons.map(({ kind, work, title, ratio }) => {
    const rows = { [`rate ${work}`]: { work, unit: "jobs/s", higherIsBetter: true, ratio } };
    return printComparison("queues", asSamsa(rounds, `samsa, ${kind}`), rows, { key: `peer, ${kind}`, title }).markdown;
  });
  const jobs = isShort ? backlogJobs / 20 : backlogJobs;
  tables.push(reportWaits(await tenants.call("waitBehind", jobs), jobs));
  if (!isShort) writeResults("queues --scheduled", "Jobs with ids and groups", tables.join("\n"), "scheduled-jobs");
}

function reportWaits(waits: readonly number[], jobs: number): string {
  const figures = new Map(Object.entries({ median: median(waits), longest: Math.max(...waits) }));
  const rows: Record<string, BenchmarkRow> = {};
  for (const name of figures.keys())
    rows[name] = { work: `a small tenant's ${name} wait behind ${jobs} jobs`, unit: "s", own: waitSeconds };
  return printComparison("queues", [new Map([["samsa", figures]])], rows, { key: "none", title: "no peer" }).markdown;
}
