/**
 * A partition's appends that wait to be validated: for a turn of the event loop that may still decompress
 * (decompression-budget.ts), for a worker thread, or for the long batch before them.
 *
 * Invariant: a partition's appends are validated in the order in which they arrived, compressed or not; each is
 * validated or refused once.
 */
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { recordBatchHeaderBytes } from "@samsa/protocol/records";
import { isCompressedBatch } from "../batches/batch-decompression.ts";
import { type IncrementalWorkContext, IncrementalWorkRunner } from "../batches/incremental-work-runner.ts";
import type { IncrementalWork } from "../batches/large-batch.ts";
import { formatErrorWithStack } from "../files/storage-error.ts";
import type { DecompressionBudget } from "../long-work/decompression-budget.ts";
import type { AppendRequest, AppendResult } from "../partition-log-api.ts";
import type { BatchSummary } from "../threads/batch-program.ts";
import { type InvalidBatch, invalidBatchResult, type ValidBatch } from "./append-validation.ts";

/**
 * The most bytes of a partition's batches that may wait. Beyond it, only the refusals are queued. It is above the node's
 * default limit for requests, so that an overload slows the producers down instead of failing their batches.
 */
const waitingBytesMax = 512 * 1024 * 1024;

type Outcome = ValidBatch | InvalidBatch;

/** The rest of an append whose validation would block the event loop. */
export interface DeferredAppend {
  readonly work: IncrementalWork<Outcome>;
  /** Called once, unless the append was refused meanwhile. */
  finish(outcome: Outcome): void;
}

interface Tools extends IncrementalWorkContext {
  readonly logger: Logger;
}

const refused = invalidBatchResult(errorCode.KAFKA_STORAGE_ERROR);

type Done = (result: AppendResult) => void;

interface WaitingAppend {
  /** Undefined if too many bytes were already waiting. */
  readonly request: AppendRequest | undefined;
  readonly done: Done;
  isOnThread: boolean;
  summary: BatchSummary | undefined;
}

interface WaitingAppendsActions {
  /** Validates and queues a batch. Returns the remaining work if that would take too long; else undefined. */
  append(request: AppendRequest, done: Done, summary?: BatchSummary): DeferredAppend | undefined;
  /** Called for each waiting batch that is refused, because its producer will retry it. */
  noteRefused(records: Buffer): void;
  /** Fails an append with an error. */
  refuse(done: Done, error: number): void;
}

/** Returns whether an append must wait for a later turn: it is compressed, and this turn has decompressed enough. */
export function mustDeferAppend({ records }: AppendRequest, turns: DecompressionBudget): boolean {
  return turns.isSpent && records.length >= recordBatchHeaderBytes && isCompressedBatch(records);
}

/** The waiting appends of one partition. Created when the first one has to wait. */
export class DeferredAppendQueue {
  readonly #tools: Tools;
  readonly #actions: WaitingAppendsActions;
  #waiting: WaitingAppend[] = [];
  #waitingBytes = 0;
  /** The validation of the first waiting append. */
  #inProgress: IncrementalWorkRunner<Outcome> | undefined;
  #unfinished = 0;
  #isAdvancing = false;
  #idle: (() => void)[] = [];
  readonly #resume = (): void => this.#advance();

  constructor(tools: Tools, actions: WaitingAppendsActions) {
    this.#tools = tools;
    this.#actions = actions;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  take(request: AppendRequest, done: Done): void {
    if (this.#waiting.length === 0 && !mustDeferAppend(request, this.#tools.turns)) {
      const left = this.#actions.append(request, done);
      if (left !== undefined) this.begin(request, done, left);
      return;
    }
    this.#wait(request, done);
    if (this.#waiting.length === 1) this.#tools.turns.wait(this.#resume);
  }

  /** Threads validate a partition's batches concurrently. Each gets its offsets when it is the first in the queue. */
  takeForThread(request: AppendRequest, done: Done): void {
    const append = this.#wait(request, done);
    if (append.request === undefined) return;
    append.isOnThread = true;
    this.#beginWork(request);
    this.#tools.batchThreads.validate(request.records, (summary) => {
      append.isOnThread = false;
      append.summary = summary;
      if (this.#waiting[0] === append) this.#advance();
      this.#endWork(request);
    });
  }

