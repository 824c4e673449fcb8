/**
 * Validates a batch before the leader assigns its offsets, in Kafka's order: frame and magic, base offset, size, CRC,
 * the consistency of the header, then every record's lengths (compressed batches are decompressed for that). An
 * accepted batch is changed in place: base offset and leader epoch, and if necessary timestamp type, largest timestamp
 * and CRC. A batch that would block the event loop is left to large-batch-validation.ts.
 *
 * Invariants: a rejected batch is unchanged; an append is exactly one batch, as Kafka requires since message format v2;
 * at most `syncContentBytesMax` are decompressed here, and only once.
 */

import { errorCode, type Int64, ProtocolError } from "@samsa/protocol";
import {
  type Compression,
  compress,
  compression,
  DecompressedSizeError,
  decompress,
  IncrementalRecordValidator,
  type RecordValidationResult,
  type RecordView,
  recordBatch,
  recordBatchHeaderBytes,
  recordBatchOverheadBytes,
  timestampType,
  visitRecords,
} from "@samsa/protocol/records";
import {
  declaredContentBytes,
  decompressionMs,
  isCompressedBatch,
  syncBatchRecordsMax,
  syncContentBytesMax,
  syncConversionBytesMax,
  wouldDecompressionBlock,
} from "../batches/batch-decompression.ts";
import type { BatchKeys } from "../keys/batch-keys.ts";
import type { KeySeed } from "../keys/key-hash.ts";
import { KeyValidation } from "../keys/key-validation.ts";
import type { LogConfig } from "../log-config.ts";
import type { AppendOrigin, RecordError } from "../partition-log-api.ts";
import type { BatchSummary } from "../threads/batch-program.ts";

/** The most record errors that are returned for a batch; Kafka returns all. */
const recordErrorsMax = 100;
/** The most headers that are parsed at once. Their number is not known before the batch is decompressed. */
const syncHeadersMax = 128 * 1024;

const magicAt = 16;
/** The smallest valid size field of any format: Kafka treats anything smaller as corrupt. */
const sizeFieldMin = 14;

export interface AppendValidationContext {
  readonly topic: string;
  readonly partition: number;
  readonly config: LogConfig;
  readonly origin: AppendOrigin;
  readonly leaderEpoch: number;
  /** The offset that the batch's first record will get. */
  readonly baseOffset: number;
  readonly nowMs: number;
  /** See `Clock.realNowMs`. Timestamps up to this time are not in the future. */
  readonly realNowMs?: number | undefined;
  /** `spend` is called for everything that is decompressed. */
  readonly turns: { spend(inflatedBytes: number, ms: number): void };
  /** The seed of the partition's key index, if the partition has an index. */
  readonly keySeed?: KeySeed | undefined;
}

export interface ValidBatch {
  readonly valid: true;
  /** The batch with its offsets: the request's own buffer, or a new one if the codec had to change. */
  readonly bytes: Buffer;
  readonly isConverted: boolean;
  readonly lastOffset: number;
  readonly maxTimestamp: Int64;
  /** -1 unless the topic's timestamps are LogAppendTime. */
  readonly logAppendTimeMs: number;
  readonly keys: BatchKeys | undefined;
}

export interface InvalidBatch {
  readonly valid: false;
  readonly error: number;
  /** Returned to the client. As in Kafka, only record errors have one. */
  readonly errorMessage: string | null;
  readonly recordErrors: readonly RecordError[];
}

/** A batch with a valid frame and header whose records have not been validated yet. */
export interface UnvalidatedLargeBatch {
  readonly valid: undefined;
  readonly framed: Buffer;
}

type RecordFindings = Pick<RecordValidationResult, "ok" | "largestRecordBytes" | "minTimestamp" | "maxTimestamp">;

