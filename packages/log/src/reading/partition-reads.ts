/**
 * Reads a partition: the newest batches from memory, others from its files. Invariant: reads return written batches
 * only.
 */
import { errorCode } from "@samsa/protocol";
import { asFileSystemError } from "../files/storage-error.ts";
import { emptyReadResult, type ReadRequest, type ReadResult } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { findAbortedTransactionsForRead } from "./aborted-transactions.ts";
import { SegmentReader } from "./segment-reader.ts";

export class PartitionLogReader {
  readonly #state: PartitionLogState;
  readonly #reader: SegmentReader;
  #copyReader: SegmentReader | undefined;

  constructor(state: PartitionLogState) {
    this.#state = state;
    this.#reader = new SegmentReader(state);
  }

  /** May call `done` synchronously. */
  read(request: ReadRequest, done: (result: ReadResult) => void): void {
    const bounded = this.#readable(request, done);
    if (bounded === undefined) return;
    const finish =
      request.includeAborted === true ? (result: ReadResult) => done(this.#withAborted(request, result)) : done;
    const kept = this.#state.tail.read(bounded);
    if (kept !== undefined) finish(kept);
    else this.#readFiles(bounded, finish);
  }

  /** A reader that got all there was has reached the end, although under steady appends none of its reads is empty. */
  #readFiles(request: ReadRequest, done: (result: ReadResult) => void): void {
    this.#reader.read(request, (result) => {
      if (result.sizeInBytes > 0 && result.cutShort === undefined) this.#state.tail.markInUse();
      done(result);
    });
  }

  /**
   * Like `read`, for copying the log: always reads the files, on the thread pool, without affecting other readers'
   * caches.
   */
  readForCopy(request: ReadRequest, done: (result: ReadResult) => void): void {
    const bounded = this.#readable(request, done);
    if (bounded === undefined) return;
    this.#copyReader ??= new SegmentReader(this.#state, { isBackground: true });
    this.#copyReader.read(bounded, done);
  }

  /** Returns the request limited to the end of the log; undefined if it has already been completed. */
  #readable(request: ReadRequest, done: (result: ReadResult) => void): ReadRequest | undefined {
    const state = this.#state;
    if (state.isClosed || state.failure !== undefined) {
      done(emptyReadResult(errorCode.KAFKA_STORAGE_ERROR));
      return undefined;
    }
    if (request.offset < state.logStartOffset || request.offset > state.logEndOffset) {
      done(emptyReadResult(errorCode.OFFSET_OUT_OF_RANGE));
      return undefined;
    }
    if (state.isTiered && request.offset < state.localStartOffset) {
      done(emptyReadResult(errorCode.OFFSET_MOVED_TO_TIERED_STORAGE));
      return undefined;
    }
    const upTo = Math.min(request.upTo, state.logEndOffset);
    if (request.offset >= upTo) {
      state.tail.markInUse();
      done(emptyReadResult(errorCode.NONE));
      return undefined;
    }
    return upTo === request.upTo ? request : { ...request, upTo };
  }

  #withAborted(request: ReadRequest, result: ReadResult): ReadResult {
    if (result.error !== 0 || result.sizeInBytes === 0) return result;
    try {
      // The fields are copied one by one because the spread operator is slower.
      const { error, parts, range, sizeInBytes, cutShort, release } = result;
      const abortedTransactions = findAbortedTransactionsForRead(this.#state, request.offset, result);
      return { error, parts, range, sizeInBytes, cutShort, abortedTransactions, release };
    } catch (error) {
      this.#state.fail(asFileSystemError(error));
      result.release();
      return emptyReadResult(errorCode.KAFKA_STORAGE_ERROR);
    }
  }
}
