/**
 * Reads the record of an index entry with two or three small synchronous reads, however large its batch is. It gives up
 * at anything irregular; the ordinary read then returns the whole batch, or reports the problem.
 */
import { FileSystemError } from "@samsa/env";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { isCompressedBatch } from "../batches/batch-decompression.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { type FoundBatch, findBatchInBlock } from "../reading/header-search.ts";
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

interface BatchHead extends FoundBatch {
  /** The first bytes of the batch, or all of them. They are valid until the next read. */
  readonly head: Buffer;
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
  const found = findIndexedBatch(segment, offset) ?? scanForBatch(segment, offset);
  if (found === undefined) return undefined;
  const { head, position, sizeInBytes, lastOffset } = found;
  if (head.length === sizeInBytes) return { batch: Buffer.from(head), isExtract: false };
  const hasLater = laterOffset >= recordBatch.baseOffset(head, 0) && laterOffset <= lastOffset;
  if (place === 0 || hasLater || isCompressedBatch(head) || !hasOriginalLayout(head)) return undefined;
  return extractRecord(segment, head, position + place, sizeInBytes - place);
}

/** Each of a series of large batches has an entry in the offset index, so only its header needs to be read. */
function findIndexedBatch(segment: LogSegment, offset: number): BatchHead | undefined {
  const position = segment.offsetIndex.lookupAfterGap(offset, block.length);
  const found = position === undefined ? undefined : searchBlock(segment, position, recordBatchHeaderBytes, offset);
  return typeof found === "object" && found.sizeInBytes > block.length ? found : undefined;
}

function scanForBatch(segment: LogSegment, offset: number): BatchHead | undefined {
  let found: BatchHead | number | undefined = segment.offsetIndex.lookup(offset);
  for (let left = blocksMax; left > 0 && typeof found === "number"; left--)
    found = searchBlock(segment, found, block.length, offset);
  return typeof found === "object" ? found : undefined;
}

/** Returns the batch with the offset, or the position at which to continue. */
function searchBlock(
  segment: LogSegment,
  position: number,
  length: number,
  offset: number,
): BatchHead | number | undefined {
  if (position < 0 || position >= segment.sizeInBytes) return undefined;
  const bytes = block.subarray(0, Math.min(length, segment.sizeInBytes - position));
  if (segment.log.now().readNow(bytes, position) < bytes.length) return undefined;
  const found = findBatchInBlock(segment, bytes, position, (_at, _size, lastOffset) => lastOffset >= offset);
  if (Error.isError(found)) return undefined;
  if (typeof found === "number") return found;
  const at = found.position - position;
  if (at > 0 && at + Math.min(found.sizeInBytes, 1024) > bytes.length) return found.position;
  const head = bytes.subarray(at, at + found.sizeInBytes);
  if (recordBatch.magic(head, 0) !== 2 || recordBatch.baseOffset(head, 0) > offset) return undefined;
  return { head, position: found.position, sizeInBytes: found.sizeInBytes, lastOffset: found.lastOffset };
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
