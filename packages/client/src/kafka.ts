/**
 * The client of one cluster. Its producers, consumers and administration share its connections and what it knows about
 * the cluster.
 *
 * ```ts
 * await using kafka = new Kafka({ brokers: "127.0.0.1:9092" });
 * ```
 */

import { createRealWorld, type Logger } from "@samsa/env";
import {
  Admin,
  DeadLetterWriter,
  explainWait,
  FencedWriter,
  GroupMember,
  loadKeysClass,
  loadTableClass,
  Producer,
  Queue,
  ShareConsumer,
} from "#parts";
import type { AdminOptions } from "./admin/admin.ts";
import { Cluster } from "./cluster/cluster.ts";
import { type CallOptions, Deadline } from "./cluster/deadline.ts";
import { createBootstrapResolver, parseBrokerAddresses } from "./connections/broker-address.ts";
import { ConnectionPool } from "./connections/connections.ts";
import { createSaslAuthenticator } from "./connections/sasl/authenticator.ts";
import { loggerFromOptions } from "./console-logger.ts";
import { Consumer } from "./consumer/consumer.ts";
import { validateConsumerOptions } from "./consumer/consumer-option-rules.ts";
import type { BadRecord, ConsumerOptions, ConsumerSettings } from "./consumer/consumer-options.ts";
import { resolveConsumerSettings } from "./consumer/consumer-options.ts";
import type { GroupMemberOptions } from "./consumer/group/classic/group-member.ts";
import type { WaitExplainer } from "./consumer/group/idle-member-log.ts";
import { PartitionReader, type PartitionReaderOptions } from "./consumer/reading/partition-reader.ts";
import { ClientActivityRecorder } from "./diagnostics/activity.ts";
import { KafkaError } from "./kafka-error.ts";
import { type KafkaOptions, type KafkaSettings, pickKafkaOptions, resolveKafkaSettings } from "./kafka-options.ts";
import type { ClientKeys } from "./keys/client-keys.ts";
import type { FencedWriterOptions } from "./producer/fenced-writer.ts";
import type { ProducerOptions, SendingLimits } from "./producer/producer-options.ts";
import type { QueueOptions } from "./queue/queue-options.ts";
import type { StoppableWorker } from "./queue/queue-worker.ts";
import type { ShareConsumerOptions } from "./share-consumer/share-consumer-options.ts";
import type { TableOptions } from "./table/table-options.ts";
import type { TopicTable } from "./table/topic-table.ts";
import { Topic, type TopicOptions } from "./topic.ts";
import { type InputOf, textOrBytes, type ValueType } from "./values/value-type.ts";

/** Some firewalls and load balancers drop connections that were idle for four minutes. */
const connectionIdleMsMax = 180_000;
/** A gateway has the connections of many pages. Those with a request in flight, such as a fetch, are not idle. */
const gatewayIdleMsMax = 10_000;
/** The time for the last commits and records, after handlers have used up the timeout of `close`. */
const closeGraceMs = 1000;
/** A consumed record may be larger than a producer's default limit. */
const deadLetterProducerOptions = { requestBytesMax: 2 ** 30 };

/** A producer, a consumer, a queue, a table or a streams application. */
interface Part {
  readonly recordsWaiting?: number;
  lag?(): readonly { readonly records: number }[];
  close(options?: CallOptions): Promise<void>;
}

/** Counts since the client was created, unless a field indicates otherwise. */
export interface ClientStatistics {
  /** Connections that are open now. */
  readonly connections: number;
  /** Requests that have completed or have failed. */
  readonly requests: number;
  readonly requestsFailed: number;
  readonly retries: number;
  /** Records that brokers have acknowledged. */
  readonly recordsSent: number;
  /** Records that are neither acknowledged nor failed yet. */
  readonly recordsWaiting: number;
  /** Records that could not be delivered. */
  readonly recordsLost: number;
  /** Records that the consumers have passed to the application. */
  readonly recordsReceived: number;
  /** The number of records that the consumers are behind, in all partitions whose end offset is known. */
  readonly lag: number;
}

/**
 * The client of one cluster. It creates producers, consumers and the admin client.
 * @example
 * await using kafka = new Kafka({ brokers: "127.0.0.1:9092" });
 * await kafka.topic("greetings").send({ value: "hello" });
 */
