/**
 * Reads what is not in the tail cache: an index lookup, a scan of the batch headers up to the requested offset, then
 * one positioned read into a pooled buffer. Synchronous while the directory is fast, otherwise on the thread pool. If
 * the request allows a range of the file, a second lookup and scan find its end, and nothing else is read.
 *
 * Invariants: only whole batches are returned; all headers that were read are plausible and have increasing offsets; a
 * read restarts if the log was truncated meanwhile; the buffer belongs to the result until its `release`.
 */
import { type FileRange, FileSystemError } from "@samsa/env";
import { errorCode, ProtocolError } from "@samsa/protocol";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { readBatchBaseOffset } from "../batches/batch-check.ts";
import { batchLastOffset } from "../batches/batch-header.ts";
import { offsetAfterSegment, reportIndexMismatch } from "../batches/stored-batch-scans.ts";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { asFileSystemError, isClosedFileError } from "../files/storage-error.ts";
import { emptyReadResult, type ReadRequest, type ReadResult } from "../partition-log-api.ts";
import type { LastReadPosition, PartitionLogState } from "../partition-state.ts";
import type { OffsetIndex } from "../segments/offset-index.ts";
import type { LogSegment } from "../segments/segment.ts";
import {
  type BatchHeaderPredicate,
  BatchRangeEndFinder,
  batchHeaderBytesMin,
  type FoundBatch,
  findBatchInBlock,
} from "./header-search.ts";

/** The most bytes per read, unless the first batch alone is larger. */
const readBytesMax = 4 * 1024 * 1024;
/** Headers are read in blocks of this size, which covers an index interval of small batches. */
const headerBlockBytes = 4096;

interface SegmentRead extends ReadRequest {
  /** The bound was not above the high watermark when the read began, and must not be when it restarts. */
  readonly isReplicatedOnly: boolean;
}

type Done = (result: ReadResult) => void;

/** Without an error and a batch, the search has reached the end of the segment. */
type Found = (error: FileSystemError | ProtocolError | undefined, found: FoundBatch | undefined) => void;

export class SegmentReader {
  readonly #state: PartitionLogState;
  /** For reads that are not urgent: always on the thread pool, and with a hint of their own. */
  readonly #isBackground: boolean;
  #backgroundHint: (LastReadPosition & { readonly truncations: number }) | undefined;

  constructor(state: PartitionLogState, options: { readonly isBackground?: boolean } = {}) {
    this.#state = state;
    this.#isBackground = options.isBackground === true;
  }

  get #hint(): LastReadPosition | undefined {
    if (!this.#isBackground) return this.#state.readHint;
    return this.#backgroundHint?.truncations === this.#state.truncations ? this.#backgroundHint : undefined;
  }

  #noteHint(hint: LastReadPosition): void {
    if (this.#isBackground) this.#backgroundHint = { ...hint, truncations: this.#state.truncations };
    else this.#state.readHint = hint;
  }

  /** `request.offset` must be in the log and below `request.upTo`. */
  read(request: ReadRequest, done: Done): void {
    this.#read(
      { ...request, isReplicatedOnly: !this.#isBackground && request.upTo <= this.#state.highWatermark },
      done,
    );
  }

