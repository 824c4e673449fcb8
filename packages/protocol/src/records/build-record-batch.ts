/**
 * Encodes a record batch (message format v2).
 *
 * Invariants: the size is computed first, so an uncompressed batch is written once, into a buffer of exactly its size;
 * decoding returns the original records. Base timestamp and maximum timestamp are computed from the records unless they
 * are given.
 */
import assert from "node:assert";
import { compress } from "../compression/compression.ts";
import type { Int64 } from "../int64.ts";
import {
  type Compression,
  compression,
  encodeBatchAttributes,
  recordBatch,
  recordBatchHeaderBytes,
  type TimestampType,
  timestampType,
} from "./record-batch.ts";
import type { RecordHeader } from "./record-view.ts";
import { sizeOfVarint, sizeOfVarlong, wrappingInt64Difference, writeVarint, writeVarlong } from "./varint.ts";

export interface RecordToWrite {
  /** In milliseconds; -1 if there is none. */
  readonly timestamp: Int64;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers?: readonly RecordHeader[];
  /** Relative to the batch's base offset. Needed only if the offsets are not 0, 1, 2 … (after compaction). */
  readonly offsetDelta?: number;
}

export interface BatchToWrite {
  readonly records: readonly RecordToWrite[];
  readonly baseOffset?: number;
  /** -1 if no leader has set it yet. */
  readonly partitionLeaderEpoch?: number;
  readonly compression?: Compression;
  /** The level for gzip or zstd; Kafka's default if undefined. */
  readonly compressionLevel?: number;
  readonly timestampType?: TimestampType;
  /** Needed if it differs from that of the records: with LogAppendTime, or if compaction has removed records. */
  readonly maxTimestamp?: Int64;
  /** Needed if compaction has removed the last records, because the batch keeps its last offset. */
  readonly lastOffsetDelta?: number;
  /** Stored in place of the base timestamp, together with its flag (compaction). */
  readonly deleteHorizonMs?: Int64;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
  readonly isControl?: boolean;
}

const none = -1;
/** Up to this size, a loop is faster than a native copy. */
const loopBytesMax = 48;

export function buildRecordBatch(batch: BatchToWrite): Buffer {
  const codec = batch.compression ?? compression.NONE;
  const baseTimestamp = batch.deleteHorizonMs ?? batch.records[0]?.timestamp ?? none;
  const bodySizes = new Array<number>(batch.records.length);
  const recordsBytes = measureRecords(batch.records, baseTimestamp, bodySizes);
  if (codec === compression.NONE) {
    const whole = Buffer.allocUnsafe(recordBatchHeaderBytes + recordsBytes);
    writeRecords(whole, recordBatchHeaderBytes, batch.records, baseTimestamp, bodySizes);
    return withHeader(whole, batch, codec, baseTimestamp);
  }
  const plain = Buffer.allocUnsafe(recordsBytes);
  writeRecords(plain, 0, batch.records, baseTimestamp, bodySizes);
  const compressed = compress(codec, batch.compressionLevel, [plain]);
  const whole = Buffer.allocUnsafe(recordBatchHeaderBytes + compressed.length);
  compressed.copy(whole, recordBatchHeaderBytes);
  return withHeader(whole, batch, codec, baseTimestamp);
}

/** Sets the body size of each record and returns the size of all records. */
function measureRecords(records: readonly RecordToWrite[], baseTimestamp: Int64, bodySizes: number[]): number {
  let total = 0;
  for (let index = 0; index < records.length; index++) {
    const record = records[index] as RecordToWrite;
    const size =
      1 +
      sizeOfVarlong(wrappingInt64Difference(record.timestamp, baseTimestamp)) +
      sizeOfVarint(record.offsetDelta ?? index) +
      measureBytes(record.key) +
      measureBytes(record.value) +
      measureHeaders(record.headers);
    bodySizes[index] = size;
    total += sizeOfVarint(size) + size;
  }
  return total;
}

function measureBytes(bytes: Buffer | null): number {
  return bytes === null ? 1 : sizeOfVarint(bytes.length) + bytes.length;
}

function measureHeaders(headers: readonly RecordHeader[] | undefined): number {
  if (headers === undefined) return 1;
  let size = sizeOfVarint(headers.length);
  for (const header of headers) {
    const keyLength = utf8Bytes(header.key);
    size += sizeOfVarint(keyLength) + keyLength + measureBytes(header.value);
  }
  return size;
}

