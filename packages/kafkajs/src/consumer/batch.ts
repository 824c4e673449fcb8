/** The records of one partition in one fetch response, as handlers see them. */
import type { RawRecord } from "@samsa/client/internals";
import type { IHeaders, KafkaMessage } from "../api/basics.ts";
import type { Batch } from "../api/consumer.ts";
import type { RetryPolicy } from "../common/retries.ts";
import { toKafkaJSError } from "../common/translated-errors.ts";
import type { AssignedPartition } from "./generation.ts";

export class FetchedBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  messages: KafkaMessage[] = [];
  readonly #firstOffset: number;
  /** Transaction markers and aborted records count, so it may be after the last message. */
  readonly #lastOffset: number;

  /**
   * Takes the partition's next response. Throws the partition's error, and that of corrupted records unless there are
   * valid ones before them.
   */
  constructor(source: AssignedPartition, retry: RetryPolicy) {
    this.topic = source.topic;
    this.partition = source.partition;
    this.highWatermark = String(source.highWatermark);
    const fetchedOffset = source.progress.doneOffset;
    let lastOffset: number;
    try {
      for (let record = source.take(); record !== undefined; record = source.take())
        this.messages.push(messageOf(record));
      lastOffset = source.progress.doneOffset - 1;
    } catch (error) {
      if (this.messages.length === 0) throw toKafkaJSError(error, retry);
      lastOffset = Number(this.messages.at(-1)?.offset);
      source.seek(lastOffset + 1);
    }
    this.#firstOffset = Number(this.messages[0]?.offset ?? fetchedOffset);
    this.#lastOffset = lastOffset;
  }

  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  firstOffset(): string {
    return String(this.#firstOffset);
  }

  lastOffset(): string {
    return String(this.#lastOffset);
  }

  offsetLag(): string {
    return String(Number(this.highWatermark) - 1 - this.#lastOffset);
  }

  offsetLagLow(): string {
    return String(Number(this.highWatermark) - 1 - this.#firstOffset);
  }
}

function messageOf({ offset, timestamp, key, value, headers }: RawRecord): KafkaMessage {
  const message = {
    magicByte: 2,
    attributes: 0,
    timestamp: String(timestamp),
    offset: String(offset),
    key,
    value,
    headers: headers === undefined ? {} : headersOf(headers.headers),
    isControlRecord: false,
  };
  return message;
}

/** A header may have any name, even `__proto__`. */
function headersOf(list: readonly { readonly key: string; readonly value: Buffer | null }[]): IHeaders {
  const byName = new Map<string, unknown>();
  for (const { key, value } of list) byName.set(key, byName.has(key) ? [byName.get(key), value].flat() : value);
  return Object.fromEntries(byName) as IHeaders;
}
