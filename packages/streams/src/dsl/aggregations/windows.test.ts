/**
 * These tests show what applications see of windows. The totals of windows are compared with Kafka Streams in
 * testing/kafka-streams.test.ts.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, text } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { Builder, test as drive, hopping, session, sliding, tumbling, unlimited } from "../../index.ts";

const texts = { key: text, value: text };

test("a windowed aggregate is emitted with its key and window, and late records are logged", () => {
  const builder = new Builder();
  const windows = tumbling({ sizeMs: 10, graceMs: 0 });
  builder.stream("in", texts).groupByKey().window(windows).count({ store: "counts" }).toStream().to("out");
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => void warnings.push(message) };
  const driver = drive(builder, { logger });
  for (const timestamp of [12, 20, 19]) driver.topic("in").send({ key: "a", value: "x", timestamp });
  const counts = [
    { key: { key: "a", startMs: 10, endMs: 20 }, value: 1, timestamp: 12, headers: [] },
    { key: { key: "a", startMs: 20, endMs: 30 }, value: 1, timestamp: 20, headers: [] },
  ];
  assert.deepEqual(driver.read("out"), counts);
  assert.deepEqual(driver.read("app-counts-changelog"), counts);
  assert.deepEqual(
    warnings.map((each) => each.replace(/:\d+/, "")),
    [
      "The record at offset 2 of in-0 is too late for count (windows.test.ts): its window has closed, so it is not counted there",
    ],
  );
});

test("merging two session windows emits tombstones for both and the merged aggregate, all without headers", () => {
  const builder = new Builder();
  const sessions = builder
    .stream("in", texts)
    .groupByKey()
    .window(session({ gapMs: 5, graceMs: 10 }));
  // A total that is changed in place must not change what was kept.
  const push = (list: string[], ...values: string[]): string[] => {
    list.push(...values);
    return list;
  };
  sessions
    .aggregate(
      () => [],
      (list, value) => push(list, value),
      (one, other) => push(one, ...other),
      { value: json<string[]>() },
    )
    .toStream()
    .to("out");
  const driver = drive(builder);
  const headers = [{ key: "from", value: "here" }];
  for (const [value, timestamp] of [
    ["x", 10],
    ["z", 18],
    ["y", 14],
  ] as const)
    driver.topic("in").send({ key: "a", value, timestamp, headers });
  const emitted = (startMs: number, endMs: number, value: string[] | null) => ({
    key: { key: "a", startMs, endMs },
    value,
    timestamp: endMs,
    headers: [],
  });
  assert.deepEqual(driver.read("out"), [
    emitted(10, 10, ["x"]),
    emitted(18, 18, ["z"]),
    emitted(10, 10, null),
    emitted(18, 18, null),
    emitted(10, 18, ["x", "z", "y"]),
  ]);
});

test("an aggregator that mutates its aggregate emits the same results as an aggregator that returns a copy", () => {
  const changing = (list: string[], value: string): string[] => {
    list.push(value);
    return list;
  };
  const making = (list: string[], value: string): string[] => [...list, value];
  for (const windows of [
    sliding({ differenceMs: 10, graceMs: 50 }),
    hopping({ sizeMs: 10, advanceMs: 5, graceMs: 50 }),
  ]) {
    const [changed, made] = [changing, making].map((add) => {
      const builder = new Builder();
      const totals = builder.stream("in", texts).groupByKey().window(windows);
      const lists = totals.aggregate<string[]>(() => [], add, { value: json<string[]>() });
      // The topic of the groups has old values too.
      lists.groupBy((list) => [String(list.length), list.join()], { ...texts, name: "sizes" }).count();
      const driver = drive(builder);
      for (const [value, timestamp] of Object.entries([5, 12, 20, 30, 30, 23, 3]))
        driver.topic("in").send({ key: "a", value, timestamp });
      return driver.topics.map((topic) => driver.read(topic));
    });
    assert.deepEqual(changed, made);
  }
});

test("windows that could contain no record, or never emit a result, are rejected", () => {
  const byKey = new Builder().stream("in", texts).groupByKey();
  const refused: readonly (readonly [() => unknown, RegExp])[] = [
    [() => tumbling({ sizeMs: 0, graceMs: 0 }), /sizeMs is 0: it must be a whole number of at least 1/],
    [() => tumbling({ sizeMs: 10, graceMs: -1 }), /graceMs is -1/],
    [() => hopping({ sizeMs: 10, advanceMs: 1.5, graceMs: 0 }), /advanceMs is 1.5/],
    [() => hopping({ sizeMs: 10, advanceMs: 11, graceMs: 0 }), /advanceMs is 11, more than sizeMs \(10\)/],
    [() => session({ gapMs: 0, graceMs: 0 }), /gapMs is 0/],
    [() => sliding({ differenceMs: 0, graceMs: 0 }), /differenceMs is 0/],
    [() => unlimited({ startMs: -1 }), /startMs is -1/],
    [() => byKey.window(unlimited(), { emit: "close" }), /an unlimited window never closes/],
    [() => byKey.window(unlimited()).count().suppress({ untilWindowCloses: true }), /no windows that close/],
    [() => byKey.window(tumbling({ sizeMs: 10, graceMs: 5 }), { retentionMs: 14 }), /can change for 15 ms/],
  ];
  for (const [make, message] of refused) assert.throws(make, { code: "BAD_OPTION", message });
});

test("a record without a timestamp has the time 0 in windows, joins and versioned tables, with a warning", () => {
  const input = (builder: Builder) => builder.stream("in", texts);
  const grouped = (builder: Builder) => input(builder).groupByKey();
  const concat = (one: string, other: string) => one + other;
  const graphs = [
    (builder: Builder) =>
      grouped(builder)
        .window(tumbling({ sizeMs: 10, graceMs: 0 }))
        .count()
        .toStream(),
    (builder: Builder) =>
      grouped(builder)
        .window(session({ gapMs: 10, graceMs: 0 }))
        .count()
        .toStream(),
    (builder: Builder) =>
      input(builder).join(
        input(builder).filter(() => true),
        concat,
        { withinMs: 10 },
      ),
    (builder: Builder) => builder.table("in", { ...texts, historyMs: 10 }).toStream(),
  ];
  for (const graph of graphs) {
    const run = (firstMs: number) => {
      const [builder, values, warnings] = [new Builder(), [] as unknown[], [] as string[]];
      graph(builder).forEach((value) => void values.push(value));
      const driver = drive(builder, { logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
      for (const timestamp of [firstMs, firstMs, 3]) driver.topic("in").send({ key: "a", value: "x", timestamp });
      return { values, warnings };
    };
    const { values, warnings } = run(-1);
    assert.deepEqual(values, run(0).values);
    assert.match(`${warnings}`, /without a timestamp/);
    assert.deepEqual(warnings, [...new Set(warnings)], "each step warns once");
  }
});
