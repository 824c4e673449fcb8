/** Workers of the last release and of this one share a queue during a deploy. The old client comes from git's history. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { type Job, Kafka, PermanentError, silentLogger } from "@samsa/client";
import { previousRelease } from "../../../../tools/releases.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import {
  brokerUnderTest,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

const root = join(import.meta.dirname, "../../../..");

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  const properties = { "offsets.topic.num.partitions": "1", "share.coordinator.state.topic.num.partitions": "1" };
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

async function importReleasedClient(): Promise<typeof import("@samsa/client")> {
  const names = ["client", "env", "protocol", "transport"];
  const folder = join(setup.directory, "release");
  mkdirSync(join(folder, "node_modules/@samsa"), { recursive: true });
  const archive = ["archive", previousRelease.commit, ...names.map((name) => `packages/${name}`)];
  execFileSync("tar", ["-x"], { cwd: folder, input: execFileSync("git", archive, { cwd: root, maxBuffer: 2 ** 30 }) });
  for (const name of names) symlinkSync(join(folder, "packages", name), join(folder, "node_modules/@samsa", name));
  symlinkSync(join(root, "node_modules"), join(setup.directory, "node_modules"));
  return import(pathToFileURL(join(folder, "packages/client/src/index.ts")).href);
}

test("old and new workers run each job once, whichever release has added, delayed or retried it", async () => {
  const released = await importReleasedClient();
  const options = { brokers: setup.bootstrap, logger: silentLogger };
  await using old = new released.Kafka(options);
  await using current = new Kafka(options);
  assert.notEqual(released.Kafka, Kafka);
  const [oldQueue, newQueue] = [old.queue<string>("mails"), current.queue<string>("mails")];
  const done = { old: [] as string[], new: [] as string[] };
  const handlerOf = (ids: string[], Permanent: typeof PermanentError) => async (job: Job<string>) => {
    await sleep(5);
    if (job.value.startsWith("hopeless")) throw new Permanent("hopeless");
    if (job.value.startsWith("flaky") && job.attempt === 1) throw new Error("flaky");
    ids.push(job.id);
  };
  const expected: string[] = [];
  const add = async (count: number): Promise<void> => {
    const adding = Array.from({ length: count }, async (_, index) => {
      const kind = ["hopeless", "flaky", "plain", "plain", "plain"][index % 5] ?? "";
      const queue = index % 2 === 0 ? oldQueue : newQueue;
      const id = await queue.add(kind.padEnd(500), { delayMs: index % 3 === 0 ? 2 * index : 0 });
      if (kind !== "hopeless") expected.push(id);
    });
    await Promise.all(adding);
  };
  void oldQueue.work(handlerOf(done.old, released.PermanentError));
  await add(500);
  void newQueue.work(handlerOf(done.new, PermanentError));
  for (let rounds = 0; done.old.length < 100 || done.new.length < 100; rounds++) {
    assert(rounds < 120, "both workers get jobs");
    await add(100).then(() => sleep(500));
  }
  await add(500);
  await oldQueue.close();
  const dead = expected.length / 4;
  await eventuallyEquals(() => newQueue.counts(), { pending: 0, delayed: 0, dead }, 60_000);
  assert.deepEqual([...done.old, ...done.new].sort(), expected.sort());

  const [first, second] = await newQueue.deadJobs();
  assert.equal(await newQueue.discard(String(second?.id)), 1);
  assert.equal(await old.queue("mails").discard(String(first?.id)), 1);
  assert.equal((await newQueue.counts()).dead, dead - 2);
});

test("Java's share consumer reads a large batch a few records at a time", async () => {
  await using kafka = new Kafka({ brokers: setup.bootstrap });
  await kafka.queue("sliced").add(0);
  const values = Array.from({ length: 300 }, (_, index) => `${index}`.padEnd(100, "."));
  for (const compression of ["none", "gzip"] as const)
    await kafka.producer({ compression }).send(
      "sliced",
      values.map((value) => ({ value })),
    );
  const limits = ["share.acquire.mode=record_limit", "max.poll.records=7"];
  const { stdout } = await kafkaTool("org.apache.kafka.tools.consumer.ConsoleShareConsumer", [
    ...["--bootstrap-server", setup.bootstrap, "--topic", "sliced", "--group", "sliced", "--max-messages", "601"],
    ...limits.flatMap((limit) => ["--command-property", limit]),
  ]);
  assert.deepEqual(stdout.toString().trim().split("\n"), ["0", ...values, ...values]);
});
