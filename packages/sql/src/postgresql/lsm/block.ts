/**
 * Sorted entries that never change, as one row of a store. They are searched in their bytes, without parsing the others.
 *
 *     version | entry … | the start of each entry | number of deletions | number of entries
 *
 * The version is that of row-bytes.ts. The numbers have two little-endian bytes. An entry has the length of its key, the
 * key, and a value unless it is a deletion. The length is one byte, or 255 and four bytes.
 */

import { ByteWriter } from "../../formats/byte-writer.ts";
import { ValueReader } from "../../formats/read-row.ts";
import { rowBytesVersion } from "../../formats/row-bytes-form.ts";
import { writeValue } from "../../formats/write-row.ts";
import type { Row } from "../../values/sql-value.ts";

/** With its headers, a full block takes two pages of LMDB. A larger entry has its own block. */
export const blockBytesMax = 8100;
const longKey = 255;

export function writeEntry(out: ByteWriter, key: string, value: Row | undefined): void {
  out.byte(Math.min(key.length, longKey));
  if (key.length >= longKey) {
    out.reserve(4);
    out.end = out.buffer.writeUInt32LE(key.length, out.end);
  }
  out.latin1(key);
  if (value !== undefined) writeValue(out, value);
}

const keyStartOf = (bytes: Buffer, entry: number): number => entry + (bytes[entry] === longKey ? 5 : 1);

export function keyEndOf(bytes: Buffer, entry: number): number {
  const length = bytes[entry] as number;
  return length === longKey ? entry + 5 + bytes.readUInt32LE(entry + 1) : entry + 1 + length;
}

export function keyOfEntry(bytes: Buffer, entry: number): string {
  return bytes.latin1Slice(keyStartOf(bytes, entry), keyEndOf(bytes, entry));
}

/** Returns undefined for a deletion. */
export function valueOfEntry(reader: ValueReader, entry: number, end: number): Row | undefined {
  reader.at = keyEndOf(reader.bytes, entry);
  return reader.at === end ? undefined : (reader.value() as Row);
}

export class Block {
  readonly bytes: Buffer;
  readonly count: number;
  readonly #startsAt: number;
  #reader: ValueReader | undefined;
  /** The result of the last search. Operators take their keys in order, so the next result is near it. */
  #found = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.count = this.#numberAt(bytes.length - 2);
    this.#startsAt = bytes.length - 4 - 2 * this.count;
  }

  get deletions(): number {
    return this.#numberAt(this.bytes.length - 4);
  }

  startOf(index: number): number {
    return index === this.count ? this.#startsAt : this.#numberAt(this.#startsAt + 2 * index);
  }

  keyAt(index: number): string {
    return keyOfEntry(this.bytes, this.startOf(index));
  }

  isDeletion(index: number): boolean {
    return keyEndOf(this.bytes, this.startOf(index)) === this.startOf(index + 1);
  }

  valueAt(index: number): Row | undefined {
    this.#reader ??= new ValueReader(this.bytes);
    return valueOfEntry(this.#reader, this.startOf(index), this.startOf(index + 1));
  }

  /** Returns a negative number if the entry comes before the key. */
  compare(index: number, key: string): number {
    const { bytes } = this;
    const entry = this.startOf(index);
    const start = keyStartOf(bytes, entry);
    const length = keyEndOf(bytes, entry) - start;
    for (let at = 0, shared = Math.min(length, key.length); at < shared; at++) {
      const difference = (bytes[start + at] as number) - key.charCodeAt(at);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  /** The position of the first entry from this key on. */
  indexOf(key: string): number {
    let low = 0;
    let high = this.count;
    for (let middle = Math.min(this.#found, high - 1), tries = 0; low < high; tries++) {
      const isBefore = this.compare(middle, key) < 0;
      if (isBefore) low = middle + 1;
      else high = middle;
      middle = tries > 0 ? (low + high) >>> 1 : isBefore ? low : high - 1;
    }
    this.#found = low;
    return low;
  }

  #numberAt(at: number): number {
    return (this.bytes[at] as number) | ((this.bytes[at + 1] as number) << 8);
  }
}

/** Takes entries in the order of their keys. */
export class BlockBuilder {
  readonly #out = new ByteWriter(2 * blockBytesMax);
  readonly #built: (block: Block) => void;
  #starts: number[] = [];
  #deletions = 0;

  constructor(built: (block: Block) => void) {
    this.#built = built;
  }

  add(bytes: Buffer, entry: number, end: number): void {
    const out = this.#out;
    if (out.length + end - entry + 2 * (this.#starts.length + 3) > blockBytesMax) this.finish();
    if (this.#starts.length === 0) out.byte(rowBytesVersion);
    this.#starts.push(out.length);
    if (keyEndOf(bytes, entry) === end) this.#deletions++;
    out.reserve(end - entry);
    out.end += bytes.copy(out.buffer, out.end, entry, end);
  }

  /** Ends the current block. */
  finish(): void {
    const [out, numbers] = [this.#out, this.#starts];
    if (numbers.length === 0) return;
    numbers.push(this.#deletions, numbers.length);
    for (const number of numbers) {
      out.byte(number & 255);
      out.byte(number >>> 8);
    }
    [this.#starts, this.#deletions] = [[], 0];
    this.#built(new Block(out.take()));
  }
}
