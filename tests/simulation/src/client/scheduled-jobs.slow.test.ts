/** Jobs with ids, groups, priorities and limits, in virtual time. */
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import {
  type Job,
  type JobStatus,
  type Kafka,
  PermanentError,
  RetryLater,
  text,
  type WorkOptions,
} from "@samsa/client";
import { readQueueState, readRanges } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { simulation, sleep, until } = scene;
const { clock } = simulation.world("client");
const hourMs = 3_600_000;
const workers = new Map<string, Kafka>();
let hosts = 0;
let skippedMs = 0;

before(() => scene.start());
afterEach(() => scene.play(() => Promise.all([...workers.keys()].map((host) => stop(host, 0)))));
after(() => scene.stop());

/** Returns the name of the worker's host. */
function startWorker<Value = string>(
  name: string,
  handler: (job: Job<Value>) => unknown,
  options: WorkOptions<Value> = {},
) {
  const host = `worker-${++hosts}`;
  const kafka = scene.connect({ world: simulation.world(host), logger: silentLogger });
  simulation.skewClock(host, skippedMs);
  void kafka.queue<Value>(name).work(handler, options);
  workers.set(host, kafka);
  return host;
}

function stop(host: string, timeoutMs = Number.POSITIVE_INFINITY): Promise<void> | undefined {
  const closing = workers.get(host)?.close({ timeoutMs });
  workers.delete(host);
  return closing?.catch(() => {});
}

function kill(host: string): void {
  workers.delete(host);
  simulation.kill(host);
}

function skipHours(hours: number): void {
  skippedMs += hours * hourMs;
  for (const host of ["node", "client"]) simulation.skewClock(host, skippedMs);
}

const forEver = (): Promise<never> => new Promise(() => {});
const aborted = (signal: AbortSignal) => new Promise((resolve) => signal.addEventListener("abort", resolve));
const times = <Result>(count: number, each: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, index) => each(index)));

async function untilState(name: string, id: string, state: JobStatus["state"], withinMs = 30_000): Promise<JobStatus> {
  await using queue = scene.kafka.queue(name);
  for (const endMs = clock.nowMs() + withinMs; ; await sleep(withinMs / 300)) {
    const status = await queue.get(id);
    if (status?.state === state) return status;
    assert(clock.nowMs() < endMs, `${id} is ${status?.state}, not ${state}`);
  }
}

/** The most of these times that any period has. */
const mostWithin = (timesMs: readonly number[], periodMs: number): number =>
  Math.max(...timesMs.map((start) => timesMs.filter((each) => each >= start && each < start + periodMs).length));

test("a second add of a waiting id creates no job, or replaces it, and one of a running id runs afterwards", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("ids");
    const ran: string[] = [];
    for (const value of ["first", "second"]) assert.equal(await queue.add(value, { id: "kept" }), "kept");
    await queue.add("old", { id: "replaced", delayMs: hourMs });
    await queue.add("new", { id: "replaced", delayMs: 8000, replace: true });
    const dueMs = clock.nowMs() + 7900;
    assert.deepEqual(await queue.counts(), { pending: 1, delayed: 1, dead: 0 });
    startWorker("ids", async ({ value }) => {
      ran.push(value);
      assert(value !== "new" || clock.nowMs() >= dueMs);
      if (value !== "first") return;
      for (const edit of ["edit 1", "edit 2"]) await queue.add(edit, { id: "kept", replace: true });
      await sleep(1000);
      ran.push("first has ended");
    });
    await untilState("ids", "replaced", "completed");
    assert.deepEqual(ran, ["first", "first has ended", "edit 2", "new"]);
    await assert.rejects(queue.add("x", { replace: true }), /replace needs the id/);
    for (const id of ["", "\0queue", "x".repeat(257)]) await assert.rejects(queue.add("x", { id }), /1 to 256 bytes/);
  }));

