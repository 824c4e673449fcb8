/**
 * `.timeindex` contains the largest timestamp so far and the last offset of its batch. An entry has twelve bytes: the
 * timestamp, and the offset relative to the segment's base offset.
 *
 * Invariants: timestamps strictly increase, offsets never decrease; the last entry of a finished segment contains its
 * largest timestamp.
 */
import assert from "node:assert";
import { type Int64, readInt64, writeInt64 } from "@samsa/protocol";
import type { CachedFileHandle } from "../files/file-cache.ts";
import type { IndexCache } from "./index-cache.ts";
import { IndexFile } from "./index-file.ts";

export const timeIndexEntryBytes = 12;

export interface TimeIndexEntry {
  readonly timestamp: Int64;
  readonly offset: number;
}

export class TimeIndex extends IndexFile {
  readonly baseOffset: number;
  /** Cached because each append needs it; undefined until it is known. */
  #lastTimestamp: Int64 | undefined;
  #lastOffset = -1;

  constructor(file: CachedFileHandle, cache: IndexCache, baseOffset: number, count: number | undefined) {
    super(file, cache, timeIndexEntryBytes, count);
    this.baseOffset = baseOffset;
  }

  /** Appends an entry if its timestamp is larger than the last one. */
  maybeAppend(timestamp: Int64, offset: number, persistsLater = false): void {
    if (timestamp <= this.lastTimestamp) return;
    const relative = offset - this.baseOffset;
    assert(relative >= 0 && relative <= 0x7fffffff, "the relative offset of a time index entry is out of range");
    this.append((buffer, at) => {
      writeInt64(buffer, at, timestamp);
      buffer.writeInt32BE(relative, at + 8);
    }, persistsLater);
    this.#lastTimestamp = timestamp;
    this.#lastOffset = offset;
  }

  /** -1 if there is no entry. */
  get lastTimestamp(): Int64 {
    return this.#lastTimestamp ?? this.#readLast();
  }

  /** The segment's base offset if there is no entry. */
  get lastOffset(): number {
    if (this.#lastTimestamp === undefined) this.#readLast();
    return this.#lastOffset;
  }

  #readLast(): Int64 {
    this.#lastTimestamp = this.lastEntry(readInt64) ?? -1;
    this.#lastOffset = this.baseOffset + (this.lastEntry(relativeOffset) ?? 0);
    return this.#lastTimestamp;
  }

  /** Returns the last entry at or below `timestamp`: all records before its batch are older. */
  lookup(timestamp: Int64): TimeIndexEntry | undefined {
    const index = this.partitionPoint((buffer, at) => readInt64(buffer, at) <= timestamp) - 1;
    if (index < 0) return undefined;
    return { timestamp: this.entryAt(index, readInt64), offset: this.baseOffset + this.entryAt(index, relativeOffset) };
  }

  truncateToOffset(offset: number): void {
    const relative = offset - this.baseOffset;
    this.truncateNow(this.partitionPoint((buffer, at) => relativeOffset(buffer, at) < relative));
  }

  override restart(): void {
    super.restart();
    this.#lastTimestamp = undefined;
  }

  override truncateNow(count: number): void {
    super.truncateNow(count);
    this.#lastTimestamp = undefined;
  }
}

function relativeOffset(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + 8);
}
