/**
 * Members of `@samsa/kafkajs` whose handlers throw, pause, resolve parts of batches and crash, while members stop and
 * start and connections are cut. Every record must be processed exactly once and in order.
 */

import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { randomInt } from "@samsa/env/seeds";
import { Kafka } from "@samsa/kafkajs";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { until } from "./scenario.ts";

const partitions = 6;
const rounds = Number(process.env.SAMSA_ROUNDS ?? 12);
const chance = (probability: number) => randomInt(1000) < 1000 * probability;

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({
    properties: { "offsets.topic.num.partitions": "1", "num.partitions": String(partitions) },
  });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

for (const handler of ["eachMessage", "eachBatch"] as const) {
  test(`@samsa/kafkajs's ${handler} processes each record once and in order despite handler errors, rebalances and disconnects`, async (context) => {
    const topic = handler;
    const sockets = new Set<Socket>();
    const kafka = new Kafka({
      brokers: [setup.bootstrap],
      logLevel: 0,
      connectionTimeout: 10_000,
      socketFactory({ host, port, onConnect }) {
        const socket: Socket = connect({ host, port }, onConnect).on("close", () => sockets.delete(socket));
        sockets.add(socket);
        return socket;
      },
    });
    const processed = Array.from({ length: partitions }, (): number[] => []);
    const counts = { failures: 0, crashes: 0, joins: 0 };
    const processRecord = async (partition: number, value: Buffer | null): Promise<void> => {
      if (chance(0.05)) await setTimeout(3);
      if (chance(0.02)) throw new Error(`failure ${++counts.failures}`);
      processed[partition]?.push(Number(value));
    };
    const members = [1, 2, 3].map((partitionsConsumedConcurrently) => {
      const retry = { retries: 4, initialRetryTime: 5, maxRetryTime: 20 };
      const consumer = kafka.consumer({
        groupId: topic,
        heartbeatInterval: 50,
        sessionTimeout: 6000,
        maxBytesPerPartition: 500,
        retry,
      });
      consumer.on(consumer.events.CRASH, () => counts.crashes++);
      consumer.on(consumer.events.GROUP_JOIN, () => counts.joins++);
      const handlers: Parameters<typeof consumer.run>[0] = {
        async eachMessage({ partition, message, pause }) {
          if (chance(0.02)) void setTimeout(10).then(pause());
          await processRecord(partition, message.value);
        },
        async eachBatch({ batch, resolveOffset, heartbeat, isRunning, commitOffsetsIfNecessary }) {
          for (const { offset, value } of batch.messages) {
            if (!isRunning() || chance(0.05)) return;
            await processRecord(batch.partition, value);
            resolveOffset(offset);
            await Promise.all([heartbeat(), commitOffsetsIfNecessary()]);
          }
        },
      };
      const options = {
        [handler]: handlers[handler],
        eachBatchAutoResolve: false,
        autoCommitThreshold: 7,
        partitionsConsumedConcurrently,
      };
      context.after(consumer.disconnect);
      return { consumer, run: () => consumer.run(options) };
    });
    const producer = kafka.producer({
      idempotent: true,
      retry: { retries: 100, initialRetryTime: 10, maxRetryTime: 100 },
    });
    context.after(producer.disconnect);
    await producer.connect();
    await producer.send({ topic, messages: [] });
    for (const { consumer } of members) await consumer.subscribe({ topic, fromBeginning: true });
    await Promise.all(members.map(({ run }) => run()));

    let sent = 0;
    for (let round = 0; round < rounds; round++) {
      const sends = Array.from({ length: 5 }, () => {
        const values = Array.from({ length: 8 }, () => String(sent++));
        return producer.send({
          topic,
          messages: values.flatMap((value) => processed.map((_, partition) => ({ value, partition }))),
        });
      });
      await Promise.all(sends);
      if (round % 3 === 2) for (const socket of sockets) socket.destroy();
      const member = members[round % members.length];
      await member?.consumer.stop();
      await member?.run();
    }
    await until(
      () => processed.every((values) => values.at(-1) === sent - 1),
      () => processed.map((values) => values.at(-1)).join(),
    );
    const all = Array.from({ length: sent }, (_, value) => value);
    for (const values of processed) assert.deepEqual(values, all);
    context.diagnostic(JSON.stringify(counts));
    assert(counts.failures > 0 && counts.joins > rounds);
  });
}

test("while the broker is down, a send of @samsa/kafkajs fails after its retries, and the consumer later continues without a gap", async (context) => {
  const topic = "outage";
  const kafka = new Kafka({ brokers: [setup.bootstrap], logLevel: 0, connectionTimeout: 10_000 });
  const [producer, consumer] = [kafka.producer({ retry: { retries: 2 } }), kafka.consumer({ groupId: topic })];
  context.after(() => Promise.all([producer.disconnect(), consumer.disconnect()]));
  const send = (value: string) => producer.send({ topic, messages: [{ value, partition: 0 }] });
  const values: string[] = [];
  const isDown = Promise.withResolvers<void>();
  await Promise.all([producer.connect(), consumer.subscribe({ topic, fromBeginning: true })]);
  await consumer.run({
    async eachMessage({ message }) {
      values.push(String(message.value));
      await isDown.promise;
    },
  });
  await send("before");
  await until(() => values.length > 0);
  await broker.stop();
  isDown.resolve();
  await assert.rejects(send("during"), (error: Error) => {
    assert.deepEqual(
      [error.name, (error.cause as Error).name],
      ["KafkaJSNumberOfRetriesExceeded", "KafkaJSConnectionError"],
    );
    return true;
  });
  broker = await startBroker(brokerUnderTest, setup);
  await until(() => send("after").catch(() => false));
  await until(() => values.includes("after"));
  // The first record is processed again if its commit has timed out.
  assert.deepEqual([...new Set(values)], ["before", "after"]);
});
