/** The binary format of values in PostgreSQL's protocol. All numbers are big-endian. */

import { floorDivide } from "@samsa/values";
import { wrapToInt64 } from "../../common/values/bigints.ts";
import { isInfinite } from "../../common/values/infinite-times.ts";
import { intervalOf, partsOf } from "../../common/values/intervals.ts";
import { arrayItemsMax, decimalPrecisionMax } from "../../common/values/limits.ts";
import { dayMs, floorMs, microsOf, type Time, withMicros } from "../../common/values/microseconds.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { withoutTrailingZeros, withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { type DriverType, driverTypeOf, isDriverArray, oidOfType } from "../../common/values/type-oids.ts";
import { realOf, uuidOfText } from "../../common/values/variant-values.ts";
import { textFormatOf, type ValueFormat } from "./text-format.ts";

/** Dates and timestamps count from 2000-01-01. */
const epochDays = 10_957;
/** The range of a JavaScript `Date`. */
const daysMax = 100_000_000;

export function binaryFormatOf(type: SqlType): ValueFormat {
  if (isDriverArray(type)) return arrayFormat(type.items);
  const { name } = driverTypeOf(type);
  if (name === "numeric") return numericFormat(type);
  if (name === "jsonb") return jsonbFormat(textFormatOf(type));
  return scalarFormats[name === "oid" ? "int4" : name] ?? textFormatOf(type);
}

function fixedFormat<Value extends SqlValue = number>(
  sizeBytes: number,
  write: (bytes: Buffer, value: Value) => unknown,
  read: (bytes: Buffer) => NoInfer<Value>,
): ValueFormat {
  return {
    encode(value) {
      const bytes = Buffer.allocUnsafe(sizeBytes).fill(0);
      write(bytes, value as Value);
      return bytes;
    },
    decode(bytes) {
      requireSize(bytes, sizeBytes);
      return read(bytes);
    },
  };
}

function requireSize({ length }: Buffer, sizeBytes: number): void {
  if (length !== sizeBytes) throw new Error(`The value has ${length} bytes instead of ${sizeBytes}.`);
}

function within<Value extends Time>(value: Value, lowest: number, highest: number): Value {
  if (Number(value) < lowest || Number(value) > highest) throw new Error("The value is out of range.");
  return value;
}

function writeMicros(bytes: Buffer, ms: Time, zeroMs = 0): void {
  bytes.writeBigInt64BE(BigInt(floorMs(ms) - zeroMs) * 1000n + BigInt(microsOf(ms)));
}

function readMicros(bytes: Buffer, zeroMs = 0): Time {
  const [ms, micros] = floorDivide(bytes.readBigInt64BE(), 1000);
  return withMicros(Number(ms) + zeroMs, micros);
}

/** The infinities are the greatest and the least integer of the size. */
function writeInfinity(bytes: Buffer, time: number): void {
  bytes.fill(time > 0 ? 0xff : 0)[0] = time > 0 ? 0x7f : 0x80;
}

function readInfinity(bytes: Buffer): number | undefined {
  if (bytes.every((byte, at) => byte === (at === 0 ? 0x7f : 0xff))) return Number.POSITIVE_INFINITY;
  return bytes.every((byte, at) => byte === (at === 0 ? 0x80 : 0)) ? Number.NEGATIVE_INFINITY : undefined;
}

const timestampFormat = fixedFormat<Time>(
  8,
  (bytes, ms) => (isInfinite(ms) ? writeInfinity(bytes, Number(ms)) : writeMicros(bytes, ms, epochDays * dayMs)),
  (bytes) => readInfinity(bytes) ?? within(readMicros(bytes, epochDays * dayMs), -daysMax * dayMs, daysMax * dayMs),
);

