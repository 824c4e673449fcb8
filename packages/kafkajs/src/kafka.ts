/** The class `Kafka` of kafkajs. */
import { createAdmin } from "./admin/admin.ts";
import type { Admin, AdminConfig } from "./api/admin.ts";
import type { Logger, RetryOptions } from "./api/basics.ts";
import type { KafkaConfig } from "./api/configuration.ts";
import type { Consumer, ConsumerConfig } from "./api/consumer.ts";
import type { EventsOfConsumer } from "./api/events.ts";
import type { Producer, ProducerConfig } from "./api/producer.ts";
import { configWithoutNaN } from "./common/arguments.ts";
import { connectionEventKeys, InstrumentationEmitter } from "./common/events.ts";
import type { TransactionalCommitListeners } from "./common/offsets.ts";
import { resolveRetryPolicy } from "./common/retries.ts";
import { type ConnectionSettings, resolveConnectionSettings } from "./connection/connection-settings.ts";
import { createKafkaJSCluster } from "./connection/kafkajs-cluster.ts";
import { ClientSession, type ClientSessionOptions } from "./connection/session.ts";
import { consumerEventKeys, createConsumer } from "./consumer/consumer.ts";
import { createProducer } from "./producer/producer.ts";

/** The published package passes functions from the files in which tracers look for them. */
export const factories = { createProducer, createConsumer };

/** The default of consumers, which replaces `retries` of the whole client. */
const consumerRetry: RetryOptions = { retries: 5 };

export class Kafka {
  readonly #settings: ConnectionSettings;
  readonly #factories: typeof factories;
  readonly #commits: TransactionalCommitListeners = new Set();

  constructor(config: KafkaConfig, own: typeof factories = factories) {
    this.#settings = resolveConnectionSettings(config);
    this.#factories = own;
  }

  producer(given: ProducerConfig = {}): Producer {
    const config = configWithoutNaN(given, this.logger());
    const events = new InstrumentationEmitter("producer", connectionEventKeys, this.logger().namespace("Producer"));
    const session = this.#session(config, events);
    return this.#factories.createProducer({
      config: { ...config },
      session,
      cluster: createKafkaJSCluster(session),
      events,
      commits: this.#commits,
    });
  }

  consumer(given: ConsumerConfig = {} as ConsumerConfig): Consumer {
    const config = configWithoutNaN(given, this.logger());
    const events = new InstrumentationEmitter<EventsOfConsumer>(
      "consumer",
      consumerEventKeys,
      this.logger().namespace("Consumer"),
    );
    const { retry = consumerRetry } = config;
    const session = this.#session({ ...config, retry }, events);
    const restartOnFailure = retry?.restartOnFailure ?? this.#settings.config.retry?.restartOnFailure;
    return this.#factories.createConsumer({
      config,
      session,
      cluster: createKafkaJSCluster(session),
      events,
      commits: this.#commits,
      restartOnFailure,
    });
  }

  admin(given: AdminConfig = {}): Admin {
    const config = configWithoutNaN(given, this.logger());
    const events = new InstrumentationEmitter("admin", connectionEventKeys, this.logger().namespace("Admin"));
    return createAdmin(this.#session({ ...config, allowAutoTopicCreation: false }, events), events);
  }

  logger(): Logger {
    return this.#settings.logger;
  }

  #session(
    config: Pick<ProducerConfig, "retry" | "metadataMaxAge" | "allowAutoTopicCreation">,
    events: ClientSessionOptions["events"],
  ): ClientSession {
    return new ClientSession(this.#settings, {
      ...config,
      events,
      retry: resolveRetryPolicy({ ...this.#settings.config.retry, ...config.retry }),
    });
  }
}
