/**
 * Processes a batch that would block the event loop, because its decompression takes long or it has very many
 * records. The work is a generator that yields regularly: long decompressions run on other threads, and records
 * are parsed in steps of about 0.1 ms. `incremental-work-runner.ts` runs it.
 *
 * Invariants: memory is taken only within the node's budget, and returned by `release` however the work ends; the
 * batch must not change until then.
 */
import type { SharedBuffer, ThreadPool, ThreadPoolCallback } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import {
  type Compression,
  type CompressionTask,
  compress,
  compression,
  createCompressionTask,
  createDecompressionTask,
  DecompressedSizeError,
  declaredDecompressedBytes,
  decompress,
  forEachRecord,
  type RecordView,
  recordBatch,
  recordBatchHeaderBytes,
  releaseDecompressed,
  visitRecords,
} from "@samsa/protocol/records";
import type { BatchThreads } from "../threads/batch-threads.ts";
import {
  batchCompression,
  isCompressedBatch,
  syncCompressionBytesMax,
  syncContentBytesMax,
  wouldDecompressionBlock,
} from "./batch-decompression.ts";

/** The bytes that are compressed per step. */
export const largeBatchBytesPerStep = 64 * 1024;
/** The records that are parsed per step. */
export const largeBatchRecordsPerStep = 8 * 1024;

/** Returns the v2 batch at `at`. */
export function sliceBatch(b: Buffer, at: number): Buffer {
  return b.subarray(at, at + recordBatch.sizeInBytes(b, at));
}

/**
 * Visits the records of a stored v2 batch synchronously. If that would take too long, it visits none and returns false:
 * use `LargeBatchMemory.records` with `sliceBatch` then. The records are valid until anything else is decompressed.
 * Throws ProtocolError.
 */
export function tryVisitRecordsSync(b: Buffer, at: number, visit: (record: RecordView) => void): boolean {
  const batch = sliceBatch(b, at);
  if (recordBatch.recordCount(b, at) > largeBatchRecordsPerStep || wouldDecompressionBlock(batch)) return false;
  try {
    forEachRecord(b, at, { decompressedBytesMax: syncContentBytesMax(batch), borrow: true }, visit);
    return true;
  } catch (error) {
    // The size of several gzip members is not known in advance.
    if (error instanceof DecompressedSizeError) return false;
    throw error;
  }
}

/** Yields to other work, then continues. */
export class EventLoopPause {}
export const eventLoopPause = new EventLoopPause();

export interface OtherThreads {
  readonly threads: Pick<ThreadPool, "run">;
  readonly batchThreads: BatchThreads;
}

type StartOnThread = (threads: OtherThreads, done: ThreadPoolCallback<Buffer>) => void;

/** Continues when another thread has finished the work. */
export class ThreadPoolPause {
  readonly start: StartOnThread;
  error: Error | undefined;
  result: Buffer | undefined;

  constructor(start: StartOnThread) {
    this.start = start;
  }
}

/** Continues when the node's memory budget has room for this many bytes. */
export class MemoryBudgetPause {
  readonly bytes: number;
  /** The bytes are reserved from then on, even if the work is cancelled before it continues. */
  isGranted = false;

  constructor(bytes: number) {
    this.bytes = bytes;
  }
}

export type IncrementalWorkPause = EventLoopPause | ThreadPoolPause | MemoryBudgetPause;
export type IncrementalWork<T> = Generator<IncrementalWorkPause, T, undefined>;

export interface MemoryAllocator {
  takeMemory(sizeInBytes: number): SharedBuffer;
  releaseReserved(bytes: number): void;
}

/** The memory for one batch: its share of the node's memory budget, and the buffer that it is decompressed into. */
export class LargeBatchMemory {
  readonly #tools: MemoryAllocator;
  readonly #inflatedBytesMax: number;
  #reservedBytes = 0;
  #memory: SharedBuffer | undefined;
  #inflated: Buffer | undefined;

  /** Batches that decompress to more than `inflatedBytesMax` are refused. */
  constructor(tools: MemoryAllocator, inflatedBytesMax: number) {
    this.#tools = tools;
    this.#inflatedBytesMax = inflatedBytesMax;
  }

