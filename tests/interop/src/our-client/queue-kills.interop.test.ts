/**
 * A queue on three nodes, while its workers and its leader are killed: each job succeeds or is dead, and none starts
 * early. This file is also the worker.
 */
import assert from "node:assert/strict";
import { writeSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, PermanentError, silentLogger } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { brokerUnderTest } from "../targets.ts";

interface Work {
  readonly number: number;
  readonly dueMs: number;
}

const jobCount = 300;
/** Another group has read so many jobs, so the workers delete exactly these. */
const auditedJobs = 10;
/** Apache Kafka takes almost a minute on a busy machine. */
const recoveryMsMax = brokerUnderTest === "samsa" ? 60_000 : 120_000;
const isHopeless = (number: number): boolean => number % 50 === 0;

const [, , workerBrokers] = process.argv;
if (workerBrokers !== undefined) {
  const queue = new Kafka({ brokers: workerBrokers, logger: silentLogger }).queue<Work>("jobs");
  await queue.work(async ({ id, value: { number, dueMs }, attempt }) => {
    if (Date.now() < dueMs) writeSync(1, `early ${id}\n`);
    await sleep(300);
    if (isHopeless(number)) throw new PermanentError("hopeless");
    if (number % 5 === 0 && attempt === 1) throw new Error("flaky");
    writeSync(1, `done ${id}\n`);
  });
}

test("with kills of workers and of the leader, each job succeeds or is dead, and none starts early", async (context) => {
  const cluster = await RunningCluster.start({
    nodes: 3,
    properties: { "default.replication.factor": "3", "share.coordinator.state.topic.num.partitions": "3" },
  });
  context.after(() => cluster.close());
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const queue = kafka.queue<Work>("jobs");
  const ids = await Promise.all(
    Array.from({ length: jobCount }, (_, number) =>
      queue.add({ number, dueMs: Date.now() + number * 60 }, { delayMs: number * 60 }),
    ),
  );
  const partition = { topic: "jobs", partition: 0 };
  const [audit] = await kafka.admin().groups.alterOffsets("audit", [{ ...partition, offset: auditedJobs }]);
  assert.equal(audit?.error, undefined);
  const workers: Daemon[] = [];
  context.after(() => Promise.all(workers.map((worker) => worker.end("SIGKILL"))));
  const startWorker = async (): Promise<void> => {
    const worker = startDaemon(process.execPath, [import.meta.filename, cluster.bootstrap]);
    workers.push(worker);
    await worker.printed(/done/, 120_000);
  };
  await Promise.all([startWorker(), startWorker()]);
  await workers[0]?.end("SIGKILL");
  await startWorker();
  const [topic] = await kafka.admin().topics.describe(["jobs"]);
  const leader = topic?.partitions?.[0]?.leader ?? -1;
  await cluster.kill(leader);
  await workers[1]?.end("SIGKILL");

  const lines = (): Set<string> => new Set(workers.flatMap((worker) => worker.output().split("\n")));
  const unfinished = (): string[] => {
    const printed = lines();
    return ids.filter((id, number) => !isHopeless(number) && !printed.has(`done ${id}`));
  };
  await eventuallyEquals(unfinished, [], recoveryMsMax);
  const waiting = () => queue.counts().then(({ pending, delayed }) => pending + delayed);
  await eventuallyEquals(waiting, 0);
  const startOffset = async () => (await kafka.admin().records.offsets([partition], "earliest"))[0]?.offset;
  await eventuallyEquals(startOffset, auditedJobs);
  const dead = new Set<string>();
  for await (const { headers } of kafka.consumer({ topics: "jobs.dead", from: "earliest", until: "end" }))
    dead.add(String(headers["samsa.job.id"]));
  assert.deepEqual(dead, new Set(ids.filter((_, number) => isHopeless(number))));
  assert.deepEqual(
    [...lines()].filter((line) => line.startsWith("early")),
    [],
  );
});
