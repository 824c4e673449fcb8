/**
 * A partition's appends, from the request to the queue: each batch is validated, then gets its offsets or is refused.
 *
 * Invariant: `append` and `appendAtOffsets` call back exactly once, never synchronously, in the order they were called.
 */
import { errorCode } from "@samsa/protocol";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { createMemoryAllocator } from "../batches/incremental-work-runner.ts";
import {
  type AppendAtOffsetsRequest,
  type AppendRequest,
  type AppendResult,
  refusedAppendResult,
} from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { ProducerBatch, ProducerStateUpdate } from "../producers/producer-entry.ts";
import type { BatchSummary } from "../threads/batch-program.ts";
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

const diskFullResult: AppendResult = {
  ...refusedAppendResult(errorCode.KAFKA_STORAGE_ERROR),
  errorMessage: "The broker's disk is full",
};

export class PartitionLogAppender {
  readonly #state: PartitionLogState;
  readonly #queue: AppendQueue;
  /** Appends that wait to be validated. Undefined until the first one has to wait. */
  #waiting: DeferredAppendQueue | undefined;

  constructor(state: PartitionLogState, queue: AppendQueue) {
    this.#state = state;
    this.#queue = queue;
  }

  append(request: AppendRequest, done: (result: AppendResult) => void): void {
    if (this.#isForThread(request.records)) {
      this.#waitingAppends().takeForThread(request, done);
      return;
    }
    if (this.#waiting !== undefined || mustDeferAppend(request, this.#state.context.inflationBudget)) {
      this.#waitingAppends().take(request, done);
      return;
    }
    const left = this.#append(request, done);
    if (left !== undefined) this.#waitingAppends().begin(request, done, left);
  }

  /** A batch that is converted would be decompressed twice. */
  #isForThread(records: Buffer): boolean {
    const { config, context } = this.#state;
    if (records.length < recordBatchHeaderBytes || records.length > config.maxMessageBytes) return false;
    return (
      targetCompression(records, config) === undefined &&
      context.batchThreads.shouldValidate(records, this.#waiting?.isEmpty ?? true)
    );
  }

