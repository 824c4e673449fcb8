/** The logs, groups, transactions, users and queues that each release has stored with default settings continue. */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { openStoredNode, readValues, releasesSince, type StoredNode } from "../testing/stored-releases.ts";

type Check = (stored: StoredNode, context: TestContext) => Promise<void>;

const waiting = { timeout: 60_000 };

const checkMetadata: Check = async ({ kafka }) => {
  const { topics, configs } = kafka.admin();
  assert(!(await topics.list()).some(({ name }) => name === "obsolete"));
  assert.equal((await topics.describe(["events"]))[0]?.partitions?.length, 2);
  const described = await configs.describe(["events", "settings"].map((name) => ({ type: "topic", name })));
  assert.partialDeepStrictEqual(described, [
    { configs: [{ name: "segment.ms", value: "86400000" }] },
    { configs: [{ name: "cleanup.policy", value: "compact" }] },
  ]);
  await topics.create([{ name: "obsolete" }]);
  await kafka.producer().send("obsolete", { value: "new" });
  assert.deepEqual(await readValues(kafka, "obsolete"), ["new"]);
};

const checkLogs: Check = async ({ kafka }) => {
  const timestampOf = (day: number): number => Date.UTC(2024, 2, 1 + day);
  const event = { key: "key 6", value: "event 6", headers: { day: "6" }, timestamp: timestampOf(6) };
  await kafka.producer().send("events", { ...event, partition: 0 });
  const read = async (from: "earliest" | number): Promise<unknown[]> => {
    const records: unknown[] = [];
    for await (const each of kafka.consumer({ topics: "events", from, until: "end" }))
      records.push([each.offset, `${each.key}`, `${each.value}`, `${each.headers.day}`, each.timestamp]);
    return records;
  };
  const expected = [1, 2, 3, 4, 5, 6].map((day) => [day, `key ${day}`, `event ${day}`, `${day}`, timestampOf(day)]);
  assert.deepEqual(await read("earliest"), expected);
  assert.deepEqual(await read(timestampOf(3)), expected.slice(2));
  await using settings = await kafka.table("settings", { key: text, value: text });
  assert.deepEqual([...settings.rows], [["size", "large"]]);
};

const checkGroup: Check = async ({ kafka }, context) => {
  await kafka.producer().send("invoices", { value: "fourth" });
  const values: string[] = [];
  for await (const { value } of kafka.consumer({
    group: "billing",
    topics: "invoices",
    from: "earliest",
    until: "end",
  }))
    values.push(`${value}`);
  assert.deepEqual(values, ["third", "fourth"]);
  const readOffsets = () => kafka.admin().groups.offsets("billing");
  await context.waitFor(async () => assert.partialDeepStrictEqual(await readOffsets(), [{ offset: 4 }]), waiting);
};

const checkTransactions: Check = async ({ kafka }, context) => {
  assert.partialDeepStrictEqual(await kafka.admin().groups.offsets("bookkeeping"), [{ topic: "invoices", offset: 1 }]);
  const producer = kafka.producer({ transactionalId: "bookkeeper" });
  await producer.transaction(async (transaction) => void (await transaction.send("ledger", { value: "new" })));
  await context.waitFor(async () => assert.deepEqual(await readValues(kafka, "ledger"), ["committed", "new"]), waiting);
};

const checkShareGroup: Check = async ({ kafka }) => {
  await kafka.producer().send("pictures", { value: "new" });
  const values: string[] = [];
  for await (const { value } of kafka.shareConsumer({ group: "resizing", topics: "pictures", value: text })) {
    values.push(value);
    if (value === "new") break;
  }
  assert.deepEqual(values, ["released", "new"]);
};

const checkRemoteStorage: Check = async ({ kafka, folder }) => {
  const segments = readdirSync(join(folder, "data/history-0")).filter((name) => name.endsWith(".log"));
  assert(Math.min(...segments.map((name) => Number.parseInt(name, 10))) >= 2, "The first segments are local.");
  await kafka.producer().send("history", { value: "new" });
  assert.deepEqual(await readValues(kafka, "history"), ["oldest", "older", "newest", "new"]);
};

const checkQueue: Check = async ({ kafka }, context) => {
  const mails = kafka.queue<string>("mails");
  assert.deepEqual(await mails.counts(), { pending: 1, delayed: 1, dead: 1 });
  await mails.add("new");
  assert.equal(await mails.redrive(), 1);
  const jobs: string[] = [];
  void mails.work(({ value }) => jobs.push(value));
  await context.waitFor(() => assert.deepEqual(jobs.sort(), ["dead", "delayed", "new", "pending"]), waiting);
};

const checks: readonly (readonly [firstRelease: string, title: string, check: Check])[] = [
  ["0.1", "topics keep their partitions and settings, and a deleted one stays deleted", checkMetadata],
  ["0.1", "a log with several segments keeps its start, its records and their times", checkLogs],
  ["0.2", "a group continues at its offset", checkGroup],
  ["0.2", "only the committed transaction is read, and its producer continues", checkTransactions],
  ["0.3", "a share group gets only the record that it has released", checkShareGroup],
  ["0.4", "a topic is read from remote storage", checkRemoteStorage],
  ["0.12", "a queue runs its pending, delayed and dead job, but not the finished one", checkQueue],
];

for (const release of releasesSince("0.1"))
  test(`a node continues in the directory of ${release}`, async (context) => {
    await using stored = await openStoredNode(`defaults/${release}`);
    for (const [first, title, check] of checks)
      if (releasesSince(first).includes(release)) await context.test(title, (inner) => check(stored, inner));
  });

for (const release of releasesSince("0.3"))
  test(`a user of ${release} logs in, and may write only what its ACLs allow`, async () => {
    await using stored = await openStoredNode(`defaults/${release}`, {
      users: { admin: "admin-secret" },
      properties: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:admin;User:ANONYMOUS",
      },
    });
    const sasl = { mechanism: "SCRAM-SHA-512", username: "shop", password: "shop-secret" } as const;
    const sendAsShop = async (topic: string): Promise<void> => {
      await using shop = new Kafka({ brokers: stored.node.bootstrapServers, sasl, logger: silentLogger });
      await shop.producer().send(topic, { value: "from the shop" });
    };
    await sendAsShop("events");
    assert((await readValues(stored.kafka, "events")).includes("from the shop"));
    await stored.kafka.admin().topics.create([{ name: "evidence" }]);
    for (const topic of ["evidence", "invoices"])
      await assert.rejects(sendAsShop(topic), { code: "TOPIC_AUTHORIZATION_FAILED" });
  });
