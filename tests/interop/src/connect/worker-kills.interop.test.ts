/**
 * Three Connect workers share twenty tasks, and are killed and frozen again and again. While one of them is away, all
 * tasks continue at the others. In the end each record has arrived once and in order, in the topic and behind the sink.
 *
 * 3 times by default; `SAMSA_WORKER_KILLS=20` for more.
 */

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { type ConnectWorker, startWorkerAt } from "./workers.ts";

const kills = Number(process.env.SAMSA_WORKER_KILLS ?? 3);
const sessionTimeoutMs = 3000;
const timeoutMs = 90_000;
const sourceTasks = 12;
const sinkTasks = 8;

/** Each task counts upwards. */
const counter = `export default {
  type: "source",
  config: { topic: "string" },
  tasks: (context, tasksMax) => Array.from({ length: tasksMax }, (_, part) => ({ part: String(part) })),
  async *read({ task: { part }, offsetOf, sleep, signal }) {
    for (let count = offsetOf({ part })?.count ?? 0; !signal.aborted; ) {
      await sleep(50);
      const records = [{ partition: Number(part), value: { value: part + " " + count } }];
      yield { partition: { part }, records, offset: { count: ++count } };
    }
  },
};`;

/** Appends each record with its offset to a file for its partition, unless the offset is there already. */
const collector = `import { appendFileSync, existsSync, readFileSync } from "node:fs";
const nextOf = (file) =>
  existsSync(file) ? Number(readFileSync(file, "utf8").trim().split("\\n").at(-1).split(" ")[0]) + 1 : 0;
export default {
  type: "sink",
  config: { folder: "string" },
  async open({ config: { folder } }) {
    const fileOf = (partition) => folder + "/" + partition;
    return {
      offsets: async (partitions) =>
        partitions.map(({ topic, partition }) => ({ topic, partition, offset: nextOf(fileOf(partition)) })),
      write(records) {
        for (const [partition, own] of Map.groupBy(records, (record) => record.partition)) {
          const next = nextOf(fileOf(partition));
          const lines = own.filter(({ offset }) => offset >= next).map((each) => each.offset + " " + each.value.value);
          if (lines.length > 0) appendFileSync(fileOf(partition), lines.map((line) => line + "\\n").join(""));
        }
      },
    };
  },
};`;

let directory: string;
let cluster: RunningCluster;
let kafka: Kafka;
const workers: { port: number; worker: ConnectWorker }[] = [];
/** What the topic has, by part. */
const counts = new Map<number, number>();

before(async () => {
  directory = mkdtempSync(join(tmpdir(), "samsa-worker-kills-"));
  for (const folder of ["connectors", "copies"]) mkdirSync(join(directory, folder));
  writeFileSync(join(directory, "connectors/counter.mjs"), counter);
  writeFileSync(join(directory, "connectors/collector.mjs"), collector);
  writeFileSync(join(directory, "worker.properties"), `session.timeout.ms=${sessionTimeoutMs}\n`);
  cluster = await RunningCluster.start({
    nodes: 1,
    properties: { "group.min.session.timeout.ms": "100", "group.initial.rebalance.delay.ms": "0" },
  });
  kafka = new Kafka({ brokers: cluster.bootstrap });
  await kafka.admin().topics.create([{ name: "counts", partitions: sourceTasks }]);
  for (const port of await freePorts(3)) workers.push({ port, worker: await startWorker(port) });
});

