/** Compares processors, their stores and their timers with those that ran on Kafka Streams' own test driver. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { bytes, nullable, text } from "@samsa/client";
import type { Timer } from "@samsa/env";
import {
  Builder,
  test as drive,
  type KeyValueStore,
  keyValueStore,
  type Processor,
  type RecordContext,
  type StoreHandle,
  sessionStore,
  type ValueContext,
  windowStore,
} from "../index.ts";

interface Recorded {
  readonly name: string;
  /** Rows as in tools/RecordProcessors.java. */
  readonly input: string;
  readonly description: string;
  readonly topics: Record<string, unknown[]>;
}

type Text = string | null;
type Texts = Processor<Text, Text, RecordContext<Text, Text>>;

const maybeTexts = { key: nullable(text), value: nullable(text) };

/**
 * Concatenates the values of a key, deletes them after a record without a value, and emits all every ten milliseconds
 * of stream time.
 */
function joining(store: StoreHandle<KeyValueStore<Text, Text>>): Texts {
  return {
    init({ every, forward, store: open }) {
      every(10, "stream-time", () => {
        for (const [key, { value }] of open(store).range()) forward({ key, value: `${value}@` });
      });
    },
    process({ key, value, timestamp }, { forward, store: open }) {
      const before = open(store).get(key)?.value ?? "";
      const joined = value === null ? null : before + value;
      open(store).put(key, joined, timestamp);
      forward({ key, value: joined });
    },
  };
}

/** Emits a record whenever one of its timers runs. */
function manyTimers(): Texts {
  const kinds = ["clock", "stream-time"] as const;
  let cancelled: Timer | undefined;
  return {
    init({ every, forward }) {
      const schedule = (name: string, everyMs: number, by: "stream-time" | "clock", firstMs?: number): Timer =>
        every(everyMs, by, () => forward({ key: name, value: by }), firstMs);
      for (const name of "abcdefg") schedule(name, 10, "stream-time");
      schedule("h", 7, "stream-time");
      for (const name of "ijkl") schedule(name, 10, "clock");
      schedule("m", 4, "clock");
      cancelled = schedule("n", 5, "clock");
      for (const by of kinds) schedule("o", 20, by, 13);
    },
    process(record, { every, forward }) {
      forward(record);
      if (record.value !== "timer") return;
      cancelled?.cancel();
      for (const by of kinds) every(9, by, () => forward({ key: "p", value: by }), 12);
      const once = every(1, "stream-time", () => {
        forward({ key: "q", value: "stream-time" });
        once.cancel();
      });
    },
  };
}

/** The value of a record sets a timer ("a,clock,10", optionally followed by the first time) or cancels one ("a"). */
function requestedTimers(): Texts {
  const timers = new Map<string, Timer>();
  return {
    process({ value }, { every, forward }) {
      const [name = "", kind, everyMs, firstMs] = value?.split(",") ?? [];
      timers.get(name)?.cancel();
      if (kind === undefined) return;
      const by = kind === "clock" ? "clock" : "stream-time";
      const emit = (): void => forward({ key: name, value: by });
      timers.set(name, every(Number(everyMs), by, emit, firstMs === undefined ? undefined : Number(firstMs)));
    },
  };
}

function doubling(): Processor<Text, Text, ValueContext<Text>> {
  return {
    process({ value }, { forward }) {
      forward({ value: `${value}${value}` });
    },
  };
}

function sendingTo(step: string): Texts {
  return {
    process(record, { forward }) {
      forward(record, step);
    },
  };
}

