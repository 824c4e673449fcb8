/** The tasks of own connectors: large records, and batches that have the wrong form. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { ReplacedLogDetector } from "@samsa/client/internals";
import { parseExactJson } from "@samsa/values";
import { type RunningNode, startNode } from "samsa";
import { type SourceBatch, type SourceRecord, sink, source } from "../connector/index.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";
import { customTransformPlugin, transform } from "../transforms/custom-transform.ts";
import { sinkBatchBytesMax } from "./sink-task.ts";
import { sourceQueueBytesMax } from "./source-queue.ts";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

const once = (batch: unknown) =>
  source({
    config: { topic: "string" },
    async *read({ offset }) {
      if (offset === undefined) yield batch as SourceBatch;
    },
  });

/** Resolves with the trace if the task fails before it has written so many records. */
async function outcomeOf({ worker, kafka }: TestWorker, name: string, count: number): Promise<string | undefined> {
  const trace = () => worker.storage.statuses.tasks(name).get(0)?.trace;
  await waitUntil(kafka, () => trace() !== undefined || worker.counts(name)[0]?.records === count);
  return trace();
}

test("a source batch larger than the producer's buffer is committed, and reaches a sink in smaller batches", async () => {
  const value = { value: Buffer.alloc(100_000, "x") };
  const sizes: number[] = [];
  const connectors = {
    pages: once({ records: Array.from({ length: 1200 }, () => ({ value })), offset: {} }),
    sizes: sink({ config: {}, write: (records) => void sizes.push(records.length * value.value.length) }),
  };
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  const { worker, kafka } = opened;
  // The broker compresses, so that one fetch returns many times the limit.
  const compressed = { "topic.creation.default.compression.type": "zstd" };
  await worker.configure("pages", { "connector.class": "pages", topic: "pages", ...compressed });
  assert.equal(await outcomeOf(opened, "pages", 1200), undefined);
  await worker.configure("sizes", { "connector.class": "sizes", topics: "pages", "value.converter": "bytes" });
  await waitUntil(kafka, () => worker.counts("sizes")[0]?.records === 1200);
  assert.equal(Math.max(...sizes), Math.ceil(sinkBatchBytesMax / 100_000) * 100_000);
  for (const name of worker.names) await worker.delete(name);
});

