/**
 * The byte format of an *entry* of the LSM tree, which is a key and its value: the length of the key, the key, and the
 * encoded value. A deletion has no value. The length is one byte, or 255 and four bytes. So the deletion of "ab" is `02
 * 61 62`. An entry does not say where it ends, so its container must.
 *
 * Entries are compared and copied in place, because creating a string or a slice costs more than a search.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { ByteWriter } from "../../formats/byte-writer.ts";
import { ValueReader } from "../../formats/read-row.ts";

const longKey = 255;
/** Up to these lengths a loop copies, because a call of Buffer has a fixed cost. */
const copiedMax = { bytes: 160, characters: 12 };

/** Reads the value of an entry in another way, such as only some of its columns. The value ends before `end`. */
export type DecodeValue = (reader: ValueReader, end: number) => Row;

export interface ValueVisitor {
  readonly countMax: number;
  readonly decode?: DecodeValue | undefined;
  /** This function must not use the store. */
  readonly visit: (value: Row) => void;
}

/** Bytes with entries. A DataView reads four at a time. */
export class EntryBytes {
  readonly bytes: Buffer;
  readonly view: DataView;
  #reader: ValueReader | undefined;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  valueAt(position: number, end: number, decode?: DecodeValue): Row {
    this.#reader ??= new ValueReader(this.bytes, true);
    this.#reader.at = position;
    return decode === undefined ? (this.#reader.value() as Row) : decode(this.#reader, end);
  }
}

const noBytes = new EntryBytes(Buffer.alloc(0));

/** Points to an entry in a buffer. Each cursor reuses one such object. */
export class Entry {
  source: EntryBytes = noBytes;
  start = 0;
  keyStart = 0;
  keyEnd = 0;
  end = 0;

  get key(): string {
    return this.source.bytes.latin1Slice(this.keyStart, this.keyEnd);
  }

  get keyLength(): number {
    return this.keyEnd - this.keyStart;
  }

  get isDeletion(): boolean {
    return this.keyEnd === this.end;
  }

  get value(): Row {
    return this.source.valueAt(this.keyEnd, this.end);
  }

  decode(decode: DecodeValue | undefined): Row {
    return this.source.valueAt(this.keyEnd, this.end, decode);
  }

  pointTo(source: EntryBytes, start: number, end: number): this {
    const length = source.view.getUint8(start);
    this.source = source;
    this.start = start;
    this.keyStart = start + (length === longKey ? 5 : 1);
    this.keyEnd = this.keyStart + (length === longKey ? source.view.getInt32(start + 1) : length);
    this.end = end;
    return this;
  }

  /** Makes this object the key of a search. It overwrites its own bytes, so it must never have pointed to others. */
  setKey(key: string): this {
    const { length } = key;
    if (length + 5 > this.source.bytes.length) this.source = new EntryBytes(Buffer.alloc(length + longKey));
    const { bytes, view } = this.source;
    const keyStart = length < longKey ? 1 : 5;
    bytes[0] = Math.min(length, longKey);
    view.setInt32(1, length);
    if (length > copiedMax.characters) bytes.latin1Write(key, keyStart, length);
    else for (let at = 0; at < length; at++) bytes[keyStart + at] = key.charCodeAt(at);
    return this.pointTo(this.source, 0, keyStart + length);
  }

  /** Returns a negative number if this entry's key comes first. */
  compare(other: Entry): number {
    return compareEntryAt(this.source.view, this.start, other);
  }

  beginsWith({ source, keyStart, keyLength }: Entry): boolean {
    if (keyLength > this.keyLength) return false;
    const { bytes } = this.source;
    // Neighbouring keys differ at the end.
    for (let at = keyLength - 1; at >= 0; at--)
      if (bytes[this.keyStart + at] !== source.bytes[keyStart + at]) return false;
    return true;
  }

  /** Whether this entry's key comes after the key of the entry at `start`. */
  follows(view: DataView, start: number): boolean {
    return compareEntryAt(view, start, this) < 0;
  }

  /** Appends the bytes from `start` to `end` to `out`. */
  copyTo(out: ByteWriter, end: number, start: number = this.start): void {
    out.reserve(end - start);
    const { view, bytes } = this.source;
    const distance = out.end - start;
    let at = start;
    if (end - at > copiedMax.bytes) at += bytes.copy(out.buffer, out.end, at, end);
    for (; at + 4 <= end; at += 4) out.view.setInt32(at + distance, view.getInt32(at, true), true);
    for (; at < end; at++) out.buffer[at + distance] = bytes[at] as number;
    out.end = end + distance;
  }
}

function compareEntryAt(view: DataView, start: number, { source, keyStart, keyEnd }: Entry): number {
  let length = view.getUint8(start);
  let at = start + 1;
  if (length === longKey) {
    length = view.getInt32(at);
    at += 4;
  }
  const other = source.view;
  const distance = keyStart - at;
  const end = at + Math.min(length, keyEnd - keyStart);
  for (; at + 4 <= end; at += 4) {
    const word = view.getUint32(at);
    const otherWord = other.getUint32(at + distance);
    if (word !== otherWord) return word < otherWord ? -1 : 1;
  }
  for (; at < end; at++) {
    const difference = view.getUint8(at) - other.getUint8(at + distance);
    if (difference !== 0) return difference;
  }
  return length - (keyEnd - keyStart);
}

/** Where the entries begin, in the order of their keys. */
export type EntryStarts = Pick<readonly number[], "length" | "at">;

/**
 * Returns the index of the first entry from this key on. Operators take their keys in order, so the search goes out from
 * `hint` in growing steps. Without a hint it is a binary search.
 */
export function searchEntries({ view }: EntryBytes, starts: EntryStarts, key: Entry, hint?: number): number {
  let low = 0;
  let high = starts.length;
  let middle = Math.min(hint ?? high >>> 1, high - 1);
  for (let reach = hint === undefined ? high : 0; low < high; reach = Math.min(4 * reach + 2, high)) {
    const sign = compareEntryAt(view, starts.at(middle) as number, key);
    if (sign === 0) return middle;
    if (sign < 0) low = middle + 1;
    else high = middle;
    const half = (low + high) >>> 1;
    middle = sign < 0 ? Math.min(half, low + reach) : Math.max(half, high - 1 - reach);
  }
  return low;
}
