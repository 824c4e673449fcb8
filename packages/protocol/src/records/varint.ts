/**
 * Zigzag variable-length integers, as in records (lengths, deltas, counts).
 *
 * Reading sets `cursor.position` to the position after the integer, so that hot loops need no object per integer.
 * Invariants: never reads at or beyond `end`; an integer that is incomplete or has too many bytes for its type causes a
 * ProtocolError; excess bits are dropped, as in Kafka.
 */
import { type Int64, int64FromHalves } from "../int64.ts";
import { ProtocolError } from "../protocol-error.ts";

/** The position after the last integer that was read. */
export const varintCursor = { position: 0 };

/** The sum of a delta and a base below this limit is exact with numbers. */
export const safeIntegerBaseLimit = 2 ** 52;

const varintBytesMax = 5;
const varlongBytesMax = 10;
/** Seven bytes contain 49 bits, which a number represents exactly. */
const numberBytesMax = 7;

function truncatedError(at: number): ProtocolError {
  return new ProtocolError("", `a variable-length integer is truncated at byte ${at}`);
}

/** Reads a 32-bit integer. Hot loops read the one-byte form (a byte below 0x80) inline. */
export function readVarint(b: Buffer, start: number, end: number): number {
  let value = 0;
  for (let at = start, shift = 0; shift < varintBytesMax * 7; shift += 7, at++) {
    if (at >= end) throw truncatedError(start);
    const byte = b[at] as number;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) {
      varintCursor.position = at + 1;
      return (value >>> 1) ^ -(value & 1);
    }
  }
  throw new ProtocolError("", `a variable-length integer of more than 32 bits at byte ${start}`);
}

/** Reads a 64-bit integer as a number; NaN if it is so long that `readWideVarlong` is needed for an exact value. */
export function readVarlong(b: Buffer, start: number, end: number): number {
  let value = 0;
  let unit = 1;
  for (let at = start; at < start + varlongBytesMax; at++) {
    if (at >= end) throw truncatedError(start);
    const byte = b[at] as number;
    value += (byte & 0x7f) * unit;
    unit *= 128;
    if (byte < 0x80) {
      varintCursor.position = at + 1;
      if (at - start >= numberBytesMax) return Number.NaN;
      return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
  }
  throw new ProtocolError("", `a variable-length integer of more than 64 bits at byte ${start}`);
}

/** Reads a 64-bit integer of any size that `readVarlong` has already validated. */
export function readWideVarlong(b: Buffer, start: number): bigint {
  let value = 0n;
  for (let at = start, shift = 0n; at < start + varlongBytesMax; at++, shift += 7n) {
    const byte = b[at] as number;
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  value = BigInt.asUintN(64, value);
  return (value >> 1n) ^ -(value & 1n);
}

/** Returns base + delta with 64 bits. As in Java, it wraps around on overflow. */
export function wrappingInt64Sum(base: Int64, delta: bigint): Int64 {
  const sum = BigInt.asIntN(64, BigInt(base) + delta);
  return int64FromHalves(Number(sum >> 32n), Number(sum & 0xffff_ffffn));
}

/** Returns value - base with 64 bits, in a form that `writeVarlong` accepts. */
export function wrappingInt64Difference(value: Int64, base: Int64): Int64 {
  if (typeof value === "number" && typeof base === "number") {
    const difference = value - base;
    if (difference > -safeIntegerBaseLimit && difference < safeIntegerBaseLimit) return difference;
  }
  return BigInt.asIntN(64, BigInt(value) - BigInt(base));
}

export function sizeOfVarint(value: number): number {
  const zigzag = (value << 1) ^ (value >> 31);
  return zigzag >>> 0 < 0x80 ? 1 : Math.floor((31 - Math.clz32(zigzag)) / 7) + 1;
}

/** Returns the encoded size. `value` must be a number with an absolute value below 2^52, or any 64-bit bigint. */
export function sizeOfVarlong(value: Int64): number {
  if (typeof value === "bigint") {
    let bytes = 1;
    for (let rest = zigzagWide(value) >> 7n; rest > 0n; rest >>= 7n) bytes++;
    return bytes;
  }
  let bytes = 1;
  for (let rest = zigzagNumber(value); rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

function zigzagWide(value: bigint): bigint {
  return BigInt.asUintN(64, (value << 1n) ^ (value >> 63n));
}

function zigzagNumber(value: number): number {
  return value >= 0 ? value * 2 : -value * 2 - 1;
}

/** Writes the value at `at` and returns the position after it. */
export function writeVarint(b: Buffer, at: number, value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0;
  let to = at;
  for (; rest >= 0x80; rest >>>= 7) b[to++] = (rest & 0x7f) | 0x80;
  b[to] = rest;
  return to + 1;
}

/**
 * Writes the value at `at` and returns the position after it. `value` must be a number with an absolute value below
 * 2^52, or any 64-bit bigint.
 */
export function writeVarlong(b: Buffer, at: number, value: Int64): number {
  let to = at;
  if (typeof value === "bigint") {
    let rest = zigzagWide(value);
    for (; rest >= 0x80n; rest >>= 7n) b[to++] = Number(rest & 0x7fn) | 0x80;
    b[to] = Number(rest);
    return to + 1;
  }
  let rest = zigzagNumber(value);
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) b[to++] = (rest % 0x80) | 0x80;
  b[to] = rest;
  return to + 1;
}
