/** The five recipes for `node.inject()` in the manual, with Samsa's client, kafkajs and librdkafka. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import kafkajs from "kafkajs";
import { startNode } from "samsa";
import { paths } from "../install.ts";
import { run } from "../processes.ts";

/** Each function connects, does one thing with the topic `orders`, and disconnects. */
interface Application {
  produce(idempotent: boolean): Promise<unknown>;
  /** Reads one record and commits it. */
  commit(): Promise<unknown>;
  transact(): Promise<unknown>;
  /** Resolves after the second assignment. */
  joinTwice(): Promise<unknown>;
}

const [topic, group, record] = ["orders", "billing", { value: "book" }];

function withSamsa(brokers: string): Application {
  const open = () => new Kafka({ brokers, logger: silentLogger });
  return {
    async produce(idempotent) {
      await using kafka = open();
      await kafka.producer({ idempotent }).send(topic, record);
    },
    async commit() {
      await using kafka = open();
      const consumer = kafka.consumer({ topics: topic, group, from: "earliest", autoCommit: false });
      for await (const first of consumer) return await consumer.commit(first);
    },
    async transact() {
      await using kafka = open();
      await kafka.producer({ transactionalId: "shop" }).transaction((each) => each.send(topic, record));
    },
    async joinTwice() {
      await using kafka = open();
      await new Promise<void>((resolve, reject) => {
        let joins = 0;
        const onJoined = () => void (++joins === 2 && resolve());
        kafka
          .consumer({ topics: topic, group, protocol: "classic", onJoined })
          .run(() => {})
          .catch(reject);
      });
    },
  };
}

function withKafkajs(brokers: string): Application {
  const kafka = new kafkajs.Kafka({ brokers: [brokers], logLevel: kafkajs.logLevel.NOTHING });
  const consume = async (body: (consumer: kafkajs.Consumer, done: (result?: unknown) => void) => Promise<void>) => {
    const consumer = kafka.consumer({ groupId: group, heartbeatInterval: 100, maxWaitTimeInMs: 100 });
    await using _ = { [Symbol.asyncDispose]: () => consumer.disconnect() };
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await new Promise((resolve, reject) => void body(consumer, resolve).catch(reject));
  };
  const produce = async (config: kafkajs.ProducerConfig, body: (producer: kafkajs.Producer) => Promise<unknown>) => {
    const producer = kafka.producer(config);
    await using _ = { [Symbol.asyncDispose]: () => producer.disconnect() };
    await producer.connect();
    await body(producer);
  };
  return {
    produce: (idempotent) => produce({ idempotent }, (producer) => producer.send({ topic, messages: [record] })),
    commit: () =>
      consume((consumer, done) => {
        const eachMessage = async () => done(consumer.commitOffsets([{ topic, partition: 0, offset: "1" }]));
        return consumer.run({ autoCommit: false, eachMessage });
      }),
    transact: () =>
      produce({ transactionalId: "shop", idempotent: true }, async (producer) => {
        const transaction = await producer.transaction();
        await transaction.send({ topic, messages: [record] });
        await transaction.commit();
      }),
    joinTwice: () =>
      consume((consumer, done) => {
        let joins = 0;
        consumer.on(consumer.events.GROUP_JOIN, () => ++joins === 2 && done());
        return consumer.run({ eachMessage: async () => {} });
      }),
  };
}

function withLibrdkafka(brokers: string): Application {
  const act = (action: string) =>
    run(paths.python, [join(import.meta.dirname, "../../clients/recipes.py"), action, brokers]);
  return {
    produce: (idempotent) => act(idempotent ? "produce-once" : "produce"),
    commit: () => act("commit"),
    transact: () => act("transact"),
    joinTwice: () => act("join-twice"),
  };
}

/** With `group`, only the records after its committed offset. */
async function countRecords(brokers: string, options: { readonly group?: string } = {}): Promise<number> {
  await using kafka = new Kafka({ brokers });
  let count = 0;
  for await (const _ of kafka.consumer({ topics: topic, from: "earliest", until: "end", ...options })) count++;
  return count;
}

const start = () => startNode({ topics: { [topic]: 1 } });

for (const [name, open] of Object.entries({
  "Samsa's client": withSamsa,
  kafkajs: withKafkajs,
  librdkafka: withLibrdkafka,
})) {
  test(`${name} delivers a record after an outage`, async () => {
    await using node = await start();
    const outage = node.inject({ disconnect: "before" });
    const sent = open(node.bootstrapServers).produce(false);
    await outage.triggered;
    outage.clear();
    await sent;
    assert(outage.count > 0);
    assert.equal(await countRecords(node.bootstrapServers), 1);
  });

  test(`${name} duplicates a record whose response is lost, unless it is idempotent`, async () => {
    for (const idempotent of [false, true]) {
      await using node = await start();
      const fault = node.inject({ api: "PRODUCE", disconnect: "after", times: 1 });
      await open(node.bootstrapServers).produce(idempotent);
      assert.deepEqual([fault.count, await countRecords(node.bootstrapServers)], [1, idempotent ? 1 : 2]);
    }
  });

  test(`${name} reports a failed commit, and the group reads the record again`, async () => {
    await using node = await start();
    await open(node.bootstrapServers).produce(false);
    const fault = node.inject({ api: "OFFSET_COMMIT", error: "OFFSET_METADATA_TOO_LARGE", times: 1 });
    await assert.rejects(open(node.bootstrapServers).commit(), /too.large/i);
    assert.deepEqual([fault.count, await countRecords(node.bootstrapServers, { group })], [1, 1]);
  });

  test(`${name} reports a fenced transaction, whose record stays invisible`, async () => {
    await using node = await start();
    const fault = node.inject({ api: "END_TXN", error: "INVALID_PRODUCER_EPOCH", times: 1 });
    await assert.rejects(open(node.bootstrapServers).transact(), /fenced|epoch/i);
    assert.deepEqual([fault.count, await countRecords(node.bootstrapServers)], [1, 0]);
  });

  test(`${name} joins its group again after an injected rebalance`, async () => {
    await using node = await start();
    const fault = node.inject({ api: "HEARTBEAT", error: "REBALANCE_IN_PROGRESS" });
    await open(node.bootstrapServers).joinTwice();
    assert(fault.count > 0);
  });
}
