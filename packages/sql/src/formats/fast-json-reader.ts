/**
 * Fast path for common JSON rows, in less than half the time of `JSON.parse`: objects of short numbers, texts, times,
 * true, false and null, straight from their bytes. All other JSON, and all errors, are left to json-readers.ts.
 */

import type { SqlType } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import { isTimeOfDay } from "../values/time-text.ts";
import { variantParser } from "../values/variant-values.ts";
import { readIsoTimestamp } from "./fast-timestamp-reader.ts";
import type { FieldRenameDetector } from "./renamed-fields.ts";
import type { FormatColumn } from "./row-format.ts";

/** Returns false if the row needs the general path; the contents of `row` are undefined then. */
export type FastJsonRowReader = (bytes: Buffer, row: SqlValue[], from: number) => boolean;

/** The field at this position of the last row. */
interface KnownField {
  /** All bytes between the previous value and its own, such as `,"name":`. */
  readonly before: Pattern;
  readonly name: string;
  /** Undefined if no column has that name. */
  readonly column:
    | {
        readonly index: number;
        readonly type: SqlType;
        readonly isUsed: boolean;
        readonly parse: ReturnType<typeof variantParser>;
      }
    | undefined;
}

/** At least four bytes, as words. The last word ends with them, so it may overlap the one before. */
interface Pattern {
  readonly length: number;
  readonly words: Int32Array;
}

/** Fields that a row may have on the fast path. */
const fieldsMax = 1_000;

const otherKinds: readonly SqlType["kind"][] = ["ARRAY", "MAP", "STRUCT", "BYTES"];
const otherVariants: readonly SqlType["variant"][] = ["json", "jsonb", "float4"];

/** Returns undefined if the fast path does not support the columns. The `unused` ones are checked, but may stay NULL. */
export function fastJsonRowReader(
  columns: readonly FormatColumn[],
  detectRenames?: FieldRenameDetector,
  unused?: ReadonlySet<number>,
): FastJsonRowReader | undefined {
  const byName = new Map(
    columns.map(({ name, type }, index) => [
      name.toUpperCase(),
      { index, type, isUsed: !unused?.has(index), parse: variantParser(type) },
    ]),
  );
  if (
    byName.size < columns.length ||
    columns.some(({ type }) => otherKinds.includes(type.kind) || otherVariants.includes(type.variant))
  )
    return undefined;
  const lastFields: KnownField[] = [];
  /** The number of fields of the last row; 0 if `lastFields` has changed since. */
  let lastCount = 0;
  const fieldAt = (position: number): KnownField | undefined => {
    const last = lastFields[position];
    if (last !== undefined && skipPattern(last.before)) return last;
    const start = at;
    const name = position < fieldsMax && skip(position === 0 ? openBrace : comma) ? readName() : undefined;
    if (name === undefined) {
      at = start;
      return undefined;
    }
    lastCount = 0;
    lastFields[position] = { before: patternOf(bytes, start, at), name, column: byName.get(name.toUpperCase()) };
    return lastFields[position];
  };
  return (source, row, from) => {
    begin(source);
    const end = from + columns.length;
    for (let index = from; index < end; index++) row[index] = unread;
    let position = 0;
    for (let field = fieldAt(0); field !== undefined; field = fieldAt(++position)) {
      const { column } = field;
      const value = readValue(column);
      if (value === undefined) return false;
      if (column === undefined) continue;
      // Duplicate names are left to the general path, which decides which one wins.
      if (row[from + column.index] !== unread) return false;
      row[from + column.index] = value;
    }
    for (let index = from; index < end; index++) if (row[index] === unread) row[index] = null;
    if (position === 0 || !skip(closeBrace) || !isAtEnd()) return false;
    if (position !== lastCount) detectRenames?.(lastFields.slice(0, position).map(({ name }) => name));
    lastCount = position;
    return true;
  };
}

/** Marks a field of the row that the JSON has not had yet. */
const unread: SqlValue = [];

const space = 0x20;
const quote = 0x22;
const comma = 0x2c;
const minus = 0x2d;
const point = 0x2e;
const zero = 0x30;
const nine = 0x39;
const colon = 0x3a;
const backslash = 0x5c;
const openBrace = 0x7b;
const closeBrace = 0x7d;

let bytes: Buffer = Buffer.alloc(0);
let at = 0;
/** The memory that `bytes` is a part of, from `base` on. The records of a batch share it. */
let memory = bytes.buffer;
let view = new DataView(memory);
let base = 0;

function begin(source: Buffer): void {
  bytes = source;
  at = 0;
  base = source.byteOffset;
  if (source.buffer === memory) return;
  memory = source.buffer;
  view = new DataView(memory);
}

function skipSpace(): void {
  for (let byte = bytes[at]; byte === space || byte === 0x0a || byte === 0x0d || byte === 0x09; byte = bytes[at]) at++;
}

function isAtEnd(): boolean {
  if (at < bytes.length) skipSpace();
  return at === bytes.length;
}

/** Skips the byte if it is next. */
function skip(byte: number): boolean {
  if (bytes[at] !== byte) {
    skipSpace();
    if (bytes[at] !== byte) return false;
  }
  at++;
  return true;
}

function patternOf(source: Buffer, start = 0, end: number = source.length): Pattern {
  const words = new Int32Array(Math.ceil((end - start) / 4));
  for (let index = 0; index < words.length; index++)
    words[index] = source.readInt32LE(Math.min(start + 4 * index, end - 4));
  return { length: end - start, words };
}

