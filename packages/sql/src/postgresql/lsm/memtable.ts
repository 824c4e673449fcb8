/**
 * The newest changes of a store: a log of their bytes, and its positions by sorted keys. Each item of the log is the size
 * of an entry in four little-endian bytes, and the entry of block.ts.
 */

import { ByteWriter } from "../../formats/byte-writer.ts";
import { ValueReader } from "../../formats/read-row.ts";
import { rowBytesVersion } from "../../formats/row-bytes-form.ts";
import type { Row } from "../../values/sql-value.ts";
import { type Block, BlockBuilder, keyEndOf, keyOfEntry, valueOfEntry, writeEntry } from "./block.ts";
import { type Layer, lastBound, lowerBound } from "./layer.ts";

interface Chunk {
  readonly keys: string[];
  readonly entries: number[];
}

const chunkKeysMax = 128;
const sizeBytes = 4;

export class Memtable implements Layer {
  readonly #log = new ByteWriter(1024);
  #reader: ValueReader | undefined;
  #takenBytes = 1;
  /** Only the last one can be empty. */
  readonly #chunks: Chunk[] = [{ keys: [], entries: [] }];
  /** The highest key that each chunk takes. */
  readonly #bounds = [lastBound];
  #chunkIndex = 0;
  #index = 0;

  constructor() {
    this.#log.byte(rowBytesVersion);
  }

  get bytes(): number {
    return this.#log.end;
  }

  get isDeletion(): boolean {
    return keyEndOf(this.#log.buffer, this.#entry) === this.#endOf(this.#entry);
  }

  get value(): Row | undefined {
    if (this.#reader?.bytes !== this.#log.buffer) this.#reader = new ValueReader(this.#log.buffer);
    return valueOfEntry(this.#reader, this.#entry, this.#endOf(this.#entry));
  }

  has(key: string): boolean {
    return this.#seek(key).keys[this.#index] === key;
  }

  firstKey(first: string, end: string): string | undefined {
    let key = this.#seek(first).keys[this.#index];
    if (key === undefined) {
      this.#index = 0;
      key = this.#chunks[++this.#chunkIndex]?.keys[0];
    }
    return key !== undefined && key < end ? key : undefined;
  }

  lastKey(first: string, end: string): string | undefined {
    let { keys } = this.#seek(end);
    if (this.#index === 0) {
      if (this.#chunkIndex === 0) return undefined;
      ({ keys } = this.#chunks[--this.#chunkIndex] as Chunk);
      this.#index = keys.length;
    }
    const key = keys[--this.#index] as string;
    return key >= first ? key : undefined;
  }

  write(key: string, value: Row | undefined): void {
    const log = this.#log;
    log.reserve(sizeBytes);
    log.end += sizeBytes;
    const entry = log.end;
    writeEntry(log, key, value);
    log.buffer.writeUInt32LE(log.end - entry, entry - sizeBytes);
    this.#place(key, entry);
  }

  /** For a deletion that hides no older entry, so that scans need not skip it. */
  forget(key: string): void {
    const { keys, entries } = this.#seek(key);
    for (const list of [keys, entries]) list.splice(this.#index, 1);
    if (keys.length === 0 && this.#chunkIndex < this.#chunks.length - 1)
      for (const list of [this.#chunks, this.#bounds]) list.splice(this.#chunkIndex, 1);
  }

  /** Returns the items since the last call. */
  takeLog(): Buffer {
    const items = this.#log.buffer.subarray(this.#takenBytes, this.bytes);
    this.#takenBytes = this.bytes;
    return items;
  }

  replay(items: Uint8Array): void {
    this.#log.bytes(items);
    for (let entry = this.#takenBytes + sizeBytes; entry < this.bytes; entry = this.#endOf(entry) + sizeBytes)
      this.#place(keyOfEntry(this.#log.buffer, entry), entry);
    this.#takenBytes = this.bytes;
  }

  /** Returns the entries from `first` to `last`, both included. */
  toBlocks(first: string, last: string): Block[] {
    if (this.firstKey(first, `${last}\0`) === undefined) return [];
    const blocks: Block[] = [];
    const builder = new BlockBuilder((block) => blocks.push(block));
    for (let [at, index] = [this.#chunkIndex, this.#index]; at < this.#chunks.length; [at, index] = [at + 1, 0]) {
      const { keys, entries } = this.#chunks[at] as Chunk;
      const end = lowerBound(keys, `${last}\0`, keys.length);
      for (const entry of entries.slice(index, end)) builder.add(this.#log.buffer, entry, this.#endOf(entry));
      if (end < keys.length) break;
    }
    builder.finish();
    return blocks;
  }

  get #entry(): number {
    return this.#chunks[this.#chunkIndex]?.entries[this.#index] as number;
  }

  #endOf(entry: number): number {
    return entry + this.#log.buffer.readUInt32LE(entry - sizeBytes);
  }

  #seek(key: string): Chunk {
    this.#chunkIndex = lowerBound(this.#bounds, key, this.#chunkIndex);
    const chunk = this.#chunks[this.#chunkIndex] as Chunk;
    this.#index = lowerBound(chunk.keys, key, this.#index);
    return chunk;
  }

  #place(key: string, entry: number): void {
    const { keys, entries } = this.#seek(key);
    const index = this.#index;
    if (index === keys.length || keys[index] === key) {
      keys[index] = key;
      entries[index] = entry;
    } else {
      keys.splice(index, 0, key);
      entries.splice(index, 0, entry);
    }
    if (keys.length <= chunkKeysMax) return;
    const half = chunkKeysMax / 2;
    this.#bounds.splice(this.#chunkIndex, 0, keys[half - 1] as string);
    this.#chunks.splice(this.#chunkIndex, 0, { keys: keys.splice(0, half), entries: entries.splice(0, half) });
  }
}
