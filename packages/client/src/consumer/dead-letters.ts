/**
 * Writes records that cannot be deserialized or processed to a dead-letter topic, unchanged, with headers for their
 * origin and the error. A letter has the time of the failure, because its retention counts from its timestamp.
 *
 * Invariant: no record is too large for the topic. Whatever the topic rejects is left out, because the
 * original record stays where it was read.
 */
import type { Logger } from "@samsa/env";
import { murmur2PartitionForKey } from "@samsa/protocol";
import type { Cluster } from "../cluster/cluster.ts";
import { KafkaError } from "../kafka-error.ts";

import type { Producer, RecordToSend } from "../producer/producer.ts";
import type { BadRecord } from "./consumer-options.ts";
import { reasonOf } from "./failure-reason.ts";

type Bytes = string | Uint8Array | null;
type Letter = RecordToSend<Bytes, Bytes>;

export class DeadLetterWriter {
  readonly #cluster: Cluster;
  readonly #logger: Logger;
  readonly #producer: Producer<Bytes, Bytes>;

  constructor(cluster: Cluster, logger: Logger, producer: Producer<Bytes, Bytes>) {
    this.#cluster = cluster;
    this.#logger = logger;
    this.#producer = producer;
  }

  async write(topic: string, record: BadRecord, group: string | undefined): Promise<void> {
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

  /** By key as usual, but only among partitions with a leader, so that the other records need not wait. */
  #partitionOf(topic: string, key: Buffer | null): { readonly partition?: number } {
    const all = this.#cluster.metadata.topics.get(topic)?.partitions ?? [];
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
