/**
 * The format of keys in LMDB, which allows neither empty keys nor keys above 1,978 bytes. So each key has a prefix
 * byte, and a long key is replaced by its beginning and a hash. The complete long key is stored after the value.
 */
import { murmur3 } from "../formats/index.ts";

/** Keys up to this length are stored completely. */
export const unhashedKeyBytesMax = 1900;
const hashBytes = 16;
const longKeyBytes = 1 + unhashedKeyBytesMax + hashBytes;
const lengthBytes = 4;
/** All stored keys are between these two. */
const beforeAll = Buffer.from([0]);
const behindAll = Buffer.from([1]);

export function toDiskKey(key: Buffer): Buffer {
  const isWhole = key.length <= unhashedKeyBytesMax;
  const bytes = Buffer.allocUnsafe(isWhole ? 1 + key.length : longKeyBytes);
  bytes[0] = 0;
  key.copy(bytes, 1, 0, unhashedKeyBytesMax);
  if (!isWhole) murmur3(key).copy(bytes, 1 + unhashedKeyBytesMax);
  return bytes;
}

export function isTooLongForDiskKey(key: Buffer): boolean {
  return key.length === longKeyBytes;
}

/** Whether two long keys have the same beginning. The order of such keys on disk is not that of their bytes. */
export function longKeysSharePrefix(one: Buffer, other: Buffer): boolean {
  const end = 1 + unhashedKeyBytesMax;
  return one.compare(other, 0, end, 0, end) === 0;
}

/** Returns a lower limit for the stored form of all keys from this one on. */
export function diskKeyLowerBound(key: Buffer | undefined): Buffer {
  return key === undefined ? beforeAll : toDiskKey(key.subarray(0, unhashedKeyBytesMax));
}

/** Returns an upper limit for the stored form of all keys up to this one. */
export function diskKeyUpperBound(key: Buffer | undefined): Buffer {
  if (key === undefined) return behindAll;
  const highest = toDiskKey(key);
  return isTooLongForDiskKey(highest) ? highest.fill(0xff, 1 + unhashedKeyBytesMax) : highest;
}

/** Appends the key to `timeAndValue`. */
export function appendLongKeyToValue(timeAndValue: Buffer, key: Buffer): Buffer {
  const length = Buffer.allocUnsafe(lengthBytes);
  length.writeUInt32LE(key.length);
  return Buffer.concat([timeAndValue, key, length]);
}

export function splitLongKeyFromValue(bytes: Buffer): { readonly key: Buffer; readonly timeAndValue: Buffer } {
  const keyEnd = bytes.length - lengthBytes;
  const valueEnd = keyEnd - bytes.readUInt32LE(keyEnd);
  return { key: bytes.subarray(valueEnd, keyEnd), timeAndValue: bytes.subarray(0, valueEnd) };
}
