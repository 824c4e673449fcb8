/**
 * Reads the record of an index entry with two or three small synchronous reads, however large its batch is. It gives up
 * at anything irregular; the ordinary read then returns the whole batch, or reports the problem.
 */
import { FileSystemError } from "@samsa/env";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { isCompressedBatch } from "../batches/batch-decompression.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { findBatchInBlock } from "../reading/header-search.ts";
import type { LogSegment } from "../segments/segment.ts";
import { hasOriginalLayout } from "./batch-keys.ts";
import type { KeyEntry } from "./key-run.ts";

/** Covers an interval of the offset index, and usually the small batch behind it. */
const block = Buffer.allocUnsafeSlow(4096 + 512);
const blocksMax = 3;
/** A longer record needs a second read. */
const usualRecordBytes = 512;

export interface PlacedRecord {
  readonly batch: Buffer;
  /** The batch was made from the stored one's header and the record. Its CRC is not the stored one. */
  readonly isExtract: boolean;
}

/** `laterOffset`: if the record's batch also has this offset, reading the whole batch is cheaper. */
export function readAtPlace(state: PartitionLogState, entry: KeyEntry, laterOffset = -1): PlacedRecord | undefined {
  const { disk } = state.context;
  const segment = state.segments.at(state.segments.floorIndex(entry.offset));
  if (segment === undefined || state.isClosed || !disk.isQuick(block.length)) return undefined;
  try {
    return disk.timed(block.length, () => readInSegment(segment, entry, laterOffset));
  } catch (error) {
    if (error instanceof FileSystemError) return undefined;
    throw error;
  }
}

function readInSegment(
  segment: LogSegment,
  { offset, place }: KeyEntry,
  laterOffset: number,
): PlacedRecord | undefined {
  let position = segment.offsetIndex.lookup(offset);
  for (let left = blocksMax; left > 0 && position >= 0 && position < segment.sizeInBytes; left--) {
    const bytes = block.subarray(0, Math.min(block.length, segment.sizeInBytes - position));
    if (segment.log.now().readNow(bytes, position) < bytes.length) return undefined;
    const found = findBatchInBlock(segment, bytes, position, (_at, _size, lastOffset) => lastOffset >= offset);
    if (Error.isError(found)) return undefined;
    const at = (typeof found === "number" ? found : found.position) - position;
    position += at;
    if (typeof found === "number" || (at > 0 && at + Math.min(found.sizeInBytes, 1024) > bytes.length)) continue;
    const head = bytes.subarray(at, at + found.sizeInBytes);
    if (recordBatch.magic(head, 0) !== 2 || recordBatch.baseOffset(head, 0) > offset) return undefined;
    if (head.length === found.sizeInBytes) return { batch: Buffer.from(head), isExtract: false };
    const hasLater = laterOffset >= recordBatch.baseOffset(head, 0) && laterOffset <= found.lastOffset;
    if (place === 0 || hasLater || isCompressedBatch(head) || !hasOriginalLayout(head)) return undefined;
    return extractRecord(segment, head, position + place, found.sizeInBytes - place);
  }
  return undefined;
}

function extractRecord(
  segment: LogSegment,
  head: Buffer,
  position: number,
  bytesMax: number,
): PlacedRecord | undefined {
  const readWithHeader = (bytes: number): Buffer | undefined => {
    const batch = Buffer.allocUnsafe(recordBatchHeaderBytes + bytes);
    head.copy(batch, 0, 0, recordBatchHeaderBytes);
    return segment.log.now().readNow(batch.subarray(recordBatchHeaderBytes), position) === bytes ? batch : undefined;
  };
  const first = bytesMax > 0 ? readWithHeader(Math.min(usualRecordBytes, bytesMax)) : undefined;
  if (first === undefined) return undefined;
  const end = endOfFirstRecord(first);
  if (end - recordBatchHeaderBytes > bytesMax) return undefined;
  const batch = end <= first.length ? first.subarray(0, end) : readWithHeader(end - recordBatchHeaderBytes);
  if (batch === undefined) return undefined;
  recordBatch.setSizeInBytes(batch, 0, batch.length);
  recordBatch.setRecordCount(batch, 0, 1);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return { batch, isExtract: true };
}

/** A record begins with its length, as a zigzag varint. Infinite if that needs more than three bytes (1 MiB). */
function endOfFirstRecord(batch: Buffer): number {
  for (let bytes = 0, zigzag = 0; bytes < 3; bytes++) {
    const byte = batch[recordBatchHeaderBytes + bytes] ?? 0x80;
    zigzag |= (byte & 0x7f) << (7 * bytes);
    if (byte < 0x80) return recordBatchHeaderBytes + bytes + 1 + (zigzag >>> 1);
  }
  return Number.POSITIVE_INFINITY;
}
