/**
 * Slices the records that a member has acquired out of a larger batch. Apache Kafka sends the whole batch, so a member
 * that acquires a few records at a time downloads it again and again.
 *
 * Invariants: a slice looks like a compacted batch, with the original offsets, timestamps and producer. A corrupt batch
 * is never sliced, because the slice would get a valid CRC.
 */
import { scaledBudget, type World } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { compression, decompress, recordBatch, recordBatchHeaderBytes, visitRecords } from "@samsa/protocol/records";
import { slicedBatchBytesMax, slicedBatchesCacheBytesMax } from "../limits.ts";
import type { OffsetRange } from "./partition-state/record-state-ranges.ts";

/** The uncompressed records of a batch. Each has its offset, and its end in `bytes`. */
interface RecordIndex {
  readonly bytes: Buffer;
  readonly offsets: readonly number[];
  readonly ends: readonly number[];
}

/** Slicing a smaller batch saves less than it costs. */
const slicedBatchBytesMin = 2048;
/** Decompression blocks the event loop, once for each batch. */
const decompressedBytesMax = 1024 * 1024;
const unsliceable: RecordIndex = { bytes: Buffer.alloc(0), offsets: [], ends: [] };

const memoryOf = ({ bytes, offsets }: RecordIndex): number => bytes.length + 16 * offsets.length + 512;

export class BatchSlicer {
  /** The batches whose last record is not acquired yet, the oldest first. */
  readonly #indexes = new Map<string, RecordIndex>();
  readonly #bytesMax: number;
  #bytes = 0;

  /** The cache always has room for one batch, which would otherwise be indexed again for each of its parts. */
  constructor(world: Pick<World, "memoryScale"> = {}) {
    this.#bytesMax = Math.max(scaledBudget(world, slicedBatchesCacheBytesMax), 2 * slicedBatchBytesMax);
  }

  /**
   * Returns a batch with the records in `range`, or undefined if the whole batch should be sent. `partitionKey` tells
   * the batches of different partitions apart.
   */
  slice(partitionKey: string, batch: Buffer, range: OffsetRange): Buffer | undefined {
    if (batch.length < slicedBatchBytesMin || batch.length > slicedBatchBytesMax) return undefined;
    const key = `${partitionKey}:${recordBatch.baseOffset(batch, 0)}:${recordBatch.crc(batch, 0)}`;
    const index = this.#indexes.get(key) ?? this.#add(key, indexRecords(batch));
    if (range.last >= recordBatch.lastOffset(batch, 0)) this.#remove(key);
    const from = index.offsets.findIndex((offset) => offset >= range.first);
    const to = index.offsets.findLastIndex((offset) => offset <= range.last);
    if (from < 0 || to < from) return undefined;
    const records = index.bytes.subarray(index.ends[from - 1] ?? 0, index.ends[to]);
    if (recordBatchHeaderBytes + records.length >= batch.length) return undefined;
    const slice = Buffer.concat([batch.subarray(0, recordBatchHeaderBytes), records]);
    recordBatch.setSizeInBytes(slice, 0, slice.length);
    recordBatch.setCompression(slice, 0, compression.NONE);
    recordBatch.setRecordCount(slice, 0, to - from + 1);
    recordBatch.setCrc(slice, 0, recordBatch.computeCrc(slice, 0));
    return slice;
  }

  #add(key: string, index: RecordIndex): RecordIndex {
    this.#indexes.set(key, index);
    this.#bytes += memoryOf(index);
    for (const oldest of this.#indexes.keys()) {
      if (this.#bytes <= this.#bytesMax) break;
      this.#remove(oldest);
    }
    return index;
  }

  #remove(key: string): void {
    const index = this.#indexes.get(key);
    if (index !== undefined) this.#bytes -= memoryOf(index);
    this.#indexes.delete(key);
  }
}

function indexRecords(batch: Buffer): RecordIndex {
  if (!recordBatch.isCrcValid(batch, 0)) return unsliceable;
  try {
    const codec = recordBatch.compression(batch, 0);
    const stored = batch.subarray(recordBatchHeaderBytes);
    // The buffer of the read is reused.
    const bytes =
      codec === compression.NONE ? Buffer.from(stored) : decompress(codec, stored, { bytesMax: decompressedBytesMax });
    const offsets: number[] = [];
    const ends: number[] = [];
    visitRecords(batch, 0, bytes, bytes.length, { at: 0, index: 0 }, Number.POSITIVE_INFINITY, ({ offset, end }) => {
      offsets.push(offset);
      ends.push(end);
    });
    return { bytes, offsets, ends };
  } catch (error) {
    if (error instanceof ProtocolError) return unsliceable;
    throw error;
  }
}