const scalarFormats: Partial<Record<DriverType["name"], ValueFormat>> = {
  bool: fixedFormat<boolean>(
    1,
    (bytes, value) => bytes.writeInt8(Number(value)),
    (bytes) => bytes[0] !== 0,
  ),
  bytea: { encode: (value) => value as Uint8Array, decode: (bytes) => Buffer.from(bytes) },
  int2: fixedFormat(
    2,
    (bytes, value) => bytes.writeInt16BE(value),
    (bytes) => bytes.readInt16BE(),
  ),
  int4: fixedFormat(
    4,
    (bytes, value) => bytes.writeInt32BE(value),
    (bytes) => bytes.readInt32BE(),
  ),
  int8: fixedFormat<number | bigint>(
    8,
    (bytes, value) => bytes.writeBigInt64BE(BigInt(value)),
    (bytes) => wrapToInt64(bytes.readBigInt64BE()),
  ),
  float4: fixedFormat(
    4,
    (bytes, value) => bytes.writeFloatBE(value),
    (bytes) => realOf(bytes.readFloatBE()),
  ),
  float8: fixedFormat(
    8,
    (bytes, value) => bytes.writeDoubleBE(value),
    (bytes) => bytes.readDoubleBE(),
  ),
  date: fixedFormat(
    4,
    (bytes, days) => (isInfinite(days) ? writeInfinity(bytes, days) : bytes.writeInt32BE(days - epochDays)),
    (bytes) => readInfinity(bytes) ?? within(bytes.readInt32BE() + epochDays, -daysMax, daysMax),
  ),
  time: fixedFormat(8, writeMicros, (bytes) => within(readMicros(bytes), 0, dayMs - 0.001)),
  timestamp: timestampFormat,
  timestamptz: timestampFormat,
  interval: fixedFormat<Row>(
    16,
    (bytes, value) => {
      const { ms, days, months } = partsOf(value);
      writeMicros(bytes, ms);
      bytes.writeInt32BE(days, 8);
      bytes.writeInt32BE(months, 12);
    },
    (bytes) => intervalOf({ ms: readMicros(bytes), days: bytes.readInt32BE(8), months: bytes.readInt32BE(12) }),
  ),
  uuid: fixedFormat<string>(
    16,
    (bytes, text) => bytes.write(text.replaceAll("-", ""), "hex"),
    (bytes) => uuidOfText(bytes.toString("hex")),
  ),
};

/** The version 1, and the text. */
function jsonbFormat(text: ValueFormat): ValueFormat {
  return {
    encode: (value) => `\x01${value}`,
    decode(bytes) {
      if (bytes[0] !== 1) throw new Error("Only version 1 of jsonb is supported.");
      return text.decode(bytes.subarray(1));
    },
  };
}

const negativeSign = 0x4000;

/** Each has 16 bits: the number of digits, the exponent of the first, the sign, the scale, and digits of base 10,000. */
function numericFormat(type: SqlType): ValueFormat {
  const text = textFormatOf(type);
  return {
    encode(value) {
      const printed = String(text.encode(value));
      const [whole = "", fraction = ""] = printed.replace("-", "").split(".");
      const wholeDigits = Math.ceil(whole.length / 4);
      const all = (`${whole.padStart(wholeDigits * 4, "0")}${fraction}000`.match(/..../g) ?? []).map(Number);
      const first = all.findIndex(Boolean);
      const digits = all.slice(first, all.findLastIndex(Boolean) + 1);
      const weight = first === -1 ? 0 : wholeDigits - first - 1;
      const fields = [digits.length, weight, printed.startsWith("-") ? negativeSign : 0, fraction.length, ...digits];
      const bytes = Buffer.allocUnsafe(fields.length * 2);
      for (const [index, field] of fields.entries()) bytes.writeInt16BE(field, index * 2);
      return bytes;
    },
    decode(bytes) {
      const [count, weight, sign] = [bytes.readUInt16BE(0), bytes.readInt16BE(2), bytes.readUInt16BE(4)];
      requireSize(bytes, 8 + within(count, 0, decimalPrecisionMax) * 2);
      if (sign !== 0 && sign !== negativeSign) throw new Error("A numeric cannot be NaN or infinite.");
      let digits = sign === 0 ? "0" : "-0";
      for (let at = 8; at < bytes.length; at += 2)
        digits += String(within(bytes.readUInt16BE(at), 0, 9999)).padStart(4, "0");
      const value = text.decode(Buffer.from(`${digits}e${(weight + 1 - count) * 4}`));
      return withTrailingZeros(value, type, bytes.readUInt16BE(6));
    },
  };
}

function int32s(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, index * 4);
  return bytes;
}

/** The dimensions, whether an item is NULL, their type, the length and first index, and each item after its size. */
function arrayFormat(type: SqlType): ValueFormat {
  const [format, itemOid] = [binaryFormatOf(type), oidOfType(type)];
  return {
    encode(value) {
      const items = value as Row;
      if (items.length === 0) return int32s(0, 0, itemOid);
      const parts = items.flatMap((item) => {
        const bytes = item === null ? undefined : Buffer.from(format.encode(item));
        return bytes === undefined ? [int32s(-1)] : [int32s(bytes.length), bytes];
      });
      return Buffer.concat([int32s(1, Number(items.includes(null)), itemOid, items.length, 1), ...parts]);
    },
    decode(bytes) {
      const dimensions = bytes.readUInt32BE();
      if (dimensions === 0) return [];
      if (dimensions > 1) throw new Error("An array can have only one dimension.");
      const items: SqlValue[] = [];
      let at = 20;
      for (let left = within(bytes.readInt32BE(12), 0, arrayItemsMax); left > 0; left--) {
        const sizeBytes = within(bytes.readInt32BE(at), -1, bytes.length);
        const item = sizeBytes === -1 ? null : format.decode(bytes.subarray(at + 4, at + 4 + sizeBytes));
        items.push(withoutTrailingZeros(item, type));
        at += 4 + Math.max(0, sizeBytes);
      }
      requireSize(bytes, at);
      return items;
    },
  };
}