export class Kafka {
  readonly #options: KafkaOptions;
  readonly #settings: KafkaSettings;
  readonly #logger: Logger;
  readonly #connections: ConnectionPool;
  readonly #cluster: Cluster;
  readonly #activity: ClientActivityRecorder;
  /** Producers and tables. */
  readonly #parts = new Set<Part>();
  readonly #consumers = new Set<Part>();
  readonly #queues = new Set<Part>();
  readonly #workers = new Set<StoppableWorker>();
  readonly #applications = new Set<Part>();
  /** The producer of all declared topics. */
  #topicProducer: Producer<unknown, unknown> | undefined;
  #keys: Promise<ClientKeys> | undefined;
  /** The number of producers and consumers so far. */
  #numbers = 0;
  #deadLetters: DeadLetterWriter | undefined;
  /** Resolves when the producers that earlier calls of `close` have closed are flushed. */
  #flushing: Promise<unknown> | undefined;
  #isStoppingConsumers = false;
  #acceptsApplications = true;

  /** Does not connect yet. Throws KafkaError if an option or an address is invalid. */
  constructor(options: KafkaOptions) {
    this.#logger = loggerFromOptions(options);
    this.#settings = resolveKafkaSettings(options);
    this.#options = pickKafkaOptions(options);
    const { sasl, metadataAgeMsMax, allowAutoTopicCreation } = this.#settings;
    const world = options.world ?? createRealWorld({ logger: this.#logger, createSocket: options.createSocket });
    const bootstrap = parseBrokerAddresses(options.brokers, this.#settings.tls);
    this.#activity = new ClientActivityRecorder(this.#settings.clientId, world.clock, this.#logger, options.onRequest);
    this.#connections = new ConnectionPool(world, {
      ...this.#settings,
      logger: this.#logger,
      activity: this.#activity,
      idleMsMax: bootstrap[0]?.url === undefined ? connectionIdleMsMax : gatewayIdleMsMax,
      authenticate: sasl === undefined ? undefined : createSaslAuthenticator(sasl),
    });
    this.#cluster = new Cluster({
      world,
      logger: this.#logger,
      activity: this.#activity,
      connections: this.#connections,
      bootstrap,
      resolveBootstrap: createBootstrapResolver(options, bootstrap, this.#settings.tls),
      metadataAgeMsMax,
      allowAutoTopicCreation,
    });
  }

  /**
   * Connects to a broker, or rejects if none is reachable. Calling it is optional: the client connects when it first
   * needs a broker.
   */
  async connect(options: CallOptions = {}): Promise<void> {
    const { timeoutMs = this.#settings.timeoutMs, signal } = options;
    const deadline = new Deadline(this.#cluster.world.clock, timeoutMs, signal);
    await this.#cluster.connection("any", deadline).catch((error: unknown) => {
      // A broker that is starting or overloaded may reset one connection and accept the next.
      if (!KafkaError.is(error) || error.code !== "CONNECTION_FAILED" || !error.retriable) throw error;
      return this.#cluster.connection("any", deadline);
    });
  }

