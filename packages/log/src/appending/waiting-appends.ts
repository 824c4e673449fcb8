/**
 * A partition's appends that wait to be validated: for a turn of the event loop that has time for them
 * (turn-budget.ts), for a worker thread, or for the long batch before them.
 *
 * Invariant: a partition's appends are validated in the order in which they arrived, compressed or not; each is
 * validated or refused once.
 */
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { isCompressedBatch } from "../batches/batch-decompression.ts";
import { type IncrementalWorkContext, IncrementalWorkRunner } from "../batches/incremental-work-runner.ts";
import type { IncrementalWork } from "../batches/large-batch.ts";
import { formatErrorWithStack } from "../files/storage-error.ts";
import { largeRequestBytes, type TurnBudget } from "../long-work/turn-budget.ts";
import type { Append } from "./append.ts";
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

interface WaitingAppendsActions {
  /** Validates and queues a batch. Returns the remaining work if that would take too long; else undefined. */
  validate(append: Append): DeferredAppend | undefined;
  /** Called for each waiting batch that is refused, because its producer will retry it. */
  noteRefused(records: Buffer): void;
  queueRefused(append: Append): void;
}

/**
 * Returns whether an append must wait for a later turn. That of a small request only does if it must be decompressed,
 * and small requests have had their own time in this turn.
 */
export function mustDeferAppend({ records, requestBytes, summary }: Append, turns: TurnBudget): boolean {
  if (!turns.isSpent) return false;
  if (requestBytes >= largeRequestBytes) return true;
  const mustDecompress =
    summary === undefined && records.length >= recordBatchHeaderBytes && isCompressedBatch(records);
  return mustDecompress && turns.isOverspent;
}

/** The waiting appends of one partition. Created when the first one has to wait. */
export class DeferredAppendQueue {
  readonly #tools: Tools;
  readonly #actions: WaitingAppendsActions;
  /** Those with an error were refused because too many bytes were waiting. */
  #waiting: Append[] = [];
  #waitingBytes = 0;
  /** The transaction markers among them. */
  readonly #markers: Append[] = [];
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

  hasMarkerOf(producerId: number): boolean {
    return this.#markers.some(({ records }) => recordBatch.producerId(records, 0) === producerId);
  }

  take(append: Append): void {
    this.#wait(append);
    if (this.#waiting.length === 1) this.#tools.turns.wait(this.#resume, append.requestBytes);
  }

  /** Threads validate a partition's batches concurrently. Each gets its offsets when it is the first in the queue. */
  takeForThread(append: Append): void {
    this.#wait(append);
    if (append.error !== errorCode.NONE) return;
    append.summary = "pending";
    this.#beginWork(append);
    this.#tools.batchThreads.validate(append.records, (summary) => {
      append.summary = summary;
      if (this.#waiting[0] === append) this.#advance();
      this.#endWork(append);
    });
  }

  /** For an append that did not have to wait, but whose validation would take too long. */
  begin(append: Append, left: DeferredAppend): void {
    this.#wait(append);
    this.#step(append, left);
  }

  #wait(append: Append): void {
    if (this.#waitingBytes >= waitingBytesMax) {
      this.#actions.noteRefused(append.records);
      append.refuse(errorCode.KAFKA_STORAGE_ERROR);
    }
    append.source.owner?.retain();
    this.#waitingBytes += append.records.length;
    this.#waiting.push(append);
    if (append.source.origin === "coordinator" && recordBatch.isControl(append.records, 0)) this.#markers.push(append);
  }

  /** The work reads the batch until it ends, even if the append has been refused meanwhile. */
  #beginWork({ source }: Append): void {
    source.owner?.retain();
    this.#unfinished++;
  }

  #endWork({ source }: Append): void {
    source.owner?.release();
    if (--this.#unfinished === 0 && this.#idle.length > 0) for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Validates the batches that wait only for a turn, although this one has no time. */
  hurry(): void {
    this.#advance(true);
  }

  /** Validates waiting batches while this turn has time. */
  #advance(isUrgent = false): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    try {
      while (this.#inProgress === undefined && this.#waiting.length > 0 && this.#validateFirst(isUrgent));
    } finally {
      this.#isAdvancing = false;
    }
  }

  /** Returns false if the batch must wait for a later turn or for its thread. */
  #validateFirst(isUrgent: boolean): boolean {
    const append = this.#waiting[0] as Append;
    if (append.summary === "pending") return false;
    let left: DeferredAppend | undefined;
    if (append.error !== errorCode.NONE) this.#actions.queueRefused(append);
    else if (!isUrgent && mustDeferAppend(append, this.#tools.turns)) {
      this.#tools.turns.wait(this.#resume, append.requestBytes);
      return false;
    } else left = this.#actions.validate(append);
    if (left === undefined) this.#leave();
    else this.#step(append, left);
    return true;
  }

  /** Continues the first append step by step. */
  #step(append: Append, { work, finish }: DeferredAppend): void {
    this.#beginWork(append);
    const ended = (outcome: Outcome): void => {
      if (this.#inProgress === runner) {
        this.#inProgress = undefined;
        finish(outcome);
        this.#leave();
        this.#advance();
      }
      this.#endWork(append);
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
    const append = this.#waiting.shift() as Append;
    if (append === this.#markers[0]) this.#markers.shift();
    this.#waitingBytes -= append.records.length;
    append.source.owner?.release();
  }

  /** Refuses all waiting appends. `error` must be retriable, so that the producers send their batches again. */
  refuseAll(error: number = errorCode.KAFKA_STORAGE_ERROR): void {
    this.#inProgress?.abandon(refused);
    this.#inProgress = undefined;
    while (this.#waiting.length > 0) {
      const append = this.#waiting[0] as Append;
      this.#actions.noteRefused(append.records);
      this.#actions.queueRefused(append.refuse(error));
      this.#leave();
    }
  }

  /** Resolves when no work on refused appends is in progress. */
  async settled(): Promise<void> {
    while (this.#unfinished > 0) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }
}
