/**
 * Keeps the newest batches of all partitions of a node in memory, so that consumers at the end of a log are served
 * without reading from disk (docs/internals/architecture.md, rule 1).
 *
 * A batch that fills most of its request's buffer stays in that buffer. Others are copied one after another into a
 * buffer of their partition (a slab). So a hundred small batches are one entry instead of a hundred for the garbage
 * collector, and their requests' buffers return to the pool while they are still in the CPU cache.
 *
 * Batches are only kept for partitions whose end was read recently; others are left to the page cache, so that
 * producing to ten thousand partitions neither copies data nor fills the memory.
 *
 * Invariants: all memory that kept batches retain is at most `bytesMax`; a partition's kept batches are contiguous and
 * end at its log end offset; the node's oldest batches are dropped first; bytes that a reader holds are never
 * overwritten.
 */
import assert from "node:assert";
import type { BufferPool, SharedBuffer } from "@samsa/env";
import { copyBytes } from "@samsa/protocol";
import type { ReadResult } from "../partition-log-api.ts";

/** Batches of at least this size may stay in their request's buffer. */
const ownBufferBytesMin = 8 * 1024;
/**
 * The size of a partition's first slab. Each further one is four times as large, so that quiet partitions need little
 * memory.
 */
const slabBytesMin = 1024;
const slabBytesMax = 64 * 1024;

interface KeptBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly bytes: Buffer;
}

export interface TailReadRequest {
  readonly offset: number;
  /** Exclusive. */
  readonly upTo: number;
  readonly bytesMax: number;
  readonly minOneBatch: boolean;
}

/** Consecutive batches in one buffer. */
class KeptBatches {
  readonly partition: PartitionTailCache;
  readonly owner: SharedBuffer | undefined;
  readonly costBytes: number;
  /** Contains the batches one after another, from its start. */
  readonly bytes: Buffer;
  /** The last offset of each batch. Batches before the index `first` are dropped. */
  readonly lastOffsets: number[] = [];
  readonly ends: number[] = [];
  first = 0;
  /** The last offset of the last batch, and the size of all batches; -1 and 0 if there are none. */
  lastOffset = -1;
  usedBytes = 0;
  firstOffset: number;
  /** The partition's number of reads when the first of these batches was added. */
  readonly readsBefore: number;
  /** Whether further batches may be copied into the buffer. */
  isOpen: boolean;
  older: KeptBatches | undefined;
  newer: KeptBatches | undefined;

  constructor(
    partition: PartitionTailCache,
    memory: { readonly owner: SharedBuffer | undefined; readonly bytes: Buffer; readonly costBytes: number },
    options: { readonly firstOffset: number; readonly isOpen: boolean; readonly readsBefore: number },
  ) {
    this.partition = partition;
    this.owner = memory.owner;
    this.bytes = memory.bytes;
    this.costBytes = memory.costBytes;
    this.firstOffset = options.firstOffset;
    this.isOpen = options.isOpen;
    this.readsBefore = options.readsBefore;
  }

  startOf(index: number): number {
    return index === 0 ? 0 : (this.ends[index - 1] ?? 0);
  }

  holds(sizeInBytes: number): boolean {
    return this.isOpen && this.usedBytes + sizeInBytes <= this.bytes.length;
  }

  note(batch: KeptBatch): void {
    this.usedBytes += batch.bytes.length;
    this.lastOffset = batch.lastOffset;
    this.ends.push(this.usedBytes);
    this.lastOffsets.push(batch.lastOffset);
  }

  forgetLast(): void {
    this.lastOffsets.pop();
    this.ends.pop();
    this.lastOffset = this.lastOffsets.at(-1) ?? -1;
    this.usedBytes = this.ends.at(-1) ?? 0;
  }

