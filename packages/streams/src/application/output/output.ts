/** Writes the records of an application and commits the offsets. All tasks of an instance share one producer. */
import {
  type CompressionName,
  type Kafka,
  KafkaError,
  type Producer,
  type ProducerOptions,
  type RecordToSend,
  type SentRecord,
  type Transaction,
} from "@samsa/client";
import { commitOffsets, Deadline, type GroupOffsetCommit, topicSizeLimits } from "@samsa/client/internals";
import type { OutgoingRecord, TopicRecord } from "../../records/topic-record.ts";
import { HeldRecord, type Sending } from "./held-record.ts";
import { isRecordRefusal } from "./rejected-output-records.ts";

type Bytes = Uint8Array | null;

export interface StreamsProducer {
  /** Must have resolved before anything is sent after a commit. */
  begin(): Promise<void>;
  /** `step` and `source` are where a result comes from, in case its topic rejects it. */
  send(record: OutgoingRecord, step?: string, source?: TopicRecord): Sending;
  /**
   * Resolves when all sent records are acknowledged and the offsets committed. `now` is called for each try. After a
   * rejection no transaction is open.
   */
  commit(now: () => GroupOffsetCommit): Promise<void>;
  /**
   * Resolves when all sent records are acknowledged. The result is false if some are lost, or if they are invalid
   * without a commit.
   */
  arrived(): Promise<boolean>;
  /** Resolves when all sent records are acknowledged or lost. The next commit reports a loss. */
  flush(): Promise<void>;
  /** True if a record since the last commit was lost. No commit can succeed then before `abort`. */
  readonly hasLost: boolean;
  /** True while all records since the last commit are still in memory, so that the transaction's timeout has not begun. */
  readonly isHolding?: boolean;
  /** Discards what was sent since the last commit, if the guarantee allows it. The tasks restart from that commit. */
  abort(): Promise<void>;
  /**
   * Whether each record gets its own batch, so that a rejection identifies it. Must not be called during a transaction.
   */
  sendAlone?(isAlone: boolean): void;
  close(): Promise<void>;
}

/** Smaller than any record, so that each batch has only one. */
const aloneBatchBytes = 1;
/** A smaller batch gains little. Larger ones come from a backlog, for which the CPU matters more. */
const compressedBytes = { min: 512, max: 128 * 1024 };

/**
 * These errors mean that the transaction was ended from outside, for example by the broker after a timeout. The next
 * one needs a new epoch.
 */
const endedCodes: ReadonlySet<string> = new Set([
  "PRODUCER_FENCED",
  "INVALID_PRODUCER_EPOCH",
  "INVALID_PRODUCER_ID_MAPPING",
  "OUT_OF_ORDER_SEQUENCE_NUMBER",
  "UNKNOWN_PRODUCER_ID",
  "TRANSACTION_ABORTABLE",
  "INVALID_TXN_STATE",
]);

export function isTransactionLost({ code }: KafkaError): boolean {
  return endedCodes.has(code);
}

const commitMsMax = 60_000;

/** Throws if the application must end. Undefined: any rejected result ends it. */
type RefusalHandler =
  ((step: string, source: TopicRecord | undefined, cause: unknown, topic: string) => void) | undefined;

export function createAtLeastOnceProducer(kafka: Kafka, handleRefusal: RefusalHandler): StreamsProducer {
  return new PlainOutput(kafka, handleRefusal);
}

interface UnflushedRecord {
  readonly sent: Promise<SentRecord>;
  readonly topic: string;
  readonly step: string | undefined;
  readonly source: TopicRecord | undefined;
}

class PlainOutput implements StreamsProducer {
  readonly #kafka: Kafka;
  readonly #producer: Producer<Bytes, Bytes>;
  readonly #handleRefusal: RefusalHandler;
  readonly #unflushed: UnflushedRecord[] = [];
  #flushing: Promise<void> = Promise.resolve();
  /** The first lost record. The producer reports it only once, but later commits must fail too. */
  #lost: { readonly error: unknown } | undefined;

  constructor(kafka: Kafka, handleRefusal: RefusalHandler) {
    this.#handleRefusal = handleRefusal;
    this.#kafka = kafka;
    this.#producer = unlimitedProducer(kafka, {});
  }

