/**
 * A cluster that has run for years. Its logs are about to pass offset 2^31 or 2^32, the epochs of its transactional
 * producer are nearly exhausted, and every retention or expiry time passes within seconds. In all simulated worlds, the
 * clients' own counters start near their limits (`World.countsFrom`).
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ShareConsumer, text } from "@samsa/client";
import { follow, numbers, OneNode, type TextConsumer } from "../client/one-node.ts";
import { ageLogs } from "./aged-disk.ts";

/** Clients have expiry times of their own, of five minutes at most. */
const agePassedMs = 310_000;
const scene = new OneNode({
  "connections.max.idle.ms": "3000",
  "producer.id.expiration.ms": "2000",
  "producer.id.expiration.check.interval.ms": "1000",
  "transactional.id.expiration.ms": "5000",
  "transaction.remove.expired.transaction.cleanup.interval.ms": "1000",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
  "log.retention.check.interval.ms": "1000",
  "offsets.retention.check.interval.ms": "1000",
  "offsets.retention.minutes": "1",
  "log.roll.ms": "4000",
  "log.index.interval.bytes": "100",
  "log.cleaner.backoff.ms": "5000",
  "group.consumer.heartbeat.interval.ms": "5000",
  "metadata.max.idle.interval.ms": "5000",
});
const { node, simulation, sleep, until } = scene;
const topics = { "past-31-bits": 2 ** 31 - 5, "past-32-bits": 2 ** 32 - 5 };
const lastEpoch = 32_766;
/** The offset of the epoch in the values of `__transaction_state`. */
const epochAt = 10;
const statusAt = 16;
const completeCommit = 4;

before(async () => {
  await scene.start();
  await scene.play(async () => {
    for (const topic of Object.keys(topics)) await scene.createTopic(topic, 0);
    await scene.createTopic("texts", 0);
    const producer = scene.kafka.producer({ transactionalId: "old" });
    await producer.transaction((transaction) => transaction.send("texts", { value: "first" }));
    await producer.close();
    await setEpoch("old", lastEpoch - 4);
    await node.stop();
    await ageLogs(simulation.world("node"), "/data", (partition) => topics[partition.slice(0, -2) as never] ?? 2 ** 31);
    node.kill();
    await node.start();
  });
});
after(() => scene.stop());

/**
 * Writes the epoch to the log as the coordinator would have after that many transactions; the coordinator reads it at
 * its next start.
 */
async function setEpoch(transactionalId: string, epoch: number): Promise<void> {
  const kafka = scene.connect({ clientId: "__admin_client" });
  const partitions = [{ topic: "__transaction_state", partition: 0 }];
  for await (const { key, value } of kafka.consumer({ partitions, from: "earliest" })) {
    if (value?.readInt8(statusAt) !== completeCommit) continue;
    assert(key?.includes(transactionalId));
    value.writeInt16BE(epoch, epochAt);
    await kafka.producer().send("__transaction_state", { key, value, partition: 0 });
    break;
  }
  await kafka.close();
}

for (const [topic, offset] of Object.entries(topics)) {
  test(`records are produced, consumed and committed at offsets ${topic}`, () =>
    scene.play(async () => {
      await scene.write(topic, 0, 10);
      const group = `of-${topic}`;
      for (const protocol of ["classic", "consumer"] as const) {
        const consumer = scene.kafka.consumer({
          group: `${group}-${protocol}`,
          protocol,
          topics: topic,
          from: "earliest",
          value: text,
        });
        const { read, over } = follow(consumer);
        await until("all is read", () => read.length === 10);
        assert.deepEqual(read, numbers(0, 10));
        await consumer.close();
        await over;
        const [committed] = await scene.kafka.admin().groups.offsets(`${group}-${protocol}`);
        assert.equal(committed?.offset, offset + 10);
      }
    }));
}

test("a transactional producer whose epoch is exhausted continues with a new producer id", () =>
  scene.play(async () => {
    const producer = scene.kafka.producer({ transactionalId: "old" });
    const { read, over } = follow(scene.kafka.consumer({ topics: "texts", from: "earliest", value: text }));
    for (const value of numbers(0, 12)) {
      await producer
        .transaction(async (transaction) => {
          await transaction.send("texts", { value });
          if (Number(value) % 3 === 2) throw new Error("aborted");
        })
        .catch((error: Error) => assert.equal(error.message, "aborted"));
    }
    const committed = numbers(0, 12).filter((value) => Number(value) % 3 !== 2);
    await until("all is read", () => read.length === committed.length + 1);
    assert.deepEqual(read, ["first", ...committed]);
    void over;
  }));

test("clients that are idle beyond every expiration time resume at their previous positions", () =>
  scene.play(async () => {
    const topic = "rested";
    await scene.createTopic(topic, 0);
    const kafka = scene.connect();
    const producers = [kafka.producer(), kafka.producer({ acks: 1 }), kafka.producer({ acks: 0 })];
    const transactional = kafka.producer({ transactionalId: topic });
    const how = { from: "earliest", value: text } as const;
    const readers = {
      classic: () => kafka.consumer({ ...how, group: "classic", protocol: "classic", topics: topic }),
      consumer: () => kafka.consumer({ ...how, group: "consumer", protocol: "consumer", topics: topic }),
      "chosen partitions": () => kafka.consumer({ ...how, group: "chosen", partitions: [{ topic, partition: 0 }] }),
      "share group": () => kafka.shareConsumer({ group: "share", topics: topic, value: text }),
    };
    const admin = kafka.admin();
    await admin.configs.alter([{ type: "group", name: "share", set: { "share.auto.offset.reset": "earliest" } }]);
    await admin.groups.alterOffsets("forgotten", [{ topic, partition: 0, offset: 0 }]);
    let running = Object.entries(readers).map(([name, open]) => ({ name, open, ...start(open()) }));
    let count = 0;
    const write = async (): Promise<void> => {
      for (const producer of producers) await producer.send(topic, { value: `${count++}` });
      await transactional.transaction((transaction) => transaction.send(topic, { value: `${count++}` }));
    };
    const readAll = async (from: number): Promise<void> => {
      for (const { name, read } of running) {
        await until(`${name} has read all`, () => read.length >= count - from);
        assert.deepEqual(inOrder(read), numbers(from, count), name);
      }
    };
    await write();
    await readAll(0);
    await sleep(agePassedMs);
    running = await Promise.all(
      running.map(async ({ name, open, consumer, over }) => {
        await consumer.close();
        await over;
        return { name, open, ...start(open()) };
      }),
    );
    assert.deepEqual(await admin.groups.offsets("forgotten"), [], "the ages have passed");
    const from = count;
    await write();
    await readAll(from);
    await kafka.close();
  }));

function start(consumer: TextConsumer | ShareConsumer<Buffer | null, string>) {
  return { consumer, ...follow(consumer) };
}

/** Records of different producers have no defined order. */
function inOrder(values: readonly string[]): string[] {
  return values.toSorted((one, other) => Number(one) - Number(other));
}
