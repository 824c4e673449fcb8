/**
 * Several records at a time, with `run` and `batches`: their order, what happens to a record that no handler can
 * process, and how much memory is used for reading ahead.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import { text } from "../../values/value-type.ts";
import type { BadRecord } from "../consumer-options.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({
    topics: { work: 2, poisoned: 1, dead: 1, large: 100 },
    properties: { "group.initial.rebalance.delay.ms": "0" },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

test("a consumer's `run` processes records concurrently, in order per key, and commits all their offsets", async () => {
  const producer = kafka.producer();
  const count = 200;
  for (let index = 0; index < count; index++) producer.send("work", { key: `${index % 8}`, value: `${index}` });
  await producer.flush();
  const consumer = kafka.consumer({ group: "workers", topics: "work", from: "earliest", key: text, value: text });
  const last = new Map<string, number>();
  let inFlight = 0;
  let inFlightMax = 0;
  let done = 0;
  await consumer.run(
    async ({ key, value }) => {
      inFlightMax = Math.max(inFlightMax, ++inFlight);
      await sleep(Number(value) % 3);
      assert(Number(value) > (last.get(key) ?? -1), `${value} of key ${key} after ${last.get(key)}`);
      last.set(key, Number(value));
      inFlight--;
      if (++done === count) void consumer.close();
    },
    { concurrency: 5 },
  );
  await consumer.close();
  assert(inFlightMax > 1 && inFlightMax <= 5, `${inFlightMax} at a time`);
  const offsets = await kafka.admin().groups.offsets("workers");
  assert.equal(
    offsets.reduce((sum, each) => sum + (each.error === undefined ? each.offset : 0), 0),
    count,
  );
});

test("each consumed batch has records of one partition, and is delivered again if the loop breaks", async () => {
  const values = new Set<string>();
  const read = async (batchesMax: number) => {
    const consumer = kafka.consumer({ group: "batches", topics: "work", from: "earliest", value: text });
    let batches = 0;
    for await (const records of consumer.batches({ recordsMax: 30 })) {
      assert(records.length <= 30 && new Set(records.map(({ partition }) => partition)).size === 1);
      if (++batches > batchesMax) break;
      for (const { value } of records) values.add(value);
      if (values.size === 200) break;
    }
    await consumer.close();
  };
  await read(2);
  assert(values.size > 0 && values.size <= 60);
  await read(Number.POSITIVE_INFINITY);
});

test("a record whose handler fails goes to the dead letter topic, and its partition continues", async () => {
  const producer = kafka.producer();
  const headers = [
    { key: "trace-id", value: "1" },
    { key: "trace-id", value: "2" },
  ];
  const timestamp = 1_700_000_000_000;
  for (const value of ["1", "poison", "2"]) await producer.send("poisoned", { value, headers, timestamp });
  const onBadRecord = { deadLetterTopic: "dead" };
  const consumer = kafka.consumer({ topics: "poisoned", from: "earliest", value: text, onBadRecord });
  const handled: string[] = [];
  await consumer.run(({ value }) => {
    if (value === "poison") throw new Error("too much");
    handled.push(value);
    if (value === "2") void consumer.close();
  });
  assert.deepEqual(handled, ["1", "2"]);
  for await (const letter of kafka.consumer({ topics: "dead", from: "earliest", value: text })) {
    assert.deepEqual([letter.value, String(letter.headers["dead-letter.offset"])], ["poison", "1"]);
    assert.match(String(letter.headers["dead-letter.error"]), /too much/);
    assert.equal(String(letter.headers["dead-letter.timestamp"]), `${timestamp}`);
    assert(letter.timestamp > timestamp);
    const own = letter.headerList.filter(({ key }) => key === "trace-id");
    assert.deepEqual(
      own.map(({ value }) => String(value)),
      ["1", "2"],
    );
    break;
  }
});

test("a bad record that is too large or too old for the dead letter topic does not block the consumer's next records", async () => {
  const admin = kafka.admin();
  await admin.topics.create([
    { name: "odd", partitions: 1, configs: { "max.message.bytes": "3000000" } },
    {
      name: "narrow",
      partitions: 1,
      configs: { "max.message.bytes": "1000", "message.timestamp.before.max.ms": "60000" },
    },
  ]);
  const producer = kafka.producer({ requestBytesMax: 3_000_000 });
  const headers = { "trace-id": "1" };
  const nowMs = Date.now();
  const large = `bad ${"x".repeat(2_000_000)}`;
  await producer.send("odd", { key: "large", value: large, headers, timestamp: nowMs });
  await producer.send("odd", { key: "old", value: "bad", headers, timestamp: 1000 });
  await producer.send("odd", { key: "good", value: "good" });
  const value = {
    ...text,
    decode(bytes: Buffer) {
      assert(!bytes.toString("latin1", 0, 3).startsWith("bad"));
      return text.decode(bytes);
    },
  };
  const letters: string[] = [];
  for (const deadLetterTopic of ["dead-and-wide", "narrow"]) {
    if (deadLetterTopic !== "narrow")
      await admin.topics.create([
        { name: deadLetterTopic, partitions: 1, configs: { "max.message.bytes": "4000000" } },
      ]);
    const options = { topics: "odd", from: "earliest", value, onBadRecord: { deadLetterTopic } } as const;
    for await (const record of kafka.consumer(options)) {
      assert.equal(record.value, "good");
      break;
    }
    const own: string[] = [];
    for await (const letter of kafka.consumer({ topics: deadLetterTopic, from: "earliest", key: text })) {
      const trace = letter.headers["trace-id"] === undefined ? "untraced" : "traced";
      own.push(`${letter.key} ${letter.value?.length} ${trace} ${letter.headers["dead-letter.offset"]}`);
      if (own.length === 2) break;
    }
    // A letter that is refused and sent again can follow a later one.
    letters.push(...own.sort());
  }
  assert.deepEqual(letters, [
    "large 2000004 traced 0",
    "old 3 traced 1",
    "large undefined untraced 0",
    "old 3 traced 1",
  ]);
  const seen: unknown[] = [];
  const onBadRecord = ({ timestamp, headers: own, headerList }: BadRecord) =>
    void seen.push([timestamp, String(own["trace-id"]), headerList.length]);
  for await (const _ of kafka.consumer({ topics: "odd", from: "earliest", value, onBadRecord })) break;
  assert.deepEqual(seen, [
    [nowMs, "1", 1],
    [1000, "1", 1],
  ]);
});

test("a handler that throws ends the consumer's `run`, and its record is delivered again", async () => {
  const options = { group: "throwing", topics: "poisoned", from: "earliest", value: text } as const;
  const consumer = kafka.consumer(options);
  const handled: string[] = [];
  const handle = (value: string) => {
    handled.push(value);
    if (handled.length === 2) throw new Error("once");
    if (value === "2") void consumer.close();
  };
  const run = () => consumer.run(({ value }) => handle(value), { concurrency: 1 });
  await assert.rejects(run(), /once/);
  await run();
  assert.deepEqual(handled, ["1", "poison", "poison", "2"]);
});

test("a consumer's prefetching stays within its memory limit with 100 partitions of 1 MB records", async () => {
  const value = Buffer.alloc(1_000_000, 1);
  const producer = kafka.producer({ bufferBytes: 8_000_000 });
  for (let partition = 0; partition < 100; partition++) await producer.send("large", { value, partition });
  const bufferBytes = 8_000_000;
  const source = `
    import { Kafka } from ${JSON.stringify(join(import.meta.dirname, "..", "..", "index.ts"))};
    const kafka = new Kafka({ brokers: ${JSON.stringify(node.bootstrapServers)} });
    const consumer = kafka.consumer({ topics: "large", from: "earliest", bufferBytes: ${bufferBytes} });
    let count = 0, most = 0;
    for await (const record of consumer) {
      await new Promise((resolve) => setTimeout(resolve, 10));
      gc();
      most = Math.max(most, process.memoryUsage().arrayBuffers);
      if (++count === 100) break;
    }
    console.log(most);
    await kafka.close();`;
  const child = spawn(process.execPath, ["--expose-gc", "--input-type=module", "-e", source]);
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk: Buffer) => {
      output += chunk.toString();
    });
  await once(child, "close");
  // Besides the buffer there are the current record and the rest of a response that is still coming in.
  assert(Number(output) < bufferBytes + 4_000_000, `at most ${output}`);
});
