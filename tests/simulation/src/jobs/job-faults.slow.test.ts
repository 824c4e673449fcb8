/** Scheduled jobs under one fault after the other, and what their scheduler costs. */
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import type { Job, Kafka, WorkOptions } from "@samsa/client";
import { readQueueState, readRanges } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import { OneNode } from "../client/one-node.ts";

const loggedDenials: string[] = [];
const nodeLogger: Logger = {
  ...silentLogger,
  info: (line) => void (line.includes(" is Denied ") && loggedDenials.push(line)),
  child: () => nodeLogger,
};
const settings = {
  "share.coordinator.state.topic.num.partitions": "1",
  "connections.max.idle.ms": "600000",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
};
const scene = new OneNode(settings, nodeLogger);
const { simulation, sleep, until } = scene;
const workers = new Map<string, Kafka>();
let hosts = 0;

before(() => scene.start());
afterEach(() =>
  scene.play(async () => {
    for (const host of workers.keys()) simulation.thaw(host);
    await Promise.allSettled(Array.from(workers.values(), (kafka) => kafka.close({ timeoutMs: 0 })));
    workers.clear();
  }),
);
after(() => scene.stop());

/** Returns the name of the worker's host. */
function startWorker(
  name: string,
  handler: (job: Job<string>, host: string) => unknown,
  options: WorkOptions<string> = {},
  logger: Logger = silentLogger,
): string {
  const host = `worker-${++hosts}`;
  const kafka = scene.connect({ world: simulation.world(host), logger });
  void kafka.queue<string>(name).work((job) => handler(job, host), options);
  workers.set(host, kafka);
  return host;
}

async function block(host: string, ms: number): Promise<void> {
  simulation.freeze(host);
  await sleep(ms);
  simulation.thaw(host);
}

const times = <Result>(count: number, each: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, index) => each(index)));

for (const downMs of [500, 60_000])
  test(`a running job keeps its group to itself while the broker is down for ${downMs} ms`, () =>
    scene.play(async () => {
      const name = `outage-${downMs}`;
      const events: string[] = [];
      const handler = async ({ value }: Job<string>): Promise<void> => {
        events.push(`start ${value}`);
        if (value === "long") await sleep(downMs + 25_000);
        events.push(`end ${value}`);
      };
      for (const value of ["long", "next"]) await scene.kafka.queue(name).add(value, { group: "acme" });
      // The busy worker fetches less than the others, so one of them gets the job's pass again.
      for (const _ of [1, 2, 3]) startWorker(name, handler, { groupConcurrency: 1, concurrency: 1 });
      await until("the job runs", () => events.length > 0);
      await sleep(5000);
      scene.node.kill();
      await sleep(downMs);
      await scene.node.start();
      await until("the next job has run", () => events.includes("end next"), 60_000);
      assert.deepEqual(events, ["start long", "end long", "start next", "end next"]);
    }));

test("the running job of a killed scheduler runs again within 15 s, although the broker's clock is ahead", () =>
  scene.play(async () => {
    const starts: string[] = [];
    const handler = (_job: Job<string>, host: string) => starts.push(host) === 1 && new Promise(() => {});
    await scene.kafka.queue("killed").add("job", { id: "job" });
    const first = startWorker("killed", handler);
    await until("the job runs", () => starts.length === 1);
    simulation.skewClock(startWorker("killed", handler), -600_000);
    await sleep(8000);
    workers.delete(first);
    simulation.kill(first);
    await until("the job runs again", () => starts.length === 2, 15_000);
  }));

for (const concurrency of [1, 10])
  test(`handlers that block their loop for two seconds leave no other worker idle (concurrency ${concurrency})`, () =>
    scene.play(async () => {
      const name = `blocking-${concurrency}`;
      const queue = scene.kafka.queue<string>(name);
      const startsMs = new Map<string, number[]>();
      const handler = ({ value }: Job<string>, host: string): void => {
        startsMs.getOrInsert(host, []).push(simulation.nowMs);
        if (value === "blocks") void block(host, 2000);
      };
      await queue.add("quick", { id: "first" });
      const scheduler = startWorker(name, handler, { concurrency });
      await until("the first worker is the scheduler", () => startsMs.size === 1);
      const others = [1, 2].map(() => startWorker(name, handler, { concurrency }));
      await sleep(8000);
      await times(600, (index) => queue.add("blocks", { group: `group-${index % 50}` }));
      await sleep(30_000);
      assert(Number(startsMs.get(scheduler)?.length) > 3, "the scheduler's worker was blocked");
      for (const host of others) {
        const own = [...(startsMs.get(host) ?? []), simulation.nowMs];
        const gapsMs = own.slice(1).map((atMs, index) => Math.round(atMs - Number(own[index])));
        assert(gapsMs.length >= 14 && Math.max(...gapsMs) < 2300, `${host}: ${gapsMs}`);
      }
    }));

