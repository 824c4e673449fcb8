/** One row, one record, one topic or one connector that refuses or hangs: everything else continues. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Deadline, fetchOnce, iterateCompleteBatches } from "@samsa/client/internals";
import { type RunningNode, startNode } from "samsa";
import { RecordRefused, type SinkRecord, sink, source } from "../connector/index.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(async () => {
  // What still hangs would keep the process alive.
  end.resolve();
  await node.stop();
});

const end = Promise.withResolvers<void>();
const forever = end.promise;
const skipping = (letters: string) => ({
  "errors.tolerance": "all",
  "errors.deadletterqueue.topic.name": letters,
});

/** Yields the numbers below 10, each to the topic that `topicOf` returns. */
const numbers = (topicOf: (number: number) => string, contentOf = (number: number): unknown => number) =>
  source({
    config: {},
    async *read({ offset }) {
      if (offset !== undefined) return;
      const records = Array.from({ length: 10 }, (_, number) => ({
        topic: topicOf(number),
        value: { value: contentOf(number) },
        refused: number === 3 ? "3 has no response" : undefined,
      }));
      yield { records, offset: { done: true } };
    },
  });

async function lettersIn({ kafka }: TestWorker, topic: string, count: number) {
  const consumer = kafka.consumer({ topics: topic, from: "earliest" });
  const letters: { readonly value: string | undefined; readonly reason: string; readonly location: string }[] = [];
  for await (const { value, headers } of consumer) {
    const of = (name: string) => String(headers[`__connect.errors.${name}`]);
    const location = `${of("topic")} ${of("offset")} ${of("stage")}`;
    letters.push({ value: value?.toString(), reason: of("exception.message"), location });
    if (letters.length === count) break;
  }
  await consumer.close();
  return letters;
}

test("rows rejected by a source or a topic go to the dead letter queue, and the other rows are delivered", async () => {
  const topicOf = (number: number) => (number === 5 ? "not a topic" : number > 6 ? "small" : "rows");
  const contentOf = (number: number) => (number === 8 ? "x".repeat(5000) : number);
  await using opened = await openTestWorker(node.bootstrapServers, {
    connectors: { numbers: numbers(topicOf, contentOf) },
  });
  await opened.kafka.admin().topics.create([{ name: "small", configs: { "max.message.bytes": "1000" } }]);
  await opened.worker.configure("rows", { "connector.class": "numbers", ...skipping("rows-letters") });
  const valuesOf = async (topic: string, count: number) =>
    (await opened.read(topic, count)).map(({ value }) => Number(value));
  assert.deepEqual(await valuesOf("rows", 5), [0, 1, 2, 4, 6]);
  assert.deepEqual(await valuesOf("small", 2), [7, 9]);
  const letters = await lettersIn(opened, "rows-letters", 3);
  assert.deepEqual(
    letters.map(({ value, location }) => [value?.length, location]),
    [
      [1, "rows undefined TASK_POLL"],
      [1, "not a topic undefined KAFKA_PRODUCE"],
      [5002, "small undefined KAFKA_PRODUCE"],
    ],
  );
  assert.equal(letters[0]?.reason, "3 has no response");
  const [counts] = opened.worker.counts("rows");
  assert.deepEqual([counts?.records, counts?.skipped], [7, 3]);
});

test("the dead letter of an old record has the current time, and tells the original one", async () => {
  const idle = sink({ config: {}, write() {} });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { idle } });
  await opened.kafka.producer().send("aged", { value: "{", timestamp: 1000 });
  await opened.worker.configure("aged", {
    "connector.class": "idle",
    topics: "aged",
    ...skipping("aged-letters"),
    "value.converter": "org.apache.kafka.connect.json.JsonConverter",
  });
  for await (const { timestamp, headers } of opened.kafka.consumer({ topics: "aged-letters", from: "earliest" })) {
    assert.deepEqual([timestamp > 1000, String(headers["__connect.errors.timestamp"])], [true, "1000"]);
    break;
  }
});

