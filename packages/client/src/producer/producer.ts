/**
 * Sends records. The producer collects them by partition, sends them together, and resolves each record's promise when
 * the record is acknowledged.
 *
 * ```ts
 * await producer.send("orders", { key: "a", value: order });
 * ```
 */
import type { Logger } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import { callOptionRules, checkOptions } from "../check-options.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { sendTracingChannel } from "../diagnostics/tracing.ts";
import { KafkaError } from "../kafka-error.ts";
import { createRecordEncoding, type RecordEncoding } from "../values/type-headers.ts";
import { encodeValue, textOrBytes, type ValueType } from "../values/value-type.ts";
import { Delivery } from "./delivery.ts";
import { isRecordList, MultiRecordSendResult } from "./multi-record-send-result.ts";
import { resolvePartitioner } from "./partitioners/partitioner.ts";
import { RecordAccumulator } from "./placing/accumulator.ts";
import {
  type AtomicWriteRecord,
  checkFieldNames,
  checkTopicName,
  type EncodedRecord,
  validateHeaders,
  validateKeyOrValue,
  validateTimestamp,
} from "./placing/encoded-record.ts";
import { ProducerIdentity } from "./producer-identity.ts";
import {
  type ProducerOptions,
  type ProducerSettings,
  resolveProducerSettings,
  type SendingLimits,
} from "./producer-options.ts";
import type { AtomicWriteMetadata, BatchSettings, ProducerBatch } from "./sending/producer-batch.ts";
import { ProduceRequestSender } from "./sending/sender.ts";
import { Transaction, type TransactionalSendFunction } from "./transactions/transaction.ts";
import { TransactionRunner } from "./transactions/transactions.ts";
import { type UnhandledFailure, UnhandledFailures } from "./unhandled-failures.ts";

export type PartitionToSend = number | ((partitionCount: number) => number | undefined);

/** A record for `send`. Only `value` is required. */
export interface RecordToSend<Key, Value> {
  readonly key?: Key;
  readonly value: Value;
  /** An object, or a list if a name occurs several times or the order matters. */
  readonly headers?: Readonly<Record<string, string | Uint8Array | null>> | readonly HeaderToWrite[];
  /**
   * The partition for this record. A function is called with the topic's number of partitions; if it returns undefined,
   * the partitioner decides. Without this field the partitioner decides too.
   */
  readonly partition?: PartitionToSend;
  /** The timestamp in milliseconds since 1970; the current time by default. */
  readonly timestamp?: number;
  /**
   * See `SendTraceEvent`.
   * @internal
   */
  readonly isCopy?: boolean | undefined;
}

/** Limits the wait for a sent record. */
export interface SendOptions {
  /** How long the caller waits. By default only `deliveryTimeoutMs` applies. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait; the record may still arrive. */
  readonly signal?: AbortSignal | undefined;
}

export interface ProducerContext {
  readonly cluster: Cluster;
  readonly logger: Logger;
  /** Distinguishes the producers of one client. */
  readonly number: number;
  readonly requestTimeoutMs: number;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
  readonly limits?: SendingLimits | undefined;
  readonly closed: (producer: Producer<never, never>) => void;
}

export interface KeyAndValueTypes<Key, Value> {
  readonly key: ValueType<Key>;
  readonly value: ValueType<Value>;
}

const alreadyEncoded: object = createRecordEncoding(textOrBytes, textOrBytes);

/** Sends records to topics. `kafka.producer()` creates it. */
export class Producer<Key, Value> {
  readonly #context: ProducerContext;
  readonly #encoding: RecordEncoding<Key, Value>;
  readonly #settings: ProducerSettings;
  readonly #accumulator: RecordAccumulator;
  readonly #sender: ProduceRequestSender;
  readonly #transactions: TransactionRunner;
  readonly #unsettled = new Set<ProducerBatch>();
  #flushed: (() => void)[] = [];
  /** The failures since the last `flush`. */
  readonly #failures = new UnhandledFailures();
  #isClosed = false;

