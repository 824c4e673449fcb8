/** The partitions of records that name none. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Deadline } from "../../cluster/deadline.ts";
import { withProducerFixture } from "../testing/producer-fixture.ts";
import { type PartitionerName, partitionerNames, resolvePartitioner } from "./partitioner.ts";

test("records without a key switch partition after 16 KiB, and use all partitions that have a leader", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const partitions = cluster.create("jobs", [0, 1, -1, 0, 1, 0]);
    const producer = kafka.producer();
    for (let number = 0; number < 150; number++) await producer.send("jobs", { value: "x".repeat(4000) });
    const counts = partitions.map(({ log }) => log.length);
    assert.equal(counts[2], 0);
    for (const [partition, count] of counts.entries())
      if (partition !== 2) assert(count >= 5 && count < 75, `partition ${partition} has ${count} of 150`);
  }));

test("records without a key switch to another partition when their partition loses its leader", () =>
  withProducerFixture(async ({ cluster, kafka, timed }) => {
    const partitions = cluster.create("jobs", [0, 1]);
    const producer = kafka.producer();
    const { partition } = await producer.send("jobs", { value: "first" });
    const lost = partitions[partition];
    assert(lost !== undefined);
    lost.leader = -1;
    await kafka.cluster.refresh(new Deadline(kafka.cluster.world.clock, 1000));
    assert((await timed(producer.send("jobs", { value: "next" }))) < 50);
  }));

test("after a send to a newly added partition, the producer hashes keys with the new partition count", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    cluster.create("orders", [0]);
    const producer = kafka.producer();
    await producer.send("orders", { key: "a", value: "first" });
    const partitions = cluster.create("orders", [0, 1, 0, 1]);
    assert.equal((await producer.send("orders", { partition: 3, value: "x" })).partition, 3);
    const sent = ["a", "b", "c", "d", "e", "f", "g"].map((key) => producer.send("orders", { key, value: key }));
    const used = new Set((await Promise.all(sent)).map(({ partition }) => partition));
    assert.equal(used.size, partitions.length);
  }));

test("the named partitioners map keys to the same partitions as the partitioners of other Kafka clients", () => {
  const path = join(import.meta.dirname, "testdata", "places.txt");
  const [head, ...lines] = readFileSync(path, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => line.split(" "));
  assert.deepEqual(head, ["key", ...partitionerNames]);
  for (const [hex = "", ...expected] of lines) {
    const key = Buffer.from(hex, "hex");
    const choice = { topic: "keys", key, value: null, partitionCount: 97 };
    const ours = partitionerNames.map((name) => String(resolvePartitioner(name)?.(choice)));
    assert.deepEqual(ours, expected, hex);
  }
  const partitionOf = (name: PartitionerName, key: string | null) =>
    resolvePartitioner(name)?.({ topic: "keys", key, value: null, partitionCount: 97 });
  assert.deepEqual(
    partitionerNames.map((name) => partitionOf(name, null)),
    [undefined, undefined, undefined, 0, undefined, undefined],
  );
  assert.equal(partitionOf("consistent_random", ""), undefined);
});

test("with rackAware, records without a key go to the leaders in the producer's rack, or to all if it has none", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const usedPartitions = async (topic: string, options: { rack: string; rackAware?: boolean }, hasKeys = false) => {
      const producer = kafka.producer(options);
      const used = new Set<number>();
      for (let number = 0; number < 40; number++)
        used.add(
          (await producer.send(topic, { key: hasKeys ? `${number}` : null, value: "x".repeat(9000) })).partition,
        );
      return [...used].toSorted();
    };
    cluster.create("two", [0, 1, 0, 1]);
    cluster.create("one", [0, 1, 0]);
    assert.deepEqual(await usedPartitions("two", { rack: "rack-1", rackAware: true }), [1, 3]);
    assert.deepEqual(await usedPartitions("one", { rack: "rack-1", rackAware: true }), [1]);
    assert.deepEqual(await usedPartitions("one", { rack: "rack-1", rackAware: true }, true), [0, 1, 2]);
    assert.deepEqual(await usedPartitions("one", { rack: "rack-9", rackAware: true }), [0, 1, 2]);
    assert.deepEqual(await usedPartitions("one", { rack: "rack-1" }), [0, 1, 2]);
    assert.throws(() => kafka.producer({ rackAware: true }), /rackAware requires rack/);
  }));
