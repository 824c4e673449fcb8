/** Stores and topics with generated names, in two versions of one application. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, type Table } from "../index.ts";
import { topologyForHeartbeat } from "./heartbeat-topology.ts";
import { findAmbiguousChangelogs, findRenumberedTopics } from "./renumbered-topics.ts";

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

test("unnamed stores with the same inputs are ambiguous if one is added, removed or moved, until they are named", () => {
  const versionOf = (stores: readonly (string | undefined)[], filters = 0) => {
    const builder = new Builder({ key: text, value: text });
    let stream = builder.stream("orders");
    for (let count = 0; count < filters; count++) stream = stream.filter(() => true);
    for (const store of stores) stream.groupByKey().count(store === undefined ? {} : { store });
    const unnamed = new Set(Array.from(builder.topology.generatedStores, (store) => `app-${store}-changelog`));
    return { graph: topologyForHeartbeat(builder.topology, "app"), unnamed };
  };
  const [one, two] = [versionOf([undefined]), versionOf([undefined, undefined])];
  const first = "KSTREAM-AGGREGATE-STATE-STORE-0000000001";
  const isAmbiguous = (before: typeof one, { graph, unnamed }: typeof one): boolean =>
    findAmbiguousChangelogs(before.graph, graph, unnamed).length > 0;
  assert(isAmbiguous(one, two));
  assert(isAmbiguous(two, one));
  assert(isAmbiguous(two, versionOf([undefined, undefined], 2)));
  assert(!isAmbiguous(two, two));
  assert(!isAmbiguous(one, versionOf([undefined, "new"])));
  assert(!isAmbiguous(one, versionOf([first, undefined])));
  assert(!isAmbiguous(two, versionOf([first])));
});
