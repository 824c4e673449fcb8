/** Removing single dead jobs among many, and finished jobs. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Queue } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { numbers, OneNode } from "./one-node.ts";

const scene = new OneNode({
  "share.coordinator.state.topic.num.partitions": "1",
  "connections.max.idle.ms": "600000",
  "log.retention.check.interval.ms": "5000",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
});
const { sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

/** The ids of the dead jobs are `0`, `1` and so on. The queue also has a pending job. */
async function withDeadJobs(name: string, count: number): Promise<Queue<unknown>> {
  const queue = scene.kafka.queue(name);
  await queue.add("pending");
  const jobs = numbers(0, count).map((id) => ({ value: `"${"v".repeat(1000)}"`, headers: { "samsa.job.id": id } }));
  await scene.kafka.producer().send(`${name}.dead`, jobs);
  return queue;
}

const deadIds = async (queue: Queue<unknown>) => (await queue.deadJobs({ jobsMax: 10_000 })).map(({ id }) => id);

async function storedRecords(topic: string): Promise<number | undefined> {
  const offsetAt = async (at: "earliest" | "latest") =>
    (await scene.kafka.admin().records.offsets([{ topic, partition: 0 }], at))[0]?.offset;
  if ((await scene.kafka.admin().topics.describe([topic]))[0]?.error !== undefined) return undefined;
  return Number(await offsetAt("latest")) - Number(await offsetAt("earliest"));
}

/** Permits everything on the topic but one operation. */
async function deny(name: string, operation: "ALL" | "WRITE" | "READ" | "DELETE"): Promise<void> {
  const acl = {
    resourceType: "TOPIC",
    resourceName: name,
    patternType: "LITERAL",
    principal: "User:*",
    host: "*",
  } as const;
  const created = await scene.kafka.admin().acls.create([
    { ...acl, operation: "ALL", permissionType: "ALLOW" },
    { ...acl, operation, permissionType: "DENY" },
  ]);
  assert(created.every(({ error }) => error === undefined));
  await sleep(100);
}

test("a marked job is not listed, counted, retried or redriven, and is deleted with the jobs before it", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("marked", 2500);
    assert.deepEqual([await queue.retry(["1", "2400"]), await queue.discard(["2", "2499"])], [2, 2]);
    assert.deepEqual([await queue.retry("2"), await queue.discard("1")], [0, 0]);
    assert.deepEqual(await deadIds(queue), ["0", ...numbers(3, 2400), ...numbers(2401, 2499)]);
    assert.deepEqual(await queue.counts(), { pending: 3, delayed: 0, dead: 2496 });
    assert.equal(await storedRecords("marked.dead"), 2500);
    await queue.discard("0");
    assert.equal(await storedRecords("marked.dead"), 2497);
    assert.equal(await queue.redrive(), 2495);
    assert.deepEqual(await queue.counts(), { pending: 2498, delayed: 0, dead: 0 });
    assert.deepEqual([await storedRecords("marked.dead"), await storedRecords("marked.dead.removed")], [0, 0]);
  }));

test("two programs that remove different dead jobs at once duplicate none, and none returns", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("two", 200);
    await using other = scene.connect();
    await Promise.all([queue.discard("5"), other.queue("two").retry("7")]);
    assert.deepEqual(
      await deadIds(queue),
      numbers(0, 200).filter((id) => id !== "5" && id !== "7"),
    );
  }));

test("a tool waits a minute for the lock of one that was killed, and the next one does not wait", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("locked", 200);
    await queue.discard("1");
    await scene.kafka.producer().send("locked.dead.removed", { value: "lock" });
    const secondsOf = async (id: string): Promise<number> => {
      const startMs = scene.simulation.nowMs;
      assert.equal(await queue.removeDeadJobs([id], { action: "discard", allowsMarkers: () => false }), 1);
      return (scene.simulation.nowMs - startMs) / 1000;
    };
    const [first, second] = [await secondsOf("5"), await secondsOf("7")];
    assert(first > 60 && first < 65 && second < 5, `${first} and ${second} s`);
    assert.equal(await storedRecords("locked.dead"), 197);
  }));

test("the markers of a deleted dead topic hide no job of its successor", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("recreated", 200);
    await queue.discard("1");
    await scene.kafka.admin().topics.delete(["recreated.dead"]);
    await scene.createTopic("recreated.dead", 3);
    assert.deepEqual([await deadIds(queue), (await queue.counts()).dead], [["0-0", "0-1", "0-2"], 3]);
  }));

test("a job among few dead ones is deleted without a further topic", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("few", 20);
    await queue.discard("1");
    assert.deepEqual([await storedRecords("few.dead"), await storedRecords("few.dead.removed")], [19, undefined]);
  }));

for (const operation of ["ALL", "WRITE"] as const)
  test(`if ${operation} is denied for the markers, the other dead jobs are written again`, () =>
    scene.play(async () => {
      const queue = await withDeadJobs(`denied-${operation}`, 200);
      await deny(`${queue.name}.dead.removed`, operation);
      assert.equal(await queue.retry("1"), 1);
      assert.deepEqual(await deadIds(queue), ["0", ...numbers(2, 200)]);
      assert.deepEqual([(await queue.counts()).pending, await storedRecords(`${queue.name}.dead`)], [2, 199]);
    }));

test("without READ on the markers, marked jobs count as dead, and a redrive is refused", () =>
  scene.play(async () => {
    const queue = await withDeadJobs("unreadable", 200);
    await queue.discard("1");
    await deny("unreadable.dead.removed", "READ");
    assert.equal((await queue.counts()).dead, 200);
    await assert.rejects(queue.redrive(), { code: "TOPIC_AUTHORIZATION_FAILED" });
  }));

test("a worker deletes the jobs before the oldest unfinished one, and at last the segment", () =>
  scene.play(async () => {
    await using kafka = scene.connect();
    const queue = kafka.queue<string>("finished");
    await Promise.all(numbers(0, 100).map((value) => queue.add(value)));
    const slow = Promise.withResolvers<void>();
    const done: string[] = [];
    void queue.work(({ value }) => (value === "60" ? slow.promise : done.push(value)));
    await until("the other jobs have run", () => done.length === 99);
    await sleep(6000);
    assert.deepEqual([await storedRecords("finished"), (await queue.counts()).pending], [40, 1]);
    slow.resolve();
    await sleep(12_000);
    const logs = scene.simulation
      .files("node")
      .list("/data/finished-0")
      .filter((name) => name.endsWith(".log"));
    assert.deepEqual(logs, ["00000000000000000100.log"]);
    await queue.add("next");
    await until("the next job runs", () => done.includes("next"));
  }));

test("a worker without DELETE warns once, and the jobs run", () =>
  scene.play(async () => {
    const warnings: string[] = [];
    await using kafka = scene.connect({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
    const queue = kafka.queue("kept");
    await queue.add("job");
    await deny("kept", "DELETE");
    void queue.work(() => {});
    await sleep(30_000);
    assert.deepEqual(
      [await storedRecords("kept"), (await queue.counts()).pending, warnings],
      [1, 0, ["Finished jobs cannot be deleted, so the topic grows"]],
    );
  }));