for (const limit of ["rate", "groupRate"] as const)
  test(`a worker does not start a job with a ${limit}'s permit from before it was cut off`, () =>
    scene.play(async () => {
      const name = `late-${limit}`;
      const startsMs: number[] = [];
      const options = { [limit]: { jobs: 4, perMs: 1000 }, concurrency: 2 };
      await times(120, () => scene.kafka.queue(name).add("job", limit === "rate" ? {} : { group: "acme" }));
      const handler = (): number => startsMs.push(simulation.nowMs);
      startWorker(name, handler, options);
      await until("the first worker is the scheduler", () => startsMs.length > 0);
      const host = startWorker(name, handler, options);
      // The worker's requests arrive, but it gets no response.
      let isArmed = false;
      const cutOff = async (): Promise<void> => {
        isArmed = false;
        simulation.network.partition("node", host, { oneWay: true });
        await sleep(1500);
        simulation.network.healAll();
      };
      const asking = limit === "rate" ? '"kind":"request"' : '"kind":"start"';
      simulation.network.observe({
        sent(item, { from }) {
          if (isArmed && from === host && item.kind === "data" && item.bytes.includes(asking)) void cutOff();
        },
        held() {},
        over() {},
      });
      await sleep(6000);
      isArmed = true;
      await until("all jobs have run", () => startsMs.length === 120, 60_000);
      assert(!isArmed, "the worker was cut off");
      const periodsMs = startsMs.slice(4).map((atMs, index) => atMs - Number(startsMs[index]));
      assert(Math.min(...periodsMs) > 900, `five jobs within ${Math.min(...periodsMs)} ms`);
    }));

test("jobs under both rates start over a link whose round trip is longer than the margin of a start", () =>
  scene.play(async () => {
    const { conditions } = simulation.network;
    const { latencyUs } = conditions;
    const rate = { jobs: 5, perMs: 1000 };
    let runs = 0;
    await times(20, (index) => scene.kafka.queue("far").add("job", index < 10 ? {} : { group: "acme" }));
    conditions.latencyUs = { min: 150_000, max: 200_000 };
    startWorker("far", () => runs++, { rate, groupRate: rate });
    await until("all jobs have run", () => runs === 20, 60_000).finally(() => (conditions.latencyUs = latencyUs));
  }));

test("cancel waits for an open transaction of another program, and then knows whether the job has started", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("open");
    const ran: string[] = [];
    await queue.add("first", { id: "first" });
    startWorker("open", ({ value }) => ran.push(value));
    await until("the worker is the scheduler", () => ran.length === 1);
    await queue.add("claimed", { id: "claimed", delayMs: 1000 });
    await sleep(100);
    const committing = scene.kafka.producer({ transactionalId: "open" }).transaction(async (transaction) => {
      await queue.add("committed", { id: "committed", transaction });
      await sleep(8000);
    });
    await sleep(2000);
    await queue.add("cancelled", { id: "cancelled" });
    assert.deepEqual(await Promise.all([queue.cancel("claimed"), queue.cancel("cancelled")]), [false, true]);
    await committing;
    await sleep(1000);
    assert.deepEqual(ran, ["first", "committed"]);
    assert.equal((await queue.get("claimed"))?.state, "cancelled");
  }));

