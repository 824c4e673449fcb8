/**
 * Consumers of a share group on a network that disconnects, stalls and loses responses, with a broker that is killed:
 * every record is processed, and if one is delivered again after it was accepted, the acknowledgement had failed.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as passes } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { FaultyProxy } from "./faulty-proxy.ts";

const name = "jobs";
const recordCount = 2000;
const consumerCount = 4;
const requestTimeoutMs = 1000;
const lockMs = 2000;

let setup: NodeSetup;
let proxy: FaultyProxy;
let broker: RunningBroker;

const start = () => startBroker(brokerUnderTest, setup, { "advertised.listeners": `PLAINTEXT://${proxy.address}` });

before(async () => {
  setup = await setUpNode({
    properties: {
      "group.share.min.record.lock.duration.ms": `${lockMs}`,
      "offsets.topic.num.partitions": "1",
      "share.coordinator.state.topic.num.partitions": "1",
    },
  });
  proxy = await FaultyProxy.listen(Number(setup.bootstrap.split(":")[1]));
  broker = await start();
});

after(async () => {
  await broker?.stop();
  proxy?.close();
  if (setup !== undefined) removeSetup(setup);
});

const faults: readonly (() => Promise<void>)[] = [
  async () => proxy.cut(),
  async () => {
    proxy.dropResponses();
    await passes(requestTimeoutMs / 4);
  },
  async () => {
    proxy.stall();
    await passes(1.5 * requestTimeoutMs);
  },
  async () => {
    await broker.kill();
    broker = await start();
  },
];

test("under network faults, share consumers lose no record, and every redelivery is visible to them", async () => {
  const connected = { brokers: proxy.address, requestTimeoutMs, logger: silentLogger };
  await using kafka = new Kafka({ ...connected, requestTimeoutMs: 30_000 });
  const { topics, configs, shareGroups } = kafka.admin();
  await topics.create([{ name, partitions: 2 }]);
  const set = {
    "share.auto.offset.reset": "earliest",
    "share.record.lock.duration.ms": `${lockMs}`,
    // A delivery also counts if its response was lost.
    "share.delivery.count.limit": "10",
  };
  assert.equal((await configs.alter([{ type: "group", name, set }]))[0]?.error, undefined);
  const producer = kafka.producer();
  for (let number = 0; number < recordCount; number += 10)
    await producer.send(
      name,
      Array.from({ length: 10 }, (_, index) => ({ value: `${number + index}`, partition: (number / 10) % 2 })),
    );

  /** How often each record was accepted without a report to the consumer that the acknowledgement failed. */
  const accepted = new Map<string, number>();
  const count = (position: { partition: number; offset: number }, by: number) => {
    const key = `${position.partition} ${position.offset}`;
    accepted.set(key, (accepted.get(key) ?? 0) + by);
  };
  const clients = Array.from({ length: consumerCount }, () => new Kafka(connected));
  const consumers = clients.map((client) =>
    client.shareConsumer({
      ...{ group: name, topics: name, recordsMax: 50 },
      onRefused: (records) => {
        for (const each of records) count(each, -1);
      },
    }),
  );
  const working = consumers.map((consumer) =>
    consumer.run(async (record) => {
      await passes(20);
      count(record, 1);
    }),
  );
  for (const fault of [...faults, ...faults]) {
    await passes(500);
    await fault();
    proxy.heal();
  }
  const lag = async () => (await shareGroups.offsets(name)).reduce((sum, each) => sum + (each.lag ?? recordCount), 0);
  while ((await lag()) > 0) await passes(200);
  await Promise.all(consumers.map((consumer) => consumer.close()));
  await Promise.all(working);
  await Promise.all(clients.map((client) => client.close()));
  assert.equal(accepted.size, recordCount);
  const often = [...accepted].filter(([, times]) => times > 1);
  assert.deepEqual(often, []);
});
