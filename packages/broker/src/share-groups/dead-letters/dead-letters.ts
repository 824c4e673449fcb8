/**
 * Copies records that a share group has archived without processing to a dead letter topic (KIP-1191), so that somebody
 * can inspect them. Each copy has the record's origin and the reason in its headers; key and value are included if the
 * group is configured so.
 *
 * Retriable errors delay the archiving for as long as they last. A topic that is missing or configured wrongly delays
 * nothing: the reason is logged, and the records are archived all the same.
 */

import { backoffMs, type Clock, type Logger, messageOf, sleep } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { type BrokerConfig, buildTopicLogConfig } from "@samsa/metadata/configuration";
import { configResourceType, errorByCode, errorCode } from "@samsa/protocol";
import { buildRecordBatch, compression, type RecordToWrite } from "@samsa/protocol/records";
import { RateLimitedLog } from "../../authorization/rate-limited-log.ts";
import type { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import { appendToTopic } from "../../topics/append-to-topic.ts";
import type { OffsetRange } from "../partition-state/record-state-ranges.ts";
import type { RecordStateChange } from "../partition-state/share-partition.ts";
import type { DeadLetterSettings } from "../share-settings.ts";
import { type RecordsInRange, readRecordsInRange } from "./read-records-in-range.ts";

export interface RecordsToDeadLetter extends RecordStateChange, DeadLetterSettings {
  readonly groupId: string;
}

export interface DeadLetterQueueWriterOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly partitions: HostedPartitions;
  readonly brokers: InterBrokerClient;
  readonly controller: ControllerRequests;
  readonly broker: () => BrokerConfig;
}

interface Delivery {
  readonly given: RecordsToDeadLetter;
  readonly source: HostedPartition;
  readonly isNeeded: () => boolean;
}

/** The share partition is no longer led here. */
class Abandoned extends Error {}

const createTopicsVersion = 7;
const alterConfigsVersion = 1;
const setOperation = 0;
const retentionKeys = ["retention.ms", "retention.bytes"];
/** From this attempt on, failures are logged, and a missing topic counts as deleted. */
const quietAttempts = 8;
const retryMs = { min: 100, max: 10_000 };
const requestTimeoutMs = 30_000;
/** The number of records in one batch of the topic. Each has some 200 bytes of headers. */
const recordsPerBatchMax = 1000;
const retriable: ReadonlySet<number> = new Set([
  errorCode.LEADER_NOT_AVAILABLE,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.NETWORK_EXCEPTION,
  errorCode.NOT_ENOUGH_REPLICAS,
  errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorCode.REQUEST_TIMED_OUT,
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
]);

export class DeadLetterQueueWriter {
  readonly #options: DeadLetterQueueWriterOptions;
  readonly #lines: RateLimitedLog;

  constructor(options: DeadLetterQueueWriterOptions) {
    this.#options = options;
    this.#lines = new RateLimitedLog(options.clock, (line, fields) => options.logger.error(line, fields));
  }

  /**
   * Resolves to true when the records are written, or when that has failed for good. Resolves to false if `isNeeded`
   * ended the retries; the records must then stay in the state "archiving".
   */
  async write(given: RecordsToDeadLetter, source: HostedPartition, isNeeded: () => boolean): Promise<boolean> {
    // A group whose pattern matches its dead letter topic would reject each new letter again.
    if (source.topic === given.topic) return true;
    const delivery: Delivery = { given, source, isNeeded };
    try {
      const refusal = this.#refusalOf(given) ?? (await this.#createTopic(given.topic));
      if (refusal !== undefined) throw new Error(refusal);
      await this.#removeInheritedRetention(given);
      for (let first = given.first; first <= given.last;) {
        const letters = await this.#lettersFrom(delivery, first);
        await this.#sendAll(delivery, letters);
        first += letters.length;
      }
    } catch (error) {
      if (error instanceof Abandoned) return false;
      this.#log(given, `could not be written to a dead letter topic: ${messageOf(error)}`);
    }
    return true;
  }