test("a scheduler's start reads the unfinished jobs, and little of the finished ones", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("history");
    const ran: string[] = [];
    await queue.add("old", { id: "old", delayMs: 25_000 });
    const first = startWorker("history", () => {});
    for (let count = 0; count < 20; count++, await sleep(500))
      await queue.add("x".repeat(500_000), { id: "large", delayMs: 3_600_000, replace: true });
    await queue.cancel("large");
    await workers.get(first)?.close();
    const next = startWorker("history", ({ value }) => ran.push(value));
    await until("the oldest job has run", () => ran.includes("old"));
    const { networkBytes } = simulation.costs(next);
    assert(networkBytes < 7_000_000, `${networkBytes} of 10,000,000 bytes were read`);
  }));

test("plain jobs with retries, delays and onDead need neither the scheduler's topics nor a permission for them", () =>
  scene.play(async () => {
    const admin = scene.kafka.admin();
    const denial = {
      resourceName: "plain.scheduler",
      principal: "User:*",
      operation: "ALL",
      permissionType: "DENY",
    } as const;
    const denials = (["TOPIC", "GROUP"] as const).map((resourceType) => ({
      ...denial,
      resourceType,
      patternType: "PREFIXED" as const,
    }));
    assert((await admin.acls.create(denials)).every(({ error }) => error === undefined));
    await sleep(100);
    const warnings = new Set<string>();
    const logger = { ...silentLogger, warn: (message: string) => void warnings.add(message), child: () => logger };
    const dead: unknown[] = [];
    const options: WorkOptions<string> = { attempts: 2, onDead: ({ value }) => dead.push(value) };
    startWorker("plain", ({ value }) => assert.equal(value, "good"), options, logger);
    const queue = scene.kafka.queue<string>("plain");
    for (const value of ["good", "bad"]) await queue.add(value, { delayMs: 500 });
    await until("the job is dead", () => dead.length > 0);
    await sleep(1000);
    assert.deepEqual([dead, [...warnings]], [["bad"], ["A job failed, and will be retried"]]);
    assert.deepEqual([await queue.counts(), await queue.redrive()], [{ pending: 0, delayed: 0, dead: 1 }, 1]);
    await queue.empty();
    await admin.acls.delete(denials);
    await sleep(100);
    const names = (await admin.topics.list()).map(({ name }) => name).filter((name) => name.startsWith("plain"));
    assert.deepEqual(names.toSorted(), ["plain", "plain.dead", "plain.delayed"]);
  }));

test("the counts of a monitor that may only describe a queue's three topics cause no denial in the broker's log", () =>
  scene.play(async () => {
    const admin = scene.kafka.admin();
    for (const delayMs of [0, 60_000]) await scene.kafka.queue("watched").add("job", { delayMs });
    const acl = { resourceType: "TOPIC", principal: "User:*", operation: "DESCRIBE", permissionType: "ALLOW" } as const;
    const created = await admin.acls.create([
      ...["watched", "watched.delayed", "watched.dead"].map((resourceName) => ({ ...acl, resourceName })),
      { ...acl, resourceName: "watched.scheduler", patternType: "PREFIXED", permissionType: "DENY" },
    ]);
    assert(created.every(({ error }) => error === undefined));
    await sleep(100);
    assert.deepEqual(await scene.kafka.queue("watched").counts(), { pending: 1, delayed: 1, dead: 0 });
    assert.deepEqual(
      loggedDenials.filter((line) => line.includes("watched")),
      [],
    );
  }));

test("a low priority gets the free slots of a worker that has a higher concurrency than the scheduler's", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("unequal");
    const ran: string[] = [];
    const handler = ({ value }: Job<string>) => ran.push(value) && value === "plain" && sleep(60_000);
    await queue.add("first", { id: "first" });
    startWorker("unequal", handler, { concurrency: 2 });
    await until("the small worker is the scheduler", () => ran.length === 1);
    startWorker("unequal", handler, { concurrency: 20 });
    await times(5, () => queue.add("plain"));
    await until("the plain jobs run", () => ran.length === 6);
    await queue.add("low", { priority: 1 });
    await until("the low job runs", () => ran.includes("low"), 10_000);
  }));