test("a job that is replaced all the time still runs, with a recent value, and large values arrive whole", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("edits");
    const ran: string[] = [];
    await queue.add("slow", { id: "slow" });
    await queue.add("x".repeat(100_000), { id: "large", priority: 1 });
    startWorker("edits", ({ value }) => (ran.push(value) === 1 ? sleep(3000) : undefined), { concurrency: 1 });
    await queue.add("edit 0", { id: "edited" });
    await until("the slow job runs", () => ran.length === 1);
    let edits = 0;
    for (; !ran.some((value) => value.startsWith("edit")); await sleep(100))
      await queue.add(`edit ${++edits}`, { id: "edited", replace: true });
    assert(
      edits < 40 && Number(ran.find((value) => value.startsWith("edit"))?.slice(5)) >= edits - 1,
      `${edits} edits`,
    );
    await untilState("edits", "large", "completed");
    assert(ran.includes("x".repeat(100_000)));
  }));

test("cancel says whether the job will not start, also without a worker, and aborts a running job", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("cancel");
    for (const id of ["early", "running", "passed", "last"]) await queue.add(id, { id });
    assert.deepEqual([await queue.cancel("early"), await queue.cancel("early")], [true, false]);
    assert.equal(await queue.cancel("unknown"), false);
    const ran: string[] = [];
    const handler = async ({ value, signal }: Job<string>): Promise<void> => {
      if (ran.push(value) === 1) throw await aborted(signal);
    };
    startWorker("cancel", handler, { concurrency: 1 });
    await untilState("cancel", "running", "running");
    assert.deepEqual([await queue.cancel("passed"), await queue.cancel("running")], [true, false]);
    await untilState("cancel", "last", "completed");
    for (const id of ["early", "running", "passed"]) await untilState("cancel", id, "cancelled");
    assert.deepEqual(ran, ["running", "last"]);
    assert.deepEqual(await queue.counts(), { pending: 0, delayed: 0, dead: 0 });
  }));

test("each call that needs a job's state refuses the id of a plain job at once, and creates no topic", () =>
  scene.play(async () => {
    const id = await scene.kafka.queue("plain-id").add("job", { delayMs: hourMs });
    assert.match(id, /^[\da-f]{32}$/);
    const queue = scene.kafka.queue("plain-id");
    const producer = scene.kafka.producer({ transactionalId: "plain-id" });
    for (const call of [
      () => queue.get(id),
      // A column of the type uuid adds hyphens.
      () => queue.get(id.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")),
      () => queue.cancel(id),
      () => producer.transaction((transaction) => queue.cancel(id, { transaction })),
      () => queue.follow(id).next(),
      () => queue.respond(new Request("http://localhost/"), id),
      () => queue.add("edit", { id, replace: true }),
    ])
      await assert.rejects(call, { code: "BAD_OPTION", message: /a plain job of plain-id.*an id of your own/ });
    assert.deepEqual(await readRanges(scene.kafka.admin(), "plain-id.scheduler"), []);
    assert.equal(await queue.cancel(await queue.add("job", { group: "acme" })), true);
    const next = scene.kafka.queue("next-step");
    assert.equal((await next.get(await next.add("job", { id })))?.state, "waiting");
  }));

test("get has the job's latest value, also after its end, and a page that follows the job does not get it", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<{ readonly secret: number }>("values");
    for (const secret of [1, 2]) await queue.add({ secret }, { id: "job", replace: true });
    await scene.kafka.queue("values", { value: text }).add("no JSON", { id: "bad" });
    assert.deepEqual((await queue.get("job"))?.value, { secret: 2 });
    startWorker("values", () => "done");
    await untilState("values", "job", "completed");
    assert.deepEqual((await queue.get("job"))?.value, { secret: 2 });
    await untilState("values", "bad", "dead");
    assert.equal((await queue.get("bad"))?.value, undefined);
    assert.doesNotMatch(await (await queue.respond(new Request("http://localhost/"), "job")).text(), /secret/);
  }));

test("caughtUp waits for the due jobs that are still in the scheduler, and not for the delayed ones", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<number>("caught-up");
    const { groups } = scene.kafka.admin();
    await times(10, (index) => queue.add(index, { group: "acme" }));
    await queue.add(-1, { id: "later", delayMs: hourMs });
    let ended = 0;
    startWorker("caught-up", () => sleep(500).then(() => ended++), { groupConcurrency: 1 });
    await until("a job has run", () => ended > 0);
    await assert.rejects(groups.caughtUp("caught-up", { timeoutMs: 1000 }), /its scheduler still has \d due jobs/);
    await groups.caughtUp("caught-up");
    assert.equal(ended, 10);
  }));

