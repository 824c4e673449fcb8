/**
 * Reads the common values of JSON straight from their bytes into column values: short numbers, texts without escapes,
 * times, true, false and null. For any other value it returns undefined, and the caller parses the record in full.
 *
 * Invariant: `at` and `end` are positions in the memory that all records of a batch share. A read may run past `end`
 * into the next record, so the values count only if the caller arrives exactly at `end`.
 */
import type { DecimalSqlType, SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { isTimeOfDay } from "../../common/values/time-text.ts";
import { variantParser } from "../../common/values/variant-values.ts";
import { readUsualDate, readUsualTimestamp } from "./fast-timestamp-reader.ts";
import { textValueParser } from "./text-values.ts";

/**
 * At least four bytes to compare, as 32-bit words. The last word has the last four, so it may overlap the one before.
 */
export interface BytePattern {
  readonly length: number;
  readonly words: readonly number[];
  readonly lastWord: number;
}

export function patternOf(text: string | Buffer): BytePattern {
  const bytes = typeof text === "string" ? Buffer.from(text) : text;
  const words: number[] = [];
  for (let at = 0; at < bytes.length - 4; at += 4) words.push(bytes.readInt32LE(at));
  return { length: bytes.length, words, lastWord: bytes.readInt32LE(bytes.length - 4) };
}

/** What the cursor needs of a column. `SqlType` objects have many shapes in V8, which makes their properties slow. */
export interface CursorColumn {
  readonly type: SqlType;
  readonly kind: SqlType["kind"];
  /** An unused value is checked, but may be NULL. */
  readonly isUsed: boolean;
  readonly isUuid: boolean;
  readonly hasMicros: boolean;
  /** For a text in another than the usual form. */
  readonly parse: ((text: string) => SqlValue) | undefined;
}

const otherKinds: readonly SqlType["kind"][] = ["ARRAY", "MAP", "STRUCT", "BYTES"];
const otherVariants: readonly SqlType["variant"][] = ["json", "jsonb", "float4"];

/** Returns undefined if the cursor cannot read the type. */
export function cursorColumnOf(type: SqlType, isUsed = true): CursorColumn | undefined {
  const { kind, variant } = type;
  if (otherKinds.includes(kind) || otherVariants.includes(variant)) return undefined;
  const isVariant = variantParser(type) !== undefined;
  const parse = isVariant || kind === "TIMESTAMP" ? textValueParser(type) : undefined;
  return { type, kind, isUsed, isUuid: isVariant && variant === "uuid", hasMicros: isVariant, parse };
}

const space = 0x20;
const quote = 0x22;
const minus = 0x2d;
const point = 0x2e;
const zero = 0x30;
const backslash = 0x5c;
const literals = [null, true, false].map((value) => ({ pattern: patternOf(String(value)), value }));

export class JsonCursor {
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(this.bytes.buffer);
  at = 0;
  end = 0;
  #memory = this.bytes.buffer;

  begin(json: Buffer): void {
    const { buffer, byteOffset } = json;
    this.at = byteOffset;
    this.end = byteOffset + json.length;
    if (buffer === this.#memory) return;
    this.#memory = buffer;
    this.bytes = Buffer.from(buffer);
    this.view = new DataView(buffer);
  }

  skipSpace(): void {
    while (this.at < this.end && isSpace(this.bytes[this.at])) this.at++;
  }

  /** Skips white space, and then the byte if it is next. */
  skip(byte: number): boolean {
    this.skipSpace();
    if (this.at >= this.end || this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }

  /** Skips these bytes if they are next. */
  skipPattern({ length, words, lastWord }: BytePattern): boolean {
    const { view, at } = this;
    if (at + length > this.end || view.getInt32(at + length - 4, true) !== lastWord) return false;
    for (let index = 0; index < words.length; index++)
      if (view.getInt32(at + 4 * index, true) !== words[index]) return false;
    this.at = at + length;
    return true;
  }

  /** Skips the text if it is next, in quotes and without escapes. */
  skipAscii(text: string): boolean {
    const { bytes, view } = this;
    const start = this.at + 1;
    const end = start + text.length;
    if (bytes[this.at] !== quote || afterPlainWords(view, start, this.end) !== end || bytes[end] !== quote)
      return false;
    for (let at = start; at < end; at++) if (bytes[at] !== text.charCodeAt(at - start)) return false;
    this.at = end + 1;
    return true;
  }

  /** Without a column, it skips the value. Returns undefined if the value is not common, or does not fit the column. */
  readValue(column: CursorColumn | undefined): SqlValue | undefined {
    if (this.bytes[this.at] === space) this.skipSpace();
    const first = this.bytes[this.at] as number;
    if (first === quote) return this.#readText(column);
    return first === minus || isDigit(first) ? this.#readNumber(column) : this.#readLiteral(column);
  }

  #readLiteral(column: CursorColumn | undefined): SqlValue | undefined {
    for (const { pattern, value } of literals)
      if (this.skipPattern(pattern))
        return value === null || column === undefined || column.kind === "BOOLEAN" ? value : undefined;
    return undefined;
  }

  #readText(column: CursorColumn | undefined): SqlValue | undefined {
    const { bytes } = this;
    const start = this.at + 1;
    let end = afterPlainWords(this.view, start, this.end);
    let bits = 0;
    for (let byte = bytes[end] as number; byte !== quote; byte = bytes[++end] as number) {
      if (end >= this.end || byte === backslash || byte < space) return undefined;
      bits |= byte;
    }
    this.at = end + 1;
    if (column === undefined) return null;
    const isText = column.kind === "VARCHAR" && column.parse === undefined;
    if (bits >= 128) {
      const decoded = bytes.utf8Slice(start, end);
      // The general path reports invalid UTF-8.
      return isText && !decoded.includes("\ufffd") ? decoded : undefined;
    }
    if (isText || (column.isUuid && isUuid(bytes, start, end)))
      return column.isUsed ? bytes.latin1Slice(start, end) : null;
    return this.#readUsualForm(column, start, end) ?? tryParse(column, bytes.latin1Slice(start, end));
  }

  #readUsualForm(column: CursorColumn, start: number, end: number): SqlValue | undefined {
    if (column.kind === "TIMESTAMP") return readUsualTimestamp(this.view, start, end, column.hasMicros);
    if (column.kind === "DATE") return readUsualDate(this.view, start, end);
    if (column.kind !== "DECIMAL") return undefined;
    this.at = start;
    const value = this.#readNumber(column);
    const isWhole = this.at === end;
    this.at = end + 1;
    return isWhole ? value : undefined;
  }

  #readNumber(column: CursorColumn | undefined): SqlValue | undefined {
    const { bytes, at: from } = this;
    const isNegative = bytes[from] === minus;
    const start = isNegative ? from + 1 : from;
    let at = start;
    let digits = 0;
    let byte = bytes[at] as number;
    for (; isDigit(byte); byte = bytes[++at] as number) digits = digits * 10 + (byte - zero);
    const length = at - start;
    if (length === 0 || (length > 1 && bytes[start] === zero)) return undefined;
    let scale = 0;
    if (byte === point) {
      for (byte = bytes[++at] as number; isDigit(byte); byte = bytes[++at] as number, scale++)
        digits = digits * 10 + (byte - zero);
      if (scale === 0) return undefined;
    }
    this.at = at;
    // An exponent follows.
    if (byte === 0x65 || byte === 0x45) return undefined;
    if (column === undefined) return null;
    if (length + scale > digitsMax) return column.kind === "DOUBLE" ? Number(bytes.latin1Slice(from, at)) : undefined;
    return numberOf(column, isNegative ? -digits : digits, scale);
  }
}

