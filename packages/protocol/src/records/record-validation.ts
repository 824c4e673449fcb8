/**
 * Validates the records of a client's batch by their lengths, without creating an object for each; all at once or in
 * steps.
 *
 * Invariants: invalid bytes never cause an exception; `validateRecords` reuses one result object. A missing key is reported
 * only if there is no worse error, because Kafka collects the errors of single records only for well-formed batches.
 * Timestamps are signed 64-bit values: deltas are compared as numbers while that is exact; otherwise the timestamps are
 * read again as bigints.
 */

import { DecompressedSizeError } from "../compression/decompression-errors.ts";
import type { Int64 } from "../int64.ts";
import { ProtocolError } from "../protocol-error.ts";
import {
  compression,
  findBatchEndPosition,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
} from "./record-batch.ts";
import { decompressRecords, malformedRecordError, readValidatedRecordCount } from "./record-view.ts";
import {
  readVarint,
  readVarlong,
  readWideVarlong,
  safeIntegerBaseLimit,
  varintCursor,
  wrappingInt64Sum,
} from "./varint.ts";

export interface RecordValidationOptions {
  /** A compressed batch that decompresses to more is rejected. */
  readonly decompressedBytesMax: number;
  /** The topic is compacted, so every record must have a key. */
  readonly requireKeys: boolean;
}

export interface RecordValidationResult {
  readonly ok: boolean;
  /**
   * `compression`: the codec is unknown, or its data is malformed. `too-large`: the decompressed size exceeds the
   * limit. `malformed`: lengths, counts or integers are inconsistent. `offsets`: the deltas are not 0, 1, 2 … up to the
   * header's last one. `null-key`: see `requireKeys`.
   */
  readonly error: "compression" | "too-large" | "malformed" | "offsets" | "null-key" | undefined;
  /** Describes the error for logs and error messages; "" if there is none. */
  readonly message: string;
  readonly recordCount: number;
  /**
   * The first record with a wrong offset or without a key; -1 if the error concerns the whole batch (`message` contains
   * the index of a malformed record).
   */
  readonly firstBadIndex: number;
  /** The lowest timestamp, ignoring -1 (none); -1 if there is no other. */
  readonly minTimestamp: Int64;
  /** -1 if there is no higher timestamp. */
  readonly maxTimestamp: Int64;
  /** The offset delta of the first record with the maximum timestamp; -1 if there is none. */
  readonly offsetDeltaOfMaxTimestamp: number;
  /** The decompressed size of the records. */
  readonly recordsBytes: number;
  /** The size of the largest record, without its length field. */
  readonly largestRecordBytes: number;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

const noTimestamp = -1;
const headerBytesMin = 2;

/** Validates the batch at `at`. Does not check the CRC. The result is valid until the next call. */
export function validateRecords(b: Buffer, at: number, options: RecordValidationOptions): RecordValidationResult {
  let kind: RecordValidationResult["error"] = "malformed";
  try {
    const end = findBatchEndPosition(b, at);
    kind = "compression";
    if (recordBatch.compression(b, at) === compression.NONE) {
      wholeWalk.begin(b, at, b, at + recordBatchHeaderBytes, end, options.requireKeys);
    } else {
      const bytes = decompressRecords(b, at, end, options.decompressedBytesMax, true);
      wholeWalk.begin(b, at, bytes, 0, bytes.length, options.requireKeys);
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    wholeWalk.refuse(error instanceof DecompressedSizeError ? "too-large" : kind, error.message);
    return wholeWalk.result;
  }
  wholeWalk.step(Number.POSITIVE_INFINITY);
  const { result } = wholeWalk;
  wholeWalk.forget();
  return result;
}

const nothing: Buffer = Buffer.alloc(0);

/**
 * A validation in steps, one at a time. The bytes must not change between `begin` and the end of the last step. Each
 * step processes a number of records; headers count like records, so a record with very many headers takes several
 * steps.
 */
export class IncrementalRecordValidator {
  readonly #walk: Mutable<RecordValidationResult> = {
    ok: true,
    error: undefined,
    message: "",
    recordCount: 0,
    firstBadIndex: -1,
    minTimestamp: noTimestamp,
    maxTimestamp: noTimestamp,
    offsetDeltaOfMaxTimestamp: -1,
    recordsBytes: 0,
    largestRecordBytes: 0,
  };
  #batch = nothing;
  #batchAt = 0;
  #requireKeys = false;
  #baseTimestamp: Int64 = 0;
  /** Whether the base timestamp plus a record's delta can be computed exactly with numbers. */
  #isPlainBase = true;
  readonly #found = new Findings();
  /** The second pass, for timestamps that need bigints. */
  #wide: WideTimestamps | undefined;

  /** Valid after the last step, until the next `begin`. */
  get result(): RecordValidationResult {
    return this.#walk;
  }

  /** The records are between `start` and `end` of `bytes`; their batch header is at `batchAt` of `b`. */
  begin(b: Buffer, batchAt: number, bytes: Buffer, start: number, end: number, requireKeys: boolean): void {
    const walk = this.#walk;
    walk.ok = true;
    walk.error = undefined;
    walk.message = "";
    walk.recordCount = 0;
    walk.firstBadIndex = -1;
    walk.recordsBytes = end - start;
    walk.largestRecordBytes = 0;
    this.#batch = b;
    this.#batchAt = batchAt;
    this.#requireKeys = requireKeys;
    this.#wide = undefined;
    this.#found.begin(bytes, start, end);
  }

  /** Returns true after the last step. */
  step(recordsMax: number): boolean {
    try {
      return this.#step(recordsMax);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail("malformed", error.message, -1);
      return true;
    }
  }

  /** Sets the result for a batch whose records cannot be read. */
  refuse(error: RecordValidationResult["error"], message: string): void {
    this.begin(nothing, 0, nothing, 0, 0, false);
    this.#fail(error, message, -1);
  }

  /** Drops the references to the buffers. */
  forget(): void {
    this.#batch = nothing;
    this.#found.begin(nothing, 0, 0);
    this.#wide = undefined;
  }

  #fail(error: RecordValidationResult["error"], message: string, index: number): void {
    this.#walk.ok = false;
    this.#walk.error = error;
    this.#walk.message = message;
    this.#walk.firstBadIndex = index;
  }

