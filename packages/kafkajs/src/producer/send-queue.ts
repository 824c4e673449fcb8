/**
 * Passes the messages of sends to one producer of the client.
 *
 * Invariants: the records of a partition keep the order of their sends, whatever their `acks` and `compression`. The
 * records of one send for one partition are stored together or not at all. A send that is invalid, or has a missing
 * topic, sends nothing, and delays only later sends to its own topics.
 */
import type { Producer as ClientProducer } from "@samsa/client";
import type { AtomicWriteRecord, BatchSettings, Cluster, TopicInfo } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import type { Message } from "../api/basics.ts";
import { KafkaJSError, KafkaJSNonRetriableError } from "../api/errors.ts";
import type { ICustomPartitioner, RecordMetadata } from "../api/producer.ts";
import { runWithRetries } from "../common/retries.ts";
import { toKafkaJSErrorAfterRetries } from "../common/translated-errors.ts";
import { cachedPartitionMetadata, requestMetadata } from "../connection/metadata.ts";
import type { ClientSession } from "../connection/session.ts";
import { messageToRecord } from "./records.ts";

export interface SendQueueOptions {
  readonly session: ClientSession;
  readonly cluster: Cluster;
  readonly producer: ClientProducer<never, never>;
  readonly partitioner: ReturnType<ICustomPartitioner>;
}

type MessagesByTopic = ReadonlyMap<string, readonly Message[]>;

interface Unit {
  readonly topic: TopicInfo;
  readonly partition: number;
  readonly records: readonly AtomicWriteRecord[];
}

/** Further sends are refused while so many bytes are not acknowledged. */
const unacknowledgedBytesMax = 2 ** 30;

export class SendQueue {
  readonly producer: ClientProducer<never, never>;
  readonly #options: SendQueueOptions;
  /** For each topic with waiting sends: resolves when the last of them is in the producer, or has failed. */
  readonly #lastWaiting = new Map<string, Promise<unknown>>();
  readonly #lookups = new Map<string, Promise<void>>();
  readonly #pending = new Set<Promise<unknown>>();

  constructor(options: SendQueueOptions) {
    this.#options = options;
    this.producer = options.producer;
  }

  async send(byTopic: MessagesByTopic, settings: BatchSettings): Promise<RecordMetadata[]> {
    const sending = this.#inTurn(byTopic, settings);
    this.#pending.add(sending);
    try {
      const results = await sending;
      return settings.acks === 0 ? [] : results;
    } catch (error) {
      throw toKafkaJSErrorAfterRetries(error, this.#options.session.retry);
    } finally {
      this.#pending.delete(sending);
    }
  }

  /** Resolves when all sends so far have succeeded or failed. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#pending);
  }

  async #inTurn(byTopic: MessagesByTopic, settings: BatchSettings): Promise<RecordMetadata[]> {
    const waits: Promise<unknown>[] = [];
    for (const [topic, messages] of byTopic) {
      const earlier = this.#lastWaiting.get(topic);
      if (earlier !== undefined) waits.push(earlier);
      if (!this.#isKnown(topic, messages)) waits.push(this.#lookUp(topic));
    }
    if (waits.length === 0) return this.#enqueue(byTopic, settings);
    // Even a send that fails waits for those before it, because later ones wait only for it.
    const entering = Promise.allSettled(waits).then((outcomes) => {
      for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
      return { results: this.#enqueue(byTopic, settings) };
    });
    const leave = (): void => {
      for (const topic of byTopic.keys()) if (this.#lastWaiting.get(topic) === entered) this.#lastWaiting.delete(topic);
    };
    const entered = entering.then(leave, leave);
    for (const topic of byTopic.keys()) this.#lastWaiting.set(topic, entered);
    return (await entering).results;
  }

  #isKnown(name: string, messages: readonly Message[]): boolean {
    const { cluster } = this.#options;
    // The client refreshes its metadata only while it has records, so an idle producer's may have any age.
    if (cluster.isOld && this.producer.bytesWaiting === 0) return false;
    const count = cluster.metadata.topics.get(name)?.partitions.length ?? 0;
    return count > 0 && !messages.some(({ partition = 0 }) => partition >= count);
  }

  #lookUp(name: string): Promise<void> {
    let lookup = this.#lookups.get(name);
    if (lookup === undefined) {
      lookup = this.#requestTopic(name).finally(() => this.#lookups.delete(name));
      this.#lookups.set(name, lookup);
    }
    return lookup;
  }

  async #requestTopic(name: string): Promise<void> {
    const { session } = this.#options;
    await runWithRetries(session.retry, () => requestMetadata(session, [name], session.mayCreateTopics)).catch(
      (error) => {
        throw error.name === "KafkaJSProtocolError" ? new KafkaJSNonRetriableError(error, { cause: error }) : error;
      },
    );
    await session.call(async (cluster, deadline) => {
      const isKnown = cluster.metadata.topics.has(name);
      await cluster.topic(name, deadline, "write");
      // The topic may have new partitions.
      if (isKnown) await cluster.refresh(deadline);
    });
  }

  #enqueue(byTopic: MessagesByTopic, settings: BatchSettings): Promise<RecordMetadata[]> {
    const { producer } = this;
    if (producer.bytesWaiting > unacknowledgedBytesMax)
      throw new KafkaJSError(`more than ${unacknowledgedBytesMax} bytes are unacknowledged; await earlier sends first`);
    const units = [...byTopic].flatMap(([topic, messages]) => this.#unitsOf(topic, messages));
    const sending = units.map(({ topic, partition, records }) =>
      producer.sendUnit(topic, partition, records, settings),
    );
    return Promise.all(sending).then((all) =>
      all.map(({ topic, partition, offset, logAppendTimeMs, logStartOffset }) => ({
        topicName: topic,
        partition,
        errorCode: 0,
        baseOffset: String(offset),
        logAppendTime: String(logAppendTimeMs),
        logStartOffset: String(logStartOffset),
      })),
    );
  }

  #unitsOf(name: string, messages: readonly Message[]): Unit[] {
    const topic = this.#options.cluster.metadata.topics.get(name);
    if (topic === undefined) throw new KafkaJSError(`topic ${name} was deleted`);
    const partitionMetadata = cachedPartitionMetadata(topic);
    const byPartition = new Map<number, AtomicWriteRecord[]>();
    const nowMs = Date.now();
    for (const message of messages) {
      const partition = this.#partitionOf({ topic: name, partitionMetadata, message }, topic.partitions.length);
      const record = messageToRecord(message, nowMs);
      if (byPartition.get(partition)?.push(record) === undefined) byPartition.set(partition, [record]);
    }
    return Array.from(byPartition, ([partition, records]) => ({ topic, partition, records })).sort(
      (a, b) => a.partition - b.partition,
    );
  }

  #partitionOf(choice: Parameters<SendQueueOptions["partitioner"]>[0], count: number): number {
    let chosen: unknown;
    try {
      chosen = this.#options.partitioner(choice);
    } catch (cause) {
      throw new KafkaJSNonRetriableError(`the partitioner has failed: ${messageOf(cause)}`, { cause });
    }
    const partition = typeof chosen === "string" ? Number.parseInt(chosen, 10) : (chosen as number);
    if (Number.isInteger(partition) && partition >= 0 && partition < count) return partition;
    throw new KafkaJSNonRetriableError(
      `partition ${chosen} does not exist: ${choice.topic} has partitions 0 to ${count - 1}`,
    );
  }
}
