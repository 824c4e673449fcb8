/** Scenarios of producers and transactions. */
import { connect as connectSocket } from "node:net";
import { freePorts } from "@samsa/env/free-ports";
import type { AuthenticationProviderArgs, LogEntry } from "kafkajs";
import { type Scenario, until } from "./scenario.ts";

const byPartition = <Item extends { partition: number }>(items: Item[]) =>
  items.sort((a, b) => a.partition - b.partition);

export const producerScenarios: readonly Scenario[] = [
  {
    title: "a timestamp that is null or the number 0 stands for the current time",
    async run({ topic, note, createTopic, producer: connect, read }) {
      await createTopic();
      const producer = await connect();
      const timestamps = [0, null, "0"] as string[];
      const startMs = Date.now();
      for (const timestamp of timestamps) await producer.send({ topic, messages: [{ value: "v", timestamp }] });
      note((await read(timestamps.length)).map(({ message }) => Number(message.timestamp) >= startMs));
    },
  },
  {
    title: "a send after metadataMaxAge uses the partitions that were added meanwhile",
    async run({ topic, note, admin, createTopic, producer: connect }) {
      await createTopic();
      const metadataMaxAge = 300;
      const producer = await connect({
        metadataMaxAge,
        createPartitioner:
          () =>
          ({ partitionMetadata }) =>
            partitionMetadata.length - 1,
      });
      const send = async () => note((await producer.send({ topic, messages: [{ value: "v" }] }))[0]?.partition);
      await send();
      await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
      await until(async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions[1]);
      const expiredMs = Date.now() + metadataMaxAge;
      await until(() => Date.now() > expiredMs);
      await send();
    },
  },
  {
    title: "send and sendBatch return their offsets, and consumers get the same keys, values, headers and timestamps",
    isCore: true,
    async run({ library, topic, note, createTopic, producer: connect, read }) {
      await createTopic(5);
      const producer = await connect();
      const timestamp = "1700000000000";
      const messages = [
        { key: "a", value: "ä", timestamp, headers: { one: "1", many: ["x", Buffer.from("y")] } },
        { key: Buffer.from([0, 255]), value: null, timestamp },
        { key: "", value: "", timestamp },
        { value: Buffer.from([1]), partition: 4, timestamp },
      ];
      note(byPartition(await producer.send({ topic, messages })));
      const twice = [
        { topic, messages },
        { topic, messages },
      ];
      note(
        byPartition(
          await producer.sendBatch({ topicMessages: twice, acks: 1, compression: library.CompressionTypes.GZIP }),
        ),
      );
      note(await producer.send({ topic, messages: [] }), await producer.sendBatch({}));
      note(await producer.send({ topic, messages, acks: 0 }));
      for (const record of await read(16)) note(record);
    },
  },
  {
    title: "the partitioners choose the same partitions for keys, and take the partitions in turn without keys",
    isCore: true,
    async run({ library, note }) {
      const partitionMetadata = Array.from({ length: 7 }, (_, partitionId) => ({
        partitionId,
        leader: partitionId === 3 ? -1 : 1,
        partitionErrorCode: 0,
        replicas: [],
        isr: [],
      }));
      for (const [name, create] of Object.entries(library.Partitioners)) {
        const partitioner = create();
        const choose = (key?: string) =>
          partitioner({ topic: "t", partitionMetadata, message: { key: key ?? null, value: "" } });
        note(name, Array.from({ length: 300 }, (_, index) => choose("kü".repeat(index % 5) + index)).join(""));
        note(Array.from({ length: 12 }, () => choose()).sort());
      }
    },
  },
  {
    title: "a custom partitioner gets the message and the partitions",
    async run({ topic, note, createTopic, producer: connect }) {
      await createTopic(2);
      const producer = await connect({
        createPartitioner:
          () =>
          ({ partitionMetadata, ...others }) => {
            note(
              others,
              partitionMetadata.toSorted((a, b) => a.partitionId - b.partitionId),
            );
            return 1;
          },
      });
      note(await producer.send({ topic, messages: [{ key: "k", value: "v", partition: 0 }] }));
    },
  },
  {
    title: "invalid and refused sends get the same errors, and store nothing",
    isCore: true,
    async run({ kafka, topic, note, attempt, createTopic, producer: connect, admin }) {
      await createTopic(1, topic, [{ name: "max.message.bytes", value: "1000" }]);
      const messages = [{ value: "v" }];
      await attempt("disconnected", () => kafka.producer().send({ topic, messages }));
      await attempt("no retries", () => kafka.producer({ idempotent: true, retry: { retries: 0 } }));
      const producer = await connect({ allowAutoTopicCreation: false, retry: { retries: 1 } });
      await attempt("no topic", () => producer.send({ topic: "", messages }));
      await attempt("no messages", () => producer.send({ topic } as never));
      await attempt("no value", () => producer.send({ topic, messages: [...messages, {} as never] }));
      await attempt("a number", () => producer.send({ topic, messages: [...messages, { value: 1 as never }] }));
      await attempt("too large", () => producer.send({ topic, messages: [...messages, { value: "x".repeat(2000) }] }));
      await attempt("missing topic", () => producer.send({ topic: `${topic}-missing`, messages }));
      await attempt("illegal topic", () => producer.send({ topic: "a b", messages }));
      await attempt("no transactionalId", () => producer.transaction());
      await attempt("event", () => producer.on("other" as never, () => {}));
      const idempotent = await connect({ idempotent: true });
      await attempt("acks", () => idempotent.send({ topic, messages, acks: 1 }));
      note(producer.isIdempotent(), idempotent.isIdempotent(), await admin.fetchTopicOffsets(topic));
    },
  },
  {
    title: "a transaction commits or aborts its records and offsets",
    isCore: true,
    async run({ topic, note, attempt, createTopic, producer: connect, read, noteOffsets }) {
      await createTopic();
      const producer = await connect({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
      for (const [index, end] of (["commit", "abort", "commit"] as const).entries()) {
        const transaction = await producer.transaction();
        await attempt("second", () => producer.transaction());
        note(await transaction.send({ topic, messages: [{ value: `${end} ${index}` }] }));
        await transaction.sendBatch({ topicMessages: [{ topic, messages: [{ value: "gzip" }] }], compression: 1 });
        await transaction.sendOffsets({
          consumerGroupId: topic,
          topics: [{ topic, partitions: [{ partition: 0, offset: String(index + 1) }] }],
        });
        note(transaction.isActive(), await transaction[end](), transaction.isActive());
        await attempt("after its end", () => transaction.send({ topic, messages: [] }));
        await attempt("ended twice", () => transaction.abort());
      }
      await (await producer.transaction()).commit();
      note((await read(4)).map(({ message }) => [message.offset, message.value]));
      await producer.send({ topic, messages: [{ value: "outside" }] });
      note((await read(7, { readUncommitted: true })).map(({ message }) => message.value));
      await noteOffsets();
    },
  },
  {
    title: "a producer with the same transactionalId fences the earlier producer",
    async run({ topic, attempt, createTopic, producer: connect }) {
      await createTopic();
      const first = await (await connect({ transactionalId: topic })).transaction();
      await first.send({ topic, messages: [{ value: "first" }] });
      await (await connect({ transactionalId: topic })).transaction();
      await attempt("commit", () => first.commit());
      await attempt("abort", () => first.abort());
    },
  },
  {
    title:
      "a producer emits its events, connects again after disconnect, and accepts brokers as a function and a socketFactory",
    async run({ library, config, topic, note, attempt, createTopic }) {
      await createTopic();
      const hosts = new Set<string>();
      const closings: Promise<unknown>[] = [];
      const kafka = new library.Kafka({
        ...config,
        brokers: async () => config.brokers as string[],
        socketFactory: ({ host, port, onConnect }) => {
          const socket = connectSocket({ host, port }, onConnect);
          hosts.add(host);
          closings.push(new Promise((resolve) => socket.once("close", resolve)));
          return socket;
        },
      });
      const producer = kafka.producer();
      producer.on(producer.events.CONNECT, ({ type, payload }) => note(type, payload));
      const remove = producer.on(producer.events.DISCONNECT, ({ type }) => note(type));
      producer.on(producer.events.REQUEST, ({ type, payload }) => {
        if (payload.apiName === "Produce")
          note(type, Object.keys(payload).sort(), payload.apiKey, payload.clientId, payload.broker, payload.size > 0);
      });
      for (let round = 0; round < 2; round++) {
        await producer.connect();
        await producer.send({ topic, messages: [{ value: "v" }] });
        await producer.disconnect();
        await attempt("disconnected", () => producer.send({ topic, messages: [] }));
        remove();
        // kafkajs takes the late end of a former socket for that of the new one.
        await Promise.all(closings);
      }
      note([...hosts]);
    },
  },
  {
    title: "connect fails with the same errors for invalid brokers, closed ports and wrong passwords",
    async run({ library, config, attempt }) {
      const [closedPort] = await freePorts(1);
      const cases = {
        empty: { brokers: [] },
        number: { brokers: [1 as never] },
        closed: { brokers: [`127.0.0.1:${closedPort}`] },
        throwing: { brokers: () => Promise.reject(new Error("no names")) },
        password: { sasl: { mechanism: "plain", username: "shop", password: "wrong" } },
        mechanism: { sasl: { mechanism: "oauthbearer", oauthBearerProvider: async () => ({ value: "token" }) } },
      } as const;
      for (const [label, own] of Object.entries(cases)) {
        const admin = new library.Kafka({
          ...config,
          retry: { retries: 1, initialRetryTime: 10 },
          ...(own as object),
        }).admin();
        await attempt(label, () => admin.connect());
        await admin.disconnect();
      }
    },
  },
  {
    title: "a custom SASL mechanism exchanges messages that begin with their length",
    async run({ library, config, note }) {
      const { username, password } = config.sasl as { username: string; password: string };
      const message = Buffer.from(`....\0${username}\0${password}`);
      message.writeInt32BE(message.length - 4);
      const responses = new Set<unknown>();
      const authenticationProvider = ({ host, saslAuthenticate }: AuthenticationProviderArgs) => ({
        async authenticate() {
          const response = {
            decode: (bytes: Buffer) => bytes,
            parse: (bytes: Buffer) => `${host} ${bytes.toString("hex")}`,
          };
          responses.add(await saslAuthenticate({ request: { encode: () => message }, response }));
        },
      });
      const admin = new library.Kafka({ ...config, sasl: { mechanism: "plain", authenticationProvider } }).admin();
      await admin.connect();
      note((await admin.describeCluster()).controller, [...responses]);
      await admin.disconnect();
    },
  },
  {
    title: "the exports, constants, methods, event names and log entries are the same",
    isCore: true,
    async run({ library, kafka, config, note }) {
      const names = Object.keys(library)
        .filter((name) => name !== "default")
        .sort();
      note(names);
      for (const name of names.filter((each) => /Types$|^logLevel$|^ConfigSource$/.test(each)))
        note(name, Reflect.get(library, name));
      for (const name of names.filter((each) => each.startsWith("KafkaJS")))
        note(name, Object.getPrototypeOf(Reflect.get(library, name)).name);
      for (const client of [kafka.producer(), kafka.consumer({ groupId: "g" }), kafka.admin()])
        note(Object.keys(client).sort(), client.events);
      const { MemberMetadata, MemberAssignment } = library.AssignerProtocol;
      const metadata = MemberMetadata.encode({ version: 1, topics: ["b", "a"], userData: Buffer.from("u") });
      const assignment = MemberAssignment.encode({ version: 1, assignment: { b: [2, 1] } } as never);
      note(
        metadata,
        MemberMetadata.decode(metadata),
        assignment,
        MemberAssignment.decode(assignment),
        MemberAssignment.decode(Buffer.alloc(0)),
      );
      const logCreator =
        () =>
        ({ log: { timestamp, ...log }, ...entry }: LogEntry) =>
          note(entry, log, typeof timestamp);
      const logger = new library.Kafka({ ...config, logLevel: library.logLevel.WARN, logCreator }).logger();
      logger.info("hidden");
      logger.namespace("Own").warn("shown", { field: 1 });
      logger.setLogLevel(library.logLevel.DEBUG);
      logger.debug("shown too");
    },
  },
];