test("an add and a cancellation in a transaction count only if it commits", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("atomic");
    const producer = scene.kafka.producer({ transactionalId: "atomic" });
    for (const id of ["kept", "cancelled"]) await queue.add(id, { id });
    const aborting = producer.transaction(async (transaction) => {
      await Promise.all([queue.add("never", { id: "never", transaction }), queue.cancel("kept", { transaction })]);
      throw new Error("abort");
    });
    await assert.rejects(aborting, /abort/);
    await producer.transaction((transaction) => {
      void queue.cancel("cancelled", { transaction });
      void queue.add("added", { id: "added", transaction });
    });
    const ran: string[] = [];
    startWorker("atomic", ({ value }) => ran.push(value));
    await untilState("atomic", "added", "completed");
    assert.deepEqual([ran, await queue.get("never")], [["kept", "added"], undefined]);
  }));

test("follow and respond give each state with the attempts, the progress, and the error or the result", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("follow");
    const following = Array.fromAsync(queue.follow("export"));
    await sleep(100);
    await queue.add("export", { id: "export", group: "acme" });
    await queue.add("circular", { id: "circular" });
    await sleep(3000);
    const response = await queue.respond(new Request("http://localhost/"), "export");
    startWorker("follow", async ({ value, attempt, progress, group }) => {
      if (value === "circular") return { big: 1n };
      if (attempt === 1) throw new Error("not yet");
      assert.throws(() => progress("x".repeat(5000)), /at most 4096 bytes/);
      for (const percent of [10, 20, 30]) progress(percent);
      await sleep(500);
      return { url: `/${group}` };
    });
    const shown = (await following).map(({ state, attempts, progress, error, result }) =>
      [state, attempts, progress, error, JSON.stringify(result)].filter((each) => each !== undefined).join(" "),
    );
    assert.deepEqual(
      shown.filter((each) => each !== "waiting 1 not yet"),
      [
        "waiting 0",
        "running 1",
        "delayed 1 not yet",
        "running 2 not yet",
        "running 2 10 not yet",
        "running 2 30 not yet",
        'completed 2 30 {"url":"/acme"}',
      ],
    );
    assert.match(
      await response.text(),
      /data: \{"id":"export","state":"waiting".*"result":\{"url":"\/acme"\}.*event: end/s,
    );
    assert.match(String((await queue.get("circular"))?.error), /result was not stored/);
  }));

test("a job whose worker has died never stays running, and the next worker runs it", () =>
  scene.play(async () => {
    await scene.kafka.queue("died").add("job", { id: "job" });
    const host = startWorker("died", forEver);
    await untilState("died", "job", "running");
    await sleep(100_000);
    await untilState("died", "job", "running", 0);
    kill(host);
    await untilState("died", "job", "waiting", 46_000);
    startWorker("died", () => "done");
    assert.equal((await untilState("died", "job", "completed")).attempts, 1);
  }));

test("onDead is called for plain and scheduled jobs, again after it fails, and for a job that kills its workers", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("dead");
    const plain = await queue.add("plain");
    for (const id of ["scheduled", "killer", "neighbour"]) await queue.add(id, { id, group: id });
    const calls: string[] = [];
    const onDead: WorkOptions<string>["onDead"] = ({ id, value, group, error }) => {
      if (calls.push(`${id} ${value} ${group} ${error}`) === 1) throw new Error("the database is down");
    };
    let isFixed = false;
    const start = (): void => {
      const handler = async ({ value }: Job<string>): Promise<void> => {
        if (isFixed) return;
        if (value !== "killer" && value !== "neighbour") throw new PermanentError("no");
        await sleep(value === "killer" ? 3000 : 4000);
        if (value === "neighbour") return;
        kill(host);
        start();
      };
      const host = startWorker("dead", handler, { attempts: 2, onDead });
    };
    start();
    await untilState("dead", "killer", "dead", 300_000);
    await untilState("dead", "neighbour", "completed");
    await until("all calls", () => new Set(calls).size === 3);
    assert.deepEqual(calls.toSorted(), [
      `${plain} plain undefined no`,
      `${plain} plain undefined no`,
      "killer killer killer the job's worker was lost twice while the job ran alone",
      "scheduled scheduled scheduled no",
    ]);
    isFixed = true;
    assert.deepEqual([await queue.discard("killer"), await queue.redrive()], [1, 2]);
    assert.equal((await untilState("dead", "scheduled", "completed")).group, "scheduled");
  }));

