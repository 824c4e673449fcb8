/** Pages of records from a real node. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RecordSearchState, search } from "../../live/search.ts";
import { countConsumableRecords } from "../../records/count-consumable-records.ts";
import { readRecordPage } from "../../records/read-page.ts";
import type { PartitionPosition, RecordDto } from "../../records/to-record-dto.ts";
import { openSelectedRecords } from "../../selection/selected-records.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../../testing/console-node.ts";
import { findPositions } from "./find-positions.ts";
import { readRecords } from "./read-records.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({
    topics: { orders: 3, kinds: 1, empty: 2, schemas: 1 },
    properties: { "log.cleaner.backoff.ms": "50" },
  });
});

after(() => running?.[Symbol.asyncDispose]());

const textOf = ({ value }: RecordDto) => (value === null ? null : Buffer.from(value.base64, "base64").toString());

async function walk(topic: string, direction: "newer" | "older", limit: number): Promise<(string | null)[]> {
  const at = direction === "newer" ? "start" : "end";
  let from: readonly PartitionPosition[] = await findPositions.handle(running.context, { topic, at });
  const values: (string | null)[] = [];
  for (;;) {
    const input = { topic, from: [...from], direction, limit };
    const { records, next, isAtEnd } = await readRecords.handle(running.context, input);
    assert(records.length <= limit);
    if (direction === "newer") values.push(...records.map(textOf));
    else values.unshift(...records.map(textOf));
    if (isAtEnd) return values;
    assert.equal(records.length, limit);
    from = next;
  }
}

test("record pages of several partitions are merged by timestamp, identically in both directions", async () => {
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 50; index++)
    producer.send("orders", { value: `${index}`, partition: (index * 7) % 3, timestamp: 1000 + index });
  await producer.flush();
  const expected = Array.from({ length: 50 }, (_, index) => `${index}`);
  assert.deepEqual(await walk("orders", "newer", 7), expected);
  assert.deepEqual(await walk("orders", "older", 7), expected);
  assert.deepEqual(await walk("orders", "older", 1000), expected);
});

test("a record with a wrong timestamp hides its partition from no list, search or file", async () => {
  const { context } = running;
  const topic = "clocks";
  await context.admin.topics.create([{ name: topic, partitions: 2 }]);
  const producer = context.kafka.producer();
  producer.send(topic, { value: "early with a late time", partition: 0, timestamp: 900_000 });
  for (let time = 1000; time < 3000; time++)
    producer.send(topic, { value: `${time}`, partition: time % 2, timestamp: time });
  producer.send(topic, { value: "late with an early time", partition: 1, timestamp: 5 });
  await producer.flush();
  const read = async (at: "start" | "end" | { time: number }, direction: "newer" | "older") => {
    const from = [...(await findPositions.handle(context, { topic, at, ignoresOutliers: true }))];
    return (await readRecords.handle(context, { topic, from, direction, limit: 3 })).records.map(textOf);
  };
  for (const time of [1006, 1020, 1038, 1039, 1040, 1500, 2001, 2980]) {
    assert.deepEqual(await read({ time }, "newer"), [time, time + 1, time + 2].map(String));
    assert.deepEqual(await read({ time }, "older"), [time - 3, time - 2, time - 1].map(String));
  }
  assert.deepEqual(await read("start", "newer"), ["early with a late time", "1000", "1001"]);
  assert.deepEqual(await read("end", "older"), ["2998", "2999", "late with an early time"]);

  const from = [...(await findPositions.handle(context, { topic, at: { time: 2998 } }))];
  const found: (string | null)[] = [];
  const take = (state: RecordSearchState): void => void found.push(...state.found.map(textOf));
  await search.run(context, { topic, from, sinceMs: 2998 }, take, new AbortController().signal);
  assert.deepEqual(found.sort(), ["2998", "2999", "early with a late time"]);

  const start = [...(await findPositions.handle(context, { topic, at: "start" }))];
  const { signal } = new AbortController();
  found.length = 0;
  await search.run(context, { topic, from: start, filter: "offset >= 0" }, take, signal);
  assert.deepEqual(found.slice(0, 4), ["late with an early time", "2999", "2998", "2997"]);
  const { sources } = await openSelectedRecords(context, { topic, from: start, newest: 4 }, signal);
  const { records } = await readRecordPage(sources, "newer", 10);
  assert.deepEqual(records.map(({ record }) => String(record.value)).sort(), found.slice(0, 4).sort());
});

/** What a consumer reads from the topic's only partition, up to the record with this value. */
async function consumed(topic: string, lastValue: string): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  const consumer = running.context.kafka.consumer({ topics: topic, from: "earliest" });
  for await (const { value } of consumer) {
    values.push(value?.toString() ?? null);
    if (values.at(-1) === lastValue) break;
  }
  await consumer.close();
  return values;
}

