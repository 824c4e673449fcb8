/**
 * `.index` maps offsets to positions in the segment's log file. An entry has eight bytes: the last offset of a batch,
 * relative to the segment's base offset, and the position of that batch.
 *
 * Invariants: offsets and positions strictly increase; no position is 0, because the first entry comes after at least
 * one interval.
 */
import assert from "node:assert";
import type { CachedFileHandle } from "../files/file-cache.ts";
import type { IndexCache } from "./index-cache.ts";
import { IndexFile } from "./index-file.ts";

export const offsetIndexEntryBytes = 8;

export class OffsetIndex extends IndexFile {
  readonly baseOffset: number;

  constructor(file: CachedFileHandle, cache: IndexCache, baseOffset: number, count: number | undefined) {
    super(file, cache, offsetIndexEntryBytes, count);
    this.baseOffset = baseOffset;
  }

  appendEntry(offset: number, position: number, persistsLater = false): void {
    const relative = offset - this.baseOffset;
    assert(relative >= 0 && relative <= 0x7fffffff, "the relative offset of an index entry is out of range");
    this.append((buffer, at) => {
      buffer.writeInt32BE(relative, at);
      buffer.writeInt32BE(position, at + 4);
    }, persistsLater);
  }

  /** Returns a position at or before the batch that contains `offset`: that of the last entry at or below it, or 0. */
  lookup(offset: number): number {
    const relative = offset - this.baseOffset;
    if (relative <= 0) return 0;
    const after = this.partitionPoint((buffer, at) => buffer.readInt32BE(at) <= relative);
    return after === 0 ? 0 : this.entryAt(after - 1, position);
  }

  /**
   * Returns the position of the first entry at or above `offset`, if it is more than `gapBytes` after the entry before
   * it. That batch need not contain the offset.
   */
  lookupAfterGap(offset: number, gapBytes: number): number | undefined {
    const relative = offset - this.baseOffset;
    const index = this.partitionPoint((buffer, at) => buffer.readInt32BE(at) < relative);
    if (index === this.count) return undefined;
    const found = this.entryAt(index, position);
    return found - (index === 0 ? 0 : this.entryAt(index - 1, position)) > gapBytes ? found : undefined;
  }

  /** Returns the position of a late batch that ends below `offset` and at or before `endPosition`; 0 if none is known. */
  lookupEnding(offset: number, endPosition: number): number {
    const relative = offset - this.baseOffset;
    const after = this.partitionPoint(
      (buffer, at) => buffer.readInt32BE(at) < relative && position(buffer, at) <= endPosition,
    );
    // The batch of the last such entry may extend beyond `endPosition`.
    return after < 2 ? 0 : this.entryAt(after - 2, position);
  }

  /** Returns the position of the last entry, or 0. Reads only that entry. */
  lastPosition(): number {
    return this.lastEntry(position) ?? 0;
  }

  /** Removes the entries at or above `offset`. */
  truncateToOffset(offset: number): void {
    const relative = offset - this.baseOffset;
    this.truncateNow(this.partitionPoint((buffer, at) => buffer.readInt32BE(at) < relative));
  }
}

function position(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + 4);
}
