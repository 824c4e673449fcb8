/**
 * A cache of the LSM trees' blocks (about 8 KiB of sorted entries each) that SELECTs have read, for all stores of the
 * process. A block never changes, so a cached block is never outdated, and a snapshot of any step can use it.
 *
 * Eviction gives a second chance: the oldest block is dropped, unless it was used since its last turn.
 */

import type { Block } from "./block.ts";

/** The blocks of one store, by their ids. */
export type CachedBlocks = Map<number, CachedBlock>;

interface CachedBlock {
  readonly store: CachedBlocks;
  readonly id: number;
  readonly block: Block;
  isUsed: boolean;
}

export const blockCacheBytesMax: number = 64 * 1024 * 1024;
/** The objects of a block, beside its bytes. */
const overheadBytes = 600;
/** A full cache takes one block in this many misses, so that a large scan neither clears it nor allocates for each. */
const missesPerAdmission = 32;

const bytesOf = ({ bytes }: Block): number => bytes.length + overheadBytes;

export class BlockCache {
  bytesMax: number = blockCacheBytesMax;
  /** The oldest comes first. */
  readonly #all = new Set<CachedBlock>();
  #bytes = 0;
  #misses = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get(store: CachedBlocks, id: number): Block | undefined {
    const cached = store.get(id);
    if (cached !== undefined) cached.isUsed = true;
    return cached?.block;
  }

  /** Whether the block that was just missed should be added. */
  admits(block: Block): boolean {
    return this.#bytes + bytesOf(block) <= this.bytesMax || ++this.#misses % missesPerAdmission === 0;
  }

  /** The block must have a buffer of its own. */
  add(store: CachedBlocks, id: number, block: Block): void {
    const cached = { store, id, block, isUsed: false };
    store.set(id, cached);
    this.#all.add(cached);
    this.#bytes += bytesOf(block);
    if (this.#bytes > this.bytesMax) this.#evict();
  }

  delete(store: CachedBlocks, id: number): void {
    const cached = store.get(id);
    if (cached === undefined) return;
    store.delete(id);
    this.#all.delete(cached);
    this.#bytes -= bytesOf(cached.block);
  }

  #evict(): void {
    for (const cached of this.#all) {
      if (this.#bytes <= this.bytesMax) return;
      if (cached.isUsed) {
        cached.isUsed = false;
        this.#all.delete(cached);
        this.#all.add(cached);
      } else this.delete(cached.store, cached.id);
    }
  }
}

export const blockCache: BlockCache = new BlockCache();
