/** What the adapter does better than kafkajs, so that no scenario can compare it. */
import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { after, before, describe, type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type RunningNode, startNode } from "samsa";
import type { KafkaConfig } from "./api/configuration.ts";
import type { Consumer, ConsumerConfig } from "./api/consumer.ts";
import type { KafkaJSProtocolError } from "./api/errors.ts";
import type { ConsumerCrashEvent } from "./api/events.ts";
import type { Producer, ProducerConfig } from "./api/producer.ts";
import { Kafka } from "./index.ts";

let node: RunningNode;

before(async () => {
  const topics = Object.fromEntries(
    ["order", "missing", "slow", "first", "stopped", "assigner", "aborted", "hung", "lasting", "grown", "failed"].map(
      (name) => [name, 1],
    ),
  );
  const properties = {
    "group.initial.rebalance.delay.ms": "0",
    "group.min.session.timeout.ms": "100",
    "auto.create.topics.enable": "false",
  };
  node = await startNode({ topics, properties });
});

after(() => node?.stop());

const kafkaWith = (config: Partial<KafkaConfig> = {}) =>
  new Kafka({ brokers: [node.bootstrapServers], logLevel: 0, connectionTimeout: 10_000, ...config });

async function producerOf(context: TestContext, config: ProducerConfig = {}, kafka = kafkaWith()): Promise<Producer> {
  const producer = kafka.producer(config);
  context.after(producer.disconnect);
  await producer.connect();
  return producer;
}

async function consumerOf(
  context: TestContext,
  topic: string,
  config: Partial<ConsumerConfig> = {},
  fromBeginning = true,
): Promise<Consumer> {
  const consumer = kafkaWith().consumer({ groupId: topic, ...config });
  context.after(consumer.disconnect);
  await consumer.subscribe({ topic, fromBeginning });
  return consumer;
}

async function valuesUpTo(context: TestContext, topic: string, last: string): Promise<string[]> {
  const consumer = await consumerOf(context, topic);
  const values: string[] = [];
  const { promise, resolve } = Promise.withResolvers<string[]>();
  await consumer.run({
    eachMessage: async ({ message }) =>
      void (values.push(String(message.value)) && values.at(-1) === last && resolve(values)),
  });
  return promise;
}

const next = (consumer: Consumer, name: keyof Consumer["events"]) =>
  new Promise<ConsumerCrashEvent["payload"]>((resolve) =>
    consumer.on(consumer.events[name], ({ payload }) => resolve(payload)),
  );
const numbers = (count: number) => Array.from({ length: count }, (_, number) => String(number));