  #step(recordsMax: number): boolean {
    const found = this.#found;
    if (this.#wide === undefined) {
      if (!found.isBegun) this.#readHeader();
      if (!walkLengths(found, recordsMax)) return false;
      if (this.#setPlainTimestamps()) {
        this.#conclude();
        return true;
      }
      this.#wide = new WideTimestamps(found, this.#baseTimestamp);
      if (recordsMax !== Number.POSITIVE_INFINITY) return false;
    }
    const wide = this.#wide;
    if (!wide.step(recordsMax)) return false;
    this.#setTimestamps(wide.min ?? noTimestamp, wide.max, wide.indexOfMax);
    this.#conclude();
    return true;
  }

  #readHeader(): void {
    const found = this.#found;
    const count = readValidatedRecordCount(this.#batch, this.#batchAt, found.end - found.at);
    const base = recordBatch.baseTimestamp(this.#batch, this.#batchAt);
    this.#baseTimestamp = base;
    this.#isPlainBase = typeof base === "number" && Math.abs(base) < safeIntegerBaseLimit;
    this.#walk.recordCount = count;
    found.count = count;
    found.noTimestampDelta = typeof base === "number" && this.#isPlainBase ? noTimestamp - base : Number.NaN;
    found.isBegun = true;
  }

  /** Returns false if the timestamps cannot be computed with numbers. */
  #setPlainTimestamps(): boolean {
    const found = this.#found;
    const base = this.#baseTimestamp;
    if (recordBatch.timestampType(this.#batch, this.#batchAt) === timestampType.LOG_APPEND_TIME) {
      const time = recordBatch.maxTimestamp(this.#batch, this.#batchAt);
      this.#setTimestamps(time, time, 0);
    } else if (typeof base !== "number" || !this.#isPlainBase || found.hasWideDelta) {
      return false;
    } else if (found.indexOfMax < 0) {
      this.#setTimestamps(noTimestamp, noTimestamp, -1);
    } else {
      this.#setTimestamps(base + found.minTimestampDelta, base + found.maxTimestampDelta, found.indexOfMax);
    }
    return true;
  }

  #setTimestamps(min: Int64, max: Int64, indexOfMax: number): void {
    const walk = this.#walk;
    walk.minTimestamp = min;
    walk.maxTimestamp = max > noTimestamp ? max : noTimestamp;
    walk.offsetDeltaOfMaxTimestamp = max > noTimestamp ? indexOfMax : -1;
  }

  #conclude(): void {
    const { firstWrongOffset, firstNullKey, count } = this.#found;
    this.#walk.largestRecordBytes = this.#found.largestRecordBytes;
    const lastOffsetDelta = recordBatch.lastOffsetDelta(this.#batch, this.#batchAt);
    if (firstWrongOffset >= 0) {
      this.#fail("offsets", `records[${firstWrongOffset}]: its offset delta is not consecutive`, firstWrongOffset);
    } else if (lastOffsetDelta !== count - 1) {
      this.#fail(
        "offsets",
        `the count of ${count} records does not match the last offset delta ${lastOffsetDelta}`,
        -1,
      );
    } else if (this.#requireKeys && firstNullKey >= 0) {
      this.#fail("null-key", `records[${firstNullKey}]: has no key`, firstNullKey);
    }
  }
}

