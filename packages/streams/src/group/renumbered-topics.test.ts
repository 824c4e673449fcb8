/** Stores and topics with generated names, in two versions of one application. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, type Table } from "../index.ts";
import { topologyForHeartbeat } from "./heartbeat-topology.ts";
import { findRenumberedTopics } from "./renumbered-topics.ts";

type Step = (builder: Builder<string, string>, topic: string) => unknown;

const table = (builder: Builder<string, string>, topic: string): Table<string, string> =>
  builder
    .stream(topic)
    .groupByKey()
    .reduce((_old, value) => value);

/** Each kind of step that keeps something, behind one topic. */
const steps: Record<string, Step> = {
  count: (builder, topic) => builder.stream(topic).groupByKey().count(),
  "count by another key": (builder, topic) =>
    builder
      .stream(topic)
      .groupBy((value) => value)
      .count(),
  repartition: (builder, topic) => builder.stream(topic).repartition().to("out"),
  "join of streams": (builder, topic) =>
    builder
      .stream(topic)
      .leftJoin(builder.stream(`other of ${topic}`), (value) => value, { withinMs: 10, graceMs: 10 }),
  "join by foreign key": (builder, topic) =>
    table(builder, topic).join(builder.table(`table of ${topic}`), (value) => value, { on: (value) => value }),
  suppress: (builder, topic) => table(builder, topic).suppress({ forMs: 10 }),
};

function graphOf(step: Step, ...topics: string[]) {
  const builder = new Builder({ key: text, value: text });
  for (const topic of topics) step(builder, topic);
  return topologyForHeartbeat(builder.topology, "app");
}

for (const [name, step] of Object.entries(steps)) {
  test(`a topology change that renumbers the internal topics of a step is detected: ${name}`, () => {
    const before = graphOf(step, "clicks", "orders");
    assert.deepEqual(findRenumberedTopics(before, graphOf(step, "clicks", "orders")), []);
    assert.deepEqual(
      findRenumberedTopics(before, graphOf(step, "clicks", "orders", "payments")),
      [],
      "one more behind them",
    );
    const taken = findRenumberedTopics(before, graphOf(step, "payments", "clicks", "orders"));
    assert(taken.some(({ before: oldName }) => oldName !== undefined));
    assert(taken.some(({ before: oldName }) => oldName === undefined));
    assert.notDeepEqual(
      findRenumberedTopics(before, graphOf(step, "payments", "orders")),
      [],
      "another one in its place",
    );
  });
}

test("adding a source topic to an aggregation does not report its internal topics as renumbered", () => {
  const count = (...topics: string[]) => {
    const builder = new Builder({ key: text, value: text });
    builder.stream(topics).groupByKey().count();
    return topologyForHeartbeat(builder.topology, "app");
  };
  assert.deepEqual(findRenumberedTopics(count("clicks"), count("clicks", "orders")), []);
});
