/**
 * Fast path for common JSON rows, in less than half the time of `JSON.parse`: objects of short numbers, texts, true,
 * false and null, straight from their bytes. All other JSON, and all errors, are left to json-readers.ts.
 */

import type { SqlType } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import { isTimeOfDay } from "../values/time-text.ts";
import type { FieldRenameDetector } from "./renamed-fields.ts";
import type { FormatColumn } from "./row-format.ts";

/** Returns false if the row needs the general path; the contents of `row` are undefined then. */
export type FastJsonRowReader = (bytes: Buffer, row: SqlValue[], from: number) => boolean;

/** A field name at this position of the last row, including its closing quote. */
interface KnownField {
  readonly name: Buffer;
  readonly text: string;
  /** Undefined if no column has that name. */
  readonly index: number | undefined;
}

/** Fields that a row may have on the fast path. */
const fieldsMax = 1_000;

const otherKinds: readonly SqlType["kind"][] = ["ARRAY", "MAP", "STRUCT", "BYTES"];

/** Returns undefined if the fast path does not support the columns. */
export function fastJsonRowReader(
  columns: readonly FormatColumn[],
  detectRenames?: FieldRenameDetector,
): FastJsonRowReader | undefined {
  const indexes = new Map(columns.map(({ name }, index) => [name.toUpperCase(), index]));
  const types = columns.map(({ type }) => type);
  if (indexes.size < columns.length || types.some(({ kind }) => otherKinds.includes(kind))) return undefined;
  const lastFields: KnownField[] = [];
  /** The number of fields of the last row; 0 if `lastFields` has changed since. */
  let lastCount = 0;
  const fieldAt = (position: number): KnownField | undefined => {
    const last = lastFields[position];
    if (last !== undefined && skipBytes(last.name)) return last;
    const name = readName();
    if (name === undefined || position >= fieldsMax) return undefined;
    const text = name.toString("utf8", 0, name.length - 1);
    const field = { name: Buffer.from(name), text, index: indexes.get(text.toUpperCase()) };
    lastCount = 0;
    lastFields[position] = field;
    return field;
  };
  return (source, row, from) => {
    begin(source);
    if (!skip(openBrace)) return false;
    const end = from + types.length;
    for (let index = from; index < end; index++) row[index] = unread;
    let position = 0;
    for (; position === 0 || skip(comma); position++) {
      const field = skip(quote) ? fieldAt(position) : undefined;
      if (field === undefined || !skip(colon)) return false;
      const { index } = field;
      const value = readValue(index === undefined ? undefined : types[index]);
      if (value === undefined) return false;
      if (index === undefined) continue;
      // Duplicate names are left to the general path, which decides which one wins.
      if (row[from + index] !== unread) return false;
      row[from + index] = value;
    }
    for (let index = from; index < end; index++) if (row[index] === unread) row[index] = null;
    if (!skip(closeBrace) || !isAtEnd()) return false;
    if (position !== lastCount) detectRenames?.(lastFields.slice(0, position).map(({ text }) => text));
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

const nothing: Buffer = Buffer.alloc(0);
let bytes = nothing;
let at = 0;

function begin(source: Buffer): void {
  bytes = source;
  at = 0;
}

function skipSpace(): void {
  for (let byte = bytes[at]; byte === space || byte === 0x0a || byte === 0x0d || byte === 0x09; byte = bytes[at]) at++;
}

function isAtEnd(): boolean {
  skipSpace();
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

/** Skips these bytes if they are next. */
function skipBytes(expected: Buffer): boolean {
  const source = bytes;
  const start = at;
  for (let index = 0; index < expected.length; index++) if (source[start + index] !== expected[index]) return false;
  at = start + expected.length;
  return true;
}

/** A field name with its closing quote. */
function readName(): Buffer | undefined {
  const end = bytes.indexOf(quote, at) + 1;
  const name = bytes.subarray(at, end);
  at = end;
  return end === 0 || name.includes(backslash) ? undefined : name;
}

/** Skips the value if `type` is undefined. Returns undefined if the value needs the general path. */
function readValue(type: SqlType | undefined): SqlValue | undefined {
  if (bytes[at] === space) skipSpace();
  const first = bytes[at];
  if (first === quote) return readText(type);
  if (first === minus || isDigit(first)) return readNumber(type);
  for (const { word, value } of words) {
    if (first !== word[0] || !skipBytes(word)) continue;
    return value === null || type === undefined || type.kind === "BOOLEAN" ? value : undefined;
  }
  return undefined;
}

const words = [
  { word: Buffer.from("null"), value: null },
  { word: Buffer.from("true"), value: true },
  { word: Buffer.from("false"), value: false },
];

/** Shorter texts are built character by character, because a call of Buffer costs more. */
const copiedLengthMax = 10;

function readText(type: SqlType | undefined): string | null | undefined {
  const source = bytes;
  const start = at + 1;
  let end = start;
  let bits = 0;
  for (let byte = source[end]; byte !== quote; byte = source[++end]) {
    if (byte === undefined || byte === backslash || byte < 0x20) return undefined;
    bits |= byte;
  }
  at = end + 1;
  if (type === undefined) return null;
  if (type.kind !== "VARCHAR") return undefined;
  if (bits > 127) {
    const decoded = source.toString("utf8", start, end);
    // The general path reports invalid UTF-8.
    return decoded.includes("\ufffd") ? undefined : decoded;
  }
  if (end - start > copiedLengthMax) return source.toString("latin1", start, end);
  let text = "";
  for (let position = start; position < end; position++) text += String.fromCharCode(source[position] ?? 0);
  return text;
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
