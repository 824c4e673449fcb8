/**
 * Compares topologies with the results of Kafka Streams' own test driver: description, topics and every byte in them
 * must be the same. The exception is `withoutOptionalResponses`.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { nullable, text } from "@samsa/client";
import { hopping, session, sliding, tumbling } from "../dsl/aggregations/windows.ts";
import type { Builder } from "../dsl/builder.ts";
import {
  buildRecordedTopology,
  formatWindowLikeJava,
  type RecordedTopology,
  type RecordedTopologyOutputs,
  runRecordedTopology,
  withoutOptionalResponses,
} from "./recorded-graph.ts";

interface Recorded extends RecordedTopologyOutputs {
  readonly name: string;
  readonly input: Parameters<typeof runRecordedTopology>[0];
}

const texts = { key: text, value: text };
const maybeTexts = { key: nullable(text), value: nullable(text) };

/** The same graphs, built here. */
const graphs: Record<string, (builder: Builder) => void> = {
  count(builder) {
    builder.stream("in", texts).groupByKey().count({ store: "counts" }).toStream().to("out");
  },
  "group by another key, generated names"(builder) {
    const byValue = builder.stream("in", texts).groupBy((value) => value, { key: text });
    byValue.count().toStream().to("out");
  },
  "group by another key, named"(builder) {
    const firstLetter = (value: string | null): string | null => value?.slice(0, 1) ?? null;
    const byLetter = builder.stream("in", maybeTexts).groupBy(firstLetter, { name: "by-letter", key: nullable(text) });
    byLetter.count({ store: "counts" }).toStream().to("out");
    byLetter
      .reduce((one, other) => `${one}${other}`)
      .toStream()
      .to("letters");
  },
  "reduce and aggregate"(builder) {
    const byKey = builder.stream("in", texts).groupByKey();
    const sums = { store: "s", name: "sums", value: text };
    byKey
      .reduce((one, other) => one + other)
      .toStream()
      .to("out");
    byKey
      .aggregate(
        () => "0",
        (sum, value, key) => sum + key + value,
        sums,
      )
      .toStream({ name: "updates" })
      .to("sums");
  },
  tumbling(builder) {
    const windows = tumbling({ sizeMs: 10, graceMs: 5 });
    builder.stream("in", texts).groupByKey().window(windows).count({ store: "w" }).toStream().to("out");
  },
  "tumbling, another key, generated names"(builder) {
    const byLetter = builder
      .stream("in", maybeTexts)
      .groupBy((value) => value?.slice(0, 1) ?? null, { key: nullable(text) });
    byLetter
      .window(tumbling({ sizeMs: 10, graceMs: 5 }))
      .aggregate(
        (): string | null => "",
        (sum, value) => (sum !== null && sum.length > 1 ? null : `${sum}${value}`),
        { value: nullable(text) },
      )
      .toStream()
      .to("out");
  },
  hopping(builder) {
    const windows = hopping({ sizeMs: 10, advanceMs: 5, graceMs: 0 });
    const joined = builder.stream("in", texts).groupByKey().window(windows);
    joined
      .reduce((one, other) => one + other)
      .toStream()
      .rekey(formatWindowLikeJava, { key: text })
      .to("out");
  },
  "hopping, counts filtered"(builder) {
    const windows = hopping({ sizeMs: 10, advanceMs: 3, graceMs: 50 });
    const counts = builder.stream("in", texts).groupByKey().window(windows).count();
    counts
      .filter((count) => count % 2 === 0)
      .toStream()
      .to("out");
  },
  session(builder) {
    const windows = session({ gapMs: 10, graceMs: 0 });
    builder.stream("in", texts).groupByKey().window(windows).count({ store: "s" }).toStream().to("out");
  },
  "sessions that merge"(builder) {
    const sessions = builder
      .stream("in", maybeTexts)
      .groupByKey()
      .window(session({ gapMs: 12, graceMs: 8 }));
    sessions
      .reduce((one, other) => `${one}${other}`)
      .toStream()
      .rekey(formatWindowLikeJava, { key: text })
      .to("out");
    const sums = sessions.aggregate(
      (): string | null => "",
      (sum, value, key) => (sum !== null && sum.length > 5 ? null : `${sum}${key}${value}`),
      (one, other) => `${one}&${other}`,
      { value: nullable(text) },
    );
    sums
      .filter((sum) => sum !== null && sum.length < 5)
      .toStream()
      .rekey(formatWindowLikeJava, { key: text })
      .to("sums");
  },
  sliding(builder) {
    const windows = sliding({ differenceMs: 10, graceMs: 50 });
    const joined = builder.stream("in", texts).groupByKey().window(windows);
    joined
      .reduce((one, other) => one + other)
      .toStream()
      .rekey(formatWindowLikeJava, { key: text })
      .to("out");
  },
  "sliding, late records"(builder) {
    const windows = sliding({ differenceMs: 10, graceMs: 4 });
    const joined = builder.stream("in", texts).groupByKey().window(windows);
    joined
      .aggregate(
        () => "",
        (sum, value) => sum + value,
        { value: text },
      )
      .toStream()
      .rekey(formatWindowLikeJava, { key: text })
      .to("out");
  },
  "stateless steps"(builder) {
    builder
      .stream("in", maybeTexts)
      .filter((value) => value !== null)
      .mapValues((value) => `${value}!`)
      .peek(() => {})
      .map((value, key) => [value, key])
      .flatMapValues((value) => (value === null ? [] : [value, value + value]))
      .flatMap((value, key) => [
        [key, value],
        [value, key],
      ])
      .rekey((value, key) => key + value)
      .to("out", texts);
  },
  "split and merged"(builder) {
    const isKey = (requested: string) => (_value: string, key: string) => key === requested;
    const { a, b, rest } = builder.stream("in", texts).split({ a: isKey("a"), b: isKey("b") }, { name: "part-" });
    a.mapValues((value) => `${value}a`)
      .merge(rest)
      .to("out", texts);
    b.to("b");
  },
  "split, generated names"(builder) {
    const { a, rest } = builder.stream("in", texts).split({ a: (_value, key) => key === "a" });
    a.to("a");
    rest.to("rest");
    builder.stream("in", texts).to("again");
  },
  repartitioned(builder) {
    builder.stream("in", texts).repartition().to("out");
    const byValue = builder.stream("in", texts).rekey((value) => value, { key: text });
    byValue.repartition({ name: "mine" }).groupByKey().count().toStream().to("counts");
  },
  "stream to table"(builder) {
    const stream = builder.stream("in", texts);
    stream.toTable().toStream().to("out");
    const again = builder.stream("in", texts);
    again
      .rekey((value) => value, { key: text })
      .toTable({ store: "rows" })
      .toStream()
      .to("kept");
    const named = builder.stream("in", texts).rekey((value) => value, { key: text });
    named.toTable({ name: "named" }).toStream().to("named");
  },
  "two topics"(builder) {
    builder.stream(["in", "other"], texts).to("out");
  },
  "table filter"(builder) {
    builder
      .table("p", texts)
      .filter((value) => value.startsWith("a"))
      .toStream()
      .to("out");
  },
  "kept table filtered"(builder) {
    const rows = builder.table("p", { ...texts, store: "rows" });
    rows
      .filter((value) => value.startsWith("a"))
      .toStream()
      .to("out");
  },
  "kept table mapped and filtered"(builder) {
    const rows = builder.table("p", { ...texts, name: "rows-of-p", store: "rows" });
    rows
      .mapValues((value) => value + value, { value: text })
      .filter((value) => value.startsWith("a"), { store: "filtered" })
      .mapValues((value) => `${value}!`, { store: "mapped", value: text })
      .toStream()
      .to("out");
  },
  "kept filter of a table that is not kept"(builder) {
    builder
      .table("p", texts)
      .filter((value) => value.startsWith("a"), { store: "filtered" })
      .toStream()
      .to("out");
  },
  "filters one behind the other"(builder) {
    const kept = builder.table("p", texts).filter((value) => value.startsWith("a"), { store: "filtered" });
    kept
      .filter((value) => value.endsWith("1"))
      .toStream()
      .to("out");
  },
  "counts filtered"(builder) {
    const counts = builder.stream("in", texts).groupByKey().count();
    counts
      .filter((count) => count % 2 === 0)
      .toStream()
      .to("out");
  },
  "stream-table left"(builder) {
    const stream = builder.stream("s", texts);
    stream.leftJoin(builder.table("t", texts), (value, row) => `${value}+${row}`).to("out", texts);
  },
  "table-table inner"(builder) {
    const rows = builder.table("p", texts);
    const joined = rows.join(builder.table("q", texts), (one, other) => `${one}+${other}`, { value: text });
    joined.toStream().to("out");
  },
  "table-table outer"(builder) {
    const rows = builder.table("p", texts);
    const joined = rows.outerJoin(builder.table("q", texts), (one, other) => `${one}+${other}`, { value: text });
    joined.toStream().to("out");
  },
  "table grouped by its value's first letter"(builder) {
    const byLetter = builder.table("p", texts).groupBy((value) => [value.slice(0, 1), value], texts);
    byLetter.count().toStream().to("out");
  },
  "windowed totals joined"(builder) {
    const byKey = builder.stream("in", texts).groupByKey();
    const concat = (one: string, other: string): string => one + other;
    const join = (count: number, sum: string | null): string => `${count}+${sum}`;
    const sessions = byKey.window({ gapMs: 5, graceMs: 30 });
    sessions
      .count({ store: "counts" })
      .leftJoin(sessions.reduce(concat, { store: "texts" }), join)
      .toStream()
      .rekey(formatWindowLikeJava)
      .to("sessions", texts);
    const times = byKey.window({ sizeMs: 10, advanceMs: 10, graceMs: 30 });
    times
      .count({ store: "counts-in-time" })
      .join(times.reduce(concat, { store: "texts-in-time" }), join)
      .toStream()
      .rekey(formatWindowLikeJava)
      .to("times", texts);
  },
  "stream-table after a change of key"(builder) {
    const stream = builder.stream("s", texts).rekey(() => "k", texts);
    stream.join(builder.table("t", texts), (value, row) => `${value}+${row}`).to("out", texts);
  },
};

