/**
 * Searches in the headers of a segment's batches, which are read in small blocks: for the first batch of a read, and
 * for its last one if the batches between them are not read.
 */
import { ProtocolError } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { batchLastOffset } from "../batches/batch-header.ts";
import { lowestOffsetOfBatch } from "../batches/stored-batch-scans.ts";
import type { LogSegment } from "../segments/segment.ts";

/** The fewest bytes that contain an entry's size, magic and last offset in every format. */
export const batchHeaderBytesMin = 27;

export interface FoundBatch {
  readonly position: number;
  readonly sizeInBytes: number;
  readonly lastOffset: number;
}

/** Returns true for the batch at which the search ends. May throw ProtocolError. */
export type BatchHeaderPredicate = (
  position: number,
  sizeInBytes: number,
  lastOffset: number,
  baseOffset: number,
) => boolean;

/** Returns the first batch in the block that passes the test; else the position to continue at, or an error. */
export function findBatchInBlock(
  segment: LogSegment,
  block: Buffer,
  position: number,
  test: BatchHeaderPredicate,
): FoundBatch | number | ProtocolError {
  let at = 0;
  try {
    while (block.length - at >= batchHeaderBytesMin) {
      const sizeInBytes = plausibleSize(block, at, position + at, segment);
      const lastOffset = batchLastOffset(block, at);
      if (test(position + at, sizeInBytes, lastOffset, lowestOffsetOfBatch(segment, block, at)))
        return { position: position + at, sizeInBytes, lastOffset };
      at += sizeInBytes;
    }
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
  return at === 0
    ? new ProtocolError(segment.log.path, `the file ends unexpectedly at position ${position + block.length}`)
    : position + at;
}

/** Throws ProtocolError if no valid entry starts here. */
function plausibleSize(b: Buffer, at: number, position: number, segment: LogSegment): number {
  const magic = recordBatch.magic(b, at);
  const sizeInBytes = recordBatch.sizeInBytes(b, at);
  if (magic < 0 || magic > 2)
    throw new ProtocolError(segment.log.path, `invalid magic ${magic} at position ${position}`);
  if (sizeInBytes < batchHeaderBytesMin - 1 || position + sizeInBytes > segment.sizeInBytes) {
    throw new ProtocolError(segment.log.path, `invalid batch size ${sizeInBytes} at position ${position}`);
  }
  return sizeInBytes;
}

/** The end of the batches from a first one on that end below an offset, and at or before a position. */
export class BatchRangeEndFinder {
  /** The position and the offset after the last such batch that `test` has seen. */
  position: number;
  nextOffset: number;
  readonly #upTo: number;
  readonly #positionMax: number;

  /** `first` must be such a batch. */
  constructor(first: FoundBatch, upTo: number, positionMax: number) {
    this.position = first.position + first.sizeInBytes;
    this.nextOffset = first.lastOffset + 1;
    this.#upTo = upTo;
    this.#positionMax = positionMax;
  }

  /** The search may start at any later batch that is within the limits. */
  readonly test: BatchHeaderPredicate = (position, sizeInBytes, lastOffset) => {
    if (lastOffset < this.nextOffset)
      throw new ProtocolError("batch", `invalid offset ${lastOffset} at position ${position}`);
    if (lastOffset >= this.#upTo || position + sizeInBytes > this.#positionMax) return true;
    this.position = position + sizeInBytes;
    this.nextOffset = lastOffset + 1;
    return false;
  };
}