after(async () => {
  for (const { worker } of workers) await worker.daemon.end("SIGKILL");
  await kafka?.close();
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

function startWorker(port: number): Promise<ConnectWorker> {
  const own = ["--command-config", join(directory, "worker.properties"), "--connectors", join(directory, "connectors")];
  const where = ["--bootstrap-server", cluster.bootstrap, "--port", String(port)];
  return startWorkerAt(port, samsaCommand(["connect", "worker", ...where, ...own]));
}

/** Each task counts in order, without gaps and repetitions. */
async function follow(): Promise<void> {
  for await (const { value, partition } of kafka.consumer({ topics: "counts", from: "earliest", value: text })) {
    const count = counts.get(partition) ?? 0;
    assert.equal(value, `${partition} ${count}`);
    counts.set(partition, count + 1);
  }
}

interface State {
  readonly status: { readonly tasks: readonly { readonly state: string; readonly worker_id: string }[] };
}

async function tasksAt({ worker }: { readonly worker: ConnectWorker }): Promise<State["status"]["tasks"]> {
  const states = (await worker.call("GET", "/connectors?expand=status")) as Readonly<Record<string, State>>;
  return Object.values(states).flatMap(({ status }) => status.tasks);
}

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + timeoutMs; !(await holds()); await sleep(50)) {
    if (Date.now() < endMs) continue;
    const states = await Promise.all(workers.map((each) => tasksAt(each).catch(String)));
    assert.fail(`${what}: not within ${timeoutMs} ms\n${JSON.stringify({ counts: [...counts], states }, null, 1)}`);
  }
}

async function allContinue(): Promise<void> {
  const before = new Map(counts);
  await until("all tasks continue", () =>
    Array.from({ length: sourceTasks }, (_, part) => part).every(
      (part) => (counts.get(part) ?? 0) > (before.get(part) ?? 0) + 5,
    ),
  );
}

function copied(): Map<number, string[]> {
  const folder = join(directory, "copies");
  return new Map(
    readdirSync(folder).map((name) => [Number(name), readFileSync(join(folder, name), "utf8").trim().split("\n")]),
  );
}

test(`20 tasks on three Connect workers survive ${kills} kills and freezes`, async () => {
  const following = follow();
  const [first, last] = [workers[0], workers.at(-1)];
  assert(first !== undefined && last !== undefined);
  // One of both is not the leader, and forwards the change.
  const ofSource = { "connector.class": "counter", topic: "counts", "tasks.max": sourceTasks };
  await first.worker.call("PUT", "/connectors/counts/config", ofSource);
  const ofSink = { "connector.class": "collector", topics: "counts", folder: join(directory, "copies") };
  await last.worker.call("PUT", "/connectors/copies/config", { ...ofSink, "tasks.max": sinkTasks });
  await allContinue();
  for (let kill = 0; kill < kills; kill++) {
    const chosen = workers[randomInt(workers.length)];
    assert(chosen !== undefined);
    if (randomInt(2) === 0) {
      chosen.worker.daemon.process.kill("SIGSTOP");
      await Promise.race([allContinue(), sleep(randomInt(3 * sessionTimeoutMs))]);
      chosen.worker.daemon.process.kill("SIGCONT");
    } else {
      await chosen.worker.daemon.end("SIGKILL");
      if (randomInt(2) === 0) await allContinue();
      chosen.worker = await startWorker(chosen.port);
    }
    await allContinue();
  }
  const addresses = workers.map(({ port }) => `127.0.0.1:${port}`);
  for (const each of workers)
    await until("every task runs, and each worker knows where", async () => {
      const tasks = await tasksAt(each);
      const shares = addresses.map((address) => tasks.filter(({ worker_id: id }) => id === address).length);
      const isEven = Math.max(...shares) - Math.min(...shares) <= 1;
      return isEven && tasks.length === sourceTasks + sinkTasks && tasks.every(({ state }) => state === "RUNNING");
    });
  await first.worker.call("PUT", "/connectors/counts/stop");
  await until("everything is copied", () => {
    const files = copied();
    return [...counts].every(([partition, count]) => (files.get(partition)?.length ?? 0) >= count);
  });
  for (const [partition, lines] of copied())
    assert.deepEqual(
      lines.map((line) => line.replace(/^\d+ /, "")),
      lines.map((_, count) => `${partition} ${count}`),
      `each record of partition ${partition} is written once`,
    );
  await kafka.close();
  await following;
});
