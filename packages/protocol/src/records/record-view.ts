/**
 * Iterates over the records of a batch.
 *
 * Invariants: `forEachRecord` reuses one view for all records; the view and everything it returns refer to the batch's
 * memory (or to its decompressed content), and nothing is copied. Only ProtocolError is thrown, whatever the bytes are;
 * a record's headers are parsed only when they are accessed.
 */
import { decompress } from "#decompression";
import type { Int64 } from "../int64.ts";
import { ProtocolError } from "../protocol-error.ts";
import { cachedAsciiString, cachedStringLengthMax } from "../string-cache.ts";
import {
  compression,
  findBatchEndPosition,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
} from "./record-batch.ts";
import {
  readVarint,
  readVarlong,
  readWideVarlong,
  safeIntegerBaseLimit,
  varintCursor,
  wrappingInt64Sum,
} from "./varint.ts";

export interface RecordHeader {
  readonly key: string;
  readonly value: Buffer | null;
}

export interface Record {
  readonly offset: number;
  /** In milliseconds; the append time if the batch uses LogAppendTime. */
  readonly timestamp: Int64;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

export interface ReadRecordsOptions {
  /** A compressed batch that decompresses to more is rejected. */
  readonly decompressedBytesMax: number;
  /** The records of a compressed batch are valid only until anything else is decompressed. */
  readonly borrow?: boolean;
}

/** Length, attributes, two deltas, two lengths and the header count, with one byte each. */
const recordBytesMin = 7;
const headerBytesMin = 2;
const noBytes = Buffer.alloc(0);

/** A record. Valid only during the callback. */
export class RecordView {
  /** The buffer that contains key, value and headers. */
  bytes: Buffer = noBytes;
  /** The index in the batch, from 0. */
  index = 0;
  offset = 0;
  timestamp: Int64 = 0;
  /** The position after the record's length. */
  start = 0;
  /**
   * The position after the timestamp delta. From here to `end`, the bytes do not depend on the batch's base timestamp.
   */
  offsetDeltaStart = 0;
  keyStart = 0;
  /** -1 for null. */
  keyLength = -1;
  valueStart = 0;
  /** -1 for null. */
  valueLength = -1;
  headerCount = 0;
  headersStart = 0;
  /** The end of the record. */
  end = 0;

  get key(): Buffer | null {
    return this.keyLength < 0 ? null : this.bytes.subarray(this.keyStart, this.keyStart + this.keyLength);
  }

  get value(): Buffer | null {
    return this.valueLength < 0 ? null : this.bytes.subarray(this.valueStart, this.valueStart + this.valueLength);
  }

  /**
   * A header's value length is -1 for null. Throws ProtocolError if the headers do not end exactly at the end of the
   * record.
   */
  forEachHeader(visit: (keyStart: number, keyLength: number, valueStart: number, valueLength: number) => void): void {
    const { bytes, end } = this;
    let at = this.headersStart;
    for (let left = this.headerCount; left > 0; left--) {
      let byte = bytes[at++] as number;
      let keyLength = (byte >>> 1) ^ -(byte & 1);
      if (!(byte < 0x80)) {
        keyLength = readVarint(bytes, at - 1, end);
        at = varintCursor.position;
      }
      const keyStart = at;
      at += keyLength;
      if (keyLength < 0 || at > end) throw this.#malformed("a header's key");
      byte = bytes[at++] as number;
      let valueLength = (byte >>> 1) ^ -(byte & 1);
      if (!(byte < 0x80)) {
        valueLength = readVarint(bytes, at - 1, end);
        at = varintCursor.position;
      }
      const valueStart = at;
      if (valueLength < 0) valueLength = -1;
      else at += valueLength;
      if (at > end) throw this.#malformed("a header's value");
      visit(keyStart, keyLength, valueStart, valueLength);
    }
    if (at !== end) throw this.#malformed("its length");
  }

  get headers(): RecordHeader[] {
    const headers: RecordHeader[] = [];
    const { bytes } = this;
    this.forEachHeader((keyStart, keyLength, valueStart, valueLength) => {
      headers.push({
        key: textAt(bytes, keyStart, keyLength),
        value: valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength),
      });
    });
    return headers;
  }

  #malformed(what: string): ProtocolError {
    return malformedRecordError(this.index, what);
  }
}

function textAt(bytes: Buffer, start: number, length: number): string {
  const short = length <= cachedStringLengthMax ? cachedAsciiString(bytes, start, length) : undefined;
  return short ?? bytes.toString("utf8", start, start + length);
}

export function malformedRecordError(index: number, what: string): ProtocolError {
  return new ProtocolError(`records[${index}]`, `${what} does not match the size of the record or its batch`);
}

/** Decompresses the records of a batch. `borrow` as in `ReadRecordsOptions`. Throws ProtocolError. */
export function decompressRecords(
  b: Buffer,
  at: number,
  end: number,
  decompressedBytesMax: number,
  borrow: boolean,
): Buffer {
  const stored = b.subarray(at + recordBatchHeaderBytes, end);
  return decompress(recordBatch.compression(b, at), stored, { bytesMax: decompressedBytesMax, borrow });
}

/** Returns the batch's record count, after checking it against the size of the records. */
export function readValidatedRecordCount(b: Buffer, at: number, recordsBytes: number): number {
  const count = recordBatch.recordCount(b, at);
  if (count < 0 || count * recordBytesMin > recordsBytes) {
    throw new ProtocolError("recordCount", `invalid count of ${count} records for ${recordsBytes} bytes`);
  }
  return count;
}

