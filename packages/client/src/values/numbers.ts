/** Numbers and UUIDs in the form of Java's serializers: big-endian, with a fixed length. */
import type { ValueType } from "./value-type.ts";

function fixed<T>(
  name: string,
  length: number,
  { write, read }: { readonly write: (bytes: Buffer, value: T) => void; readonly read: (bytes: Buffer) => T },
): ValueType<T> {
  return {
    encode(value) {
      const bytes = Buffer.allocUnsafe(length);
      write(bytes, value);
      return bytes;
    },
    decode(bytes) {
      if (bytes.length !== length) throw new Error(`${name} requires ${length} bytes, but got ${bytes.length}`);
      return read(bytes);
    },
  };
}

/** `Buffer` would write 0 or NaN for a value that is not a number. The text of a number is converted. */
function toNumber(value: number): number {
  if (typeof value === "number") return value;
  const [number, text] = [+value, String(value).trim()];
  if (text === "" || (Number.isNaN(number) && text !== "NaN")) throw new Error(`"${text}" is not a number`);
  if (/^[+-]?\d+$/.test(text) && !(Number.isFinite(number) && BigInt(number) === BigInt(text)))
    throw new Error(`"${text}" has more digits than a number; use bigint64 or text`);
  return number;
}

/** `Buffer` checks the range, but would cut a fraction. */
function toInteger(value: number): number {
  const number = toNumber(value);
  if (!Number.isInteger(number)) throw new Error(`${number} is not a whole number`);
  return number;
}

/** A 16-bit integer, as Java's `Short`. */
export const int16: ValueType<number> = fixed<number>("an int16", 2, {
  write: (bytes, value) => bytes.writeInt16BE(toInteger(value)),
  read: (bytes) => bytes.readInt16BE(),
});

/** A 32-bit integer, as Java's `Integer`. */
export const int32: ValueType<number> = fixed<number>("an int32", 4, {
  write: (bytes, value) => bytes.writeInt32BE(toInteger(value)),
  read: (bytes) => bytes.readInt32BE(),
});

const twoTo32 = 2 ** 32;

/**
 * Integers up to 2^53. Larger ones throw; use `bigint64` for them. The number is written in two halves, which is much
 * faster than a bigint.
 */
export const int64: ValueType<number> = fixed<number>("an int64", 8, {
  write(bytes, value) {
    if (!Number.isSafeInteger(value)) throw new Error(`${value} is not a whole number up to 2^53`);
    const high = Math.floor(value / twoTo32);
    bytes.writeInt32BE(high);
    bytes.writeUInt32BE(value - high * twoTo32, 4);
  },
  read(bytes) {
    const value = bytes.readInt32BE() * twoTo32 + bytes.readUInt32BE(4);
    if (!Number.isSafeInteger(value)) throw new Error(`${bytes.readBigInt64BE()} is beyond 2^53; use bigint64`);
    return value;
  },
});

/** A 64-bit integer as a BigInt, for the whole range of Java's `Long`. */
export const bigint64: ValueType<bigint> = fixed<bigint>("an int64", 8, {
  write: (bytes, value) => bytes.writeBigInt64BE(value),
  read: (bytes) => bytes.readBigInt64BE(),
});

/** True if the nearest float has all digits of the number, as for 0.1. */
function fitsFloat32(number: number): boolean {
  const float = Math.fround(number);
  if (Object.is(float, number)) return true;
  return Number(float.toPrecision(number.toExponential().replace(/e.*|\D/g, "").length)) === number;
}

/** A number, as Java's `Float`. It refuses digits that a float cannot hold, so round results with `Math.fround`. */
export const float32: ValueType<number> = fixed<number>("a float", 4, {
  write(bytes, value) {
    const number = toNumber(value);
    if (Number.isFinite(number) && !Number.isFinite(Math.fround(number)))
      throw new Error(`${number} is beyond the range of a float`);
    if (!fitsFloat32(number))
      throw new Error(`${number} has more digits than a float; use float64, or round it with Math.fround`);
    bytes.writeFloatBE(number);
  },
  read: (bytes) => bytes.readFloatBE(),
});

/** A number, as Java's `Double`. */
export const float64: ValueType<number> = fixed<number>("a double", 8, {
  write: (bytes, value) => bytes.writeDoubleBE(toNumber(value)),
  read: (bytes) => bytes.readDoubleBE(),
});

const uuidForm = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

/** UUIDs as text, which is also how Java's UUIDSerializer writes them. */
export const uuid: ValueType<string> = {
  encode(value) {
    if (!uuidForm.test(value)) throw new Error(`"${value}" is not a UUID`);
    return value;
  },
  decode(bytes) {
    const value = bytes.toString("latin1");
    if (!uuidForm.test(value)) throw new Error("the bytes are not a UUID in text form");
    return value;
  },
};
