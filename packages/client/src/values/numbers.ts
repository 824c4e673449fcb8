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

export const int16: ValueType<number> = fixed<number>("an int16", 2, {
  write: (bytes, value) => bytes.writeInt16BE(value),
  read: (bytes) => bytes.readInt16BE(),
});

export const int32: ValueType<number> = fixed<number>("an int32", 4, {
  write: (bytes, value) => bytes.writeInt32BE(value),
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

export const bigint64: ValueType<bigint> = fixed<bigint>("an int64", 8, {
  write: (bytes, value) => bytes.writeBigInt64BE(value),
  read: (bytes) => bytes.readBigInt64BE(),
});

export const float32: ValueType<number> = fixed<number>("a float", 4, {
  write: (bytes, value) => bytes.writeFloatBE(value),
  read: (bytes) => bytes.readFloatBE(),
});

export const float64: ValueType<number> = fixed<number>("a double", 8, {
  write: (bytes, value) => bytes.writeDoubleBE(value),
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
