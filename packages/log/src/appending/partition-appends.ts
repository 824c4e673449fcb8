/**
 * A partition's appends, from the request to the queue: each batch is validated, then gets its offsets or is refused.
 *
 * Invariant: each append is done exactly once, never synchronously, in the order of the calls.
 */

import { errorCode } from "@samsa/protocol";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { createMemoryAllocator } from "../batches/incremental-work-runner.ts";
import { checkKeyWatch } from "../keys/key-watches.ts";
import type { AppendAtOffsetsRequest, AppendResult } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { Append, type AppendSource } from "./append.ts";
import type { AppendQueue } from "./append-queue.ts";
import {
  type AppendValidationContext,
  type InvalidBatch,
  isIdempotentBatch,
  targetCompression,
  type ValidBatch,
  validateAppend,
} from "./append-validation.ts";
import { validateBatchesWithOffsets } from "./batches-at-offsets.ts";
import { LargeBatchValidation } from "./large-batch-validation.ts";
import { type DeferredAppend, DeferredAppendQueue, mustDeferAppend } from "./waiting-appends.ts";

export class PartitionLogAppender {
  readonly #state: PartitionLogState;
  readonly #queue: AppendQueue;
  /** Appends that wait to be validated. Undefined until the first one has to wait. */
  #waiting: DeferredAppendQueue | undefined;

  constructor(state: PartitionLogState, queue: AppendQueue) {
    this.#state = state;
    this.#queue = queue;
  }

  append(append: Append): void {
    if (this.#isForThread(append.records)) {
      this.#waitingAppends().takeForThread(append);
    } else if (this.#waiting?.isEmpty === false || mustDeferAppend(append, this.#state.context.turnBudget)) {
      this.#waitingAppends().take(append);
    } else {
      const left = this.#validate(append);
      if (left !== undefined) this.#waitingAppends().begin(append, left);
    }
  }

  /** A batch that is converted or indexed would be decompressed twice. */
  #isForThread(records: Buffer): boolean {
    const { config, context } = this.#state;
    if (records.length < recordBatchHeaderBytes || records.length > config.maxMessageBytes) return false;
    return (
      config.keyIndex === "off" &&
      targetCompression(records, config) === undefined &&
      context.batchThreads.shouldValidate(records, this.#waiting?.isEmpty ?? true)
    );
  }

