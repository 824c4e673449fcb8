/**
 * HalfSipHash-1-3, the hash function for the keys of a table. The seed is random, so that nobody can choose keys with
 * the same hash, which would make the table slow.
 */
import type { Random } from "@samsa/env";

export type KeyHashFunction = (key: Buffer) => number;

const seedBytes = 8;
const roundsAtEnd = 3;

export function createKeyHashFunction(random: Random): KeyHashFunction {
  const seed = random.bytes(seedBytes);
  const low = seed.readInt32LE(0);
  const high = seed.readInt32LE(4);
  return (key) => {
    const { length } = key;
    const wholeWords = length & ~3;
    let a = low;
    let b = high;
    let c = 0x6c79_6765 ^ low;
    let d = 0x7465_6462 ^ high;
    for (let position = 0; ; position += 4) {
      const isLast = position === wholeWords;
      const word = isLast ? lastWord(key, position) : wordAt(key, position);
      d ^= word;
      a = (a + b) | 0;
      b = ((b << 5) | (b >>> 27)) ^ a;
      a = (a << 16) | (a >>> 16);
      c = (c + d) | 0;
      d = ((d << 8) | (d >>> 24)) ^ c;
      a = (a + d) | 0;
      d = ((d << 7) | (d >>> 25)) ^ a;
      c = (c + b) | 0;
      b = ((b << 13) | (b >>> 19)) ^ c;
      c = (c << 16) | (c >>> 16);
      a ^= word;
      if (isLast) break;
    }
    c ^= 0xff;
    for (let round = 0; round < roundsAtEnd; round++) {
      a = (a + b) | 0;
      b = ((b << 5) | (b >>> 27)) ^ a;
      a = (a << 16) | (a >>> 16);
      c = (c + d) | 0;
      d = ((d << 8) | (d >>> 24)) ^ c;
      a = (a + d) | 0;
      d = ((d << 7) | (d >>> 25)) ^ a;
      c = (c + b) | 0;
      b = ((b << 13) | (b >>> 19)) ^ c;
      c = (c << 16) | (c >>> 16);
    }
    return b ^ d;
  };
}

function wordAt(key: Buffer, position: number): number {
  return (
    (key[position] as number) |
    ((key[position + 1] as number) << 8) |
    ((key[position + 2] as number) << 16) |
    ((key[position + 3] as number) << 24)
  );
}

/** Returns the remaining bytes after the last whole word, together with the length. */
function lastWord(key: Buffer, from: number): number {
  let word = key.length << 24;
  for (let position = from; position < key.length; position++)
    word |= (key[position] as number) << (8 * (position - from));
  return word;
}
