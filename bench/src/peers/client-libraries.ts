/**
 * The three libraries of `clients.ts` behind one interface. All wait for all replicas, compress nothing, pass values as
 * bytes, fetch up to 1 MiB of a partition, and commit every five seconds.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { importBundledClient } from "./client-process.ts";

export interface KeyAndValue {
  readonly key: Buffer;
  readonly value: Buffer;
}

type Close = () => Promise<unknown>;

export interface ClientLibrary {
  /** `send` resolves when its records are acknowledged. `isBulk`: each call has many, and several calls overlap. */
  openProducer(
    topic: string,
    isBulk: boolean,
  ): Promise<{ send(records: KeyAndValue[]): Promise<unknown>; close: Close }>;
  /** Reads the topic from its start as the only member of a new group. */
  openConsumer(topic: string, group: string, onValue: (value: Buffer) => void): Promise<Close>;
}

export type LibraryName = keyof typeof libraries;

const commitIntervalMs = 5000;

export const libraries = {
  async samsa(brokers: string): Promise<ClientLibrary> {
    const { Kafka } = await importBundledClient();
    return {
      async openProducer(topic) {
        const kafka = new Kafka({ brokers });
        const producer = kafka.producer();
        return {
          send: (records) => (records.length === 1 ? producer.send(topic, records[0]!) : producer.send(topic, records)),
          close: () => kafka.close(),
        };
      },
      async openConsumer(topics, group, onValue) {
        const kafka = new Kafka({ brokers });
        const reading = (async () => {
          for await (const batch of kafka.consumer({ topics, group }).batches())
            for (const record of batch) onValue(record.value as Buffer);
        })();
        return () => Promise.all([kafka.close(), reading]);
      },
    };
  },

  async platformatic(brokers: string): Promise<ClientLibrary> {
    const { Consumer, Producer } = await import("@platformatic/kafka");
    const common = { clientId: "bench", bootstrapBrokers: [brokers] };
    return {
      async openProducer(topic) {
        const producer = new Producer({ ...common, acks: -1 });
        return {
          send: (records) => producer.send({ messages: records.map(({ key, value }) => ({ topic, key, value })) }),
          close: () => producer.close(),
        };
      },
      async openConsumer(topic, groupId, onValue) {
        const fetching = { maxBytesPerPartition: 1024 * 1024, maxWaitTime: 100 };
        const consumer = new Consumer({ ...common, ...fetching, groupId, autocommit: commitIntervalMs });
        const stream = await consumer.consume({ topics: [topic], mode: "earliest" });
        stream.on("data", (message) => onValue(message.value));
        return () => consumer.close(true);
      },
    };
  },

  async confluent(brokers: string): Promise<ClientLibrary> {
    const { KafkaJS } = createRequire(join(paths.confluentClient, "index.js"))("@confluentinc/kafka-javascript");
    const kafka = new KafkaJS.Kafka({ "bootstrap.servers": brokers, "socket.nagle.disable": true, log_level: 3 });
    return {
      async openProducer(topic, isBulk) {
        // Its manual asks for no linger if each send is awaited.
        const producer = kafka.producer({ acks: -1, "linger.ms": isBulk ? 5 : 0 });
        await producer.connect();
        return { send: (messages) => producer.send({ topic, messages }), close: () => producer.disconnect() };
      },
      async openConsumer(topic, group, onValue) {
        const consumer = kafka.consumer({
          "group.id": group,
          "auto.offset.reset": "earliest",
          "auto.commit.interval.ms": commitIntervalMs,
          "fetch.wait.max.ms": 100,
          // By default it pauses for a second when its queue is full, and passes 32 records at a time.
          "fetch.queue.backoff.ms": 10,
          "js.consumer.max.batch.size": -1,
        });
        await consumer.connect();
        await consumer.subscribe({ topics: [topic] });
        await consumer.run({
          async eachBatch({ batch }: { batch: { messages: KeyAndValue[] } }) {
            for (const message of batch.messages) onValue(message.value);
          },
        });
        return () => consumer.disconnect();
      },
    };
  },
};
