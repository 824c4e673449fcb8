/**
 * These tests show which updates are buffered, and what a restart keeps of them. The emitted updates are compared with
 * Kafka Streams in testing/kafka-streams.test.ts.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { TimePlan } from "../graph/time-plan.ts";
import { Builder, test as drive, type Table, tumbling, type Windowed } from "../index.ts";
import type { OutgoingRecord } from "../records/topic-record.ts";
import { StreamTask } from "../runtime/task.ts";
import { InMemoryStoreRows } from "../stores/memory/memory-rows.ts";
import type { StoreRows } from "../stores/rows.ts";
import { restoreRowFromChangelog } from "../stores/store-definition.ts";
import { TestClock } from "../testing/test-clock.ts";

const texts = { key: text, value: text };
const windows = tumbling({ sizeMs: 10, graceMs: 5 });

/** Runs one task after the other. Each restores the changelogs of the previous one. */
function restarting(build: (builder: Builder) => void): (times: readonly number[]) => string[] {
  const builder = new Builder();
  build(builder);
  const { topology } = builder;
  const changelogs: OutgoingRecord[] = [];
  const metadata = new Map<string, number>();
  let offset = 0;
  return (times) => {
    const rows = new Map<string, StoreRows>();
    for (const [name, definition] of topology.stores) {
      const restored = new InMemoryStoreRows(definition.groupBytes);
      const restore = definition.restore ?? restoreRowFromChangelog;
      for (const record of changelogs)
        if (record.topic === `app-${name}-changelog`) restore(restored, record as Parameters<typeof restore>[1]);
      rows.set(name, restored);
    }
    const out: string[] = [];
    const task = new StreamTask(topology, topology.steps, {
      timePlan: new TimePlan(topology, "app"),
      applicationId: "app",
      partition: 0,
      logger: silentLogger,
      clock: new TestClock(),
      send(record) {
        if (record.topic === "out") out.push(`${record.key} ${record.value} at ${record.timestamp}`);
        else changelogs.push(record);
      },
      openRows: (store) => rows.get(store) ?? assert.fail(store),
      wake: () => {},
      requestCommit: () => {},
    });
    for (const [store, time] of metadata) task.processorTimesMs.set(store, time);
    for (const timestamp of times)
      task.add({
        topic: "in",
        partition: 0,
        offset: offset++,
        timestamp,
        key: Buffer.from("a"),
        value: Buffer.from("x"),
        headers: [],
      });
    while (task.processNext()) task.runTimers();
    for (const [store, time] of task.processorTimesMs) metadata.set(store, time);
    return out;
  };
}

const toOut = (counts: Table<Windowed<string>, number>): void =>
  counts
    .toStream()
    .map((count, { key, startMs }) => [`${key}${startMs}`, String(count)], texts)
    .to("out");

for (const [how, build] of Object.entries({
  suppressed: (builder: Builder) =>
    toOut(builder.stream("in", texts).groupByKey().window(windows).count().suppress({ untilWindowCloses: true })),
  "emitted on close": (builder: Builder) =>
    toOut(builder.stream("in", texts).groupByKey().window(windows, { emit: "close" }).count()),
}))
  test(`a window's final result is emitted once, also after a restart (${how})`, () => {
    const run = restarting(build);
    assert.deepEqual(run([1, 2, 14]), []);
    assert.deepEqual(run([9, 15, 16]), ["a0 3 at 9"]);
    // Time jumps far beyond what the store keeps.
    assert.deepEqual(run([17, 1000]), ["a10 4 at 17"]);
    assert.deepEqual(run([1001, 2000]), ["a1000 2 at 1001"]);
  });

test("suppress emits a row a set time after its first update, or earlier if the buffer is full", () => {
  const builder = new Builder();
  const rows = builder.table("in", texts);
  rows.suppress({ forMs: 10, maxRecords: 2, name: "calm" }).toStream().to("out");
  const driver = drive(builder);
  const send = (key: string, value: string | null, timestamp: number): void =>
    driver.topic("in").send({ key, value, timestamp });
  const emitted = (): string[] =>
    driver.read("out").map(({ key, value, timestamp }) => `${key} ${value} at ${timestamp}`);
  send("a", "1", 0);
  send("a", "2", 5);
  assert.deepEqual(emitted(), []);
  send("b", "1", 10);
  assert.deepEqual(emitted(), ["a 2 at 5"]);
  send("c", "1", 11);
  send("b", null, 12);
  assert.deepEqual(emitted(), []);
  send("d", "1", 13);
  assert.deepEqual(emitted(), ["b null at 12"]);
  const held = new Map(driver.read("app-calm-store-changelog").map(({ key, value }) => [key, value !== null]));
  assert.deepEqual([...held].sort(), [
    ["a", false],
    ["b", false],
    ["c", true],
    ["d", true],
  ]);
});

test("a full suppress buffer with whenFull: stop throws an error that suggests a higher limit", () => {
  const builder = new Builder();
  builder.table("in", texts).suppress({ forMs: 10, maxRecords: 1, whenFull: "stop", name: "calm" });
  const input = drive(builder).topic("in");
  input.send({ key: "a", value: "x" });
  assert.throws(() => input.send({ key: "b", value: "x" }), /calm-store buffers 2 changes .* increase the limit/);
});

test("building a topology fails if a suppress step could never emit or serialize its rows", () => {
  const refusedBy = (message: RegExp) => (error: unknown) =>
    KafkaError.is(error) && error.code === "BAD_OPTION" && message.test(error.message);
  const stream = new Builder().stream("in", texts);
  const lengths = stream.groupByKey().window(windows).count().mapValues(String);
  assert.throws(() => lengths.suppress({ untilWindowCloses: true }), refusedBy(/needs a type for its values/));
  const rows = stream.toTable() as unknown as Table<Windowed<string>, string>;
  assert.throws(() => rows.suppress({ untilWindowCloses: true }), refusedBy(/no windows that close/));
  assert.throws(() => rows.suppress({ forMs: -1 }), refusedBy(/forMs is -1/));
});

test("a suppress changelog written by Kafka Streams before 2.5.1 is rejected", () => {
  const builder = new Builder();
  builder.table("in", texts).suppress({ forMs: 1, name: "calm" });
  const definition = builder.topology.stores.get("calm-store");
  const headers = [{ key: "v", value: Buffer.of(2) }];
  const record = { key: Buffer.from("a"), value: Buffer.from("x"), timestamp: 0, headers };
  const rows = new InMemoryStoreRows((key) => key.length);
  assert.throws(() => definition?.restore?.(rows, record), /Kafka Streams before 2.5.1/);
});