  #waitingAppends(): DeferredAppendQueue {
    this.#waiting ??= this.#createWaitingAppends();
    return this.#waiting;
  }

  #createWaitingAppends(): DeferredAppendQueue {
    const { world, batchThreads, turnBudget: turns } = this.#state.context;
    return new DeferredAppendQueue(
      { clock: world.clock, threads: world.threads, batchThreads, logger: world.logger, turns },
      {
        validate: (append) => this.#validate(append),
        noteRefused: (records) => this.noteRefused(records),
        queueRefused: (append) => this.#queue.push(append),
      },
    );
  }

  /** Queues the append. Returns the remaining work instead, if its validation would take too long. */
  #validate(append: Append): DeferredAppend | undefined {
    if (this.#refuses(append)) return undefined;
    const context = this.#validationContext(append);
    const valid = validateAppend(append.records, context, append.summary === "pending" ? undefined : append.summary);
    this.#state.context.turnBudget.spendForAppend(append.records.length, append.requestBytes);
    if (valid.valid === undefined) return this.#validateInSteps(append, valid.framed);
    this.#enqueue(append, valid, context.nowMs);
    return undefined;
  }

  #validateInSteps(append: Append, framed: Buffer): DeferredAppend {
    const validation = new LargeBatchValidation(framed, {
      ...createMemoryAllocator(this.#state.context),
      context: () => this.#validationContext(append),
    });
    const finish = (outcome: ValidBatch | InvalidBatch): void => {
      if (!this.#refuses(append)) this.#enqueue(append, outcome, this.#state.context.world.clock.nowMs());
    };
    return { work: validation.run(), finish };
  }

  /** Returns whether a marker of the producer waits behind a batch that is not validated yet. */
  hasWaitingMarker(producerId: number): boolean {
    return this.#waiting?.hasMarkerOf(producerId) === true;
  }

  /** Queues the appends that wait only for a turn. */
  hurryWaiting(): void {
    this.#waiting?.hurry();
  }

  /** Refuses the appends that are not validated yet, with a retriable error. */
  refuseWaiting(error?: number): void {
    this.#waiting?.refuseAll(error);
  }

  /** Resolves when the buffers of refused appends are no longer in use. */
  async settled(): Promise<void> {
    await this.#waiting?.settled();
  }

  #refuses(append: Append): boolean {
    const isOver = append.leaderEpoch < this.#state.epochs.latestEpoch;
    const refused = isOver ? errorCode.NOT_LEADER_OR_FOLLOWER : this.#refusal();
    const { context, topic, name } = this.#state;
    const isFull = refused === 0 && append.source.origin === "client" && context.reserve.refusesProducersOf(topic);
    if (refused === 0 && !isFull) return false;
    if (isFull) context.foundNoRoom(name, true);
    this.noteRefused(append.records);
    if (isFull) append.refuse(errorCode.KAFKA_STORAGE_ERROR, -1, "The broker's disk is full");
    else append.refuse(refused);
    this.#queue.push(append);
    return true;
  }

  #validationContext({ source, leaderEpoch }: Append): AppendValidationContext {
    const { topic, partition, config, context } = this.#state;
    return {
      topic,
      partition,
      config,
      origin: source.origin,
      leaderEpoch,
      baseOffset: this.#queue.endOffset,
      nowMs: context.world.clock.nowMs(),
      realNowMs: context.world.clock.realNowMs?.(),
      turns: context.turnBudget,
      keySeed: this.#state.keyIndex?.seed,
    };
  }

  /** Also an append without a batch to write is queued, so that the results keep their order. */
  #enqueue(append: Append, outcome: ValidBatch | InvalidBatch, nowMs: number): void {
    append.logStartOffset = this.#state.logStartOffset;
    if (!outcome.valid) reject(append, outcome);
    else if (checkKeyWatch(append, outcome) && this.#checkProducer(append, outcome.bytes)) {
      append.keys = outcome.keys;
      append.bytes = outcome.bytes;
      if (outcome.isConverted) append.owner = undefined;
      append.baseOffset = this.#queue.endOffset;
      append.lastOffset = outcome.lastOffset;
      append.sizeInBytes = outcome.bytes.length;
      append.maxTimestamp = outcome.maxTimestamp;
      append.logAppendTimeMs = outcome.logAppendTimeMs;
      append.appendedMs = nowMs;
    }
    this.#queue.push(append);
  }

  /** Returns whether the batch is to be written. Otherwise it is rejected, or a duplicate with the original's result. */
  #checkProducer(append: Append, bytes: Buffer): boolean {
    if (recordBatch.producerId(bytes, 0) < 0) return true;
    const decision = this.#state.producers.check(bytes, 0, this.#queue.endOffset, append.source);
    if (decision.kind === "accepted") append.change = decision.change;
    else if (decision.kind === "rejected") append.refuse(decision.rejection.error, append.logStartOffset);
    else {
      append.baseOffset = decision.batch.lastOffset - decision.batch.offsetDelta;
      append.lastOffset = decision.batch.lastOffset;
      append.logAppendTimeMs = decision.batch.timestamp;
    }
    return decision.kind === "accepted";
  }

  /**
   * Appends whole batches with the offsets and epochs that they contain (raft, followers, copies of a log). Their
   * records are not parsed, but each batch's frame and CRC are checked, and offsets must increase from the end of the
   * log. If any batch is invalid, nothing is appended (INVALID_RECORD, CORRUPT_MESSAGE).
   */
  appendAtOffsets({ records, owner }: AppendAtOffsetsRequest, done: (result: AppendResult) => void): void {
    this.#waiting?.refuseAll();
    const { logStartOffset, context } = this.#state;
    const source: AppendSource = {
      owner,
      origin: "replication",
      done(append) {
        if (append !== appends.at(-1)) return;
        const whole = { ...append.result, baseOffset: appends[0]?.baseOffset ?? -1, sizeInBytes: records.length };
        done(append.error === 0 ? { ...whole, logStartOffset } : append.result);
      },
    };
    const checked =
      this.#refusal() ||
      validateBatchesWithOffsets(records, source, this.#queue.endOffset, context.world.clock.nowMs());
    const appends = typeof checked === "number" ? [] : checked;
    if (appends.length === 0)
      appends.push(new Append(records, -1, source, undefined).refuse(typeof checked === "number" ? checked : 0));
    for (const append of appends) this.#queue.push(append);
  }

  /** Returns the error for new appends; 0 if they are accepted. */
  #refusal(): number {
    if (this.#state.isClosed || this.#state.failure !== undefined) return errorCode.KAFKA_STORAGE_ERROR;
    // Retriable: the disk is slower than the producers.
    return this.#queue.isFull ? errorCode.REQUEST_TIMED_OUT : 0;
  }

  /**
   * Remembers that a batch was refused with a retriable error, so that the producer's later batches do not overtake it.
   * The batch has not been validated yet.
   */
  noteRefused(records: Buffer): void {
    if (records.length < recordBatchHeaderBytes || recordBatch.magic(records, 0) !== 2 || !isIdempotentBatch(records))
      return;
    const { producers } = this.#state;
    const epoch = recordBatch.producerEpoch(records, 0);
    producers.refuse(recordBatch.producerId(records, 0), epoch, recordBatch.baseSequence(records, 0));
  }
}

function reject(append: Append, { error, errorMessage, recordErrors }: InvalidBatch): void {
  const isAboutBytes =
    error === errorCode.CORRUPT_MESSAGE ||
    error === errorCode.MESSAGE_TOO_LARGE ||
    error === errorCode.RECORD_LIST_TOO_LARGE;
  append.refuse(error, isAboutBytes ? -1 : append.logStartOffset, errorMessage).recordErrors = recordErrors;
}