/** With a worker thread's `summary` of the batch, the CRC and the records are not read again. */
export function validateAppend(
  records: Buffer,
  context: AppendValidationContext,
  summary?: BatchSummary,
): ValidBatch | InvalidBatch | UnvalidatedLargeBatch {
  const framed = frameOf(records);
  if (typeof framed !== "object") return invalidBatchResult(framed);
  const problem = headerProblem(framed, context, summary !== undefined);
  if (problem !== 0) return invalidBatchResult(problem);
  if (summary !== undefined) {
    const { hasAllKeys, largestRecordBytes, minTimestamp, maxTimestamp } = summary;
    const found = { ok: hasAllKeys || !requiresRecordKeys(context), largestRecordBytes, minTimestamp, maxTimestamp };
    const needsRecords =
      mayHaveInvalidRecords(framed, found, context) || targetCompression(framed, context.config) !== undefined;
    return needsRecords ? { valid: undefined, framed } : finishBatchValidation(framed, undefined, found, context);
  }
  if (isLong(framed, context.config)) return { valid: undefined, framed };
  try {
    return validateAtOnce(framed, context) ?? { valid: undefined, framed };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    spend(context, framed, syncContentBytesMax(framed));
    if (error instanceof DecompressedSizeError) return { valid: undefined, framed };
    return invalidBatchResult(errorCode.INVALID_RECORD);
  } finally {
    walker.forget();
  }
}

const walker = new IncrementalRecordValidator();

/** Returns undefined if the records need more than one step. Throws ProtocolError if they cannot be decompressed. */
function validateAtOnce(b: Buffer, context: AppendValidationContext): ValidBatch | InvalidBatch | undefined {
  const bytes = isCompressedBatch(b) ? decompressAtOnce(b, context) : b;
  const start = bytes === b ? recordBatchHeaderBytes : 0;
  walker.begin(b, 0, bytes, start, bytes.length, requiresRecordKeys(context));
  // A header has at least two bytes.
  if (!walker.step(bytes.length <= 2 * syncHeadersMax ? Number.POSITIVE_INFINITY : syncHeadersMax)) return undefined;
  const walk = walker.result;
  if (!walk.ok && walk.error !== "null-key") return invalidBatchResult(errorCode.INVALID_RECORD);
  if (mayHaveInvalidRecords(b, walk, context)) {
    const errors = new RecordErrorCollector(b, context);
    visitRecords(b, 0, bytes, bytes.length, { at: start, index: 0 }, walk.recordCount, errors.visit.bind(errors));
    const rejection = errors.rejection();
    if (rejection !== undefined) return rejection;
  }
  const keyed = context.config.keyIndex === "off" ? undefined : new KeyValidation(b, context);
  if (keyed !== undefined)
    visitRecords(b, 0, bytes, bytes.length, { at: start, index: 0 }, walk.recordCount, keyed.visit);
  if (keyed?.rejection !== undefined) return keyed.rejection;
  const target = targetCompression(b, context.config);
  if (target === undefined) return finishBatchValidation(b, undefined, walk, context, keyed?.keys);
  if (walk.recordsBytes > syncConversionBytesMax(b)) return undefined;
  const converted = compress(target, configuredCompressionLevel(target, context.config), [bytes.subarray(start)]);
  return finishBatchValidation(b, rebuildBatchWithCodec(b, target, converted), walk, context, keyed?.keys);
}

/** The result is valid until anything else is decompressed. */
function decompressAtOnce(b: Buffer, context: AppendValidationContext): Buffer {
  const options = { bytesMax: syncContentBytesMax(b), borrow: true };
  const content = decompress(recordBatch.compression(b, 0), b.subarray(recordBatchHeaderBytes), options);
  spend(context, b, content.length);
  return content;
}

/** Estimates the time from the size: reading the clock for each batch would cost more than the smallest ones do. */
function spend({ turns }: AppendValidationContext, b: Buffer, contentBytes: number): void {
  turns.spend(contentBytes, decompressionMs(b, contentBytes));
}

function isLong(b: Buffer, config: LogConfig): boolean {
  if (recordBatch.recordCount(b, 0) > syncBatchRecordsMax || wouldDecompressionBlock(b)) return true;
  return targetCompression(b, config) !== undefined && declaredContentBytes(b) > syncConversionBytesMax(b);
}

export function requiresRecordKeys({ origin, config }: AppendValidationContext): boolean {
  return origin === "client" && config.cleanupCompact;
}

