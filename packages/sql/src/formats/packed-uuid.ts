/** The text of a UUID in lower case as 16 bytes. Any other text has no such form, so it always reads back the same. */

export const packedUuidBytes = 16;
const textLength = 36;
const dash = 0x2d;
/** Where the two digits of each byte begin. */
const positions = Uint8Array.of(0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34);
const digits = Buffer.from("0123456789abcdef");
const digitValues = Int8Array.from({ length: 256 }, (_, code) => digits.indexOf(code));
const scratch = Buffer.alloc(3 * textLength);
const template = Buffer.alloc(textLength, dash);

export const mayBeUuid = (text: string): boolean => text.length === textLength && text.charCodeAt(8) === dash;

/** For a text that `mayBeUuid`. Returns false if it is none; it may have written some bytes then. */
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

export function unpackUuid(bytes: Buffer, start: number): string {
  for (let index = 0; index < packedUuidBytes; index++) {
    const byte = bytes[start + index] as number;
    const at = positions[index] as number;
    template[at] = digits[byte >> 4] as number;
    template[at + 1] = digits[byte & 15] as number;
  }
  return template.latin1Slice(0, textLength);
}
