/**
 * One log directory, two brokers in turn, after clean stops and kills: a share group continues with its accepted
 * records and delivery counts, and client quotas are kept.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka, type ShareRecord, text } from "@samsa/client";
import { alterGroup, createTopics } from "../requests/admin.ts";
import {
  type BrokerKind,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

const turns: readonly (readonly [BrokerKind, "stop" | "kill"])[] = [
  ["samsa", "stop"],
  ["apache-kafka", "stop"],
  ["samsa", "kill"],
  ["apache-kafka", "kill"],
  ["samsa", "stop"],
];
const [topic, group] = ["jobs", "workers"];
const limits = { consumer_byte_rate: 50_000_000, producer_byte_rate: 40_000_000 };
const limited = { clientId: "worker" };

let setup: NodeSetup | undefined;
let broker: RunningBroker | undefined;
after(async () => {
  await broker?.kill();
  if (setup !== undefined) removeSetup(setup);
});

/** Releases the very first record in each turn, and accepts all others. */
async function work(kafka: Kafka, turn: number): Promise<void> {
  await kafka.producer({ value: text }).send(topic, [{ value: `a ${turn}` }, { value: `b ${turn}` }]);
  const consumer = kafka.shareConsumer({ group, topics: topic, value: text, autoAccept: false });
  const timer = setTimeout(() => void consumer.close(), 60_000);
  const expected = new Map([["a 0", turn + 1]]);
  for (const name of ["a", "b"]) if (!expected.has(`${name} ${turn}`)) expected.set(`${name} ${turn}`, 1);
  const records: ShareRecord<Buffer | null, string>[] = [];
  for await (const record of consumer) {
    records.push(record);
    if (records.length === expected.size) break;
  }
  clearTimeout(timer);
  for (const record of records) record.value === "a 0" ? record.release() : record.accept();
  await consumer.close();
  const seen = records.map(({ value, deliveryCount }) => [value, deliveryCount]);
  assert.deepEqual(seen.sort(), [...expected].sort());
}

test("share group state and client quotas survive a move from Apache Kafka to Samsa and back", async (context) => {
  setup = await setUpNode({
    formatBy: "apache-kafka",
    properties: { "share.coordinator.state.topic.num.partitions": "3" },
  });
  for (const [turn, [kind, end]] of turns.entries()) {
    broker = await startBroker(kind, setup);
    await using kafka = new Kafka({ brokers: setup.bootstrap });
    const { quotas } = kafka.admin();
    if (turn === 0) {
      await createTopics(setup.bootstrap, [{ name: topic }]);
      await alterGroup(setup.bootstrap, group, {
        "share.auto.offset.reset": "earliest",
        "share.delivery.count.limit": "10",
      });
      for (const { error } of await quotas.alter([{ entity: limited, set: limits }])) assert.equal(error, undefined);
    }
    await work(kafka, turn);
    const [described] = await quotas.describe(limited);
    assert.deepEqual(described?.values, limits, `turn ${turn} on ${kind}`);
    await kafka.close();
    await broker[end]();
    context.diagnostic(`${kind}: went on`);
  }
});
