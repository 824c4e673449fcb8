/** Recurring jobs in virtual time: each due time gets one job, however many workers run or die. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Job, Kafka, type RecurringJob } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { node, simulation, sleep, until } = scene;
const { clock, random } = simulation.world("client");

before(() => scene.start());
after(() => scene.stop());

function startWorker(queue: string, tick: RecurringJob, handler: (job: Job<unknown>) => unknown, host = "client") {
  const brokers = `${node.address.host}:${node.address.port}`;
  const kafka = new Kafka({ brokers, world: simulation.world(host), logger: silentLogger });
  const working = kafka.queue(queue).work(handler, { recurring: { tick }, removeFinished: false });
  return () => Promise.all([kafka.close(), working]);
}

/** The due times of the jobs that the queue's topic has, in their order. */
async function addedTimes(queue: string): Promise<number[]> {
  const times: number[] = [];
  for await (const { headers } of scene.kafka.consumer({ topics: queue, from: "earliest", until: "end" }))
    times.push(Date.parse(String(headers["samsa.job.id"]).replace("tick@", "")));
  return times;
}

const distances = (times: readonly number[]): number[] =>
  times.slice(1).map((each, index) => each - Number(times[index]));

test("six workers run each due time once, on time, and a retry keeps the id and the time", () =>
  scene.play(async () => {
    const runs: (Job<unknown> & { readonly atMs: number })[] = [];
    const handler = (job: Job<unknown>): void => {
      if (runs.push({ ...job, atMs: clock.nowMs() }) === 8) throw new Error("the database is down");
    };
    const tick = { cron: "*/5 * * * * *", timeZone: "Europe/Oslo", value: "report" };
    const stops = Array.from({ length: 6 }, () => startWorker("many", tick, handler));
    await until("ten due times", () => runs.length === 11, 240_000);
    await Promise.all(stops.map((stop) => stop()));
    const first = runs.filter(({ attempt }) => attempt === 1);
    assert.deepEqual(distances(first.map(({ dueAtMs = 0 }) => dueAtMs)), Array(9).fill(5000));
    for (const { id, value, dueAtMs = 0, atMs } of first.slice(1)) {
      assert.deepEqual([id, value], [`tick@${new Date(dueAtMs).toISOString()}`, "report"]);
      assert(atMs >= dueAtMs && atMs < dueAtMs + 1500, `${atMs - dueAtMs} ms late`);
    }
    assert.deepEqual([runs[8]?.attempt, runs[8]?.id, runs[8]?.dueAtMs], [2, runs[7]?.id, runs[7]?.dueAtMs]);
  }));

test("each due time gets one job while workers and the node are killed", () =>
  scene.play(async () => {
    const start = (host: string) => startWorker("kills", { cron: "* * * * * *" }, () => {}, host);
    const stops = new Map(["a", "b", "c"].map((host) => [host, start(host)]));
    for (let round = 1; round <= 30; round++) {
      // Workers add their jobs soon after each full second.
      await sleep(2000 - (clock.nowMs() % 1000) + random.integer(250));
      const host = [...stops.keys()][random.integer(3)] ?? "";
      simulation.kill(host);
      stops.delete(host);
      stops.set(`worker-${round}`, start(`worker-${round}`));
      if (round % 15 !== 0) continue;
      node.kill();
      await node.start();
    }
    await sleep(20_000);
    await Promise.all(Array.from(stops.values(), (stop) => stop()));
    const times = await addedTimes("kills");
    assert(times.length > 70, `${times.length} jobs`);
    assert.deepEqual(distances(times), Array(times.length - 1).fill(1000));
  }));

const hourMs = 3_600_000;

for (const [title, changes, expected] of [
  ["all times that no worker has seen get a job afterwards", {}, 250],
  ["with missed: last, only the last of those times gets a job", { missed: "last" }, 1],
  ["a changed expression has missed no time", { cron: "30 * * * *" }, 0],
] as const)
  test(title, () =>
    scene.play(async () => {
      const queue = `missed-${expected}`;
      const [startMs, endMs] = [-250, 0].map((hours) => (Math.floor(clock.nowMs() / hourMs) + hours) * hourMs);
      for (const [hourStartMs = 0, own] of [
        [startMs, {}],
        [endMs, changes],
      ] as const) {
        simulation.skewClock(queue, hourStartMs + 60_000 - clock.nowMs());
        const stop = startWorker(queue, { cron: "0 * * * *", ...own }, () => {}, queue);
        await sleep(4000);
        await stop();
      }
      const times = await addedTimes(queue);
      assert.deepEqual([times.length, times.at(-1)], [expected, expected === 0 ? undefined : endMs]);
      assert(distances(times).every((distance) => distance === hourMs));
    }),
  );

test("a worker refuses a recurring job that it could never add", () =>
  scene.play(async () => {
    const work = (job: object) =>
      scene.kafka.queue("wrong").work(() => {}, { recurring: { nightly: job as RecurringJob } });
    await assert.rejects(work({ cron: "at three" }), /the recurring job nightly has the invalid expression "at three"/);
    await assert.rejects(work({ cron: "0 3 * * *", timezone: "UTC" }), /timezone.*timeZone/);
    await assert.rejects(work({ cron: "0 3 * * *", value: "x".repeat(2 ** 20) }), { code: "MESSAGE_TOO_LARGE" });
  }));
