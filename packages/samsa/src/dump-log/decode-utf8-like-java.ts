/** Decodes UTF-8 as Java does. */

const surrogateLead = 0xed;
/** Never valid in UTF-8: decoded as one replacement character. */
const malformed = 0xff;

/**
 * Like `toString`, but an encoded surrogate half (invalid in UTF-8) becomes one replacement character, as in Java. Node
 * replaces each of its bytes.
 */
export function decodeUtf8LikeJava(bytes: Buffer): string {
  const first = bytes.indexOf(surrogateLead);
  if (first < 0) return bytes.toString("utf8");
  const replaced = Buffer.allocUnsafe(bytes.length);
  let length = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    const isSurrogate = byte === surrogateLead && (bytes[at + 1] ?? 0) >= 0xa0 && (bytes[at + 1] ?? 0) < 0xc0;
    replaced[length++] = isSurrogate ? malformed : byte;
    if (isSurrogate) at += isContinuation(bytes[at + 2]) ? 2 : 1;
  }
  return replaced.toString("utf8", 0, length);
}

function isContinuation(byte: number | undefined): boolean {
  return byte !== undefined && (byte & 0xc0) === 0x80;
}