/** The state and the results of `walkLengths`. */
class Findings {
  bytes = nothing;
  start = 0;
  end = 0;
  isBegun = false;
  count = 0;
  noTimestampDelta = 0;
  at = 0;
  index = 0;
  /** For the record at `index`: the number of headers that are not parsed yet, and the end of the record. */
  headersLeft = 0;
  recordEnd = 0;
  largestRecordBytes = 0;
  firstNullKey = -1;
  firstWrongOffset = -1;
  /** Ignores `noTimestampDelta`. */
  minTimestampDelta = Number.POSITIVE_INFINITY;
  maxTimestampDelta = Number.NEGATIVE_INFINITY;
  indexOfMax = -1;
  /** At least one delta is too long for a number. */
  hasWideDelta = false;

  begin(bytes: Buffer, start: number, end: number): void {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    this.isBegun = false;
    this.at = start;
    this.index = 0;
    this.headersLeft = 0;
    this.largestRecordBytes = 0;
    this.firstNullKey = -1;
    this.firstWrongOffset = -1;
    this.minTimestampDelta = Number.POSITIVE_INFINITY;
    this.maxTimestampDelta = Number.NEGATIVE_INFINITY;
    this.indexOfMax = -1;
    this.hasWideDelta = false;
  }
}

/**
 * Parses up to `recordsMax` further records and updates `found`. Returns true after the last record. Throws
 * ProtocolError at the first record with inconsistent lengths. This is one long loop for performance, because every
 * produced record passes through it, and short integers are read inline. Lengths that are too large are detected at
 * the end of the record, because positions only increase.
 */
function walkLengths(found: Findings, recordsMax: number): boolean {
  const { bytes, end, count, noTimestampDelta } = found;
  if (found.headersLeft > 0 && !walkHeadersLeft(found, recordsMax)) return false;
  let { at, index, firstNullKey, firstWrongOffset, indexOfMax, hasWideDelta } = found;
  let minDelta = found.minTimestampDelta;
  let maxDelta = found.maxTimestampDelta;
  let until = Math.min(count, index + recordsMax);
  let headersSeen = 0;
  for (; index < until; index++) {
    let byte = bytes[at++] as number;
    let length = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      const second = bytes[at] as number;
      length = second < 0x80 ? twoByteVarint(byte, second) : readVarint(bytes, at - 1, end);
      at = second < 0x80 ? at + 1 : varintCursor.position;
    }
    if (length < 0 || length > end - at) throw malformedRecordError(index, "its length");
    if (length > found.largestRecordBytes) found.largestRecordBytes = length;
    const recordEnd = at + length;
    at++;
    byte = bytes[at++] as number;
    let delta = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      delta = readVarlong(bytes, at - 1, recordEnd);
      at = varintCursor.position;
      if (!(delta < safeIntegerBaseLimit && delta > -safeIntegerBaseLimit)) hasWideDelta = true;
    }
    if (delta !== noTimestampDelta) {
      if (delta > maxDelta) {
        maxDelta = delta;
        indexOfMax = index;
      }
      if (delta < minDelta) minDelta = delta;
    }
    byte = bytes[at++] as number;
    let offsetDelta = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      const second = bytes[at] as number;
      offsetDelta = second < 0x80 ? twoByteVarint(byte, second) : readVarint(bytes, at - 1, recordEnd);
      at = second < 0x80 ? at + 1 : varintCursor.position;
    }
    if (offsetDelta !== index && firstWrongOffset < 0) firstWrongOffset = index;
    byte = bytes[at++] as number;
    length = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      const second = bytes[at] as number;
      length = second < 0x80 ? twoByteVarint(byte, second) : readVarint(bytes, at - 1, recordEnd);
      at = second < 0x80 ? at + 1 : varintCursor.position;
    }
    if (length >= 0) at += length;
    else if (firstNullKey < 0) firstNullKey = index;
    byte = bytes[at++] as number;
    length = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      const second = bytes[at] as number;
      length = second < 0x80 ? twoByteVarint(byte, second) : readVarint(bytes, at - 1, recordEnd);
      at = second < 0x80 ? at + 1 : varintCursor.position;
    }
    if (length > 0) at += length;
    byte = bytes[at++] as number;
    let headerCount = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      headerCount = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    if (headerCount !== 0) {
      if (headerCount < 0 || headerCount * headerBytesMin > recordEnd - at) {
        throw malformedRecordError(index, "its header count");
      }
      const looked = Math.min(headerCount, recordsMax);
      at = walkHeaders(bytes, at, recordEnd, looked, index);
      headersSeen += looked;
      if (headersSeen >= recordsMax) until = index + 1;
      if (looked < headerCount) {
        found.headersLeft = headerCount - looked;
        found.recordEnd = recordEnd;
        break;
      }
    }
    if (at !== recordEnd) throw malformedRecordError(index, "its length");
  }
  found.at = at;
  found.index = index;
  found.firstNullKey = firstNullKey;
  found.firstWrongOffset = firstWrongOffset;
  found.minTimestampDelta = minDelta;
  found.maxTimestampDelta = maxDelta;
  found.indexOfMax = indexOfMax;
  found.hasWideDelta = hasWideDelta;
  if (index < count) return false;
  if (at !== end) throw new ProtocolError("records", `${end - at} unexpected bytes follow the last record`);
  return true;
}

