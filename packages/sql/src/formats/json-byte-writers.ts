/** Writes the JSON of json-writers.ts as bytes. Integers and plain texts need no string in between. */

import { isJsonType } from "../values/postgresql-types.ts";
import type { SqlType, StructField } from "../values/sql-type.ts";
import type { Row, SqlValue } from "../values/sql-value.ts";
import type { ByteWriter } from "./byte-writer.ts";
import { jsonValueWriter } from "./json-writers.ts";
import { isMoment } from "./text-values.ts";

export type JsonByteWriter<Value = SqlValue> = (out: ByteWriter, value: Value) => void;

const quote = 0x22;
const zero = 0x30;
const closeBrace = 0x7d;
/** Anything but these characters may need an escape. */
const special = /[^ !#-[\]-\ud7ff]/;

export function jsonValueByteWriter(type: SqlType): JsonByteWriter {
  const textOf = jsonValueWriter(type);
  const isInteger = type.kind === "INT" || type.kind === "BIGINT" || (isMoment(type) && !type.isExact);
  const isText = type.kind === "VARCHAR" && !isJsonType(type);
  return (out, value) => {
    if (isInteger && isNaturalNumber(value)) writeNaturalNumber(out, value);
    else if (isText && typeof value === "string" && !special.test(value)) {
      out.byte(quote);
      out.utf8(value);
      out.byte(quote);
    } else out.utf8(textOf(value));
  };
}

/** There is at least one field. `indexes` has their positions in the row. */
export function jsonFieldsByteWriter(fields: readonly StructField[], indexes: readonly number[]): JsonByteWriter<Row> {
  const parts = fields.map(({ name, type }, number) => ({
    before: Buffer.from(`${number === 0 ? "{" : ","}${JSON.stringify(name)}:`),
    index: indexes[number] as number,
    write: jsonValueByteWriter(type),
  }));
  return (out, row) => {
    for (const { before, index, write } of parts) {
      out.bytes(before);
      write(out, row[index] ?? null);
    }
    out.byte(closeBrace);
  };
}

export function isNaturalNumber(value: SqlValue | undefined): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** A large number has two parts, because 32-bit integers divide much faster than doubles. */
export function writeNaturalNumber(out: ByteWriter, value: number): void {
  const high = Math.floor(value / 1e8);
  if (high > 0) writeDigits(out, high | 0, 1);
  writeDigits(out, (value - high * 1e8) | 0, high > 0 ? 8 : 1);
}

function writeDigits(out: ByteWriter, value: number, lengthMin: number): void {
  let length = 1;
  for (let limit = 10; limit <= value || length < lengthMin; limit *= 10) length++;
  out.reserve(length);
  const { buffer, end } = out;
  for (let at = end + length - 1, rest = value; at >= end; at--, rest = (rest / 10) | 0)
    buffer[at] = zero + (rest % 10);
  out.end += length;
}