  #log({ groupId }: RecordsToDeadLetter, problem: string): void {
    this.#lines.add(groupId, `Records that share group ${groupId} archived ${problem}`);
  }

  /** Returns one letter for each of the next offsets. */
  async #lettersFrom(delivery: Delivery, first: number): Promise<RecordToWrite[]> {
    const { given, source } = delivery;
    const range = { first, last: Math.min(given.last, first + recordsPerBatchMax - 1) };
    const found = given.copiesRecord ? await this.#read(delivery, range) : undefined;
    return Array.from({ length: (found ?? range).last - first + 1 }, (_, at): RecordToWrite => {
      const { key = null, value = null } = found?.records.get(first + at) ?? {};
      return { timestamp: this.#options.clock.nowMs(), key, value, headers: headersOf(given, source, first + at) };
    });
  }

  async #read(delivery: Delivery, range: OffsetRange): Promise<RecordsInRange> {
    for (let attempt = 1; ; attempt++) {
      const found = await readRecordsInRange(delivery.source, range);
      if (found !== undefined) return found;
      await this.#backOff(delivery, attempt, `${delivery.source.log.name} cannot be read`);
    }
  }

  /** Splits the letters until each batch fits into the topic. Only the topic's leader knows its limit for certain. */
  async #sendAll(delivery: Delivery, letters: readonly RecordToWrite[]): Promise<void> {
    const bytes = letters.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0);
    if (bytes <= this.#batchBytesMax(delivery) && (await this.#send(delivery, { records: letters }))) return;
    if (letters.length > 1) {
      const middle = letters.length >> 1;
      await this.#sendAll(delivery, letters.slice(0, middle));
      await this.#sendAll(delivery, letters.slice(middle));
      return;
    }
    // The original may have been compressed.
    if (await this.#send(delivery, { records: letters, compression: compression.ZSTD })) return;
    const { given } = delivery;
    const problem = `max.message.bytes of topic ${given.topic} is too small`;
    const withoutCopy = letters.map((letter) => ({ ...letter, key: null, value: null }));
    if (!(await this.#send(delivery, { records: withoutCopy }))) throw new Error(problem);
    this.#log(given, `have dead letters without key and value: ${problem}`);
  }

  #batchBytesMax({ given }: Delivery): number {
    const { partitions, broker } = this.#options;
    const overrides = partitions.visible.configurations.properties(configResourceType.topic, given.topic);
    return buildTopicLogConfig(overrides, broker()).maxMessageBytes;
  }

  close(): void {
    this.#lines.close();
  }

  #refusalOf({ topic }: RecordsToDeadLetter): string | undefined {
    const { partitions, broker } = this.#options;
    const { topics, configurations } = partitions.visible;
    const prefix = broker().string("errors.deadletterqueue.topic.name.prefix");
    if (topic.startsWith("__")) return `topic ${topic} is internal`;
    if (!topic.startsWith(prefix))
      return `the name of topic ${topic} does not start with ${prefix} (errors.deadletterqueue.topic.name.prefix)`;
    if (topics.topic(topic) === undefined) {
      const isCreated = broker().boolean("errors.deadletterqueue.auto.create.topics.enable");
      return isCreated ? undefined : `topic ${topic} does not exist`;
    }
    const enabled = configurations
      .properties(configResourceType.topic, topic)
      .get("errors.deadletterqueue.group.enable");
    return enabled === "true" ? undefined : `topic ${topic} does not have errors.deadletterqueue.group.enable=true`;
  }

  /** Returns the reason if the topic could not be created. */
  async #createTopic(name: string): Promise<string | undefined> {
    const { partitions, controller } = this.#options;
    if (partitions.visible.topics.topic(name) !== undefined) return undefined;
    const configs = {
      "errors.deadletterqueue.group.enable": "true",
      "message.timestamp.type": "CreateTime",
      ...Object.fromEntries(retentionKeys.map((key) => [key, "-1"])),
    };
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    };
    const request = { topics: [topic], timeoutMs: requestTimeoutMs, validateOnly: false };
    const { topics } = await controller.createTopics(request, { apiVersion: createTopicsVersion });
    const code = topics[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    const isThere = code === errorCode.NONE || code === errorCode.TOPIC_ALREADY_EXISTS;
    return isThere ? undefined : `topic ${name} could not be created: ${errorByCode(code).name}`;
  }

  /**
   * Letters wait for somebody, so they must not expire. A topic's own retention is somebody's choice, and stays. After a
   * failure the letters are written all the same, and the next ones try again.
   */
  async #removeInheritedRetention(given: RecordsToDeadLetter): Promise<void> {
    const { partitions, controller } = this.#options;
    const { topics, configurations } = partitions.visible;
    const own = configurations.properties(configResourceType.topic, given.topic);
    if (topics.topic(given.topic) === undefined || retentionKeys.some((key) => own.has(key))) return;
    const configs = retentionKeys.map((name) => ({ name, configOperation: setOperation, value: "-1" }));
    const resources = [{ resourceType: configResourceType.topic, resourceName: given.topic, configs }];
    const problem = await controller
      .incrementalAlterConfigs({ resources, validateOnly: false }, { apiVersion: alterConfigsVersion })
      .then(({ responses }) => {
        const code = responses[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
        return code === errorCode.NONE ? undefined : errorByCode(code).name;
      }, messageOf);
    if (problem !== undefined)
      this.#log(given, `have dead letters that expire: retention.ms=-1 was not set for ${given.topic}: ${problem}`);
  }

  /** Resolves to false if the batch is too large. */
  async #send(delivery: Delivery, content: Parameters<typeof buildRecordBatch>[0]): Promise<boolean> {
    const { given, source } = delivery;
    const batch = buildRecordBatch(content);
    if (batch.length > this.#batchBytesMax(delivery)) return false;
    for (let attempt = 1; ; attempt++) {
      const error = await appendToTopic(this.#options, given.topic, source.index, batch);
      if (error === errorCode.NONE) return true;
      if (error === errorCode.MESSAGE_TOO_LARGE || error === errorCode.RECORD_LIST_TOO_LARGE) return false;
      const problem = `topic ${given.topic} rejected them: ${errorByCode(error).name}`;
      const isMissing = this.#options.partitions.visible.topics.topic(given.topic) === undefined;
      if (!retriable.has(error) || (isMissing && attempt >= quietAttempts)) throw new Error(problem);
      await this.#backOff(delivery, attempt, problem);
    }
  }

  /** Rejects with `Abandoned`. */
  async #backOff({ given, isNeeded }: Delivery, attempt: number, problem: string): Promise<void> {
    if (attempt >= quietAttempts) this.#log(given, `wait for their dead letters: ${problem}`);
    const delayMs = backoffMs(retryMs, attempt - 1);
    await sleep(this.#options.clock, delayMs, { background: true });
    if (!isNeeded()) throw new Abandoned();
  }
}

function headersOf(
  given: RecordsToDeadLetter,
  source: HostedPartition,
  offset: number,
): NonNullable<RecordToWrite["headers"]> {
  const message = given.isRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.";
  return Object.entries({
    topic: source.topic,
    partition: String(source.index),
    offset: String(offset),
    group: given.groupId,
    "delivery.count": String(given.deliveries),
    message,
  }).map(([name, text]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(text) }));
}