test("a sink that rejects some records and a whole topic skips them and keeps running", async () => {
  const written: string[] = [];
  let batches = 0;
  const picky = sink({
    config: {},
    write(records) {
      batches++;
      if (records.some(({ topic }) => topic === "wrong-table")) throw new RecordRefused(undefined, "no such table");
      const bad = records.find(({ value }) => value.value === "7");
      // A target may report which record it is, or only that there is one.
      if (bad !== undefined) throw new RecordRefused(bad.partition === 0 ? bad : undefined, "7 is taken");
      written.push(...records.map(nameOf));
    },
  });
  const nameOf = ({ topic, value }: SinkRecord) => `${topic} ${value.value}`;
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { picky } });
  const producer = opened.kafka.producer();
  for (const topic of ["right-table", "wrong-table"])
    for (let number = 0; number < 10; number++) await producer.send(topic, { value: String(number) });
  const config = { "connector.class": "picky", topics: "right-table,wrong-table,missing-table" };
  await opened.worker.configure("tables", { ...config, ...skipping("table-letters") });
  const letters = await lettersIn(opened, "table-letters", 11);
  assert.deepEqual(
    written.toSorted(),
    [0, 1, 2, 3, 4, 5, 6, 8, 9].map((number) => `right-table ${number}`),
  );
  assert.ok(letters.some(({ reason, location }) => reason === "7 is taken" && location === "right-table 7 TASK_PUT"));
  assert.equal(letters.filter(({ reason }) => reason === "no such table").length, 10);
  assert.ok(batches < 60, `${batches} calls for 20 records`);
  await opened.worker.delete("tables");
});

test("a sink stores the dead letters of unreadable records together, before it writes the others", async (t) => {
  const sentAtWrite: number[] = [];
  const counting = sink({ config: {}, write: async () => void sentAtWrite.push((await batchesOfLetters()).records) });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { counting } });
  const { cluster } = opened.kafka;
  async function batchesOfLetters(): Promise<{ records: number; batches: number }> {
    const options = { deadline: new Deadline(cluster.world.clock, 30_000), isReadCommitted: false, bytesMax: 2 ** 22 };
    const { bytes, records } = await fetchOnce(cluster, { topic: "json-letters", partition: 0, offset: 0 }, options);
    while (records.take().length > 0);
    return { records: records.nextOffset, batches: [...iterateCompleteBatches(bytes, [])].length };
  }
  const records = Array.from({ length: 101 }, (_, index) => ({ value: index < 100 ? "{" : "1" }));
  await opened.kafka.producer().send("unreadable", records);
  const config = { "connector.class": "counting", topics: "unreadable", "value.converter": "json" };
  await opened.worker.configure("counting", {
    ...config,
    "value.converter.schemas.enable": "false",
    ...skipping("json-letters"),
  });
  await t.waitFor(() => assert.deepEqual(sentAtWrite, [100]), { timeout: 30_000 });
  assert((await batchesOfLetters()).batches < 20);
  await opened.worker.delete("counting");
});

test("connectors that hang or fail do not affect other connectors, and can be deleted", async () => {
  const written: unknown[] = [];
  const collector = sink({ config: {}, write: (records) => void written.push(...records) });
  const hanging = sink({ config: {}, write: () => forever });
  const unopened = sink({ config: {}, open: () => forever.then(() => ({ write: () => {} })) });
  const broken = sink({ config: {}, write: () => Promise.reject(new Error("the target is down")) });
  const silent = source({
    config: {},
    // biome-ignore lint/correctness/useYield: it never comes to that
    async *read() {
      await forever;
    },
  });
  const connectors = { collector, hanging, unopened, broken, silent };
  const names = Object.keys(connectors);
  await using opened = await openTestWorker(node.bootstrapServers, { connectors });
  const { worker, kafka } = opened;
  const producer = kafka.producer();
  await producer.send("shared", { value: "first" });
  for (const name of names)
    await worker.configure(name, { "connector.class": name, ...(name === "silent" ? {} : { topics: "shared" }) });
  await opened.reaches("broken", "RESTARTING", 0);
  await opened.reaches("hanging", "RUNNING", 0);
  await producer.send("shared", { value: "second" });
  await waitUntil(kafka, () => written.length === 2);
  for (const name of names) await worker.delete(name);
  await waitUntil(kafka, () => names.every((name) => worker.storage.statuses.connector(name) === undefined));
});
