/** A scenario is a program for kafkajs. Its transcript has no times, ids or texts, so that two runs can be compared. */
import { setTimeout } from "node:timers/promises";
import type * as kafkajs from "kafkajs";

export type Library = Omit<typeof kafkajs, "default">;

export interface Scenario {
  readonly title: string;
  /** Part of the short form of the suite. */
  readonly isCore?: true;
  run(context: ScenarioContext): Promise<void>;
}

const waitMsMax = 60_000;
const pollMs = 10;
const varyingFields = new Set([
  "duration",
  "memberId",
  "leaderId",
  "groupGenerationId",
  "generationId",
  "batchContext",
  "errorMessage",
]);
const errorFields = [
  "name",
  "type",
  "code",
  "retriable",
  "retryCount",
  "topic",
  "partition",
  "cause",
  "errors",
  "groups",
  "partitions",
];
const watchedEvents = [
  ...(["CONNECT", "DISCONNECT", "STOP", "CRASH", "GROUP_JOIN", "REBALANCING", "RECEIVED_UNSUBSCRIBED_TOPICS"] as const),
  ...(["COMMIT_OFFSETS", "START_BATCH_PROCESS", "END_BATCH_PROCESS"] as const),
];

export async function until(holds: () => unknown, what: () => string = () => String(holds)): Promise<void> {
  for (const endMs = performance.now() + waitMsMax; !(await holds()); await setTimeout(pollMs))
    if (performance.now() > endMs) throw new Error(`timed out: ${what()}`);
}

function comparable(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return `<${value.toString("latin1")}>`;
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value !== "object" || value === null) return value;
  // kafkajs has its own class for 64-bit numbers in the event of `commitOffsets`.
  if (value.constructor?.name === "Long") return String(value);
  const names = Error.isError(value)
    ? errorFields
    : Object.keys(value)
        .filter((name) => !varyingFields.has(name))
        .sort();
  return Object.fromEntries(names.map((name) => [name, comparable(Reflect.get(value, name))]));
}

export class ScenarioContext {
  readonly library: Library;
  readonly kafka: kafkajs.Kafka;
  readonly config: kafkajs.KafkaConfig;
  /** The name of the scenario's topic and group, and the prefix of its other names. */
  readonly topic: string;
  readonly admin: kafkajs.Admin;
  readonly transcript: string[] = [];
  readonly #clients: { disconnect(): Promise<void> }[] = [];

  constructor(library: Library, connection: kafkajs.KafkaConfig, name: string) {
    this.library = library;
    this.topic = name;
    this.config = {
      logLevel: library.logLevel.NOTHING,
      connectionTimeout: 10_000,
      retry: { initialRetryTime: 100 },
      ...connection,
    };
    this.kafka = new library.Kafka(this.config);
    this.admin = this.kafka.admin();
    this.#clients.push(this.admin);
  }

  readonly note = (...values: unknown[]): void => {
    this.transcript.push(JSON.stringify(comparable(values)).replaceAll(this.topic, "NAME"));
  };

  /** Notes the result or the error of the call, and whether that was thrown at once. */
  readonly attempt = async (label: string, call: () => unknown): Promise<void> => {
    try {
      await Promise.resolve(call()).then(
        (result) => this.note(label, "returned", result),
        (error: unknown) => this.note(label, "rejected", error),
      );
    } catch (error) {
      this.note(label, "threw", error);
    }
  };

  /** Waits until so many lines of the transcript contain all the parts. */
  readonly noted = (parts: string | readonly string[], count = 1): Promise<void> =>
    until(
      () => this.transcript.filter((line) => [parts].flat().every((part) => line.includes(part))).length >= count,
      () => `${parts} in\n${this.transcript.join("\n")}`,
    );

  readonly committed = (offset: number): Promise<void> => this.noted(["commit_offsets", `"offset":"${offset}"`]);

  readonly createTopic = async (
    numPartitions = 1,
    topic = this.topic,
    configEntries: kafkajs.IResourceConfigEntry[] = [],
  ): Promise<void> => {
    await this.admin.createTopics({ topics: [{ topic, numPartitions, configEntries }], waitForLeaders: false });
    // A new leader is in the metadata before it accepts requests.
    await until(() => this.admin.fetchTopicOffsets(topic).catch(() => false));
  };

  readonly producer = async (config: kafkajs.ProducerConfig = {}): Promise<kafkajs.Producer> => {
    const producer = this.kafka.producer(config);
    this.#clients.push(producer);
    await producer.connect();
    return producer;
  };

  /** Creates the topic with so many records in each partition. */
  readonly fill = async (count: number, partitions = 1): Promise<kafkajs.Producer> => {
    await this.createTopic(partitions);
    const producer = await this.producer();
    const messages = Array.from({ length: count * partitions }, (_, index) => ({
      value: `v${index}`,
      partition: index % partitions,
    }));
    await producer.send({ topic: this.topic, messages });
    return producer;
  };

  /** Returns a consumer that has subscribed to the topic. By default its events are noted. */
  readonly consumer = async (
    config: Partial<kafkajs.ConsumerConfig> = {},
    { fromBeginning = true, events = watchedEvents as readonly (keyof kafkajs.ConsumerEvents)[] } = {},
  ): Promise<kafkajs.Consumer> => {
    const consumer = this.kafka.consumer({
      groupId: this.topic,
      maxWaitTimeInMs: 100,
      heartbeatInterval: 200,
      ...config,
    });
    this.#clients.push(consumer);
    for (const key of events) consumer.on(consumer.events[key], ({ type, payload }) => this.note(type, payload));
    await consumer.connect();
    await consumer.subscribe({ topics: [this.topic], fromBeginning });
    return consumer;
  };

  /** Reads so many records with a group of their own. */
  readonly read = async (count: number, config: Partial<kafkajs.ConsumerConfig> = {}) => {
    const consumer = await this.consumer(
      { groupId: `${this.topic}-reader-${this.#clients.length}`, ...config },
      { events: [] },
    );
    const records: { partition: number; message: kafkajs.KafkaMessage }[] = [];
    await consumer.run({ eachMessage: async ({ partition, message }) => void records.push({ partition, message }) });
    await until(() => records.length >= count);
    await consumer.disconnect();
    return records.sort((a, b) => a.partition - b.partition);
  };

  readonly noteOffsets = async (): Promise<void> => {
    const [offsets] = await this.admin.fetchOffsets({ groupId: this.topic, topics: [this.topic] });
    this.note(
      "offsets",
      offsets?.partitions.sort((a, b) => a.partition - b.partition),
    );
  };

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.disconnect()));
  }
}