  /** @internal */
  constructor(context: ProducerContext, types: KeyAndValueTypes<Key, Value>, options: ProducerOptions<Key, Value>) {
    const { cluster, logger, number, requestTimeoutMs } = context;
    this.#context = context;
    this.#encoding = createRecordEncoding(types.key, types.value);
    this.#settings = {
      ...resolveProducerSettings(options as ProducerOptions<never, never>),
      ...context.limits,
    };
    const settings = this.#settings;
    const identity = new ProducerIdentity(cluster, settings);
    this.#sender = new ProduceRequestSender({
      cluster,
      logger,
      settings,
      identity,
      purpose: `records of producer ${number}`,
      requestTimeoutMs,
      transactions: settings.transactionalId === undefined ? undefined : () => this.#transactions,
      settled: (batch, failure) => this.#settled(batch, failure),
      expired: (failure, records) => {
        this.#failed(failure, records);
        this.#wakeFlushes();
      },
      split: (batch, parts) => {
        this.#unsettled.delete(batch);
        for (const part of parts) this.#unsettled.add(part);
        this.#accumulator.split(batch, parts);
      },
    });
    this.#accumulator = new RecordAccumulator({
      cluster,
      settings,
      identity: settings.isIdempotent ? identity : undefined,
      partitioner: resolvePartitioner(options.partitioner),
      filled: (queue) => {
        if (queue.open !== undefined) this.#unsettled.add(queue.open);
        this.#sender.notice(queue);
      },
      failed: (failure) => {
        this.#failed(failure, 1);
        this.#wakeFlushes();
      },
    });
    this.#transactions = new TransactionRunner({
      cluster,
      settings,
      identity,
      flush: (callOptions) => this.#flush(callOptions, { isHandled: true }),
      drop: (error) => {
        this.#accumulator.failWaiting(error);
        return this.#sender.drop(error);
      },
      added: () => this.#sender.wake(),
    });
  }

  /**
   * Changes the maximum size of batches, for a caller that learns it from the cluster.
   * @internal
   */
  setBatchBytes(bytes: number): void {
    this.#settings.batchBytes = bytes;
  }

  /**
   * Sends a record and returns a promise of its position. Awaiting it is optional: `flush` throws failures that nobody
   * has handled. At the abort or the timeout the promise rejects. A record that is in a batch by then may still arrive.
   * @example
   * await producer.send("orders", { key: "ann", value: order, headers: { source: "shop" } });
   */
  send(topic: string, record: RecordToSend<Key, Value>, options?: SendOptions): Delivery;
  /**
   * Sends several records in order. The promise resolves with the positions of all of them. It rejects if one record
   * fails; the others are sent anyway.
   */
  send(topic: string, records: readonly RecordToSend<Key, Value>[], options?: SendOptions): MultiRecordSendResult;
  send(
    topic: string,
    records: RecordToSend<Key, Value> | readonly RecordToSend<Key, Value>[],
    options?: SendOptions,
  ): Delivery | MultiRecordSendResult {
    return this.sendAs(this.#encoding, topic, records, options);
  }

  /**
   * Like `send`, with other types, so that declared topics can share a producer.
   * @internal
   */
  sendAs(
    encoding: RecordEncoding<Key, Value>,
    topic: string,
    records: RecordToSend<Key, Value> | readonly RecordToSend<Key, Value>[],
    options: SendOptions | undefined,
  ): Delivery | MultiRecordSendResult {
    if (!isRecordList(records)) return this.#sendOne(encoding, topic, records, options);
    return new MultiRecordSendResult(records.map((record) => this.#sendOne(encoding, topic, record, options)));
  }

  /**
   * Sends valid records to an existing partition in one batch, so that all or none of them are stored. The caller
   * limits the memory. A producer uses either this or `send`.
   * @internal
   */
  async sendUnit(
    topic: TopicInfo,
    partition: number,
    records: readonly AtomicWriteRecord[],
    own: BatchSettings,
  ): Promise<AtomicWriteMetadata> {
    this.#checkSending(undefined);
    const { failure } = this.#transactions;
    if (failure !== undefined) throw failure.error;
    return this.#accumulator.addUnit(
      topic,
      partition,
      records,
      own,
    ) as Promise<unknown> as Promise<AtomicWriteMetadata>;
  }

  /**
   * The size of the batches that are neither acknowledged nor failed yet.
   * @internal
   */
  get bytesWaiting(): number {
    return this.#accumulator.bytes;
  }

  /**
   * The number of records that are neither acknowledged nor failed yet.
   * @internal
   */
  get recordsWaiting(): number {
    let records = this.#accumulator.waitingCount;
    for (const { countLeft } of this.#unsettled) records += countLeft;
    return records;
  }

  /**
   * Lets any number of records wait for memory, for callers that limit them by themselves.
   * @internal
   */
  liftWaitingLimit(): void {
    this.#accumulator.limitsWaiting = false;
  }

  /**
   * Resolves when every record that was sent before is acknowledged or has failed. Rejects if one has failed and nobody
   * has awaited its promise.
   */
  async flush(options: CallOptions = {}): Promise<void> {
    await this.#flush(options, { isHandled: true });
    // Like every call, it rejects for an aborted signal, also if it had nothing to wait for.
    this.#deadline(options).check();
  }

  async #flush(options: CallOptions, handling: { readonly isHandled: boolean }): Promise<void> {
    // Each record has its own time limit, whose error is more specific than a timeout of the whole flush.
    const deadline = this.#deadline({ timeoutMs: this.#settings.deliveryTimeoutMs + flushMarginMs, ...options });
    this.#sender.flush();
    // A transaction ends only after all of its records.
    const isInTransaction = this.#settings.transactionalId !== undefined;
    const sentMs = isInTransaction ? Number.POSITIVE_INFINITY : this.#context.cluster.world.clock.monotonicMs();
    while (this.#isUnderWaySince(sentMs)) {
      deadline.throwIfEnded("flush", this.#context.cluster.activity.outages.cause);
      await this.#nextSettled(deadline);
    }
    const unseen = this.#failures.take(handling) ?? this.#transactions.failure;
    if (unseen !== undefined) throw unseen.error;
  }

  /**
   * Runs `work` in a transaction. The records that it sends and the offsets that it commits are committed together when
   * `work` returns, and aborted when it throws.
   * @example
   * const producer = kafka.producer({ transactionalId: "invoices-1", value: json<Order>() });
   * for await (const record of consumer)
   *   await producer.transaction(async (transaction) => {
   *     transaction.send("invoices", { value: record.value });
   *     await transaction.commit(record);
   *   });
   */
  async transaction<Result>(
    work: (transaction: Transaction<Key, Value>) => Result | Promise<Result>,
    options: CallOptions = {},
  ): Promise<Result> {
    if (this.#isClosed) throw new KafkaError("CLOSED", "the producer is closed");
    const add: TransactionalSendFunction<Key, Value> = (topic, record, check, isEncoded) => {
      try {
        check();
      } catch (error) {
        return failedDelivery(error);
      }
      try {
        return this.#add(isEncoded ? (alreadyEncoded as RecordEncoding<Key, Value>) : this.#encoding, topic, record);
      } catch (error) {
        return this.#refused(error);
      }
    };
    return this.#transactions.run((control) => work(new Transaction(control, add)), options);
  }

  /** Sends the remaining records and closes the producer. It can be called several times. */
  async close(options: CallOptions = {}): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    try {
      const deadline = this.#deadline(options);
      const left = (): CallOptions => (options.timeoutMs === undefined ? options : deadline.remaining);
      if (this.#settings.transactionalId !== undefined) await this.#transactions.close(deadline);
      // The client throws the error of only one of its producers, so these records are logged too.
      await this.#flush(left(), { isHandled: false });
      await this.#sender.whenRead(this.#deadline({ timeoutMs: this.#context.requestTimeoutMs, ...left() }));
    } finally {
      this.#accumulator.close();
      this.#sender.close();
      this.#context.closed(this as unknown as Producer<never, never>);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #sendOne(
    encoding: RecordEncoding<Key, Value>,
    topic: string,
    record: RecordToSend<Key, Value>,
    options: SendOptions | undefined,
  ): Delivery {
    try {
      for (const name in options)
        if (name !== "signal" && name !== "timeoutMs") checkOptions("send", options, callOptionRules);
      const signal = options?.signal;
      const timeoutMs = options?.timeoutMs;
      this.#checkSending(signal);
      if (signal === undefined && timeoutMs === undefined) return this.#add(encoding, topic, record);
      const deadline = new Deadline(this.#context.cluster.world.clock, timeoutMs ?? Number.POSITIVE_INFINITY, signal);
      const delivery = this.#add(encoding, topic, record);
      const giveUp = (): void => {
        const { cause } = this.#context.cluster.activity.outages;
        this.#accumulator.abort(delivery, deadline.endError(`sending to ${topic}`, cause));
        this.#wakeFlushes();
      };
      delivery.whenOver(deadline.whenEnded(giveUp));
      return delivery;
    } catch (error) {
      return this.#refused(error);
    }
  }

  #checkSending(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw new KafkaError("CLOSED", "the producer is closed");
    if (this.#settings.transactionalId !== undefined && !this.#transactions.isOpen)
      throw new KafkaError(
        "INVALID_TXN_STATE",
        "a producer with a transactionalId can only send inside transaction(…)",
      );
    if (signal?.aborted === true) throw new KafkaError("ABORTED", "the call was aborted", { cause: signal.reason });
  }

  #refused(error: unknown): Delivery {
    const delivery = new Delivery();
    this.#failed(delivery.failed(error), 1);
    return delivery;
  }

  #add(encoding: RecordEncoding<Key, Value>, topic: string, record: RecordToSend<Key, Value>): Delivery {
    const { failure } = this.#transactions;
    if (failure !== undefined) return failedDelivery(failure.error);
    if (typeof topic !== "string") checkTopicName(topic);
    if (typeof record !== "object" || record === null)
      throw new KafkaError("BAD_VALUE", `a record for ${topic} must be an object such as { key, value }`);
    checkFieldNames(record, topic);
    const { key, value, headers, partition, timestamp } = record;
    if (value === undefined && (encoding.refusesUndefined === true || encoding.value.isNullable !== true))
      throw new KafkaError("BAD_VALUE", `the value of a record for ${topic} is undefined; expected { key, value }`);
    const keyName = () => `the key of a record for ${topic}`;
    const valueName = () => `the value of a record for ${topic}`;
    const given = validateHeaders(headers, topic);
    const encoded = {
      topic,
      partition,
      key: key === undefined ? null : validateKeyOrValue(encodeValue(encoding.key, key, keyName), keyName),
      value: validateKeyOrValue(encodeValue(encoding.value, value, valueName), valueName),
      headers: encoding.completeHeaders(given),
      timestamp: validateTimestamp(timestamp ?? this.#context.cluster.world.clock.nowMs(), topic),
    };
    if (sendTracingChannel.hasSubscribers) return this.#addTraced(encoded, record.isCopy === true);
    return this.#accumulator.add(encoded);
  }

  #addTraced(record: EncodedRecord, isCopy: boolean): Delivery {
    const { topic, value, headers = [] } = record;
    const { clientId } = this.#context.cluster.activity;
    const event = sendTracingChannel.start({
      clientId,
      topic,
      isTombstone: value === null,
      headers,
      ...(isCopy && { isCopy }),
    });
    const fail = (error: unknown): void => sendTracingChannel.fail(event, error);
    try {
      const delivery = this.#accumulator.add({ ...record, headers: validateHeaders(event.headers, topic) });
      delivery.observe((result) => sendTracingChannel.finish(Object.assign(event, { result })), fail);
      return delivery;
    } catch (error) {
      fail(error);
      throw error;
    }
  }

  #settled(batch: ProducerBatch, failure: UnhandledFailure | undefined): void {
    this.#unsettled.delete(batch);
    if (failure !== undefined) this.#failed(failure, batch.countLeft);
    else this.#context.cluster.activity.recordsSent += batch.countLeft;
    this.#accumulator.settled(batch);
    this.#wakeFlushes();
  }

  #wakeFlushes(): void {
    for (const resolve of this.#flushed.splice(0)) resolve();
  }

  /** In a transaction the transaction itself reports the failure. */
  #failed(failure: UnhandledFailure, records: number): void {
    if (this.#transactions.isOpen) {
      this.#transactions.failed(failure.error);
      return;
    }
    if (this.#settings.transactionalId === undefined) this.#failures.add(failure);
    this.#context.cluster.activity.lost(records, failure);
  }

  /** Whether a record that was sent by then is neither acknowledged nor given up. */
  #isUnderWaySince(sentMs: number): boolean {
    for (const { createdMs } of this.#unsettled) if (createdMs <= sentMs) return true;
    return this.#accumulator.isWaitingSince(sentMs);
  }

  async #nextSettled(deadline: Deadline): Promise<void> {
    const next = new Promise<void>((resolve) => this.#flushed.push(resolve));
    await deadline.wait(next, flushCheckMs);
  }

  #deadline({ timeoutMs = this.#settings.deliveryTimeoutMs, signal }: CallOptions): Deadline {
    return new Deadline(this.#context.cluster.world.clock, timeoutMs, signal);
  }
}

/** How often a flush checks whether its time is over. */
const flushCheckMs = 1000;
const flushMarginMs = 5000;

function failedDelivery(error: unknown): Delivery {
  const delivery = new Delivery();
  delivery.failed(error);
  return delivery;
}
