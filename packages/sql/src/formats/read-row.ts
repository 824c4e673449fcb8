/** Reads the bytes of a row, whose format is in row-bytes.ts. Throws an Error if they are corrupt. */
import type { Row, SqlValue } from "../values/sql-value.ts";
import { rowBytesTypeTags, rowBytesVersion } from "./row-bytes-form.ts";

/** Nesting depth of values. Types in statements cannot be nested deeper. */
const depthMax = 250;

const nothing: Buffer = Buffer.alloc(0);
let bytes = nothing;
let at = 0;

export function decodeRowBytes(source: Buffer): Row {
  bytes = source;
  at = 0;
  try {
    const found = nextByte();
    if (found !== rowBytesVersion)
      throw new Error(`the row has version ${found}, but only version ${rowBytesVersion} is supported`);
    const row = readValues(readCount(), 0);
    if (at !== source.length)
      throw new Error(`the row has unexpected bytes after its end, at byte ${at} of ${source.length}`);
    return row;
  } finally {
    // Releases the memory of the row.
    bytes = nothing;
  }
}

function nextByte(): number {
  const byte = bytes[at++];
  if (byte === undefined) throw truncatedError();
  return byte;
}

/** Skips `length` bytes and returns where they begin. */
function skip(length: number): number {
  const start = at;
  at += length;
  if (at > bytes.length) throw truncatedError();
  return start;
}

function truncatedError(): Error {
  return new Error("the row is truncated in the middle of a value");
}

/** Every value has at least one byte, so a count above the number of remaining bytes is invalid. */
function readCount(): number {
  let count = 0;
  for (let factor = 1; ; factor *= 128) {
    const byte = nextByte();
    count += (byte & 127) * factor;
    if (count > bytes.length) throw new Error("the row has a count or length beyond its end");
    if (byte < 128) return count;
    if (factor > 2 ** 32) throw new Error("the row has an unterminated count");
  }
}

function readValues(count: number, depth: number): SqlValue[] {
  const values: SqlValue[] = [];
  for (let index = 0; index < count; index++) values.push(readValue(depth));
  return values;
}

function readValue(depth: number): SqlValue {
  const tag = nextByte();
  if (tag >= rowBytesTypeTags.shortText) return readText(tag - rowBytesTypeTags.shortText);
  if (tag >= rowBytesTypeTags.smallNumber) return tag - rowBytesTypeTags.smallNumber;
  switch (tag) {
    case rowBytesTypeTags.null:
      return null;
    case rowBytesTypeTags.false:
      return false;
    case rowBytesTypeTags.true:
      return true;
    case rowBytesTypeTags.float64:
      return bytes.readDoubleBE(skip(8));
    case rowBytesTypeTags.int16:
      return bytes.readInt16BE(skip(2));
    case rowBytesTypeTags.int32:
      return bytes.readInt32BE(skip(4));
    case rowBytesTypeTags.int48:
      return bytes.readInt16BE(skip(2)) * 2 ** 32 + bytes.readUInt32BE(skip(4));
    case rowBytesTypeTags.text:
      return readText(readCount());
    default:
      return readRareValue(tag, depth);
  }
}

function readRareValue(tag: number, depth: number): SqlValue {
  if (depth === depthMax) throw new Error(`the row has more than ${depthMax} nested values`);
  const count = readCount();
  switch (tag) {
    case rowBytesTypeTags.bigint:
      return readBigint(count);
    case rowBytesTypeTags.negativeBigint:
      return -1n - readBigint(count);
    case rowBytesTypeTags.utf16Text:
      return bytes.toString("utf16le", skip(count), at);
    case rowBytesTypeTags.bytes:
      return bytes.subarray(skip(count), at);
    case rowBytesTypeTags.array:
      return readValues(count, depth + 1);
    case rowBytesTypeTags.map: {
      const map = new Map<SqlValue, SqlValue>();
      for (let index = 0; index < count; index++) map.set(readValue(depth + 1), readValue(depth + 1));
      return map;
    }
    default:
      throw new Error(`the row has a value of the unknown type ${tag}`);
  }
}

function readBigint(length: number): bigint {
  return length === 0 ? 0n : BigInt(`0x${bytes.toString("hex", skip(length), at)}`);
}

/** Shorter texts are built character by character, because a call of Buffer costs more. */
const copiedLengthMax = 12;

function readText(length: number): string {
  const start = skip(length);
  if (length <= copiedLengthMax) {
    let text = "";
    for (let index = start; index < at; index++) {
      const code = bytes[index] ?? 128;
      if (code > 127) return bytes.toString("utf8", start, at);
      text += String.fromCharCode(code);
    }
    return text;
  }
  return bytes.toString("utf8", start, at);
}