test("a source task reads only a limited number of bytes ahead of Kafka, and stores each offset as the source yielded it", async () => {
  const value = { value: { row: { body: "x".repeat(500_000) } } };
  let aheadMax = 0;
  const rows = source({
    config: { topic: "string" },
    async *read() {
      const offset = { count: 0 };
      let stored = 0;
      const onStored = (): void => void stored++;
      while (++offset.count <= 80) {
        aheadMax = Math.max(aheadMax, offset.count - stored);
        yield { records: [{ value, onStored }], offset };
      }
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { rows } });
  const { worker } = opened;
  await worker.configure("rows", { "connector.class": "rows", topic: "rows" });
  assert.equal(await outcomeOf(opened, "rows", 80), undefined);
  assert.equal(aheadMax, Math.ceil(sourceQueueBytesMax / 500_000));
  await worker.storage.ofSources.caughtUp();
  assert.deepEqual(worker.storage.ofSources.offsets.get("rows", {}), { count: 80 });
  await worker.delete("rows");
});

test("a custom source can reuse its list of records, its values, its partition and its offset after it has yielded them", async () => {
  const committed: string[] = [];
  const reusing = source({
    config: { topic: "string" },
    async *read({ onCommitted }) {
      onCommitted((offset, partition) => committed.push(JSON.stringify([partition, offset])));
      const [row, key, partition, offset] = [{ shop: 0 }, Buffer.alloc(1), { shop: 0 }, { count: 0 }];
      const records: SourceRecord[] = [];
      for (const shop of [1, 2, 3]) {
        row.shop = partition.shop = offset.count = shop;
        key.write(String(shop));
        records.push({ key: { value: key }, value: { value: { row } } });
        yield { records, partition, offset };
        records.length = 0;
      }
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { reusing } });
  const { worker, kafka } = opened;
  await worker.configure("reusing", { "connector.class": "reusing", topic: "reusing" });
  await waitUntil(kafka, () => committed.length === 3);
  assert.equal(worker.counts("reusing")[0]?.records, 3);
  const shops = [1, 2, 3];
  assert.deepEqual(
    await opened.read("reusing", 3),
    shops.map((shop) => ({ key: String(shop), value: JSON.stringify({ row: { shop } }) })),
  );
  assert.deepEqual(
    committed,
    shops.map((shop) => JSON.stringify([{ shop }, { count: shop }])),
  );
  await worker.storage.ofSources.caughtUp();
  assert.deepEqual(
    shops.map((shop) => worker.storage.offsets.get("reusing", { shop })?.count),
    shops,
  );
  await worker.delete("reusing");
});

test("a custom source's record keeps the members that its class defines, and its ArrayBuffer can be reused", async () => {
  const stored: number[] = [];
  const bytes = new Uint8Array(1);
  class Reading implements SourceRecord {
    readonly value = { value: bytes.buffer };
    get topic(): string {
      return "readings";
    }
    get parsed(): never {
      throw new Error("The worker has no use for this getter.");
    }
    readonly #stored = stored;
    onStored(offset: number): void {
      this.#stored.push(offset);
    }
  }
  const classes = source({
    config: { topic: "string" },
    async *read() {
      for (const count of [1, 2]) {
        bytes[0] = count;
        yield { records: [new Reading()], offset: { count } };
      }
      bytes[0] = 0;
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { classes } });
  const { worker, kafka } = opened;
  await worker.configure("classes", { "connector.class": "classes", topic: "other" });
  await waitUntil(kafka, () => worker.counts("classes")[0]?.records === 2);
  assert.equal(stored.length, 2);
  assert.deepEqual(
    (await opened.read("readings", 2)).map(({ value }) => value),
    ['"AQ=="', '"Ag=="'],
  );
  await worker.delete("classes");
});

test("a custom source's value keeps the toJSON of its class, and a circular value is a bad record", async () => {
  class Tags extends Set<string> {
    toJSON = () => [...this].join();
  }
  const circular: Record<string, unknown> = {};
  circular.self = circular;
  const values = [circular, { tags: new Tags(["a", "b"]), big: parseExactJson("0.10000000000000000001") }];
  const odd = once({ records: values.map((value) => ({ value: { value } })), offset: {} });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { odd } });
  await opened.worker.configure("odd", { "connector.class": "odd", topic: "odd", "errors.tolerance": "all" });
  assert.equal((await opened.read("odd", 1))[0]?.value, '{"tags":"a,b","big":0.10000000000000000001}');
  await opened.worker.delete("odd");
});

test("a source's record above 1 MB is limited only by the topic's max.message.bytes, and the error names that config", async () => {
  const large = once({ records: [{ value: { value: "x".repeat(1_500_000) } }], offset: {} });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { large } });
  const { worker } = opened;
  await worker.configure("refused", { "connector.class": "large", topic: "small" });
  const advice = /1500000 bytes.*samsa configs alter topic small max\.message\.bytes=2097152/;
  assert.match((await outcomeOf(opened, "refused", 1)) ?? "", advice);
  const limit = { "topic.creation.default.max.message.bytes": "2097152" };
  await worker.configure("allowed", { "connector.class": "large", topic: "large", ...limit });
  assert.equal(await outcomeOf(opened, "allowed", 1), undefined);
  for (const name of worker.names) await worker.delete(name);
});

test("a source task fails with a hint if it yields a bare value or an offset that is not JSON", async () => {
  const record = { value: { value: 1 } };
  const wrong: Readonly<Record<string, readonly [batch: object, advice: RegExp]>> = {
    object: [{ records: [{ value: { id: 1 } }], offset: {} }, /value is not wrapped/],
    bytes: [{ records: [{ value: Buffer.alloc(0) }], offset: {} }, /value is not wrapped/],
    key: [{ records: [{ ...record, key: "a" }], offset: {} }, /key is not wrapped/],
    bigint: [{ records: [record], offset: { id: 1n } }, /offset is not a JSON object.*bigint/],
    map: [{ records: [record], offset: { files: new Map([["a", 1]]) } }, /offset is not a JSON object.*Map/],
    missing: [{ records: [record] }, /offset is not a JSON object/],
    partition: [{ records: [record], offset: {}, partition: { id: 1n } }, /partition is not a JSON object/],
  };
  const connectors = Object.fromEntries(Object.entries(wrong).map(([name, [batch]]) => [name, once(batch)]));
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  for (const [name, [, advice]] of Object.entries(wrong)) {
    await opened.worker.configure(name, { "connector.class": name, topic: "wrong", "errors.tolerance": "all" });
    assert.match((await outcomeOf(opened, name, 1)) ?? "", advice);
    await opened.reaches(name, "FAILED", 0);
    await opened.worker.delete(name);
  }
});

