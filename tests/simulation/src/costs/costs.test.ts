/** How the costs of producing, fetching, committing and starting grow with the records and the partitions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Kafka } from "@samsa/client";
import { assertGrowth, type Costs } from "@samsa/env/simulated";
import { OneNode } from "../client/one-node.ts";

type Producer = ReturnType<Kafka["producer"]>;

const topic = "orders";
const value = Buffer.alloc(100, "v");
/** Large enough for an index entry of its own. */
const largeValue = Buffer.alloc(5000, "v");

/** The client's round trips and network bytes, and the node's other costs. */
function costsOf({ simulation }: OneNode): Costs {
  const { roundTrips, networkBytes } = simulation.costs("client");
  return { ...simulation.costs("node"), roundTrips, networkBytes };
}

/** Runs `task` on a new node with an empty topic. The task calls `startCounting` after its preparations. */
async function measure(
  partitions: number,
  task: (scene: OneNode, producer: Producer) => Promise<void>,
): Promise<Costs> {
  const scene = new OneNode();
  await scene.start();
  const costs = await scene.play(async () => {
    await scene.createTopic(topic, 0, { partitions });
    await task(scene, scene.kafka.producer());
    return costsOf(scene);
  });
  await scene.stop();
  return costs;
}

/** Sends `count` records at once, to the partitions in turn. */
async function send(producer: Producer, count: number, partitions = 1): Promise<void> {
  await Promise.all(
    Array.from({ length: count }, (_, at) => producer.send(topic, { value, partition: at % partitions })),
  );
}

async function sendBatches(producer: Producer, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent++) await producer.send(topic, { value: largeValue, partition: 0 });
}

async function countRecords(consumer: AsyncIterable<unknown>): Promise<number> {
  let records = 0;
  for await (const _ of consumer) records++;
  return records;
}

/** Also empties the node's caches. */
async function restart({ node, simulation }: OneNode): Promise<void> {
  await node.stop();
  node.kill();
  simulation.startCounting();
  await node.start();
}

test("producing ten times the records takes the same round trips and file calls, and linear bytes", async () => {
  const produce = (records: number) =>
    measure(1, async (scene, producer) => {
      await send(producer, 1);
      scene.simulation.startCounting();
      await send(producer, records);
    });
  await assertGrowth(12, produce, {
    roundTrips: "constant",
    fileCalls: "constant",
    networkBytes: "linear",
    fileBytesWritten: "linear",
  });
});

test("producing to ten times the partitions takes the same round trips, and linear bytes and file calls", async () => {
  const produce = (partitions: number) =>
    measure(partitions, async (scene, producer) => {
      scene.simulation.startCounting();
      await send(producer, partitions, partitions);
    });
  await assertGrowth(5, produce, { roundTrips: "constant", networkBytes: "linear", fileCalls: "linear" });
});

test("producing a batch costs the same in a log of ten times the size", async () => {
  const produce = (batches: number) =>
    measure(1, async (scene, producer) => {
      await sendBatches(producer, batches);
      scene.simulation.startCounting();
      await sendBatches(producer, 1);
    });
  await assertGrowth(10, produce, { fileCalls: "constant", fileBytesRead: "constant", fileBytesWritten: "constant" });
});

test("fetching ten times the partitions takes the same round trips, and linear bytes", async () => {
  const fetch = (partitions: number) =>
    measure(partitions, async (scene, producer) => {
      await send(producer, 3 * partitions, partitions);
      scene.simulation.startCounting();
      const records = await countRecords(scene.kafka.consumer({ topics: topic, from: "earliest", until: "end" }));
      assert.equal(records, 3 * partitions);
    });
  await assertGrowth(5, fetch, { roundTrips: "constant", networkBytes: "linear" });
});

test("fetching the last batch from the disk costs the same in a log of ten times the size", async () => {
  const fetch = (batches: number) =>
    measure(1, async (scene, producer) => {
      await sendBatches(producer, batches);
      await restart(scene);
      await using kafka = scene.connect();
      scene.simulation.startCounting();
      const partitions = [{ topic, partition: 0, offset: batches - 1 }];
      assert.equal(await countRecords(kafka.consumer({ partitions, until: "end" })), 1);
    });
  const { small } = await assertGrowth(10, fetch, {
    roundTrips: "constant",
    networkBytes: "constant",
    fileCalls: "constant",
    fileBytesRead: "constant",
  });
  assert(small.fileBytesRead >= largeValue.length);
});

test("committing ten times the partitions takes the same round trips and file calls, and linear bytes", async () => {
  const commit = (partitions: number) =>
    measure(partitions, async (scene, producer) => {
      await send(producer, partitions, partitions);
      let unread = partitions;
      const consumer = scene.kafka.consumer({ group: "billing", topics: topic, from: "earliest", autoCommit: false });
      for await (const _ of consumer) {
        if (--unread > 0) continue;
        scene.simulation.startCounting();
        await consumer.commit();
        break;
      }
    });
  await assertGrowth(5, commit, {
    roundTrips: "constant",
    fileCalls: "constant",
    networkBytes: "linear",
    fileBytesWritten: "linear",
  });
});

test("a clean start reads the same bytes with logs of ten times the size", async () => {
  const start = (batches: number) =>
    measure(1, async (scene, producer) => {
      await sendBatches(producer, batches);
      await restart(scene);
    });
  await assertGrowth(20, start, { fileCalls: "constant", fileBytesRead: "constant", fileBytesWritten: "constant" });
});

test("a clean start with ten times the partitions has linear file costs", async () => {
  const start = (partitions: number) =>
    measure(partitions, async (scene, producer) => {
      await send(producer, partitions, partitions);
      await restart(scene);
    });
  await assertGrowth(10, start, { fileCalls: "linear", fileBytesRead: "linear", fileBytesWritten: "linear" });
});