  get hasLost(): boolean {
    return this.#lost !== undefined;
  }

  begin(): Promise<void> {
    return Promise.resolve();
  }

  send(record: OutgoingRecord, step?: string, source?: TopicRecord): Promise<SentRecord> {
    const sent = sendTo(this.#producer, record);
    if (this.#handleRefusal !== undefined) this.#unflushed.push({ sent, topic: record.topic, step, source });
    return sent;
  }

  async commit(now: () => GroupOffsetCommit): Promise<void> {
    await this.flush();
    if (this.#lost !== undefined) throw this.#lost.error;
    const { cluster } = this.#kafka;
    await commitOffsets(cluster, now, new Deadline(cluster.world.clock, commitMsMax));
  }

  async arrived(): Promise<boolean> {
    await this.flush();
    return !this.hasLost;
  }

  async abort(): Promise<void> {
    await this.flush();
    this.#lost = undefined;
  }

  close(): Promise<void> {
    return this.#producer.close();
  }

  flush(): Promise<void> {
    this.#flushing = this.#flushing
      .then(() => this.#flushAll())
      .catch((error: unknown) => {
        this.#lost ??= { error };
      });
    return this.#flushing;
  }

  /** The records around a rejected one are stored. Processing them again would count them twice. */
  async #flushAll(): Promise<void> {
    const { length } = this.#unflushed;
    try {
      await this.#producer.flush();
      this.#unflushed.splice(0, length);
    } catch (error) {
      const records = this.#unflushed.splice(0);
      if (this.#handleRefusal === undefined || !isRecordRefusal(error)) throw error;
      for (const { sent, topic, step, source } of records)
        await sent.catch((cause: unknown) => {
          if (step === undefined || !isRecordRefusal(cause)) throw cause;
          this.#handleRefusal?.(step, source, cause, topic);
        });
      // The handler may have sent dead letters.
      await this.#flushAll();
    }
  }
}

export interface TransactionSettings {
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
  /**
   * Whether to keep the next records in memory until their commit. A transaction begins with the first record that a broker gets, so
   * a slow call then neither exceeds its timeout nor holds up the readers of its topics.
   */
  readonly holdsRecords?: () => boolean;
  /** Their small batches are compressed. */
  readonly compressedTopics?: readonly string[] | undefined;
  /** The codec for all batches of a topic. */
  readonly compressionOf?: ((topic: string) => CompressionName | undefined) | undefined;
}

export function createExactlyOnceProducer(kafka: Kafka, settings: TransactionSettings): StreamsProducer {
  return new TransactionalOutput(kafka, settings);
}

interface OpenTransaction {
  readonly transaction: Transaction<Bytes, Bytes>;
  /** Settles the promise that its function returns. */
  readonly end: { resolve(): void; reject(error: unknown): void };
  /** Settles when the transaction has ended. */
  readonly over: Promise<void>;
  /** Undefined once records go to the brokers. */
  held: HeldRecord[] | undefined;
}

/** The client runs a transaction around a function. Here the function stays open from one commit to the next. */
class TransactionalOutput implements StreamsProducer {
  readonly #kafka: Kafka;
  readonly #settings: TransactionSettings;
  #isAlone = false;
  #producer: Producer<Bytes, Bytes>;
  #open: OpenTransaction | undefined;

  constructor(kafka: Kafka, settings: TransactionSettings) {
    this.#kafka = kafka;
    this.#settings = settings;
    this.#producer = this.#newProducer();
  }

  /** A failed commit aborts everything. */
  get hasLost(): boolean {
    return this.#open === undefined;
  }

  get isHolding(): boolean {
    return this.#open?.held !== undefined;
  }

  async begin(): Promise<void> {
    if (this.#open !== undefined) return;
    const begun = Promise.withResolvers<Transaction<Bytes, Bytes>>();
    const end = Promise.withResolvers<void>();
    const over = this.#producer.transaction((transaction) => {
      begun.resolve(transaction);
      return end.promise;
    });
    over.catch((error: unknown) => {
      begun.reject(error);
      if (KafkaError.is(error) && error.code === "PRODUCER_FENCED") this.#replaceProducer();
    });
    this.#open = {
      transaction: await begun.promise,
      end,
      over,
      held: this.#settings.holdsRecords?.() ? [] : undefined,
    };
  }

  send(record: OutgoingRecord, _step?: string, source?: TopicRecord): Sending {
    if (this.#open === undefined)
      throw new KafkaError("INVALID_TXN_STATE", "a record cannot be sent while no transaction is open");
    const { transaction, held } = this.#open;
    if (held === undefined) return sendTo(transaction, record);
    const waiting = new HeldRecord(record, source);
    held.push(waiting);
    return waiting;
  }

  async commit(now: () => GroupOffsetCommit): Promise<void> {
    const open = this.#open;
    if (open === undefined) return;
    this.#open = undefined;
    try {
      releaseHeld(open);
      // If the offsets are rejected, the transaction fails, and that is awaited below. There are no offsets if only a
      // timer has written.
      if (now().offsets.length > 0) open.transaction.commitLatest(now).catch(() => {});
      open.end.resolve();
    } catch (error) {
      open.end.reject(error);
    }
    await open.over;
  }

  flush(): Promise<void> {
    if (this.#open !== undefined) releaseHeld(this.#open);
    // The transaction keeps the failure.
    return this.#producer.flush().catch(() => {});
  }

  arrived(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async abort(): Promise<void> {
    const open = this.#open;
    if (open === undefined) return;
    this.#open = undefined;
    open.end.reject(new KafkaError("ABORTED", "the work since the last commit is discarded"));
    await open.over.catch(() => {});
  }

  async close(): Promise<void> {
    await this.abort();
    await this.#producer.close();
  }

  sendAlone(isAlone: boolean): void {
    this.#isAlone = isAlone;
    this.#replaceProducer();
  }

  #newProducer(): Producer<Bytes, Bytes> {
    const { transactionalId, transactionTimeoutMs, compressedTopics, compressionOf } = this.#settings;
    const options = {
      transactionalId,
      transactionTimeoutMs,
      ...(this.#isAlone ? { batchBytes: aloneBatchBytes } : {}),
    };
    return unlimitedProducer(this.#kafka, options, { compressedTopics, compressionOf });
  }

  /**
   * No other instance uses this transactional id, so nobody has taken it over: the transaction was aborted by hand or
   * has timed out. The group decides at each commit who owns the tasks.
   */
  #replaceProducer(): void {
    this.#producer.close().catch(() => {});
    this.#producer = this.#newProducer();
  }
}

function releaseHeld(open: OpenTransaction): void {
  const send = (record: OutgoingRecord): Sending => sendTo(open.transaction, record);
  for (const record of open.held ?? []) record.release(send);
  open.held = undefined;
}

/** A step cannot be stopped in the middle of a call, so its results are never refused. `TaskRecordCollector` limits them. */
function unlimitedProducer(
  kafka: Kafka,
  options: ProducerOptions<Bytes, Bytes>,
  { compressedTopics = [], compressionOf }: Pick<TransactionSettings, "compressedTopics" | "compressionOf"> = {},
): Producer<Bytes, Bytes> {
  const isCompressed = (topic: string, bytes: number): boolean =>
    bytes >= compressedBytes.min && bytes <= compressedBytes.max && compressedTopics.includes(topic);
  const producer = kafka.limitedProducer(options, {
    ...topicSizeLimits,
    compressionOf: (topic, bytes) => compressionOf?.(topic) ?? (isCompressed(topic, bytes) ? "lz4" : "none"),
  });
  producer.liftWaitingLimit();
  return producer;
}

function sendTo(
  to: Pick<Producer<Bytes, Bytes>, "send">,
  { topic, partition, key, value, timestamp, headers, isCopy }: OutgoingRecord,
): Promise<SentRecord> {
  // Spreading the optional fields would cost more than the producer's checks.
  const record = { key, value, timestamp, isCopy, partition, headers: headers.length === 0 ? undefined : headers };
  return to.send(topic, record as RecordToSend<Bytes, Bytes>);
}
