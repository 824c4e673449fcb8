/**
 * Writes a row in the binary format of stores and changelogs: a version byte, the count of the values, and then each
 * value as a type tag and its data. For example, `[5, "ab"]` is `01 02 45 82 61 62`. Each value gets its shortest
 * encoding, so equal values have equal bytes. row-bytes.ts has all tags.
 */

import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { ByteWriter } from "./byte-writer.ts";
import { mayBeUuid, packedUuidBytes, packUuid } from "./packed-uuid.ts";
import { rowBytesVersion, rowBytesTypeTags as tags } from "./row-bytes-form.ts";

const shared = new ByteWriter();

const int16Max = 2 ** 15;
const int48Max = 2 ** 47;

export function encodeRowBytes(row: Row): Uint8Array {
  // Overwrites the beginning of a row that failed.
  shared.truncate(0);
  shared.byte(rowBytesVersion);
  shared.count(row.length);
  for (let index = 0; index < row.length; index++) writeValue(shared, row[index] ?? null);
  return shared.take();
}

export function writeValue(out: ByteWriter, value: SqlValue, packsUuids = false): void {
  if (typeof value === "number") writeNumber(out, value);
  else if (typeof value === "string") writeText(out, value, packsUuids);
  else if (value === null) out.byte(tags.null);
  else if (Array.isArray(value)) writeArray(out, value, packsUuids);
  else if (typeof value === "boolean") out.byte(value ? tags.true : tags.false);
  else if (typeof value === "bigint") writeBigint(out, value);
  else if (value instanceof Map) writeMap(out, value);
  else writeBytes(out, tags.bytes, requireBytes(value as Uint8Array));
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

function writeArray(out: ByteWriter, items: Row, packsUuids: boolean): void {
  out.byte(tags.array);
  out.count(items.length);
  for (let index = 0; index < items.length; index++) writeValue(out, items[index] as SqlValue, packsUuids);
}

function writeMap(out: ByteWriter, map: ReadonlyMap<SqlValue, SqlValue>): void {
  out.byte(tags.map);
  out.count(map.size);
  for (const [key, value] of map) {
    writeValue(out, key);
    writeValue(out, value);
  }
}

function writeNumber(out: ByteWriter, value: number): void {
  out.reserve(9);
  const { buffer, end } = out;
  const low = value | 0;
  if (!Number.isInteger(value) || Object.is(value, -0) || value >= int48Max || value < -int48Max) {
    buffer[end] = tags.float64;
    // NaN has many bit patterns; one is written.
    out.end = buffer.writeDoubleBE(Number.isNaN(value) ? Number.NaN : value, end + 1);
  } else if (low !== value) {
    buffer[end] = tags.int48;
    out.end = put16(buffer, put16(buffer, put16(buffer, end + 1, Math.floor(value / 2 ** 32)), low >> 16), low);
  } else if (low >= 0 && low < 64) {
    buffer[out.end++] = tags.smallNumber + low;
  } else if (low >= -int16Max && low < int16Max) {
    buffer[end] = tags.int16;
    out.end = put16(buffer, end + 1, low);
  } else {
    buffer[end] = tags.int32;
    out.end = put16(buffer, put16(buffer, end + 1, low >> 16), low);
  }
}

function put16(buffer: Buffer, at: number, bits: number): number {
  buffer[at] = bits >> 8;
  buffer[at + 1] = bits;
  return at + 2;
}

function writeBigint(out: ByteWriter, value: bigint): void {
  const isNegative = value < 0n;
  const digits = (isNegative ? -1n - value : value).toString(16);
  const bytes = Buffer.from(digits.padStart(digits.length + (digits.length & 1), "0"), "hex");
  writeBytes(out, isNegative ? tags.negativeBigint : tags.bigint, bytes);
}

/** Most texts are ASCII, so their length is known in advance. Others are written again. */
function writeText(out: ByteWriter, text: string, packsUuids: boolean): void {
  if (packsUuids && mayBeUuid(text) && writeUuid(out, text)) return;
  const before = out.length;
  const length = writeUtf8(out, text, text.length);
  if (length === text.length) return;
  out.truncate(before);
  if (text.isWellFormed()) writeUtf8(out, text, length);
  else writeBytes(out, tags.utf16Text, Buffer.from(text, "utf16le"));
}

function writeUuid(out: ByteWriter, text: string): boolean {
  out.reserve(1 + packedUuidBytes);
  if (!packUuid(text, out.buffer, out.end + 1)) return false;
  out.buffer[out.end] = tags.uuid;
  out.end += 1 + packedUuidBytes;
  return true;
}

function writeUtf8(out: ByteWriter, text: string, length: number): number {
  out.byte(length < 128 ? tags.shortText + length : tags.text);
  if (length >= 128) out.count(length);
  return out.utf8(text);
}

function writeBytes(out: ByteWriter, tag: number, bytes: Uint8Array): void {
  out.byte(tag);
  out.count(bytes.length);
  out.bytes(bytes);
}