  #read(request: SegmentRead, done: Done): void {
    this.#readFrom(Math.max(0, this.#state.segments.floorIndex(request.offset)), request, done);
  }

  #readFrom(index: number, request: SegmentRead, done: Done): void {
    const segment = this.#state.segments.at(index);
    if (segment === undefined) {
      done(emptyReadResult(errorCode.NONE));
      return;
    }
    const { truncations } = this.#state;
    this.#find(segment, request, (error, found) => {
      const isGone = found === undefined && request.offset < this.#state.localStartOffset;
      if (isGone || truncations !== this.#state.truncations) this.#again(request, done);
      else if (error !== undefined) this.#failed(error, request, done);
      // Earlier segments may have been removed meanwhile.
      else if (found === undefined)
        this.#readFrom(this.#state.segments.floorIndex(segment.baseOffset) + 1, request, done);
      else this.#readFound(segment, found, request, done);
    });
  }

  /**
   * Whether a read must restart. A segment that was removed meanwhile took its aborted transactions with it, so their
   * records would count as committed.
   */
  #isOutdated(segment: LogSegment, truncationsBefore: number, { includeAborted }: ReadRequest): boolean {
    const { segments, truncations } = this.#state;
    if (truncations !== truncationsBefore) return true;
    return includeAborted === true && segments.at(segments.floorIndex(segment.baseOffset)) !== segment;
  }

  /** After a truncation the offset may no longer exist; after a deletion its segment may be gone. */
  #again(request: SegmentRead, done: Done): void {
    // A truncation can lower the high watermark, and open a transaction again.
    let { upTo } = request;
    if (request.includeAborted === true) upTo = Math.min(upTo, this.#state.lastStableOffset);
    else if (request.isReplicatedOnly) upTo = Math.min(upTo, this.#state.highWatermark);
    if (this.#state.isClosed) done(emptyReadResult(errorCode.KAFKA_STORAGE_ERROR));
    else if (request.offset < this.#state.logStartOffset) done(emptyReadResult(errorCode.OFFSET_OUT_OF_RANGE));
    else if (request.offset < this.#state.localStartOffset)
      done(emptyReadResult(errorCode.OFFSET_MOVED_TO_TIERED_STORAGE));
    else if (request.offset < Math.min(upTo, this.#state.logEndOffset)) this.#read({ ...request, upTo }, done);
    else done(emptyReadResult(errorCode.NONE));
  }

  #failed(error: FileSystemError | ProtocolError, request: SegmentRead, done: Done): void {
    if (error instanceof FileSystemError && isClosedFileError(error)) {
      this.#again(request, done);
    } else if (error instanceof FileSystemError) {
      this.#state.fail(error);
      done(emptyReadResult(errorCode.KAFKA_STORAGE_ERROR));
    } else {
      this.#state.context.world.logger.error("log is corrupt", { partition: this.#state.name, problem: error.message });
      done(emptyReadResult(errorCode.CORRUPT_MESSAGE));
    }
  }

  /** The read does not fail, as in Kafka, so that the intact batches around the position stay readable. */
  #reportWrongOffset(segment: LogSegment, position: number): void {
    if (segment.isWrongOffsetReported) return;
    segment.isWrongOffsetReported = true;
    const problem = `invalid offset near position ${position}: readers may skip records or stall`;
    this.#state.context.world.logger.error("log is corrupt", { file: segment.log.path, problem });
  }

  /** Finds the first batch of the segment that ends at or above the requested offset. */
  #find(segment: LogSegment, request: ReadRequest, done: Found): void {
    const { offset } = request;
    const { truncations } = this.#state;
    const hint = this.#hint;
    const hasHint = hint !== undefined && hint.segment === segment && hint.offset === offset;
    let nextOffset = hasHint ? offset : segment.baseOffset;
    const test: BatchHeaderPredicate = (position, _sizeInBytes, lastOffset) => {
      if (lastOffset < nextOffset && truncations === this.#state.truncations)
        this.#reportWrongOffset(segment, position);
      nextOffset = lastOffset + 1;
      return lastOffset >= offset;
    };
    if (hasHint) this.#search(segment, hint.position, test, request, done);
    else this.#findByIndex(segment, test, request, done);
  }

  /** Searches from the start of the segment if the index leads to no batch at or before the requested offset. */
  #findByIndex(segment: LogSegment, test: BatchHeaderPredicate, request: ReadRequest, done: Found): void {
    const { truncations, context } = this.#state;
    let isValid = false;
    const lookup = (index: OffsetIndex): number => {
      const position = index.lookup(request.offset);
      isValid = position === 0;
      return position;
    };
    const checkFirst: BatchHeaderPredicate = (position, sizeInBytes, lastOffset, baseOffset) => {
      isValid ||= baseOffset >= segment.baseOffset && baseOffset <= request.offset;
      return !isValid || test(position, sizeInBytes, lastOffset, baseOffset);
    };
    this.#searchFromIndex(segment, lookup, checkFirst, request, (error, found) => {
      if (isValid || error instanceof FileSystemError || truncations !== this.#state.truncations) {
        done(error, found);
        return;
      }
      reportIndexMismatch(context, segment.offsetIndex);
      this.#search(segment, 0, test, request, done);
    });
  }

  #searchFromIndex(
    segment: LogSegment,
    lookup: (index: OffsetIndex) => number,
    test: BatchHeaderPredicate,
    request: ReadRequest,
    done: Found,
  ): void {
    const { offsetIndex } = segment;
    offsetIndex.search(
      () => lookup(offsetIndex),
      (error, position) => {
        if (error === undefined) this.#search(segment, position, test, request, done);
        else done(error, undefined);
      },
    );
  }

  /**
   * Reads one header after another. It loops where reads are synchronous, so that a sparse index cannot overflow the
   * stack.
   */
  #search(segment: LogSegment, from: number, test: BatchHeaderPredicate, request: ReadRequest, done: Found): void {
    let position = from;
    for (;;) {
      if (position < 0 || segment.sizeInBytes - position < batchHeaderBytesMin) {
        done(undefined, undefined);
        return;
      }
      const block = Buffer.allocUnsafe(Math.min(headerBlockBytes, segment.sizeInBytes - position));
      const blockAt = position;
      let respondedAt: number | undefined;
      let isNow = true;
      this.#readInto(segment.log, block, blockAt, request, (error, bytesRead) => {
        const next = error ?? findBatchInBlock(segment, block.subarray(0, bytesRead), blockAt, test);
        if (typeof next !== "number") {
          if (Error.isError(next)) done(next, undefined);
          else done(undefined, next);
        } else if (isNow) {
          respondedAt = next;
        } else {
          this.#search(segment, next, test, request, done);
        }
      });
      isNow = false;
      if (respondedAt === undefined) return;
      position = respondedAt;
    }
  }

  #readFound(segment: LogSegment, first: FoundBatch, request: SegmentRead, done: Done): void {
    if (first.lastOffset >= offsetAfterSegment(this.#state, segment)) this.#reportWrongOffset(segment, first.position);
    if (first.sizeInBytes > request.bytesMax && !request.minOneBatch) {
      done(emptyReadResult(errorCode.NONE, this.#cutShort(segment, first.position, request.offset, request.upTo)));
      return;
    }
    const allowed = Math.max(first.sizeInBytes, Math.min(request.bytesMax, readBytesMax));
    const bytesMax = Math.min(allowed, segment.sizeInBytes - first.position);
    const { rangeBytesMin = Number.POSITIVE_INFINITY, upTo } = request;
    if (bytesMax >= rangeBytesMin && first.lastOffset < Math.min(upTo, this.#state.highWatermark))
      this.#readRange(segment, first, bytesMax, request, done);
    else this.#readBatches(segment, first, bytesMax, request, done);
  }

  /**
   * Returns the same batches as `#readBatches`, which also takes over if anything is irregular. A range ends below the
   * high watermark, so that only an unclean election truncates it.
   */
  #readRange(segment: LogSegment, first: FoundBatch, bytesMax: number, request: SegmentRead, done: Done): void {
    const state = this.#state;
    const { truncations } = state;
    const { upTo, rangeBytesMin = 0 } = request;
    const positionMax = first.position + bytesMax;
    const end = new BatchRangeEndFinder(first, upTo, positionMax);
    const lookup = (index: OffsetIndex): number => Math.max(end.position, index.lookupEnding(upTo, positionMax));
    this.#searchFromIndex(segment, lookup, end.test, request, (error, beyond) => {
      if (this.#isOutdated(segment, truncations, request)) {
        this.#again(request, done);
        return;
      }
      const sizeInBytes = end.position - first.position;
      const isEndKnown = error === undefined && end.position === (beyond?.position ?? segment.sizeInBytes);
      const isRange = isEndKnown && sizeInBytes >= rangeBytesMin && end.nextOffset <= state.highWatermark;
      const result = isRange ? this.#rangeResult(segment, first.position, end, upTo) : undefined;
      if (result !== undefined) done(result);
      else this.#readBatches(segment, first, bytesMax, request, done);
    });
  }

  /** Returns undefined if the file gives no range. The read that follows then reports any error. */
  #rangeResult(segment: LogSegment, from: number, end: BatchRangeEndFinder, upTo: number): ReadResult | undefined {
    // A range is recorded in an attribute of the file, on the event loop.
    if (this.#state.context.disk.isBusy) return undefined;
    const { position, nextOffset } = end;
    const sizeInBytes = position - from;
    let range: FileRange | undefined;
    try {
      range = segment.log.now().range(from, sizeInBytes, (error) => this.#state.fail(error));
    } catch (error) {
      asFileSystemError(error);
    }
    if (range === undefined) return undefined;
    this.#noteHint({ segment, offset: nextOffset, position });
    const cutShort = this.#cutShort(segment, position, nextOffset, upTo);
    const release = (): void => range.release();
    return { error: 0, parts: [], range, nextOffset, sizeInBytes, cutShort, abortedTransactions: [], release };
  }

  #readBatches(segment: LogSegment, first: FoundBatch, bytesMax: number, request: SegmentRead, done: Done): void {
    const { truncations } = this.#state;
    const buffer = this.#state.context.pool.take(bytesMax);
    this.#readInto(segment.log, buffer.bytes, first.position, request, (error, bytesRead) => {
      if (error !== undefined || this.#isOutdated(segment, truncations, request)) {
        buffer.release();
        // Errors in files that are no longer part of the log are irrelevant.
        if (error === undefined || truncations !== this.#state.truncations) this.#again(request, done);
        else this.#failed(error, request, done);
        return;
      }
      const batches = wholeBatches(buffer.bytes.subarray(0, bytesRead), request.upTo);
      if (batches.sizeInBytes === 0) {
        buffer.release();
        if (batches.problem === undefined) done(emptyReadResult(errorCode.NONE));
        else
          this.#failed(new ProtocolError(segment.log.path, `at ${first.position}: ${batches.problem}`), request, done);
        return;
      }
      const { sizeInBytes, nextOffset } = batches;
      const position = first.position + sizeInBytes;
      if (nextOffset > offsetAfterSegment(this.#state, segment)) this.#reportWrongOffset(segment, position);
      this.#noteHint({ segment, offset: nextOffset, position });
      const cutShort = this.#cutShort(segment, position, nextOffset, request.upTo);
      const parts = [buffer.bytes.subarray(0, sizeInBytes)];
      done({ error: 0, parts, sizeInBytes, cutShort, abortedTransactions: [], release: () => buffer.release() });
    });
  }

  /**
   * Returns why a read ended before `upTo`; undefined if it did not. `position` is where it ended in the segment, and
   * `nextOffset` is the offset after it.
   */
  #cutShort(segment: LogSegment, position: number, nextOffset: number, upTo: number): ReadResult["cutShort"] {
    if (nextOffset >= upTo) return undefined;
    const { segments } = this.#state;
    if (segments.at(segments.floorIndex(upTo - 1)) !== segment) return "segment";
    return position < segment.sizeInBytes ? "size" : undefined;
  }

  #readInto(
    file: CachedFileHandle,
    target: Buffer,
    position: number,
    { rangeBytesMin }: ReadRequest,
    done: (error: FileSystemError | undefined, bytesRead: number) => void,
  ): void {
    const { disk } = this.#state.context;
    let bytesRead: number | undefined;
    try {
      // Where ranges can be sent, the page cache can also be queried.
      const read = (): number | undefined =>
        rangeBytesMin === undefined ? file.now().readNow(target, position) : file.now().readCached(target, position);
      if (!this.#isBackground && disk.isQuick(target.length)) bytesRead = disk.timed(target.length, read);
      if (bytesRead === undefined) {
        file.pin().read(target, position, (error, length) => {
          file.unpin();
          done(error, length);
        });
        return;
      }
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      done(error, 0);
      return;
    }
    done(undefined, bytesRead);
  }
}

interface WholeBatches {
  readonly sizeInBytes: number;
  /** The offset after the last whole batch. */
  readonly nextOffset: number;
  /** Why there is no further whole batch; undefined if only bytes are missing. */
  readonly problem: string | undefined;
}

/** Returns the whole batches at the start of `b` that end below `upTo`. */
function wholeBatches(b: Buffer, upTo: number): WholeBatches {
  let at = 0;
  let nextOffset = -1;
  while (b.length - at >= batchHeaderBytesMin) {
    const sizeInBytes = recordBatch.sizeInBytes(b, at);
    const magic = recordBatch.magic(b, at);
    if (magic < 0 || magic > 2 || sizeInBytes < batchHeaderBytesMin - 1)
      return { sizeInBytes: at, nextOffset, problem: "no batch" };
    if (magic === 2 && sizeInBytes < recordBatchHeaderBytes)
      return { sizeInBytes: at, nextOffset, problem: "no batch" };
    if (sizeInBytes > b.length - at) break;
    if (readBatchBaseOffset(b, at) < 0) return { sizeInBytes: at, nextOffset, problem: "invalid base offset" };
    const lastOffset = batchLastOffset(b, at);
    if (lastOffset >= upTo) break;
    if (lastOffset < nextOffset)
      return {
        sizeInBytes: at,
        nextOffset,
        problem: `offset ${lastOffset} is out of order: it follows offset ${nextOffset - 1}`,
      };
    nextOffset = lastOffset + 1;
    at += sizeInBytes;
  }
  return { sizeInBytes: at, nextOffset, problem: undefined };
}