describe("the kafkajs adapter", { concurrency: true }, () => {
  test("a new kafkajs group gets its first record again after that record's handler has failed", async (context) => {
    const producer = await producerOf(context);
    await producer.send({ topic: "failed", messages: [{ value: "earlier" }] });
    const config = { maxWaitTimeInMs: 100, retry: { retries: 0, restartOnFailure: async () => false } };
    const first = await consumerOf(context, "failed", config, false);
    const crash = next(first, "CRASH");
    await first.run({ eachMessage: () => Promise.reject(new Error("the bank is down")) });
    await producer.send({ topic: "failed", messages: [{ value: "first" }] });
    await crash;
    await first.disconnect();
    const second = await consumerOf(context, "failed", config, false);
    const { promise, resolve } = Promise.withResolvers<string>();
    await second.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
    await producer.send({ topic: "failed", messages: [{ value: "second" }] });
    assert.equal(await promise, "first");
  });

  test("concurrent kafkajs sends are batched, and keep their order even if their acks and compression differ", async (context) => {
    const producer = await producerOf(context);
    let requests = 0;
    producer.on(producer.events.REQUEST, ({ payload }) => payload.apiName === "Produce" && requests++);
    const values = numbers(1500);
    const settingsOf = (turn: number) => ({ acks: (turn % 3) - 1, compression: turn % 5 });
    await Promise.all(
      values.map((value, index) =>
        producer.send({ topic: "order", messages: [{ value }], ...settingsOf(Math.floor(index / 100)) }),
      ),
    );
    assert.equal(requests, 15);
    assert.deepEqual(await valuesUpTo(context, "order", "1499"), values);
  });

  for (const idempotent of [false, true]) {
    test(`kafkajs sends keep their order when the connection is cut, with idempotent: ${idempotent}`, async (context) => {
      const topic = `cut-${idempotent}`;
      const sockets: Socket[] = [];
      const kafka = kafkaWith({
        socketFactory: ({ host, port, onConnect }) => sockets[sockets.push(connect({ host, port }, onConnect)) - 1]!,
      });
      const admin = kafkaWith().admin();
      context.after(admin.disconnect);
      await admin.createTopics({ topics: [{ topic }] });
      const producer = await producerOf(
        context,
        { idempotent, retry: { retries: 20, initialRetryTime: 5, multiplier: 1 } },
        kafka,
      );
      await producer.send({ topic, messages: [{ value: "0" }] });
      const sends: Promise<unknown>[] = [];
      for (const value of numbers(40).slice(1)) {
        sends.push(producer.send({ topic, messages: [{ value }], compression: Number(value) % 2 }));
        await setImmediate();
        if (value === "1" || value === "20") for (const socket of sockets) socket.destroy();
      }
      await Promise.all(sends);
      const stored = await valuesUpTo(context, topic, "39");
      // Without idempotence a retry may repeat the last batch.
      assert.deepEqual(idempotent ? stored : stored.filter((value, index) => value !== stored[index - 1]), numbers(40));
    });
  }

  test("a kafkajs send to a missing topic or partition, or of an oversized record, stores nothing and does not fail other sends", async (context) => {
    const topic = "missing";
    const producer = await producerOf(context, { retry: { retries: 1, initialRetryTime: 20 } });
    const admin = kafkaWith().admin();
    context.after(admin.disconnect);
    await admin.alterConfigs({
      resources: [{ type: 2, name: topic, configEntries: [{ name: "max.message.bytes", value: "1000" }] }],
    });
    const sends = [
      producer.send({ topic, messages: [{ value: "0" }] }),
      producer.sendBatch({
        topicMessages: [topic, "nowhere"].map((name) => ({ topic: name, messages: [{ value: "no" }] })),
      }),
      producer.send({ topic, messages: [{ value: "1" }] }),
      producer.send({ topic, messages: [{ value: "no" }, { value: "no", partition: 1 }] }),
      producer.send({ topic, messages: [{ value: "2" }] }),
      producer.send({ topic, messages: [{ value: "no" }, { value: "x".repeat(2000) }] }),
      producer.send({ topic, messages: [{ value: "3" }] }),
    ];
    const outcomes = await Promise.all(
      sends.map((send) =>
        send.then(
          ([sent]) => sent?.baseOffset,
          (error) => error.type ?? error.name,
        ),
      ),
    );
    assert.deepEqual(outcomes, [
      "0",
      "KafkaJSNumberOfRetriesExceeded",
      "1",
      "KafkaJSNonRetriableError",
      "2",
      "MESSAGE_TOO_LARGE",
      "3",
    ]);
    assert.deepEqual(await valuesUpTo(context, topic, "3"), numbers(4));
  });

  test("an unawaited kafkajs send in a transaction is committed or aborted with that transaction", async (context) => {
    const producer = await producerOf(context, { transactionalId: "aborted" });
    for (const end of ["abort", "commit"] as const) {
      const transaction = await producer.transaction();
      const sending = transaction.send({ topic: "aborted", messages: [{ value: end }] });
      await Promise.all([transaction[end](), sending]);
    }
    assert.deepEqual(await valuesUpTo(context, "aborted", "commit"), ["commit"]);
  });

  test("a kafkajs consumer stays in its group while its handler runs longer than the session timeout", async (context) => {
    await (await producerOf(context)).send({ topic: "slow", messages: [{ value: "v" }] });
    const consumer = await consumerOf(context, "slow", { sessionTimeout: 1500, heartbeatInterval: 200 });
    let joins = 0;
    consumer.on(consumer.events.GROUP_JOIN, () => joins++);
    await consumer.run({
      async eachMessage() {
        for (let count = 0; count < 9; count++) await next(consumer, "HEARTBEAT");
      },
    });
    await next(consumer, "COMMIT_OFFSETS");
    assert.equal(joins, 1);
  });

  test("a kafkajs consumer that starts at the latest offset and crashes before its first commit receives the failed record again", async (context) => {
    const consumer = await consumerOf(context, "first", { retry: { retries: 0, initialRetryTime: 10 } }, false);
    const offsets: string[] = [];
    await consumer.run({
      async eachMessage({ message }) {
        if (offsets.push(message.offset) === 1) throw new Error("once");
      },
    });
    const committed = next(consumer, "COMMIT_OFFSETS");
    await (await producerOf(context)).send({ topic: "first", messages: [{ value: "v" }] });
    await committed;
    assert.deepEqual(offsets, ["0", "0"]);
  });

  test("a kafkajs consumer that starts after a partition was added to its group's topic reads it from its start", async (context) => {
    const first = await consumerOf(context, "grown", { maxWaitTimeInMs: 50 }, false);
    await first.run({ eachMessage: async () => {} });
    const committed = next(first, "COMMIT_OFFSETS");
    await (await producerOf(context)).send({ topic: "grown", messages: [{ value: "old" }] });
    await committed;
    await first.disconnect();
    const admin = kafkaWith().admin();
    context.after(admin.disconnect);
    await admin.connect();
    await admin.createPartitions({ topicPartitions: [{ topic: "grown", count: 2 }] });
    const [offsets] = await admin.fetchOffsets({ groupId: "grown", topics: ["grown"] });
    assert.deepEqual(
      offsets?.partitions.find(({ partition }) => partition === 0),
      { partition: 0, offset: "1", metadata: null },
    );
    const producer = await producerOf(context);
    await producer.send({ topic: "grown", messages: [{ partition: 1, value: "before" }] });
    const second = await consumerOf(context, "grown", { maxWaitTimeInMs: 50 }, false);
    const { promise, resolve } = Promise.withResolvers<string>();
    await second.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
    await producer.send({ topic: "grown", messages: [{ partition: 1, value: "after" }] });
    assert.equal(await promise, "before");
  });

  test("a kafkajs consumer that is stopped while it joins its group or handles a crash does not restart", async (context) => {
    await (await producerOf(context)).send({ topic: "stopped", messages: [{ value: "v" }] });
    const restartOnFailure = () => consumer.disconnect().then(() => true);
    const consumer: Consumer = await consumerOf(context, "stopped", { retry: { retries: 0, restartOnFailure } });
    const eachMessage = () => Promise.reject(new Error("always"));
    await Promise.all([consumer.run({ eachMessage }), consumer.stop()]);
    assert.throws(() => consumer.pause([]), /not running/);
    const crash = next(consumer, "CRASH");
    await consumer.run({ eachMessage });
    assert.equal((await crash).restart, false);
  });

  test("a kafkajs assigner or partitioner that throws fails the join or the send, with its error as the cause", async (context) => {
    const cause = new Error("own");
    const fail = (): never => {
      throw cause;
    };
    const assigner = () => ({
      name: "own",
      version: 0,
      assign: fail,
      protocol: () => ({ name: "own", metadata: Buffer.alloc(10) }),
    });
    const consumer = await consumerOf(context, "assigner", { partitionAssigners: [assigner] });
    const [{ error, restart }] = await Promise.all([next(consumer, "CRASH"), consumer.run()]);
    assert.deepEqual([error.name, error.cause, restart], ["KafkaJSNonRetriableError", cause, false]);
    const producer = await producerOf(context, { createPartitioner: () => fail });
    await assert.rejects(producer.send({ topic: "assigner", messages: [{ value: "v" }] }), {
      name: "KafkaJSNonRetriableError",
      cause,
    });
  });

  test("the kafkajs client connects with ssl and SCRAM, and refuses an untrusted certificate", async (context) => {
    await using secured = await startNode({ tls: true, users: { shop: "secret" } });
    const sasl = { mechanism: "scram-sha-512", username: "shop", password: "secret" } as const;
    const adminWith = (ssl: NonNullable<KafkaConfig["ssl"]>) =>
      kafkaWith({ brokers: [secured.bootstrapServers], ssl, sasl, retry: { retries: 0 } }).admin();
    const admin = adminWith(secured.clientOptions.tls as object);
    context.after(admin.disconnect);
    assert.equal((await admin.describeCluster()).brokers.length, 1);
    await assert.rejects(adminWith(true).connect(), /not signed by a trusted CA/);
  });

  test("a fetch that the broker refuses crashes the kafkajs consumer, with a KafkaJSProtocolError as the cause", async (context) => {
    const properties = {
      "group.initial.rebalance.delay.ms": "0",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "allow.everyone.if.no.acl.found": "true",
    };
    await using guarded = await startNode({ topics: { denied: 1 }, properties });
    const kafka = kafkaWith({ brokers: [guarded.bootstrapServers] });
    const [admin, consumer] = [kafka.admin(), kafka.consumer({ groupId: "denied" })];
    context.after(admin.disconnect);
    context.after(consumer.disconnect);
    const mayDescribe = { principal: "User:*", host: "*", operation: 8, permissionType: 3 };
    await admin.createAcls({
      acl: [{ resourceType: 2, resourceName: "denied", resourcePatternType: 3, ...mayDescribe }],
    });
    await consumer.subscribe({ topic: "denied" });
    const [{ error }] = await Promise.all([next(consumer, "CRASH"), consumer.run({ eachMessage: async () => {} })]);
    const { name, type } = error.cause as KafkaJSProtocolError;
    assert.deepEqual([name, type], ["KafkaJSProtocolError", "TOPIC_AUTHORIZATION_FAILED"]);
  });

  test("an invalid or unsupported kafkajs option is refused with its name when the client is created", () => {
    const refused = (name: string) => ({ name: "KafkaJSNonRetriableError", message: RegExp(name) });
    assert.throws(() => kafkaWith({ sasl: { mechanism: "gssapi" } as never }), refused("sasl.mechanism"));
    assert.throws(() => kafkaWith({ requestTimeout: "soon" as never }), refused("requestTimeout"));
    assert.throws(() => kafkaWith().producer({ maxInFlightRequests: 0 }), refused("maxInFlightRequests"));
    assert.throws(() => kafkaWith().consumer({ groupId: "g", partitionAssigners: [] }), refused("partitionAssigners"));
  });
});

