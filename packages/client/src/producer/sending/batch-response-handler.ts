/**
 * Handles the responses for batches: they are acknowledged, retried, split or failed.
 *
 * Invariant: with idempotence, a batch that may be stored keeps its sequence numbers until it is known whether it is.
 */
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../cluster/cluster.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { ProducerSettings } from "../producer-options.ts";
import type { UnhandledFailure } from "../unhandled-failures.ts";
import type { PartitionQueue } from "./partition-queue.ts";
import type { BatchResponse, SentBatch } from "./produce-request.ts";
import type { ProducerBatch } from "./producer-batch.ts";
import {
  splitBatchAroundRecords,
  splitBatchInHalf,
  splitBatchIntoAtomicWrites,
  withoutExpiredRecords,
} from "./split-batch.ts";

export interface BatchResponseHandlerOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ProducerSettings;
  readonly findLeaders: () => void;
  /** Called when a batch was acknowledged or has failed, so that its memory is free. */
  readonly settled: (batch: ProducerBatch, failure?: UnhandledFailure) => void;
  /** Called when some records of a batch have expired before the others. */
  readonly expired: (failure: UnhandledFailure, records: number) => void;
  /** Called when the records of a batch have moved to the parts. */
  readonly split: (batch: ProducerBatch, parts: readonly ProducerBatch[]) => void;
}

const retryMs = 100;
/** These tries take some seconds, which is about as long as a change of leader. */
const attemptsBeforeWarning = 30;
/** With these errors the broker reports that earlier batches are missing, or that it no longer knows the producer. */
const missingCodes: ReadonlySet<number> = new Set([
  errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCode.UNKNOWN_PRODUCER_ID,
]);
const tooLargeCodes: ReadonlySet<number> = new Set([errorCode.MESSAGE_TOO_LARGE, errorCode.RECORD_LIST_TOO_LARGE]);
/** Single records can be the reason for these errors. */
const recordCodes: ReadonlySet<number> = new Set([errorCode.INVALID_RECORD, errorCode.INVALID_TIMESTAMP]);
/**
 * The errors that a broker detects before it appends the records. After all others they may be in the log: a leader
 * that is replaced while it waits for its followers responds with NOT_LEADER_OR_FOLLOWER, and the next leader has the
 * records.
 */
const refusedCodes: ReadonlySet<number> = new Set([
  ...tooLargeCodes,
  ...missingCodes,
  errorCode.NOT_ENOUGH_REPLICAS,
  errorCode.INVALID_RECORD,
  errorCode.INVALID_TIMESTAMP,
  errorCode.CORRUPT_MESSAGE,
  errorCode.INVALID_TOPIC_EXCEPTION,
  errorCode.TOPIC_AUTHORIZATION_FAILED,
]);

export class BatchResponseHandler {
  readonly #options: BatchResponseHandlerOptions;
  #isClosed = false;
  /** True if a warning about the current problem was already logged. */
  #hasWarned = false;

  constructor(options: BatchResponseHandlerOptions) {
    this.#options = options;
  }

  /** Stops all retries. */
  close(): void {
    this.#isClosed = true;
  }

  handleResponse(sent: SentBatch, response: BatchResponse | undefined): void {
    if (sent.batch.isSettled) return;
    const error = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    const { queue, batch } = sent;
    if (response !== undefined && (error === errorCode.NONE || error === errorCode.DUPLICATE_SEQUENCE_NUMBER)) {
      batch.logStartOffset = response.logStartOffset;
      // The broker has read this request, but the request of an earlier try may still wait in another socket.
      if (batch.attempts === 0) batch.writer.recycle();
      this.arrived(sent, response);
      return;
    }
    if (!refusedCodes.has(error)) batch.mayBeStored = true;
    const failure = KafkaError.ofCode(
      error,
      `a batch for ${queue.topic}-${queue.partition}`,
      response?.errorMessage,
      "WRITE",
    );
    if (missingCodes.has(error) && batch.identity !== undefined) this.#missing(sent, failure);
    else if (failure.retriable) this.#again(sent, failure);
    else if (response !== undefined && batch.count > 1 && isStoredNowhere(batch, error))
      this.#refused(sent, response, failure);
    else this.fail(queue, batch, failure);
  }

