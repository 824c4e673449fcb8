/**
 * Node's `Buffer` for web pages: the part that the packages use, over `Uint8Array`.
 *
 * `subarray` of a subclass returns the same class, so everything that is cut from a Buffer is one, too.
 */
type Encoding = "utf8" | "utf-8" | "utf16le" | "latin1" | "hex" | "base64";

const encoder = new TextEncoder();
/** A byte order mark is part of the text, as in Node. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
/** `fromCharCode` takes only a limited number of arguments. */
const charactersAtOnce = 8192;

function bytesOf(text: string, encoding: Encoding): Uint8Array {
  if (encoding === "latin1") return Uint8Array.from(text, (character) => character.charCodeAt(0));
  if (encoding === "hex")
    return Uint8Array.from(text.match(/[0-9a-f]{2}/gi) ?? [], (pair) => Number.parseInt(pair, 16));
  if (encoding === "utf16le")
    return Uint8Array.from({ length: 2 * text.length }, (_, at) => text.charCodeAt(at >> 1) >> (8 * (at & 1)));
  if (encoding !== "base64") return encoder.encode(text);
  const plain = text
    .replaceAll("-", "+")
    .replaceAll("_", "/")
    .replace(/[^A-Za-z0-9+/]/g, "");
  return bytesOf(atob(plain), "latin1");
}

/** Without the static functions, which have other parameters in Node. */
const Bytes: new (
  source: number | ArrayBuffer | ArrayLike<number>,
  at?: number,
  length?: number,
) => Uint8Array<ArrayBuffer> = Uint8Array;

export class Buffer extends Bytes {
  static alloc(length: number, value = 0): Buffer {
    return value === 0 ? new Buffer(length) : new Buffer(length).fill(value);
  }

  static allocUnsafe(length: number): Buffer {
    return new Buffer(length);
  }

  static allocUnsafeSlow(length: number): Buffer {
    return new Buffer(length);
  }

  static from(source: string | ArrayBuffer | ArrayLike<number>, options?: unknown, length?: number): Buffer {
    const isMemory = typeof source === "object" && "byteLength" in source && !ArrayBuffer.isView(source);
    if (isMemory) return new Buffer(source, options as number | undefined, length);
    const bytes = typeof source === "string" ? bytesOf(source, (options as Encoding | undefined) ?? "utf8") : source;
    return new Buffer(bytes);
  }

  static concat(parts: readonly Uint8Array[], length = parts.reduce((sum, part) => sum + part.length, 0)): Buffer {
    const whole = new Buffer(length);
    let at = 0;
    for (const part of parts) {
      whole.set(part.subarray(0, length - at), at);
      at += part.length;
      if (at >= length) break;
    }
    return whole;
  }

  static byteLength(text: string): number {
    return encoder.encode(text).length;
  }

  static isBuffer(value: unknown): boolean {
    return value instanceof Buffer;
  }

  override toString(encoding: Encoding = "utf8", start = 0, end = this.length): string {
    const bytes = start === 0 && end === this.length ? this : this.subarray(start, end);
    if (encoding === "hex") return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
    if (encoding !== "latin1" && encoding !== "base64") return decoder.decode(bytes);
    let text = "";
    for (let at = 0; at < bytes.length; at += charactersAtOnce)
      text += String.fromCharCode(...bytes.subarray(at, at + charactersAtOnce));
    return encoding === "latin1" ? text : btoa(text);
  }

  /** Returns how many bytes were copied. */
  copy(target: Uint8Array, at = 0, start = 0, end = this.length): number {
    const part = this.subarray(start, Math.min(end, start + target.length - at));
    target.set(part, at);
    return part.length;
  }

  compare(other: Uint8Array, otherStart = 0, otherEnd = other.length, start = 0, end = this.length): number {
    const [lengthHere, lengthThere] = [end - start, otherEnd - otherStart];
    for (let index = 0; index < Math.min(lengthHere, lengthThere); index++) {
      const difference = (this[start + index] as number) - (other[otherStart + index] as number);
      if (difference !== 0) return Math.sign(difference);
    }
    return Math.sign(lengthHere - lengthThere);
  }

  equals(other: Uint8Array): boolean {
    return this.compare(other) === 0;
  }

  /** Writes the text as UTF-8, and returns how many bytes that took. */
  write(text: string, at = 0, length = this.length - at): number {
    return encoder.encodeInto(text, this.subarray(at, at + length)).written;
  }

  readUIntBE(at: number, length: number): number {
    let value = 0;
    for (let index = 0; index < length; index++) value = value * 256 + (this[at + index] as number);
    return value;
  }

  readUIntLE(at: number, length: number): number {
    let value = 0;
    for (let index = length - 1; index >= 0; index--) value = value * 256 + (this[at + index] as number);
    return value;
  }

  writeUIntLE(value: number, at: number, length: number): void {
    for (let index = 0, left = value; index < length; index++, left = Math.floor(left / 256)) this[at + index] = left;
  }
}

/** Node's names for numbers, with those of DataView. */
const numbers = {
  Int8: "Int8",
  UInt8: "Uint8",
  Int16: "Int16",
  UInt16: "Uint16",
  Int32: "Int32",
  UInt32: "Uint32",
  BigInt64: "BigInt64",
  BigUInt64: "BigUint64",
  Float: "Float32",
  Double: "Float64",
} as const;

type Access = Record<string, (at: number, ...rest: unknown[]) => unknown>;

const viewOf = (bytes: Buffer): Access =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length) as unknown as Access;

/** Defines `readInt32BE(at)`, `writeInt32BE(value, at)` and so on. */
for (const [name, ofView] of Object.entries(numbers)) {
  for (const [order, isLittle] of name.endsWith("Int8")
    ? [["", false] as const]
    : [["BE", false] as const, ["LE", true] as const]) {
    Object.assign(Buffer.prototype, {
      [`read${name}${order}`](this: Buffer, at = 0) {
        return viewOf(this)[`get${ofView}`]?.(at, isLittle);
      },
      [`write${name}${order}`](this: Buffer, value: unknown, at = 0) {
        viewOf(this)[`set${ofView}`]?.(at, value, isLittle);
      },
    });
  }
}
