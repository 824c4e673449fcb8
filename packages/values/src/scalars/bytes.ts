/** Bytes and their texts. `Buffer.from` ignores invalid characters, so texts are validated here. */

export const toBufferView = (view: ArrayBufferView): Buffer =>
  Buffer.isBuffer(view) ? view : Buffer.from(view.buffer, view.byteOffset, view.byteLength);

/** Returns undefined if the text is not valid. Base64 may have either alphabet, with or without padding. */
export function decodeTextToBytes(text: string, encoding: "hex" | "base64" | "base64url"): Buffer | undefined {
  if (encoding === "hex")
    return text.length % 2 === 0 && !/[^\da-f]/i.test(text) ? Buffer.from(text, "hex") : undefined;
  const digits = text.endsWith("==") ? text.slice(0, -2) : text.endsWith("=") ? text.slice(0, -1) : text;
  return digits.length % 4 === 1 || /[^\w+/-]/.test(digits) ? undefined : Buffer.from(digits, "base64");
}

/** The shortest big-endian two's complement, as Java's BigInteger has it. */
export function toTwosComplement(value: bigint): Buffer {
  const magnitude = value < 0n ? -value - 1n : value;
  const length = ((magnitude === 0n ? 0 : magnitude.toString(2).length) >> 3) + 1;
  const hex = BigInt.asUintN(length * 8, value).toString(16);
  return Buffer.from(hex.padStart(length * 2, "0"), "hex");
}

export function fromTwosComplement(bytes: Uint8Array): bigint {
  return bytes.length === 0 ? 0n : BigInt.asIntN(bytes.length * 8, BigInt(`0x${toBufferView(bytes).toString("hex")}`));
}

/** Whether the bytes stay the same on the way through a text. */
export const isUtf8 = (bytes: Buffer): boolean => Buffer.from(bytes.toString()).equals(bytes);
