/** The index entries of one batch. A leader collects them while it validates the batch, so it decompresses only once. */
import { type RecordView, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { hashKey, type KeySeed } from "./key-hash.ts";

/** A batch with more records is indexed in the background, in parts of this size. */
export const batchKeysMax = 128 * 1024;

/**
 * Whether the batch's records are where its producer has put them. Compaction moves them if it removes one, or changes
 * their timestamp deltas.
 */
export function hasOriginalLayout(b: Buffer): boolean {
  if (recordBatch.magic(b, 0) !== 2 || recordBatch.hasDeleteHorizon(b, 0)) return false;
  return recordBatch.recordCount(b, 0) === recordBatch.lastOffsetDelta(b, 0) + 1;
}

export class BatchKeys {
  readonly seed: KeySeed;
  /** For each record with a key: the hash, the place, and the distance from `firstOffset`. */
  readonly words: Uint32Array;
  count = 0;
  /** The first and the last record that was added, with or without a key; -1 if there is none. */
  firstOffset = -1;
  lastOffset = -1;
  readonly #hasPlaces: boolean;
  #nextPlace = recordBatchHeaderBytes;
  #previousEnd = -1;

  constructor(seed: KeySeed, batch: Buffer) {
    this.seed = seed;
    this.#hasPlaces = hasOriginalLayout(batch);
    const records = recordBatch.magic(batch, 0) === 2 ? recordBatch.recordCount(batch, 0) : batch.length;
    this.words = new Uint32Array(3 * Math.max(0, Math.min(records, batchKeysMax)));
  }

  get isFull(): boolean {
    return 3 * this.count === this.words.length;
  }

  /** Must be called for each record in order. A record's place is its position in the uncompressed batch, or 0. */
  visit(record: RecordView, isWanted = true): void {
    const place = this.#hasPlaces ? this.#nextPlace : 0;
    // The first record follows the header, or begins a buffer with decompressed records.
    if (this.#previousEnd < 0) this.#previousEnd = record.start > recordBatchHeaderBytes ? recordBatchHeaderBytes : 0;
    this.#nextPlace += record.end - this.#previousEnd;
    this.#previousEnd = record.end;
    if (!isWanted || this.isFull) return;
    if (this.firstOffset < 0) this.firstOffset = record.offset;
    this.lastOffset = record.offset;
    if (record.keyLength < 0) return;
    const at = 3 * this.count++;
    this.words[at] = hashKey(this.seed, record.bytes, record.keyStart, record.keyLength);
    this.words[at + 1] = place;
    this.words[at + 2] = record.offset - this.firstOffset;
  }
}
