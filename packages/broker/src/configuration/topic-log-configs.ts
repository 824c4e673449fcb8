/**
 * The settings of the logs and of their cleaner for a metadata image. A topic's overrides take precedence over the
 * broker's configuration in effect; the other settings are broker keys.
 */
import { scaledBudget, type World } from "@samsa/env";
import type { CleanerConfig, LogConfig } from "@samsa/log";
import { type BrokerConfig, buildTopicLogConfig } from "@samsa/metadata/configuration";
import type { ConfigurationsImage, MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { EffectiveConfiguration } from "./effective-configuration.ts";

export class TopicLogConfigs {
  readonly #configuration: EffectiveConfiguration;
  readonly #world: Pick<World, "memoryScale">;
  #last: Effective | undefined;

  constructor(configuration: EffectiveConfiguration, world: Pick<World, "memoryScale">) {
    this.#world = world;
    this.#configuration = configuration;
  }

  /** Returns one object for all topics without overrides, and one for all partitions of a topic with overrides. */
  for(topic: string, image: MetadataImage): LogConfig {
    const effective = this.#effective(image);
    const overrides = image.configurations.properties(configResourceType.topic, topic);
    const key = overrides.size === 0 ? undefined : topic;
    let config = effective.topics.get(key);
    if (config === undefined) {
      config = buildTopicLogConfig(overrides, effective.broker);
      if (isWindowChangelog(topic, overrides)) config = { ...config, agesByWrites: true };
      const partitions = config.keyIndex === "strict" ? image.topics.topic(topic)?.partitions : undefined;
      if (partitions !== undefined) config = { ...config, strictPartitionCount: partitions.size };
      effective.topics.set(key, config);
    }
    return config;
  }

  /** `log.cleaner.*` of the node, without the topics' overrides. */
  cleaner(image: MetadataImage): CleanerConfig {
    const { broker } = this.#effective(image);
    const dedupeKey = "log.cleaner.dedupe.buffer.size";
    const dedupeBytes = broker.number(dedupeKey);
    return {
      isEnabled: broker.boolean("log.cleaner.enable"),
      backoffMs: broker.number("log.cleaner.backoff.ms"),
      dedupeBufferBytes: broker.isSet(dedupeKey) ? dedupeBytes : scaledBudget(this.#world, dedupeBytes),
      loadFactor: broker.number("log.cleaner.io.buffer.load.factor"),
      ioBytesPerSecondMax: broker.number("log.cleaner.io.max.bytes.per.second"),
    };
  }

  /** The rate limit for all replicas together that are moving between log directories. */
  movesBytesPerSecondMax(image: MetadataImage): number {
    return this.#effective(image).broker.number("replica.alter.log.dirs.io.max.bytes.per.second");
  }

  /** A busy thread needs about 16 MiB. A given number shrinks too, because Apache Kafka's sample files set it. */
  ioThreads(image: MetadataImage): number {
    return scaledBudget(this.#world, this.#effective(image).broker.number("num.io.threads"));
  }

  /** `producer.id.expiration.ms` */
  producerIdExpirationMs(image: MetadataImage): number {
    return this.#effective(image).broker.number("producer.id.expiration.ms");
  }

  /** Cached for each state of the configurations, since every topic needs it. */
  #effective(image: MetadataImage): Effective {
    const { configurations } = image;
    if (this.#last?.configurations !== configurations) {
      this.#last = { configurations, broker: this.#configuration.at(image), topics: new Map() };
    }
    return this.#last;
  }
}

/** Streams applications add this to the retention of a store. A shorter retention is an operator's. */
const changelogReserveMs = 24 * 60 * 60 * 1000;

/**
 * Whether the topic has the name and the settings that Kafka Streams and Samsa give the changelog of windows or a join.
 * Only later records close a window, so the clock alone would delete open ones: in a quiet week, or during a backfill.
 */
function isWindowChangelog(topic: string, overrides: ReadonlyMap<string, string>): boolean {
  return (
    topic.endsWith("-changelog") &&
    overrides.has("cleanup.policy") &&
    overrides.get("message.timestamp.type") === "CreateTime" &&
    Number(overrides.get("retention.ms")) > changelogReserveMs
  );
}

/** The settings derived from one state of the configurations. */
interface Effective {
  readonly configurations: ConfigurationsImage;
  readonly broker: BrokerConfig;
  /** The settings by topic name; the key `undefined` stands for every topic without overrides. */
  readonly topics: Map<string | undefined, LogConfig>;
}