test("a sink's onRevoked is called when partitions are revoked, and a sink with the removed `left` fails", async () => {
  const revoked = new Set<string>();
  const connectors = {
    single: once({ records: [{ value: { value: 1 } }], offset: {} }),
    current: sink({ config: {}, open: () => ({ write() {}, onRevoked: () => void revoked.add("current") }) }),
    removed: sink({ config: {}, open: () => ({ write() {}, left() {} }) }),
  };
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  const { worker, kafka } = opened;
  await worker.configure("single", { "connector.class": "single", topic: "single" });
  assert.equal(await outcomeOf(opened, "single", 1), undefined);
  await worker.configure("current", { "connector.class": "current", topics: "single" });
  assert.equal(await outcomeOf(opened, "current", 1), undefined);
  await worker.delete("current");
  await waitUntil(kafka, () => revoked.has("current"));
  await worker.configure("removed", { "connector.class": "removed", topics: "single" });
  assert.match(String(await outcomeOf(opened, "removed", 1)), /left of a sink was removed\. Rename it to onRevoked/);
  await worker.delete("removed");
  await worker.delete("single");
});

test("a Set that a custom transform returns reaches the sink as an array", async () => {
  const values: unknown[] = [];
  const connectors = {
    tagged: once({ records: [{ value: { value: { tags: new Set(["a"]) } } }], offset: {} }),
    tags: sink({ config: {}, write: (records) => void values.push(...records.map(({ value }) => value.value)) }),
  };
  const wrap = transform((record) => ({ ...record, value: { value: new Set([record.value.value]) } }));
  const transforms = [customTransformPlugin("wrap", wrap)];
  await using opened = await openTestWorker(node.bootstrapServers, { connectors, transforms });
  const { worker } = opened;
  await worker.configure("tagged", { "connector.class": "tagged", topic: "tagged" });
  assert.equal(await outcomeOf(opened, "tagged", 1), undefined);
  const wrapped = { transforms: "it", "transforms.it.type": "wrap" };
  await worker.configure("tags", { "connector.class": "tags", topics: "tagged", ...wrapped });
  assert.equal(await outcomeOf(opened, "tags", 1), undefined);
  assert.deepEqual(values, [[{ tags: ["a"] }]]);
  for (const name of worker.names) await worker.delete(name);
});

test("a sink's status names what the header converter leaves out", async () => {
  const header = { key: "place", value: { schema: { type: "struct", fields: [] }, payload: { city: "Oslo" } } };
  const connectors = {
    placed: once({ records: [{ value: { value: "a" }, headers: [header] }], offset: {} }),
    places: sink({ config: {}, write: () => {} }),
  };
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  const { worker, kafka } = opened;
  await worker.configure("placed", { "connector.class": "placed", topic: "placed" });
  assert.equal(await outcomeOf(opened, "placed", 1), undefined);
  await worker.configure("places", { "connector.class": "places", topics: "placed", "header.converter": "json" });
  await waitUntil(kafka, () => /such as city/.test(worker.storage.statuses.tasks("places").get(0)?.trace ?? ""));
  for (const name of worker.names) await worker.delete(name);
});

test("a sink continues if a broker without fetch sessions has changed the last batch", async (context) => {
  const { prototype } = ReplacedLogDetector;
  const { findErrors, expect } = prototype;
  function withoutSession(this: ReplacedLogDetector, ...[response, session]: Parameters<typeof findErrors>) {
    for (const { topic, topicId } of response.responses) {
      const requested = session.find(topic, topicId, 0);
      if (requested?.offset === 1) expect.call(this, requested.state, 1, 0);
    }
    const renewed = { identity: {}, find: session.find.bind(session) } as unknown as typeof session;
    return findErrors.call(this, { ...response, sessionId: 0 }, renewed);
  }
  const connectors = { changed: sink({ config: {}, write() {} }) };
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  const { worker, kafka } = opened;
  await kafka.admin().topics.create([{ name: "changed", partitions: 1 }]);
  await using producer = kafka.producer();
  await producer.send("changed", { value: "1" });
  context.mock.method(prototype, "findErrors", withoutSession);
  await worker.configure("changed", { "connector.class": "changed", topics: "changed" });
  assert.equal(await outcomeOf(opened, "changed", 1), undefined);
  await producer.send("changed", { value: "2" });
  await waitUntil(kafka, () => worker.counts("changed")[0]?.records === 2);
  await worker.delete("changed");
});
