/** `samsa/client` in a web page: it writes, reads and is a member of groups, together with members in Node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bundlers } from "./app-of-client.ts";
import { openPagesWithClient } from "./pages-with-client.ts";

const { kafka, openPage } = await openPagesWithClient();

for (const bundler of bundlers) {
  test(`a web page produces and consumes with the client bundled by ${bundler}`, async () => {
    const topic = `${bundler.replace(" ", "-")}-orders`;
    await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
    for (const compression of ["none", "gzip", "snappy", "lz4", "zstd"] as const)
      await kafka.producer({ compression }).send(topic, { value: compression.repeat(50), partition: 0 });
    const page = await openPage(bundler);
    const values = await page.evaluate(async (name) => {
      const { text } = client;
      const producer = kafkaOfPage.producer({ value: text });
      const [first, second] = await producer.send(name, [
        { value: "from a page", partition: 0 },
        { value: "zürich ✓", partition: 0 },
      ]);
      const read: string[] = [];
      for await (const { value, offset } of kafkaOfPage.consumer({ topics: name, from: "earliest", value: text })) {
        read.push(value);
        if (offset === second?.offset) break;
      }
      await kafkaOfPage.close();
      return { offsets: [first?.offset, second?.offset], read: read.map((value) => value.slice(0, 11)) };
    }, topic);
    assert.deepEqual(values, {
      offsets: [5, 6],
      read: ["nonenonenon", "gzipgzipgzi", "snappysnapp", "lz4lz4lz4lz", "zstdzstdzst", "from a page", "zürich ✓"],
    });
    await page.close();
  });
}

test("the timers of a web page fire between the synchronous handlers of a backlog", async () => {
  await kafka.producer().send(
    "backlog",
    Array.from({ length: 50 }, () => ({ value: "work" })),
  );
  const page = await openPage("vite");
  const handlersInRowMax = await page.evaluate(async () => {
    const counts = [0];
    setInterval(() => counts.push(0), 1);
    await kafkaOfPage.consumer({ topics: "backlog", from: "earliest", until: "end" }).run(() => {
      for (const endMs = performance.now() + 10; performance.now() < endMs;);
      counts.push((counts.pop() ?? 0) + 1);
    });
    await kafkaOfPage.close();
    return Math.max(...counts);
  });
  assert.equal(handlersInRowMax, 1);
  await page.close();
});

test("a table in a web page loads its topic, and reads the page's own write", async () => {
  await kafka.admin().topics.create([{ name: "stock", configs: { "retention.ms": "-1" } }]);
  await kafka.producer().send("stock", { key: "apples", value: "1" });
  const page = await openPage("vite");
  const count = await page.evaluate(async () => {
    const options = { key: client.bytes, value: client.json<number>(), initial: () => 0 };
    const stock = await kafkaOfPage.table("stock", { ...options, evolve: (sum, value) => sum + value });
    await stock.reached(await kafkaOfPage.producer().send("stock", { key: "apples", value: "2" }));
    await kafkaOfPage.close();
    return stock.rows.get(new TextEncoder().encode("apples"));
  });
  assert.equal(count, 3);
  await page.close();
});

test("a web page and a Node program share a group's partitions, and the page can close its consumer while iterating", async () => {
  const topic = "shared-orders";
  await kafka.admin().topics.create([{ name: topic, partitions: 4 }]);
  const page = await openPage("vite");
  const readByPage = page.evaluate(async (name) => {
    const { text } = client;
    const read: string[] = [];
    const consumer = kafkaOfPage.consumer({ topics: name, group: "shop", from: "earliest", value: text });
    let closedMs = 0;
    let ends = 0;
    for await (const { value } of consumer) {
      if (value !== "end") read.push(value);
      else ends++;
      if (ends < 2) continue;
      await new Promise((resolve) => setTimeout(resolve, 1));
      const startedMs = performance.now();
      await consumer.close();
      closedMs = performance.now() - startedMs;
    }
    return { read, closedMs };
  }, topic);
  const ofNode = kafka.consumer({ topics: topic, group: "shop", from: "earliest" });
  const readByNode: string[] = [];
  const reading = (async () => {
    for await (const { value } of ofNode) readByNode.push(String(value));
  })();
  const members = async (): Promise<number> => {
    const [group] = await kafka.admin().groups.describe(["shop"]);
    return group?.members?.filter(({ partitions }) => partitions.length === 2).length ?? 0;
  };
  while ((await members()) < 2);
  const producer = kafka.producer();
  const sent = Array.from({ length: 40 }, (_, index) => `order ${index}`);
  for (const [index, value] of sent.entries()) producer.send(topic, { value, partition: index % 4 });
  await producer.flush();
  for (let partition = 0; partition < 4; partition++) await producer.send(topic, { value: "end", partition });
  const { read, closedMs } = await readByPage;
  assert.equal(read.length, 20);
  assert(closedMs < 2000, `closing took ${closedMs} ms`);
  while (!sent.every((value) => read.includes(value) || readByNode.includes(value)))
    await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(
    [...read, ...readByNode.filter((value) => value !== "end")].toSorted(),
    sent.toSorted(),
    "each record once",
  );
  await ofNode.close();
  await reading;
  await page.close();
});

test("a consumer's run in a web page retries a handler", async () => {
  const topic = "handled-orders";
  await kafka.producer().send(topic, { value: "paid" });
  const page = await openPage("vite");
  const attempts = await page.evaluate(async (name) => {
    const consumer = kafkaOfPage.consumer({ topics: name, from: "earliest", until: "end" });
    let count = 0;
    await consumer.run(
      () => {
        if (++count === 1) throw new Error("not yet");
      },
      { attempts: 2, backoffMs: 1 },
    );
    return count;
  }, topic);
  assert.equal(attempts, 2);
  await page.close();
});

test("transactions and share groups work in a web page, and a nested transaction is refused", async () => {
  const topic = "paid-orders";
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  const page = await openPage("vite");
  const outcome = await page.evaluate(async (name) => {
    const { text } = client;
    const producer = kafkaOfPage.producer({ transactionalId: "page" });
    const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
    await producer.transaction(async (transaction) => void transaction.send(name, { value: "paid" }));
    const nested = await producer
      .transaction(async (transaction) => {
        transaction.send(name, { value: "aborted" });
        await sleep(5);
        return producer.transaction(async () => "never");
      })
      .catch((error: { readonly code: string }) => error.code);
    const beside = await Promise.all([
      producer.transaction(async () => sleep(20).then(() => 1)),
      producer.transaction(async () => 2),
    ]);
    await producer.close();
    const read: string[] = [];
    for await (const record of kafkaOfPage.consumer({ topics: name, from: "earliest", value: text })) {
      read.push(record.value);
      break;
    }
    const consumer = kafkaOfPage.shareConsumer({ topics: name, group: "queue", value: text });
    const others = kafkaOfPage.producer();
    const sending = setInterval(() => others.send(name, { value: "queued" }), 100);
    for await (const record of consumer) {
      read.push(record.value);
      if (record.value !== "queued") continue;
      clearInterval(sending);
      await consumer.close();
    }
    return { nested, beside, read };
  }, topic);
  assert.deepEqual(outcome, { nested: "INVALID_TXN_STATE", beside: [1, 2], read: ["paid", "paid", "queued"] });
  await page.close();
});

test("in a browser without V8 stack traces, neither a nested transaction nor a close inside a consumer's loop deadlocks", async () => {
  const topic = "unknown-callers";
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  await kafka.producer().send(topic, { value: "1" });
  const page = await openPage("vite");
  const outcome = await page.evaluate(async (name) => {
    for (const property of ["captureStackTrace", "prepareStackTrace", "stackTraceLimit"])
      Object.defineProperty(Error, property, { value: undefined, writable: false });
    const startedMs = performance.now();
    const consumer = kafkaOfPage.consumer({ topics: name, group: "unknown", from: "earliest" });
    for await (const _ of consumer) {
      await new Promise((resolve) => setTimeout(resolve, 1));
      await consumer.close();
    }
    const closedMs = performance.now() - startedMs;
    const producer = kafkaOfPage.producer({ transactionalId: "unknown", transactionTimeoutMs: 1000 });
    const nested = await producer
      .transaction(async () => {
        await new Promise((resolve) => setTimeout(resolve, 1));
        return producer.transaction(async () => "never");
      })
      .catch((error: { readonly code: string }) => error.code);
    return { closedMs, nested };
  }, topic);
  assert(outcome.closedMs < 10_000, `it took ${outcome.closedMs} ms`);
  assert.equal(outcome.nested, "INVALID_TXN_STATE");
  await page.close();
});

test("a plain broker address is rejected at once in a web page, and the error mentions the gateway", async () => {
  const page = await openPage("vite");
  const refusal = await page.evaluate(async () => {
    const startedMs = performance.now();
    const direct = new client.Kafka({ brokers: "localhost:9092" });
    const error = await direct.producer().send("orders", { value: "1" }).then(String, String);
    return { error, ms: performance.now() - startedMs };
  });
  assert.match(refusal.error, /web pages cannot open TCP connections.* gateway/);
  assert(refusal.ms < 5000, `it took ${refusal.ms} ms`);
  await page.close();
});
