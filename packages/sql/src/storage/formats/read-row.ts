/**
 * Reads a row from the binary format of stores and changelogs, and throws an Error if the bytes are corrupt. The format
 * has a version byte, the count of the values, and then each value as a type tag and its data. For example, `[5, "ab"]`
 * is `01 02 45 82 61 62`: small numbers and the lengths of short texts are part of the tag. row-bytes.ts has all tags.
 */

import { newRow } from "../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { packedUuidBytes, unpackUuid } from "./packed-uuid.ts";
import { rowBytesVersion, rowBytesTypeTags as tags } from "./row-bytes-form.ts";

/** Nesting depth of values. Types in statements cannot be nested deeper. */
const depthMax = 250;

const fixedSizes = new Map<number, number>([
  [tags.null, 1],
  [tags.false, 1],
  [tags.true, 1],
  [tags.float64, 9],
  [tags.int16, 3],
  [tags.int32, 5],
  [tags.int48, 7],
  [tags.uuid, 1 + packedUuidBytes],
]);
/** The size of a value, tag included, by its tag. It is 0 if a count follows the tag. */
const sizes = Uint8Array.from({ length: 256 }, (_, tag) =>
  tag >= tags.smallNumber ? 1 + Math.max(0, tag - tags.shortText) : (fixedSizes.get(tag) ?? 0),
);

const truncatedError = (): Error => new Error("the row is truncated in the middle of a value");

export function decodeRowBytes(source: Buffer): Row {
  const reader = new ValueReader(source);
  const row = reader.values(reader.count(), 0);
  if (!reader.isAtEnd)
    throw new Error(`the row has unexpected bytes after its end, at byte ${reader.at} of ${source.length}`);
  return row;
}

/** Reads the values that follow the version. */
export class ValueReader {
  readonly bytes: Buffer;
  at = 0;
  readonly #isReused: boolean;

  /** If the caller reuses the buffer (`isReused`), values of bytes are copied out of it. */
  constructor(bytes: Buffer, isReused = false) {
    this.#isReused = isReused;
    this.bytes = bytes;
    const found = this.#byte();
    if (found !== rowBytesVersion)
      throw new Error(`the row has version ${found}, but only version ${rowBytesVersion} is supported`);
  }

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  /** Skips `length` bytes and returns where they begin. */
  skip(length: number): number {
    const start = this.at;
    this.at += length;
    if (this.at > this.bytes.length) throw truncatedError();
    return start;
  }

  /** Every value has at least one byte, so a count above the number of remaining bytes is invalid. */
  count(): number {
    let count = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#byte();
      count += (byte & 127) * factor;
      if (count > this.bytes.length) throw new Error("the row has a count or length beyond its end");
      if (byte < 128) return count;
      if (factor > 2 ** 32) throw new Error("the row has an unterminated count");
    }
  }

  values(count: number, depth: number): SqlValue[] {
    const values = newRow(count);
    for (let index = 0; index < count; index++) values[index] = this.value(depth);
    return values;
  }

  value(depth = 0): SqlValue {
    const tag = this.#byte();
    if (tag >= tags.shortText) return this.#text(tag - tags.shortText);
    if (tag >= tags.smallNumber) return tag - tags.smallNumber;
    switch (tag) {
      case tags.int16:
        return this.#int16();
      case tags.int32:
        return this.#int32();
      case tags.int48:
        return this.#int16() * 2 ** 32 + (this.#int32() >>> 0);
      case tags.null:
        return null;
      case tags.false:
        return false;
      case tags.true:
        return true;
      case tags.float64:
        return this.bytes.readDoubleBE(this.skip(8));
      case tags.text:
        return this.#text(this.count());
      case tags.uuid:
        return unpackUuid(this.bytes, this.skip(packedUuidBytes));
      default:
        return this.#countedValue(tag, depth);
    }
  }

  /** Moves to the first item of an array, and returns their number. */
  enterArray(): number {
    if (this.#byte() !== tags.array) throw new Error("the row has another value in the place of an array");
    return this.count();
  }

  /** Like `value`, but does not build the string of a text. */
  skipValue(): void {
    const tag = this.bytes[this.at] as number;
    const size = sizes[tag] as number;
    if (size > 0) this.skip(size);
    else if (tag !== tags.text) this.value();
    else {
      this.skip(1);
      this.skip(this.count());
    }
  }

  /**
   * Returns where `count` values from `start` on end. The caller must check the result against the end of the bytes.
   */
  endOfValues(start: number, count: number): number {
    const { bytes } = this;
    let at = start;
    for (let left = count; left > 0; left--) {
      const size = sizes[bytes[at] as number] as number;
      if (size > 0) at += size;
      else {
        this.at = at;
        this.skipValue();
        at = this.at;
      }
    }
    return at;
  }

  #countedValue(tag: number, depth: number): SqlValue {
    if (depth === depthMax) throw new Error(`the row has more than ${depthMax} nested values`);
    const count = this.count();
    switch (tag) {
      case tags.array:
        return this.values(count, depth + 1);
      case tags.bigint:
        return this.#bigint(count);
      case tags.negativeBigint:
        return -1n - this.#bigint(count);
      case tags.utf16Text:
        return this.bytes.toString("utf16le", this.skip(count), this.at);
      case tags.bytes: {
        const bytes = this.bytes.subarray(this.skip(count), this.at);
        return this.#isReused ? Buffer.from(bytes) : bytes;
      }
      case tags.map: {
        const map = new Map<SqlValue, SqlValue>();
        for (let index = 0; index < count; index++) map.set(this.value(depth + 1), this.value(depth + 1));
        return map;
      }
      default:
        throw new Error(`the row has a value of the unknown type ${tag}`);
    }
  }

  #byte(): number {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw truncatedError();
    return byte;
  }

  #int16(): number {
    const at = this.skip(2);
    return (((this.bytes[at] as number) << 24) >> 16) | (this.bytes[at + 1] as number);
  }

  #int32(): number {
    const { bytes } = this;
    const at = this.skip(4);
    const high = ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
    return (high << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
  }

  #bigint(length: number): bigint {
    return length === 0 ? 0n : BigInt(`0x${this.bytes.toString("hex", this.skip(length), this.at)}`);
  }

  #text(length: number): string {
    return this.bytes.utf8Slice(this.skip(length), this.at);
  }
}
