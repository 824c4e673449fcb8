/** Tables of views against a node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { json, Kafka, silentLogger } from "../index.ts";
import { readStep } from "../progress/read-step.ts";
import { createWrittenView } from "../progress/testing/written-view.ts";
import { ViewSteps } from "../progress/view-steps.ts";
import { alterResponses } from "../testing/altered-responses.ts";

const node = await startNode({
  properties: {
    "log.retention.ms": "-1",
    "log.cleaner.backoff.ms": "50",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
  },
});
after(() => node.stop());

const connect = (): Kafka => new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
const value = json<number>();
const patience = { timeout: 30_000 };

async function collect<Item>(items: AsyncIterable<Item>, arrived?: () => void): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) {
    all.push(item);
    arrived?.();
  }
  return all;
}

test("a table that opens before a view's first step shows only whole steps, and evolve gets every record", async () => {
  await using kafka = connect();
  const view = await createWrittenView(kafka, "bank");
  const table = await kafka.table("bank", { value });
  const counts = await kafka.table("bank", {
    value,
    allowExpiry: true,
    by: () => "all",
    initial: () => 0,
    evolve: (count) => count + 1,
  });
  const totals = new Set<number>();
  const looping = collect(table.changes(), () => totals.add((table.rows.get("a") ?? 0) + (table.rows.get("b") ?? 0)));
  for (let step = 1; step <= 10; step++) {
    await view.commit("pending", [[0, "a", `${step}`]]);
    await view.commit("step", Array(1500).fill([1, "b", `${-step}`]));
  }
  await Promise.all([table.caughtUp(), counts.caughtUp()]);
  assert.deepEqual([table.rows.get("a"), counts.rows.get("all")], [10, 15_010]);
  await table.close();
  await looping;
  assert.deepEqual(totals, new Set([0]));
});

test("a table does not wait for records that no step will include, and follows a recreated view", async (t) => {
  await using kafka = connect();
  const view = await createWrittenView(kafka, "gone");
  await view.commit("step", [[0, "a", "1"]]);
  const table = await kafka.table("gone", { value });
  await table.reached(await kafka.producer().send("gone", { key: "foreign", value: "1" }));
  await view.commit("pending", [[0, "a", "2"]]);
  await assert.rejects(table.caughtUp({ timeoutMs: 200 }), { code: "TIMED_OUT" });
  assert.equal(table.rows.get("a"), 1);
  await kafka.admin().topics.delete([view.progressTopic]);
  await table.caughtUp();
  assert.equal(table.rows.get("a"), 2);

  await kafka.admin().topics.delete(["gone"]);
  const next = await createWrittenView(kafka, "gone");
  await next.commit("pending", [[0, "c", "3"]]);
  await t.waitFor(() => assert.equal(table.rows.size, 0), patience);
  await assert.rejects(table.caughtUp({ timeoutMs: 200 }), { code: "TIMED_OUT" });
  await next.commit("step", [[1, "d", "-3"]]);
  await table.caughtUp();
  assert.deepEqual(Object.fromEntries(table.rows), { c: 3, d: -3 });
});

test("the progress of another topic with the same name does not count", async () => {
  await using kafka = connect();
  const view = await createWrittenView(kafka, "restored");
  await view.commit("step", Array(9).fill([1, "a", "1"]));
  await kafka.admin().topics.delete(["restored"]);
  await kafka.admin().topics.create([{ name: "restored", partitions: 2 }]);
  const record = { partition: 1, key: "b", value: "1" };
  await kafka.producer({ transactionalId: "restore" }).transaction((each) => each.send("restored", record));
  assert.equal((await kafka.table("restored", { value, timeoutMs: 20_000 })).rows.size, 1);
});

test("readers skip a step from which compaction has removed a row", async (t) => {
  await using kafka = connect();
  const view = await createWrittenView(kafka, "cleaned");
  const set = { "segment.ms": "1", "min.cleanable.dirty.ratio": "0" };
  await kafka.admin().configs.alter([{ type: "topic", name: "cleaned", set }]);
  await view.commit("step", [
    [0, "kept", "0"],
    [0, "a", "1"],
    [1, "b", "-1"],
  ]);
  await t.waitFor(async () => {
    await view.commit("pending", [[0, "a", "2"]]);
    const records = await collect(
      kafka.consumer({ partitions: [{ topic: "cleaned", partition: 0, offset: 0 }], until: "end" }),
    );
    assert(records.every(({ offset }) => offset !== 1));
  }, patience);
  const steps = new ViewSteps(kafka, "cleaned", kafka.cluster.metadata.topics.get("cleaned")?.id ?? "");
  const options = { cluster: kafka.cluster, steps, signal: t.signal, recordsMax: 10, bytesMax: 1000 };
  const reading = collect(readStep([0, 0], [2, 1], options));
  const loading = kafka.table("cleaned", { value }).then(({ rows }) => Object.fromEntries(rows));
  await view.commit("step", [[1, "b", "-2"]]);
  const read = Object.fromEntries((await reading).flat().map((each) => [String(each.key), Number(each.value)]));
  for (const rows of [read, await loading]) assert.deepEqual(rows, { kept: 0, a: 2, b: -2 });
});

test("a table lists the topics once if its own has transactions, and otherwise never", async () => {
  await using writer = connect();
  await using kafka = connect();
  await writer.admin().topics.create(["plain", "unrelated"].map((name) => ({ name, partitions: 1 })));
  let listings = 0;
  alterResponses(kafka, {
    Metadata({ topics }) {
      listings += Number(topics.some(({ name }) => name === "unrelated"));
    },
  });
  const table = await kafka.table("plain");
  const record = { key: "a", value: "1" };
  await table.reached(await writer.producer().send("plain", record));
  assert.equal(listings, 0);
  const producer = writer.producer({ transactionalId: "plain" });
  for (let count = 0; count < 3; count++)
    await table.reached(await producer.transaction((each) => each.send("plain", record)));
  assert.equal(listings, 1);
});

test("a user who may not read the progress gets each record, and is denied no request", async () => {
  await using kafka = connect();
  const view = await createWrittenView(kafka, "guarded");
  await view.commit("pending", [[0, "a", "1"]]);
  const acl = {
    resourceType: "TOPIC",
    resourceName: view.progressTopic,
    principal: "User:*",
    operation: "DESCRIBE",
  } as const;
  assert.equal((await kafka.admin().acls.create([acl]))[0]?.error, undefined);
  const codes = new Set<number>();
  alterResponses(kafka, {
    Fetch({ responses }) {
      for (const { errorCode } of responses.flatMap(({ partitions }) => partitions)) codes.add(errorCode);
    },
  });
  assert.equal((await kafka.table("guarded", { value, timeoutMs: 20_000 })).rows.get("a"), 1);
  assert.deepEqual([...codes], [0]);
});