/** All readers share this cursor, so that it keeps only one batch in memory. */
export const sharedCursor: JsonCursor = new JsonCursor();

function isSpace(byte: number | undefined): boolean {
  return byte === space || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

export function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** Skips four bytes at a time while they are ASCII, but no quote, backslash or control character. */
export function afterPlainWords(view: DataView, start: number, end: number): number {
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = view.getInt32(at, true);
    // Each subtraction sets the highest bit of a byte that was smaller. The first XOR turns a quote into 0x20.
    const found = (word | ((word ^ 0x02020202) - 0x21212121) | ((word ^ 0x5c5c5c5c) - 0x01010101)) & 0x80808080;
    if (found !== 0) return at + ((31 - Math.clz32(found & (~found + 1))) >> 3);
  }
  return at;
}

const hexDigits = Uint8Array.from({ length: 128 }, (_, byte) => Number(/[\da-f]/.test(String.fromCharCode(byte))));

/** Whether the ASCII is a UUID as PostgreSQL prints it. */
function isUuid(bytes: Buffer, start: number, end: number): boolean {
  if (end - start !== 36) return false;
  for (let at = start + 8; at <= start + 23; at += 5) if (bytes[at] !== minus) return false;
  let count = 0;
  for (let at = start; at < end; at++) count += hexDigits[bytes[at] as number] as number;
  return count === 32;
}

function tryParse({ parse }: CursorColumn, text: string): SqlValue | undefined {
  try {
    return parse?.(text);
  } catch {
    return undefined;
  }
}

/** Doubles represent up to this many digits exactly. */
const digitsMax = 15;

const powersOfTen = Array.from({ length: digitsMax + 1 }, (_, exponent) => Number(`1e${exponent}`));

function powerOfTen(exponent: number): number {
  return powersOfTen[exponent] ?? Number.NaN;
}

/** The value of a number with `scale` decimal places. */
function numberOf({ kind, type }: CursorColumn, digits: number, scale: number): SqlValue | undefined {
  switch (kind) {
    case "DOUBLE":
      return digits / powerOfTen(scale);
    case "DECIMAL": {
      const { precision, scale: places } = type as DecimalSqlType;
      // NaN, the result of too many decimal places, fails the comparison.
      const fitted = digits * powerOfTen(places - scale);
      const limit = powerOfTen(Math.min(precision, digitsMax));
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
