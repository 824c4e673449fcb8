/** Creates topics that are missing, since many clusters do not create them by themselves. */
import { type Kafka, KafkaError } from "@samsa/client";
import { keepRecords, noRetention } from "@samsa/client/internals";

export interface NewTopicSettings {
  /** -1: the broker's default. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
  /** They are left out if the cluster refuses them, as hosted services do. `configs` take precedence. */
  readonly optionalConfigs?: Readonly<Record<string, string>> | undefined;
  /** They are added if the cluster refuses `configs` alone, which take precedence. */
  readonly fallbackConfigs?: Readonly<Record<string, string>> | undefined;
  /** The topic gets no retention, and an existing one loses the retention that it inherits. */
  readonly hasDeadLetters?: boolean;
}

/** Kafka's default of `max.message.bytes`, without the batch's header. A lower limit is found by sending. */
const defaultRecordBytesMax = 1024 * 1024;

export class MissingTopicCreator {
  readonly #kafka: Kafka;
  readonly #settingsOf: (topic: string) => NewTopicSettings;
  readonly #known = new Set<string>();
  readonly #recordBytesMax = new Map<string, number>();

  constructor(kafka: Kafka, settingsOf: (topic: string) => NewTopicSettings) {
    this.#kafka = kafka;
    this.#settingsOf = settingsOf;
  }

  /** Returns true the first time. Whoever may not create a topic gets the producer's error. */
  async require(name: string): Promise<boolean> {
    if (this.#known.has(name)) return false;
    const { topics } = this.#kafka.admin();
    const [found] = await topics.describe([name]);
    if (found?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
      const { partitions, replicationFactor, configs, ...more } = this.#settingsOf(name);
      const optionalConfigs = more.hasDeadLetters ? noRetention : more.optionalConfigs;
      const topic = {
        name,
        ...(partitions > 0 && { partitions }),
        ...(replicationFactor > 0 && { replicationFactor }),
      };
      const attempts = [optionalConfigs, {}, more.fallbackConfigs].filter((added) => added !== undefined);
      let error: Error | undefined;
      for (const added of attempts) {
        const [created] = await topics.tryCreate([{ ...topic, configs: { ...added, ...configs } }], {
          waitForQuota: "within-timeout",
        });
        error = created?.error;
        if (!["POLICY_VIOLATION", "INVALID_CONFIG"].includes(created?.error?.code ?? "")) break;
      }
      const passes = ["TOPIC_ALREADY_EXISTS", "TOPIC_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED"];
      if (KafkaError.is(error) && !passes.includes(error.code)) throw error;
    } else if (this.#settingsOf(name).hasDeadLetters)
      await keepRecords(this.#kafka, [name], this.#kafka.cluster.world.logger);
    this.#known.add(name);
    return true;
  }

  /** Returns the topic's `max.message.bytes` if a record of this size exceeds it. It is read again before each refusal. */
  async exceededLimit(name: string, sizeInBytes: number): Promise<number | undefined> {
    if (sizeInBytes <= (this.#recordBytesMax.get(name) ?? defaultRecordBytesMax)) return undefined;
    const keys = ["max.message.bytes"];
    const [found] = await this.#kafka.admin().configs.describe([{ type: "topic", name }], { keys });
    // Without the permission to read it, the broker's response to the record decides.
    const value = found?.error === undefined ? found?.configs[0]?.value : undefined;
    const bytesMax = Number(value ?? Number.POSITIVE_INFINITY);
    this.#recordBytesMax.set(name, bytesMax);
    return sizeInBytes > bytesMax ? bytesMax : undefined;
  }
}