  /** For an append that did not have to wait, but whose validation would take too long. */
  begin(request: AppendRequest, done: Done, left: DeferredAppend): void {
    this.#wait(request, done);
    this.#step(left);
  }

  #wait(request: AppendRequest, done: Done): WaitingAppend {
    const isFull = this.#waitingBytes >= waitingBytesMax;
    if (isFull) {
      this.#actions.noteRefused(request.records);
    } else {
      request.owner?.retain();
      this.#waitingBytes += request.records.length;
    }
    const append = { request: isFull ? undefined : request, done, isOnThread: false, summary: undefined };
    this.#waiting.push(append);
    return append;
  }

  /** The work reads the batch until it ends, even if the append has been refused meanwhile. */
  #beginWork(request: AppendRequest | undefined): void {
    request?.owner?.retain();
    this.#unfinished++;
  }

  #endWork(request: AppendRequest | undefined): void {
    request?.owner?.release();
    if (--this.#unfinished === 0 && this.#idle.length > 0) for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Validates waiting batches until this turn has decompressed enough. */
  #advance(): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    try {
      while (this.#inProgress === undefined && this.#waiting.length > 0 && this.#validateFirst());
    } finally {
      this.#isAdvancing = false;
    }
  }

  /** Returns false if the batch must wait for a later turn or for its thread. */
  #validateFirst(): boolean {
    const { request, done, isOnThread, summary } = this.#waiting[0] as WaitingAppend;
    if (isOnThread) return false;
    if (request !== undefined && summary === undefined && mustDeferAppend(request, this.#tools.turns)) {
      this.#tools.turns.wait(this.#resume);
      return false;
    }
    let left: DeferredAppend | undefined;
    if (request === undefined) this.#actions.refuse(done, errorCode.KAFKA_STORAGE_ERROR);
    else left = this.#actions.append(request, done, summary);
    if (left === undefined) this.#leave();
    else this.#step(left);
    return true;
  }

  /** Continues the first append step by step. */
  #step({ work, finish }: DeferredAppend): void {
    const request = this.#waiting[0]?.request;
    this.#beginWork(request);
    const ended = (outcome: Outcome): void => {
      if (this.#inProgress === runner) {
        this.#inProgress = undefined;
        finish(outcome);
        this.#leave();
        this.#advance();
      }
      this.#endWork(request);
    };
    const runner = new IncrementalWorkRunner<Outcome>(this.#tools, work, {
      ended,
      failed: (error) => this.#failed(error),
    });
    this.#inProgress = runner;
    runner.go();
  }

  #failed(error: unknown): Outcome {
    this.#tools.logger.error("an appended batch could not be validated", { problem: formatErrorWithStack(error) });
    return invalidBatchResult(errorCode.UNKNOWN_SERVER_ERROR);
  }

  /** Removes the first append. */
  #leave(): void {
    const request = this.#waiting.shift()?.request;
    this.#waitingBytes -= request?.records.length ?? 0;
    request?.owner?.release();
  }

  /** Refuses all waiting appends. `error` must be retriable, so that the producers send their batches again. */
  refuseAll(error: number = errorCode.KAFKA_STORAGE_ERROR): void {
    this.#inProgress?.abandon(refused);
    this.#inProgress = undefined;
    while (this.#waiting.length > 0) {
      const { request, done } = this.#waiting[0] as WaitingAppend;
      if (request !== undefined) this.#actions.noteRefused(request.records);
      this.#actions.refuse(done, error);
      this.#leave();
    }
  }

  /** Resolves when no work on refused appends is in progress. */
  async settled(): Promise<void> {
    while (this.#unfinished > 0) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }
}
