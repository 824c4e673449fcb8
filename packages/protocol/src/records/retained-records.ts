/**
 * Rewrites a batch with only some of its records, as compaction requires: offsets, timestamps, producer and last offset
 * are unchanged.
 *
 * Invariants: retained records are copied byte by byte, except for their timestamp delta, which is relative to the new
 * base timestamp; one object can process any number of batches, one after another.
 */
import assert from "node:assert";
import { compress } from "../compression/compression.ts";
import type { Int64 } from "../int64.ts";
import {
  compression,
  encodeBatchAttributes,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
} from "./record-batch.ts";
import type { RecordView } from "./record-view.ts";
import { sizeOfVarint, sizeOfVarlong, wrappingInt64Difference, writeVarint, writeVarlong } from "./varint.ts";

const none = -1;

/** Larger batches get memory of their own. */
const reusedBytesMax = 1024 * 1024;

export class CompactedBatchBuilder {
  #bytes: Buffer = Buffer.alloc(0);
  /**
   * The last rewritten batch, or a larger buffer. It is reused, because new memory for each batch would cause garbage
   * collections.
   */
  #rebuilt: Buffer = Buffer.alloc(0);
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  readonly #timestamps: Int64[] = [];
  count = 0;
  /** Whether all records of the batch are retained. */
  isAll = true;
  /** Whether any retained record has no value. */
  hasTombstone = false;

  /** Starts another batch; `visit` must then be called for each of its records. */
  begin(): void {
    this.count = 0;
    this.isAll = true;
    this.hasTombstone = false;
  }

  /** Adds the record if it is retained. */
  visit(record: RecordView, isRetained: boolean): void {
    if (!isRetained) {
      this.isAll = false;
      return;
    }
    this.#bytes = record.bytes;
    this.#starts[this.count] = record.offsetDeltaStart;
    this.#ends[this.count] = record.end;
    this.#timestamps[this.count] = record.timestamp;
    if (record.valueLength < 0) this.hasTombstone = true;
    this.count++;
  }

  /**
   * Returns the batch at `at`, whose records were passed to `visit`, with only the retained records. `deleteHorizonMs`
   * replaces the base timestamp. The result is valid until the next call.
   */
  rebuild(b: Buffer, at: number, deleteHorizonMs: Int64 | undefined): Buffer {
    const codec = recordBatch.compression(b, at);
    if (codec !== compression.NONE) {
      return this.rebuildAround(compress(codec, undefined, [this.plain(deleteHorizonMs)]), b, at, deleteHorizonMs);
    }
    const whole = this.#written(recordBatchHeaderBytes, deleteHorizonMs);
    this.#setHeader(whole, b, at, deleteHorizonMs);
    return whole;
  }

  /**
   * Returns the uncompressed retained records, for callers that compress them and then call `rebuildAround`. Valid
   * until the next call.
   */
  plain(deleteHorizonMs: Int64 | undefined): Buffer {
    return this.#written(0, deleteHorizonMs);
  }

  rebuildAround(compressed: Buffer, b: Buffer, at: number, deleteHorizonMs: Int64 | undefined): Buffer {
    const whole = Buffer.allocUnsafe(recordBatchHeaderBytes + compressed.length);
    compressed.copy(whole, recordBatchHeaderBytes);
    this.#setHeader(whole, b, at, deleteHorizonMs);
    return whole;
  }

