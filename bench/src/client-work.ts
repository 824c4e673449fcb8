/**
 * Measures the CPU per record of 100 bytes in a program that uses an npm client. Each client runs in its own process,
 * so that none is affected by another's garbage.
 *   client-work.ts NAME produce|consume|idle BOOTSTRAP TOPIC COUNT
 */
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { Consumer, MessagesStreamModes, Producer } from "@platformatic/kafka";
import { Kafka } from "@samsa/client";
import * as adapter from "@samsa/kafkajs";
import kafkajs from "kafkajs";

type Work = (count: number) => Promise<void>;

/** The number of records that are sent together and then awaited. */
const together = 1000;
/** One divided by this share is sent first and not counted. Consumers prefetch, so all of their work counts. */
const warmShare = 4;
const value = "v".repeat(100);

interface MeasuredClient {
  produce(bootstrap: string, topic: string): Promise<Work>;
  consume(bootstrap: string, topic: string): Promise<Work>;
  /** A member of a group that gets no records. Its count is in seconds. */
  idle?(bootstrap: string, topic: string): Promise<Work>;
}

const clients: Readonly<Record<string, MeasuredClient>> = {
  samsa: {
    async produce(brokers, topic) {
      const producer = new Kafka({ brokers }).producer();
      return async (count) => {
        for (let sent = 0; sent < count; sent += together) {
          for (let index = 1; index < together; index++) producer.send(topic, { value });
          await producer.send(topic, { value });
        }
        await producer.flush();
      };
    },
    async consume(brokers, topic) {
      const consumer = new Kafka({ brokers }).consumer({ topics: topic, from: "earliest" });
      const records = consumer[Symbol.asyncIterator]();
      return async (count) => {
        for (let read = 0; read < count; read++) await records.next();
      };
    },
  },
  kafkajs: withKafkajsApi(kafkajs),
  "@samsa/kafkajs": withKafkajsApi(adapter as unknown as typeof kafkajs),
  "@platformatic/kafka": {
    async produce(bootstrap, topic) {
      const producer = new Producer({ clientId: "bench", bootstrapBrokers: [bootstrap] });
      const bytes = Buffer.from(value);
      const messages = Array.from({ length: together }, () => ({ topic, value: bytes }));
      return async (count) => {
        for (let sent = 0; sent < count; sent += together) await producer.send({ messages, acks: -1 });
      };
    },
    async consume(bootstrap, topic) {
      const groupId = `bench-${process.pid}`;
      const consumer = new Consumer({ clientId: "bench", groupId, bootstrapBrokers: [bootstrap] });
      const stream = await consumer.consume({ topics: [topic], mode: MessagesStreamModes.EARLIEST, autocommit: false });
      const records = stream[Symbol.asyncIterator]();
      return async (count) => {
        for (let read = 0; read < count; read++) await records.next();
      };
    },
  },
};

function withKafkajsApi(library: typeof kafkajs): MeasuredClient {
  const kafkaOf = (bootstrap: string) => new library.Kafka({ brokers: [bootstrap], logLevel: library.logLevel.ERROR });
  const consume = async (bootstrap: string, topic: string, fromBeginning: boolean, each: () => void) => {
    const consumer = kafkaOf(bootstrap).consumer({ groupId: `bench-${process.pid}` });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning });
    await consumer.run({ eachMessage: async () => each() });
  };
  return {
    async produce(bootstrap, topic) {
      const producer = kafkaOf(bootstrap).producer();
      await producer.connect();
      const messages = Array.from({ length: together }, () => ({ value }));
      return async (count) => {
        for (let sent = 0; sent < count; sent += together) await producer.send({ topic, acks: -1, messages });
      };
    },
    async consume(bootstrap, topic) {
      return (count) =>
        new Promise((resolve, reject) => {
          let read = 0;
          consume(bootstrap, topic, true, () => ++read === count && resolve()).catch(reject);
        });
    },
    async idle(bootstrap, topic) {
      await consume(bootstrap, topic, false, () => {});
      return (seconds) => setTimeout(1000 * seconds);
    },
  };
}

const [name = "", verb = "", bootstrap = "", topic = "", count = ""] = process.argv.slice(2);
const client = clients[name];
assert(
  client !== undefined && (verb === "produce" || verb === "consume" || verb === "idle"),
  "NAME produce|consume|idle BOOTSTRAP TOPIC COUNT",
);
const records = Number(count);
let [startedMs, before] = [performance.now(), process.cpuUsage()];
const work = await client[verb]?.(bootstrap, topic);
assert(work !== undefined, `${name} has no ${verb}`);
if (verb !== "consume") {
  await work(records / warmShare);
  [startedMs, before] = [performance.now(), process.cpuUsage()];
}
await work(records);
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ seconds: (performance.now() - startedMs) / 1000, cpuSeconds: (user + system) / 1e6 }));
process.exit(0);
