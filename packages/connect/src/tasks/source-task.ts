/**
 * Reads from a source into Kafka. What the source yields while a transaction is under way goes into the next one.
 *
 * Invariants: records and the offset after them are committed in one transaction; a position is read only after the
 * predecessor is fenced, so nothing is read twice or left out.
 */
import type { Kafka, KafkaError, Producer, Transaction } from "@samsa/client";
import type { SourceBatch, SourceConnector, SourceOffset, SourcePartition, SourceRecord } from "../connector/index.ts";
import { ConfigurationRefused } from "../connector/index.ts";
import { toJsonValue } from "../converters/json-values.ts";
import { canonicalJson } from "../storage/json-objects.ts";
import type { Offsets, StoredOffset } from "../storage/offsets.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { type BadRecord, BadRecords, type Stage, withoutData } from "./bad-records.ts";
import { isRefusal, type RecordForTopic, refusedAmong } from "./refused-records.ts";
import { ReportedLag } from "./source-lag.ts";
import { aborted, connectorContext, endMsMax, type TaskContext } from "./task-context.ts";
import { KnownTopics } from "./topics.ts";

export interface SourceStorage {
  readonly offsets: Offsets;
  readonly topic: string;
  /** Resolves when all committed offsets are known. */
  caughtUp(): Promise<void>;
}

export interface SourceTaskOptions {
  readonly connector: SourceConnector;
  readonly storage: SourceStorage;
  readonly transactionalId: string;
  /**
   * Resolves when the latest configuration is known, and waits for the end of a task that it has replaced. Called after
   * the fence: the leader fences the replaced task either before or after that, so one of both notices.
   */
  readonly stillCurrent: () => Promise<void>;
}

type Bytes = Uint8Array | null;

/** Ends the transactions of an earlier task, which cannot write from then on. */
export async function fence(kafka: Kafka, transactionalId: string): Promise<void> {
  const producer = kafka.producer({ transactionalId });
  await producer.transaction(() => {}).finally(() => producer.close());
}

interface GivenRecord extends ConnectRecord {
  readonly onRefused: SourceRecord["onRefused"];
  readonly onStored: SourceRecord["onStored"];
}

interface ToSend extends RecordForTopic {
  /** What the source has yielded; undefined for a dead letter. */
  readonly given: GivenRecord | undefined;
}

/** Records that are read while others are being committed. */
const waitingRecordsMax = 5000;

export async function runSource(context: TaskContext, options: SourceTaskOptions): Promise<void> {
  const { kafka, configuration, signal } = context;
  const { framework } = configuration;
  const { transactionalId, storage, stillCurrent } = options;
  const producer = kafka.producer<Bytes, Bytes>({
    transactionalId,
    compression: framework["producer.override.compression.type"] as "none",
    requestBytesMax: framework["producer.override.max.request.size"],
  });
  try {
    await context.confirmed();
    signal.throwIfAborted();
    // An id fences nobody until it is used.
    await producer.transaction(() => {}, { signal });
    await stillCurrent();
    await storage.caughtUp();
    signal.throwIfAborted();
    context.progress.started();
    await new SourceTask(context, options, producer).run();
  } finally {
    await producer.close().catch(() => {});
  }
}

class SourceTask {
  readonly #context: TaskContext;
  readonly #options: SourceTaskOptions;
  readonly #producer: Producer<Bytes, Bytes>;
  readonly #topics: KnownTopics;
  readonly #bad: BadRecords;
  readonly #lag: ReportedLag;
  #waiting: SourceBatch[] = [];
  #waitingRecords = 0;
  #hasEnded = false;
  #wake = (): void => {};
  #committed: (offset: SourceOffset, partition: SourcePartition) => void = () => {};

