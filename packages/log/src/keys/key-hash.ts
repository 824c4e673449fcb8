/** The hash of the key index: HalfSipHash-1-3. Users choose the keys, so without a secret seed they could choose collisions. */
import type { Random } from "@samsa/env";

/** Two 32-bit integers. */
export type KeySeed = readonly [number, number];

export function randomKeySeed(random: Random): KeySeed {
  const bytes = random.bytes(8);
  return [bytes.readInt32LE(0), bytes.readInt32LE(4)];
}

const finalRounds = 3;

/** Returns an unsigned 32-bit integer. It is stored in files, so it must never change. */
export function hashKey(seed: KeySeed, bytes: Uint8Array, start: number, length: number): number {
  let v0 = seed[0];
  let v1 = seed[1];
  let v2 = v0 ^ 0x6c796765;
  let v3 = v1 ^ 0x74656462;
  const words = length >>> 2;
  for (let round = 0, at = start; round <= words + finalRounds; round++, at += 4) {
    let word = 0;
    if (round < words) {
      word = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
      word |= ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
    } else if (round === words) {
      word = length << 24;
      for (let byte = 0; byte < (length & 3); byte++) word |= (bytes[at + byte] as number) << (8 * byte);
    } else if (round === words + 1) v2 ^= 0xff;
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
    v0 ^= word;
  }
  return (v1 ^ v3) >>> 0;
}
