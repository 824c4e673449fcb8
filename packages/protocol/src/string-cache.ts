/**
 * Caches recently decoded ASCII strings by their bytes. The same topic names, client ids and other ids occur in every
 * request. A new string must be created, hashed, and looked up in V8's string table before a Map finds it, which takes
 * longer than the comparison here.
 *
 * Invariants: returns undefined, never a wrong string, if any byte is not ASCII; it keeps up to `recentTextsMax`
 * strings of at most `cachedStringLengthMax` characters, and a new one replaces the old one in the same slot.
 */
import { decodeShortAscii, shortAsciiCharactersMax } from "./short-ascii.ts";

export const cachedStringLengthMax = 64;
/** A power of two. */
const recentTextsMax = 1024;
const texts: string[] = new Array(recentTextsMax).fill("");

/**
 * Returns the `length` (at most `cachedStringLengthMax`) bytes at `at` as a string; undefined if any of them is not
 * ASCII.
 */
export function cachedAsciiString(b: Buffer, at: number, length: number): string | undefined {
  const slot = slotOf(b, at, length);
  if (slot < 0) return undefined;
  const met = texts[slot] as string;
  if (met.length === length && isAt(met, b, at)) return met;
  const text =
    length <= shortAsciiCharactersMax ? decodeShortAscii(b, at, length) : b.toString("latin1", at, at + length);
  if (text !== undefined) texts[slot] = text;
  return text;
}

/** Returns -1 if any byte is not ASCII. */
function slotOf(b: Buffer, at: number, length: number): number {
  let hash = length;
  let bits = 0;
  for (let index = 0; index < length; index++) {
    const byte = b[at + index] as number;
    hash = (Math.imul(hash, 31) + byte) | 0;
    bits |= byte;
  }
  return bits > 127 ? -1 : (hash ^ (hash >>> 16)) & (recentTextsMax - 1);
}

function isAt(text: string, b: Buffer, at: number): boolean {
  for (let index = 0; index < text.length; index++) if (text.charCodeAt(index) !== b[at + index]) return false;
  return true;
}
