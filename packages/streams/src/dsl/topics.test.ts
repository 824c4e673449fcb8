/** Where records come from and go to. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError, text } from "@samsa/client";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import type { BuilderOptions } from "../dsl/builder.ts";
import { listInternalTopics } from "../graph/internal-topics.ts";
import { TimePlan } from "../graph/time-plan.ts";
import type { Topology } from "../graph/topology.ts";
import { Builder, test as drive, session, tumbling } from "../index.ts";
import type { OutgoingRecord } from "../records/topic-record.ts";
import { StreamTask } from "../runtime/task.ts";
import { InMemoryStoreRows } from "../stores/memory/memory-rows.ts";
import { TestClock } from "../testing/test-clock.ts";

const texts = { key: text, value: text };
const partitionCount = 100;

/** The partition of each record that follows from this one, by topic. */
function partitionsOf(topology: Topology, key: string, value: string): Record<string, number | undefined> {
  const sent: OutgoingRecord[] = [];
  const task = new StreamTask(topology, topology.steps, {
    timePlan: new TimePlan(topology, "app"),
    applicationId: "app",
    partition: 0,
    logger: silentLogger,
    clock: new TestClock(),
    send: (record) => sent.push(record),
    openRows: (_store, { groupBytes }) => new InMemoryStoreRows(groupBytes),
    wake: () => {},
    requestCommit: () => {},
  });
  const bytes = { key: Buffer.from(key), value: Buffer.from(value) };
  task.add({ topic: "in", partition: 0, offset: 0, timestamp: 5, headers: [], ...bytes });
  while (task.processNext());
  const partitionOf = ({ partition }: OutgoingRecord): number | undefined =>
    typeof partition === "function" ? partition(partitionCount) : partition;
  return Object.fromEntries(sent.map((record) => [record.topic, partitionOf(record)]));
}

test("a sink writes all windows of a key to the partition of that key", () => {
  const builder = new Builder();
  const byKey = builder.stream("in", texts).groupByKey();
  const times = byKey.window(tumbling({ sizeMs: 10, graceMs: 0 })).count({ changelog: false });
  times.toStream().to("times");
  const sessions = byKey.window(session({ gapMs: 10, graceMs: 0 })).count({ changelog: false });
  sessions.toStream().to("sessions");
  const expected = murmur2PartitionForKey(Buffer.from("some key"), partitionCount);
  assert.deepEqual(partitionsOf(builder.topology, "some key", "x"), { times: expected, sessions: expected });
});

test("a sink can use a custom partitioner and choose the topic for each record", () => {
  const builder = new Builder();
  const stream = builder.stream("in", texts);
  stream.to(({ value }) => `of-${value}`, { partitioner: (value, key, count) => count - key.length - value.length });
  stream.to("by-key", { partitioner: () => null });
  stream.repartition({ name: "mine", partitions: 7, partitioner: () => 3 });
  const partitions = partitionsOf(builder.topology, "abc", "x");
  assert.deepEqual(partitions, { "of-x": partitionCount - 4, "by-key": undefined, "app-mine-repartition": 3 });
  const [own] = listInternalTopics(builder.topology, "app", builder.topology.steps).repartition;
  assert.equal(own?.partitions, 7);
  const driver = drive(builder);
  driver.topic("in").send({ key: "abc", value: "x" });
  assert.equal(driver.read("of-x").length, 1);
  assert.throws(() => stream.repartition({ partitions: 0 }), /partitions is 0/);
});

test("forEach gets each record of a stream, and print writes each record to the logger with a label", () => {
  const builder = new Builder();
  const stream = builder.stream("in", texts);
  const seen: string[] = [];
  stream.forEach((value, key) => void seen.push(key + value));
  stream.print({ label: "all" });
  stream.print();
  const lines: string[] = [];
  const logger: Logger = { ...silentLogger, info: (line) => void lines.push(line) };
  drive(builder, { logger }).topic("in").send({ key: "a", value: "x" });
  assert.deepEqual(seen, ["ax"]);
  assert.deepEqual(lines, ["[all]: a, x", "[KSTREAM-PRINTER-0000000003]: a, x"]);
});

test("a timestamp extractor sets record timestamps and can drop records", () => {
  const builder = new Builder();
  const partitionTimes: number[] = [];
  const timestamp = ({ value }: { value: string }, partitionTimeMs: number): number => {
    partitionTimes.push(partitionTimeMs);
    if (value === "bad") throw new Error("no time at all");
    return Number(value);
  };
  builder.stream("in", { ...texts, timestamp }).to("out");
  const warnings: string[] = [];
  const driver = drive(builder, { logger: { ...silentLogger, warn: (line) => void warnings.push(line) } });
  for (const value of ["7", "-1", "5"]) driver.topic("in").send({ key: "a", value, timestamp: 100 });
  assert.deepEqual(
    driver.read("out").map((record) => record.timestamp),
    [7, 5],
  );
  assert.deepEqual(partitionTimes, [-1, 7, 7]);
  assert.deepEqual(
    warnings.map((each) => each.replace(/:\d+/, "")),
    ["stream (topics.test.ts) skips a record: the application returned the invalid timestamp -1"],
  );
  assert.throws(
    () => driver.topic("in").send({ key: "a", value: "bad" }),
    /stream \(\S+\) failed at offset 3 of in-0: no time at all/,
  );
});

test("steps after a key change can share one repartition topic", () => {
  const topicsWith = (options: BuilderOptions): string[] => {
    const builder = new Builder(options);
    const byValue = builder.stream("in", texts).rekey((value) => value, { key: text });
    byValue.groupByKey().count({ store: "counts", changelog: false });
    byValue
      .filter((value) => value !== "")
      .toTable({ name: "rows" })
      .toStream()
      .to("out");
    const driver = drive(builder);
    driver.topic("in").send({ key: "a", value: "x" });
    assert.deepEqual(driver.read("out"), [{ key: "x", value: "x", timestamp: 0, headers: [] }]);
    return driver.topics;
  };
  assert.deepEqual(topicsWith({}), ["app-counts-repartition", "app-rows-repartition"]);
  assert.deepEqual(topicsWith({ optimize: ["merge-repartitions"] }), ["app-counts-repartition"]);
  // @ts-expect-error Kafka Streams has it.
  assert.throws(() => new Builder({ optimize: ["reuse-source-topics"] }), /optimize\[0\] is "reuse-source-topics"/);
});

test("a streams source with a pattern instead of topic names is rejected", () => {
  const isRefusal = (error: unknown): boolean =>
    KafkaError.is(error) &&
    error.code === "BAD_OPTION" &&
    /topics is \/orders-\.\*\/; expected a string or a list/.test(error.message);
  // @ts-expect-error The compiler says it too.
  assert.throws(() => new Builder().stream(/orders-.*/, texts), isRefusal);
});

test("a record for which a sink's topic function returns no topic is a bad record", () => {
  const builder = new Builder(texts);
  builder.stream("in").to(({ value }) => JSON.parse(value).topic);
  const driver = drive(builder);
  assert.throws(() => driver.topic("in").send({ key: "a", value: "{}" }), /offset 0 of in-0: invalid topic name/);
});
