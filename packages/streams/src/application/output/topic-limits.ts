/**
 * Knows the sizes and timestamps that the application's topics refuse. A broker's refusal comes after the record has
 * changed a store, and every later total of its key would be refused too.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { changelogTopicName, resolveTopicName } from "../../graph/internal-topics.ts";
import type { Topology } from "../../graph/topology.ts";
import type { OutgoingRecord } from "../../records/topic-record.ts";

/** How long the limits are used. */
const keptMs = 5000;
const timeoutMs = 2000;
/** Those of a batch and of its one record. A broker's refusal of a change would end the application. */
const changeOverheadBytes = 100;
const keys = ["max.message.bytes", "message.timestamp.type", "message.timestamp.after.max.ms"];

interface Limits {
  readonly bytesMax: number;
  readonly aheadMsMax: number;
}

export class TopicLimits {
  /** The largest timestamp that was read. It stands in for a clock that is behind those of the brokers. */
  acceptedMs = -1;
  readonly #kafka: Kafka;
  /** A topic whose settings are denied is removed, because brokers log each denial. Only they refuse its records. */
  readonly #topics: Set<string>;
  readonly #changelogs: ReadonlySet<string>;
  readonly #limits = new Map<string, Limits>();
  /** The last reading of the clock since the limits were fetched. Most records need no newer one. */
  #nowMs = -1;
  #expiresMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, topology: Topology, applicationId: string) {
    this.#kafka = kafka;
    const sinks = topology.steps.flatMap((step) =>
      step.kind === "sink" && typeof step.topic === "string" ? [step.topic] : [],
    );
    const logged = [...topology.stores].filter(([, { changelog }]) => changelog !== false);
    this.#changelogs = new Set(logged.map(([store]) => changelogTopicName(applicationId, store)));
    this.#topics = new Set([
      ...sinks.map((topic) => resolveTopicName(topology, applicationId, topic)),
      ...this.#changelogs,
    ]);
  }

  /** Must be awaited before records are processed. */
  async refresh(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    if (this.#topics.size === 0 || clock.monotonicMs() < this.#expiresMs) return;
    const resources = Array.from(this.#topics, (name) => ({ type: "topic", name }) as const);
    const described = await this.#kafka
      .admin()
      .configs.describe(resources, { timeoutMs, keys })
      .catch(() => []);
    for (const { name, configs, error } of described) {
      if (error?.code === "TOPIC_AUTHORIZATION_FAILED") this.#topics.delete(name);
      this.#limits.delete(name);
      if (configs === undefined) continue;
      const value = (key: string): string => configs.find((each) => each.name === key)?.value ?? "Infinity";
      const isStamped = value("message.timestamp.type") === "LogAppendTime";
      const aheadMsMax = isStamped ? Number.POSITIVE_INFINITY : Number(value("message.timestamp.after.max.ms"));
      this.#limits.set(name, { bytesMax: Number(value("max.message.bytes")), aheadMsMax });
    }
    this.#expiresMs = clock.monotonicMs() + keptMs;
    this.#nowMs = -1;
  }

  refusalOf({ topic, timestamp }: Pick<OutgoingRecord, "topic" | "timestamp">, bytes: number): KafkaError | undefined {
    const limits = this.#limits.get(topic);
    if (limits === undefined) return undefined;
    const { bytesMax, aheadMsMax } = limits;
    const sentBytes = bytes + (this.#changelogs.has(topic) ? changeOverheadBytes : 0);
    if (sentBytes > bytesMax)
      return new KafkaError(
        "MESSAGE_TOO_LARGE",
        `a record for ${topic} has ${sentBytes} bytes, but max.message.bytes is ${bytesMax}`,
      );
    if (timestamp - Math.max(this.acceptedMs, this.#nowMs) <= aheadMsMax) return undefined;
    this.#nowMs = this.#kafka.cluster.world.clock.nowMs();
    const aheadMs = Math.floor(timestamp - this.#nowMs);
    if (aheadMs <= aheadMsMax) return undefined;
    return new KafkaError(
      "INVALID_TIMESTAMP",
      `a record for ${topic} is ${aheadMs} ms ahead of the clock, but message.timestamp.after.max.ms is ${aheadMsMax}`,
    );
  }
}
