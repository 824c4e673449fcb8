/**
 * `samsa consume --key`: a consumer that returns only the records of one key. It takes the existing records from the
 * topic's key index. An ordinary consumer continues where the index has ended, and reads the topics that have no index.
 */
import type { ConsumedRecord, Consumer, ConsumerOptions, Kafka, TopicPartition } from "@samsa/client";
import {
  createRecordOrigin,
  formatTopicPartition,
  IndexedKey,
  type IndexedRange,
  prepareDeserialization,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { PrintedRecord } from "./consume-format.ts";
import { findRanges, partitionsOf } from "./consume-tail.ts";
import type { DecodedValue } from "./registry-values.ts";

type Options = ConsumerOptions<DecodedValue, DecodedValue>;
type Bytes = Buffer | null;
type UndecodedRecord = PrintedRecord & Pick<ConsumedRecord<Bytes, Bytes>, "key" | "value">;

export interface KeySelection {
  readonly key: Buffer;
  readonly logger: Logger;
}

export class KeyConsumer {
  /** Called while existing records are searched, which is not the silence that a timeout waits for. */
  onProgress = (): void => {};
  readonly #kafka: Kafka;
  readonly #settings: Options;
  readonly #selection: KeySelection;
  readonly #closing = new AbortController();
  /** By partition, the end of the log at the start, and whether the index has returned the records before it. */
  readonly #ends = new Map<string, { readonly offset: number; readonly isRead: boolean }>();
  #consumer: Consumer<Bytes, Bytes> | undefined;

  constructor(kafka: Kafka, settings: Options, selection: KeySelection) {
    this.#kafka = kafka;
    this.#settings = settings;
    this.#selection = selection;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<PrintedRecord, void> {
    const { signal } = this.#closing;
    try {
      for await (const record of this.#undecoded()) {
        if (signal.aborted) return;
        yield await this.#decode(record);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#consumer?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async *#undecoded(): AsyncGenerator<UndecodedRecord, void> {
    const { key: _key, value: _value, ...settings } = this.#settings;
    const { partitions, from, until } = settings;
    const hasHistory = from !== "latest" || partitions?.some(({ offset }) => offset !== undefined);
    if (hasHistory) {
      const byTopic = Map.groupBy(partitions ?? (await this.#subscribed()), ({ topic }) => topic);
      for (const [topic, ofTopic] of byTopic) yield* this.#history(topic, ofTopic);
      // A pattern may also match internal topics, which only the consumer reads.
      const isListed = !(settings.topics instanceof RegExp);
      if (until === "end" && isListed && this.#ends.values().every(({ isRead }) => isRead)) return;
    }
    this.#closing.signal.throwIfAborted();
    const skipRead = async (assigned: readonly TopicPartition[]): Promise<void> => {
      for (const { topic, partition } of assigned) {
        const end = this.#ends.get(formatTopicPartition({ topic, partition }));
        if (end?.isRead) await this.#consumer?.seek({ topic, partition, offset: end.offset });
      }
    };
    const options = settings as ConsumerOptions<Bytes, Bytes>;
    this.#consumer = this.#kafka.consumer({ ...options, onBadRecord: "stop", onAssigned: skipRead });
    for await (const record of this.#consumer)
      if (record.key?.equals(this.#selection.key)) yield record;
      else if (record.offset < (this.#ends.get(formatTopicPartition(record))?.offset ?? 0)) this.onProgress();
  }

  async #subscribed(): Promise<TopicPartition[]> {
    const { topics } = this.#settings;
    if (!(topics instanceof RegExp)) return partitionsOf(this.#kafka, String(topics));
    return (await this.#kafka.admin().topics.list())
      .filter(({ name, isInternal }) => !isInternal && topics.test(name))
      .flatMap(({ name: topic, partitions }) => partitions.map((_, partition) => ({ topic, partition })));
  }

  async *#history(
    topic: string,
    partitions: readonly (TopicPartition & { readonly offset?: number | undefined })[],
  ): AsyncGenerator<UndecodedRecord, void> {
    const { key, logger } = this.#selection;
    const { isolation, from: start } = this.#settings;
    const kafka = this.#kafka;
    // The index returns only committed records.
    const indexed =
      isolation === "read_uncommitted" ? undefined : await IndexedKey.open(kafka, topic, key, this.#closing.signal);
    const bounds = await findRanges(kafka, partitions, this.#settings);
    const atTime = typeof start === "number" ? await kafka.admin().records.offsets(partitions, start) : [];
    const ranges: IndexedRange[] = [];
    for (const [index, { partition, earliest, end }] of bounds.entries()) {
      const found = atTime.find((each) => each.partition === partition);
      if (found?.error !== undefined) throw found.error;
      const from = partitions[index]?.offset ?? (found?.offset === -1 ? end : (found?.offset ?? earliest));
      // The consumer decides what an offset outside of the log means.
      const isRead = indexed !== undefined && from >= earliest && from <= end;
      this.#ends.set(formatTopicPartition({ topic, partition }), { offset: end, isRead });
      if (isRead) ranges.push({ partition, from, end });
    }
    const pages = indexed?.records(ranges, ({ partition, offset, nextOffset }) =>
      logger.warn(
        `The offsets ${offset} to ${nextOffset - 1} of ${topic}-${partition} were deleted before they were read.`,
      ),
    );
    for await (const records of pages ?? []) {
      this.onProgress();
      for (const record of records) yield { ...record, topic, headerList: record.headers };
    }
  }

  /** The records of other keys are never decoded, so they need no schemas. */
  async #decode(record: UndecodedRecord): Promise<PrintedRecord> {
    const { topic, partition, offset, timestamp, timestampType, leaderEpoch, headerList } = record;
    const { key: keyType, value: valueType } = this.#settings;
    const headers = { headers: headerList };
    const types = { key: keyType ?? {}, value: valueType ?? {} };
    await prepareDeserialization(types, { key: record.key, value: record.value, headers });
    const decode = (part: "key" | "value"): DecodedValue => {
      const [type, bytes] = [this.#settings[part], record[part]];
      return type === undefined || bytes === null ? bytes : type.decode(bytes, createRecordOrigin(type, part, headers));
    };
    const [key, value] = [decode("key"), decode("value")];
    return { topic, partition, offset, timestamp, timestampType, leaderEpoch, headerList, key, value };
  }
}
