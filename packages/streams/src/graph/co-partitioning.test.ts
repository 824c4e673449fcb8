/**
 * The topics that must be co-partitioned. tools/compare-graphs.ts compares the groups of random topologies with Kafka
 * Streams.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder } from "../index.ts";
import { checkCoPartitioning, coPartitionGroups } from "./co-partitioning.ts";
import { splitIntoSubTopologies } from "./sub-topologies.ts";

const texts = { key: text, value: text };
const join = (value: string, row: string): string => value + row;

test("each sub-topology has the co-partition groups of its own topics", () => {
  const builder = new Builder();
  const orders = builder.stream("orders", texts).join(builder.table("customers", texts), join, texts);
  const byValue = orders.rekey((value) => value, texts);
  byValue.join(builder.table("prices", texts), join).to("out", texts);
  builder.stream("alone", texts).to("out");
  const { topology } = builder;
  const groups = splitIntoSubTopologies(topology.steps).map((steps) => coPartitionGroups(topology, steps));
  assert.deepEqual(groups, [[["orders", "customers"]], [["KSTREAM-KEY-SELECT-0000000005-repartition", "prices"]], []]);
});

test("joining topics that are not co-partitioned fails with the step's name, the partition counts and a hint", () => {
  const builder = new Builder();
  builder.stream("orders", texts);
  const again = builder.stream("orders", texts);
  again.join(builder.table("customers", texts), join).to("out", texts);
  const check = (customers: number): void =>
    checkCoPartitioning(builder.topology, (topic) => (topic === "customers" ? customers : 3));
  assert.throws(() => check(4), {
    code: "BAD_OPTION",
    message:
      /^join \(\S+\) joins records by key, so its topics need the same number of partitions, but orders has 3, customers has 4. Change the topics, or use repartition\(\) on a stream$/,
  });
  check(3);
});

test("topics that are joined through a third topic must be co-partitioned too", () => {
  const builder = new Builder();
  const middle = builder.stream("in", texts).repartition({ name: "middle" });
  middle.join(builder.table("one", texts), join).to("out", texts);
  middle.join(builder.table("two", texts), join).to("out", texts);
  const partitions: Record<string, number> = { in: 7, one: 3, two: 4 };
  assert.throws(() => checkCoPartitioning(builder.topology, (topic) => partitions[topic] ?? 0), /one has 3, two has 4/);
});

test("co-partition groups include the topics that are joined after suppress or by cogroup", () => {
  const builder = new Builder();
  const held = builder.table("rows", texts).suppress({ forMs: 5 });
  const stream = builder.stream("in", texts).rekey((value) => value, texts);
  stream.join(held, (one, other) => one + other, { name: "joined" });
  const add = (all: string, value: string): string => all + value;
  const others = builder.stream("other", texts).groupByKey();
  stream
    .groupByKey({ name: "mine" })
    .cogroup(add)
    .cogroup(others, add)
    .aggregate(() => "", { value: text });
  const groups = splitIntoSubTopologies(builder.topology.steps).flatMap((steps) =>
    coPartitionGroups(builder.topology, steps).map((group) => group.sort()),
  );
  assert.deepEqual(groups.sort(), [
    ["joined-repartition", "rows"],
    ["mine-repartition", "other"],
  ]);
});