  *reserve(bytes: number): IncrementalWork<void> {
    const granted = new MemoryBudgetPause(bytes);
    try {
      yield granted;
    } finally {
      if (granted.isGranted) this.#reservedBytes = bytes;
    }
  }

  /**
   * Returns the decompressed records of a v2 batch, valid until `release`. `times`: reserves this multiple of their
   * size. Throws ProtocolError.
   */
  *records(framed: Buffer, times = 1): IncrementalWork<Buffer> {
    const stored = framed.subarray(recordBatchHeaderBytes);
    if (!isCompressedBatch(framed)) return stored;
    const codec = batchCompression(framed);
    if (codec === compression.NONE) throw new ProtocolError("", "unknown compression type");
    const most = this.#inflatedBytesMax;
    const claimed = Math.min(most, declaredDecompressedBytes(codec, stored) ?? most);
    yield* this.reserve(claimed * times);
    try {
      if (claimed === most || wouldDecompressionBlock(framed))
        return yield* this.#decodeOnThread(codec, stored, claimed);
      return yield* this.#decodeOnLoop(codec, stored, claimed);
    } catch (error) {
      if (!(error instanceof DecompressedSizeError) || claimed === most) throw error;
      // The stream has several gzip members, or contains a wrong size.
      this.release();
      yield* this.reserve(most * times);
      return yield* this.#decodeOnThread(codec, stored, most);
    }
  }

  *#decodeOnLoop(codec: Compression, stored: Buffer, bytesMax: number): IncrementalWork<Buffer> {
    const content = decompress(codec, stored, { bytesMax, borrow: true });
    this.#memory = this.#tools.takeMemory(content.length);
    this.#memory.bytes.set(content);
    yield eventLoopPause;
    return this.#memory.bytes;
  }

  *#decodeOnThread(codec: Compression, stored: Buffer, bytesMax: number): IncrementalWork<Buffer> {
    this.#inflated = yield* codec === compression.GZIP || codec === compression.ZSTD
      ? elsewhere(createDecompressionTask(codec, stored, bytesMax))
      : onThread(({ batchThreads }, done) => batchThreads.decompress(stored, { codec, bytesMax }, done));
    return this.#inflated;
  }

  release(): void {
    if (this.#inflated !== undefined) releaseDecompressed(this.#inflated);
    this.#inflated = undefined;
    this.#memory?.release();
    this.#memory = undefined;
    this.#tools.releaseReserved(this.#reservedBytes);
    this.#reservedBytes = 0;
  }
}

/**
 * Visits the batch's `records` (from `LargeBatchMemory.records`) until `areEnough` returns true, which is checked once
 * per step. Throws ProtocolError.
 */
export function* visitRecordsIncrementally(
  framed: Buffer,
  records: Buffer,
  visit: (record: RecordView) => void,
  areEnough: () => boolean = () => false,
): IncrementalWork<void> {
  const cursor = { at: 0, index: 0 };
  while (!visitRecords(framed, 0, records, records.length, cursor, largeBatchRecordsPerStep, visit) && !areEnough())
    yield eventLoopPause;
}

/** `level` as for `compress`. */
export function* compressIncrementally(
  codec: Compression,
  level: number | undefined,
  bytes: Buffer,
): IncrementalWork<Buffer> {
  if (bytes.length <= syncCompressionBytesMax) return compress(codec, level, [bytes]);
  const work = createCompressionTask(codec, level, bytes);
  if ("start" in work) return yield* elsewhere(work);
  for (;;) {
    const compressed = work.step(largeBatchBytesPerStep);
    yield eventLoopPause;
    if (compressed !== undefined) return compressed;
  }
}

function elsewhere(work: CompressionTask<Buffer>): IncrementalWork<Buffer> {
  return onThread(({ threads }, done) => threads.run(work, done));
}

function* onThread(start: StartOnThread): IncrementalWork<Buffer> {
  const inPool = new ThreadPoolPause(start);
  yield inPool;
  if (inPool.error !== undefined) throw inPool.error;
  return inPool.result as Buffer;
}