function twoByteVarint(first: number, second: number): number {
  return (((first & 0x7f) | (second << 7)) >>> 1) ^ -(first & 1);
}

/** Parses the remaining headers of a record with more of them than fit into one step. */
function walkHeadersLeft(found: Findings, headersMax: number): boolean {
  const looked = Math.min(found.headersLeft, headersMax);
  found.at = walkHeaders(found.bytes, found.at, found.recordEnd, looked, found.index);
  found.headersLeft -= looked;
  if (found.headersLeft > 0) return false;
  if (found.at !== found.recordEnd) throw malformedRecordError(found.index, "its length");
  found.index++;
  return true;
}

function walkHeaders(bytes: Buffer, start: number, recordEnd: number, headerCount: number, index: number): number {
  let at = start;
  for (let left = headerCount; left > 0; left--) {
    let byte = bytes[at++] as number;
    let length = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      length = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    if (length < 0) throw malformedRecordError(index, "a header's key");
    at += length;
    byte = bytes[at++] as number;
    length = (byte >>> 1) ^ -(byte & 1);
    if (!(byte < 0x80)) {
      length = readVarint(bytes, at - 1, recordEnd);
      at = varintCursor.position;
    }
    if (length > 0) at += length;
    if (at > recordEnd) throw malformedRecordError(index, "a header");
  }
  return at;
}

/** Computes exact timestamps for records whose lengths are already validated. */
class WideTimestamps {
  min: Int64 | undefined;
  max: Int64 = noTimestamp;
  indexOfMax = -1;
  readonly #found: Findings;
  readonly #baseTimestamp: Int64;
  #index = 0;
  #at: number;

  constructor(found: Findings, baseTimestamp: Int64) {
    this.#found = found;
    this.#baseTimestamp = baseTimestamp;
    this.#at = found.start;
  }

  /** Returns true after the last step. */
  step(recordsMax: number): boolean {
    const { bytes, end, count } = this.#found;
    const until = Math.min(count, this.#index + recordsMax);
    let at = this.#at;
    for (let index = this.#index; index < until; index++) {
      const length = readVarint(bytes, at, end);
      at = varintCursor.position;
      const timestamp = wrappingInt64Sum(this.#baseTimestamp, readWideVarlong(bytes, at + 1));
      if (timestamp > this.max) {
        this.max = timestamp;
        this.indexOfMax = index;
      }
      if (timestamp !== noTimestamp && (this.min === undefined || timestamp < this.min)) this.min = timestamp;
      at += length;
    }
    this.#at = at;
    this.#index = until;
    return until === count;
  }
}

/** Shared by all validations that run synchronously. */
const wholeWalk = new IncrementalRecordValidator();
