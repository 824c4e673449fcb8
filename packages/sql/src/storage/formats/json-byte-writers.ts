/**
 * Writes column values as JSON straight into bytes, with the same result as json-writers.ts. Most numbers and plain
 * texts need no string in between.
 */

import { isJsonType } from "../../common/values/postgresql-types.ts";
import { isMoment, type SqlType, type StructField } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { ByteWriter } from "./byte-writer.ts";
import { afterPlainWords, type BytePattern, patternOf } from "./json-cursor.ts";
import { jsonValueWriter } from "./json-writers.ts";

export type JsonByteWriter<Value = SqlValue> = (out: ByteWriter, value: Value) => void;

const quote = 0x22;
const point = 0x2e;
const zero = 0x30;
const closeBrace = 0x7d;
/** Anything but these characters may need an escape. */
const special = /[^ !#-[\]-\ud7ff]/;

export function jsonValueByteWriter(type: SqlType): JsonByteWriter {
  const textOf = jsonValueWriter(type);
  const isInteger = type.kind === "INT" || type.kind === "BIGINT" || (isMoment(type) && !type.isExact);
  const isText = type.kind === "VARCHAR" && !isJsonType(type);
  const scale = type.kind === "DECIMAL" && type.variant === undefined ? type.scale : 0;
  return (out, value) => {
    if (isInteger && isNaturalNumber(value)) return writeNaturalNumber(out, value);
    if (isText && typeof value === "string" && writePlainText(out, value)) return;
    if (scale > 0 && typeof value === "bigint" && writeShortDecimal(out, Number(value), scale)) return;
    out.utf8(textOf(value));
  };
}

/** Writes nothing and returns false if the text may need an escape. Its bytes are quicker to search than the string. */
function writePlainText(out: ByteWriter, text: string): boolean {
  const before = out.length;
  out.byte(quote);
  const length = out.utf8(text);
  out.reserve(4);
  const { buffer, view, end } = out;
  buffer[out.end++] = quote;
  if (afterPlainWords(view, end - length, end + 4) === end || !special.test(text)) return true;
  out.truncate(before);
  return false;
}

/** Writes nothing and returns false unless the number is at least 1, and a double has all its digits. */
function writeShortDecimal(out: ByteWriter, digits: number, scale: number): boolean {
  const before = out.length;
  if (isNaturalNumber(digits)) writeNaturalNumber(out, digits);
  if (out.length - before <= scale) {
    out.truncate(before);
    return false;
  }
  out.reserve(1);
  const { buffer, end } = out;
  for (let at = end; at > end - scale; at--) buffer[at] = buffer[at - 1] as number;
  buffer[end - scale] = point;
  out.end++;
  return true;
}

function writePattern(out: ByteWriter, { length, words, lastWord }: BytePattern): void {
  out.reserve(length);
  const { view, end } = out;
  for (let index = 0; index < words.length; index++) view.setInt32(end + 4 * index, words[index] as number, true);
  view.setInt32(end + length - 4, lastWord, true);
  out.end += length;
}

/** There is at least one field. `indexes` has their positions in the row. */
export function jsonFieldsByteWriter(fields: readonly StructField[], indexes: readonly number[]): JsonByteWriter<Row> {
  const parts = fields.map(({ name, type }, number) => ({
    before: patternOf(`${number === 0 ? "{" : ","}${JSON.stringify(name)}:`),
    index: indexes[number] as number,
    write: jsonValueByteWriter(type),
  }));
  return (out, row) => {
    for (const { before, index, write } of parts) {
      writePattern(out, before);
      write(out, row[index] ?? null);
    }
    out.byte(closeBrace);
  };
}

export function isNaturalNumber(value: SqlValue | undefined): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** The two digits of each number below 100, as a little-endian word. */
const digitPairs = Uint16Array.from(
  { length: 100 },
  (_, value) => zero + Math.floor(value / 10) + 256 * (zero + (value % 10)),
);

/** Writes four digits at a time. */
export function writeNaturalNumber(out: ByteWriter, value: number): void {
  const high = value < 1e4 ? 0 : Math.floor(value / 1e4);
  if (high > 0) writeNaturalNumber(out, high);
  const low = (value - high * 1e4) | 0;
  const word = (digitPairs[(low / 100) | 0] as number) | ((digitPairs[low % 100] as number) << 16);
  const length = value >= 1000 ? 4 : value >= 100 ? 3 : value >= 10 ? 2 : 1;
  out.reserve(4);
  out.view.setInt32(out.end, word >> (32 - 8 * length), true);
  out.end += length;
}