  #waitingAppends(): DeferredAppendQueue {
    const { world, batchThreads, inflationBudget: turns } = this.#state.context;
    this.#waiting ??= new DeferredAppendQueue(
      { clock: world.clock, threads: world.threads, batchThreads, logger: world.logger, turns },
      {
        append: (request, done, summary) => this.#append(request, done, summary),
        noteRefused: (records) => this.noteRefused(records),
        refuse: (done, error) => this.#queue.push(undefined, { result: refusedAppendResult(error), done }),
      },
    );
    return this.#waiting;
  }

  #append(
    request: AppendRequest,
    done: (result: AppendResult) => void,
    summary?: BatchSummary,
  ): DeferredAppend | undefined {
    if (this.#refuses(request, done)) return undefined;
    const context = this.#validationContext(request);
    const valid = validateAppend(request.records, context, summary);
    if (valid.valid !== undefined) {
      this.#enqueue(request, { valid, nowMs: context.nowMs }, done);
      return undefined;
    }
    const validation = new LargeBatchValidation(valid.framed, {
      ...createMemoryAllocator(this.#state.context),
      context: () => this.#validationContext(request),
    });
    const finish = (outcome: ValidBatch | InvalidBatch): void => {
      const nowMs = this.#state.context.world.clock.nowMs();
      if (!this.#refuses(request, done)) this.#enqueue(request, { valid: outcome, nowMs }, done);
    };
    return { work: validation.run(), finish };
  }

  /** Refuses the appends that are not validated yet, with a retriable error. */
  refuseWaiting(error?: number): void {
    this.#waiting?.refuseAll(error);
  }

  /** Resolves when the buffers of refused appends are no longer in use. */
  async settled(): Promise<void> {
    await this.#waiting?.settled();
  }

  #refuses(request: AppendRequest, done: (result: AppendResult) => void): boolean {
    const isOver = request.leaderEpoch < this.#state.epochs.latestEpoch;
    const refused = isOver ? errorCode.NOT_LEADER_OR_FOLLOWER : this.#refusal();
    const { context, topic, name } = this.#state;
    const isFull = refused === 0 && request.origin === "client" && context.reserve.refusesProducersOf(topic);
    if (refused === 0 && !isFull) return false;
    if (isFull) context.foundNoRoom(name, true);
    this.noteRefused(request.records);
    this.#queue.push(undefined, { result: isFull ? diskFullResult : refusedAppendResult(refused), done });
    return true;
  }

  #validationContext({ origin, leaderEpoch }: AppendRequest): AppendValidationContext {
    const { topic, partition, config, context } = this.#state;
    return {
      topic,
      partition,
      config,
      origin,
      leaderEpoch,
      baseOffset: this.#queue.endOffset,
      nowMs: context.world.clock.nowMs(),
      realNowMs: context.world.clock.realNowMs?.(),
      turns: context.inflationBudget,
    };
  }

  /** Queues a validated batch, or the error result. */
  #enqueue(
    request: AppendRequest,
    { valid, nowMs }: { readonly valid: ValidBatch | InvalidBatch; readonly nowMs: number },
    done: (result: AppendResult) => void,
  ): void {
    const state = this.#state;
    if (!valid.valid) {
      this.#queue.push(undefined, { result: this.#rejected(valid), done });
      return;
    }
    const baseOffset = this.#queue.endOffset;
    let change: ProducerStateUpdate | undefined;
    if (recordBatch.producerId(valid.bytes, 0) >= 0) {
      const decision = state.producers.check(valid.bytes, 0, baseOffset, request);
      if (decision.kind !== "accepted") {
        const result =
          decision.kind === "duplicate"
            ? duplicate(decision.batch, state.logStartOffset)
            : refusedAppendResult(decision.rejection.error, state.logStartOffset);
        this.#queue.push(undefined, { result, done });
        return;
      }
      change = decision.change;
    }
    const owner = valid.isConverted ? undefined : request.owner;
    owner?.retain();
    const batch = {
      bytes: valid.bytes,
      owner,
      baseOffset,
      lastOffset: valid.lastOffset,
      sizeInBytes: valid.bytes.length,
      maxTimestamp: valid.maxTimestamp,
      leaderEpoch: request.leaderEpoch,
      appendedMs: nowMs,
      change,
    };
    this.#queue.push(batch, { result: appended(batch, valid.logAppendTimeMs, state.logStartOffset), done });
  }

  /**
   * Appends whole batches with the offsets and epochs that they contain (raft, followers, copies of a log). Their
   * records are not parsed, but each batch's frame and CRC are checked, and offsets must increase from the end of the
   * log. If any batch is invalid, nothing is appended (INVALID_RECORD, CORRUPT_MESSAGE).
   */
  appendAtOffsets(request: AppendAtOffsetsRequest, done: (result: AppendResult) => void): void {
    this.#waiting?.refuseAll();
    const refused = this.#refusal();
    const nowMs = this.#state.context.world.clock.nowMs();
    const batches = refused === 0 ? validateBatchesWithOffsets(request, this.#queue.endOffset, nowMs) : refused;
    if (typeof batches === "number") {
      this.#queue.push(undefined, { result: refusedAppendResult(batches), done });
      return;
    }
    const first = batches[0]?.baseOffset ?? -1;
    const last = batches.at(-1)?.lastOffset ?? -1;
    const location = { baseOffset: first, lastOffset: last, sizeInBytes: request.records.length };
    const result = { result: appended(location, -1, this.#state.logStartOffset), done };
    if (batches.length === 0) this.#queue.push(undefined, result);
    for (const [index, batch] of batches.entries()) {
      request.owner?.retain();
      this.#queue.push(batch, index === batches.length - 1 ? result : undefined);
    }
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

  #rejected(invalid: InvalidBatch): AppendResult {
    const { error, errorMessage, recordErrors } = invalid;
    const isAboutBytes =
      error === errorCode.CORRUPT_MESSAGE ||
      error === errorCode.MESSAGE_TOO_LARGE ||
      error === errorCode.RECORD_LIST_TOO_LARGE;
    const logStartOffset = isAboutBytes ? -1 : this.#state.logStartOffset;
    return { ...refusedAppendResult(error, logStartOffset), errorMessage, recordErrors };
  }
}

function appended(
  { baseOffset, lastOffset, sizeInBytes }: Pick<AppendResult, "baseOffset" | "lastOffset" | "sizeInBytes">,
  logAppendTimeMs: number,
  logStartOffset: number,
): AppendResult {
  return {
    error: 0,
    errorMessage: null,
    baseOffset,
    lastOffset,
    sizeInBytes,
    logAppendTimeMs,
    logStartOffset,
    recordErrors: [],
  };
}

/** Returns the result of the original append; its append time is the batch's timestamp. */
function duplicate(batch: ProducerBatch, logStartOffset: number): AppendResult {
  const baseOffset = batch.lastOffset - batch.offsetDelta;
  return appended({ baseOffset, lastOffset: batch.lastOffset, sizeInBytes: 0 }, batch.timestamp, logStartOffset);
}
