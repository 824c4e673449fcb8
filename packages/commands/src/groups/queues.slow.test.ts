/** `samsa queues` and the findings of `samsa health` about queues, with a real node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, PermanentError, silentLogger } from "@samsa/client";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

test("samsa queues counts jobs, shows and redrives dead ones, and samsa health names the problems", async () => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const samsa = async (...args: string[]): Promise<string> =>
    (await callCommand({ brokers: node.bootstrapServers }, args)).output.toString();
  assert.match(await samsa("queues"), /^No queues/);

  const mails = kafka.queue("mails");
  const id = await mails.add("to nobody");
  await mails.add("tomorrow", { delayMs: 86_400_000 });
  await mails.work(() => {
    void mails.close();
    throw new PermanentError("no such address");
  });
  assert.equal(
    await samsa("queues"),
    "QUEUE  PENDING  DELAYED  DEAD  WORKERS\nmails        0        1     1        0\n",
  );
  assert.match(await samsa("queues", "dead", "mails"), new RegExp(`\n${id} .* 1  no such address\n$`));
  const health = await samsa("health", "--json");
  for (const code of ["jobs-dead", "queue-without-workers"]) assert(health.includes(`"${code}"`), health);
  assert.match(health, /a permanent error.*`samsa queues dead mails`.*`samsa queues redrive mails`/);

  assert.equal(await samsa("queues", "redrive", "mails"), "Redrove 1 dead job of mails.\n");
  assert.deepEqual(JSON.parse(await samsa("queues", "--json")), [
    {
      name: "mails",
      pending: 1,
      delayed: 1,
      dead: 0,
      workers: 0,
      isPaused: false,
      workersIgnoringPause: 0,
      scheduler: "unused",
      isExpiring: false,
      keptJobs: null,
    },
  ]);
  assert(!(await samsa("health", "--json")).includes("jobs-dead"));

  await kafka.admin().topics.create([{ name: "older", configs: { "retention.ms": `${7 * 86_400_000}` } }]);
  await kafka.queue("older").add("recent");
  await kafka.admin().records.delete([{ topic: "older", partition: 0, offset: 1 }]);
  await kafka.producer().send("older", { value: "1", timestamp: Date.now() - 4 * 86_400_000 });
  assert.match(await samsa("queues"), /0\nWarning: the oldest pending job of older has used half [^\n]*\n$/);
});

test("samsa queues shows, retries and discards single jobs and empties a queue, but not in a dry run", async () => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const call = (...args: string[]) => callCommand({ brokers: node.bootstrapServers }, args);
  const samsa = async (...args: string[]): Promise<string> => (await call(...args)).output.toString();
  const mails = kafka.queue("mails");
  const [, second = "", third = ""] = await Promise.all([1, 2, 3].map((value) => mails.add(value)));
  const working = mails.work(() => Promise.reject(new PermanentError("failed", { cause: new Error("no route") })));
  assert.equal(await samsa("groups", "wait", "mails"), "Group mails has caught up.\n");
  await Promise.all([mails.close(), working]);
  assert.match(
    await samsa("queues", "show", "mails", second),
    /Value: 2\n.*failed\n +at .*Caused by: Error: no route/s,
  );

  for (const action of ["retry", "discard"])
    assert.equal(await samsa("queues", action, "mails", second, "--dry-run"), `Would ${action} 1 dead job of mails.\n`);
  assert.match(await samsa("queues", "empty", "mails", "--dry-run"), /^Would delete .* 3 dead/);
  assert.equal(await samsa("queues", "retry", "mails", second), "Retried 1 dead job of mails.\n");
  assert.equal(await samsa("queues", "discard", "mails", third), "Discarded 1 dead job of mails.\n");
  assert.match(JSON.stringify(await call("queues", "discard", "mails", third)), /has no dead job/);
  assert.equal(await samsa("queues", "empty", "mails", "--only", "dead"), "Deleted jobs of mails: 1 dead.\n");
  assert.equal(await samsa("queues", "empty", "mails"), "Deleted jobs of mails: 1 pending, 0 delayed, 0 dead.\n");
});

test("commands that discard different dead jobs at once duplicate none, and leave no lock", async () => {
  await using node = await startNode();
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const mails = kafka.queue("mails");
  await mails.add("pending");
  const jobs = Array.from("0123456789", (id) => ({ value: "v".repeat(50_000), headers: { "samsa.job.id": id } }));
  await kafka.producer().send("mails.dead", jobs);
  await Promise.all(
    Array.from("357", (id) => callCommand({ brokers: node.bootstrapServers }, ["queues", "discard", "mails", id])),
  );
  assert.equal((await mails.deadJobs()).map(({ id }) => id).join(""), "0124689");
  await callCommand({ brokers: node.bootstrapServers }, ["queues", "purge", "mails"]);
  const offsetAt = async (at: "earliest" | "latest") =>
    (await kafka.admin().records.offsets([{ topic: "mails.dead.removed", partition: 0 }], at))[0]?.offset;
  assert.equal(await offsetAt("earliest"), await offsetAt("latest"));
});

test("a reader without markers sees no discarded job, or the command says so and purge removes it", async () => {
  await using node = await startNode();
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const call = (...args: string[]) => callCommand({ brokers: node.bootstrapServers }, ["queues", ...args]);
  const addDead = async (name: string, bytes: number): Promise<void> => {
    await kafka.queue(name).add("pending");
    const jobs = Array.from("0123456789", (id) => ({ value: "v".repeat(bytes), headers: { "samsa.job.id": id } }));
    await kafka.producer().send(`${name}.dead`, jobs);
  };
  const storedIds = async (name: string): Promise<string> => {
    const consumer = kafka.consumer({ topics: `${name}.dead`, from: "earliest", until: "end" });
    let ids = "";
    for await (const { headers } of consumer) ids += headers["samsa.job.id"];
    return ids;
  };
  await addDead("small", 100_000);
  assert.doesNotMatch(JSON.stringify(await call("discard", "small", "4")), /Warning/);
  assert.equal(await storedIds("small"), "012356789");

  await addDead("large", 600_000);
  assert.match(JSON.stringify(await call("discard", "large", "4")), /Warning: .* samsa queues purge large/);
  assert.equal(String((await call("purge", "large", "--dry-run")).output), "Would purge 1 marked job of large.\n");
  assert.equal(await storedIds("large"), "0123456789");
  assert.equal(String((await call("purge", "large")).output), "Purged 1 marked job of large.\n");
  assert.equal(await storedIds("large"), "012356789");
  assert.equal(String((await call("purge", "large")).output), "Purged 0 marked jobs of large.\n");
});

test("samsa queues adds, shows and cancels jobs with ids and pauses a queue, and samsa health knows why they wait", async (t) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const call = (...args: string[]) => callCommand({ brokers: node.bootstrapServers }, args);
  const queues = async (...args: string[]): Promise<string> => (await call("queues", ...args)).output.toString();
  const queueCodes = async (): Promise<string[]> => [
    ...new Set(
      (await call("health", "--json")).output.toString().match(/(?<="code": ?")(queue|pause|jobs|check)-[\w-]+/g),
    ),
  ];
  assert.equal(await queues("add", "hooks", "1", "--id", "a", "--group", "acme"), "a\n");
  await queues("add", "hooks", "2", "--id", "a", "--replace", "--priority", "-3");
  await queues("add", "hooks", "3", "--id", "b", "--group", "acme", "--delay-ms", "3600000");
  await queues("add", "hooks", "4", "--id", "c", "--group", "other");
  assert.equal(
    await queues("groups", "hooks"),
    "GROUP  PENDING  RUNNING  DELAYED\nacme         1        0        1\nother        1        0        0\n",
  );
  assert.match(await queues("show", "hooks", "a"), /^Id: a\nState: waiting\nGroup: acme\nAttempts: 0\nPriority: -3\n/);
  assert.match(await queues("show", "hooks", "a"), /\nValue: 2\n/);
  assert.match(
    JSON.stringify(await call("queues", "add", "hooks", "5", "--replace").catch(String)),
    /replace needs the id/,
  );
  assert.equal(await queues("cancel", "hooks", "c", "--dry-run"), "Would cancel the job c of hooks.\n");
  assert.equal(await queues("cancel", "hooks", "c"), "Cancelled the job c of hooks.\n");
  assert.match(JSON.stringify(await call("queues", "cancel", "hooks", "c", "d")), /it is cancelled.*has no job d/);
  assert.deepEqual(await queueCodes(), ["queue-without-workers"]);

  // Like a worker of 0.13, it reads only the plain jobs.
  const older = kafka.shareConsumer({ group: "hooks", topics: "hooks" });
  const reading = older.run(() => {});
  await t.waitFor(async () => assert.deepEqual(await queueCodes(), ["queue-without-scheduler"]), { timeout: 30_000 });
  const waited = await call("groups", "wait", "hooks", "--timeout", "1500").catch(String);
  assert.match(JSON.stringify(waited), /its scheduler still has 1 due job/);
  await assert.rejects(kafka.queue("hooks").pause({ timeoutMs: 500 }), { code: "TIMED_OUT" });
  await t.waitFor(async () => assert.deepEqual(await queueCodes(), ["pause-ignored"]), { timeout: 30_000 });
  await Promise.all([older.close(), reading]);

  assert.equal(await queues("pause", "hooks"), "Paused hooks. Running jobs continue.\n");
  assert.match(await queues(), /^QUEUE .*\nhooks +1 +1 +0 +0\nhooks is paused/);
  assert.deepEqual(await queueCodes(), ["queue-paused"]);
  assert.equal(await queues("resume", "hooks"), "Resumed hooks.\n");
  void kafka.queue<number>("hooks").work(({ value }) => ({ doubled: 2 * value }));
  await call("groups", "wait", "hooks");
  assert.match(await queues("show", "hooks", "a"), /State: completed\n.*Result: \{"doubled":4\}\n/s);
  assert.deepEqual(await queueCodes(), []);
  const plain = (await queues("add", "hooks", "5")).trim();
  for (const action of ["show", "cancel"])
    assert.match(
      JSON.stringify(await call("queues", action, "hooks", plain)),
      /the id of a plain job.*add it with --id/,
    );
});