/** Returns the single whole batch in `records`, without an incomplete one after it, or an error code. */
function frameOf(records: Buffer): Buffer | number {
  const end = endOfFrame(records, 0);
  if (end <= 0) return end === 0 ? errorCode.INVALID_RECORD : errorCode.CORRUPT_MESSAGE;
  if (recordBatch.magic(records, 0) !== 2) return errorCode.INVALID_RECORD;
  if (end < recordBatchHeaderBytes) return errorCode.CORRUPT_MESSAGE;
  if (end === records.length) return records;
  const next = endOfFrame(records, end);
  if (next < 0) return errorCode.CORRUPT_MESSAGE;
  return next > 0 ? errorCode.INVALID_RECORD : records.subarray(0, end);
}

/** Returns the end of the entry at `at`; 0 if it is incomplete, -1 if it is corrupt. */
function endOfFrame(b: Buffer, at: number): number {
  if (b.length - at < recordBatchOverheadBytes) return 0;
  const sizeInBytes = recordBatch.sizeInBytes(b, at);
  if (sizeInBytes < recordBatchOverheadBytes + sizeFieldMin) return -1;
  if (b.length - at <= magicAt) return 0;
  const magic = recordBatch.magic(b, at);
  if (magic < 0 || magic > 2) return -1;
  return sizeInBytes > b.length - at ? 0 : at + sizeInBytes;
}

/** Returns an error code; 0 if the header is valid. */
function headerProblem(b: Buffer, { config, origin }: AppendValidationContext, isCrcChecked: boolean): number {
  const isClient = origin === "client";
  if (isClient && (b.readInt32BE(0) !== 0 || b.readInt32BE(4) !== 0)) return errorCode.INVALID_RECORD;
  if (b.length > config.maxMessageBytes) return errorCode.MESSAGE_TOO_LARGE;
  if (!isCrcChecked && !recordBatch.isCrcValid(b, 0)) return errorCode.CORRUPT_MESSAGE;
  if (isClient) {
    const count = recordBatch.recordCount(b, 0);
    if (count <= 0 || recordBatch.lastOffsetDelta(b, 0) !== count - 1) return errorCode.INVALID_RECORD;
    if (recordBatch.isControl(b, 0)) return errorCode.INVALID_RECORD;
    if (isIdempotentBatch(b) && recordBatch.baseSequence(b, 0) < 0) return errorCode.INVALID_RECORD;
  }
  return hasSafeProducerId(b) ? 0 : errorCode.INVALID_RECORD;
}

/** Returns whether the batch has a producer id. */
export function isIdempotentBatch(b: Buffer): boolean {
  return hasSafeProducerId(b) && recordBatch.producerId(b, 0) >= 0;
}