test("if an id has died twice, a retry and a redrive run its newest value", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("died-twice");
    let isFixed = false;
    const ran: string[] = [];
    startWorker("died-twice", ({ id, value }) => {
      if (!isFixed) throw new PermanentError("no");
      ran.push(`${id} ${value}`);
    });
    for (const value of ["old", "new"])
      for (const id of ["retried", "redriven"]) {
        await queue.add(value, { id, replace: true });
        await untilState("died-twice", id, "dead");
      }
    isFixed = true;
    assert.equal(await queue.retry("retried"), 2);
    await untilState("died-twice", "retried", "completed");
    assert.equal(await queue.redrive(), 2);
    await untilState("died-twice", "redriven", "completed");
    assert.deepEqual(ran, ["retried new", "redriven new"]);
    assert.deepEqual(await queue.counts(), { pending: 0, delayed: 0, dead: 0 });
  }));

test("a small tenant, an urgent job and a job with an id wait neither behind a large tenant nor behind plain jobs", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("fair");
    await times(1500, (index) => queue.add("backlog", index % 3 === 0 ? {} : { group: "large" }));
    const startsMs = new Map<string, number>();
    let [running, runningMax] = [0, 0];
    startWorker("fair", async ({ value }) => {
      startsMs.set(value, clock.nowMs());
      runningMax = Math.max(runningMax, ++running);
      await sleep(50);
      running--;
    });
    await sleep(2000);
    for (const [value, options] of Object.entries({
      small: { group: "small" },
      urgent: { group: "large", priority: -1 },
    })) {
      const addedMs = clock.nowMs();
      await queue.add(value, options);
      await until(`the ${value} job starts`, () => startsMs.has(value));
      assert(Number(startsMs.get(value)) - addedMs < 400, `${value}: ${Number(startsMs.get(value)) - addedMs} ms`);
    }
    assert.deepEqual([runningMax, (await queue.groups())[0]?.group], [10, "large"]);
    assert((await queue.empty()).pending > 500);
    await sleep(1000);
    assert.deepEqual(await queue.counts(), { pending: 0, delayed: 0, dead: 0 });
  }));

for (const [name, options, handlerMs] of [
  ["slots", {}, 200],
  ["slow-slot", { concurrency: 1 }, 3000],
  ["rate", { rate: { jobs: 10, perMs: 1000 } }, 5],
] as const)
  test(`urgent jobs start before plain jobs, and those before jobs with a higher number (${name})`, () =>
    scene.play(async () => {
      const queue = scene.kafka.queue<string>(`ranks-${name}`);
      const [jobs, rounds] = name === "slow-slot" ? [10, 3] : [100, 25];
      await queue.pause();
      await times(jobs, () => queue.add("low", { priority: 1 }));
      await times(jobs, () => queue.add("plain"));
      await times(jobs, () => queue.add("urgent", { priority: -1 }));
      const ran: string[] = [];
      startWorker(queue.name, ({ value }) => ran.push(value) && sleep(handlerMs), options);
      await sleep(8000);
      await queue.resume();
      await until("all have run", () => ran.length === 3 * jobs, 120_000);
      // The jobs that a worker has fetched already are not overtaken.
      const early = (lower: string, higher: string): number =>
        ran.slice(0, ran.lastIndexOf(higher)).filter((value) => value === lower).length;
      const counts = [early("plain", "urgent"), early("low", "plain")];
      assert(Math.max(...counts) <= rounds, `${counts}: ${ran.map((value) => value[0]).join("")}`);
    }));