/** Skips these bytes if they are next. */
function skipPattern({ length, words }: Pattern): boolean {
  if (at + length > bytes.length) return false;
  const source = view;
  const start = base + at;
  for (let index = 0; index < words.length; index++)
    if (source.getInt32(start + Math.min(4 * index, length - 4), true) !== words[index]) return false;
  at += length;
  return true;
}

/** Reads a field name and its colon. */
function readName(): string | undefined {
  const end = skip(quote) ? bytes.indexOf(quote, at) : -1;
  if (end < 0) return undefined;
  const name = bytes.utf8Slice(at, end);
  at = end + 1;
  return name.includes("\\") || !skip(colon) ? undefined : name;
}

/** Skips the value if it has no column. Returns undefined if the value needs the general path. */
function readValue(column: KnownField["column"]): SqlValue | undefined {
  if (bytes[at] === space) skipSpace();
  const first = bytes[at];
  if (first === quote) return readText(column);
  if (first === minus || isDigit(first)) return readNumber(column?.type);
  for (const { pattern, value } of literals) {
    if (!skipPattern(pattern)) continue;
    return value === null || column === undefined || column.type.kind === "BOOLEAN" ? value : undefined;
  }
  return undefined;
}

const literals = [null, true, false].map((value) => ({ pattern: patternOf(Buffer.from(String(value))), value }));

const msTimestampLength = "2026-01-31T12:00:00.000Z".length;

function tryParse(parse: (text: string) => SqlValue, text: string): SqlValue | undefined {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

function readText(column: KnownField["column"]): SqlValue | undefined {
  const source = bytes;
  const start = at + 1;
  let end = afterPlainWords(start);
  let bits = 0;
  for (let byte = source[end]; byte !== quote; byte = source[++end]) {
    if (byte === undefined || byte === backslash || byte < space) return undefined;
    bits |= byte;
  }
  at = end + 1;
  if (column === undefined) return null;
  const { kind } = column.type;
  if (
    column.parse !== undefined &&
    (kind !== "TIMESTAMP" || end - start > msTimestampLength || isDigit(source[end - 1]))
  )
    return bits < 128 ? tryParse(column.parse, source.latin1Slice(start, end)) : undefined;
  if (kind !== "VARCHAR") return kind === "TIMESTAMP" ? readIsoTimestamp(source, start, end) : undefined;
  if (bits < 128) return column.isUsed ? source.latin1Slice(start, end) : null;
  const decoded = source.utf8Slice(start, end);
  // The general path reports invalid UTF-8.
  return decoded.includes("\ufffd") ? undefined : decoded;
}

/** Skips four bytes at a time while they are ASCII, but no quote, backslash or control character. */
function afterPlainWords(start: number): number {
  const source = view;
  const last = base + bytes.length - 4;
  let position = base + start;
  for (; position <= last; position += 4) {
    const word = source.getInt32(position, true);
    // Each subtraction sets the highest bit of a byte that was smaller.
    const borrows = (word - 0x20202020) | ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101);
    if (((word | borrows) & 0x80808080) !== 0) break;
  }
  return position - base;
}

function isDigit(byte: number | undefined): byte is number {
  return byte !== undefined && byte >= zero && byte <= nine;
}

/** Doubles represent up to this many digits exactly. */
const digitsMax = 15;

const powersOfTen = Array.from({ length: digitsMax + 1 }, (_, exponent) => Number(`1e${exponent}`));

function powerOfTen(exponent: number): number {
  return powersOfTen[exponent] ?? Number.NaN;
}

function readNumber(type: SqlType | undefined): SqlValue | undefined {
  const from = at;
  const isNegative = bytes[at] === minus;
  const start = isNegative ? ++at : at;
  let digits = readDigits(0);
  let length = at - start;
  if (length === 0 || (length > 1 && bytes[start] === zero)) return undefined;
  let scale = 0;
  const next = bytes[at];
  if (next === point) {
    const first = ++at;
    digits = readDigits(digits);
    scale = at - first;
    length += scale;
    if (scale === 0) return undefined;
  }
  // An exponent follows.
  if (bytes[at] === 0x65 || bytes[at] === 0x45) return undefined;
  if (type === undefined) return null;
  if (length > digitsMax) return type.kind === "DOUBLE" ? Number(bytes.toString("latin1", from, at)) : undefined;
  return numberOf(type, isNegative ? -digits : digits, scale);
}

/** Continues the number `before` with the next digits. */
function readDigits(before: number): number {
  const source = bytes;
  let digits = before;
  let position = at;
  for (let byte = source[position]; isDigit(byte); byte = source[++position]) {
    digits = digits * 10 + byte - zero;
  }
  at = position;
  return digits;
}

/** The value of a number with `scale` decimal places. */
function numberOf(type: SqlType, digits: number, scale: number): SqlValue | undefined {
  switch (type.kind) {
    case "DOUBLE":
      return digits / powerOfTen(scale);
    case "DECIMAL": {
      // NaN, the result of too many decimal places, fails the comparison.
      const fitted = digits * powerOfTen(type.scale - scale);
      const limit = powerOfTen(Math.min(type.precision, digitsMax));
      return Math.abs(fitted) < limit ? BigInt(fitted) : undefined;
    }
    case "INT":
      return scale === 0 && (digits | 0) === digits ? digits | 0 : undefined;
    case "TIME":
      return scale === 0 && isTimeOfDay(digits) ? digits + 0 : undefined;
    case "VARCHAR":
    case "BOOLEAN":
      return undefined;
    default:
      // Adding zero turns -0 into 0.
      return scale === 0 ? digits + 0 : undefined;
  }
}