  #baseTimestamp(deleteHorizonMs: Int64 | undefined): Int64 {
    return deleteHorizonMs ?? this.#timestamps[0] ?? none;
  }

  /** Returns the retained records after `start` bytes for a header. */
  #written(start: number, deleteHorizonMs: Int64 | undefined): Buffer {
    assert(this.count > 0, "at least one record must be retained");
    const baseTimestamp = this.#baseTimestamp(deleteHorizonMs);
    const whole = this.#target(start + this.#measure(baseTimestamp));
    this.#write(whole, start, baseTimestamp);
    return whole;
  }

  #setHeader(whole: Buffer, b: Buffer, at: number, deleteHorizonMs: Int64 | undefined): void {
    b.copy(whole, 0, at, at + recordBatchHeaderBytes);
    recordBatch.setSizeInBytes(whole, 0, whole.length);
    const codec = recordBatch.compression(b, at);
    recordBatch.setAttributes(
      whole,
      0,
      encodeBatchAttributes({ ...kindOf(b, at), compression: codec, hasDeleteHorizon: deleteHorizonMs !== undefined }),
    );
    recordBatch.setBaseTimestamp(whole, 0, this.#baseTimestamp(deleteHorizonMs));
    if (recordBatch.timestampType(b, at) === timestampType.CREATE_TIME) {
      recordBatch.setMaxTimestamp(whole, 0, this.#maxTimestamp());
    }
    recordBatch.setRecordCount(whole, 0, this.count);
    recordBatch.setCrc(whole, 0, recordBatch.computeCrc(whole, 0));
  }

  #target(sizeInBytes: number): Buffer {
    if (sizeInBytes > reusedBytesMax) return Buffer.allocUnsafe(sizeInBytes);
    if (sizeInBytes > this.#rebuilt.length)
      this.#rebuilt = Buffer.allocUnsafeSlow(Math.min(sizeInBytes * 2, reusedBytesMax));
    return this.#rebuilt.subarray(0, sizeInBytes);
  }

  #maxTimestamp(): Int64 {
    let max: Int64 = none;
    for (let index = 0; index < this.count; index++) {
      const timestamp = this.#timestamps[index] as Int64;
      if (timestamp > max) max = timestamp;
    }
    return max;
  }

  #measure(baseTimestamp: Int64): number {
    let total = 0;
    for (let index = 0; index < this.count; index++) {
      const size = this.#bodyBytes(index, baseTimestamp);
      total += sizeOfVarint(size) + size;
    }
    return total;
  }

  #bodyBytes(index: number, baseTimestamp: Int64): number {
    const delta = wrappingInt64Difference(this.#timestamps[index] as Int64, baseTimestamp);
    return 1 + sizeOfVarlong(delta) + (this.#ends[index] as number) - (this.#starts[index] as number);
  }

  #write(target: Buffer, start: number, baseTimestamp: Int64): void {
    let at = start;
    for (let index = 0; index < this.count; index++) {
      at = writeVarint(target, at, this.#bodyBytes(index, baseTimestamp));
      target[at++] = 0;
      at = writeVarlong(target, at, wrappingInt64Difference(this.#timestamps[index] as Int64, baseTimestamp));
      at += this.#bytes.copy(target, at, this.#starts[index], this.#ends[index]);
    }
    assert(at === target.length, "the rebuilt batch does not have the computed size");
  }
}

/**
 * Returns the header of the batch at `at` without records: kept because of its producer's sequence, or of its last
 * offset.
 */
export function batchWithoutRecords(b: Buffer, at: number): Buffer {
  const empty = Buffer.from(b.subarray(at, at + recordBatchHeaderBytes));
  recordBatch.setSizeInBytes(empty, 0, recordBatchHeaderBytes);
  const attributes = encodeBatchAttributes({
    ...kindOf(b, at),
    compression: compression.NONE,
    hasDeleteHorizon: false,
  });
  recordBatch.setAttributes(empty, 0, attributes);
  recordBatch.setBaseTimestamp(empty, 0, none);
  recordBatch.setRecordCount(empty, 0, 0);
  recordBatch.setCrc(empty, 0, recordBatch.computeCrc(empty, 0));
  return empty;
}

function kindOf(b: Buffer, at: number) {
  return {
    timestampType: recordBatch.timestampType(b, at),
    isTransactional: recordBatch.isTransactional(b, at),
    isControl: recordBatch.isControl(b, at),
  };
}