test("urgent jobs leave no slot idle while plain jobs wait, and a slow plain job does not hold up a low priority", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("busy");
    const ran = new Map<string, number>();
    startWorker("busy", ({ value }) => {
      ran.set(value, (ran.get(value) ?? 0) + 1);
      return value === "slow" ? forEver() : sleep(value === "urgent" ? 300 : 20);
    });
    await queue.add("slow");
    await times(30, () => queue.add("low", { priority: 1 }));
    await until("the low jobs have run", () => ran.get("low") === 30);
    await times(600, () => queue.add("plain"));
    const startMs = clock.nowMs();
    for (; ran.get("plain") !== 600; await sleep(100)) await queue.add("urgent", { priority: -1 });
    // Six slots need two seconds.
    assert(clock.nowMs() - startMs < 2800, `${clock.nowMs() - startMs} ms`);
  }));

test("a worker with a slow plain job leaves a job with an id to an idle worker", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("slots");
    await queue.resume();
    await queue.cancel("creates the topics");
    const ran: string[] = [];
    startWorker("slots", ({ value }) => ran.push(value) && forEver(), { concurrency: 1 });
    await sleep(10_000);
    await queue.add("plain");
    await until("the plain job runs", () => ran.length === 1);
    await queue.add("with an id", { id: "id" });
    await sleep(500);
    startWorker("slots", () => {});
    await untilState("slots", "id", "completed", 10_000);
    assert.deepEqual(ran, ["plain"]);
  }));

test("with a concurrency of 1 a group runs in order on all workers, and a failing job delays only its own group", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<number>("order");
    const events = new Map<string | undefined, string[]>();
    const endsMs = new Map<string | undefined, number>();
    let hasAsked = false;
    const handler = async ({ value, group, attempt }: Job<number>): Promise<void> => {
      const own = events.getOrInsert(group, []);
      own.push(`start ${value}`);
      await sleep(10);
      if (group === "failing" && value === 2 && attempt < 3) {
        own.pop();
        if (hasAsked) throw new Error("down");
        hasAsked = true;
        throw new RetryLater({ afterMs: 5000 });
      }
      own.push(`end ${value}`);
      endsMs.set(group, clock.nowMs());
    };
    await times(30, (index) => queue.add(Math.floor(index / 3), { group: ["a", "b", "failing"][index % 3] as string }));
    for (const _ of [1, 2]) startWorker("order", handler, { groupConcurrency: 1, attempts: 3 });
    await until("all have run", () => events.get("failing")?.length === 20);
    const expected = Array.from({ length: 10 }, (_, value) => [`start ${value}`, `end ${value}`]).flat();
    assert.deepEqual([...events.values()], [expected, expected, expected]);
    assert(Number(endsMs.get("failing")) - Number(endsMs.get("a")) > 7000);
  }));

test("a rate limits the plain and scheduled jobs of all workers, and a group's rate only that group", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("rate");
    const starts: { readonly group: string | undefined; readonly atMs: number }[] = [];
    await times(150, (index) => queue.add("job", index < 50 ? {} : { group: index < 65 ? "slow" : `other ${index}` }));
    const options = { rate: { jobs: 10, perMs: 1000 }, groupRate: { jobs: 2, perMs: 2000 } };
    const start = () => startWorker("rate", ({ group }) => starts.push({ group, atMs: clock.nowMs() }), options);
    const first = start();
    await until("some have run", () => starts.length >= 35);
    for (const _ of [1, 2]) start();
    await stop(first);
    await until("all have run", () => starts.length === 150, 40_000);
    const all = starts.map(({ atMs }) => atMs);
    const slow = starts.flatMap(({ group, atMs }) => (group === "slow" ? atMs : []));
    assert.deepEqual([mostWithin(all, 950), mostWithin(slow, 1950)], [10, 2]);
    assert(Number(all[130]) - Number(all[50]) < 10_000, `${Number(all[130]) - Number(all[50])} ms for 80 jobs`);
  }));