test("pause rejects while a worker may not read it, and not for a worker that is finishing its last job", () =>
  scene.play(async () => {
    const admin = scene.kafka.admin();
    const queue = scene.kafka.queue<string>("deaf");
    await queue.add("slow");
    let runs = 0;
    const stopping = startWorker("deaf", () => sleep(++runs * 25_000));
    await until("the job runs", () => runs === 1);
    await queue.pause();
    const closing = workers.get(stopping)?.close();
    await sleep(2000);
    await queue.pause({ timeoutMs: 1000 });
    await closing;
    const denial = {
      resourceType: "TOPIC",
      resourceName: "deaf.scheduler",
      principal: "User:*",
      host: await simulation.world("deaf").network.addressOf("deaf"),
      operation: "ALL",
      permissionType: "DENY",
    } as const;
    const others = { ...denial, host: "*", permissionType: "ALLOW" } as const;
    assert((await admin.acls.create([denial, others])).every(({ error }) => error === undefined));
    await sleep(100);
    await using deaf = scene.connect({ world: simulation.world("deaf"), logger: silentLogger });
    void deaf.queue("deaf").work(() => runs++);
    await queue.add("during the pause");
    await until("the worker ignores the pause", () => runs === 2);
    await assert.rejects(queue.pause(), /deaf is paused, but 1 worker does not read the pause.*topic deaf.scheduler/);
    assert.equal((await readQueueState(scene.kafka, "deaf")).workersIgnoringPause, 1);
  }));

test("a worker that starts during a queue's first pause runs no job once the pause has resolved", () =>
  scene.play(async () => {
    for (let requests = 1; requests <= 10; requests++) {
      const name = `starting${requests}`;
      const queue = scene.kafka.queue<string>(name);
      await Promise.all(Array.from({ length: 100 }, () => queue.add("job")));
      let isPaused = false;
      let lateRuns = 0;
      const host = startWorker(name, async () => {
        if (isPaused) lateRuns++;
        await sleep(20);
      });
      while (workers.get(host)!.statistics().requests < requests) await sleep(0.05);
      await Promise.all([block(host, 200), queue.pause().then(() => (isPaused = true))]);
      await sleep(2000);
      assert.equal(lateRuns, 0, `after ${requests} requests`);
      await workers.get(host)!.close();
    }
  }));

test("a program without a worker needs no permission for the topic of the ready jobs", () =>
  scene.play(async () => {
    const admin = scene.kafka.admin();
    await scene.kafka.queue<string>("web").add("first", { id: "first", group: "acme" });
    const denial = {
      resourceType: "TOPIC",
      resourceName: "web.scheduler.ready",
      principal: "User:*",
      operation: "ALL",
      permissionType: "DENY",
    } as const;
    assert((await admin.acls.create([denial])).every(({ error }) => error === undefined));
    await sleep(100);
    const queue = scene.kafka.queue<string>("web");
    assert.deepEqual(await queue.groups(), [{ group: "acme", pending: 1, delayed: 0, running: 0 }]);
    await queue.add("second", { id: "second" });
    await queue.pause();
    assert.deepEqual(
      [await queue.cancel("first"), await queue.isPaused(), await queue.counts()],
      [true, true, { pending: 1, delayed: 0, dead: 0 }],
    );
  }));

for (const [name, suffixes] of [
  ["log", [".scheduler"]],
  ["ready", [".scheduler.ready"]],
  ["both", [".scheduler", ".scheduler.ready"]],
] as const)
  test(`running workers continue with new jobs after the deletion of ${suffixes.join(" and ")}`, () =>
    scene.play(async () => {
      const queue = scene.kafka.queue<string>(name);
      const ran: string[] = [];
      await times(10, (index) => queue.add("before", { id: `${index}`, group: "acme" }));
      for (const _ of [1, 2]) startWorker(name, ({ value }) => ran.push(value), { groupConcurrency: 1 });
      await until("the jobs have run", () => ran.length === 10);
      await sleep(6000);
      await scene.kafka.admin().topics.delete(suffixes.map((suffix) => name + suffix));
      await sleep(1000);
      for (const value of ["a", "b", "c"]) await queue.add(value, { id: value, group: "acme" });
      await until("the new jobs have run", () => ran.length >= 13, 60_000);
      assert.deepEqual(ran.slice(10), ["a", "b", "c"]);
      assert.equal((await queue.get("a"))?.state, "completed");
      assert.equal((await readRanges(scene.kafka.admin(), `${name}.scheduler.ready`)).length, 1);
    }));