  /**
   * The deadline of one request, within a call that can have any number of them.
   * @internal
   */
  requestDeadline({ leftMs, signal }: Deadline): Deadline {
    return new Deadline(this.#cluster.world.clock, Math.min(leftMs, this.#settings.timeoutMs), signal);
  }

  /** Manages topics, configurations, groups and everything else in the cluster. */
  admin(options: AdminOptions = {}): Admin {
    const requestOptions = { ...options, timeoutMs: this.#settings.timeoutMs, logger: this.#logger };
    // Through a queue, so that a web page loads the scheduler's code only when it is needed.
    return new Admin(this.#cluster, requestOptions, async (name, deadline, onProgress) => {
      const queue = this.queue(name);
      await queue.awaitScheduledJobs(deadline, onProgress).finally(() => queue.close());
    });
  }

  /**
   * Declares a topic with the types of its keys and values. It does not connect, and does not create the topic.
   * @example
   * const orders = kafka.topic("orders", { key: text, value: json<Order>() });
   */
  topic<Key = string, Value = string, KeyInput = never, ValueInput = never>(
    name: string,
    options: TopicOptions<Key, Value, KeyInput, ValueInput> = {},
  ): Topic<Key, Value, InputOf<Key, KeyInput>, InputOf<Value, ValueInput>> {
    const producer = () => (this.#topicProducer ??= this.producer<unknown, unknown>());
    return new Topic({ kafka: this, logger: this.#logger, producer }, name, options as TopicOptions<Key, Value>);
  }

  /**
   * Creates a producer. Without the options `key` and `value`, keys and values are strings, bytes or null.
   * @example
   * const producer = kafka.producer({ key: text, value: json<Order>(), compression: "zstd" });
   */
  producer<Key = string | Uint8Array | null, Value = string | Uint8Array | null, KeyInput = never, ValueInput = never>(
    options: ProducerOptions<Key, Value, KeyInput, ValueInput> = {},
  ): Producer<Key | KeyInput, Value | ValueInput> {
    return this.limitedProducer(options as ProducerOptions<Key | KeyInput, Value | ValueInput>, undefined);
  }

  /** @internal */
  limitedProducer<Key, Value>(
    options: ProducerOptions<Key, Value>,
    limits: SendingLimits | undefined,
  ): Producer<Key, Value> {
    const { requestTimeoutMs, timeoutMs } = this.#settings;
    const number = ++this.#numbers;
    const context = {
      cluster: this.#cluster,
      logger: this.#logger,
      number,
      requestTimeoutMs,
      timeoutMs,
      limits,
      closed: (part: Part) => {
        this.#parts.delete(part);
        this.#connections.endOf(`producer ${number}`);
      },
    };
    // Without a type of their own, `Key` and `Value` are the default types, which `either` handles.
    const types = {
      key: options.key ?? (textOrBytes as unknown as ValueType<Key>),
      value: options.value ?? (textOrBytes as unknown as ValueType<Value>),
    };
    const producer = new Producer<Key, Value>(context, types, options);
    this.#parts.add(producer);
    return producer;
  }

  /**
   * Creates a consumer. Without the options `key` and `value`, keys and values are bytes.
   * @example
   * const consumer = kafka.consumer({ group: "billing", topics: ["orders", "renewals"], value: json<Order>() });
   * for await (const { value } of consumer) await bill(value);
   */
  consumer<Key = Buffer | null, Value = Buffer | null>(given: ConsumerOptions<Key, Value>): Consumer<Key, Value> {
    const { timeoutMs } = this.#settings;
    const options = validateConsumerOptions(given);
    const settings = resolveConsumerSettings(options as ConsumerOptions<never, never>, ++this.#numbers, this.#cluster);
    const cluster = this.#cluster;
    const logger = this.#logger;
    const context = {
      cluster,
      logger,
      settings,
      explainWait,
      timeoutMs,
      deadLetter: (topic: string, record: BadRecord) => this.#deadLetter(topic, record, settings.group),
      isClosingOthers: () => this.#isStoppingConsumers && this.#parts.size + this.#applications.size > 0,
      closed: (part: Part) => {
        this.#consumers.delete(part);
        this.#parts.delete(part);
        this.#connections.endOf(`consumer ${settings.number}`);
      },
    };
    const types = {
      key: options.key ?? (textOrBytes as unknown as ValueType<Key>),
      value: options.value ?? (textOrBytes as unknown as ValueType<Value>),
    };
    const consumer = new Consumer<Key, Value>(context, types, options);
    this.#consumers.add(consumer);
    return consumer;
  }

  /**
   * Creates a consumer of a share group, which gives each record to one of its members, as a queue does. Brokers have
   * share groups from Kafka 4.1 on.
   */
  shareConsumer<Key = Buffer | null, Value = Buffer | null>(
    options: ShareConsumerOptions<Key, Value>,
  ): ShareConsumer<Key, Value> {
    const cluster = this.#cluster;
    const logger = this.#logger;
    const number = ++this.#numbers;
    const closed = (part: Part) => {
      this.#consumers.delete(part);
      this.#connections.endOf(`consumer ${number}`);
    };
    const types = {
      key: options.key ?? (textOrBytes as unknown as ValueType<Key>),
      value: options.value ?? (textOrBytes as unknown as ValueType<Value>),
    };
    const admin = () => this.admin();
    const context = { cluster, logger, number, timeoutMs: this.#settings.timeoutMs, admin, closed };
    const consumer = new ShareConsumer<Key, Value>(context, types, options);
    this.#consumers.add(consumer);
    return consumer;
  }

  /**
   * Loads a topic into memory, and follows it. A row is the last value of its key, or what `evolve` has folded. Resolves
   * when the table has all records that the topic has now.
   * @example
   * const prices = await kafka.table("prices", { value: json<number>() });
   * console.log(prices.rows.get("book"));
   */
  async table<Key = string, Value = Buffer, Row = NonNullable<Value>, RowKey = Key>(
    topic: string,
    options: TableOptions<Key, Value, Row, RowKey> = {},
  ): Promise<TopicTable<RowKey, Row>> {
    const Table = await loadTableClass();
    const closed = (): void => void this.#parts.delete(table);
    const context = { kafka: this, logger: this.#logger, timeoutMs: this.#settings.timeoutMs, closed };
    const table = new Table(context, topic, options as TableOptions<unknown, unknown, Row, RowKey>);
    this.#parts.add(table);
    await table.load(options);
    return table;
  }

  /**
   * Creates a queue of jobs with delays and retries. Its values are JSON, unless `value` is another type.
   * @example
   * const mails = kafka.queue<{ to: string }>("mails");
   */
  queue<Value = unknown, Input = never>(name: string, options: QueueOptions<Value, Input> = {}): Queue<Value, Input> {
    const closed = (part: Part) => void this.#queues.delete(part);
    const queue = new Queue<Value, Input>(
      { kafka: this, world: this.#cluster.world, logger: this.#logger, workers: this.#workers, closed },
      name,
      options,
    );
    this.#queues.add(queue);
    return queue;
  }

  /**
   * Returns counters of this client's activity. Single events are published on diagnostics channels, such as
   * `samsa:client:request`.
   */
  statistics(): ClientStatistics {
    const { requests, requestsFailed, retries, recordsSent, recordsLost, recordsReceived } = this.#activity;
    const parts = [...this.#parts, ...this.#consumers];
    const lags = parts.flatMap((part) => part.lag?.() ?? []).filter(({ records }) => !Number.isNaN(records));
    return {
      connections: this.#connections.openCount,
      requests,
      requestsFailed,
      retries,
      recordsSent,
      recordsWaiting: parts.reduce((sum, { recordsWaiting = 0 }) => sum + recordsWaiting, 0),
      recordsLost,
      recordsReceived,
      lag: lags.reduce((sum, { records }) => sum + records, 0),
    };
  }

  /**
   * For Samsa's other packages, which build on the client.
   * @internal
   */
  get cluster(): Cluster {
    return this.#cluster;
  }

  /**
   * For callers that read, follow and append to keys as bytes, or that answer requests with events.
   * @internal
   */
  keys(): Promise<ClientKeys> {
    if (this.#keys !== undefined) return this.#keys;
    const context = { kafka: this, logger: this.#logger, timeoutMs: this.#settings.timeoutMs };
    const loading = loadKeysClass().then((Keys) => new Keys(context));
    const part = { close: async (options?: CallOptions) => (await loading).close(options) };
    this.#parts.add(part);
    this.#keys = loading;
    // A page can load the part when its network is back.
    loading.catch(() => {
      this.#parts.delete(part);
      this.#keys = undefined;
    });
    return loading;
  }

  /**
   * For callers that store offsets themselves.
   * @internal
   */
  partitionReader(
    options: Pick<
      ConsumerOptions<never, never>,
      "isolation" | "bufferBytes" | "fetchPartitionBytesMax" | "fetchWaitMsMax" | "rack"
    >,
    owner: Pick<
      PartitionReaderOptions,
      "arrived" | "compacted" | "outOfRange" | "truncated" | "replacedLogs" | "isDurable" | "failed"
    >,
  ): PartitionReader {
    const settings = resolveConsumerSettings(options, ++this.#numbers, this.#cluster);
    const closed = () => this.#connections.endOf(`consumer ${settings.number}`);
    return new PartitionReader({ cluster: this.#cluster, logger: this.#logger, settings, ...owner, closed });
  }

  /**
   * For callers that build their own consumer from its parts. `closed` closes its connections.
   * @internal
   */
  consumerContext(options: ConsumerOptions<never, never>): {
    readonly cluster: Cluster;
    readonly logger: Logger;
    readonly settings: ConsumerSettings;
    readonly timeoutMs: number;
    readonly explainWait: WaitExplainer;
    readonly closed: () => void;
  } {
    const settings = resolveConsumerSettings(validateConsumerOptions(options), ++this.#numbers, {
      world: this.#cluster.world,
    });
    const closed = () => this.#connections.endOf(`consumer ${settings.number}`);
    return {
      cluster: this.#cluster,
      logger: this.#logger,
      settings,
      timeoutMs: this.#settings.timeoutMs,
      explainWait,
      closed,
    };
  }

  /** @internal */
  fencedWriter(options: FencedWriterOptions): FencedWriter {
    return new FencedWriter(this.#cluster, options);
  }

  /**
   * Its connection is closed with the client.
   * @internal
   */
  groupMember(options: GroupMemberOptions): GroupMember {
    return new GroupMember({ cluster: this.#cluster, logger: this.#logger, number: ++this.#numbers }, options);
  }

  #deadLetter(topic: string, record: BadRecord, group: string | undefined): Promise<void> {
    this.#deadLetters ??= new DeadLetterWriter(this, this.#logger, this.producer(deadLetterProducerOptions));
    return this.#deadLetters.write(topic, record, group);
  }

  /**
   * Keeps the consumer open while `close` waits for handlers, because they may wait for its records.
   * @internal
   */
  closeAfterHandlers(consumer: Part): void {
    if (this.#consumers.delete(consumer)) this.#parts.add(consumer);
  }

  /**
   * Lets `close` close a streams application. Returns the options for its own connections.
   * @internal
   */
  addApplication(application: Part): { readonly options: KafkaOptions; readonly remove: () => void } {
    if (!this.#acceptsApplications) throw new KafkaError("CLOSED", "the client is closed");
    this.#applications.add(application);
    return { options: this.#options, remove: () => void this.#applications.delete(application) };
  }

  /** A job that closes the client does not wait for its own worker. */
  async #stopWorkers(deadline: Deadline): Promise<void> {
    const stops = Array.from(this.#workers, (worker) => [worker.isCalling, worker.stop(deadline)] as const);
    for (const [isCalling, stopping] of stops) if (!isCalling) await stopping;
  }

  /**
   * Stops the workers and the consumers and lets their handlers finish. Then it closes the streams applications that
   * got this client, the queues, producers and tables, and the connections. It can be called several times. Rejects if
   * a sent record could not be delivered; everything is closed even then.
   * @example
   * process.once("SIGTERM", () => kafka.close({ timeoutMs: 20_000 }));
   */
  async close(options: CallOptions = {}): Promise<void> {
    const { timeoutMs, signal } = options;
    const deadline = new Deadline(this.#cluster.world.clock, timeoutMs ?? Number.POSITIVE_INFINITY, signal);
    const closeAll = (parts: Iterable<Part>, graceMs = closeGraceMs): Promise<PromiseSettledResult<void>[]> => {
      const leftMs = Math.max(Math.ceil(deadline.leftMs), graceMs);
      const left = timeoutMs === undefined ? options : { ...options, timeoutMs: Math.min(timeoutMs, leftMs) };
      return Promise.allSettled(Array.from(parts, (part) => part.close(left)));
    };
    // A running job may read from a consumer.
    if (this.#workers.size > 0) await this.#stopWorkers(deadline);
    this.#isStoppingConsumers = true;
    const closed = this.#consumers.size > 0 ? await closeAll(this.#consumers) : [];
    this.#isStoppingConsumers = false;
    // Handlers may send commands to an application, and its steps may add jobs and send records.
    this.#acceptsApplications = false;
    if (this.#applications.size > 0) closed.push(...(await closeAll(this.#applications)));
    // Queues add their own grace period.
    if (this.#queues.size > 0) closed.push(...(await closeAll(this.#queues, 0)));
    const earlier = this.#flushing;
    // The last handlers may have created consumers.
    const flushing = closeAll([...this.#consumers, ...this.#parts]);
    this.#flushing = Promise.all([earlier, flushing]);
    closed.push(...(await flushing));
    if (earlier !== undefined) await deadline.wait(earlier);
    this.#activity.close();
    await this.#connections.close();
    for (const outcome of closed) if (outcome.status === "rejected") throw outcome.reason;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
