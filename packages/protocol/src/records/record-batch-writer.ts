/**
 * Writes a record batch record by record, directly into the memory that is sent: for producers, which do not know all
 * records in advance.
 *
 * Invariants: keys and values are copied once, and strings are encoded in place; `finish` returns what
 * `buildRecordBatch` would return for the same records, and may be called again with another producer id, epoch and
 * sequence.
 */
import assert from "node:assert";
import { compress } from "../compression/compression.ts";
import {
  type Compression,
  compression,
  encodeBatchAttributes,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
} from "./record-batch.ts";
import { giveBuffer, takeBuffer } from "./spare-buffers.ts";
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from "./varint.ts";

/** Strings are encoded in UTF-8. */
export type WritableValue = string | Uint8Array | null;

export interface HeaderToWrite {
  readonly key: string;
  readonly value: WritableValue;
}

export interface FinishBatchOptions {
  readonly compression: Compression;
  readonly compressionLevel?: number | undefined;
  /** -1 if there is none. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly isTransactional: boolean;
}

/** Up to this length, strings are first encoded as ASCII in JavaScript, without calling the native encoder. */
const shortTextCharactersMax = 64;
const attributesBytes = 1;
const noBytes = Buffer.alloc(0);

export class RecordBatchWriter {
  #buffer: Buffer;
  #position = recordBatchHeaderBytes;
  #baseTimestamp = 0;
  #maxTimestamp = 0;
  #compressed: { readonly codec: Compression; readonly records: Buffer } | undefined;
  #state: "open" | "finished" | "recycled" = "open";
  count = 0;

  constructor(initialBytes: number) {
    this.#buffer = takeBuffer(Math.max(initialBytes, recordBatchHeaderBytes));
  }

  /** The current size of the uncompressed batch. */
  get sizeInBytes(): number {
    return this.#position;
  }

  /** Returns the maximum size of a record; with strings the actual size may be smaller. */
  static recordBytesMax(
    key: WritableValue,
    value: WritableValue,
    headers: readonly HeaderToWrite[] | undefined,
  ): number {
    const overhead = 32;
    let bytes = overhead + lengthMax(key) + lengthMax(value);
    for (const header of headers ?? []) bytes += 2 * overhead + lengthMax(header.key) + lengthMax(header.value);
    return bytes;
  }

