/**
 * What a worker thread does with batches. It knows no topic and keeps no state.
 *
 * Invariant: a thread only confirms valid batches. The event loop validates all others itself, so their errors do not
 * depend on the load.
 */
import type { WorkerProgram } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { type Compression, decompress, recordBatch, validateRecords } from "@samsa/protocol/records";
import { declaredContentBytes } from "../batches/batch-decompression.ts";

/** A job ends after this much, and before a batch with more, so that extreme batches do not delay the jobs behind it. */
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
  readonly largestRecordBytes: number;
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
  for (let at = 0, total = 0; at < batches.length && total < jobDecompressedBytesMax;) {
    const batch = batches.subarray(at, at + recordBatch.sizeInBytes(batches, at));
    if (!recordBatch.isCrcValid(batch, 0) || declaredContentBytes(batch) > jobDecompressedBytesMax) break;
    const walk = validateRecords(batch, 0, options);
    const { ok, error, minTimestamp, maxTimestamp } = walk;
    if ((!ok && error !== "null-key") || typeof minTimestamp !== "number" || typeof maxTimestamp !== "number") break;
    numbers.push(walk.largestRecordBytes, minTimestamp, maxTimestamp, ok ? 1 : 0);
    at += batch.length;
    total += walk.recordsBytes;
  }
  return numbers;
}

/** Returns undefined if the thread has not confirmed the batch with this index. */
export function readBatchSummary(numbers: readonly number[], index: number): BatchSummary | undefined {
  const at = index * 4;
  if (at >= numbers.length) return undefined;
  return {
    largestRecordBytes: numbers[at] as number,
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
