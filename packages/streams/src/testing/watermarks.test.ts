/** The rules of watermarks, in the test driver. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import {
  Builder,
  type BuilderOptions,
  test as drive,
  type Stream,
  session,
  sliding,
  type TestDriver,
  tumbling,
} from "../index.ts";

const types = { key: text, value: text };

function newBuilder(watermarks?: BuilderOptions["watermarks"]): Builder<string, string> {
  return new Builder({ ...types, ...(watermarks !== undefined && { watermarks }), lateRecordsTopic: "late" });
}

/** Counts each value in windows of 10 ms, after a repartition. */
function counts(stream: Stream<string, string>): Stream<string, string> {
  return stream
    .groupBy((value) => value)
    .window(tumbling({ sizeMs: 10, graceMs: 0 }), { emit: "close" })
    .count()
    .toStream()
    .map((count, { key, startMs }) => [key, `${key}@${startMs}=${count}`]);
}

function counting(topics: readonly string[], watermarks?: BuilderOptions["watermarks"]): Builder<string, string> {
  const builder = newBuilder(watermarks);
  counts(builder.stream(topics)).to("out");
  return builder;
}

function send(driver: TestDriver, topic: string, ...timestamps: number[]): unknown[] {
  for (const timestamp of timestamps) driver.topic(topic).send({ key: "k", value: "v", timestamp });
  return driver.read("out").map(({ value }) => value);
}

test("a window closes when the slowest input has passed it, or has become idle", () => {
  const driver = drive(counting(["a", "b"]));
  assert.deepEqual(send(driver, "a", 1, 15, 25), []);
  assert.deepEqual(send(driver, "b", 2, 10), ["v@0=2"]);
  driver.advance(4999);
  assert.deepEqual(send(driver, "a", 26), []);
  driver.advance(1);
  assert.deepEqual(send(driver, "a"), ["v@10=2"]);
  driver.advance(1_000_000);
  assert.deepEqual(send(driver, "a"), []);
});

/** Counts the values of `a` and `b` in windows of 10 ms that emit updates. */
function updating(watermarks?: BuilderOptions["watermarks"], isSuppressed = false): Builder<string, string> {
  const builder = newBuilder(watermarks);
  const table = builder
    .stream(["a", "b"])
    .groupBy((value) => value)
    .window(tumbling({ sizeMs: 10, graceMs: 0 }))
    .count();
  (isSuppressed ? table.suppress({ untilWindowCloses: true }) : table)
    .toStream()
    .map((count, { key, startMs }) => [key, `${key}@${startMs}=${count}`])
    .to("out");
  return builder;
}

test("a window that emits updates accepts the records of an idle input, also after a restart, up to maxPauseMs", () => {
  const driver = drive(updating({ maxPauseMs: 100 }));
  send(driver, "a", 1, 11, 110);
  driver.advance(5000);
  const next = drive(updating({ maxPauseMs: 100 }), { continues: driver });
  assert.deepEqual(send(next, "b", 2, 12), ["v@10=2"]);
  assert.equal(next.read("late").length, 1);
});

test("a silent input limits the state of updating windows to maxPauseMs", () => {
  const driver = drive(updating({ idleMs: 0, maxPauseMs: 100 }));
  const bytes = [0, 1].map((round) => {
    send(driver, "a", ...Array.from({ length: 100 }, (_, index) => 1000 * round + 10 * index));
    return driver.storedBytes;
  });
  assert((bytes[1] as number) < 1.5 * (bytes[0] as number), `${bytes}`);
});

test("a window that suppress has emitted is not emitted again for an idle input", () => {
  const driver = drive(updating(undefined, true));
  send(driver, "a", 1, 11);
  driver.advance(5000);
  assert.deepEqual([send(driver, "a"), send(driver, "b", 2)], [["v@0=1"], []]);
  assert.equal(driver.read("late").length, 1);
});

test("with clockLagMs the clock closes the last window, which stays closed after a restart", () => {
  const driver = drive(counting(["a"], { idleMs: 50, clockLagMs: 100 }));
  send(driver, "a", 1);
  driver.advance(109);
  assert.deepEqual(send(driver, "a"), []);
  driver.advance(1);
  assert.deepEqual(send(driver, "a"), ["v@0=1"]);
  const next = drive(counting(["a"]), { continues: driver });
  assert.deepEqual(send(next, "a", 2, 20), []);
  assert.equal(next.read("late").length, 1);
});

test("a record that is late in its own partition goes to the late topic with its origin, although its window is open", () => {
  const driver = drive(counting(["a", "b"]));
  send(driver, "a", 1, 10, 9);
  assert.deepEqual(send(driver, "b", 10), ["v@0=1"]);
  const late = driver
    .read("late")
    .map(({ value, headers }) => [value, ...headers.slice(0, 3).map((each) => each.value)]);
  assert.deepEqual(late, [["v", "a", "0", "2"]]);
  assert.throws(() => newBuilder().stream("late"), /the topic for late records/);
});

test("without watermarks late records go to the late topic too, and repartitioned records have no header", () => {
  const driver = drive(counting(["a"], false));
  send(driver, "a", 10, 9);
  assert.equal(driver.read("late").length, 1);
  const topic = driver.topics.find((name) => name.endsWith("-repartition")) ?? "";
  assert.deepEqual(
    driver.read(topic).map(({ headers }) => headers),
    [[], []],
  );
});