function writeRecords(
  b: Buffer,
  start: number,
  records: readonly RecordToWrite[],
  baseTimestamp: Int64,
  bodySizes: readonly number[],
): void {
  let at = start;
  for (let index = 0; index < records.length; index++) {
    const record = records[index] as RecordToWrite;
    at = writeVarint(b, at, bodySizes[index] as number);
    b[at++] = 0;
    at = writeVarlong(b, at, wrappingInt64Difference(record.timestamp, baseTimestamp));
    at = writeVarint(b, at, record.offsetDelta ?? index);
    at = writeBytes(b, at, record.key);
    at = writeBytes(b, at, record.value);
    at = writeHeaders(b, at, record.headers);
  }
  assert(at === b.length, "the record batch does not have the computed size");
}

function writeBytes(b: Buffer, at: number, bytes: Buffer | null): number {
  if (bytes === null) return writeVarint(b, at, -1);
  const length = bytes.length;
  const to = writeVarint(b, at, length);
  if (length > loopBytesMax) b.set(bytes, to);
  else for (let index = 0; index < length; index++) b[to + index] = bytes[index] as number;
  return to + length;
}

function writeHeaders(b: Buffer, start: number, headers: readonly RecordHeader[] | undefined): number {
  if (headers === undefined) return writeVarint(b, start, 0);
  let at = writeVarint(b, start, headers.length);
  for (const header of headers) {
    at = writeText(b, at, header.key);
    at = writeBytes(b, at, header.value);
  }
  return at;
}

function writeText(b: Buffer, at: number, text: string): number {
  const bytes = utf8Bytes(text);
  const to = writeVarint(b, at, bytes);
  if (bytes === text.length && bytes <= loopBytesMax) {
    for (let index = 0; index < bytes; index++) b[to + index] = text.charCodeAt(index);
  } else b.write(text, to);
  return to + bytes;
}

/** Returns the length in UTF-8. It equals the string's length only if that is ASCII. */
function utf8Bytes(text: string): number {
  if (text.length > loopBytesMax) return Buffer.byteLength(text);
  for (let index = 0; index < text.length; index++) if (text.charCodeAt(index) >= 0x80) return Buffer.byteLength(text);
  return text.length;
}

function withHeader(whole: Buffer, batch: BatchToWrite, codec: Compression, baseTimestamp: Int64): Buffer {
  const { records } = batch;
  recordBatch.setBaseOffset(whole, 0, batch.baseOffset ?? 0);
  recordBatch.setSizeInBytes(whole, 0, whole.length);
  recordBatch.setPartitionLeaderEpoch(whole, 0, batch.partitionLeaderEpoch ?? none);
  recordBatch.setMagic(whole, 0);
  const attributes = encodeBatchAttributes({
    compression: codec,
    timestampType: batch.timestampType ?? timestampType.CREATE_TIME,
    isTransactional: batch.isTransactional === true,
    isControl: batch.isControl === true,
    hasDeleteHorizon: batch.deleteHorizonMs !== undefined,
  });
  recordBatch.setAttributes(whole, 0, attributes);
  recordBatch.setLastOffsetDelta(whole, 0, batch.lastOffsetDelta ?? lastOffsetDeltaOf(records));
  recordBatch.setBaseTimestamp(whole, 0, baseTimestamp);
  recordBatch.setMaxTimestamp(whole, 0, batch.maxTimestamp ?? maxTimestampOf(records));
  recordBatch.setProducerId(whole, 0, batch.producerId ?? none);
  recordBatch.setProducerEpoch(whole, 0, batch.producerEpoch ?? none);
  recordBatch.setBaseSequence(whole, 0, batch.baseSequence ?? none);
  recordBatch.setRecordCount(whole, 0, records.length);
  recordBatch.setCrc(whole, 0, recordBatch.computeCrc(whole, 0));
  return whole;
}

function lastOffsetDeltaOf(records: readonly RecordToWrite[]): number {
  return records.at(-1)?.offsetDelta ?? records.length - 1;
}

function maxTimestampOf(records: readonly RecordToWrite[]): Int64 {
  let max: Int64 = none;
  for (const record of records) if (record.timestamp > max) max = record.timestamp;
  return max;
}
