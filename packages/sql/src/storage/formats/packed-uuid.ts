/**
 * Packs the text of a UUID in lower case into 16 bytes. No other text is packed, not even a UUID in upper case, so
 * unpacking always returns the same text.
 */

export const packedUuidBytes = 16;
const textLength = 36;
const dash = 0x2d;
/** Where the two digits of each byte begin. */
const positions = Uint8Array.of(0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34);
const digits = Buffer.from("0123456789abcdef");
const digitValues = Int8Array.from({ length: 256 }, (_, code) => digits.indexOf(code));
const scratch = Buffer.alloc(3 * textLength);
const high = Uint8Array.from({ length: 256 }, (_, byte) => digits[byte >> 4] as number);
const low = Uint8Array.from({ length: 256 }, (_, byte) => digits[byte & 15] as number);

export const mayBeUuid = (text: string): boolean => text.length === textLength && text.charCodeAt(8) === dash;

/** The text must pass `mayBeUuid`. Returns false if it is no UUID, and may have written some bytes then. */
export function packUuid(text: string, bytes: Buffer, start: number): boolean {
  const codes = scratch;
  if (codes.utf8Write(text, 0, codes.length) !== textLength) return false;
  for (let index = 0; index < packedUuidBytes; index++) {
    const at = positions[index] as number;
    const byte = ((digitValues[codes[at] as number] as number) << 4) | (digitValues[codes[at + 1] as number] as number);
    if (byte < 0) return false;
    bytes[start + index] = byte;
  }
  return codes[13] === dash && codes[18] === dash && codes[23] === dash;
}

/** One call with all characters takes half the time of a slice of a buffer. */
export function unpackUuid(bytes: Buffer, start: number): string {
  const h = (index: number): number => high[bytes[start + index] as number] as number;
  const l = (index: number): number => low[bytes[start + index] as number] as number;
  // biome-ignore format: one line for each group.
  return String.fromCharCode(
    h(0), l(0), h(1), l(1), h(2), l(2), h(3), l(3), dash,
    h(4), l(4), h(5), l(5), dash,
    h(6), l(6), h(7), l(7), dash,
    h(8), l(8), h(9), l(9), dash,
    h(10), l(10), h(11), l(11), h(12), l(12), h(13), l(13), h(14), l(14), h(15), l(15),
  );
}
