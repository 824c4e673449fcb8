/**
 * Reads a segment's batches in order, in large pieces on the thread pool: for recovery, for rebuilding state and for
 * searches by timestamp.
 *
 * Invariant: the visitor sees whole batches only, in order, each with its header in the buffer; invalid bytes end the
 * scan with a description of the problem. Messages of old formats (magic 0 and 1) are visited one at a time.
 */
import type { BufferPool, File, SharedBuffer } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { recordBatchHeaderBytes, recordBatchOverheadBytes } from "@samsa/protocol/records";
import type { CachedFileHandle } from "../files/file-cache.ts";
import type { Disk } from "../pacing/disk.ts";
import { legacyMessageBytesMin } from "./batch-header.ts";

const pieceBytes = 1024 * 1024;
/** Longer scans yield to other work between their pieces. */
const quickBytesMax = 64 * 1024;
/** The position of the magic byte in every format. */
const magicAt = 16;

export interface BatchScanResult {
  /** The end of the last batch that was accepted, or the start of the one that was refused. */
  readonly position: number;
  /** Undefined if the scan reached the end of the range or the visitor stopped it. */
  readonly problem: string | undefined;
  /** The range ends in the middle of a batch. */
  readonly isCutOff: boolean;
}

/**
 * Called for the batch at `at` of `b`, which is at `position` in the file. Returns "stop" to end the scan, or any other
 * string to report a problem with this batch.
 */
export type BatchVisitor = (b: Buffer, at: number, position: number) => string | undefined;

export const stopScanSignal = "stop";

/**
 * Scans [from, to). A short range is read synchronously if `disk` is given and allows it. Rejects with
 * `FileSystemError`.
 */
export async function scanBatches(
  pool: BufferPool,
  cached: CachedFileHandle,
  range: { readonly from: number; readonly to: number },
  visit: BatchVisitor,
  disk?: Disk,
): Promise<BatchScanResult> {
  const file = cached.pin();
  try {
    return await scanBatchesInFile(pool, file, range, visit, range.to - range.from <= quickBytesMax ? disk : undefined);
  } finally {
    cached.unpin();
  }
}

/** Like `scanBatches`, for a file that the caller keeps open. `disk` applies to any length. */
export async function scanBatchesInFile(
  pool: BufferPool,
  file: File,
  range: { readonly from: number; readonly to: number },
  visit: BatchVisitor,
  disk?: Disk,
): Promise<BatchScanResult> {
  let position = range.from;
  let readBytes = pieceBytes;
  while (position < range.to) {
    const length = Math.min(readBytes, range.to - position);
    const piece = pool.take(length);
    try {
      const from = position;
      const read = disk?.isQuick(length)
        ? disk.timed(length, () => file.readNow(piece.bytes, from))
        : await readFileChunk(file, piece, position);
      const visited = visitPiece(piece.bytes.subarray(0, read), position, visit);
      position += visited.consumed;
      if (visited.stop !== undefined) {
        return { position, problem: visited.stop === stopScanSignal ? undefined : visited.stop, isCutOff: false };
      }
      if (visited.consumed === 0 || read < length) {
        if (visited.needed <= length || read < length) return incomplete(range.to, position);
        if (visited.needed > range.to - position) return incomplete(range.to, position);
        readBytes = visited.needed;
      } else {
        readBytes = pieceBytes;
      }
    } finally {
      piece.release();
    }
  }
  return { position, problem: undefined, isCutOff: false };
}

function incomplete(to: number, position: number): BatchScanResult {
  if (position >= to) return { position, problem: undefined, isCutOff: false };
  return { position, problem: `incomplete batch: ${to - position} bytes remain`, isCutOff: true };
}

export function readFileChunk(file: File, piece: SharedBuffer, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    file.read(piece.bytes, position, (error, bytesRead) => {
      if (error === undefined) resolve(bytesRead);
      else reject(error);
    });
  });
}

interface PieceVisit {
  readonly consumed: number;
  /** The size of the batch that did not fit; 0 if its size field is not in the buffer. */
  readonly needed: number;
  readonly stop: string | undefined;
}

function visitPiece(b: Buffer, position: number, visit: BatchVisitor): PieceVisit {
  let at = 0;
  while (b.length - at >= magicAt + 1) {
    const sizeInBytes = b.readInt32BE(at + 8) + recordBatchOverheadBytes;
    const magic = b.readInt8(at + magicAt);
    const problem = frameProblem(sizeInBytes, magic);
    if (problem !== undefined) return { consumed: at, needed: 0, stop: problem };
    if (b.length - at < sizeInBytes) return { consumed: at, needed: sizeInBytes, stop: undefined };
    const stop = visitOne(b, at, position + at, visit);
    if (stop !== undefined) return { consumed: at, needed: 0, stop };
    at += sizeInBytes;
  }
  return { consumed: at, needed: recordBatchHeaderBytes, stop: undefined };
}

/** An invalid header (an offset beyond 2^53) is returned as a problem, too. */
function visitOne(b: Buffer, at: number, position: number, visit: BatchVisitor): string | undefined {
  try {
    return visit(b, at, position);
  } catch (error) {
    if (error instanceof ProtocolError) return error.message;
    throw error;
  }
}

function frameProblem(sizeInBytes: number, magic: number): string | undefined {
  if (magic < 0 || magic > 2) return `invalid magic ${magic}`;
  const least = magic === 2 ? recordBatchHeaderBytes : legacyMessageBytesMin;
  if (sizeInBytes < least) return `batch size ${sizeInBytes} is less than the minimum ${least}`;
  return undefined;
}