function warningsOf(warnings: string[]): Partial<KafkaConfig> {
  return { logLevel: 2, logCreator: () => (entry) => void warnings.push(entry.log.message) };
}

test("options that are NaN get their defaults, with a warning for each", async (context) => {
  const warnings: string[] = [];
  const kafka = kafkaWith({ ...warningsOf(warnings), requestTimeout: Number.NaN, retry: { retries: Number.NaN } });
  kafka.consumer({ groupId: "unset", sessionTimeout: Number.NaN });
  await producerOf(context, {}, kafka);
  assert.deepEqual(
    warnings.flatMap((warning) => /option (\w+) is NaN/.exec(warning)?.[1] ?? []),
    ["retries", "requestTimeout", "sessionTimeout"],
  );
});

test("the message for a missing topic contains the protocol's text", async (context) => {
  const admin = kafkaWith({ retry: { retries: 0 } }).admin();
  context.after(admin.disconnect);
  await admin.connect();
  await assert.rejects(admin.fetchTopicMetadata({ topics: ["absent"] }), /does not host this topic-partition/);
});

test("HEARTBEAT events stop while a handler hangs, and continue when it returns", async (context) => {
  await (await producerOf(context)).send({ topic: "hung", messages: [{ value: "one" }] });
  const warned = Promise.withResolvers<void>();
  const logCreator: KafkaConfig["logCreator"] = () => (entry) => {
    if (entry.log.message.includes("HEARTBEAT events stop")) warned.resolve();
  };
  const consumer = kafkaWith({ logLevel: 2, logCreator }).consumer({
    ...{ groupId: "hung", heartbeatInterval: 20, rebalanceTimeout: 200, maxWaitTimeInMs: 50 },
  });
  context.after(consumer.disconnect);
  const returned = Promise.withResolvers<void>();
  await consumer.subscribe({ topic: "hung", fromBeginning: true });
  await consumer.run({ eachMessage: () => returned.promise });
  await warned.promise;
  let requests = 0;
  consumer.on("consumer.network.request", ({ payload }) => {
    if (payload.apiName === "Heartbeat" && ++requests === 3) returned.resolve();
  });
  await new Promise((resolve) => consumer.on("consumer.heartbeat", resolve));
  assert(requests >= 3);
});