  /** `timestamp` is in milliseconds. */
  append(timestamp: number, key: WritableValue, value: WritableValue, headers?: readonly HeaderToWrite[]): void {
    if (this.count === 0) {
      this.#baseTimestamp = timestamp;
      this.#maxTimestamp = timestamp;
    } else if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    const delta = timestamp - this.#baseTimestamp;
    const keyBytes = lengthOf(key);
    const valueBytes = lengthOf(value);
    const size =
      attributesBytes +
      sizeOfVarlong(delta) +
      sizeOfVarint(this.count) +
      sizeOfVarint(keyBytes) +
      Math.max(0, keyBytes) +
      sizeOfVarint(valueBytes) +
      Math.max(0, valueBytes) +
      headersBytes(headers);
    this.#reserve(sizeOfVarint(size) + size);
    const buffer = this.#buffer;
    let at = writeVarint(buffer, this.#position, size);
    buffer[at++] = 0;
    at = writeVarlong(buffer, at, delta);
    at = writeVarint(buffer, at, this.count++);
    at = write(buffer, at, key, keyBytes);
    at = write(buffer, at, value, valueBytes);
    at = writeVarint(buffer, at, headers?.length ?? 0);
    if (headers !== undefined) at = writeHeaders(buffer, at, headers);
    this.#position = at;
  }

  finish(options: FinishBatchOptions): Buffer {
    assert(this.count > 0, "a batch must have at least one record");
    assert(this.#state !== "recycled", "the batch's memory belongs to another batch");
    this.#state = "finished";
    const whole = this.#whole(options);
    recordBatch.setBaseOffset(whole, 0, 0);
    recordBatch.setSizeInBytes(whole, 0, whole.length);
    recordBatch.setPartitionLeaderEpoch(whole, 0, -1);
    recordBatch.setMagic(whole, 0);
    const attributes = encodeBatchAttributes({
      compression: options.compression,
      timestampType: timestampType.CREATE_TIME,
      isTransactional: options.isTransactional,
      isControl: false,
      hasDeleteHorizon: false,
    });
    recordBatch.setAttributes(whole, 0, attributes);
    recordBatch.setLastOffsetDelta(whole, 0, this.count - 1);
    recordBatch.setBaseTimestamp(whole, 0, this.#baseTimestamp);
    recordBatch.setMaxTimestamp(whole, 0, this.#maxTimestamp);
    recordBatch.setProducerId(whole, 0, options.producerId);
    recordBatch.setProducerEpoch(whole, 0, options.producerEpoch);
    recordBatch.setBaseSequence(whole, 0, options.baseSequence);
    recordBatch.setRecordCount(whole, 0, this.count);
    recordBatch.setCrc(whole, 0, recordBatch.computeCrc(whole, 0));
    return whole;
  }

  /** Passes the memory on to another batch. What `finish` has returned must no longer be in use, as in a socket's queue. */
  recycle(): void {
    assert(this.#state === "finished", "only a finished batch is recycled, and only once");
    this.#state = "recycled";
    giveBuffer(this.#buffer);
    this.#buffer = noBytes;
    this.#compressed = undefined;
  }

  /** Returns the records after space for the header, whose content is undefined. They are compressed only once. */
  #whole({ compression: codec, compressionLevel }: FinishBatchOptions): Buffer {
    if (codec === compression.NONE) return this.#buffer.subarray(0, this.#position);
    if (this.#compressed?.codec !== codec) {
      const plain = this.#buffer.subarray(recordBatchHeaderBytes, this.#position);
      this.#compressed = { codec, records: compress(codec, compressionLevel, [plain]) };
    }
    const { records } = this.#compressed;
    const whole = Buffer.allocUnsafe(recordBatchHeaderBytes + records.length);
    records.copy(whole, recordBatchHeaderBytes);
    return whole;
  }

  #reserve(bytes: number): void {
    const needed = this.#position + bytes;
    if (needed <= this.#buffer.length) return;
    assert(this.#state === "open", "a finished batch takes no more records");
    const larger = takeBuffer(Math.max(needed, this.#buffer.length * 2));
    this.#buffer.copy(larger, 0, 0, this.#position);
    giveBuffer(this.#buffer);
    this.#buffer = larger;
  }
}

function lengthMax(value: WritableValue): number {
  if (value === null) return 0;
  return typeof value === "string" ? value.length * 3 : value.length;
}

/** Returns -1 for null. */
function lengthOf(value: WritableValue): number {
  if (value === null) return -1;
  if (typeof value !== "string") return value.length;
  if (value.length > shortTextCharactersMax) return Buffer.byteLength(value);
  for (let index = 0; index < value.length; index++)
    if (value.charCodeAt(index) >= 0x80) return Buffer.byteLength(value);
  return value.length;
}

function headersBytes(headers: readonly HeaderToWrite[] | undefined): number {
  if (headers === undefined) return 1;
  let bytes = sizeOfVarint(headers.length);
  for (const { key, value } of headers) {
    const keyBytes = lengthOf(key);
    const valueBytes = lengthOf(value);
    bytes += sizeOfVarint(keyBytes) + keyBytes + sizeOfVarint(valueBytes) + Math.max(0, valueBytes);
  }
  return bytes;
}

function writeHeaders(buffer: Buffer, start: number, headers: readonly HeaderToWrite[]): number {
  let at = start;
  for (const { key, value } of headers) {
    at = write(buffer, at, key, lengthOf(key));
    at = write(buffer, at, value, lengthOf(value));
  }
  return at;
}

/** Writes the length and the content. */
function write(buffer: Buffer, start: number, value: WritableValue, length: number): number {
  const at = writeVarint(buffer, start, length);
  if (value === null) return at;
  if (typeof value !== "string") {
    buffer.set(value, at);
    return at + length;
  }
  if (length === value.length && length <= shortTextCharactersMax) {
    for (let index = 0; index < length; index++) buffer[at + index] = value.charCodeAt(index);
  } else buffer.write(value, at);
  return at + length;
}