test("the console's record pages of a compacted, transactional, truncated log match what a consumer reads", async () => {
  const { kafka, admin } = running.context;
  const configs = {
    "cleanup.policy": "compact,delete",
    "segment.bytes": "1048576",
    "min.cleanable.dirty.ratio": "0.01",
  };
  await admin.topics.create([{ name: "compacted", partitions: 1, configs }]);
  const producer = kafka.producer({ transactionalId: "compacted" });
  const filling = "x".repeat(1000);
  for (let round = 0; round < 30; round++) {
    const writing = producer.transaction(async (transaction) => {
      const sending = Array.from({ length: 100 }, (_, index) =>
        transaction.send("compacted", { key: `${index % (round + 1)}`, value: `${round} ${index} ${filling}` }),
      );
      // The records must be in the log before the abort; otherwise they would never be sent.
      await Promise.all(sending);
      if (round % 3 === 1) throw new Error("taken back");
    });
    await writing.catch(() => {});
  }
  await kafka.producer().send("compacted", { key: "last", value: "last" });
  const committed = 2000;
  let expected = await consumed("compacted", "last");
  while (expected.length > committed) expected = await consumed("compacted", "last");
  const [deleted] = await admin.records.delete([{ topic: "compacted", partition: 0, offset: 2500 }]);
  assert.equal(deleted?.lowWatermark, 2500);
  const walks: (string | null)[][] = [];
  do {
    expected = await consumed("compacted", "last");
    walks.length = 0;
    for (const limit of [7, 1000])
      for (const direction of ["newer", "older"] as const) walks.push(await walk("compacted", direction, limit));
    // Repeat if the log was compacted again in between.
  } while (expected.length !== (await consumed("compacted", "last")).length);
  assert(expected.length > 50 && expected.length < committed, `${expected.length} records`);
  for (const walked of walks) assert.deepEqual(walked, expected);
  const { records } = await readRecords.handle(running.context, {
    ...{ topic: "compacted", from: [{ partition: 0, offset: 0 }], direction: "newer", limit: 1 },
  });
  assert(Number(records[0]?.offset) >= 2500);
  const [end] = await findPositions.handle(running.context, { topic: "compacted", at: "end" });
  const count = await countConsumableRecords(running.context, "compacted", 0, 0, end?.offset ?? 0);
  assert.deepEqual(count, { records: expected.length, isExact: true });
});

test("the console's record pages distinguish null, empty and binary values, and truncate long ones", async () => {
  const producer = running.context.kafka.producer();
  const bytes = Buffer.of(0xff, 0, 0xc3);
  const large = Buffer.alloc(5000, 1);
  await producer.send("kinds", { key: null, value: "", headers: { none: null, empty: "", bytes } });
  await producer.send("kinds", { key: bytes, value: null });
  await producer.send("kinds", { key: "", value: large });
  const from = [{ partition: 0, offset: 0 }];
  const input = { topic: "kinds", from, direction: "newer", limit: 10 } as const;
  const { records } = await readRecords.handle(running.context, input);
  const empty = { base64: "", size: 0 };
  const shownBytes = { base64: bytes.toString("base64"), size: 3 };
  assert.deepEqual(
    records.map(({ key, value }) => [key, value]),
    [
      [null, empty],
      [shownBytes, null],
      [empty, { base64: large.toString("base64", 0, 2048), size: 5000 }],
    ],
  );
  assert.deepEqual(records[0]?.headers, [
    { name: "none", value: null },
    { name: "empty", value: empty },
    { name: "bytes", value: shownBytes },
  ]);
});

test("reading records in the console returns an empty page for an empty topic, and fails at once for a missing topic", async () => {
  assert.deepEqual(await walk("empty", "newer", 5), []);
  assert.deepEqual(await walk("empty", "older", 5), []);
  const from = [{ partition: 0, offset: 0 }];
  const missing = readRecords.handle(running.context, { topic: "missing", from, direction: "newer", limit: 1 });
  await assert.rejects(missing, { code: "UNKNOWN_TOPIC_OR_PARTITION" });
  await assert.rejects(findPositions.handle(running.context, { topic: "missing", at: "end" }));
});

test("the console finds a position in a topic by time and by offset, within the log's bounds", async () => {
  const find = (at: { time: number } | { offset: number }) =>
    findPositions.handle(running.context, { topic: "orders", partitions: [0], at });
  // Partition 0 has the values 0, 3, 6 …, each with the timestamp 1000 plus its value.
  assert.deepEqual(await find({ time: 1004 }), [{ partition: 0, offset: 2 }]);
  assert.deepEqual(await find({ time: 5000 }), [{ partition: 0, offset: 17 }]);
  assert.deepEqual(await find({ offset: 5 }), [{ partition: 0, offset: 5 }]);
  assert.deepEqual(await find({ offset: 500 }), [{ partition: 0, offset: 17 }]);
});

test("the console decodes values with a schema to JSON, and returns raw bytes if the schema registry hangs", async () => {
  const producer = running.context.kafka.producer();
  await producer.send("schemas", { key: "a", value: Buffer.from("00000000010e", "hex") });
  const input = { topic: "schemas", from: [{ partition: 0, offset: 0 }], direction: "newer" as const, limit: 1 };
  const known = new Set<string>();
  const reading = { text: '{"id":7}', schema: "orders-value version 1" };
  const schemas = {
    write: () => Promise.reject(new Error("nothing is written")),
    prepare: async (bytes: Buffer) => void known.add(bytes.toString("hex")),
    read: (bytes: Buffer) => (known.has(bytes.toString("hex")) && bytes[0] === 0 ? reading : undefined),
  };
  const { records } = await readRecords.handle({ ...running.context, schemas }, input);
  assert.deepEqual(
    [records[0]?.key, records[0]?.value],
    [
      { base64: "YQ==", size: 1 },
      { base64: "AAAAAAEO", size: 6, bySchema: reading },
    ],
  );
  const hanging = { ...schemas, prepare: () => new Promise(() => {}), read: () => undefined };
  const late = await readRecords.handle({ ...running.context, schemas: hanging }, input);
  assert.deepEqual(late.records[0]?.value, { base64: "AAAAAAEO", size: 6 });
});
