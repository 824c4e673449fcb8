/**
 * 64-bit values that may not be safe integers (timestamps, offsets of untrusted requests).
 *
 * Invariant: every value has one representation: a number if it is a safe integer, otherwise a bigint. So `===` works
 * for values from a Reader, and `<` and `>` work for both types.
 */
export type Int64 = number | bigint;

/** Combines the two halves of a 64-bit value (high: signed, low: unsigned). */
export function int64FromHalves(high: number, low: number): Int64 {
  const value = high * 0x1_0000_0000 + low;
  return Number.isSafeInteger(value) ? value : (BigInt(high) << 32n) | BigInt(low);
}

/** Reads a signed big-endian value. */
export function readInt64(buffer: Buffer, at: number): Int64 {
  return int64FromHalves(buffer.readInt32BE(at), buffer.readUInt32BE(at + 4));
}

/** Writes a signed big-endian value. */
export function writeInt64(buffer: Buffer, at: number, value: Int64): void {
  if (typeof value === "bigint") {
    buffer.writeBigInt64BE(value, at);
    return;
  }
  buffer.writeInt32BE(Math.floor(value / 0x1_0000_0000), at);
  buffer.writeUInt32BE(value >>> 0, at + 4);
}
