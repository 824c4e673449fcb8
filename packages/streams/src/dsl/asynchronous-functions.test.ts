/** Asynchronous functions are refused wherever the result is needed immediately, with an error that names the step. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, keyValueStore, session, test as testDriver, tumbling } from "../index.ts";
import type { Stream } from "./stream.ts";
import type { Table } from "./table.ts";

const texts = { key: text, value: text };
const windows = tumbling({ sizeMs: 10, graceMs: 0 });
const sessions = session({ gapMs: 10, graceMs: 0 });
const concat = (one: string, other: string): string => one + other;
const first = (): string => "";

/** The compiler refuses them too. */
const later = (async () => "a") as never;
const laterItems = async function* (): AsyncGenerator<string> {
  yield "a";
} as never;
const laterType = { encode: later, decode: later };

type Steps = (stream: Stream<string, string>, table: Table<string, string>, builder: Builder) => unknown;
const steps: Record<string, Steps> = {
  filter: (stream) => stream.filter(later),
  mapValues: (stream) => stream.mapValues(later),
  flatMapValues: (stream) => stream.flatMapValues(later),
  "flatMapValues, asynchronous generator": (stream) => stream.flatMapValues(laterItems),
  "flatMapValues, list of promises": (stream) => stream.flatMapValues((() => [Promise.resolve("a")]) as never),
  map: (stream) => stream.map(later),
  "map, value": (stream) => stream.map(((_value: string, key: string) => [key, Promise.resolve("a")]) as never),
  flatMap: (stream) => stream.flatMap(later),
  "flatMap, asynchronous generator": (stream) => stream.flatMap(laterItems),
  rekey: (stream) => stream.rekey(later),
  groupBy: (stream) => stream.groupBy(later).count(),
  split: (stream) => stream.split({ one: later }),
  "to, topic": (stream) => stream.to(later),
  "to, partitioner": (stream) => stream.to("out", { partitioner: later }),
  "to, type": (stream) => stream.to("out", { value: laterType }),
  "repartition, partitioner": (stream) => stream.repartition({ partitioner: later }),
  "join with a table": (stream, table) => stream.join(table, later),
  "join with a stream": (stream) => stream.join(stream, later, { withinMs: 10 }),
  "leftJoin with a stream": (stream) => stream.leftJoin(stream, later, { withinMs: 10 }),
  "join with a global table, on": (stream, _table, builder) =>
    stream.join(builder.globalTable<string, string>("global"), concat, { on: later }),
  "process, create": (stream) => stream.process(later),
  "process, store": (stream, _table, builder) => {
    const kept = builder.store("kept", keyValueStore({ key: text, value: laterType }));
    const process = ({ key }: { readonly key: string }, context: { store(of: typeof kept): unknown }): void =>
      (context.store(kept) as { put(key: string, value: string, timestamp: number): void }).put(key, "a", 0);
    stream.process(() => ({ process }) as never, { stores: [kept] });
  },
  reduce: (stream) => stream.groupByKey().reduce(later),
  "aggregate, initial": (stream) => stream.groupByKey().aggregate(later, concat),
  "aggregate, add": (stream) => stream.groupByKey().aggregate(first, later),
  "aggregate in windows": (stream) => stream.groupByKey().window(windows).aggregate(first, later),
  "aggregate in sessions, merge": (stream) => stream.groupByKey().window(sessions).aggregate(first, concat, later),
  cogroup: (stream) => stream.groupByKey().cogroup(later).aggregate(first, { value: text }),
  "filter of a table": (_stream, table) => table.filter(later),
  "mapValues of a table": (_stream, table) => table.mapValues(later),
  "groupBy of a table": (_stream, table) => table.groupBy(later, texts).count(),
  "aggregate of a table, subtract": (_stream, table) =>
    table.groupBy((value, key) => [key, value], texts).aggregate(first, concat, later),
  "join of tables": (_stream, table) => table.join(table, later),
  "join of tables, on": (_stream, table) => table.join(table, concat, { on: later }),
};

for (const [name, build] of Object.entries(steps))
  test(`the streams DSL refuses an asynchronous function: ${name}`, () => {
    assert.throws(() => {
      const builder = new Builder(texts);
      build(builder.stream("in"), builder.table("rows"), builder);
      const driver = testDriver(builder);
      if (builder.topology.globalStores.size > 0) driver.topic("global").send({ key: "a", value: "a" });
      // The second one changes the row of the first, merges with its session, and makes timers due.
      for (const timestamp of [0, 5]) {
        driver.topic("rows").send({ key: "a", value: `${timestamp}`, timestamp });
        driver.topic("in").send({ key: "a", value: "a", timestamp });
      }
    }, /use mapAsync/);
  });

test("an asynchronous timestamp extractor or source deserializer is rejected", () => {
  for (const options of [{ timestamp: later }, { value: laterType }]) {
    const builder = new Builder(texts);
    builder.stream<string, string>("in", options).to("out");
    const driver = testDriver(builder);
    assert.throws(() => driver.topic("in", texts).send({ key: "a", value: "a" }), /use mapAsync/);
  }
});

test("an event sourcing decider with an async function throws an error that suggests mapAsync", () => {
  const good = { initial: first, decide: (command: string) => [command], evolve: concat };
  for (const part of ["initial", "decide", "evolve"]) {
    const builder = new Builder();
    builder.decider("a", { ...good, [part]: later }, { id: text, command: text, event: text, state: text });
    const driver = testDriver(builder);
    assert.throws(() => driver.topic("a-commands").send({ key: "a", value: "a" }), /use mapAsync/, part);
  }
});

test("forward() of processValues throws if it is called after its input record has been processed", () => {
  const builder = new Builder(texts);
  const late: (() => void)[] = [];
  const stream = builder.stream<string, string>("in");
  stream
    .processValues<string>(() => ({ process: ({ value }, { forward }) => late.push(() => forward({ value })) }))
    .to("out");
  const driver = testDriver(builder);
  for (const key of ["a", "b"]) driver.topic("in").send({ key, value: key });
  for (const forward of late) assert.throws(forward, /use mapAsync/);
  assert.deepEqual(driver.read("out"), []);
});

/** Only compiled, never called: the compiler must reject the marked lines. */
export function callsThatMustNotCompile(stream: Stream<string, string>, table: Table<string, string>): void {
  // @ts-expect-error: asynchronous
  stream.mapValues(async (value) => value);
  // @ts-expect-error: asynchronous
  stream.rekey(async (value) => value);
  // @ts-expect-error: asynchronous
  stream.join(table, async (value) => value);
  // @ts-expect-error: asynchronous
  table.mapValues(async (value) => value);
}

/** Functions with explicit types must still be accepted. */
export function callsThatMustCompile<Value, Result>(
  stream: Stream<string, Value>,
  by: (value: Value) => Result,
  look: (value: Value) => unknown,
): Stream<string, Result> {
  return stream.peek(look).mapValues(by);
}