test("an event time far ahead, an unreadable one and a tombstone close no windows", () => {
  const builder = newBuilder();
  const times = builder.stream("a", {
    timestamp: ({ value, timestamp }) => (value === null ? timestamp : JSON.parse(value)),
  });
  counts(times.mapValues(() => "v")).to("out");
  const driver = drive(builder);
  const write = (value: string | null): void => driver.topic("a").send({ key: "k", value, timestamp: 1000 });
  for (const value of ["1", "601001", null]) write(value);
  assert.throws(() => write("?"), /JSON/);
  for (const value of ["2", "10"]) write(value);
  assert.deepEqual(send(driver, "a"), ["v@0=2"]);
});

test("a table that is only looked up neither holds time back nor advances it", () => {
  const builder = newBuilder();
  counts(builder.stream("a").join(builder.table("t"), (value) => value)).to("out");
  const driver = drive(builder);
  send(driver, "t", 15);
  send(driver, "a", 1);
  driver.advance(10_000);
  assert.deepEqual(send(driver, "a", 2, 11, 20), ["v@0=2", "v@10=1"]);
});

test("the watermark passes a repartition topic that its own sub-topology reads", () => {
  const builder = newBuilder();
  const stream = builder.stream("a");
  stream
    .leftJoin(
      stream.rekey((value) => value),
      (one, other) => `${one} ${other}`,
      { withinMs: 5, graceMs: 0 },
    )
    .to("out");
  const driver = drive(builder);
  assert.deepEqual(send(driver, "a", 1, 6), []);
  assert.deepEqual(send(driver, "a", 7), ["v null"]);
});

test("records wait for a versioned table until the watermark has passed their grace period", () => {
  const builder = newBuilder();
  const table = builder.table("t", { store: "t", historyMs: 1000 });
  builder
    .stream(["a", "b"])
    .join(table, (value) => value, { graceMs: 5 })
    .to("out");
  const driver = drive(builder);
  send(driver, "a", 2, 50);
  send(driver, "t", 1);
  assert.deepEqual([send(driver, "b", 6), send(driver, "b", 7)], [[], ["v"]]);
});

test("a step that fails for one closed window does not lose the others", () => {
  const builder = newBuilder();
  counts(builder.stream(["a", "b"]))
    .peek((value) => assert.notEqual(value, "v@0=1"))
    .to("out");
  const driver = drive(builder);
  send(driver, "a", 1, 11, 21);
  assert.throws(() => send(driver, "b", 21), /StepError/);
  assert.deepEqual(send(driver, "a"), ["v@10=1"]);
});

test("records of beforeCommit arrive before the watermark, which an operator's hold limits", () => {
  const builder = newBuilder(true);
  const topology = builder.topology as TopologyBuilder;
  const seen: string[] = [];
  topology.repartitionTopics.add("mixed");
  topology.addSource("timed", ["a"], types);
  topology.addSource("untimed", ["t"], types);
  topology.untimedSources.add("untimed");
  topology.addProcessor("buffer", ["timed"], ({ forward }) => {
    const records: Parameters<typeof forward>[0][] = [];
    return {
      watermarkHoldMs: 7,
      process: (record) => void records.push(record),
      beforeCommit: () => records.splice(0).forEach(forward),
    };
  });
  for (const parent of ["buffer", "untimed"]) topology.addSink(`${parent}-sink`, parent, "mixed", types);
  topology.addSource("mixed", ["mixed"], types);
  topology.addProcessor("watch", ["mixed"], (context) => ({
    process: ({ timestamp }) => void seen.push(`${timestamp} at ${context.watermarkMs}`),
    advanceWatermark: (watermarkMs) => void seen.push(`to ${watermarkMs}`),
  }));
  topology.addSink("out", "watch", "out", types);
  send(drive(builder), "a", 5, 9);
  assert.deepEqual(seen, ["5 at -1", "to 5", "9 at 5", "to 7"]);
});

test("a topology without a step that depends on time has no watermarks by default", () => {
  const builder = newBuilder();
  builder
    .stream("a")
    .groupBy((value) => value)
    .count();
  assert.equal(builder.topology.watermarks, undefined);
});

const timedSteps: Record<
  string,
  (stream: Stream<string, string>) => { forEach(look: (value: unknown, key: unknown) => void): void }
> = {
  sessions: (stream) =>
    stream
      .groupByKey()
      .window(session({ gapMs: 10, graceMs: 0 }), { emit: "close" })
      .count()
      .toStream(),
  "sliding windows": (stream) =>
    stream
      .groupByKey()
      .window(sliding({ differenceMs: 10, graceMs: 0 }), { emit: "close" })
      .count()
      .toStream(),
  joins: (stream) => stream.join(stream, (one, other) => `${one} ${other}`, { withinMs: 10, graceMs: 0 }),
};

for (const [name, addStep] of Object.entries(timedSteps))
  test(`${name} take the same records out of order with and without watermarks`, () => {
    const [withWatermarks, without] = [undefined, false].map((watermarks) => {
      const { random } = createSimulation({ seed: 1 }).world("disorder");
      const builder = newBuilder(watermarks);
      const results: string[] = [];
      addStep(builder.stream("a")).forEach((value, key) => void results.push(JSON.stringify([key, value])));
      const input = drive(builder).topic("a");
      for (let id = 0; id < 200; id++)
        input.send({ key: `${random.integer(5)}`, value: `${id}`, timestamp: 100 + 2 * id - random.integer(9) });
      input.send({ key: "last", value: "", timestamp: 1000 });
      return results.sort();
    });
    assert.deepEqual(withWatermarks, without);
  });
