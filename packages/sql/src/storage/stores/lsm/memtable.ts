/**
 * The memtable of the LSM tree has the newest changes in memory. They are appended to a log of bytes, in which each
 * item is the size of an entry in four little-endian bytes, and the entry (a key with its value, or a deletion).
 *
 * An index has the log position of each key's newest entry, in the order of the keys. It is split into short *chunks*,
 * so that an insertion moves few numbers. The memtable is also its own cursor, which `seek` and `step` move.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { ByteWriter } from "../../formats/byte-writer.ts";
import { rowBytesVersion } from "../../formats/row-bytes-form.ts";
import { writeValue } from "../../formats/write-row.ts";
import { type Block, BlockBuilder } from "./block.ts";
import { Entry, EntryBytes, searchEntries } from "./entry.ts";
import type { Direction, Layer } from "./layer.ts";

const chunkEntriesMax = 128;
const sizeBytes = 4;
/** A larger memtable is flushed at the next save. */
export const journaledBytesMax: number = 256 * 1024;

export class Memtable implements Layer {
  entry: Entry | undefined;
  readonly #reused = new Entry();
  readonly #log = new ByteWriter(1024);
  #source = new EntryBytes(this.#log.buffer);
  #takenBytes = 1;
  /** The index. Only the last chunk can be empty. */
  readonly #chunks: number[][] = [[]];
  /** For each chunk but the last, the position of its last entry, or of an older entry with the same key. */
  readonly #bounds: number[] = [];
  #chunkIndex = 0;
  #index = 0;
  readonly #expectedBytes: number;

  /** A log that outgrows the journal reserves `expectedBytes` at once, as growing in steps causes full collections. */
  constructor(expectedBytes = 0) {
    this.#expectedBytes = expectedBytes;
    this.#log.byte(rowBytesVersion);
  }

  get bytes(): number {
    return this.#log.end;
  }

  seek(key: Entry): void {
    this.#chunkIndex = searchEntries(this.#source, this.#bounds, key, this.#chunkIndex);
    this.#moveTo(searchEntries(this.#source, this.#chunk, key, Math.max(0, this.#index)));
  }

  step(direction: Direction): void {
    this.#moveTo(this.#index + direction);
  }

  /** The cursor must be where `seek` leaves it for this key. */
  write(key: Entry, value: Row | undefined): void {
    const log = this.#log;
    if (log.end > journaledBytesMax) log.reserve(this.#expectedBytes - log.end);
    log.reserve(sizeBytes);
    log.end += sizeBytes;
    const start = log.end;
    key.copyTo(log, key.keyEnd);
    if (value !== undefined) writeValue(log, value, true);
    log.view.setInt32(start - sizeBytes, log.end - start, true);
    this.#followLog();
    this.#place(key, start);
  }

  /**
   * Removes the current entry from the index, and moves to the next. It must be a deletion that hides no older entry.
   */
  forget(): void {
    const chunk = this.#chunk;
    for (let at = this.#index + 1; at < chunk.length; at++) chunk[at - 1] = chunk[at] as number;
    chunk.pop();
    if (this.#chunkIndex < this.#bounds.length) {
      if (chunk.length > 0) this.#bounds[this.#chunkIndex] = chunk.at(-1) as number;
      else for (const list of [this.#chunks, this.#bounds]) list.splice(this.#chunkIndex, 1);
    }
    this.#moveTo(this.#index);
  }

  /** Returns the log's items since the last call, which a commit stores so that `replay` can restore them. */
  takeLog(): Buffer {
    const items = this.#log.buffer.subarray(this.#takenBytes, this.bytes);
    this.#takenBytes = this.bytes;
    return items;
  }

  replay(items: Uint8Array): void {
    this.#log.bytes(items);
    this.#followLog();
    for (const entry = new Entry(); this.#takenBytes < this.bytes; this.#takenBytes = entry.end) {
      this.seek(this.#entryAt(this.#takenBytes + sizeBytes, entry));
      this.#place(entry, entry.start);
    }
  }

  copy(): Memtable {
    const copy = new Memtable();
    copy.replay(this.#log.buffer.subarray(1, this.bytes));
    return copy;
  }

  /** Returns the entries from `first` to `last`, both included. */
  toBlocks(first: Entry, last: Entry): Block[] {
    const blocks: Block[] = [];
    const builder = new BlockBuilder((block) => blocks.push(block));
    for (this.seek(first); this.entry !== undefined && this.entry.compare(last) <= 0; this.step(1))
      builder.add(this.entry);
    builder.finish();
    return blocks;
  }

  get #chunk(): number[] {
    return this.#chunks[this.#chunkIndex] as number[];
  }

  #followLog(): void {
    if (this.#source.bytes !== this.#log.buffer) this.#source = new EntryBytes(this.#log.buffer);
  }

  #entryAt(start: number, reused: Entry): Entry {
    return reused.pointTo(this.#source, start, start + this.#source.view.getInt32(start - sizeBytes, true));
  }

  /** The index can be in a neighbouring chunk. */
  #moveTo(given: number): void {
    const chunks = this.#chunks;
    let index = given;
    if (index < 0 && this.#chunkIndex > 0) index += (chunks[--this.#chunkIndex] as number[]).length;
    else if (index >= this.#chunk.length && this.#chunkIndex < this.#bounds.length)
      index -= (chunks[this.#chunkIndex++] as number[]).length;
    const chunk = this.#chunk;
    this.#index = index;
    this.entry = index >= 0 && index < chunk.length ? this.#entryAt(chunk[index] as number, this.#reused) : undefined;
  }

  #place(key: Entry, start: number): void {
    const chunk = this.#chunk;
    const index = this.#index;
    if (this.entry?.compare(key) !== 0)
      for (let at = chunk.push(start) - 1; at > index; at--) chunk[at] = chunk[at - 1] as number;
    chunk[index] = start;
    if (chunk.length > chunkEntriesMax) {
      this.#chunks.splice(this.#chunkIndex + 1, 0, chunk.splice(chunkEntriesMax / 2));
      this.#bounds.splice(this.#chunkIndex, 0, chunk.at(-1) as number);
    }
    this.#moveTo(index);
  }
}
