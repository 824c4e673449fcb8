/**
 * Reads a segment's batches in order for compaction: in pieces on the thread pool, one piece ahead, processed in slices
 * of a millisecond, and throttled.
 *
 * Invariant: the visitor sees whole v2 batches, in order; if it returns a promise, the next batch waits for it.
 * Anything else in the segment ends the feed with a ProtocolError, because unreadable data must not be compacted away.
 */
import type { BufferPool, File, SharedBuffer, TimeSlice } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { findBatchEndPosition, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import type { CachedFileHandle } from "../files/file-cache.ts";
import type { ByteRateThrottle } from "../long-work/throttle.ts";
import { readFileChunk } from "./batch-scanner.ts";

const pieceBytes = 256 * 1024;

export interface VisitBatchesOptions {
  readonly pool: BufferPool;
  readonly slice: TimeSlice;
  readonly throttle: ByteRateThrottle;
  /** Called after each time slice; throws to end the feed. */
  readonly checkAborted: () => void;
}

/** Returns false to stop. */
export type AsyncBatchVisitor = (b: Buffer, at: number) => boolean | Promise<boolean>;

/** Rejects with `FileSystemError`, `ProtocolError`, or whatever the visitor or `checkAborted` throws. */
export async function visitBatchesThrottled(
  cached: CachedFileHandle,
  range: { readonly from: number; readonly to: number },
  options: VisitBatchesOptions,
  visit: AsyncBatchVisitor,
): Promise<void> {
  const file = cached.pin();
  let ahead: Promise<ReadPiece> | undefined;
  try {
    let position = range.from;
    let readBytes = pieceBytes;
    const read = async (): Promise<ReadPiece> => {
      const length = Math.min(readBytes, range.to - position);
      await options.throttle.take(length);
      return readPieceOf(file, options.pool, length, position);
    };
    while (position < range.to) {
      options.checkAborted();
      const { piece, bytes } = await (ahead ?? read());
      ahead = undefined;
      try {
        options.slice.begin();
        const whole = endOfWhole(bytes);
        readBytes = whole > 0 ? pieceBytes : sizeOfFirst(bytes, cached.path, { position, to: range.to });
        position += whole;
        // Read the next piece while this one is processed.
        if (position < range.to) ahead = read();
        // An error is handled when `ahead` is awaited.
        ahead?.catch(() => {});
        if (!(await feedPiece(bytes.subarray(0, whole), options, visit))) return;
      } finally {
        piece.release();
      }
    }
  } finally {
    await ahead?.then(
      ({ piece }) => piece.release(),
      () => {},
    );
    cached.unpin();
  }
}

interface ReadPiece {
  readonly piece: SharedBuffer;
  /** The bytes that were actually read. */
  readonly bytes: Buffer;
}

async function readPieceOf(file: File, pool: BufferPool, length: number, position: number): Promise<ReadPiece> {
  const piece = pool.take(length);
  try {
    return { piece, bytes: piece.bytes.subarray(0, await readFileChunk(file, piece, position)) };
  } catch (error) {
    piece.release();
    throw error;
  }
}

/** Returns the end of the last whole, valid batch. Throws ProtocolError if the first one is invalid. */
function endOfWhole(b: Buffer): number {
  let at = 0;
  try {
    while (b.length - at >= recordBatchHeaderBytes && b.length - at >= recordBatch.sizeInBytes(b, at)) {
      at = findBatchEndPosition(b, at);
    }
  } catch (error) {
    if (at === 0) throw error;
  }
  return at;
}

/** Visits the whole batches. Resolves to false if the visitor has stopped. */
async function feedPiece(
  b: Buffer,
  { slice, checkAborted }: VisitBatchesOptions,
  visit: AsyncBatchVisitor,
): Promise<boolean> {
  let at = 0;
  while (at < b.length) {
    const end = at + recordBatch.sizeInBytes(b, at);
    const visited = visit(b, at);
    if (!(typeof visited === "boolean" ? visited : await visited)) return false;
    at = end;
    if (slice.isOver) {
      await slice.pause();
      checkAborted();
    }
  }
  return true;
}

/** Returns the size of the first batch, which did not fit into the piece. */
function sizeOfFirst(b: Buffer, path: string, { position, to }: { position: number; to: number }): number {
  const sizeInBytes = b.length < recordBatchHeaderBytes ? 0 : recordBatch.sizeInBytes(b, 0);
  if (sizeInBytes <= b.length || sizeInBytes > to - position) {
    throw new ProtocolError(path, `incomplete batch at position ${position}`);
  }
  return sizeInBytes;
}