  constructor(context: TaskContext, options: SourceTaskOptions, producer: Producer<Bytes, Bytes>) {
    this.#context = context;
    this.#options = options;
    this.#producer = producer;
    const { framework } = context.configuration;
    this.#topics = new KnownTopics(context.kafka, {
      partitions: framework["topic.creation.default.partitions"],
      replicationFactor: framework["topic.creation.default.replication.factor"],
    });
    this.#bad = new BadRecords(context);
    this.#lag = new ReportedLag(context.counts);
  }

  async run(): Promise<void> {
    const ending = new AbortController();
    const { signal } = this.#context;
    const stop = (): void => {
      ending.abort(signal.reason);
      this.#wake();
    };
    signal.addEventListener("abort", stop, { once: true });
    const reading = this.#read(ending.signal);
    try {
      await Promise.race([this.#commitAll(ending.signal), reading.then(() => aborted(ending.signal))]);
    } finally {
      signal.removeEventListener("abort", stop);
      this.#lag.end();
      ending.abort();
      this.#wake();
      await this.#ended(reading);
    }
  }

  async #ended(reading: Promise<void>): Promise<void> {
    const { kafka, logger } = this.#context;
    const late = Promise.withResolvers<void>();
    const timer = kafka.cluster.world.clock.setTimer(endMsMax, () => {
      logger.warn(`The source has not ended in ${endMsMax} ms`);
      late.resolve();
    });
    await Promise.race([reading.catch(() => {}), late.promise]);
    timer.cancel();
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { connectorName, progress } = this.#context;
    const { connector, storage } = this.#options;
    const offsetOf = (partition: SourcePartition) => storage.offsets.get(connectorName, partition);
    const batches = connector.read({
      ...connectorContext({ ...this.#context, signal }),
      task: this.#context.settings,
      offset: offsetOf({}),
      offsetOf,
      onCommitted: (committed) => {
        this.#committed = committed;
      },
      report: (lag) => {
        this.#lag.report(lag);
        if (lag.problem !== undefined && !signal.aborted) progress.problem(lag.problem ?? undefined);
      },
    });
    for await (const batch of batches) {
      if (signal.aborted) return;
      this.#waiting.push(batch);
      this.#waitingRecords += batch.records.length;
      this.#lag.setUncommitted(this.#waitingRecords);
      this.#wake();
      while (this.#waitingRecords >= waitingRecordsMax && !signal.aborted) await this.#next();
    }
    this.#hasEnded = true;
    this.#wake();
  }

  /** Resolves when something was read or committed. */
  #next(): Promise<void> {
    return new Promise((resolve) => {
      const wakeOthers = this.#wake;
      this.#wake = () => {
        this.#wake = () => {};
        wakeOthers();
        resolve();
      };
    });
  }

  async #commitAll(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#waiting.length === 0) {
        if (this.#hasEnded) await aborted(signal);
        else await this.#next();
        continue;
      }
      const batches = this.#waiting;
      this.#waiting = [];
      await this.#commit(batches);
      this.#waitingRecords -= batches.reduce((sum, { records }) => sum + records.length, 0);
      this.#lag.setUncommitted(this.#waitingRecords);
      this.#wake();
    }
  }

  async #commit(batches: readonly SourceBatch[]): Promise<void> {
    const { counts } = this.#context;
    let toSend: ToSend[] = [];
    let skipped = 0;
    for (const { records } of batches) {
      for (const record of records) {
        const converted = await this.#converted(record);
        if (converted === undefined) skipped++;
        else toSend.push(converted);
      }
    }
    const offsets = new Map(
      batches.map(({ offset, partition = {} }) => [canonicalJson(partition), { offset, partition }]),
    );
    for (;;) {
      toSend = await this.#withTopics(toSend);
      try {
        await this.#send(toSend, [...offsets.values()]);
        break;
      } catch (error) {
        if (!isRefusal(error)) throw error;
        const refused = await refusedAmong(this.#producer, toSend);
        if (refused.size === 0) throw error;
        toSend = this.#replaced(toSend, refused);
      }
    }
    this.#context.progress.worked();
    counts.records += toSend.filter(({ given }) => given !== undefined).length;
    const newest = batches.at(-1)?.records.at(-1)?.timestampMs;
    if (newest !== undefined) counts.newestMs = newest;
    this.#context.logger.debug("Records are committed", { records: toSend.length, skipped });
    for (const { offset, partition } of offsets.values()) this.#committed(offset, partition);
  }

  async #send(toSend: readonly ToSend[], offsets: readonly StoredOffset[]): Promise<void> {
    const { storage } = this.#options;
    const stored: (() => void)[] = [];
    await this.#producer.transaction((transaction: Transaction<Bytes, Bytes>) => {
      for (const { topic, record, given } of toSend) {
        const delivery = transaction.send(topic, record);
        const onStored = given?.onStored;
        if (onStored === undefined) continue;
        delivery.then(
          ({ offset }) => stored.push(() => onStored(offset)),
          () => {},
        );
      }
      for (const { offset, partition } of offsets) {
        const { key, value } = storage.offsets.record(this.#context.connectorName, partition, offset);
        transaction.send(storage.topic, { key: Buffer.from(key), value: Buffer.from(JSON.stringify(value)) });
      }
    });
    for (const call of stored) call();
  }

  /** Creates missing topics. Records for a topic that cannot exist are refused. */
  async #withTopics(toSend: ToSend[]): Promise<ToSend[]> {
    const refused = new Map<ToSend, KafkaError>();
    for (const [topic, records] of Map.groupBy(toSend, (each) => each.topic)) {
      try {
        if (await this.#topics.require(topic)) this.#context.usesTopic(topic);
      } catch (error) {
        if (!isRefusal(error)) throw error;
        for (const record of records) refused.set(record, error);
      }
    }
    return refused.size === 0 ? toSend : this.#withTopics(this.#replaced(toSend, refused));
  }

  /** Leaves out refused records, or has their dead letters in their place. */
  #replaced(toSend: readonly ToSend[], refused: ReadonlyMap<ToSend, KafkaError>): ToSend[] {
    return toSend.flatMap((each) => {
      const error = refused.get(each);
      if (error === undefined) return [each];
      if (each.given === undefined) return [{ ...withoutData(each, error), given: undefined }];
      const letter = this.#bad.refuse(badRecord(each.given), "KAFKA_PRODUCE", error);
      return letter === undefined ? [] : [{ ...letter, given: undefined }];
    });
  }

  /** Returns undefined if the record is dropped. */
  async #converted(record: SourceRecord): Promise<ToSend | undefined> {
    const { configuration } = this.#context;
    const { own, framework, converters, transform } = configuration;
    const topic = record.topic ?? own.topic;
    if (typeof topic !== "string") throw new ConfigurationRefused("The source has a record without a topic.");
    const given: GivenRecord = {
      topic,
      partition: record.partition,
      offset: undefined,
      key: record.key ?? { value: null },
      value: record.value,
      headers: record.headers ?? [],
      timestampMs: record.timestampMs,
      onRefused: record.onRefused,
      onStored: record.onStored,
    };
    let stage: Stage = "TASK_POLL";
    try {
      if (record.refused !== undefined) throw new Error(record.refused);
      stage = "TRANSFORMATION";
      const changed = transform(given);
      if (changed === undefined) return undefined;
      stage = "KEY_CONVERTER";
      const key = await converters.key.toBytes(changed.topic, changed.key);
      stage = "VALUE_CONVERTER";
      const value = await converters.value.toBytes(changed.topic, changed.value);
      stage = "HEADER_CONVERTER";
      const headers: { key: string; value: Bytes }[] = [];
      for (const header of changed.headers)
        headers.push({ key: header.key, value: await converters.header.toBytes(changed.topic, header) });
      stage = "KAFKA_PRODUCE";
      const size = (key?.length ?? 0) + (value?.length ?? 0);
      const sizeMax = framework["producer.override.max.request.size"];
      if (size > sizeMax)
        throw new Error(`It has ${size} bytes, more than producer.override.max.request.size=${sizeMax}.`);
      const { partition, timestampMs } = changed;
      return {
        topic: changed.topic,
        given,
        record: {
          key,
          value,
          headers,
          ...(partition === undefined ? {} : { partition }),
          ...(timestampMs === undefined ? {} : { timestamp: timestampMs }),
        },
      };
    } catch (error) {
      const letter = this.#bad.refuse(badRecord(given), stage, error);
      return letter && { ...letter, given: undefined };
    }
  }
}

/** As readable as it gets: the converters may be what has failed. */
function badRecord({ topic, partition, key, value, timestampMs, onRefused }: GivenRecord): BadRecord {
  const bytesOf = (data: ConnectRecord["value"]): Buffer | null => {
    if (data.value === null || data.value === undefined) return null;
    try {
      return Buffer.from(JSON.stringify(toJsonValue(undefined, data.value, "NUMERIC")));
    } catch {
      return Buffer.from(String(data.value));
    }
  };
  return {
    topic,
    partition,
    offset: undefined,
    key: bytesOf(key),
    value: bytesOf(value),
    headers: [],
    timestampMs,
    onRefused,
  };
}
