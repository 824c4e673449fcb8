/** The class `Kafka` of kafkajs. */
import { createAdmin } from "./admin/admin.ts";
import type { Admin, AdminConfig } from "./api/admin.ts";
import type { Logger, RetryOptions } from "./api/basics.ts";
import type { KafkaConfig } from "./api/configuration.ts";
import type { Consumer, ConsumerConfig } from "./api/consumer.ts";
import type { EventsOfConsumer } from "./api/events.ts";
import type { Producer, ProducerConfig } from "./api/producer.ts";
import { connectionEventKeys, Emitter } from "./common/events.ts";
import type { TransactionalCommits } from "./common/offsets.ts";
import { retryPolicy } from "./common/retries.ts";
import { clusterViewOf } from "./connection/cluster-view.ts";
import { type ConnectionSettings, connectionSettings } from "./connection/connection-settings.ts";
import { Session, type SessionOptions } from "./connection/session.ts";
import { consumerEventKeys, createConsumer } from "./consumer/consumer.ts";
import { createProducer } from "./producer/producer.ts";

/** The published package passes functions from the files in which tracers look for them. */
export const factories = { createProducer, createConsumer };

/** The default of consumers, which replaces `retries` of the whole client. */
const consumerRetry: RetryOptions = { retries: 5 };

export class Kafka {
  readonly #settings: ConnectionSettings;
  readonly #factories: typeof factories;
  readonly #commits: TransactionalCommits = new Set();

  constructor(config: KafkaConfig, own: typeof factories = factories) {
    this.#settings = connectionSettings(config);
    this.#factories = own;
  }

  producer(config: ProducerConfig = {}): Producer {
    const events = new Emitter("producer", connectionEventKeys, this.logger().namespace("Producer"));
    const session = this.#session(config, events);
    return this.#factories.createProducer({
      config: { ...config },
      session,
      cluster: clusterViewOf(session),
      events,
      commits: this.#commits,
    });
  }

  consumer(config: ConsumerConfig = {} as ConsumerConfig): Consumer {
    const events = new Emitter<EventsOfConsumer>("consumer", consumerEventKeys, this.logger().namespace("Consumer"));
    const { retry = consumerRetry } = config;
    const session = this.#session({ ...config, retry }, events);
    const restartOnFailure = retry?.restartOnFailure ?? this.#settings.config.retry?.restartOnFailure;
    return this.#factories.createConsumer({
      config,
      session,
      cluster: clusterViewOf(session),
      events,
      commits: this.#commits,
      restartOnFailure,
    });
  }

  admin(config: AdminConfig = {}): Admin {
    const events = new Emitter("admin", connectionEventKeys, this.logger().namespace("Admin"));
    return createAdmin(this.#session({ ...config, allowAutoTopicCreation: false }, events), events);
  }

  logger(): Logger {
    return this.#settings.logger;
  }

  #session(
    config: Pick<ProducerConfig, "retry" | "metadataMaxAge" | "allowAutoTopicCreation">,
    events: SessionOptions["events"],
  ): Session {
    return new Session(this.#settings, {
      ...config,
      events,
      retry: retryPolicy({ ...this.#settings.config.retry, ...config.retry }),
    });
  }
}