/** Producer ids are assigned sequentially from 0, so one beyond 2^53 is invalid. */
function hasSafeProducerId(b: Buffer): boolean {
  try {
    recordBatch.producerId(b, 0);
    return true;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

/**
 * Returns whether single records may be invalid (missing keys on compacted topics, timestamps out of range). Only then
 * are the records checked one by one.
 */
export function mayHaveInvalidRecords(b: Buffer, walk: RecordFindings, context: AppendValidationContext): boolean {
  if (context.origin !== "client") return false;
  const { config, nowMs } = context;
  if (isCompressedBatch(b) && walk.largestRecordBytes > config.maxDecompressedMessageBytes) return true;
  const isCreateTime = config.messageTimestampType === "CreateTime";
  if (!isCreateTime) return !walk.ok || recordBatch.timestampType(b, 0) === timestampType.LOG_APPEND_TIME;
  const earliest = nowMs - config.messageTimestampBeforeMaxMs;
  const latest = latestValidTimestamp(context);
  return !walk.ok || isBefore(walk.minTimestamp, earliest) || walk.maxTimestamp > latest;
}

function latestValidTimestamp({ config, nowMs, realNowMs = nowMs }: AppendValidationContext): number {
  return Math.max(nowMs, realNowMs) + config.messageTimestampAfterMaxMs;
}

/** Collects the errors of individual records. */
export class RecordErrorCollector {
  readonly #context: AppendValidationContext;
  readonly #earliest: number;
  readonly #latest: number;
  readonly #isCreateTime: boolean;
  readonly #claimsAppendTime: boolean;
  readonly #recordBytesMax: number;
  readonly #errors: RecordError[] = [];
  #hasWrongTimestamp = false;
  /** A decompressed record exceeds the topic's limit. */
  #isTooLong = false;

  constructor(b: Buffer, context: AppendValidationContext) {
    const { config, nowMs } = context;
    this.#context = context;
    this.#earliest = nowMs - config.messageTimestampBeforeMaxMs;
    this.#latest = latestValidTimestamp(context);
    this.#isCreateTime = config.messageTimestampType === "CreateTime";
    this.#recordBytesMax = isCompressedBatch(b) ? config.maxDecompressedMessageBytes : Number.POSITIVE_INFINITY;
    this.#claimsAppendTime = recordBatch.timestampType(b, 0) === timestampType.LOG_APPEND_TIME;
  }

  /**
   * Whether the result can no longer change. A wrong timestamp determines the batch's error code, even in a record
   * beyond `recordErrorsMax`.
   */
  get areEnough(): boolean {
    return this.#errors.length >= recordErrorsMax && this.#hasWrongTimestamp;
  }

  visit(record: RecordView): void {
    const { config, topic, partition } = this.#context;
    this.#isTooLong ||= record.end - record.start > this.#recordBytesMax;
    const isKeyMissing = config.cleanupCompact && record.keyLength < 0;
    if (!isKeyMissing && !this.#isTimestampWrong(record)) return;
    this.#hasWrongTimestamp ||= !isKeyMissing;
    if (this.#errors.length >= recordErrorsMax) return;
    const message = isKeyMissing
      ? `Compacted topic cannot accept message without key in topic partition ${topic}-${partition}`
      : this.#timestampProblem(record);
    this.#errors.push({ batchIndex: record.index, message });
  }

  #isTimestampWrong({ timestamp }: RecordView): boolean {
    if (!this.#isCreateTime || timestamp === -1) return this.#claimsAppendTime;
    return timestamp < this.#earliest || timestamp > this.#latest;
  }

  #timestampProblem({ timestamp, offset }: RecordView): string {
    if (!this.#isCreateTime || timestamp === -1) return "Producer should not set timestamp type to LogAppendTime.";
    const { config, nowMs } = this.#context;
    return (
      `Timestamp ${timestamp} of message with offset ${offset} is out of range. ` +
      `The timestamp should be within [${shownBound(nowMs, -config.messageTimestampBeforeMaxMs)}, ` +
      `${shownBound(nowMs, config.messageTimestampAfterMaxMs)}]`
    );
  }

  /** Returns undefined if no record was rejected. */
  rejection(): InvalidBatch | undefined {
    if (this.#isTooLong) return invalidBatchResult(errorCode.INVALID_RECORD);
    if (this.#errors.length === 0) return undefined;
    const [error, errorMessage] = this.#hasWrongTimestamp
      ? [errorCode.INVALID_TIMESTAMP, "One or more records have been rejected due to invalid timestamp"]
      : [errorCode.INVALID_RECORD, summaryOf(this.#errors)];
    return { valid: false, error, errorMessage, recordErrors: this.#errors };
  }
}

const int64Max = 2n ** 63n - 1n;

/** Kafka represents "no limit" by 2^63-1, and its error message contains the result of that calculation. */
function shownBound(nowMs: number, differenceMs: number): string {
  if (Number.isFinite(differenceMs)) return String(nowMs + differenceMs);
  return String(BigInt.asIntN(64, BigInt(nowMs) + (differenceMs < 0 ? -int64Max : int64Max)));
}

function isBefore(timestamp: Int64, earliest: number): boolean {
  return timestamp !== -1 && timestamp < earliest;
}

function summaryOf(recordErrors: readonly RecordError[]): string {
  const shown = recordErrors
    .slice(0, 3)
    .map(({ batchIndex, message }) => `RecordError(batchIndex=${batchIndex}, message='${message}')`);
  const count = recordErrors.length < recordErrorsMax ? recordErrors.length : `${recordErrorsMax} or more`;
  return `One or more records have been rejected due to ${count} record errors in total, and only showing the first three errors at most: [${shown.join(", ")}]`;
}

/** `convertedBytes`: the batch in the topic's codec, if it had to be converted. */
export function finishBatchValidation(
  b: Buffer,
  convertedBytes: Buffer | undefined,
  walk: RecordFindings,
  context: AppendValidationContext,
  keys?: BatchKeys,
): ValidBatch | InvalidBatch {
  const { config, nowMs } = context;
  const isAppendTime = config.messageTimestampType === "LogAppendTime";
  const maxTimestamp = isAppendTime ? nowMs : walk.maxTimestamp;
  const isConverted = convertedBytes !== undefined;
  const bytes = convertedBytes ?? b;
  if (isConverted && bytes.length > config.maxMessageBytes) return invalidBatchResult(errorCode.MESSAGE_TOO_LARGE);
  if (bytes.length > config.segmentBytes) return invalidBatchResult(errorCode.RECORD_LIST_TOO_LARGE);
  const type = isAppendTime ? timestampType.LOG_APPEND_TIME : timestampType.CREATE_TIME;
  const isStamped = recordBatch.timestampType(bytes, 0) !== type || recordBatch.maxTimestamp(bytes, 0) !== maxTimestamp;
  if (isStamped) {
    const attributes = recordBatch.attributes(bytes, 0) & ~logAppendTimeBit;
    recordBatch.setAttributes(bytes, 0, isAppendTime ? attributes | logAppendTimeBit : attributes);
    recordBatch.setMaxTimestamp(bytes, 0, maxTimestamp);
  }
  if (isStamped || isConverted) recordBatch.setCrc(bytes, 0, recordBatch.computeCrc(bytes, 0));
  recordBatch.setBaseOffset(bytes, 0, context.baseOffset);
  recordBatch.setPartitionLeaderEpoch(bytes, 0, context.leaderEpoch);
  const lastOffset = context.baseOffset + recordBatch.lastOffsetDelta(bytes, 0);
  const logAppendTimeMs = isAppendTime ? nowMs : -1;
  return { valid: true, bytes, isConverted, lastOffset, maxTimestamp, logAppendTimeMs, keys };
}

const logAppendTimeBit = 0x08;

const compressionOfType = {
  uncompressed: compression.NONE,
  gzip: compression.GZIP,
  snappy: compression.SNAPPY,
  lz4: compression.LZ4,
  zstd: compression.ZSTD,
} as const;

/**
 * Returns the codec to convert to; undefined if the batch stays as it is. Uncompressed control batches stay
 * uncompressed.
 */
export function targetCompression(b: Buffer, config: LogConfig): Compression | undefined {
  if (config.compressionType === "producer") return undefined;
  const target = compressionOfType[config.compressionType];
  if (target === recordBatch.compressionCode(b, 0)) return undefined;
  return recordBatch.isControl(b, 0) && !isCompressedBatch(b) ? undefined : target;
}

/** Returns the batch with `records` and that codec. The CRC is not set yet. */
export function rebuildBatchWithCodec(b: Buffer, target: Compression, records: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(recordBatchHeaderBytes + records.length);
  b.copy(bytes, 0, 0, recordBatchHeaderBytes);
  records.copy(bytes, recordBatchHeaderBytes);
  recordBatch.setSizeInBytes(bytes, 0, bytes.length);
  recordBatch.setCompression(bytes, 0, target);
  return bytes;
}

export function configuredCompressionLevel(target: Compression, config: LogConfig): number | undefined {
  if (target === compression.GZIP) return config.compressionLevels.gzip;
  if (target === compression.ZSTD) return config.compressionLevels.zstd;
  return undefined;
}

export function invalidBatchResult(error: number): InvalidBatch {
  return { valid: false, error, errorMessage: null, recordErrors: [] };
}
