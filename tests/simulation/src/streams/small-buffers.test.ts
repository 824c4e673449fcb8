/** Tasks that merge partitions by time, with a fetch buffer that is smaller than one batch of each. */
import { test } from "node:test";
import { Builder, text, tumbling } from "@samsa/streams";
import { StreamsNode } from "./streams-node.ts";

/** A task queues 1 MiB of each partition itself. */
const recordsInPartition = 40;
const value = "x".repeat(64_000);

/** Writes ten records for each second, to two partitions in turn. Each topic is a minute later than the one before. */
async function runOnBacklog(node: StreamsNode, topics: readonly string[], builder: Builder): Promise<void> {
  const producer = node.kafka.producer();
  const startMs = node.nowMs - (node.nowMs % 1000) - 3_600_000;
  for (let index = 0; index <= 2 * recordsInPartition; index++)
    for (const topic of topics)
      await producer.send(topic, {
        key: "key",
        value,
        partition: index % 2,
        timestamp: startMs + topics.indexOf(topic) * 60_000 + index * 100,
      });
  await node.run("instance", () => builder, { world: { ...node.simulation.world("instance"), memoryScale: 1 / 100 } });
}

test("a windowed count after a repartition drops nothing of a backlog in a small container", () =>
  StreamsNode.with({ orders: 2 }, async (node) => {
    let counted = 0;
    const builder = new Builder({ key: text, value: text });
    builder
      .stream("orders")
      .mapValues(() => "Oslo")
      .groupBy((city) => city)
      .window(tumbling({ sizeMs: 1000, graceMs: 0 }), { emit: "close" })
      .count()
      .toStream()
      .forEach((count) => {
        counted += count;
      });
    await runOnBacklog(node, ["orders"], builder);
    await node.until("all orders are counted", () => counted === 2 * recordsInPartition);
  }));

test("a task with two inputs reads both backlogs in a small container", () =>
  StreamsNode.with({ orders: 2, returns: 2 }, async (node) => {
    let seen = 0;
    const builder = new Builder({ key: text, value: text });
    builder
      .stream("orders")
      .merge(builder.stream("returns"))
      .forEach(() => void seen++);
    await runOnBacklog(node, ["orders", "returns"], builder);
    await node.until("all records are processed", () => seen === 2 * (2 * recordsInPartition + 1));
  }));
