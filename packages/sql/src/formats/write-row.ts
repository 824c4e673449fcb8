/** Writes the bytes of a row; row-bytes.ts describes the format. */
import type { Row, SqlValue } from "../values/sql-value.ts";
import { rowBytesTypeTags, rowBytesVersion } from "./row-bytes-form.ts";

/** Rows are slices of this buffer, one after the other. A new buffer replaces it when it is full. */
let buffer = Buffer.alloc(0);
/** The start of the current row, and the end of what is written of it. */
let start = 0;
let end = 0;

const bufferSize = 64 * 1024;

const int16Max = 2 ** 15;
const int32Max = 2 ** 31;
const int48Max = 2 ** 47;

export function encodeRowBytes(row: Row): Uint8Array {
  // Overwrites the beginning of a row that failed.
  end = start;
  reserve(16);
  buffer[end++] = rowBytesVersion;
  writeCount(row.length);
  for (let index = 0; index < row.length; index++) writeValue(row[index] ?? null);
  const written = buffer.subarray(start, end);
  start = end;
  return written;
}

/** Makes room for `length` more bytes of the row. */
function reserve(length: number): void {
  if (end + length <= buffer.length) return;
  const written = end - start;
  const next = Buffer.allocUnsafeSlow(Math.max(bufferSize, 2 * written + length));
  buffer.copy(next, 0, start, end);
  buffer = next;
  start = 0;
  end = written;
}

function writeValue(value: SqlValue): void {
  // Enough for the type byte and a count or a number.
  reserve(16);
  if (typeof value === "string") writeText(value);
  else if (typeof value === "number") writeNumber(value);
  else if (value === null) buffer[end++] = rowBytesTypeTags.null;
  else if (typeof value === "boolean") buffer[end++] = value ? rowBytesTypeTags.true : rowBytesTypeTags.false;
  else if (typeof value === "bigint") writeBigint(value);
  else if (Array.isArray(value)) writeArray(value);
  else if (value instanceof Map) writeMap(value);
  else writeBytes(rowBytesTypeTags.bytes, requireBytes(value as Uint8Array));
}

/** Only the state of a user-defined function is unchecked. Other typed arrays can be stored if their items are bytes. */
function requireBytes(value: Uint8Array): Uint8Array {
  const isView = ArrayBuffer.isView(value as unknown);
  if (isView && (value[Symbol.toStringTag] === "Uint8Array" || value.every?.((item) => item === (item & 255))))
    return value;
  throw new Error(
    "The state of an aggregate function can only consist of null, booleans, numbers, bigints, strings, Uint8Arrays, arrays and Maps.",
  );
}

function writeArray(items: readonly SqlValue[]): void {
  buffer[end++] = rowBytesTypeTags.array;
  writeCount(items.length);
  for (const item of items) writeValue(item);
}

function writeMap(map: ReadonlyMap<SqlValue, SqlValue>): void {
  buffer[end++] = rowBytesTypeTags.map;
  writeCount(map.size);
  for (const [key, value] of map) {
    writeValue(key);
    writeValue(value);
  }
}

function writeCount(count: number): void {
  while (count > 127) {
    buffer[end++] = (count & 127) | 128;
    count >>>= 7;
  }
  buffer[end++] = count;
}

function writeNumber(value: number): void {
  if (!Number.isInteger(value) || Object.is(value, -0) || value >= int48Max || value < -int48Max) {
    buffer[end++] = rowBytesTypeTags.float64;
    // NaN has many bit patterns; one is written.
    end = buffer.writeDoubleBE(Number.isNaN(value) ? Number.NaN : value, end);
  } else if (value >= 0 && value < 64) {
    buffer[end++] = rowBytesTypeTags.smallNumber + value;
  } else if (value >= -int16Max && value < int16Max) {
    buffer[end++] = rowBytesTypeTags.int16;
    end = buffer.writeInt16BE(value, end);
  } else if (value >= -int32Max && value < int32Max) {
    buffer[end++] = rowBytesTypeTags.int32;
    end = buffer.writeInt32BE(value, end);
  } else {
    buffer[end++] = rowBytesTypeTags.int48;
    end = buffer.writeIntBE(value, end, 6);
  }
}

function writeBigint(value: bigint): void {
  const isNegative = value < 0n;
  const digits = (isNegative ? -1n - value : value).toString(16);
  writeBytes(
    isNegative ? rowBytesTypeTags.negativeBigint : rowBytesTypeTags.bigint,
    Buffer.from(digits.padStart(digits.length + (digits.length & 1), "0"), "hex"),
  );
}

/** Shorter texts are copied character by character, because a call of Buffer costs more. */
const copiedLengthMax = 24;

function writeText(text: string): void {
  if (text.length <= copiedLengthMax && writeAscii(text)) return;
  if (text.isWellFormed()) writeUtf8(text);
  else writeBytes(rowBytesTypeTags.utf16Text, Buffer.from(text, "utf16le"));
}

/** Writes nothing and returns false if a character is not ASCII. */
function writeAscii(text: string): boolean {
  reserve(text.length + 1);
  const target = buffer;
  let at = end;
  target[at++] = rowBytesTypeTags.shortText + text.length;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code > 127) return false;
    target[at++] = code;
  }
  end = at;
  return true;
}

function writeUtf8(text: string): void {
  const length = Buffer.byteLength(text);
  reserve(length + 16);
  if (length < 128) {
    buffer[end++] = rowBytesTypeTags.shortText + length;
  } else {
    buffer[end++] = rowBytesTypeTags.text;
    writeCount(length);
  }
  end += buffer.write(text, end, length, "utf8");
}

function writeBytes(tag: number, bytes: Uint8Array): void {
  reserve(bytes.length + 16);
  buffer[end++] = tag;
  writeCount(bytes.length);
  buffer.set(bytes, end);
  end += bytes.length;
}
