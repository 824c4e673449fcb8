/** `kafka.queue()` in virtual time: each job succeeds or is dead, and none starts early. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Job, PermanentError, text, type WorkOptions } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { node, simulation, sleep, until } = scene;
const { clock } = simulation.world("client");

before(() => scene.start());
after(() => scene.stop());

function startWorker<Value>(name: string, handler: (job: Job<Value>) => unknown, options: WorkOptions = {}) {
  const kafka = scene.connect({ logger: silentLogger });
  const working = kafka.queue<Value>(name).work(handler, options);
  return { kafka, stop: (timeoutMs = Number.POSITIVE_INFINITY) => Promise.all([kafka.close({ timeoutMs }), working]) };
}

async function untilCounts(name: string, expected: { pending: number; delayed: number; dead: number }): Promise<void> {
  const queue = scene.kafka.queue(name);
  for (let tries = 0; tries < 100 && JSON.stringify(await queue.counts()) !== JSON.stringify(expected); tries++)
    await sleep(100);
  assert.deepEqual(await queue.counts(), expected);
}

test("delayed jobs start on time, and are deleted from their levels afterwards", () =>
  scene.play(async () => {
    const lateness: number[] = [];
    const worker = startWorker<number>("delays", ({ value }) => lateness.push(clock.nowMs() - value));
    const queue = scene.kafka.queue<number>("delays");
    await sleep(3000);
    for (let index = 0; index < 100; index++) {
      const delayMs = (index * 7919) % 70_000;
      await queue.add(clock.nowMs() + delayMs, { delayMs });
    }
    await until("all jobs have run", () => lateness.length === 100, 80_000);
    lateness.sort((a, b) => a - b);
    assert(Number(lateness[0]) >= 0 && Number(lateness[50]) < 250 && Number(lateness[99]) < 500, `${lateness}`);
    await untilCounts("delays", { pending: 0, delayed: 0, dead: 0 });
    await worker.stop();
    const levels = Array.from({ length: 20 }, (_, partition) => ({ topic: "delays.delayed", partition }));
    const offsets = async (at: "earliest" | "latest") =>
      (await scene.kafka.admin().records.offsets(levels, at)).map(({ offset }) => offset);
    assert.deepEqual(await offsets("earliest"), await offsets("latest"));
  }));

test("a failing job is retried with backoff, becomes dead with its error, and keeps its id in a redrive", () =>
  scene.play(async () => {
    const seen: { id: string; attempt: number; atMs: number }[] = [];
    let isDown = true;
    const handler = ({ id, attempt, headers }: Job<string>): void => {
      seen.push({ id, attempt, atMs: clock.nowMs() });
      assert.equal(String(headers.tenant), "a");
      if (isDown) throw new Error("the database is down");
    };
    const worker = startWorker("retries", handler, { attempts: 3 });
    const queue = scene.kafka.queue("retries");
    const id = await queue.add("mail", { headers: { tenant: "a" } });
    await until("three attempts", () => seen.length === 3);
    await untilCounts("retries", { pending: 0, delayed: 0, dead: 1 });
    const [first = 0, second = 0, third = 0] = seen.map(({ atMs }) => atMs);
    assert(second - first >= 1000 && third - second >= 2000 && third - second < 3000, `${[first, second, third]}`);
    const [dead] = await queue.deadJobs();
    assert.deepEqual([dead?.id, dead?.attempts, dead?.error, dead?.value], [id, 3, "the database is down", '"mail"']);
    isDown = false;
    assert.equal(await queue.redrive(), 1);
    await untilCounts("retries", { pending: 0, delayed: 0, dead: 0 });
    assert.deepEqual(
      seen.map((each) => [each.id, each.attempt]),
      [1, 2, 3, 1].map((attempt) => [id, attempt]),
    );
    await worker.stop();
  }));

test("jobs that cannot be decoded, fail permanently, time out or are too large become dead, and others run", () =>
  scene.play(async () => {
    const configs = { "max.message.bytes": "10000" };
    await scene.kafka.admin().topics.create(["bad", "bad.dead"].map((name) => ({ name, partitions: 1, configs })));
    const queue = scene.kafka.queue("bad");
    for (const value of ["permanent", "slow"]) await queue.add(value);
    await assert.rejects(queue.add("x".repeat(7000)), { code: "MESSAGE_TOO_LARGE" });
    const producer = scene.kafka.producer();
    for (const value of ["{", null, JSON.stringify("x".repeat(9900))]) await producer.send("bad", { value });
    await producer.send("bad", { value: '"good"', headers: { "samsa.job.at": "soon", "samsa.job.attempt": "-1" } });
    const seen: string[] = [];
    const handler = async ({ value, signal, attempt }: Job<string>): Promise<void> => {
      if (value === "permanent") throw new PermanentError("no such user");
      if (value.length > 100) throw new Error("large");
      if (value === "slow") await new Promise((resolve) => signal.addEventListener("abort", resolve));
      seen.push(`${value} ${attempt}`);
    };
    const worker = startWorker("bad", handler, { attempts: 2, timeoutMs: 1000 });
    await untilCounts("bad", { pending: 0, delayed: 0, dead: 5 });
    assert.deepEqual(seen, ["good 1", "slow 1", "slow 2"]);
    const errors = (await queue.deadJobs()).map(({ error }) => error).join("\n");
    for (const reason of [/no such user/, /cannot be deserialized/, /is null/, /too large/, /did not finish the job/])
      assert.match(errors, reason);
    await worker.stop();
  }));

test("jobs that are added in a transaction run only if it commits, and its markers stop nothing", () =>
  scene.play(async () => {
    const producer = scene.kafka.producer({ transactionalId: "jobs", value: text });
    const queue = scene.kafka.queue<{ name: string }>("once");
    const addBoth = (name: string, isAborted: boolean) =>
      producer.transaction(async (transaction) => {
        void queue.add({ name }, { transaction });
        const later = queue.add({ name: `${name} later` }, { transaction, delayMs: 500 });
        if (isAborted) throw new Error(await later);
      });
    await addBoth("committed", false);
    await assert.rejects(addBoth("aborted", true));
    const seen: string[] = [];
    const slow = Promise.withResolvers<void>();
    const worker = startWorker<{ name: string }>("once", ({ value }) =>
      value.name === "slow" ? slow.promise : seen.push(value.name),
    );
    await untilCounts("once", { pending: 0, delayed: 0, dead: 0 });
    assert.deepEqual(seen, ["committed", "committed later"]);
    await queue.add({ name: "slow" });
    for (let index = 0; index < 1100; index++)
      await producer.transaction((transaction) => queue.add({ name: "fast" }, { transaction }));
    await until("the jobs behind the slow one have run", () => seen.length === 1102);
    slow.resolve();
    await worker.stop();
  }));

test("workers share slow jobs, and a deploy waits for them and runs none twice", () =>
  scene.play(async () => {
    const done: number[][] = [];
    const start = () => {
      const own: number[] = [];
      done.push(own);
      const handler = ({ value }: Job<number>) => sleep(40_000).then(() => own.push(value));
      return startWorker("deploy", handler, { concurrency: 2, attempts: 1 });
    };
    const old = [start(), start(), start()];
    await sleep(10_000);
    const queue = scene.kafka.queue<number>("deploy");
    await Promise.all(Array.from({ length: 12 }, (_, index) => queue.add(index, { delayMs: index < 6 ? 0 : 20_000 })));
    await sleep(5000);
    const fresh = [start(), start(), start()];
    await Promise.all(old.map(({ stop }) => stop()));
    await until("all jobs have run", () => done.flat().length >= 12, 60_000);
    await Promise.all(fresh.map(({ stop }) => stop()));
    assert.deepEqual([done.map(({ length }) => length), new Set(done.flat()).size], [[2, 2, 2, 2, 2, 2], 12]);
    await untilCounts("deploy", { pending: 0, delayed: 0, dead: 0 });
  }));

test("a job that is running at kafka.close() can add its successor to another queue", () =>
  scene.play(async () => {
    const kafka = scene.connect({ logger: silentLogger });
    const [first, second] = [kafka.queue("first"), kafka.queue("second")];
    await first.add("job");
    let isRunning = false;
    const handler = async (): Promise<void> => {
      isRunning = true;
      await sleep(5000);
      await second.add("successor");
    };
    const working = first.work(handler, { attempts: 1 });
    await until("the job has started", () => isRunning);
    await Promise.all([kafka.close(), working]);
    await untilCounts("first", { pending: 0, delayed: 0, dead: 0 });
    await untilCounts("second", { pending: 1, delayed: 0, dead: 0 });
  }));

test("the counts leave out the markers and aborted jobs of transactions, also without a worker", () =>
  scene.play(async () => {
    const producer = scene.kafka.producer({ transactionalId: "counted" });
    const queue = scene.kafka.queue("counted");
    for (const delayMs of [0, 3_600_000]) {
      await producer.transaction((transaction) => queue.add("committed", { delayMs, transaction }));
      const aborting = producer.transaction(async (transaction) => {
        await queue.add("aborted", { delayMs, transaction });
        throw new Error("abort");
      });
      await assert.rejects(aborting, /abort/);
    }
    await untilCounts("counted", { pending: 1, delayed: 1, dead: 0 });
  }));

test("a worker ends if its last fetch acquires a transaction marker", () =>
  scene.play(async () => {
    const producer = scene.kafka.producer({ transactionalId: "markers" });
    const queue = scene.kafka.queue("markers");
    const add = () => producer.transaction((transaction) => queue.add("job", { transaction }));
    for (let waitMs = 1000; waitMs < 1500; waitMs += 125) {
      const worker = startWorker("markers", () => {});
      await add();
      await untilCounts("markers", { pending: 0, delayed: 0, dead: 0 });
      await sleep(waitMs);
      let hasEnded = false;
      void worker.stop().then(() => {
        hasEnded = true;
      });
      await add();
      await until("the worker has ended", () => hasEnded);
    }
  }));

test("a job that outlasts the close timeout of worker after worker loses no attempt, and its signals abort", () =>
  scene.play(async () => {
    const id = await scene.kafka.queue("long").add("job");
    const seen: Job<string>[] = [];
    const handler = (job: Job<string>): Promise<void> =>
      new Promise((resolve, reject) => {
        // The handlers return early, throw, or ignore the signal.
        const onAbort = [() => resolve(), reject, () => {}][seen.push(job) % 3];
        job.signal.addEventListener("abort", () => onAbort?.());
      });
    for (let round = 1; round <= 7; round++) {
      const worker = startWorker("long", handler, { attempts: 1 });
      await until("the job has started", () => seen.length === round);
      await worker.stop(1000);
    }
    for (const job of seen) assert.deepEqual([job.id, job.attempt, job.signal.aborted], [id, 1, true]);
    await untilCounts("long", { pending: 1, delayed: 0, dead: 0 });
  }));

test("a job whose workers are lost twice is copied before another handler can kill the third worker", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue("lost");
    await queue.add("killer");
    for (let round = 1; round <= 2; round++) {
      await using consumer = scene.kafka.shareConsumer({ group: "lost", topics: "lost" });
      for await (const _ of consumer) break;
    }
    await queue.add("next");
    const events: string[] = [];
    const kafka = scene.connect({ logger: silentLogger });
    const working = kafka.queue("lost").work(({ value, attempt }) => {
      events.push(`${value} ${attempt} after ${kafka.statistics().recordsSent} copies`);
    });
    await until("both jobs have run", () => events.length === 2);
    await Promise.all([kafka.close(), working]);
    assert.match(events.sort().join(), /^killer 1 after [12] copies,next 1 after [12] copies$/);
  }));

for (const [killsAfterMs, queues] of [
  [0, ["crash-at-once"]],
  [500, ["crash-later"]],
  [500, ["crash-here", "crash-beside"]],
] as const)
  test(`only the jobs that kill their workers become dead, each once: ${queues.join(" and ")}`, () =>
    scene.play(async () => {
      const healthy = queues.flatMap((name) => ["a", "b", "c", "d", "e"].map((value) => `${name} ${value}`));
      const first = scene.kafka.queue(queues[0]);
      await first.add("killer 1");
      for (const job of healthy) await scene.kafka.queue(job.split(" ")[0] as string).add(job);
      await first.add("killer 2");
      const done = new Set<string>();
      const endMs = simulation.nowMs + 200_000;
      for (let isOver = false; !isOver; simulation.restart("worker")) {
        const world = simulation.world("worker");
        const kafka = scene.connect({ world, logger: silentLogger });
        const wait = (ms: number) => new Promise<void>((resolve) => void world.clock.setTimer(ms, resolve));
        let isKilled = false;
        const handler = async ({ value }: Job<string>): Promise<void> => {
          const isKiller = value.startsWith("killer");
          await wait(isKiller ? killsAfterMs : 5000);
          if (!isKiller) return void done.add(value);
          isKilled = true;
          simulation.kill("worker");
          await new Promise(() => {});
        };
        for (const name of queues) void kafka.queue<string>(name).work(handler, { attempts: 1 });
        while (!isKilled && !isOver) {
          assert(simulation.nowMs < endMs, "all jobs succeed or become dead");
          await sleep(1000);
          const counts = await Promise.all(queues.map((name) => scene.kafka.queue(name).counts()));
          isOver = counts.every(({ pending, delayed }) => pending + delayed === 0);
        }
        if (!isKilled) simulation.kill("worker");
      }
      const dead = await Promise.all(queues.map((name) => scene.kafka.queue(name).deadJobs()));
      assert.deepEqual(
        dead
          .flat()
          .map(({ value }) => value)
          .sort(),
        ['"killer 1"', '"killer 2"'],
      );
      assert.deepEqual([...done].sort(), healthy.sort());
    }));

test("a minute's outage of the handler's database or of the broker makes no job dead", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<number>("outage");
    await Promise.all(Array.from({ length: 100 }, (_, index) => queue.add(index)));
    const done = new Set<number>();
    const signals: AbortSignal[] = [];
    const upAtMs = clock.nowMs() + 60_000;
    const worker = startWorker<number>("outage", async ({ value, signal }) => {
      if (value === 0 && signals.push(signal) === 1) await sleep(100_000);
      await sleep(100);
      if (clock.nowMs() < upAtMs) throw new Error("the database is down");
      done.add(value);
    });
    await sleep(20_000);
    await node.stop();
    await sleep(60_000);
    assert.equal(signals[0]?.aborted, true);
    await node.start();
    await until("all jobs have run", () => done.size === 100, 120_000);
    await worker.stop();
    assert.equal((await queue.counts()).dead, 0);
  }));

test("a dead job has its stack and causes, unless only its value fits", () =>
  scene.play(async () => {
    await scene.createTopic("stacks.dead", 0, { configs: { "max.message.bytes": "10000" } });
    const queue = scene.kafka.queue<string>("stacks");
    for (const value of ["error", "object", "x".repeat(5800)]) await queue.add(value);
    const sendMail = ({ value }: Job<string>): never => {
      if (value === "object") throw { status: 503 };
      const cause = new AggregateError([1, 2, 3, 4].map(() => new Error(value)));
      throw new TypeError("fetch failed", { cause });
    };
    const worker = startWorker("stacks", sendMail, { attempts: 1, concurrency: 1 });
    await untilCounts("stacks", { pending: 0, delayed: 0, dead: 3 });
    const [error, object, large] = await queue.deadJobs();
    assert.match(`${error?.stack}`, /^TypeError: fetch failed\n +at sendMail.*Caused by: Error: error/s);
    assert.deepEqual(
      [object?.error, large?.error, large?.stack, large?.value?.length],
      ['{"status":503}', "fetch failed", null, 2000],
    );
    await worker.stop();
  }));

test("concurrent calls of retry and discard remove their dead jobs, and leave the others unchanged", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue("single");
    const ids = await Promise.all(Array.from({ length: 700 }, (_, index) => queue.add(index)));
    const worker = startWorker("single", () => Promise.reject("down"), { attempts: 1, concurrency: 100 });
    await untilCounts("single", { pending: 0, delayed: 0, dead: 700 });
    await worker.stop();
    const dead = await queue.deadJobs({ jobsMax: 700 });
    const [first = "", middle = "", last = ""] = [0, 600, 699].map((index) => ids[index]);
    const counts = await Promise.all([
      queue.discard(first),
      queue.retry(middle),
      queue.discard([last, middle]),
      queue.retry([]),
    ]);
    assert.deepEqual(counts, [1, 1, 1, 0]);
    assert.deepEqual(
      await queue.deadJobs({ jobsMax: 700 }),
      dead.filter(({ id }) => ![first, middle, last].includes(id)),
    );
    assert.equal((await queue.counts()).pending, 1);
  }));

test("with onBadJob retry, a job that an old worker cannot decode is run by a new one", () =>
  scene.play(async () => {
    await scene.kafka.queue("kinds", { value: text }).add("{");
    const old = startWorker("kinds", () => {}, { onBadJob: "retry", backoffMs: 5000 });
    await untilCounts("kinds", { pending: 0, delayed: 1, dead: 0 });
    await old.stop();
    await using queue = scene.kafka.queue("kinds", { value: text });
    assert.equal(await new Promise((resolve) => void queue.work(({ attempt }) => resolve(attempt))), 2);
  }));

for (const way of ["emptied", "deleted"])
  test(`a queue that is ${way} under its worker runs no earlier job, and all later ones`, () =>
    scene.play(async () => {
      const seen: string[] = [];
      const worker = startWorker<string>(way, ({ value }) => seen.push(value) && sleep(5000), { concurrency: 1 });
      const queue = worker.kafka.queue(way);
      await queue.add("running");
      for (const delayMs of [0, 200, 20_000, 20_000]) await queue.add("earlier", { delayMs });
      await until("the first job runs", () => seen.length > 0);
      await sleep(2000);
      if (way === "emptied") assert.deepEqual(await queue.empty(), { pending: 3, delayed: 2, dead: 0 });
      else await scene.kafka.admin().topics.delete([way, `${way}.delayed`, `${way}.dead`]);
      for (const delayMs of [20_000, 200, 0]) await queue.add("later", { delayMs });
      await sleep(45_000);
      assert.deepEqual(seen, ["running", "later", "later", "later"]);
      await untilCounts(way, { pending: 0, delayed: 0, dead: 0 });
      await worker.stop();
    }));

test("an idle worker sends less than a request a second, starts jobs on time, and stops at once", () =>
  scene.play(async () => {
    const lateness: number[] = [];
    const worker = startWorker<number>("idle", ({ value }) => lateness.push(clock.nowMs() - value));
    const add = (delayMs: number) => scene.kafka.queue("idle").add(clock.nowMs() + delayMs, { delayMs });
    await add(100_000);
    await sleep(15_000);
    const { requests } = worker.kafka.statistics();
    await sleep(30_000);
    assert(worker.kafka.statistics().requests - requests < 30);
    await Promise.all([0, 300, 20_000].map(add));
    await sleep(75_000);
    assert(lateness.length === 4 && Math.max(...lateness) < 250, `${lateness}`);
    const stopMs = clock.nowMs();
    await worker.stop();
    assert(clock.nowMs() - stopMs < 500, `${clock.nowMs() - stopMs} ms`);
  }));

test("a new worker starts its first job within half a second, on a new node and with an id", async () => {
  const fresh = new OneNode();
  await fresh.start();
  await fresh.play(async () => {
    const { clock } = fresh.simulation.world("client");
    for (const [name, options] of Object.entries({ prompt: {}, promptId: { id: "first" } })) {
      await using kafka = fresh.connect({ logger: silentLogger });
      await kafka.queue(name).add(0, options);
      const startMs = clock.nowMs();
      let waitedMs: number | undefined;
      void kafka.queue(name).work(() => (waitedMs = clock.nowMs() - startMs));
      await fresh.until("the job", () => waitedMs !== undefined);
      assert(waitedMs! < 500, `${name}: ${waitedMs} ms`);
    }
  });
  await fresh.stop();
});

test("a worker that gets no partition does not blame replication if the topic for the state exists", async () => {
  const slow = new OneNode({
    "share.coordinator.state.topic.num.partitions": "1",
    "group.share.max.assignment.interval.ms": "60000",
    "group.share.assignment.interval.ms": "60000",
  });
  await slow.start();
  await slow.play(async () => {
    const warnings: string[] = [];
    await using kafka = slow.connect({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
    void kafka.queue("mails").work(() => {});
    await slow.until("the warning", () => warnings.join().includes("assigned no partition"));
    assert.doesNotMatch(warnings.join(), /replication/);
  });
  await slow.stop();
});

test("a worker that gets no partition names the setting that a small cluster needs", async () => {
  const small = new OneNode({ "share.coordinator.state.topic.replication.factor": "3" });
  await small.start();
  await small.play(async () => {
    const warnings: string[] = [];
    await using kafka = small.connect({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
    void kafka.queue("mails").work(() => {});
    await small.until("the warning", () => warnings.join().includes("state.topic.replication.factor=1"));
  });
  await small.stop();
});
