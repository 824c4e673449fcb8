/**
 * The event loop's side of the worker threads. It collects the batches of all partitions into jobs, because a small
 * batch takes less time than a message between threads.
 *
 * Invariant: each caller is called back once, never synchronously, even if a thread dies.
 */
import { type Clock, type ThreadPoolCallback, toError, type WorkerThreads, type World } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { compression, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { decompressionMs, wouldDecompressionBlock } from "../batches/batch-decompression.ts";
import {
  type BatchRequest,
  type BatchResponse,
  type BatchSummary,
  batchProgram,
  type DecompressRequest,
  decompressOrRefuse,
  readBatchSummary,
} from "./batch-program.ts";

/** A job is sent at this compressed size, or at the end of the turn. It then takes between 0.2 and 1 ms. */
const jobBytes = 128 * 1024;
/** The default `batch.size` of Java's producer. */
const smallBatchBytesMax = 16 * 1024;
/** The CPU that a thread adds: waiting and messages for each batch, and two copies through cold caches. */
const handOverMs = 0.005;
const handOverBytesPerMs = 1024 * 1024;

/** `summary` is undefined if the event loop must validate the batch. */
type Validated = (summary: BatchSummary | undefined) => void;

export class BatchThreads {
  readonly workers: WorkerThreads<BatchRequest, BatchResponse>;
  /** The number of batches that threads have confirmed. */
  validatedBatches = 0;
  readonly #clock: Clock;
  #batches: Buffer[] = [];
  #callbacks: Validated[] = [];
  #bytes = 0;
  readonly #send = (): void => {
    const batches = this.#batches;
    const callbacks = this.#callbacks;
    if (batches.length === 0) return;
    this.#batches = [];
    this.#callbacks = [];
    this.#bytes = 0;
    this.workers.run(batches, "validate", (response) => {
      const numbers = Array.isArray(response) ? response : [];
      for (let index = 0; index < callbacks.length; index++) {
        const summary = readBatchSummary(numbers, index);
        if (summary !== undefined) this.validatedBatches++;
        callbacks[index]?.(summary);
      }
    });
  };

  constructor({ clock, threads, logger }: Pick<World, "clock" | "threads" | "logger">) {
    this.#clock = clock;
    this.workers = threads.openWorkers(batchProgram, logger);
  }

  /**
   * An uncompressed batch stays on the event loop, because copying it takes as long as validating it. So does a small
   * batch of an idle partition, if it would wait behind the backlog of other partitions.
   */
  shouldValidate(records: Buffer, isPartitionIdle: boolean): boolean {
    return (
      records.length >= recordBatchHeaderBytes &&
      recordBatch.compressionCode(records, 0) !== compression.NONE &&
      recordBatch.sizeInBytes(records, 0) === records.length &&
      this.workers.shouldOffload(records.length, coresForThread(records)) &&
      !(isPartitionIdle && records.length <= smallBatchBytesMax && this.workers.hasBacklog)
    );
  }

  /** `shouldValidate` must have accepted the batch. It must not change until `done` is called. */
  validate(batch: Buffer, done: Validated): void {
    if (this.#batches.push(batch) === 1) this.#clock.defer(this.#send);
    this.#callbacks.push(done);
    this.#bytes += batch.length;
    if (this.#bytes >= jobBytes) this.#send();
  }

  /** Fails with ProtocolError if the data is invalid or too large. */
  decompress(stored: Buffer, request: DecompressRequest, done: ThreadPoolCallback<Buffer>): void {
    this.workers.run([stored], request, (response) => {
      let content: Uint8Array | string;
      try {
        content = (response as Uint8Array | string | undefined) ?? decompressOrRefuse(stored, request);
      } catch (error) {
        done(toError(error), undefined);
        return;
      }
      if (typeof content === "string") done(new ProtocolError("", content), undefined);
      else done(undefined, Buffer.from(content.buffer));
    });
  }
}

/** Returns the number of cores from which a thread should validate the batch. */
function coresForThread(batch: Buffer): number {
  // The content is left out, because a frame of lz4 or zstd may declare a hundred times its real size.
  const isCheap = decompressionMs(batch, 0) <= handOverMs + batch.length / handOverBytesPerMs;
  // Beside a busy event loop, the network and the disk's writeback use much of the second core.
  if (isCheap) return 3;
  // A long batch leaves the loop in any case. Unlike the pool, a worker thread reuses its memory and parses the records.
  return wouldDecompressionBlock(batch) ? 1 : 2;
}
