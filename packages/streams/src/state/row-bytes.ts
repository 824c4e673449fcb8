/**
 * The format of rows on disk: a checksum of key and row, four bytes of ones, the timestamp, and the value. LMDB itself
 * does not detect changed bytes.
 *
 * Format 1 has no checksum and begins with the timestamp, which never has these ones at the same position.
 */
import { crc32c } from "@samsa/protocol/records";

const checksumBytes = 8;
const ones = 0xffff_ffff;
const scratch = Buffer.allocUnsafeSlow(16 * 1024);

/** `key` is the key as stored in LMDB. The result is valid until the next call. */
export function addRowChecksum(key: Buffer, row: Buffer): Buffer {
  const length = checksumBytes + row.length;
  const bytes = length > scratch.length ? Buffer.allocUnsafe(length) : scratch.subarray(0, length);
  bytes.writeUInt32LE(crc32c(row, crc32c(key)), 0);
  bytes.writeUInt32LE(ones, 4);
  bytes.set(row, checksumBytes);
  return bytes;
}

/** Returns undefined if the checksum does not match. */
export function verifyAndStripRowChecksum(key: Buffer, bytes: Buffer): Buffer | undefined {
  if (bytes.length < checksumBytes) return undefined;
  if (bytes.readUInt32LE(4) !== ones) return bytes;
  const row = bytes.subarray(checksumBytes);
  return bytes.readUInt32LE(0) === crc32c(row, crc32c(key)) ? row : undefined;
}
