/** A lost lock aborts the signal of a job at once. A run that has not read its signal continues if the job returns. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Job, Kafka, WorkOptions } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { simulation, sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

/** Each job takes as many milliseconds as its value says. */
function startWorker(name: string, options: WorkOptions = {}, host = "client") {
  const kafka = scene.connect({ logger: silentLogger, world: simulation.world(host) });
  const runs: Job<number>[] = [];
  const running = { now: 0, most: 0 };
  const handler = async (job: Job<number>): Promise<void> => {
    runs.push(job);
    running.most = Math.max(running.most, ++running.now);
    await sleep(job.value);
    running.now--;
  };
  void kafka.queue<number>(name).work(handler, options);
  return { runs, running, disconnect: () => cutFetches(kafka), [Symbol.asyncDispose]: () => kafka.close() };
}

function cutFetches({ cluster }: Kafka): void {
  for (const number of [0, 1, 2, 3]) cluster.cut(1, `fetches of consumer ${number}`);
}

async function add(name: string, durationsMs: readonly number[]): Promise<void> {
  const queue = scene.kafka.queue(name);
  await Promise.all(durationsMs.map((durationMs) => queue.add(durationMs)));
}

async function untilEmpty(name: string): Promise<void> {
  const queue = scene.kafka.queue(name);
  const empty = { pending: 0, delayed: 0, dead: 0 };
  for (let tries = 0; tries < 200 && Object.values(await queue.counts()).some(Boolean); tries++) await sleep(1000);
  assert.deepEqual(await queue.counts(), empty);
}

for (const [name, durationsMs] of Object.entries({
  "free slots": [40_000, 40_000],
  "no free slot": [40_000, 40_000, 40_000, 10, 10],
  "jobs that end before it notices": [3000, 2000, 1000, 10],
  "acknowledgements in flight": Array.from({ length: 300 }, () => 0),
}))
  test(`a worker with ${name} starts no job again after a reconnect, and aborts no signal`, () =>
    scene.play(async () => {
      const queue = name.replaceAll(" ", "-");
      await add(queue, durationsMs);
      await using worker = startWorker(queue, { concurrency: 3 });
      await until("jobs are running", () => worker.runs.length >= 2);
      worker.disconnect();
      await untilEmpty(queue);
      assert.equal(worker.runs.length, durationsMs.length);
      assert(worker.running.most <= 3 && worker.runs.every(({ signal }) => !signal.aborted));
    }));

test("a job whose connection closes again and again fails attempts, and is not discarded by the broker", () =>
  scene.play(async () => {
    await add("flapping", [60_000]);
    await using worker = startWorker("flapping");
    await until("the job runs", () => worker.runs.length === 1);
    for (let round = 1; worker.runs.at(-1)?.attempt === 1; round++) {
      assert(round < 50, "the job fails an attempt");
      worker.disconnect();
      await sleep(6000);
    }
    await untilEmpty("flapping");
    const outcomes = worker.runs.map(({ attempt, signal }) => `${attempt} ${signal.aborted ? "aborted" : "finished"}`);
    assert.deepEqual(outcomes, ["1 aborted", "1 aborted", "2 finished"]);
  }));

test("the signal of a job aborts if another worker gets it, and that worker finishes it", () =>
  scene.play(async () => {
    await add("taken", [60_000]);
    await using first = startWorker("taken", { concurrency: 1 });
    await until("the job runs", () => first.runs.length === 1);
    await using second = startWorker("taken", {}, "other");
    await sleep(8000);
    first.disconnect();
    await until("the signal aborts", () => first.runs[0]?.signal.aborted === true);
    await untilEmpty("taken");
    assert.deepEqual([first.runs.length, second.runs.length, second.runs[0]?.signal.aborted], [1, 1, false]);
  }));

for (const [name, workers, readsSignalAfterMs] of [
  ["one-worker", 1, 0],
  ["three-workers", 3, 0],
  ["late-signal", 3, 2900],
] as const)
  test(`after a reconnect, each job that obeys its signal ends once: ${name}`, () =>
    scene.play(async () => {
      const ended: number[] = [];
      let running = 0;
      const handler = async (job: Job<number>): Promise<void> => {
        running++;
        await sleep(readsSignalAfterMs);
        const { signal } = job;
        await sleep(3000 - readsSignalAfterMs);
        signal.throwIfAborted();
        ended.push(job.value);
      };
      await using clients = new AsyncDisposableStack();
      const kafkas = Array.from({ length: workers }, () => clients.use(scene.connect({ logger: silentLogger })));
      for (const kafka of kafkas) void kafka.queue<number>(name).work(handler, { concurrency: 3 });
      await sleep(15_000);
      await add(name, [1, 2, 3]);
      await until("the jobs run", () => running === 3);
      for (const kafka of kafkas) cutFetches(kafka);
      await untilEmpty(name);
      assert.deepEqual(ended.sort(), [1, 2, 3]);
    }));

test("a run that was aborted loses no attempt if its lock is renewed before it ends", () =>
  scene.play(async () => {
    await add("renewed", [0]);
    await using kafka = scene.connect({ logger: silentLogger, world: simulation.world("renewing") });
    const runs: Job<number>[] = [];
    void kafka.queue<number>("renewed").work(async (job) => {
      const { signal } = job;
      runs.push(job);
      await sleep(20_000);
      signal.throwIfAborted();
    });
    await until("the job runs", () => runs.length === 1);
    simulation.network.forgetConnections("renewing");
    await untilEmpty("renewed");
    assert.deepEqual(
      runs.map(({ attempt, signal }) => `${attempt} ${signal.aborted}`),
      ["1 true", "1 false"],
    );
  }));

test("a worker whose connections are dropped silently keeps its locks, so no worker starts its jobs again", () =>
  scene.play(async () => {
    await add("forgotten", [90_000, 90_000]);
    await using first = startWorker("forgotten", { concurrency: 2 }, "behind-nat");
    await until("the jobs run", () => first.runs.length === 2);
    await using second = startWorker("forgotten", {}, "other");
    simulation.network.forgetConnections("behind-nat");
    await untilEmpty("forgotten");
    assert.deepEqual([first.runs.map(({ signal }) => signal.aborted), second.runs.length], [[false, false], 0]);
  }));