/** The first line of a file states how it was made. */
function linesOf<Line>(file: string): Line[] {
  const lines = readFileSync(join(import.meta.dirname, "../testdata", file), "utf8")
    .trim()
    .split("\n");
  return lines.slice(1).map((line) => JSON.parse(line) as Line);
}

const recorded = linesOf<Recorded>("kafka-streams.jsonl");

test("every topology recorded from Kafka Streams has a test, and every tested topology has a recording", () => {
  assert.deepEqual(recorded.map(({ name }) => name).sort(), Object.keys(graphs).sort());
});

for (const { name, input, ...expected } of recorded) {
  test(`a DSL topology gives the same results as in Kafka Streams: ${name}`, () => {
    assertSame(runRecordedTopology(input, graphs[name]!), expected, name);
  });
}

test("randomly generated topologies have the same descriptions and output bytes as in Kafka Streams", () => {
  const files = ["random", "totals", "joins", "joins-without-grace"];
  const all = files.flatMap((file) => linesOf<RecordedTopology>(`${file}-graphs.jsonl`));
  assert(all.length > 0);
  for (const { graph, input, optimize, ...expected } of all) {
    const ours = runRecordedTopology(input, (builder) => buildRecordedTopology(builder, graph), optimize);
    assertSame(ours, expected, JSON.stringify(graph));
  }
});

test("randomly generated topologies give the same output when they restart after each record", () => {
  const files = ["random", "totals", "joins", "joins-without-grace"];
  for (const { graph, input, optimize, topics } of files.flatMap((file) =>
    linesOf<RecordedTopology>(`${file}-graphs.jsonl`),
  )) {
    const ours = runRecordedTopology(input, (builder) => buildRecordedTopology(builder, graph), optimize, {
      restarts: true,
    });
    // The records in changelogs of joins are numbered, and the numbers start again.
    const outputs = (all: RecordedTopologyOutputs["topics"]) =>
      Object.fromEntries(Object.entries(all).filter(([topic]) => !topic.endsWith("-changelog")));
    assert.deepEqual(outputs(withoutOptionalResponses(ours.topics, topics)), outputs(topics), JSON.stringify(graph));
  }
});

/** Older records say nothing of topics for brokers. */
function assertSame(ours: RecordedTopologyOutputs, theirs: RecordedTopologyOutputs, graph: string): void {
  const { internalTopics, coPartitionGroups } = ours;
  assert.deepEqual(
    { ...ours, topics: withoutOptionalResponses(ours.topics, theirs.topics) },
    { internalTopics, coPartitionGroups, ...theirs },
    graph,
  );
}
