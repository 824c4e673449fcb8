/**
 * CRC-32C in Node: a native module for long inputs; the table for short ones, or if the module cannot be loaded.
 *
 * Invariant: returns the same results as crc32c-table.ts, which browsers use.
 */

import { loadNativeCrc32 } from "../native.ts";
import { crc32cRange as tableRange } from "./crc32c-table.ts";

/** Below this size, a native call takes longer than the table (measured: 231 ns per call). */
const nativeBytesMin = 300;

type Crc32c = (bytes: Uint8Array, seed?: number) => number;
/** Loaded for the first long input. */
let longCrc32c: Crc32c | undefined;

function loadLong(): Crc32c {
  return (
    loadNativeCrc32()?.crc32c ??
    ((bytes, seed = 0) => tableRange(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), 0, bytes.length, seed))
  );
}

/** Returns the CRC-32C of `bytes` from `start` to `end` (exclusive). `seed` is the result for the preceding bytes. */
export function crc32cRange(bytes: Buffer, start: number, end: number, seed = 0): number {
  if (end - start < nativeBytesMin) return tableRange(bytes, start, end, seed);
  longCrc32c ??= loadLong();
  return longCrc32c(bytes.subarray(start, end), seed);
}

/** Returns the CRC-32C of `bytes`. `seed` is the result for the preceding bytes. */
export function crc32c(bytes: Buffer, seed = 0): number {
  return crc32cRange(bytes, 0, bytes.length, seed);
}