test("plain jobs need no further topic, and their running worker notices a pause and the first job with an id", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("pause");
    const ran: string[] = [];
    const handler = ({ value, attempt }: Job<string>): void => {
      if (ran.push(`${value} ${attempt}`) === 1) throw new RetryLater({ afterMs: 500 });
    };
    startWorker("pause", handler);
    await queue.add("before");
    await until("the job has run again", () => ran.length === 2);
    assert.deepEqual([await queue.get("x"), await queue.isPaused(), await queue.groups()], [undefined, false, []]);
    assert.deepEqual(await readRanges(scene.kafka.admin(), "pause.scheduler"), []);
    await queue.pause();
    await queue.add("plain");
    await queue.add("with an id", { id: "id" });
    startWorker("pause", handler);
    await sleep(10_000);
    const { isPaused, workers, scheduler, pending } = await readQueueState(scene.kafka, "pause");
    assert.deepEqual([isPaused, workers, scheduler, pending, ran], [true, 2, "running", 2, ["before 1", "before 1"]]);
    await queue.resume();
    await until("both have run", () => ran.length === 4, 1000);
  }));

for (const [ending, withinMs] of [
  ["stops", 3000],
  ["is killed", 15_000],
  // The frozen worker's fetch can get the first pass, which then waits for its lock.
  ["freezes", 60_000],
] as const)
  test(`scheduled jobs continue within ${withinMs} ms after the scheduler's worker ${ending}, and each runs once`, () =>
    scene.play(async () => {
      const name = `failover-${ending.replace(" ", "-")}`;
      const queue = scene.kafka.queue<number>(name);
      const ran: number[] = [];
      await queue.add(-1, { id: "first" });
      const first = startWorker<number>(name, ({ value }) => ran.push(value), { groupConcurrency: 1 });
      await untilState(name, "first", "completed");
      startWorker<number>(name, ({ value }) => ran.push(value), { groupConcurrency: 1 });
      await sleep(8000);
      if (ending === "stops") void stop(first);
      else if (ending === "is killed") kill(first);
      else simulation.freeze(first);
      await sleep(10);
      await times(20, (value) => queue.add(value, { group: "all" }));
      await until("the jobs continue", () => ran.length > 1, withinMs);
      if (ending === "freezes") simulation.thaw(first);
      await until("all have run", () => ran.length >= 21);
      await sleep(5000);
      assert.deepEqual(ran, [-1, ...Array.from({ length: 20 }, (_, value) => value)]);
    }));

test("a job whose pass is lost is passed again", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("lost-pass");
    const slow = Promise.withResolvers<void>();
    for (const id of ["slow", "lost"]) await queue.add(id, { id });
    startWorker("lost-pass", () => slow.promise, { concurrency: 1 });
    await untilState("lost-pass", "slow", "running");
    await sleep(1000);
    const [ready] = await readRanges(scene.kafka.admin(), "lost-pass.scheduler.ready");
    await scene.kafka
      .admin()
      .records.delete([{ topic: "lost-pass.scheduler.ready", partition: 0, offset: Number(ready?.end) }]);
    slow.resolve();
    await untilState("lost-pass", "lost", "completed", 40_000);
  }));

test("results stay for a day, and then the log is trimmed, although a job is due in a year and the queue is paused", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue<string>("trim");
    const ran: string[] = [];
    const work = async (ms: number): Promise<void> => {
      const host = startWorker("trim", ({ value }) => ran.push(value));
      await sleep(ms);
      await stop(host);
    };
    await queue.add("late", { id: "late", delayMs: 365 * 24 * hourMs, headers: { tenant: "a" } });
    await times(20, (index) => queue.add("soon", { id: `soon-${index}` }));
    await work(5000);
    await queue.pause();
    skipHours(2);
    await work(5000);
    skipHours(21);
    await work(5000);
    assert.equal((await queue.get("soon-0"))?.result, 1);
    skipHours(4);
    await work(5000);
    const [{ start = 0, end = 0 } = {}] = await readRanges(scene.kafka.admin(), "trim.scheduler");
    assert(start > 60 && end - start < 12, `the log has the offsets ${start} to ${end}`);
    assert.deepEqual([await queue.get("soon-0"), (await queue.get("late"))?.state], [undefined, "delayed"]);
    assert.equal((await queue.get("late"))?.value, "late");
    assert.deepEqual([await queue.isPaused(), await queue.counts()], [true, { pending: 0, delayed: 1, dead: 0 }]);
    await queue.resume();
    skipHours(365 * 24);
    await work(5000);
    assert.equal(ran.at(-1), "late");
  }));
