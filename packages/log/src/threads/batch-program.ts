/**
 * What a worker thread does with batches. It knows no topic and keeps no state.
 *
 * Invariant: a thread only confirms valid batches. The event loop validates all others itself, so their errors do not
 * depend on the load.
 */
import type { WorkerProgram } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { type Compression, decompress, recordBatch, validateRecords } from "@samsa/protocol/records";

/** The most that one job validates, so that a few extreme batches do not delay the jobs behind them. */
const jobDecompressedBytesMax = 14 * 1024 * 1024;

export interface DecompressRequest {
  readonly codec: Compression;
  readonly bytesMax: number;
}

/** The input of "validate" is a sequence of whole batches. */
export type BatchRequest = "validate" | DecompressRequest;
/** The numbers for `readBatchSummary`; or the decompressed bytes, or the reason for refusing them. */
export type BatchResponse = number[] | Uint8Array | string;

/** Describes a batch with a valid CRC and well-formed records. */
export interface BatchSummary {
  readonly recordsBytes: number;
  readonly minTimestamp: number;
  readonly maxTimestamp: number;
  readonly hasAllKeys: boolean;
}

export const batchProgram: WorkerProgram<BatchRequest, BatchResponse> = {
  name: "batch-thread",
  moduleUrl: import.meta.url,
  handle: (input, request) => (request === "validate" ? summarize(input) : decompressOrRefuse(input, request)),
};

/** Returns four numbers for each batch up to the first that it cannot confirm. Objects would take longer to clone. */
function summarize(batches: Buffer): number[] {
  const numbers: number[] = [];
  const options = { decompressedBytesMax: jobDecompressedBytesMax, requireKeys: true };
  for (
    let at = 0;
    at < batches.length && recordBatch.isCrcValid(batches, at);
    at += recordBatch.sizeInBytes(batches, at)
  ) {
    const { ok, error, recordsBytes, minTimestamp, maxTimestamp } = validateRecords(batches, at, options);
    if ((!ok && error !== "null-key") || typeof minTimestamp !== "number" || typeof maxTimestamp !== "number") break;
    numbers.push(recordsBytes, minTimestamp, maxTimestamp, ok ? 1 : 0);
    options.decompressedBytesMax -= recordsBytes;
  }
  return numbers;
}

/** Returns undefined if the thread has not confirmed the batch with this index. */
export function readBatchSummary(numbers: readonly number[], index: number): BatchSummary | undefined {
  const at = index * 4;
  if (at >= numbers.length) return undefined;
  return {
    recordsBytes: numbers[at] as number,
    minTimestamp: numbers[at + 1] as number,
    maxTimestamp: numbers[at + 2] as number,
    hasAllKeys: numbers[at + 3] === 1,
  };
}

export function decompressOrRefuse(input: Buffer, { codec, bytesMax }: DecompressRequest): Uint8Array | string {
  try {
    return new Uint8Array(decompress(codec, input, { bytesMax, borrow: true }));
  } catch (error) {
    if (error instanceof ProtocolError) return error.message;
    throw error;
  }
}