  /**
   * Some of the records may still be accepted after a split. In a transaction all of them fail, because they are
   * committed together.
   */
  #refused({ queue, batch }: SentBatch, { errorCode: error, recordErrors }: BatchResponse, failure: KafkaError): void {
    const isTooLarge = tooLargeCodes.has(error);
    const { unitStarts } = batch;
    if (unitStarts?.size === 1 || (unitStarts !== undefined && !isTooLarge && !recordCodes.has(error))) {
      this.fail(queue, batch, failure);
      return;
    }
    if (isTooLarge) queue.batchBytesMax = Math.min(queue.batchBytesMax, Math.ceil(batch.writer.sizeInBytes / 2));
    if (unitStarts !== undefined) {
      this.#split(queue, batch, splitBatchIntoAtomicWrites(batch));
      return;
    }
    if (isTooLarge) {
      this.#split(queue, batch, splitBatchInHalf(batch));
      return;
    }
    const bad = new Map(recordErrors.map((each) => [each.batchIndex, each.batchIndexErrorMessage]));
    if (bad.size === 0 || bad.size >= batch.count || this.#options.settings.transactionalId !== undefined) {
      this.fail(queue, batch, failure);
      return;
    }
    const parts = splitBatchAroundRecords(batch, new Set(bad.keys()));
    this.#split(queue, batch, parts);
    let index = batch.countExpired;
    for (const part of parts) {
      const message = bad.get(index);
      index += part.count;
      if (message === undefined) continue;
      this.fail(queue, part, KafkaError.ofCode(error, `a record for ${queue.topic}-${queue.partition}`, message));
    }
  }

  #split(queue: PartitionQueue, batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    queue.split(batch, parts);
    this.#options.split(batch, parts);
  }

  arrived(
    { queue, batch }: SentBatch,
    { baseOffset, logAppendTimeMs }: Pick<BatchResponse, "baseOffset" | "logAppendTimeMs">,
  ): void {
    queue.arrived(batch);
    this.#hasWarned = false;
    batch.succeeded(baseOffset, logAppendTimeMs);
    this.#options.settled(batch);
  }

  /** `hasLeft` is true if the batch was sent, so that it may be stored. */
  missingFromResponse(sent: SentBatch, error: unknown, hasLeft: boolean): void {
    if (sent.batch.isSettled) return;
    if (hasLeft) sent.batch.mayBeStored = true;
    if (KafkaError.is(error) && error.retriable) this.#again(sent, error);
    else this.fail(sent.queue, sent.batch, error);
  }

  fail(queue: PartitionQueue, batch: ProducerBatch, error: unknown): void {
    queue.removeFailed(batch);
    this.#options.settled(batch, batch.failed(error));
  }

  /** Fails the expired records of the queue, wherever they are. */
  expire(queue: PartitionQueue): void {
    const { settings, cluster } = this.#options;
    const sentByMs = cluster.world.clock.monotonicMs() - settings.deliveryTimeoutMs;
    if (queue.oldestMs > sentByMs) return;
    for (const batch of [...queue.inFlight]) this.#expireIn(queue, batch, sentByMs);
    for (const batch of [...queue.waiting]) {
      if (batch.oldestMs > sentByMs) break;
      this.#expireIn(queue, batch, sentByMs);
    }
    if (queue.open !== undefined) this.#expireIn(queue, queue.open, sentByMs);
  }

  #expireIn(queue: PartitionQueue, batch: ProducerBatch, sentByMs: number): void {
    const end = batch.countSentBy(sentByMs);
    if (end <= batch.countExpired) return;
    const { attempts, lastFailure: cause } = batch;
    const tries =
      cause === undefined ? "it was never sent" : `it was sent ${attempts} times, the last error was: ${cause.message}`;
    const message = `a batch for ${queue.topic}-${queue.partition} timed out after ${this.#options.settings.deliveryTimeoutMs} ms: ${tries}`;
    const error = new KafkaError("TIMED_OUT", message, { cause });
    if (end < batch.count) {
      const records = end - batch.countExpired;
      this.#options.expired(batch.expire(end, error), records);
      return;
    }
    if (batch === queue.open) queue.closeOpen();
    // The response may still arrive.
    if (queue.inFlight.includes(batch)) batch.mayBeStored = true;
    this.fail(queue, batch, error);
  }

  /**
   * Removes records from the next batch that have expired, or that would expire before their response while others are
   * in flight. Otherwise a slow broker would only receive records that are already too late. A batch that was sent
   * before is not changed, because it may be stored.
   */
  trim(queue: PartitionQueue, responseMs: number): void {
    const { settings, cluster } = this.#options;
    const sentByMs = cluster.world.clock.monotonicMs() - settings.deliveryTimeoutMs + responseMs;
    const first = (): ProducerBatch | undefined => queue.waiting[0] ?? queue.open;
    if (queue.inFlight.length > 0)
      for (let next = first(); next?.order === undefined && next !== undefined && next.oldestMs <= sentByMs;) {
        this.#expireIn(queue, next, sentByMs);
        next = next.isSettled ? first() : undefined;
      }
    const next = first();
    if (next === undefined || next.countExpired === 0 || next.order !== undefined) return;
    if (next === queue.open) queue.closeOpen();
    const others = withoutExpiredRecords(next);
    queue.replace(next, others);
    this.#options.split(next, others);
  }

  /**
   * The broker has not stored the batches before this one. They are retried, and this one after them. If no earlier
   * batch is left, the sequence starts again with this one.
   */
  #missing(sent: SentBatch, failure: KafkaError): void {
    const { queue, batch } = sent;
    const isOldest = queue.isOldest(batch);
    if (isOldest && this.#options.settings.transactionalId !== undefined) {
      this.fail(queue, batch, failure);
      return;
    }
    const hadFollowed = batch.identity?.baseSequence !== 0;
    if (isOldest) queue.renumberFrom(batch);
    this.#retry(sent, failure, retryMs);
    if (isOldest && hadFollowed) queue.restsUntilMs = 0;
  }

  #again(sent: SentBatch, error: KafkaError): void {
    const { retryDelayMs = () => retryMs } = this.#options.settings;
    const delayMs = retryDelayMs(sent.batch.attempts);
    if (delayMs !== undefined) {
      this.#retry(sent, error, delayMs);
      return;
    }
    this.fail(sent.queue, sent.batch, error);
    this.#options.findLeaders();
  }

  #retry({ queue, batch }: SentBatch, error: KafkaError, delayMs: number): void {
    if (this.#isClosed) {
      this.fail(queue, batch, new KafkaError("CLOSED", "the producer was closed before the record was acknowledged"));
      return;
    }
    batch.attempts++;
    batch.lastFailure = error;
    this.#warn(queue, batch, error);
    this.#options.cluster.activity.retry(() => `a batch for ${queue.topic}-${queue.partition}`, error);
    queue.again(batch);
    queue.restsUntilMs = this.#options.cluster.world.clock.monotonicMs() + delayMs;
    this.#options.findLeaders();
  }

  /** A leader election takes a few retries. A problem that lasts longer is logged as a warning once. */
  #warn({ topic, partition }: PartitionQueue, { attempts }: ProducerBatch, error: KafkaError): void {
    const { logger } = this.#options;
    const fields = { topic, partition, error: error.message };
    if (this.#hasWarned || attempts < attemptsBeforeWarning) {
      logger.debug("Retrying a batch", fields);
      return;
    }
    this.#hasWarned = true;
    logger.warn("Records cannot be written at the moment; retrying", fields);
  }
}

/** A batch that is too large was also too large for every earlier try, even if the response was lost. */
function isStoredNowhere({ mayBeStored }: ProducerBatch, error: number): boolean {
  return !mayBeStored || tooLargeCodes.has(error);
}