const graphs: Record<string, (builder: Builder) => void> = {
  "a store and timers"(builder) {
    const seen = builder.store("seen", keyValueStore(maybeTexts));
    const stream = builder.stream("in", maybeTexts);
    stream.process(() => joining(seen), { ...maybeTexts, stores: [seen] }).to("out");
  },
  "a store that two processors share"(builder) {
    const both = builder.store("both", keyValueStore(maybeTexts));
    const options = { ...maybeTexts, stores: [both] };
    const left = builder.stream("left", maybeTexts);
    left.process(() => joining(both), { ...options, name: "from-left" }).to("out");
    const right = builder.stream("right", maybeTexts);
    right.process(() => joining(both), options).to("out");
  },
  "many timers"(builder) {
    builder.stream("in", maybeTexts).process(manyTimers, maybeTexts).to("out");
  },
  "timers that records ask for"(builder) {
    builder.stream("in", maybeTexts).process(requestedTimers, maybeTexts).to("out");
  },
  "totals behind processors"(builder) {
    const stream = builder.stream("in", maybeTexts);
    const counted = { value: text };
    const doubled = stream.processValues(doubling, maybeTexts);
    doubled.groupByKey().count().toStream().mapValues(String, counted).to("values");
    stream.processValues(doubling, { ...maybeTexts, name: "doubling" }).to("doubled");
    const later = (): Texts => ({
      process(record, { forward }) {
        forward({ ...record, timestamp: record.timestamp + 1 });
      },
    });
    const records = stream.process(later, maybeTexts);
    records.groupByKey().count().toStream().mapValues(String, counted).to("records");
  },
  "one step of several"(builder) {
    const sent = builder.stream("in", maybeTexts).process(() => sendingTo("two"), { ...maybeTexts, name: "sending" });
    sent.mapValues((value) => `${value}1`, { ...maybeTexts, name: "one" }).to("out");
    sent.mapValues((value) => `${value}2`, { ...maybeTexts, name: "two" }).to("out");
  },
  "steps by their names"(builder) {
    const seen = builder.store("seen", keyValueStore(maybeTexts));
    builder
      .graph()
      .source("reader", ["in", "more"], maybeTexts)
      .source("other reader", "other", maybeTexts)
      .processor("joining", () => joining(seen), { from: ["reader", "other reader"], stores: [seen] })
      .processor("sending", () => sendingTo("writer"), { from: "joining" })
      .sink("writer", "out", { ...maybeTexts, from: ["sending", "reader"] })
      .sink("other writer", "out2", { ...maybeTexts, from: "sending" });
  },
  "windows and sessions"(builder) {
    const windows = builder.store("windows", windowStore({ ...maybeTexts, sizeMs: 10, retentionMs: 1000 }));
    const sessions = builder.store("sessions", sessionStore({ ...maybeTexts, retentionMs: 1000 }));
    const windowing = (): Texts => ({
      process({ key, value, timestamp }, { forward, store }) {
        const startMs = Math.floor(timestamp / 10) * 10;
        const window = { key, startMs, endMs: startMs + 10 };
        const before = store(windows).get(window)?.value ?? null;
        store(windows).put(window, `${before}${value}`, timestamp);
        store(sessions).put({ key, startMs, endMs: timestamp }, value, timestamp);
        forward({ key, value: store(windows).get(window)?.value ?? null });
      },
    });
    const stream = builder.stream("in", maybeTexts);
    stream.process(windowing, { ...maybeTexts, stores: [windows, sessions] }).to("out");
  },
};

const [, ...lines] = readFileSync(join(import.meta.dirname, "../testdata/processors.jsonl"), "utf8")
  .trim()
  .split("\n");

for (const line of lines) {
  const { name, input, description, topics } = JSON.parse(line) as Recorded;
  test(`processors give the same results as in Kafka Streams: ${name}`, () => {
    const builder = new Builder();
    graphs[name]?.(builder);
    assert.equal(builder.describe(), description);
    assert.deepEqual(topicsAfter(builder, input), topics);
  });
}

function topicsAfter(builder: Builder, input: string): Recorded["topics"] {
  const driver = drive(builder);
  const textOf = (part = "-"): Text => (part === "-" ? null : part);
  for (const row of input.split("; ")) {
    const [topic = "", key, value, timestamp] = row.split(" ");
    if (topic === "advance") driver.advance(Number(key));
    else driver.topic(topic, maybeTexts).send({ key: textOf(key), value: textOf(value), timestamp: Number(timestamp) });
  }
  const hex = (part: Uint8Array | null): Text => (part === null ? null : Buffer.from(part).toString("hex"));
  const topics: Recorded["topics"] = {};
  for (const topic of driver.topics) {
    const records = driver.read(topic, { key: bytes, value: bytes });
    topics[topic] = records.map(({ key, value, timestamp }) => [hex(key), hex(value), timestamp]);
  }
  return topics;
}
