/**
 * Scans of what recovery has not checked. No CRC covers an index entry or the base offset of a batch, so either may be
 * wrong.
 */
import { ProtocolError } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import type { PartitionLogState } from "../partition-state.ts";
import type { IndexFile } from "../segments/index-file.ts";
import type { LogSegment } from "../segments/segment.ts";
import type { LogSegments } from "../segments/segments.ts";
import type { StorageContext } from "../storage-context.ts";
import { batchValidationError, crcValidationError, readBatchBaseOffset } from "./batch-check.ts";
import { batchLastOffset, batchMaxTimestamp, isLegacyWrapper } from "./batch-header.ts";
import { type BatchScanResult, type BatchVisitor, scanBatches, stopScanSignal } from "./batch-scanner.ts";

/** The segment's base offset stands in for the first offset of a wrapper, which Kafka 1.x has in its index entries. */
export function lowestOffsetOfBatch(segment: LogSegment, b: Buffer, at: number): number {
  const offset = recordBatch.baseOffset(b, at);
  return isLegacyWrapper(b, at) && segment.canHold(offset) ? Math.min(offset, segment.baseOffset) : offset;
}

/** Returns an offset above those of all intact batches of the segment. */
export function offsetAfterSegment({ segments, logEndOffset }: PartitionLogState, segment: LogSegment): number {
  return segments.at(segments.floorIndex(segment.baseOffset) + 1)?.baseOffset ?? logEndOffset;
}

/**
 * Scans the segment from a batch at or before `offset`; from its start if the offset index leads to no such batch.
 * Rejects with `FileSystemError`.
 */
export async function scanFromOffset(
  context: StorageContext,
  segment: LogSegment,
  offset: number,
  visit: BatchVisitor,
): Promise<BatchScanResult> {
  const { pool, disk } = context;
  const from = segment.offsetIndex.lookup(offset);
  let isValid = false;
  const checkFirst: BatchVisitor = (b, at, position) => {
    isValid ||= lowestOffsetOfBatch(segment, b, at) <= offset && crcValidationError(b, at) === undefined;
    return isValid ? visit(b, at, position) : "wrong index entry";
  };
  if (from > 0) {
    const scanned = await scanBatches(pool, segment.log, { from, to: segment.sizeInBytes }, checkFirst, disk);
    if (isValid) return scanned;
  }
  // A truncation may have removed the entry meanwhile.
  if (from !== 0 && from === segment.offsetIndex.lookup(offset)) reportIndexMismatch(context, segment.offsetIndex);
  return scanBatches(pool, segment.log, { from: 0, to: segment.sizeInBytes }, visit, disk);
}

/** Returns the position at which `scanFromOffset` starts. */
export async function positionOfOffset(context: StorageContext, segment: LogSegment, offset: number): Promise<number> {
  if (offset <= segment.baseOffset) return 0;
  return (await scanFromOffset(context, segment, offset, () => stopScanSignal)).position;
}

/**
 * Raises the segment's largest timestamp to that of its last batches, in case the end of its time index is corrupt.
 * Rejects with `FileSystemError`.
 */
export async function checkMaxTimestamp(state: PartitionLogState, segment: LogSegment): Promise<void> {
  const { context, truncations } = state;
  const range = { from: Math.max(0, segment.offsetIndex.lastPosition()), to: segment.sizeInBytes };
  const expected = { segmentBaseOffset: segment.baseOffset, nextOffset: segment.baseOffset };
  await scanBatches(context.pool, segment.log, range, (b, at) => {
    if (truncations !== state.truncations) return stopScanSignal;
    const timestamp = batchMaxTimestamp(b, at);
    if (timestamp <= segment.maxTimestamp || batchValidationError(b, at, expected) !== undefined) return undefined;
    if (!state.isTruncating) reportIndexMismatch(context, segment.timeIndex);
    segment.noteKept(timestamp, batchLastOffset(b, at));
    return undefined;
  });
  segment.isMaxTimestampChecked = true;
}

export function reportIndexMismatch({ world }: StorageContext, index: IndexFile): void {
  if (!index.isMismatchReported) world.logger.warn("index does not match its segment", { file: index.file.path });
  index.isMismatchReported = true;
}

/** Lets a scan continue after corrupt batches, and remembers the first problem. */
export class StoredBatchCheck {
  problem: string | undefined;
  readonly #segment: LogSegment;
  readonly #endOffset: number;

  constructor(segments: LogSegments, segment: LogSegment) {
    this.#segment = segment;
    this.#endOffset = segments.at(segments.floorIndex(segment.baseOffset) + 1)?.baseOffset ?? Number.POSITIVE_INFINITY;
  }

  /**
   * `visit` sees only offsets within the segment. A batch outside it appears directly after the previous one, so that
   * its transaction still counts, or is skipped if it does not fit there. The file is not changed.
   */
  visitor(visit: BatchVisitor): BatchVisitor {
    let nextOffset = this.#segment.baseOffset;
    return (b, at, position) => {
      const delta = recordBatch.magic(b, at) === 2 ? recordBatch.lastOffsetDelta(b, at) : 0;
      let baseOffset = readBatchBaseOffset(b, at);
      const fits = this.#fits(baseOffset, delta);
      if (!fits || baseOffset < nextOffset) this.problem ??= `invalid offset at position ${position}`;
      if (!fits) {
        if (!this.#fits(nextOffset, delta)) return undefined;
        baseOffset = nextOffset;
        recordBatch.setBaseOffset(b, at, baseOffset);
      }
      nextOffset = baseOffset + delta + 1;
      try {
        return visit(b, at, position);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        this.problem ??= error.message;
        return undefined;
      }
    };
  }

  #fits(baseOffset: number, delta: number): boolean {
    const lastOffset = baseOffset + delta;
    const segment = this.#segment;
    return (
      baseOffset >= segment.baseOffset && delta >= 0 && lastOffset < this.#endOffset && segment.canHold(lastOffset)
    );
  }

  /** Logs the first problem, and returns whether there was one. */
  report({ world }: StorageContext, scanned?: BatchScanResult): boolean {
    const problem = this.problem ?? scanned?.problem;
    if (problem !== undefined) world.logger.error("log is corrupt", { file: this.#segment.log.path, problem });
    return problem !== undefined;
  }
}
