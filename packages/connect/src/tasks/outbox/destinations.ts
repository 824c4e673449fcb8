/** Creates the queues and topics of an outbox, and finds those that cannot be written. */
import { type Kafka, KafkaError } from "@samsa/client";
import {
  createQueueTopics,
  createSchedulerTopics,
  missingTopicOperations,
  recreateDeletedSchedulerTopics,
  recreateDeletedTopics,
  refuseTopicOfEvents,
  schedulerTopicOf,
} from "@samsa/client/internals";
import { BoundedMap, type Logger } from "@samsa/env";
import type { OutboxDestination, OutboxScope } from "../../connector/rows/outbox.ts";
import { isTopicCompacted } from "../../connector/topics/topic-records.ts";
import { MissingTopicCreator } from "../topics.ts";
import { type ClusterTopics, findNameRefusal } from "./destination-names.ts";

const knownDestinationsMax = 1000;
/** A refused destination is examined again after this time, for later rows. */
const refusalLifetimeMs = 10_000;
/** Any other error is an outage. */
const refusalCodes = /AUTHORIZATION_FAILED$|^INVALID_|^POLICY_VIOLATION$|^BAD_OPTION$|^UNSUPPORTED/;

export class OutboxDestinations {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #cluster: ClusterTopics;
  readonly #known = new BoundedMap<string, { readonly refusal?: string; readonly untilMs: number }>(
    knownDestinationsMax,
  );
  /** The settings `topic.creation.*` are those of the tables, and compaction would drop events. */
  readonly topics: MissingTopicCreator;

  constructor(kafka: Kafka, logger: Logger, cluster: ClusterTopics) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#cluster = cluster;
    this.topics = new MissingTopicCreator(kafka, () => ({ partitions: -1, replicationFactor: -1, configs: {} }));
  }

  /** Resolves with the reason if the destination cannot be written. */
  async prepare(
    destination: OutboxDestination,
    scope: OutboxScope,
    needsScheduler: boolean,
  ): Promise<string | undefined> {
    const forbidden = findNameRefusal(destination, scope, this.#cluster);
    if (forbidden !== undefined) return forbidden;
    const { clock } = this.#kafka.cluster.world;
    const id = `${destination.kind} ${destination.topic} ${needsScheduler}`;
    const known = this.#known.get(id);
    if (known !== undefined && known.untilMs > clock.monotonicMs()) return known.refusal;
    const refusal = await this.#create(destination, scope, needsScheduler).catch((error: unknown) => {
      if (KafkaError.is(error) && !error.retriable && refusalCodes.test(error.code)) return error.message;
      throw error;
    });
    if (refusal === undefined) this.#known.set(id, { untilMs: Number.POSITIVE_INFINITY });
    else this.#known.set(id, { refusal, untilMs: clock.monotonicMs() + refusalLifetimeMs });
    return refusal;
  }

  async #create(
    { kind, topic }: OutboxDestination,
    { patterns }: OutboxScope,
    needsScheduler: boolean,
  ): Promise<string | undefined> {
    const kafka = this.#kafka;
    const written = needsScheduler ? schedulerTopicOf(topic) : topic;
    if (this.#cluster.sourcesOf(written).length > 0) return `A source connector writes the topic ${written}.`;
    const missing = (await missingTopicOperations(kafka, [written], ["WRITE"])).get(written);
    if (missing !== undefined) return `The worker's user lacks ${missing.join(" and ")} on the topic ${written}.`;
    const [found] = await kafka.admin().topics.describe([topic]);
    if (found?.error === undefined && !patterns.includes(topic) && (await isTopicCompacted(kafka, topic)))
      return `It is compacted, like the topic of a table or a view. Use another name.`;
    if (kind === "event") await this.topics.require(topic);
    else {
      await refuseTopicOfEvents(kafka.admin(), topic);
      const recordBytesMax = await createQueueTopics(kafka, topic, this.#logger);
      recreateDeletedTopics(kafka, topic, this.#logger);
      if (!needsScheduler) return undefined;
      await createSchedulerTopics(kafka, topic, recordBytesMax);
      recreateDeletedSchedulerTopics(kafka, topic, this.#logger);
    }
    return undefined;
  }
}
