/** Reads whole batches for the key index and its searches, from the log's files or from remote storage. */
import { sleep } from "@samsa/env";
import { errorByCode, errorCode, ProtocolError } from "@samsa/protocol";
import { iterateStoredBatches, RecordView, readMessageSet, recordBatch } from "@samsa/protocol/records";
import {
  declaredContentBytes,
  decompressedBatchBytesMax,
  decompressionMs,
  isCompressedBatch,
} from "../batches/batch-decompression.ts";
import { processLargeBatch } from "../batches/incremental-work-runner.ts";
import { tryVisitRecordsSync, visitRecordsIncrementally } from "../batches/large-batch.ts";
import type { ReadRequest, ReadResult } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { StorageContext } from "../storage-context.ts";

export type ReadLog = (request: ReadRequest, done: (result: ReadResult) => void) => void;

/** The size of one read of a scan. */
export const scanBytes = 256 * 1024;
const remotePollMs = 10;
/** For parsing a record and hashing or comparing its key, on a slow core. */
const recordMs = 0.0001;

/** A read has failed with Kafka's error code. */
export class LogReadError extends Error {
  override readonly name = "LogReadError";
  readonly code: number;

  constructor(code: number) {
    super(errorByCode(code).name);
    this.code = code;
  }
}

/** The log has changed during a read, or remote storage was too slow. The reader must look again. */
export class ReadInterruptedError extends Error {
  override readonly name = "ReadInterruptedError";
}

export class StoredRecords {
  readonly #state: PartitionLogState;
  readonly #readLocal: ReadLog;

  constructor(state: PartitionLogState, readLocal: ReadLog) {
    this.#state = state;
    this.#readLocal = readLocal;
  }

  /**
   * Calls `use` with at least one batch that ends at or above `offset`, or with none if there is none below
   * `endOffset`. Waits for remote storage until `deadlineMs`. Rejects with `LogReadError` or `ReadInterruptedError`.
   */
  async read<T>(
    { offset, bytesMax, includeAborted = false }: Pick<ReadRequest, "offset" | "bytesMax" | "includeAborted">,
    deadlineMs: number,
    use: (batches: Buffer[], result: ReadResult, endOffset: number) => Promise<T>,
  ): Promise<T> {
    const state = this.#state;
    const { clock } = state.context.world;
    const { truncations, logEndOffset: upTo } = state;
    const request = { offset, bytesMax, includeAborted, upTo, minOneBatch: true };
    for (;;) {
      const read = state.readAnywhere ?? this.#readLocal;
      const result = await new Promise<ReadResult>((resolve) => read(request, resolve));
      try {
        if (state.isTruncating || truncations !== state.truncations) throw new ReadInterruptedError();
        if (result.error === errorCode.OFFSET_OUT_OF_RANGE && offset < state.logStartOffset)
          throw new ReadInterruptedError();
        if (result.error !== errorCode.NONE) throw new LogReadError(result.error);
        if (result.cutShort !== "loading") return await use(wholeBatches(result), result, upTo);
      } finally {
        result.release();
      }
      await sleep(clock, remotePollMs);
      if (clock.monotonicMs() >= deadlineMs || state.isClosed) throw new ReadInterruptedError();
    }
  }
}

function wholeBatches({ parts }: ReadResult): Buffer[] {
  return parts.flatMap((part) => Array.from(iterateStoredBatches(part), ({ bytes }) => bytes));
}

/**
 * Visits the records of a batch of any format, but not transaction markers. Their bytes are valid until `conclude`
 * returns. Returns a promise only if it has to wait for other work. Throws or rejects with ProtocolError.
 */
export function visitStoredRecords(
  context: StorageContext,
  batch: Buffer,
  visit: (record: RecordView) => void,
  conclude: () => void = () => {},
): Promise<void> | undefined {
  if (recordBatch.magic(batch, 0) < 2) visitLegacyMessages(batch, visit);
  else if (!recordBatch.isCrcValid(batch, 0))
    throw new ProtocolError("", `the batch at offset ${recordBatch.baseOffset(batch, 0)} has a wrong CRC`);
  else if (!recordBatch.isControl(batch, 0) && !tryVisitRecordsSync(batch, 0, visit))
    return processLargeBatch(context, function* (memory) {
      yield* visitRecordsIncrementally(batch, yield* memory.records(batch), visit);
      conclude();
    });
  conclude();
  return context.turnBudget.spendAndWait(batch.length, visitMs(batch));
}

/** Estimates the time of `visitStoredRecords`. */
export function visitMs(batch: Buffer): number {
  if (recordBatch.magic(batch, 0) < 2) return batch.length * recordMs;
  // A frame of lz4 or zstd may declare a hundred times its real size.
  const contentBytes = isCompressedBatch(batch) ? Math.min(declaredContentBytes(batch), 16 * batch.length) : 0;
  return 0.001 + decompressionMs(batch, contentBytes) + recordBatch.recordCount(batch, 0) * recordMs;
}

function visitLegacyMessages(batch: Buffer, visit: (record: RecordView) => void): void {
  const view = new RecordView();
  for (const { offset, timestamp, key, value } of readMessageSet(batch, {
    decompressedBytesMax: decompressedBatchBytesMax,
  })) {
    const bytes = Buffer.concat([key, value].filter((part) => part !== null));
    const lengths = { keyLength: key?.length ?? -1, valueStart: key?.length ?? 0, valueLength: value?.length ?? -1 };
    visit(Object.assign(view, { bytes, offset, timestamp, headersStart: bytes.length, end: bytes.length }, lengths));
  }
}
