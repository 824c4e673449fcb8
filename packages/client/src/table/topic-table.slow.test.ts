/** Tables against a node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { bytes, json, Kafka, silentLogger, text } from "../index.ts";
import { alterResponses } from "../testing/altered-responses.ts";

let node: RunningNode;
before(async () => {
  node = await startNode({
    topics: { products: 3, sales: 2, late: 2, grown: 1 },
    properties: { "log.retention.ms": "-1" },
  });
});
after(() => node?.stop());

const connect = (): Kafka => new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
const joined = { value: text, initial: () => "", evolve: (row: string, value: string) => row + value };

test("a table has the last value of each key, and changes() yields updates and deletions", async () => {
  await using kafka = connect();
  const producer = kafka.producer();
  await producer.send(
    "products",
    [..."aab"].map((key, index) => ({ key, value: `${index}` })),
  );
  const table = await kafka.table("products", { value: json<number>() });
  assert.deepEqual(Object.fromEntries(table.rows), { a: 1, b: 2 });
  const changes = table.changes();
  await table.reached(
    await producer.send(
      "products",
      [..."34"].map((value) => ({ key: "a", value })),
    ),
  );
  assert.deepEqual((await changes.next()).value, { key: "a", row: 4 });
  await producer.send("products", { key: "b", value: null });
  assert.deepEqual((await changes.next()).value, { key: "b", row: undefined });
  await kafka.close();
  assert.equal((await changes.next()).done, true);
  await assert.rejects(table.caughtUp(), { code: "CLOSED" });
});

test("a fold by another key has committed records and no aborted ones", async () => {
  await using kafka = connect();
  const value = json<{ item: string; count: number }>();
  const producer = kafka.producer({ value, transactionalId: "sales" });
  const table = await kafka.table("sales", {
    value,
    by: ({ item }) => item,
    initial: () => 0,
    evolve: (sum, { count }) => sum + count,
  });
  for (const count of [1, 10, 100])
    await producer
      .transaction(async (transaction) => {
        await transaction.send("sales", { value: { item: "book", count } });
        assert.notEqual(count, 10);
      })
      .catch(() => {});
  await table.caughtUp();
  assert.deepEqual([...table.rows], [["book", 101]]);
});

test("caughtUp and reached wait for one delayed partition, and their timeout names it", async (t) => {
  await using kafka = connect();
  let isDelayed = true;
  alterResponses(kafka, {
    Fetch({ responses }) {
      for (const each of responses[0]?.partitions ?? [])
        if (isDelayed && each.partitionIndex === 1) each.records = Buffer.alloc(0);
    },
  });
  const table = await kafka.table("late", { value: text });
  const sent = await kafka.producer().send(
    "late",
    [0, 1].map((partition) => ({ partition, key: `${partition}`, value: "x" })),
  );
  await t.waitFor(() => assert.deepEqual([table.rows.size, table.lag().map(({ records }) => records)], [1, [0, 1]]), {
    timeout: 30_000,
  });
  const size = table.caughtUp().then(() => table.rows.size);
  await assert.rejects(table.reached(sent, { timeoutMs: 100 }), /behind in late-1 by 1$/);
  await assert.rejects(table.caughtUp({ signal: AbortSignal.timeout(20) }), { code: "ABORTED" });
  isDelayed = false;
  assert.equal(await size, 2);
});

test("keys that are objects or bytes are found by their content, in a topic that is created later", async () => {
  await using kafka = connect();
  const objects = await kafka.table("keys", { ...joined, key: json<{ a: number; b: number }>() });
  await objects.reached(
    await kafka.producer().send(
      "keys",
      ['{"a":1,"b":2}', '{"b": 2, "a": 1}'].map((key) => ({ key, value: "x" })),
    ),
  );
  assert.equal(objects.rows.get({ a: 1, b: 2 }), "xx");
  const raw = await kafka.table("keys", { key: bytes });
  assert.equal(raw.rows.get(new TextEncoder().encode('{"a":1,"b":2}'))?.buffer.byteLength, 1);
});

test("a table follows a new partition, and starts again when its topic is recreated", async () => {
  await using kafka = connect();
  const { topics } = kafka.admin();
  const table = await kafka.table("grown", joined);
  const write = async (key: string, partition: number): Promise<void> => {
    await using writer = connect();
    await writer.producer().send("grown", { key, value: "x", partition });
    await table.caughtUp();
    assert.deepEqual([...table.rows], [[key, "x"]]);
  };
  await topics.addPartitions([{ name: "grown", partitions: 2 }]);
  await write("old", 1);
  await topics.delete(["grown"]);
  await topics.create([{ name: "grown", partitions: 2 }]);
  await write("new", 1);
});

test("asOfMs stops each key at its first later record, and refuses a compacted topic", async () => {
  await using kafka = connect();
  const asOfMs = Date.now();
  await kafka.producer().send(
    "times",
    [0, 1, -1].map((ms) => ({ key: "a", value: `${ms}`, timestamp: asOfMs + ms })),
  );
  assert.deepEqual([...(await kafka.table("times", { ...joined, asOfMs })).rows], [["a", "0"]]);
  await kafka.admin().topics.create([{ name: "compacted", configs: { "cleanup.policy": "compact" } }]);
  await assert.rejects(kafka.table("compacted", { asOfMs }), /is compacted/);
});

test("a bad record fails a table, unless onBadRecord skips it", async () => {
  await using kafka = connect();
  const strict = await kafka.table("bad", { value: json() });
  const sent = await kafka.producer().send(
    "bad",
    [..."1{2"].map((value) => ({ key: "a", value })),
  );
  await assert.rejects(strict.reached(sent), /offset 1 of bad-0/);
  assert.throws(() => strict.rows, { code: "BAD_VALUE" });
  const skipped: number[] = [];
  const lenient = await kafka.table("bad", { value: json(), onBadRecord: ({ offset }) => skipped.push(offset) });
  assert.deepEqual([lenient.rows.get("a"), skipped], [2, [1]]);
});

test("a table loads if a later record replaces each bad one, but a fold needs all records", async () => {
  await using kafka = connect();
  const send = (key: string, value: string | null) => kafka.producer().send("replaced", { key, value, partition: 0 });
  const load = (options = {}) => kafka.table("replaced", { value: json(), allowExpiry: true, ...options });
  for (const [key, value] of ["a{", "b1", "b{", "c{", "a2"]) await send(key ?? "", value ?? "");
  await send("c", null);
  await assert.rejects(load(), /offset 2 of replaced-0/);
  await send("b", "3");
  assert.deepEqual(Object.fromEntries((await load()).rows), { a: 2, b: 3 });
  await assert.rejects(load({ initial: () => 0, evolve: (count: number) => count + 1 }), /offset 0 of replaced-0/);
});

test("bytesMax limits a row that grows, but not replaced values", async () => {
  await using kafka = connect();
  await kafka.producer().send("large", Array(200).fill({ key: "a", value: "x".repeat(100) }));
  assert.equal((await kafka.table("large", { bytesMax: 10_000 })).rows.size, 1);
  await assert.rejects(kafka.table("large", { ...joined, bytesMax: 10_000, onBadRecord: "skip" }), /bytesMax.*streams/);
});

test("a loaded table retries a type that cannot get its schema", async () => {
  await using kafka = connect();
  let tries = 0;
  const value = { ...text, prepare: async () => assert.ok(++tries > 1), decode: () => `${tries}` };
  const table = await kafka.table("schemas", { value });
  await table.reached(await kafka.producer().send("schemas", { key: "a", value: "x" }));
  assert.equal(table.rows.get("a"), "2");
});