/**
 * Visits every record of the batch at `at` with one reused view. Does not check the CRC. Throws ProtocolError if the
 * batch is malformed, possibly after visiting some records; but before visiting any if it cannot be decompressed or is
 * too large.
 */
export function forEachRecord(
  b: Buffer,
  at: number,
  options: ReadRecordsOptions,
  visit: (record: RecordView) => void,
): void {
  const end = findBatchEndPosition(b, at);
  if (recordBatch.recordCount(b, at) === 0) return;
  const isPlain = recordBatch.compression(b, at) === compression.NONE;
  const bytes = isPlain ? b : decompressRecords(b, at, end, options.decompressedBytesMax, options.borrow === true);
  const cursor = { at: isPlain ? at + recordBatchHeaderBytes : 0, index: 0 };
  visitRecords(b, at, bytes, isPlain ? end : bytes.length, cursor, Number.POSITIVE_INFINITY, visit);
}

/** The position of the next record and its index in the batch. */
export interface RecordCursor {
  at: number;
  index: number;
}

/**
 * Visits up to `recordsMax` records between `position`, which is updated, and `end` of `bytes`. Their header is at
 * `batchAt` of `batch`. Returns true after the last record. Throws like `forEachRecord`. This is one long loop for
 * performance: reading one-byte integers inline is several times as fast as a function call for each.
 */
export function visitRecords(
  batch: Buffer,
  batchAt: number,
  bytes: Buffer,
  end: number,
  position: RecordCursor,
  recordsMax: number,
  visit: (record: RecordView) => void,
): boolean {
  const count =
    position.index === 0
      ? readValidatedRecordCount(batch, batchAt, end - position.at)
      : recordBatch.recordCount(batch, batchAt);
  const until = Math.min(count, position.index + recordsMax);
  const baseOffset = recordBatch.baseOffset(batch, batchAt);
  const baseTimestamp = recordBatch.baseTimestamp(batch, batchAt);
  const isLogAppendTime = recordBatch.timestampType(batch, batchAt) === timestampType.LOG_APPEND_TIME;
  const logAppendTime = recordBatch.maxTimestamp(batch, batchAt);
  // If the base timestamp is not a small number, all timestamps are added with bigints.
  const plainBase =
    typeof baseTimestamp === "number" && Math.abs(baseTimestamp) < safeIntegerBaseLimit ? baseTimestamp : Number.NaN;
  const view = new RecordView();
  view.bytes = bytes;
  let at = position.at;
  for (let index = position.index; index < until; index++) {
    let byte = bytes[at] as number;
    let length = (byte >>> 1) ^ -(byte & 1);
    at++;
    if (!(byte < 0x80)) {
      length = readVarint(bytes, at - 1, end);
      at = varintCursor.position;
    }
    if (length < 0 || length > end - at) throw malformedRecordError(index, "its length");
    const recordEnd = at + length;
    const deltaAt = ++at;
    byte = bytes[at++] as number;
    let delta = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      delta = readVarlong(bytes, deltaAt, recordEnd);
      at = varintCursor.position;
    }
    const sum = plainBase + delta;
    if (isLogAppendTime) view.timestamp = logAppendTime;
    else if (sum < safeIntegerBaseLimit && sum > -safeIntegerBaseLimit) view.timestamp = sum;
    else view.timestamp = wrappingInt64Sum(baseTimestamp, readWideVarlong(bytes, deltaAt));
    view.offsetDeltaStart = at;
    byte = bytes[at++] as number;
    let offsetDelta = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      offsetDelta = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    view.index = index;
    view.start = deltaAt - 1;
    view.offset = baseOffset + offsetDelta;
    byte = bytes[at++] as number;
    let keyLength = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      keyLength = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    view.keyStart = at;
    if (keyLength < 0) view.keyLength = -1;
    else {
      view.keyLength = keyLength;
      at += keyLength;
    }
    if (at > recordEnd) throw malformedRecordError(index, "its key");
    byte = bytes[at++] as number;
    let valueLength = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      valueLength = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    view.valueStart = at;
    if (valueLength < 0) view.valueLength = -1;
    else {
      view.valueLength = valueLength;
      at += valueLength;
    }
    if (at > recordEnd) throw malformedRecordError(index, "its value");
    byte = bytes[at++] as number;
    let headerCount = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      headerCount = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    if (at > recordEnd || headerCount < 0 || headerCount * headerBytesMin > recordEnd - at) {
      throw malformedRecordError(index, "its header count");
    }
    if (headerCount === 0 && at !== recordEnd) throw malformedRecordError(index, "its length");
    view.headerCount = headerCount;
    view.headersStart = at;
    view.end = recordEnd;
    at = recordEnd;
    visit(view);
  }
  position.at = at;
  position.index = until;
  if (until < count) return false;
  if (at !== end) throw new ProtocolError("records", `${end - at} unexpected bytes follow the last record`);
  return true;
}

/** Returns all records of the batch at `at` as separate objects, for tests and tools. Throws ProtocolError. */
export function readRecords(b: Buffer, at: number, options: ReadRecordsOptions): Record[] {
  const records: Record[] = [];
  forEachRecord(b, at, options, ({ offset, timestamp, key, value, headers }) => {
    records.push({ offset, timestamp, key, value, headers });
  });
  return records;
}
