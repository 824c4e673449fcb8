/**
 * Writes records that cannot be deserialized or processed to a dead-letter topic, unchanged, with headers for their
 * origin and the error. A letter has the time of the failure, because a retention would count from its timestamp.
 *
 * Invariant: no record is too large for the topic. Whatever the topic rejects is left out, because the
 * original record stays where it was read.
 */
import type { Logger } from "@samsa/env";
import { murmur2PartitionForKey } from "@samsa/protocol";
import { keepRecords, prepareDeadLetterTopic } from "../admin/keep-records.ts";
import type { BadRecord } from "../consumer/consumer-options.ts";
import { reasonOf } from "../consumer/failure-reason.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import type { Producer, RecordToSend } from "../producer/producer.ts";

type Bytes = string | Uint8Array | null;
type Letter = RecordToSend<Bytes, Bytes>;

export class DeadLetterWriter {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #producer: Producer<Bytes, Bytes>;
  /** By topic. All letters wait for the same promise, so they keep their order. */
  readonly #prepared = new Map<string, Promise<void>>();
  readonly #topicIds = new Map<string, string | undefined>();

  constructor(kafka: Kafka, logger: Logger, producer: Producer<Bytes, Bytes>) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#producer = producer;
  }

  async write(topic: string, record: BadRecord, group: string | undefined): Promise<void> {
    await this.#prepare(topic);
    const { key, value, timestamp, headerList, error } = record;
    const origin = [
      { key: "dead-letter.topic", value: record.topic },
      { key: "dead-letter.partition", value: String(record.partition) },
      { key: "dead-letter.offset", value: String(record.offset) },
      { key: "dead-letter.error", value: errorTextOf(error) },
      ...(group === undefined ? [] : [{ key: "dead-letter.group", value: group }]),
      { key: "dead-letter.timestamp", value: String(timestamp) },
    ];
    const headers = [...headerList, ...origin];
    let letter: Letter | undefined = { key, value, headers, isCopy: true, ...this.#partitionOf(topic, key) };
    while (letter !== undefined) {
      try {
        await this.#producer.send(topic, letter);
        await this.#keepIfNew(topic);
        return;
      } catch (refusal) {
        letter = KafkaError.is(refusal) ? withoutRefused(refusal.code, letter, origin) : undefined;
        if (letter === undefined) throw refusal;
        const position = { topic: record.topic, partition: record.partition, offset: record.offset };
        this.#logger.warn("The dead letter topic rejects parts of a record, so it is written without them", {
          ...position,
          error: refusal,
        });
      }
    }
  }

  #prepare(topic: string): Promise<void> {
    let preparing = this.#prepared.get(topic);
    if (preparing === undefined) {
      preparing = prepareDeadLetterTopic(this.#kafka, topic, this.#logger);
      this.#prepared.set(topic, preparing);
      preparing.catch(() => this.#prepared.delete(topic));
    }
    return preparing;
  }

  /** If the topic was deleted since its preparation, the send has created it with the cluster's retention. */
  async #keepIfNew(topic: string): Promise<void> {
    const id = this.#kafka.cluster.metadata.topics.get(topic)?.id;
    const before = this.#topicIds.get(topic) ?? id;
    this.#topicIds.set(topic, id ?? before);
    if (id !== before) await keepRecords(this.#kafka, [topic], this.#logger);
  }

  /** By key as usual, but only among partitions with a leader, so that the other records need not wait. */
  #partitionOf(topic: string, key: Buffer | null): { readonly partition?: number } {
    const all = this.#kafka.cluster.metadata.topics.get(topic)?.partitions ?? [];
    const led = all.filter(({ leader }) => leader >= 0);
    if (key === null || led.length === 0) return {};
    const chosen = led[murmur2PartitionForKey(key, led.length)];
    return chosen === undefined ? {} : { partition: chosen.partition };
  }
}

function errorTextOf(error: unknown): string {
  const name = Error.isError(error) && !KafkaError.is(error) ? error.name : "";
  return [name, reasonOf(error)].filter(Boolean).join(": ");
}

const sizeCodes: ReadonlySet<string> = new Set(["MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"]);

/** Returns undefined if the topic rejects the record for another reason. */
function withoutRefused(code: string, letter: Letter, origin: NonNullable<Letter["headers"]>): Letter | undefined {
  if (!sizeCodes.has(code)) return undefined;
  if (letter.headers !== origin) return { ...letter, value: null, headers: origin };
  return letter.key === null ? undefined : { ...letter, key: null };
}
