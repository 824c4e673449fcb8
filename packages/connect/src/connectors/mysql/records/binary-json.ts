/** MySQL's binary JSON as the text that SELECT returns, so that a snapshot and the binlog give equal values. */
import { ConfigurationRefused } from "../../../connector/index.ts";

const [smallObject, largeObject, smallArray, largeArray, literal] = [0, 1, 2, 3, 4];
const [int16, uint16, int32, uint32, int64, uint64, double, string, opaque] = [5, 6, 7, 8, 9, 10, 11, 12, 15];
/** The column types of opaque values. */
const [timestamp, date, time, datetime, decimal] = [7, 10, 11, 12, 246];
/** The server allows 100. */
const depthMax = 200;

export function decodeBinaryJson(bytes: Buffer): string {
  // Without strict mode, a NOT NULL column can be empty.
  if (bytes.length === 0) return "null";
  try {
    return valueText(bytes.readUInt8(0), bytes.subarray(1), 0);
  } catch (error) {
    throw new ConfigurationRefused(`A JSON value in the binlog cannot be decoded: ${error}`);
  }
}

function valueText(type: number, bytes: Buffer, depth: number): string {
  switch (type) {
    case smallObject:
    case largeObject:
    case smallArray:
    case largeArray:
      return containerText(type, bytes, depth);
    case literal:
      return ["null", "true", "false"][bytes.readUInt8(0)] ?? unknown(`literal ${bytes[0]}`);
    case int16:
    case int32:
      return String(bytes.readIntLE(0, type === int16 ? 2 : 4));
    case uint16:
    case uint32:
      return String(bytes.readUIntLE(0, type === uint16 ? 2 : 4));
    case int64:
      return String(bytes.readBigInt64LE());
    case uint64:
      return String(bytes.readBigUInt64LE());
    case double:
      return doubleText(bytes.readDoubleLE());
    case string:
      return JSON.stringify(withLength(bytes).toString());
    case opaque:
      return opaqueText(bytes.readUInt8(0), withLength(bytes.subarray(1)));
    default:
      return unknown(`type ${type}`);
  }
}

function unknown(what: string): never {
  throw new Error(`The value has the unknown ${what}.`);
}

/** The count and the size are followed by an entry for each key, and one for each value. Small values are in their entry. */
function containerText(type: number, bytes: Buffer, depth: number): string {
  if (depth === depthMax) throw new Error(`The value is nested more than ${depthMax} levels deep.`);
  const width = type === largeObject || type === largeArray ? 4 : 2;
  const isObject = type === smallObject || type === largeObject;
  const count = bytes.readUIntLE(0, width);
  const valuesAt = 2 * width + (isObject ? count * (width + 2) : 0);
  const members: string[] = [];
  for (let index = 0; index < count; index++) {
    const entry = valuesAt + index * (width + 1);
    const valueType = bytes.readUInt8(entry);
    const isInline = valueType >= literal && valueType <= (width === 4 ? uint32 : uint16);
    const at = isInline ? entry + 1 : bytes.readUIntLE(entry + 1, width);
    const value = valueText(valueType, bytes.subarray(at), depth + 1);
    members.push(isObject ? `${keyText(bytes, 2 * width + index * (width + 2), width)}: ${value}` : value);
  }
  return isObject ? `{${members.join(", ")}}` : `[${members.join(", ")}]`;
}

function keyText(bytes: Buffer, entry: number, width: number): string {
  const at = bytes.readUIntLE(entry, width);
  return JSON.stringify(bytes.toString("utf8", at, at + bytes.readUInt16LE(entry + width)));
}

/** The length has seven bits in each byte. */
function withLength(bytes: Buffer): Buffer {
  let [at, length] = [0, 0];
  do length += (bytes.readUInt8(at) & 127) * 128 ** at;
  while (bytes.readUInt8(at++) > 127);
  if (at + length > bytes.length) throw new Error("It is truncated.");
  return bytes.subarray(at, at + length);
}

/** The server writes an exponent below 1e-15, and for whole numbers from 1e15 on. */
function doubleText(value: number): string {
  const sign = value < 0 || Object.is(value, -0) ? "-" : "";
  const [mantissa = "", power] = Math.abs(value).toExponential().split("e");
  const digits = mantissa.replace(".", "");
  const point = Number(power) + 1;
  if (point < -14 || (point > 15 && digits.length <= point)) return `${sign}${mantissa}e${point - 1}`;
  if (point <= 0) return `${sign}0.${"0".repeat(-point)}${digits}`;
  return `${sign}${digits.slice(0, point).padEnd(point, "0")}.${digits.slice(point) || "0"}`;
}

function opaqueText(type: number, bytes: Buffer): string {
  if (type === decimal) return decimalText(bytes.readUInt8(0), bytes.readUInt8(1), bytes.subarray(2));
  if (type === date || type === time || type === datetime || type === timestamp)
    return `"${temporalText(type, bytes.readBigInt64LE())}"`;
  return JSON.stringify(`base64:type${type}:${bytes.toString("base64").replaceAll(/.{76}(?=.)/g, "$&\n")}`);
}

/** Nine digits take four bytes. The first bit is set for positive numbers, and negative ones have all bits inverted. */
function decimalText(precision: number, scale: number, stored: Buffer): string {
  const isNegative = stored.readUInt8(0) < 128;
  const bytes = Buffer.from(stored.map((byte, at) => byte ^ (isNegative ? 255 : 0) ^ (at === 0 ? 128 : 0)));
  let at = 0;
  const group = (digits: number): string => {
    const length = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4][digits] ?? 0;
    at += length;
    return digits === 0 ? "" : padded(bytes.readUIntBE(at - length, length), digits);
  };
  const groups = (digits: number): string => Array.from({ length: Math.floor(digits / 9) }, () => group(9)).join("");
  const whole = (group((precision - scale) % 9) + groups(precision - scale)).replace(/^0+/, "") || "0";
  return `${isNegative ? "-" : ""}${whole}${scale === 0 ? "" : `.${groups(scale)}${group(scale % 9)}`}`;
}

function temporalText(type: number, packed: bigint): string {
  const magnitude = packed < 0n ? -packed : packed;
  const bits = (from: number, count: number): number => Number(BigInt.asUintN(count, magnitude >> BigInt(from)));
  const clock = [bits(36, type === time ? 10 : 5), bits(30, 6), bits(24, 6)].map((part) => padded(part, 2)).join(":");
  const ofDay = `${clock}.${padded(bits(0, 24), 6)}`;
  if (type === time) return `${packed < 0n ? "-" : ""}${ofDay}`;
  const months = bits(46, 17);
  const day = `${padded(Math.floor(months / 13), 4)}-${padded(months % 13, 2)}-${padded(bits(41, 5), 2)}`;
  return type === date ? day : `${day} ${ofDay}`;
}

const padded = (value: number, digits: number): string => String(value).padStart(digits, "0");