  /** Returns the index of the first batch that ends at or above `offset`. */
  find(offset: number): number {
    let low = this.first;
    let high = this.lastOffsets.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.lastOffsets[middle] ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

export class TailCache {
  readonly #bytesMax: number;
  readonly #pool: BufferPool;
  #bytes = 0;
  #oldest: KeptBatches | undefined;
  #newest: KeptBatches | undefined;

  constructor(pool: BufferPool, options: { readonly bytesMax: number }) {
    this.#pool = pool;
    this.#bytesMax = options.bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  partition(): PartitionTailCache {
    return new PartitionTailCache(this);
  }

  /** For `PartitionTailCache`. Returns a new slab; undefined if it exceeds the cache's limit. */
  takeSlab(sizeInBytes: number): SharedBuffer | undefined {
    return sizeInBytes > this.#bytesMax ? undefined : this.#pool.take(sizeInBytes);
  }

  /** For `PartitionTailCache`. Returns whether this many bytes are within the cache's limit. */
  mayKeep(costBytes: number): boolean {
    return costBytes <= this.#bytesMax;
  }

  /** For `PartitionTailCache`. Adds its newest batches. */
  add(kept: KeptBatches): void {
    kept.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = kept;
    else this.#newest.newer = kept;
    this.#newest = kept;
    this.#bytes += kept.costBytes;
    while (this.#bytes > this.#bytesMax && this.#oldest !== undefined) this.#oldest.partition.evictOldest();
  }

  /** For `PartitionTailCache`. Removes the batches and releases their buffer. */
  drop(kept: KeptBatches): void {
    if (kept.older === undefined) this.#oldest = kept.newer;
    else kept.older.newer = kept.newer;
    if (kept.newer === undefined) this.#newest = kept.older;
    else kept.newer.older = kept.older;
    // Otherwise a dropped entry in the old generation would keep all newer ones alive during minor garbage collections.
    kept.older = undefined;
    kept.newer = undefined;
    this.#bytes -= kept.costBytes;
    kept.owner?.release();
  }
}

/** One partition's part of the tail cache. */
export class PartitionTailCache {
  readonly #cache: TailCache;
  /** Oldest first. Entries before the index `#first` are dropped. */
  #kept: KeptBatches[] = [];
  #first = 0;
  #slabBytes = slabBytesMin;
  #isInUse = false;
  /** The number of reads. */
  #reads = 0;

  constructor(cache: TailCache) {
    this.#cache = cache;
  }

  /** A reader has reached the end of the log, so the next batches are kept. */
  markInUse(): void {
    this.#isInUse = true;
    this.#reads++;
  }

  /**
   * For `TailCache`, to free memory. If there were no reads since these batches were added, no further ones are kept.
   */
  evictOldest(): void {
    if (this.#kept[this.#first]?.readsBefore === this.#reads) {
      this.#isInUse = false;
      this.clear();
    } else {
      this.dropFirst();
    }
  }

  /** Takes over the caller's reference to `owner` (if undefined, `bytes` belongs to the cache). */
  keep(batch: KeptBatch, owner: SharedBuffer | undefined): void {
    if (!this.#isInUse) {
      owner?.release();
      return;
    }
    const sizeInBytes = batch.bytes.length;
    const heldBytes = owner === undefined ? sizeInBytes : owner.bytes.length;
    if (sizeInBytes >= ownBufferBytesMin && sizeInBytes * 2 >= heldBytes) {
      this.#keepOwn(batch, owner, heldBytes);
      return;
    }
    this.#copy(batch);
    owner?.release();
  }

  #keepOwn(batch: KeptBatch, owner: SharedBuffer | undefined, costBytes: number): void {
    if (!this.#cache.mayKeep(costBytes)) {
      this.clear();
      owner?.release();
      return;
    }
    this.#add({ owner, bytes: batch.bytes, costBytes }, batch, false);
  }

  #copy(batch: KeptBatch): void {
    const sizeInBytes = batch.bytes.length;
    const newest = this.#kept.length > this.#first ? this.#kept[this.#kept.length - 1] : undefined;
    if (newest?.holds(sizeInBytes)) {
      copyBytes(batch.bytes, 0, sizeInBytes, newest.bytes, newest.usedBytes);
      newest.note(batch);
      return;
    }
    if (newest === undefined) this.#slabBytes = slabBytesMin;
    while (this.#slabBytes < sizeInBytes && this.#slabBytes < slabBytesMax) this.#slabBytes *= 4;
    const owner = this.#cache.takeSlab(Math.max(sizeInBytes, this.#slabBytes));
    if (owner === undefined) {
      this.clear();
      return;
    }
    this.#slabBytes = Math.min(this.#slabBytes * 4, slabBytesMax);
    copyBytes(batch.bytes, 0, sizeInBytes, owner.bytes, 0);
    this.#add({ owner, bytes: owner.bytes, costBytes: owner.bytes.length }, batch, true);
  }

  #add(
    memory: { readonly owner: SharedBuffer | undefined; readonly bytes: Buffer; readonly costBytes: number },
    batch: KeptBatch,
    isOpen: boolean,
  ): void {
    const kept = new KeptBatches(this, memory, { firstOffset: batch.baseOffset, isOpen, readsBefore: this.#reads });
    kept.note(batch);
    this.#kept.push(kept);
    this.#cache.add(kept);
  }

  /** Returns whole batches from the one that contains `offset`; undefined if that is not in the cache. */
  read(request: TailReadRequest): ReadResult | undefined {
    const first = this.#find(request.offset);
    if (first < 0) return undefined;
    this.#reads++;
    const parts: Buffer[] = [];
    const owners: SharedBuffer[] = [];
    let sizeInBytes = 0;
    let cutShort: ReadResult["cutShort"];
    for (let index = first; index < this.#kept.length; index++) {
      const kept = this.#kept[index];
      assert(kept !== undefined);
      const from = index === first ? kept.find(request.offset) : kept.first;
      const allowance = request.bytesMax - sizeInBytes;
      const to = lastBatchOf(kept, from, request.upTo, allowance, request.minOneBatch && sizeInBytes === 0);
      if (to > from) {
        const part = kept.bytes.subarray(kept.startOf(from), kept.startOf(to));
        parts.push(part);
        sizeInBytes += part.length;
        if (kept.owner !== undefined) {
          kept.owner.retain();
          owners.push(kept.owner);
        }
      }
      if (to < kept.lastOffsets.length) {
        if ((kept.lastOffsets[to] ?? request.upTo) < request.upTo) cutShort = "size";
        break;
      }
    }
    const release = (): void => {
      for (const owner of owners) owner.release();
    };
    return { error: 0, parts, sizeInBytes, cutShort, abortedTransactions: [], release };
  }

  /** Returns the index of the entry that contains `offset`; -1 if there is none. */
  #find(offset: number): number {
    const first = this.#kept[this.#first];
    if (first === undefined || offset < first.firstOffset) return -1;
    let low = this.#first;
    let high = this.#kept.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#kept[middle]?.lastOffset ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low < this.#kept.length ? low : -1;
  }

  dropFirst(): void {
    const kept = this.#kept[this.#first];
    assert(kept !== undefined, "the tail cache has nothing to evict");
    this.#first++;
    this.#cache.drop(kept);
    if (this.#first === this.#kept.length) {
      this.#kept = [];
      this.#first = 0;
    } else if (this.#first >= 64 && this.#first * 2 >= this.#kept.length) {
      this.#kept = this.#kept.slice(this.#first);
      this.#first = 0;
    }
  }

  /** Drops the batches that end at or above `offset`. */
  truncateTo(offset: number): void {
    while (this.#kept.length > this.#first) {
      const newest = this.#kept.at(-1);
      assert(newest !== undefined);
      if (newest.lastOffset < offset) return;
      // A reader may still hold the truncated bytes, so they must not be overwritten.
      newest.isOpen = false;
      while (newest.lastOffsets.length > newest.first && newest.lastOffset >= offset) {
        newest.forgetLast();
      }
      if (newest.lastOffsets.length > newest.first) return;
      this.#kept.pop();
      this.#cache.drop(newest);
    }
  }

  /** Drops the batches that end below `offset`. */
  dropBelow(offset: number): void {
    for (let kept = this.#kept[this.#first]; kept !== undefined; kept = this.#kept[this.#first]) {
      if (kept.lastOffset >= offset) {
        const first = kept.find(offset);
        if (first > kept.first) {
          kept.firstOffset = (kept.lastOffsets[first - 1] ?? 0) + 1;
          kept.first = first;
        }
        return;
      }
      this.dropFirst();
    }
  }

  clear(): void {
    while (this.#kept.length > this.#first) this.dropFirst();
  }
}

/**
 * Returns the index after the last batch that ends below `upTo` and fits, counting from `from`. `forceFirst` includes
 * the first batch whatever its size.
 */
function lastBatchOf(kept: KeptBatches, from: number, upTo: number, bytesMax: number, forceFirst: boolean): number {
  const start = kept.startOf(from);
  let index = from;
  for (; index < kept.lastOffsets.length; index++) {
    if ((kept.lastOffsets[index] ?? 0) >= upTo) break;
    if ((kept.ends[index] ?? 0) - start > bytesMax && !(forceFirst && index === from)) break;
  }
  return index;
}
