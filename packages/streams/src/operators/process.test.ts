/**
 * These tests show what processors of an application can rely on, and what they are refused. Their results are compared
 * with Kafka Streams in testing/processors.test.ts.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import {
  Builder,
  test as drive,
  keyValueStore,
  type Origin,
  type Processor,
  type RecordContext,
  type StreamRecord,
} from "../index.ts";

const texts = { key: text, value: text };

test("a processor gets its record's topic, partition and offset, but a timer callback gets no record metadata", async () => {
  const seen: (Origin | undefined)[] = [];
  const ends: string[] = [];
  const builder = new Builder();
  builder.stream("in", texts).process(() => ({
    init(context) {
      seen.push(context.origin);
      context.every(5, "clock", () => seen.push(context.origin));
    },
    process(_record, { origin }) {
      seen.push(origin);
    },
    async close() {
      ends.push("closed");
    },
  }));
  const driver = drive(builder);
  driver.topic("in").send({ key: "a", value: "x" });
  driver.topic("in").send({ key: "a", value: "y" });
  driver.advance(5);
  assert.deepEqual(
    seen.map((origin) => origin?.offset),
    [undefined, 0, 1, undefined],
  );
  await driver.close();
  assert.deepEqual(ends, ["closed"]);
});

test("a forwarded record inherits the timestamp and headers of the input record", () => {
  const builder = new Builder();
  const stream = builder.stream("in", texts).process<string, string>(
    () => ({
      init({ every, forward }) {
        every(10, "clock", () => forward({ key: "timer", value: "z" }));
      },
      process({ key, value }, { forward }) {
        forward({ key, value });
        forward({ key, value, timestamp: 9, headers: [] });
      },
    }),
    texts,
  );
  stream.to("out");
  const driver = drive(builder);
  const headers = [{ key: "from", value: "here" }];
  driver.topic("in").send({ key: "a", value: "x", timestamp: 4, headers });
  driver.advance(12);
  assert.deepEqual(driver.read("out"), [
    { key: "a", value: "x", timestamp: 4, headers },
    { key: "a", value: "x", timestamp: 9, headers: [] },
    { key: "timer", value: "z", timestamp: 12, headers: [] },
  ]);
});

test("a custom store can be read with interactive queries", async () => {
  const builder = new Builder();
  const seen = builder.store("seen", keyValueStore(texts));
  const keep = (): Processor<string, string, RecordContext<unknown, unknown>> => ({
    process({ key, value, timestamp }, { store }) {
      store(seen).put(key, value, timestamp);
    },
  });
  builder.stream("in", texts).process(keep, { stores: [seen] });
  const driver = drive(builder);
  driver.topic("in").send({ key: "a", value: "x" });
  assert.equal(await driver.view(seen.view).get("a"), "x");
});

test("invalid use of the processor context is rejected with a hint", () => {
  const builder = new Builder();
  const stream = builder.stream("in", texts);
  const one = { process: (_record: StreamRecord) => {} };
  assert.throws(() => stream.process(() => one), /each task needs its own processor/);
  const ignoring = () => ({ process() {} });
  assert.throws(
    () => stream.process(ignoring, { stores: [{ name: "none" }] }),
    /cannot use the store none, which does not exist/,
  );
  assert.throws(
    () => builder.graph().sink("end", "out", { ...texts, from: "nowhere" }),
    /end cannot follow nowhere, which does not exist/,
  );
  const store = builder.store("rows", keyValueStore(texts));
  builder.stream("opening", texts).process(() => ({
    process(_record, context) {
      context.store(store);
    },
  }));
  builder.stream("sending", texts).process(() => ({
    process(record, context) {
      context.forward(record, "elsewhere");
    },
  }));
  builder.stream("waiting", texts).processValues<string>(() => ({
    process(_record, { every, forward }) {
      every(1, "stream-time", () => forward({ value: "x" }));
    },
  }));
  const driver = drive(builder);
  const refusals = {
    opening: /has no access to the store rows: add \{ stores/,
    sending: /KSTREAM-PROCESSOR-\d+ has no child step elsewhere/,
    waiting: /no input record is being processed/,
  };
  for (const [topic, message] of Object.entries(refusals))
    assert.throws(() => driver.topic(topic).send({ key: "a", value: "x" }), message);
});

test("a processor's failing timer is reported and runs again, and a failing init stops the application", () => {
  const builder = new Builder();
  let runs = 0;
  builder.stream("in", texts).process(() => ({
    init({ every }) {
      every(5, "clock", () => {
        if (++runs === 1) throw new Error("not yet");
      });
    },
    process() {},
  }));
  const driver = drive(builder);
  assert.throws(() => driver.advance(5), /^StepError: process \(\S+\) failed in a timer: not yet/);
  driver.advance(5);
  assert.equal(runs, 2);
  const failing = new Builder();
  failing.stream("in", texts).process(() => ({
    init() {
      throw new Error("no service");
    },
    process() {},
  }));
  assert.throws(() => drive(failing), /^Error: process \(\S+\) cannot start: no service/);
});
